import { nextData } from '../../disk/tree/file-data.ts';

/** Bytes in a page of Linux's page cache, and in a block of the file system. */
export const PAGE_SIZE = 4096;

/** The first multiple of {@link PAGE_SIZE} that is not below the offset. */
export function pageEnd(offset: number): number {
  return Math.ceil(offset / PAGE_SIZE) * PAGE_SIZE;
}

/** Whole pages of a file, by their offsets. */
export interface PageRange {
  readonly begin: number;
  readonly end: number;
}

/** The bytes of a file, in sparse pages that copies share until one of them changes. */
export class Contents {
  #size = 0;
  /** A missing page is zeros, and so is everything at and beyond the size. */
  #pages = new Map<number, Uint8Array>();
  /** Missing pages to which zeros were written. Unlike holes, they have blocks. */
  #zeroed = new Set<number>();
  /** The pages that no copy has. Undefined while the map and the set themselves are shared. */
  #owned: Set<number> | undefined;

  get size(): number {
    return this.#size;
  }

  /** An independent copy, in constant time. */
  copy(): Contents {
    const copy = new Contents();
    copy.#size = this.#size;
    copy.#pages = this.#pages;
    copy.#zeroed = this.#zeroed;
    this.#owned = undefined;
    return copy;
  }

  /** Fills the buffer with the bytes from the offset on, and returns it. */
  read(offset: number, into: Uint8Array): Uint8Array {
    for (let done = 0; done < into.length;) {
      const from = (offset + done) % PAGE_SIZE;
      const count = Math.min(PAGE_SIZE - from, into.length - done);
      const page = this.#pages.get(Math.floor((offset + done) / PAGE_SIZE));
      if (page === undefined) into.fill(0, done, done + count);
      else into.set(page.subarray(from, from + count), done);
      done += count;
    }
    return into;
  }

  /** An offset up to which there are only zeros from this one on. */
  skipHole(offset: number): number {
    return nextData(this.#pages, PAGE_SIZE, offset);
  }

  /** Whether anything has been written to the page with this index. */
  hasBlock(index: number): boolean {
    return this.#pages.has(index) || this.#zeroed.has(index);
  }

  /** The indexes of the pages that can differ from another's, in ascending order. */
  unsharedPages(other: Contents): number[] {
    return [...new Set([...this.#pages.keys(), ...other.#pages.keys()])]
      .filter((index) => this.#pages.get(index) !== other.#pages.get(index))
      .sort((a, b) => a - b);
  }

  /** Writes the bytes, and grows if they end beyond the size. */
  write(offset: number, bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) {
      const from = (offset + done) % PAGE_SIZE;
      const part = bytes.subarray(done, done + PAGE_SIZE - from);
      const index = Math.floor((offset + done) / PAGE_SIZE);
      if (this.#pages.has(index) || !isZero(part)) {
        this.#ownPage(index).set(part, from);
      } else {
        this.#ownMap();
        this.#zeroed.add(index);
      }
      done += part.length;
    }
    this.#size = Math.max(this.#size, offset + bytes.length);
  }

  resize(size: number): void {
    if (size < this.#size) {
      this.#ownMap();
      for (const pages of [this.#pages, this.#zeroed]) {
        for (const index of pages.keys()) if (index * PAGE_SIZE >= size) pages.delete(index);
      }
      const last = Math.floor(size / PAGE_SIZE);
      if (this.#pages.has(last)) this.#ownPage(last).fill(0, size % PAGE_SIZE);
    }
    this.#size = size;
  }

  /** The bytes of the page with this index, as far as they are within the size. */
  page(index: number): Uint8Array {
    const offset = index * PAGE_SIZE;
    return this.read(offset, new Uint8Array(Math.max(0, Math.min(PAGE_SIZE, this.#size - offset))));
  }

  #ownMap(): Set<number> {
    if (this.#owned === undefined) {
      this.#pages = new Map(this.#pages);
      this.#zeroed = new Set(this.#zeroed);
    }
    return (this.#owned ??= new Set());
  }

  #ownPage(index: number): Uint8Array {
    const owned = this.#ownMap();
    const page = this.#pages.get(index);
    if (page !== undefined && owned.has(index)) return page;
    const own = page?.slice() ?? new Uint8Array(PAGE_SIZE);
    this.#pages.set(index, own);
    owned.add(index);
    return own;
  }
}

function isZero(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at++) if (bytes[at] !== 0) return false;
  return true;
}
