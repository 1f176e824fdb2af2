/** A change of a file that is in the page cache and need not be on the device yet. */
export type Change = Write | Resize;

export interface Write {
  readonly offset: number;
  readonly bytes: Uint8Array;
  /** The file's size afterwards. */
  readonly size: number;
  /** Whether it clears the rest of the last page for a truncation. That allocates no block. */
  readonly isZeroing: boolean;
}

export interface Resize {
  readonly bytes?: undefined;
  readonly size: number;
}

/** A change with its place in the order of all. A sync of other pages can raise its size. */
export type Numbered<Kind extends Change> = Kind & { readonly number: number; size: number };

/** The part of a write between two offsets, in a list that is empty if there is none. */
export function partOf<Kind extends Write>(write: Kind, begin: number, end: number): Kind[] {
  const offset = Math.max(begin, write.offset);
  const stop = Math.min(end, write.offset + write.bytes.length);
  if (stop <= offset) return [];
  return [
    { ...write, offset, bytes: write.bytes.subarray(offset - write.offset, stop - write.offset) },
  ];
}

/** Calls back with each part of a write that lies in one unit, such as a sector, and its index. */
export function forEachUnit(
  { offset, bytes }: Write,
  unitSize: number,
  visit: (unit: number, offset: number, part: Uint8Array) => void,
): void {
  for (let done = 0; done < bytes.length;) {
    const at = offset + done;
    const part = bytes.subarray(done, done + unitSize - (at % unitSize));
    visit(Math.floor(at / unitSize), at, part);
    done += part.length;
  }
}

/** For each unit that the changes write to, the indexes of those changes in ascending order. */
export function writesByUnit(changes: readonly Change[], unitSize: number): Map<number, number[]> {
  const units = new Map<number, number[]>();
  for (const [index, change] of changes.entries()) {
    if (change.bytes === undefined) continue;
    forEachUnit(change, unitSize, (unit) => {
      const writes = units.get(unit);
      if (writes === undefined) units.set(unit, [index]);
      else writes.push(index);
    });
  }
  return units;
}
