/** When the programs of cargo and go cannot have this machine's files. */
import { runtimeProblem } from '../../shim/src/tool/process.ts';

/**
 * The note for the user, or undefined if programs get the files.
 *
 * @param version - that of the Node.js that would run them
 */
export function emptyDiskNote(version: string): string | undefined {
  const note = (cause: string, remedy: string): string =>
    `backtab: note: programs get an empty disk and none of this machine's variables, because ${cause}; ${remedy}`;
  const { BACKTAB_RUN_PROGRAMS, BACKTAB_RUNTIME } = process.env;
  if (BACKTAB_RUNTIME === 'browser') return note('BACKTAB_RUNTIME is browser', 'unset it');
  // Elsewhere, the wrappers recommend this setting to hide their note.
  if (BACKTAB_RUN_PROGRAMS === '0' && process.platform === 'linux')
    return note('BACKTAB_RUN_PROGRAMS is 0', 'unset it');
  if (runtimeProblem(version) === undefined) return undefined;
  return note(`Node.js ${version} is too old`, 'use Node.js 26 or newer');
}
