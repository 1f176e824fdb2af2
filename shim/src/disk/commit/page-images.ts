import type { Page } from '../tree/page.ts';

/** Pages with an image at a time. A commit of more pages than this is not a small one. */
const MAX_IMAGES = 32;

/** Equal bytes that end a changed range. Fewer cost less than the header of another entry. */
const MIN_GAP = 16;

/**
 * Copies of pages from before their first change since the last cut. Databases write whole pages of
 * which few bytes differ, and only those have to be journaled.
 */
export class PageImages {
  readonly #blockSize: number;
  readonly #free: Uint8Array[] = [];
  #made = 0;

  constructor(blockSize: number) {
    this.#blockSize = blockSize;
  }

  /** Gives a clean page an image, if one is left. */
  keep(page: Page): void {
    // Zeros that fill a hole are no difference, but they take space from then on.
    if (page.inode.isSparse || page.inode.packed) return;
    if (this.#free.length === 0 && this.#made < MAX_IMAGES) {
      this.#free.push(new Uint8Array(this.#blockSize));
      this.#made++;
    }
    page.image = this.#free.pop();
    if (page.image !== undefined) page.copy(0, page.image);
  }

  /** Takes a page's image away: all of its dirty range counts as changed. */
  release(page: Page): void {
    if (page.image !== undefined) this.#free.push(page.image);
    page.image = undefined;
  }
}

/** The ranges `[from, to)` of a dirty page that differ from its image, or else its dirty range. */
export function changedRanges({ bytes, image, dirtyFrom, dirtyTo }: Page): [number, number][] {
  if (image === undefined) return [[dirtyFrom, dirtyTo]];
  const now = new DataView(bytes.buffer, bytes.byteOffset);
  const before = new DataView(image.buffer);
  const ranges: [number, number][] = [];
  let last: [number, number] | undefined;
  for (let at = dirtyFrom; at < dirtyTo; at += 4) {
    if (at + 4 <= dirtyTo && now.getInt32(at, true) === before.getInt32(at, true)) continue;
    const end = Math.min(at + 4, dirtyTo);
    if (last !== undefined && at - last[1] < MIN_GAP) last[1] = end;
    else ranges.push((last = [at, end]));
  }
  return ranges;
}
