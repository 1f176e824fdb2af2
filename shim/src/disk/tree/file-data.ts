import { ATOMIC_WRITE_LIMIT, type Committer } from '../commit/committer.ts';
import { DiskError } from '../error.ts';
import type { Codec } from '../commit/format.ts';
import { SPARSE, type BlockRead, type FileInode, type Inode } from './inode.ts';
import type { PageCache } from './page-cache.ts';
import type { Page } from './page.ts';
import type { Key, Store } from '../store/store.ts';

/** The largest file, in bytes: 16 TiB less one page, as on ext4. */
export const MAX_FILE_SIZE = 2 ** 44 - 4096;

/** Pages that one read from the store fetches at most. */
const MAX_READ_AHEAD = 64;

/** Up to this many bytes, a loop copies faster than a view of the page can be made. */
const SHORT_READ = 32;

/** What {@link FileData} is made of; see `openDisk`. */
export interface FileDataParts {
  readonly store: Store;
  readonly codec: Codec;
  readonly committer: Committer;
  readonly cache: PageCache;
  readonly readOnly: boolean;
  /** What mounting has found damaged; a disk with damages is read-only. */
  readonly damages: readonly string[];
  readonly now: () => number;
  /** Where the data is, if not in the store. */
  readonly source?: (file: FileInode, offset: number, length: number) => Promise<Uint8Array>;
}

/**
 * The data of a disk's files: pages in memory, which are read from the store when they are needed and
 * changed in place. `Disk` extends it by the tree; a base class costs a read or write nothing.
 */
export abstract class FileData {
  /** Every change fails with EROFS. */
  readonly readOnly: boolean;
  /**
   * What is wrong with the disk and what to do, if mounting has found it damaged: it is read-only
   * then, and what is damaged is missing from it.
   */
  readonly damage: string | undefined;
  /** Bytes per block, also the preferred size of transfers. */
  readonly blockSize: number;

  protected readonly store: Store;
  readonly #codec: Codec;
  protected readonly committer: Committer;
  readonly #cache: PageCache;
  readonly #source: FileDataParts['source'];
  protected readonly now: () => number;
  protected closed: Promise<void> | undefined;

  constructor(parts: FileDataParts) {
    this.readOnly = parts.readOnly || parts.damages.length !== 0;
    this.damage = describeDamage(parts.store.name, parts.damages);
    this.blockSize = parts.codec.blockSize;
    this.store = parts.store;
    this.#codec = parts.codec;
    this.committer = parts.committer;
    this.#cache = parts.cache;
    this.now = parts.now;
    this.#source = parts.source;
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
      if (file.lastPage?.index !== index && index < file.storedBlocks && !file.pages.has(index)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Copies the file's bytes from `offset` on into `into`; both ends are within the file, and
   * {@link isCached} holds.
   */
  read(file: FileInode, offset: number, into: Uint8Array): void {
    const { blockSize } = this;
    const { length } = into;
    let index = Math.floor(offset / blockSize);
    let from = offset - index * blockSize;
    if (from + length <= blockSize) {
      const page = this.#find(file, index);
      if (page === undefined) into.fill(0);
      else if (length > SHORT_READ) into.set(page.bytes.subarray(from, from + length));
      else for (let i = 0; i < length; i++) into[i] = page.bytes[from + i] ?? 0;
    } else {
      for (let done = 0; done < length; index++, from = 0) {
        const count = Math.min(blockSize - from, length - done);
        const page = this.#find(file, index);
        if (page === undefined) into.fill(0, done, done + count);
        else into.set(page.bytes.subarray(from, from + count), done);
        done += count;
      }
    }
    this.#touchAccessed(file);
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
        await this.#loadPages(file, index, wanted);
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
      await this.#loadPages(file, index, end - index);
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
    if (this.committer.hasRoom(length)) {
      if (this.#overwriteLastPage(file, offset, bytes)) return undefined;
      if (this.#canOverwrite(file, offset, length)) {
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
    const tail = Math.floor(size / this.blockSize);
    const within = size - tail * this.blockSize;
    if (size < file.size && within !== 0 && !this.isCached(file, size, 1)) {
      return this.#loadPages(file, tail, 1).then(() => this.truncate(file, size));
    }
    if (size < file.size) {
      this.committer.fileTruncated(file, Math.ceil(size / this.blockSize));
      const page = within === 0 ? undefined : this.#find(file, tail);
      if (page !== undefined) {
        const end = Math.min(this.blockSize, file.size - tail * this.blockSize);
        page.bytes.fill(0, within, end);
        this.committer.pageChanged(page, within, end);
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
  #touchAccessed(inode: Inode): void {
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
    const { ino, truncations, storedBlocks } = file;
    // What is written from now on is added by the committer.
    const allocation = (file.allocation ??= { blocks: new Set(), isComplete: false });
    for (const { index, dirtyTo, journaled, pins } of file.pages.values()) {
      if (dirtyTo !== 0 || journaled || pins !== 0) allocation.blocks.add(index);
    }
    let keys: readonly Key[] = [];
    try {
      if (storedBlocks !== 0) {
        keys = await this.store.keys('blocks', { from: [ino, 0], to: [ino, storedBlocks - 1] });
      }
    } catch (error) {
      throw this.#cannotRead(error);
    }
    if (file.truncations === truncations) {
      // Keys of the blocks table are pairs of numbers.
      for (const key of keys) if (typeof key === 'object') allocation.blocks.add(Number(key[1]));
      allocation.isComplete = true;
    }
    return this.allocatedSize(file);
  }

  #cannotRead(cause: unknown): DiskError {
    return new DiskError('EIO', `disk "${this.name}" could not be read`, { cause });
  }

  // ---- inside --------------------------------------------------------------------------------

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
    page.bytes.set(bytes, from);
    this.committer.pageChanged(page, from, to);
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
      (first >= file.storedBlocks ||
        this.#find(file, first) !== undefined ||
        this.#covers(file, first, offset, end)) &&
      (last === first ||
        last >= file.storedBlocks ||
        this.#find(file, last) !== undefined ||
        this.#covers(file, last, offset, end))
    );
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
      const page = this.#find(file, index) ?? this.#add(file, index);
      page.bytes.set(bytes, from);
      this.committer.pageChanged(page, from, from + length);
    } else {
      // Pages that are added on the way must not drive out the last one, which may keep its end.
      const last = this.#find(file, Math.floor((offset + length - 1) / blockSize));
      if (last !== undefined) last.pins++;
      for (let done = 0; done < length; index++, from = 0) {
        const count = Math.min(blockSize - from, length - done);
        const page = this.#find(file, index) ?? this.#add(file, index);
        page.bytes.set(bytes.subarray(done, done + count), from);
        this.committer.pageChanged(page, from, from + count);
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
    for (const at of [offset, end - 1]) {
      const index = Math.floor(at / this.blockSize);
      if (this.#covers(file, index, offset, end)) continue;
      let page = this.#find(file, index);
      while (page === undefined && index < file.storedBlocks) {
        await this.#loadPages(file, index, 1);
        page = this.#find(file, index);
      }
      if (page === undefined) continue;
      page.pins++;
      pinned.push(page);
    }
  }

  #add(file: FileInode, index: number): Page {
    const page = this.#codec.emptyPage(file, index);
    this.#cache.insert(page);
    file.lastPage = page;
    return page;
  }

  /**
   * Reads `wanted` pages from `first` on. Of a file that is read in sequence, the next and ever larger
   * piece is on its way while the program works on this one. Whoever calls looks whether the pages are
   * there then: what went wrong with a piece read ahead shows when its pages are read by themselves.
   */
  async #loadPages(file: FileInode, first: number, wanted: number): Promise<void> {
    if (first >= file.storedBlocks || file.pages.has(first)) return;
    const count = Math.min(wanted, MAX_READ_AHEAD);
    const last = file.lastRead;
    if (last === undefined || first < last.first || first > last.end) {
      await this.#startReading(file, first, count).done;
      return;
    }
    const ahead = Math.min(MAX_READ_AHEAD, 2 * Math.max(count, last.end - last.first));
    const isOnItsWay = first < last.end;
    const read = isOnItsWay ? last : this.#startReading(file, first, count);
    const next = this.#startReading(file, read.end, ahead);
    next.done.catch(() => undefined);
    await (isOnItsWay ? read.done.catch(() => undefined) : read.done);
  }

  #startReading(file: FileInode, first: number, count: number): BlockRead {
    const end = Math.max(first, Math.min(first + count, file.storedBlocks));
    const done = first === end ? Promise.resolve() : this.#readPages(file, first, end);
    file.lastRead = { first, end, done };
    return file.lastRead;
  }

  async #readPages(file: FileInode, first: number, end: number): Promise<void> {
    if (this.#source !== undefined) {
      const { blockSize } = this;
      const offset = first * blockSize;
      const bytes = await this.#source(file, offset, Math.min(end * blockSize, file.size) - offset);
      for (let index = end - 1; index >= first; index--) {
        if (file.pages.has(index)) continue;
        const at = (index - first) * blockSize;
        this.#add(file, index).bytes.set(bytes.subarray(at, at + blockSize));
      }
      return;
    }
    const { ino, truncations } = file;
    let records;
    try {
      records = await this.store.read('blocks', { from: [ino, first], to: [ino, end - 1] });
    } catch (error) {
      throw this.#cannotRead(error);
    }
    const pages = new Map<number, Page>();
    for (const { key, value } of records) {
      // Keys of the blocks table are pairs of numbers; anything else matches no page.
      const index = typeof key === 'object' ? Number(key[1]) : NaN;
      pages.set(index, this.#codec.decodeBlock(value, file, index));
    }
    if (file.truncations !== truncations || file.freed) return;
    // What is in memory is newer. The page asked for comes last, so that even a cache smaller than
    // this read keeps it.
    for (let index = end - 1; index >= first; index--) {
      if (file.pages.has(index)) continue;
      this.#cache.insert(pages.get(index) ?? this.#codec.emptyPage(file, index));
    }
  }
}

function describeDamage(name: string, damages: readonly string[]): string | undefined {
  const [first] = damages;
  if (first === undefined) return undefined;
  const others = damages.length === 1 ? '' : ` and ${damages.length - 1} more`;
  return `disk "${name}" is damaged (${first}${others}) and read-only; save the remaining files with "backtab disk export ${name}" and import them into a new disk`;
}

function tooLarge(): DiskError {
  return new DiskError('EFBIG', `a file cannot exceed ${MAX_FILE_SIZE} bytes`);
}
