/** The contents of a new instance's memory, with which a used one is made fresh again. */

/** The unit in which memory is told from zeros, which are faster to write than a copy. */
const PAGE_SIZE = 4096;

/** The pages of a memory that are not all zeros, as runs by their address. */
export type MemoryImage = ReadonlyMap<number, Uint8Array>;

/** Copies what a memory has now. */
export function imageOf({ buffer }: WebAssembly.Memory): MemoryImage {
  const image = new Map<number, Uint8Array>();
  let start = 0;
  for (let at = 0; at <= buffer.byteLength; at += PAGE_SIZE) {
    if (at < buffer.byteLength && !isZero(new Int32Array(buffer, at, PAGE_SIZE / 4))) continue;
    if (at > start) image.set(start, new Uint8Array(buffer.slice(start, at)));
    start = at + PAGE_SIZE;
  }
  return image;
}

function isZero(words: Int32Array): boolean {
  for (let index = 0; index < words.length; index++) if (words[index] !== 0) return false;
  return true;
}

/** Writes an image back. @param zero - Clears the pages between its runs, and those behind it. */
export function restoreImage(
  { buffer }: WebAssembly.Memory,
  image: MemoryImage,
  zero: (begin: number, end: number) => void = (begin, end) =>
    void new Uint8Array(buffer).fill(0, begin, end),
): void {
  const bytes = new Uint8Array(buffer);
  let end = 0;
  for (const [start, run] of image) {
    zero(end, start);
    bytes.set(run, start);
    end = start + run.length;
  }
  zero(end, bytes.length);
}
