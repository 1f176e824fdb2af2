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
  return originIn(readOrigins(section)[body]?.() ?? [], offset);
}

/** From an offset in a body on, the code had the addresses from `origin` on. */
export interface CodeOrigin {
  readonly offset: number;
  readonly origin: number;
}

/** Returns a reader for each function. */
export function readOrigins(section: Uint8Array): (() => CodeOrigin[])[] {
  const readers = [];
  for (const cursor = new Cursor(section); !cursor.atEnd();) {
    const [size, begin] = [cursor.unsigned(), cursor.offset];
    readers.push(() => readPairs(new Cursor(section.subarray(begin, begin + size))));
    cursor.offset += size;
  }
  return readers;
}

/** The address of an offset in a function's body. */
export function originIn(origins: readonly CodeOrigin[], offset: number): number | undefined {
  const last = origins.findLast((each) => each.offset <= offset);
  return last && last.origin + offset - last.offset;
}

function readPairs(cursor: Cursor): CodeOrigin[] {
  const origins = [];
  for (let offset = 0, origin = 0; !cursor.atEnd();) {
    origins.push({ offset: (offset += cursor.unsigned()), origin: (origin += cursor.signed()) });
  }
  return origins;
}
