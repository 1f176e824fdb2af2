/**
 * Checks programs before they are run. `spawn` once needed WASI preview 1 commands converted; it now
 * takes them as they are, and these functions remain for code that calls them.
 *
 * @packageDocumentation
 */
import { COMPONENT, examineProgram, ProgramError, type AdaptedProgram } from './program.ts';

export { ProgramError };
export type { AdaptedProgram };

/**
 * Returns true for a preview 1 command, and false for any other program. `spawn` accepts both.
 *
 * @throws ProgramError if the program cannot run in backtab.
 */
export function needsAdapting(binary: Uint8Array<ArrayBuffer>): boolean {
  return examineProgram(binary).kind === 'preview1';
}

/**
 * Wraps a copy of a program in a value that `spawn` accepts.
 *
 * @param binary - The program.
 * @param loadPreview1Adapter - Never called, because no adapter is needed.
 * @throws ProgramError if the program cannot run in backtab.
 */
export function adapt(
  binary: Uint8Array<ArrayBuffer>,
  loadPreview1Adapter?: () => Promise<Uint8Array>,
): Promise<AdaptedProgram>;
export function adapt(binary: Uint8Array<ArrayBuffer>): Promise<AdaptedProgram> {
  return new Promise((resolve) => {
    examineProgram(binary);
    resolve({ kind: 'adapted', glue: '', modules: { [COMPONENT]: new Uint8Array(binary) } });
  });
}
