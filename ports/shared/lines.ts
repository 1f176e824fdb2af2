/** Edits scripts so that their lines keep their numbers, and the other lines their bytes. */
import { binary, bytesOf } from 'backtab/server';

const LF = 0x0a;

/** @param edit - Gets each line without its ending, and returns it or its replacement. */
export function editLines(script: Uint8Array, edit: (line: string) => string): Uint8Array {
  const decoder = new TextDecoder();
  const pieces: Uint8Array[] = [];
  let kept = 0;
  for (let start = 0, end; start < script.length; start = end + 1) {
    end = script.indexOf(LF, start);
    if (end < 0) end = script.length;
    const line = decoder.decode(script.subarray(start, end)).replace(/\r$/, '');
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
