import type { InodeTable, ReaderParts } from './inode-table.ts';
import { GROUP_SIZE, type BlockRead, type FileInode } from './inode.ts';
import type { BlockSource } from './stored-blocks.ts';

/** Bytes that one read within a file fetches at most. */
const MAX_BYTES = 4 << 20;

/** The same where reading does not wait. So little stays in the processor's cache until it is used. */
const MAX_IMMEDIATE_BYTES = 256 << 10;

/** A file of up to this many blocks is read whole, and maybe with the files after it. */
const SMALL_FILE_BLOCKS = 16;

/** Bytes that one read of several files fetches: at first, and at most. */
const MIN_FILES_BYTES = 64 << 10;
const MAX_FILES_BYTES = 2 << 20;

/** Inode numbers that one read of several files spans at most. */
const MAX_FILES_SPAN = 1024;

/** Decides what is read when a page is missing: more of the file, or the files created after it. */
export class ReadAhead {
  readonly #parts: ReaderParts;
  readonly #inodes: InodeTable;
  readonly #source: BlockSource;
  /** The last read of whole files: its last inode number, and the bytes that it was allowed. */
  #lastFiles = { ino: -Infinity, bytes: 0 };

  constructor(parts: ReaderParts, inodes: InodeTable, source: BlockSource) {
    this.#parts = parts;
    this.#inodes = inodes;
    this.#source = source;
  }

  /**
   * Reads `wanted` pages from `first` on. Of a file that is read in sequence, the next and ever larger
   * piece is on its way while the program works on this one. Whoever calls looks whether the pages are
   * there then: what went wrong with a piece read ahead shows when its pages are read by themselves.
   */
  async load(file: FileInode, first: number, wanted: number): Promise<void> {
    if (!file.isStored(first) || file.pages.has(first)) return;
    if (first === 0 && file.packed) return this.#inodes.loadPacked(file);
    if (this.#readNow(file, first, wanted)) return;
    const last = file.lastRead;
    if (first === 0 && isUnreadAndSmall(file)) return this.#readFiles(file);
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

  /** Returns whether the source had the first page immediately. Then nothing is read in the background. */
  #readNow(file: FileInode, first: number, wanted: number): boolean {
    const { store, codec } = this.#parts;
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

  /**
   * Reads a small file. While files are read in the order of their creation, which is that of their
   * directory, it takes ever more of the next ones along.
   */
  #readFiles(first: FileInode): Promise<void> {
    const last = this.#lastFiles;
    const isSequential = first.ino > last.ino && first.ino <= last.ino + GROUP_SIZE;
    const bytes = isSequential
      ? this.#limit(Math.min(Math.max(2 * last.bytes, MIN_FILES_BYTES), MAX_FILES_BYTES))
      : 0;
    const files = [first];
    const end = Math.min(first.ino + MAX_FILES_SPAN, this.#inodes.nextIno);
    for (let ino = first.ino + 1, room = bytes; room > 0 && ino < end; ino++) {
      const inode = this.#inodes.find(ino);
      if (inode === undefined) break;
      if (inode?.type !== 'file' || inode.storedBlocks === 0) continue;
      if (!isUnreadAndSmall(inode)) break;
      files.push(inode);
      room -= inode.size;
    }
    this.#lastFiles = { ino: files.at(-1)?.ino ?? first.ino, bytes };
    const done = this.#source.readFiles(files);
    for (const file of files) file.lastRead = { first: 0, end: file.storedBlocks, done };
    return done;
  }

  /** What is read ahead must not evict itself before it is used. */
  #limit(bytes: number): number {
    return Math.max(1, Math.min(bytes, this.#parts.cache.capacity / 4));
  }
}

function isUnreadAndSmall({ lastRead, pages, storedBlocks, extentEnd }: FileInode): boolean {
  return (
    lastRead === undefined &&
    pages.size === 0 &&
    storedBlocks <= SMALL_FILE_BLOCKS &&
    extentEnd === 0
  );
}
