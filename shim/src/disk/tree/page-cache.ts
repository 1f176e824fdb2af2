import { free } from '../free.ts';
import type { FileInode } from './inode.ts';
import { noBytes, Page } from './page.ts';

/** How many pages one insertion looks at for something to evict. */
const SWEEP = 64;

/** Bytes that a page takes beside its data. */
const PAGE_OVERHEAD = 256;

/** The first capacity of an adaptive cache. Dirty data and the pages of a full journal fit. */
const FIRST_CAPACITY = 24 << 20;

/** Evictions are remembered for ranges of this many blocks, and a refault adds room for one range. */
const RANGE_BLOCKS = 32;

/** Buffers of evicted pages that are kept for new ones. */
const MAX_SPARE_BUFFERS = 4 * SWEEP;

/** How large a {@link PageCache} is. */
export interface PageCacheOptions {
  readonly blockSize: number;
  /** The most bytes to keep; 256 MiB by default. */
  readonly limit?: number | undefined;
  /** Whether it grows to its limit only by {@link PageCache.missed}, because misses are cheap. */
  readonly isAdaptive?: boolean;
}

/**
 * Bounds the pages in memory by evicting with the second-chance (clock) rule. Pages that are dirty,
 * pinned or journaled stay, so the bound is exceeded where those alone exceed
 * it; their number is bounded elsewhere (dirty limit, journal limit).
 *
 * The buffer of a removed page is used again, so no view of it may outlive the page.
 */
export class PageCache {
  readonly #blockSize: number;
  #limit: number;
  #capacity: number;
  #used = 0;
  /** Bytes evicted so far. Refault distances are measured in them. */
  #evicted = 0;
  readonly #pages = new Set<Page>();
  readonly #spare: Uint8Array<ArrayBuffer>[] = [];
  #hand: Iterator<Page, undefined> | undefined;

  constructor({ blockSize, limit = 256 << 20, isAdaptive = false }: PageCacheOptions) {
    this.#blockSize = blockSize;
    this.#limit = limit;
    this.#capacity = isAdaptive ? Math.min(limit, FIRST_CAPACITY) : limit;
  }

  /** The bytes that it keeps now. */
  get capacity(): number {
    return this.#capacity;
  }

  /** Raises the capacity to that many blocks, which are read together. */
  reserve(blocks: number): void {
    this.#capacity = Math.max(this.#capacity, this.#sizeOf(blocks));
    this.#limit = Math.max(this.#limit, this.#capacity);
  }

  /**
   * Notes that a program reads a block that is not in memory. If a cache of the full size would still
   * have it, this one grows, as Linux's working set does. A stream of data therefore takes little memory.
   */
  missed(file: FileInode, index: number): void {
    const distance = this.#evicted - (file.evictions?.[rangeOf(index)] ?? -Infinity);
    if (this.#capacity + distance > this.#limit) return;
    this.#capacity = Math.min(this.#limit, this.#capacity + this.#sizeOf(RANGE_BLOCKS));
  }

  /**
   * Makes a page that is not in memory, and evicts others if there are too many.
   *
   * @param bytes - the newest data of the block, the page's own from now on
   */
  add(file: FileInode, index: number, bytes: Uint8Array): Page {
    const page = file.unread?.get(index) ?? new Page(file, index);
    file.unread?.delete(index);
    page.patches = undefined;
    page.bytes = bytes;
    file.pages.set(index, page);
    this.#pages.add(page);
    this.#used += bytes.length + PAGE_OVERHEAD;
    this.#shrink(page);
    return page;
  }

  /** As {@link add}, with a copy of the data. */
  addCopy(file: FileInode, index: number, data: Uint8Array): Page {
    if (data.length === 0) return this.add(file, index, noBytes);
    if (data.length < this.#blockSize) return this.add(file, index, data.slice());
    const page = this.addBlock(file, index, 0, data.length);
    page.bytes.set(data);
    return page;
  }

  /** As {@link add}, with a whole block of zeros, except that the caller must fill `[from, to)`. */
  addBlock(file: FileInode, index: number, from: number, to: number): Page {
    const bytes = this.#allocateBlock(from, to);
    const page = this.add(file, index, bytes);
    page.reusable = bytes;
    return page;
  }

  /** Lengthens a page's buffer. */
  grow(page: Page, length: number): void {
    const isBlock = length === this.#blockSize;
    const bytes = isBlock ? this.#allocateBlock(0, page.bytes.length) : new Uint8Array(length);
    bytes.set(page.bytes);
    if (isBlock) page.reusable = bytes;
    this.#used += length - page.bytes.length;
    page.bytes = bytes;
    page.isShared = false;
    this.#shrink(page);
  }

  /** Takes a page out of its file and the cache. */
  remove(page: Page): void {
    const { inode: file, index, reusable } = page;
    if (this.#pages.delete(page)) this.#used -= page.bytes.length + PAGE_OVERHEAD;
    page.bytes = noBytes;
    page.reusable = undefined;
    file.pages.delete(index);
    file.unread?.delete(index);
    if (file.lastPage === page) file.lastPage = undefined;
    if (reusable === undefined) return;
    if (this.#spare.length < MAX_SPARE_BUFFERS) this.#spare.push(reusable);
    else free(reusable);
  }

  /** Frees the blocks of a closed disk, without waiting for the garbage collector. */
  free(): void {
    for (const page of this.#pages) this.remove(page);
    this.#spare.splice(0).forEach(free);
  }

  /** A buffer for a block, which has zeros outside `[from, to)`. */
  #allocateBlock(from: number, to: number): Uint8Array<ArrayBuffer> {
    const spare = this.#spare.pop();
    if (spare === undefined) return new Uint8Array(this.#blockSize);
    if (from !== 0) spare.fill(0, 0, from);
    if (to !== spare.length) spare.fill(0, to);
    return spare;
  }

  #sizeOf(blocks: number): number {
    return blocks * (this.#blockSize + PAGE_OVERHEAD);
  }

  #shrink(keep: Page): void {
    for (let looks = SWEEP; this.#used > this.#capacity && looks > 0; looks--) {
      const page = (this.#hand ??= this.#pages.values()).next().value;
      if (page === undefined) {
        this.#hand = undefined;
      } else if (page === keep || page.referenced || mustStay(page)) {
        page.referenced = page === keep;
        // One page must not keep the buffer of an extent alive whose other pages are evicted.
        if (page.isShared) page.bytes = page.bytes.slice();
        page.isShared = false;
      } else {
        this.#evict(page);
      }
    }
  }

  #evict(page: Page): void {
    this.#evicted += page.bytes.length + PAGE_OVERHEAD;
    if (this.#capacity < this.#limit) {
      (page.inode.evictions ??= [-Infinity])[rangeOf(page.index)] = this.#evicted;
    }
    this.remove(page);
  }
}

function rangeOf(index: number): number {
  return Math.floor(index / RANGE_BLOCKS);
}

function mustStay({ dirtyTo, pins, journaled, index, inode }: Page): boolean {
  if (dirtyTo !== 0 || pins !== 0 || journaled) return true;
  // A group is read and written with the data of all its small files.
  const group = index === 0 && inode.packed ? inode.group : undefined;
  return group !== undefined && (group.journaled || group.loading !== undefined);
}
