/** The section in which sdk/rewrite/code_origins.h records where code was before the driver moved it. */
import { Cursor } from './cursor.ts';

export const ORIGINS_SECTION = 'backtab:origins';

/**
 * The address that debug information has for an instruction. Functions that the driver has added
 * have none.
 *
 * @param body - the position of the function in the code section
 * @param offset - that of the instruction in the function's body
 */
export function originOf(section: Uint8Array, body: number, offset: number): number | undefined {
  const cursor = new Cursor(section);
  for (let i = 0; i < body && !cursor.atEnd(); i++) {
    const size = cursor.unsigned();
    cursor.offset += size;
  }
  if (cursor.atEnd()) return undefined;
  const end = cursor.unsigned() + cursor.offset;
  if (cursor.offset === end) return undefined;
  let [from, origin] = [0, 0];
  while (cursor.offset < end) {
    const next = from + cursor.unsigned();
    if (next > offset) break;
    from = next;
    origin += cursor.signed();
  }
  return origin + offset - from;
}
