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
const MAX_FILES_BYTES = 4 << 20;

/**
 * An extent is read whole if it had this many of the last random misses. That serves scans that run
 * backwards or skip blocks.
 */
const NEARBY_MISSES = 2;
const RECENT_MISSES = 8;

/** A miss behind this many blocks in memory continues a scan, also if other reads came between. */
const SCANNED_BLOCKS = 8;

/** Decides what is read when a page is missing: more of the file, or the files created after it. */
export class ReadAhead {
  readonly #parts: ReaderParts;
  readonly #inodes: InodeTable;
  readonly #source: BlockSource;
  readonly #smallFiles: SmallFileReader;
  /** The extents of the last random misses, by inode number and first block. */
  #recent: { readonly ino: number; readonly start: number }[] = [];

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
    const { blockSize, extentBlocks } = this.#parts.codec;
    const last = file.lastRead;
    const most = Math.ceil(this.#limit(MAX_BYTES) / blockSize);
    const count = Math.min(wanted, most);
    if (last === undefined || !this.#follows(file, last, first)) {
      return this.#loadAtRandom(file, first, count);
    }
    const ahead = Math.min(most, 2 * Math.max(count, last.end - last.first));
    const isOnItsWay = first < last.end;
    const ofExtent = first < file.extentEnd ? Math.min(extentBlocks, 2 * (first - last.first)) : 0;
    const read = isOnItsWay ? last : this.#start(file, first, Math.max(count, ofExtent));
    // Two extents would displace each other in a very small cache.
    if (read.end >= file.extentEnd || most >= extentBlocks) {
      this.#start(file, read.end, ahead).done.catch(() => undefined);
    } else if (isOnItsWay) {
      file.lastRead = undefined;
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

  /** Whether a miss continues the last read. That may have brought the rest of its extent too. */
  #follows(file: FileInode, last: BlockRead, first: number): boolean {
    if (first <= last.end) return first >= last.first;
    return first === this.#parts.codec.alignEnd(file, last.end) && file.pages.has(first - 1);
  }

  /** Reads only what is wanted, unless the program is likely to use the whole extent. */
  #loadAtRandom(file: FileInode, first: number, count: number): Promise<void> {
    const { extentBlocks } = this.#parts.codec;
    if (first >= file.extentEnd) return this.#start(file, first, count).done;
    const start = first - (first % extentBlocks);
    if (first === start && beginsOrContinuesScan(file, first)) {
      return this.#start(file, first, Math.max(count, extentBlocks)).done;
    }
    const others = this.#recent.filter((each) => each.ino !== file.ino || each.start !== start);
    if (this.#recent.length - others.length < NEARBY_MISSES) {
      this.#recent = [...this.#recent.slice(1 - RECENT_MISSES), { ino: file.ino, start }];
      return this.#start(file, first, count).done;
    }
    this.#recent = others;
    // After a failure, the caller reads the block by itself.
    return this.#start(file, start, extentBlocks).done.catch(() => undefined);
  }

  #start(file: FileInode, first: number, count: number): BlockRead {
    const { codec } = this.#parts;
    const isLong = count >= codec.extentBlocks;
    const aligned = isLong ? codec.alignEnd(file, first + count) : first + count;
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

function beginsOrContinuesScan(file: FileInode, first: number): boolean {
  for (let index = Math.max(0, first - SCANNED_BLOCKS); index < first; index++) {
    if (!file.pages.has(index)) return false;
  }
  return true;
}
