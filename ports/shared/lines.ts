/** Edits scripts so that their lines keep their numbers, and the other lines their bytes. */
import { binary, bytesOf } from 'backtab/server';

export const LF = 0x0a;
const CR = 0x0d;

/** @param edit - Gets each line that is not empty, without its ending, and returns it or its replacement. */
export function editLines(script: Uint8Array, edit: (line: string) => string): Uint8Array {
  const decoder = new TextDecoder();
  const pieces: Uint8Array[] = [];
  let kept = 0;
  for (let start = 0, end; start < script.length; start = end + 1) {
    end = start;
    while (end < script.length && script[end] !== LF && script[end] !== CR) end++;
    if (end === start) continue;
    const line = decoder.decode(script.subarray(start, end));
    const edited = edit(line);
    if (edited === line) continue;
    pieces.push(script.subarray(kept, start), bytesOf(edited));
    kept = end;
  }
  return binary.concatenate([...pieces, script.subarray(kept)]);
}

/** As much of a script as is searched with regular expressions. A string cannot be much longer. */
export const SEARCHED_BYTES = 2 ** 28;

/** The text of a script, for searching. */
export function searchable(script: Uint8Array): string {
  return new TextDecoder().decode(script.subarray(0, SEARCHED_BYTES));
}
