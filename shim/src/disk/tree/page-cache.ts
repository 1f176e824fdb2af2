import type { FileInode } from './inode.ts';
import { noBytes, Page } from './page.ts';

/** How many pages one insertion looks at for something to evict. */
const SWEEP = 64;

/** Bytes that a page takes beside its data. */
const PAGE_OVERHEAD = 256;

/**
 * Bounds the pages in memory by evicting with the second-chance (clock) rule. Pages that are dirty,
 * pinned or journaled stay, so the bound is exceeded where those alone exceed
 * it; their number is bounded elsewhere (dirty limit, journal limit).
 */
export class PageCache {
  #capacity: number;
  #used = 0;
  readonly #pages = new Set<Page>();
  #hand: Iterator<Page, undefined> | undefined;

  /** @param capacity - the bytes to keep; 256 MiB by default. */
  constructor(capacity = 256 << 20) {
    this.#capacity = capacity;
  }

  /** The bytes that it keeps. */
  get capacity(): number {
    return this.#capacity;
  }

  /** Raises the capacity to that many blocks, which are read together. */
  reserve(blocks: number, blockSize: number): void {
    this.#capacity = Math.max(this.#capacity, blocks * (blockSize + PAGE_OVERHEAD));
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

  /** Lengthens a page's buffer. */
  grow(page: Page, length: number): void {
    const bytes = new Uint8Array(length);
    bytes.set(page.bytes);
    this.#used += length - page.bytes.length;
    page.bytes = bytes;
    page.isShared = false;
    this.#shrink(page);
  }

  /** Takes a page out of its file and the cache. */
  remove(page: Page): void {
    const { inode: file, index } = page;
    if (this.#pages.delete(page)) this.#used -= page.bytes.length + PAGE_OVERHEAD;
    page.bytes = noBytes;
    file.pages.delete(index);
    file.unread?.delete(index);
    if (file.lastPage === page) file.lastPage = undefined;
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
        this.remove(page);
      }
    }
  }
}

function mustStay({ dirtyTo, pins, journaled, index, inode }: Page): boolean {
  if (dirtyTo !== 0 || pins !== 0 || journaled) return true;
  // A group is read and written with the data of all its small files.
  const group = index === 0 && inode.packed ? inode.group : undefined;
  return group !== undefined && (group.journaled || group.loading !== undefined);
}
