import type { Directories } from './directories.ts';
import type { InodeTable, ReaderParts } from './inode-table.ts';
import type { BlockRead, FileInode } from './inode.ts';
import { SmallFileReader } from './small-file-reader.ts';
import type { BlockSource } from './stored-blocks.ts';

/** Bytes that one read within a file fetches at most. */
const MAX_BYTES = 4 << 20;

/** The same where reading does not wait. So little stays in the processor's cache until it is used. */
const MAX_IMMEDIATE_BYTES = 256 << 10;

/** Bytes of small files that are read ahead at most. */
const MAX_FILES_BYTES = 2 << 20;

/** Decides what is read when a page is missing: more of the file, or the files created after it. */
export class ReadAhead {
  readonly #parts: ReaderParts;
  readonly #inodes: InodeTable;
  readonly #source: BlockSource;
  readonly #smallFiles: SmallFileReader;

  constructor(
    parts: ReaderParts,
    inodes: InodeTable,
    directories: Directories,
    source: BlockSource,
  ) {
    this.#parts = parts;
    this.#inodes = inodes;
    this.#source = source;
    this.#smallFiles = new SmallFileReader(inodes, directories, source);
  }

  /**
   * Reads `wanted` pages from `first` on. Of a file that is read in sequence, the next and ever larger
   * piece is on its way while the program works on this one. Whoever calls looks whether the pages are
   * there then: what went wrong with a piece read ahead shows when its pages are read by themselves.
   */
  async load(file: FileInode, first: number, wanted: number): Promise<void> {
    if (!file.isStored(first) || file.pages.has(first)) return;
    if (first === 0 && file.packed) return this.#inodes.loadPacked(file);
    if (this.loadNow(file, first, wanted)) return;
    if (first === 0 && this.#smallFiles.accepts(file)) {
      return this.#smallFiles.read(file, this.#limit(MAX_FILES_BYTES));
    }
    const last = file.lastRead;
    const most = Math.ceil(this.#limit(MAX_BYTES) / this.#parts.codec.blockSize);
    const count = Math.min(wanted, most);
    if (last === undefined || first < last.first || first > last.end) {
      await this.#start(file, first, count).done;
      return;
    }
    const ahead = Math.min(most, 2 * Math.max(count, last.end - last.first));
    const isOnItsWay = first < last.end;
    const read = isOnItsWay ? last : this.#start(file, first, count);
    // Two extents would displace each other in a very small cache.
    if (read.end < file.extentEnd && most < this.#parts.codec.extentBlocks) {
      file.lastRead = undefined;
    } else {
      this.#start(file, read.end, ahead).done.catch(() => undefined);
    }
    await (isOnItsWay ? read.done.catch(() => undefined) : read.done);
  }

  /** As {@link load}, if the source has the first page immediately. Returns whether it has read that. */
  loadNow(file: FileInode, first: number, wanted: number): boolean {
    const { store, codec } = this.#parts;
    if (!file.isStored(first) || file.pages.has(first) || (first === 0 && file.packed))
      return false;
    if (store.borrow === undefined || this.#source.readNow === undefined) return false;
    const last = file.lastRead;
    const isSequential = last !== undefined && first >= last.first && first <= last.end;
    const count = Math.max(wanted, isSequential ? 2 * (last.end - last.first) : 0);
    const most = Math.ceil(this.#limit(MAX_IMMEDIATE_BYTES) / codec.blockSize);
    const end = Math.min(first + Math.min(count, most), file.storedBlocks);
    this.#source.readNow(file, first, end);
    if (!file.pages.has(first)) return false;
    file.lastRead = { first, end, done: Promise.resolve() };
    return true;
  }

  #start(file: FileInode, first: number, count: number): BlockRead {
    const aligned = this.#parts.codec.alignEnd(file, first + count);
    const end = Math.max(first, Math.min(aligned, file.storedBlocks));
    const done = first === end ? Promise.resolve() : this.#source.read(file, first, end);
    file.lastRead = { first, end, done };
    return file.lastRead;
  }

  /** What is read ahead must not evict itself before it is used. */
  #limit(bytes: number): number {
    return Math.max(1, Math.min(bytes, this.#parts.cache.capacity / 4));
  }
}
