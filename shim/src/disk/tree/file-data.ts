import { ATOMIC_WRITE_LIMIT, type Committer } from '../commit/committer.ts';
import { DiskError } from '../error.ts';
import type { Damage } from './damage.ts';
import type { Directories } from './directories.ts';
import type { InodeTable, ReaderParts } from './inode-table.ts';
import { SPARSE, type FileInode, type Inode } from './inode.ts';
import type { PageCache } from './page-cache.ts';
import type { Page } from './page.ts';
import { ReadAhead } from './read-ahead.ts';
import type { BlockSource } from './stored-blocks.ts';
import type { Store } from '../store/store.ts';

/** The largest file, in bytes: 16 TiB less one page, as on ext4. */
export const MAX_FILE_SIZE = 2 ** 44 - 4096;

/** Up to this many bytes, a loop copies faster than a view of the page can be made. */
const SHORT_READ = 32;

/** What {@link FileData} is made of; see `openDisk`. */
export interface FileDataParts extends ReaderParts {
  readonly committer: Committer;
  readonly inodes: InodeTable;
  readonly blocks: BlockSource;
  readonly readOnly: boolean;
  readonly now: () => number;
}

/**
 * The data of a disk's files: pages in memory, which are read from the store when they are needed and
 * changed in place. `Disk` extends it by the tree; a base class costs a read or write nothing.
 */
export abstract class FileData {
  /** Bytes per block, also the preferred size of transfers. */
  readonly blockSize: number;
  /** A fault for tests: while it is set, making a file larger fails with ENOSPC. */
  isFull = false;

  protected readonly store: Store;
  protected readonly committer: Committer;
  protected readonly now: () => number;
  protected closed: Promise<void> | undefined;
  readonly #extentBlocks: number;
  readonly #cache: PageCache;
  readonly #blocks: BlockSource;
  readonly #readAhead: ReadAhead;
  readonly #readOnly: boolean;
  readonly #damage: Damage;

  constructor(parts: FileDataParts, directories: Directories) {
    this.blockSize = parts.codec.blockSize;
    this.store = parts.store;
    this.committer = parts.committer;
    this.now = parts.now;
    this.#extentBlocks = parts.codec.extentBlocks;
    this.#cache = parts.cache;
    this.#blocks = parts.blocks;
    this.#readAhead = new ReadAhead(parts, parts.inodes, directories, parts.blocks);
    this.#readOnly = parts.readOnly;
    this.#damage = parts.damage;
  }

  /** Every change fails with EROFS. This turns true when {@link damage} is found. */
  get readOnly(): boolean {
    return this.#readOnly || this.#damage.exists;
  }

  /** What is wrong with the disk and what to do, once a damaged part of its tree has been read. */
  get damage(): string | undefined {
    return this.#damage.description;
  }

  /** As {@link damage}, in a few words and without the remedy. */
  get problems(): string | undefined {
    return this.#damage.summary;
  }

  /** Whether the only damage found so far is that the store lacks commits. */
  get isOnlyStoreDamaged(): boolean {
    return this.store.damage !== undefined && this.#damage.found.size === 1;
  }

  /** Calls back with {@link damage} when there is some, immediately or later. */
  watchDamage(callback: (damage: string) => void): void {
    const { description } = this.#damage;
    if (description === undefined) this.#damage.onfound = callback;
    else callback(description);
  }

  /** The disk's name. */
  get name(): string {
    return this.store.name;
  }

  // ---- data ----------------------------------------------------------------------------------

  /** Whether {@link read} of that range is served from memory. The range ends within the file. */
  isCached(file: FileInode, offset: number, length: number): boolean {
    const { blockSize } = this;
    const first = Math.floor(offset / blockSize);
    const last = Math.floor((offset + length - 1) / blockSize);
    for (let index = first; index <= last; index++) {
      if (file.lastPage?.index !== index && file.isStored(index) && !file.pages.has(index)) {
        return false;
      }
    }
    return true;
  }

  /** As {@link isCached}, after reading what the store can deliver without waiting. */
  prefetchNow(file: FileInode, offset: number, length: number): boolean {
    if (this.isCached(file, offset, length)) return true;
    // A longer range could evict its own start.
    if (this.store.borrow === undefined || length > this.#cache.capacity / 4) return false;
    const end = Math.ceil((offset + length) / this.blockSize);
    for (let index = Math.floor(offset / this.blockSize); index < end; index++) {
      if (file.pages.has(index) || !file.isStored(index)) continue;
      if (!this.#readAhead.loadNow(file, index, end - index)) return false;
      this.#cache.missed(file, index);
    }
    return this.isCached(file, offset, length);
  }

  /**
   * Copies the file's bytes from `offset` on into `into`; both ends are within the file, and
   * {@link isCached} holds.
   */
  read(file: FileInode, offset: number, into: Uint8Array): void {
    const { blockSize } = this;
    const { length } = into;
    const index = Math.floor(offset / blockSize);
    const from = offset - index * blockSize;
    const bytes = this.#find(file, index)?.bytes;
    if (bytes === undefined || from + length > bytes.length) this.#copy(file, offset, into);
    else if (length > SHORT_READ) into.set(bytes.subarray(from, from + length));
    else for (let i = 0; i < length; i++) into[i] = bytes[from + i] ?? 0;
    this.touchAccessed(file);
  }

  /**
   * The file's bytes of a range that ends within the file, with what is not in memory read from the
   * store.
   *
   * @throws DiskError EIO when the store cannot be read or a block fails its checksum.
   */
  async load(file: FileInode, offset: number, length: number): Promise<Uint8Array> {
    const { blockSize } = this;
    const bytes = new Uint8Array(length);
    for (let done = 0; done < length;) {
      const index = Math.floor((offset + done) / blockSize);
      const within = offset + done - index * blockSize;
      const count = Math.min(blockSize - within, length - done);
      if (!this.isCached(file, offset + done, count)) {
        const wanted = Math.floor((offset + length - 1) / blockSize) - index + 1;
        await this.#fetch(file, index, wanted);
        continue;
      }
      this.read(file, offset + done, bytes.subarray(done, done + count));
      done += count;
    }
    return bytes;
  }

  /**
   * Brings a range that ends within the file into memory, where it stays as long as the cache has room.
   * Fails as {@link load}.
   */
  async prefetch(file: FileInode, offset: number, length: number): Promise<void> {
    const { blockSize } = this;
    const end = Math.ceil((offset + length) / blockSize);
    for (let index = Math.floor(offset / blockSize); index < end; index++) {
      if (this.isCached(file, index * blockSize, 1)) continue;
      await this.#fetch(file, index, end - index);
    }
  }

  /**
   * Writes bytes at an offset; a gap behind the end of the file reads as zeros. A Promise means that
   * it had to wait; it has copied the bytes then. A crash leaves all of a write or nothing of it, but
   * one over 4 MiB may be there in part.
   *
   * @param appends - for {@link append}.
   * @throws DiskError EFBIG, EROFS, ENOSPC (what is dirty cannot be committed), EIO.
   */
  write(
    file: FileInode,
    offset: number,
    bytes: Uint8Array,
    appends = false,
  ): Promise<void> | undefined {
    this.checkWritable();
    const { length } = bytes;
    if (offset + length > MAX_FILE_SIZE) throw tooLarge();
    if (length === 0) return undefined;
    if (this.isFull && offset + length > file.size) throw noSpace();
    if (this.committer.hasRoom(length)) {
      if (this.#overwriteLastPage(file, offset, bytes)) return undefined;
      if (this.#canOverwrite(file, offset, length) || this.#loadEndsNow(file, offset, length)) {
        this.#overwrite(file, offset, bytes);
        return undefined;
      }
    }
    return this.#writeSlowly(file, appends ? undefined : offset, bytes.slice());
  }

  /** Writes at the end of the file, wherever that is when it need not wait. Fails as {@link write}. */
  append(file: FileInode, bytes: Uint8Array): Promise<void> | undefined {
    return this.write(file, file.size, bytes, true);
  }

  /**
   * Sets the file's size: what is cut off is gone, what is added reads as zeros.
   *
   * @throws DiskError EFBIG, EROFS, EIO.
   */
  truncate(file: FileInode, size: number): Promise<void> | undefined {
    this.checkWritable();
    if (size > MAX_FILE_SIZE) throw tooLarge();
    if (this.isFull && size > file.size) throw noSpace();
    const tail = Math.floor(size / this.blockSize);
    const within = size - tail * this.blockSize;
    const start = this.#splitExtent(file, size);
    if (start !== undefined) {
      // The extent goes as a whole, and what remains of it is written again.
      if (!this.isCached(file, start, size - start)) return this.#truncateSlowly(file, start, size);
      const kept = new Uint8Array(size - start);
      this.#copy(file, start, kept);
      this.committer.fileTruncated(file, start / this.blockSize);
      file.size = start;
      for (let at = 0; at < kept.length; at += this.blockSize) {
        const block = kept.subarray(at, at + this.blockSize);
        // Holes stay holes.
        if (!file.isSparse || block.some(Boolean)) this.#overwrite(file, start + at, block);
      }
    } else if (size < file.size) {
      if (within !== 0 && !this.isCached(file, size, 1)) {
        return this.#truncateSlowly(file, size, size);
      }
      this.committer.fileTruncated(file, Math.ceil(size / this.blockSize));
      const page = within === 0 ? undefined : this.#find(file, tail);
      const end = Math.min(page?.bytes.length ?? 0, file.size - tail * this.blockSize);
      if (page !== undefined && within < end) {
        this.#change(page, within, end);
        page.bytes.fill(0, within, end);
      }
    }
    this.#noteHole(file, Math.ceil(size / this.blockSize));
    file.size = size;
    this.touchModified(file, this.now());
    return undefined;
  }

  /**
   * How many of the file's bytes take space: all but those of blocks that were never written. A
   * Promise the first time that somebody asks for a file with such holes.
   *
   * @throws DiskError EIO.
   */
  allocatedSize(file: FileInode): number | Promise<number> {
    if (!file.isSparse) return file.size;
    const { allocation, size } = file;
    if (!allocation?.isComplete) return this.#findAllocation(file);
    const { blocks } = allocation;
    const end = Math.ceil(size / this.blockSize);
    // The holes have been filled.
    if (blocks.size === end) file.mode &= ~SPARSE;
    const missing = blocks.has(end - 1) ? end * this.blockSize - size : 0;
    return blocks.size * this.blockSize - missing;
  }

  /** An offset up to which there are only zeros from this one on. {@link allocatedSize} finds them. */
  skipHole(file: FileInode, offset: number): number {
    const { allocation } = file;
    return allocation?.isComplete ? nextData(allocation.blocks, this.blockSize, offset) : offset;
  }

  // ---- for the tree too ----------------------------------------------------------------------

  protected checkWritable(): void {
    if (this.readOnly) {
      throw new DiskError('EROFS', this.damage ?? `disk "${this.name}" is read-only`);
    }
    if (this.closed !== undefined) throw new DiskError('EIO', `disk "${this.name}" is closed`);
    if (this.committer.failure !== undefined) throw this.committer.failure;
  }

  protected touchChanged(inode: Inode, now: number): void {
    inode.changed.setMilliseconds(now);
    this.committer.inodeChanged(inode);
  }

  protected touchModified(inode: Inode, now: number): void {
    const { modified } = inode;
    modified.setMilliseconds(now);
    inode.changed.set(modified.seconds, modified.nanoseconds);
    this.committer.inodeChanged(inode);
  }

  /**
   * As Linux's relatime: the time of access moves only when it is older than the last change. It is
   * written with the inode's next change, never for itself, so that reading dirties nothing.
   */
  protected touchAccessed(inode: Inode): void {
    if (inode.accessed.compare(inode.modified) <= 0 && !this.readOnly) {
      inode.accessed.setMilliseconds(this.now());
    }
  }

  // ---- holes ---------------------------------------------------------------------------------

  /** Notes that no block between the file's end and the one with this index is written. */
  #noteHole(file: FileInode, index: number): void {
    if (index > Math.ceil(file.size / this.blockSize)) file.mode |= SPARSE;
  }

  async #findAllocation(file: FileInode): Promise<number> {
    const { truncations } = file;
    // What is written from now on is added by the committer.
    const allocation = (file.allocation ??= { blocks: new Set(), isComplete: false });
    for (const { index, dirtyTo, journaled, pins } of file.pages.values()) {
      if (dirtyTo !== 0 || journaled || pins !== 0) allocation.blocks.add(index);
    }
    for (const index of file.unread?.keys() ?? []) allocation.blocks.add(index);
    if (file.packed) allocation.blocks.add(0);
    const stored = await this.#blocks.indexes(file);
    if (file.truncations === truncations) {
      for (const index of stored) allocation.blocks.add(index);
      allocation.isComplete = true;
    }
    return this.allocatedSize(file);
  }

  // ---- inside --------------------------------------------------------------------------------

  /** Loads blocks that the program wants to read. */
  #fetch(file: FileInode, first: number, count: number): Promise<void> {
    this.#cache.missed(file, first);
    return this.#readAhead.load(file, first, count);
  }

  #copy(file: FileInode, offset: number, into: Uint8Array): void {
    const { blockSize } = this;
    const { length } = into;
    let index = Math.floor(offset / blockSize);
    for (let done = 0, from = offset - index * blockSize; done < length; index++, from = 0) {
      const count = Math.min(blockSize - from, length - done);
      const page = this.#find(file, index);
      if (page === undefined) into.fill(0, done, done + count);
      else page.copy(from, into.subarray(done, done + count));
      done += count;
    }
  }

  /** Where the extent begins that a truncation to that size would split; undefined if none. */
  #splitExtent(file: FileInode, size: number): number | undefined {
    const blocks = Math.ceil(size / this.blockSize);
    const kept = blocks % this.#extentBlocks;
    return blocks < file.extentEnd && kept !== 0 ? (blocks - kept) * this.blockSize : undefined;
  }

  /** Truncates once the pages from `start` to the new end are in memory. */
  async #truncateSlowly(file: FileInode, start: number, size: number): Promise<void> {
    const pinned: Page[] = [];
    try {
      for (let index = Math.floor(start / this.blockSize); index * this.blockSize < size; index++) {
        await this.#pin(file, index, pinned);
      }
      await this.truncate(file, size);
    } finally {
      for (const page of pinned) page.pins--;
    }
  }

  /** The page, if it is in memory. */
  #find(file: FileInode, index: number): Page | undefined {
    let page = file.lastPage;
    if (page?.index !== index) {
      page = file.pages.get(index);
      if (page === undefined) return undefined;
      file.lastPage = page;
    }
    page.referenced = true;
    return page;
  }

  /** Most small writes lie in the page that was used last. Returns false if this one does not. */
  #overwriteLastPage(file: FileInode, offset: number, bytes: Uint8Array): boolean {
    const page = file.lastPage;
    if (page === undefined || offset > file.size) return false;
    const from = offset - page.index * this.blockSize;
    const to = from + bytes.length;
    if (from < 0 || to > this.blockSize) return false;
    page.referenced = true;
    this.#change(page, from, to);
    page.bytes.set(bytes, from);
    if (offset + bytes.length > file.size) file.size = offset + bytes.length;
    this.touchModified(file, this.now());
    return true;
  }

  /** Whether the range can be written without reading its first or last page from the store. */
  #canOverwrite(file: FileInode, offset: number, length: number): boolean {
    const { blockSize } = this;
    const end = offset + length;
    const first = Math.floor(offset / blockSize);
    const last = Math.floor((end - 1) / blockSize);
    return (
      (!file.isStored(first) ||
        this.#find(file, first) !== undefined ||
        this.#covers(file, first, offset, end)) &&
      (last === first ||
        !file.isStored(last) ||
        this.#find(file, last) !== undefined ||
        this.#covers(file, last, offset, end))
    );
  }

  /** As {@link #canOverwrite}, after reading those pages if the store need not wait for them. */
  #loadEndsNow(file: FileInode, offset: number, length: number): boolean {
    const end = offset + length;
    for (const at of [offset, end - 1]) {
      const index = Math.floor(at / this.blockSize);
      if (!this.#covers(file, index, offset, end)) this.#readAhead.loadNow(file, index, 1);
    }
    return this.#canOverwrite(file, offset, length);
  }

  /** Whether `[offset, end)` replaces all that the file has in a block. */
  #covers(file: FileInode, index: number, offset: number, end: number): boolean {
    const { blockSize } = this;
    return offset <= index * blockSize && end >= Math.min((index + 1) * blockSize, file.size);
  }

  #overwrite(file: FileInode, offset: number, bytes: Uint8Array): void {
    const { blockSize } = this;
    const { length } = bytes;
    let index = Math.floor(offset / blockSize);
    let from = offset - index * blockSize;
    if (from + length <= blockSize) {
      this.#writable(file, index, from, from + length).bytes.set(bytes, from);
    } else {
      // Pages that are added on the way must not drive out the last one, which may keep its end.
      const last = this.#find(file, Math.floor((offset + length - 1) / blockSize));
      if (last !== undefined) last.pins++;
      for (let done = 0; done < length; index++, from = 0) {
        const count = Math.min(blockSize - from, length - done);
        const page = this.#writable(file, index, from, from + count);
        page.bytes.set(bytes.subarray(done, done + count), from);
        done += count;
      }
      if (last !== undefined) last.pins--;
    }
    if (offset + length > file.size) {
      if (offset > file.size) this.#noteHole(file, Math.floor(offset / blockSize));
      file.size = offset + length;
    }
    this.touchModified(file, this.now());
  }

  /** @param offset - undefined for the end of the file, which others may move meanwhile. */
  async #writeSlowly(
    file: FileInode,
    offset: number | undefined,
    bytes: Uint8Array,
  ): Promise<void> {
    for (let done = 0; done < bytes.length;) {
      const at = offset === undefined ? file.size : offset + done;
      const left = bytes.length - done;
      // The pieces of a write that is too large for one commit end where a block does.
      const count = left <= ATOMIC_WRITE_LIMIT ? left : ATOMIC_WRITE_LIMIT - (at % this.blockSize);
      const pinned: Page[] = [];
      try {
        await this.#pinEnds(file, at, at + count, pinned);
        for (let room; (room = this.committer.throttle(count)) !== undefined;) await room;
        this.checkWritable();
        if (offset === undefined && at !== file.size) continue;
        // Others may have lengthened the file within a block that this was to replace whole.
        if (!this.#canOverwrite(file, at, count)) continue;
        if (at + count > MAX_FILE_SIZE) throw tooLarge();
        this.#overwrite(file, at, bytes.subarray(done, done + count));
      } finally {
        for (const page of pinned) page.pins--;
      }
      done += count;
    }
  }

  /**
   * Has the first and last page of `[offset, end)` in memory, as far as writing that needs them, and
   * keeps them there: they are added to `pinned`, for the caller to let go.
   */
  async #pinEnds(file: FileInode, offset: number, end: number, pinned: Page[]): Promise<void> {
    const ends = [offset, end - 1]
      .map((at) => Math.floor(at / this.blockSize))
      .filter((index) => !this.#covers(file, index, offset, end));
    // Two misses in a row would look like the start of a scan.
    for (const index of ends)
      await this.#pin(file, index, pinned, ends.includes(index + 1) ? 2 : 1);
  }

  /** Has a page in memory, unless it is a hole, and adds it to `pinned`. A miss reads `count` pages. */
  async #pin(file: FileInode, index: number, pinned: Page[], count = 1): Promise<void> {
    let page = this.#find(file, index);
    while (page === undefined && file.isStored(index)) {
      await this.#readAhead.load(file, index, count);
      page = this.#find(file, index);
    }
    if (page === undefined) return;
    page.pins++;
    pinned.push(page);
  }

  /** The page whose bytes `[from, to)` are about to be written. One that is not in memory is new. */
  #writable(file: FileInode, index: number, from: number, to: number): Page {
    let page = this.#find(file, index);
    if (page === undefined) {
      // Most files end within their first block.
      page =
        index === 0 && to < this.blockSize
          ? this.#cache.add(file, index, new Uint8Array(to))
          : this.#cache.addBlock(file, index, from, to);
      file.lastPage = page;
      this.committer.pageChanged(page, from, to);
    } else {
      this.#change(page, from, to);
    }
    return page;
  }

  /** Prepares a page in memory for a change of its bytes `[from, to)`. */
  #change(page: Page, from: number, to: number): void {
    const { length } = page.bytes;
    if (to > length) {
      // Most files end within their first block.
      const wanted = page.index === 0 ? Math.max(to, 2 * length) : Infinity;
      this.#cache.grow(page, Math.min(this.blockSize, wanted));
      if (page.dirtyTo !== 0) this.committer.dirtyBytes += page.bytes.length - length;
    }
    if (page.dirtyTo === 0) this.committer.keepImage(page);
    this.committer.pageChanged(page, from, to);
  }
}

function noSpace(): DiskError {
  return new DiskError('ENOSPC', 'the disk was filled by a fault');
}

/** The error for a size beyond {@link MAX_FILE_SIZE}. */
export function tooLarge(): DiskError {
  return new DiskError('EFBIG', `a file cannot exceed ${MAX_FILE_SIZE} bytes`);
}

/** The first offset from this one on that lies in one of the blocks, or else Infinity. */
export function nextData(
  blocks: ReadonlySet<number> | ReadonlyMap<number, unknown>,
  blockSize: number,
  offset: number,
): number {
  const first = Math.floor(offset / blockSize);
  let [probe, next] = [first, Infinity];
  // Two searches take turns: one ends soon in a short hole, and the other if there are few blocks.
  for (const index of blocks.keys()) {
    if (blocks.has(probe)) return Math.max(offset, probe * blockSize);
    probe++;
    if (index >= first) next = Math.min(next, index);
  }
  return next * blockSize;
}
