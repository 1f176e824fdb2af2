/**
 * Checks programs before they are run. `spawn` once needed WASI preview 1 commands converted; it now
 * takes them as they are, and these functions remain for code that calls them.
 *
 * @packageDocumentation
 */
import { isBlob, loadBytes, readBinary, viewOf, type BinaryData } from '../bytes.ts';
import { JsonValue } from '../json.ts';
import { COMPONENT, examineProgram, ProgramError, type AdaptedProgram } from './program.ts';

export { ProgramError };
export type { AdaptedProgram };

/**
 * Returns true for a preview 1 command, and false for any other program. `spawn` accepts both.
 *
 * @throws ProgramError if the program cannot run in backtab.
 */
export function needsAdapting(binary: ArrayBuffer | ArrayBufferView): boolean {
  const bytes = viewOf(binary);
  if (bytes === undefined)
    throw new JsonValue(binary, ['binary']).wrong('an ArrayBuffer or a view of one');
  // cast: it only reads them.
  return examineProgram(bytes as Uint8Array<ArrayBuffer>).kind === 'preview1';
}

/**
 * Wraps a copy of a program in a value that `spawn` accepts.
 *
 * @param binary - The program.
 * @param loadPreview1Adapter - Never called, because no adapter is needed.
 * @throws ProgramError if the program cannot run in backtab.
 */
export function adapt(
  binary: BinaryData,
  loadPreview1Adapter?: () => Promise<Uint8Array>,
): Promise<AdaptedProgram>;
export async function adapt(binary: BinaryData): Promise<AdaptedProgram> {
  const data = readBinary(new JsonValue(binary, ['binary']));
  // The caller may change its bytes as soon as this call returns.
  const copy = new Uint8Array(isBlob(data) ? await loadBytes(data) : data);
  examineProgram(copy);
  return { kind: 'adapted', glue: '', modules: { [COMPONENT]: copy } };
}
