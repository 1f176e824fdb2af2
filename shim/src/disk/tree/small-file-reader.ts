import type { Directories } from './directories.ts';
import type { InodeTable } from './inode-table.ts';
import { GROUP_SIZE, type FileInode } from './inode.ts';
import type { BlockSource } from './stored-blocks.ts';

/** A file of up to this many blocks is small. */
const SMALL_FILE_BLOCKS = 16;

/** The first size of the window. */
const MIN_WINDOW_BYTES = 64 << 10;

/** Bytes of one read. Chromium's browser process takes more CPU time per byte for larger results. */
const BATCH_BYTES = 64 << 10;

/** How many inode numbers the search for further files looks ahead. */
const MAX_SPAN = 1024;

/** Inode numbers behind the window that are kept in memory. */
const INODES_AHEAD = 256;

/**
 * Reads small files whole. While a program reads them in the order of their creation, which is that of
 * their directory, a growing window of the next ones is kept in flight, in several batches.
 */
export class SmallFileReader {
  readonly #inodes: InodeTable;
  readonly #directories: Directories;
  readonly #source: BlockSource;
  readonly #inFlight = new Map<FileInode, Promise<void>>();
  #bytesInFlight = 0;
  #windowBytes = 0;
  /** The inode numbers of the last file that was missed, and of the next one to read ahead. */
  #missed = -Infinity;
  #next = -Infinity;

  constructor(inodes: InodeTable, directories: Directories, source: BlockSource) {
    this.#directories = directories;
    this.#inodes = inodes;
    this.#source = source;
  }

  /** Whether {@link read} is the way to read this file. */
  accepts(file: FileInode): boolean {
    return isUnreadAndSmall(file) || this.#inFlight.has(file);
  }

  /** Resolves when the file's batch has arrived. Fails as {@link BlockSource.readFiles}. */
  read(file: FileInode, maxWindowBytes: number): Promise<void> {
    const { ino } = file;
    const isSequential = ino > this.#missed && ino < this.#next + GROUP_SIZE;
    const grown = Math.max(2 * this.#windowBytes, MIN_WINDOW_BYTES);
    this.#windowBytes = isSequential ? Math.min(grown, maxWindowBytes) : 0;
    this.#missed = ino;
    this.#next = Math.max(ino + 1, isSequential ? this.#next : 0);
    // After a failure of read-ahead, the caller reads the file by itself.
    const done =
      this.#inFlight.get(file)?.catch(() => undefined) ??
      this.#start(this.#next === ino + 1 ? this.#extend([file]) : [file]);
    while (this.#bytesInFlight < this.#windowBytes) {
      const batch = this.#extend([]);
      if (batch.length === 0) break;
      void this.#start(batch);
    }
    if (this.#windowBytes > BATCH_BYTES) this.#loadInodes();
    return done;
  }

  /** Starts to read the inodes behind the window, so that it need not stop for them. */
  #loadInodes(): void {
    const end = Math.min(this.#next + INODES_AHEAD, this.#inodes.nextIno);
    for (let ino = this.#next; ino < end; ino += GROUP_SIZE) {
      if (this.#inodes.find(ino) !== undefined) continue;
      this.#inodes.loadAhead(ino).catch(() => undefined);
      return;
    }
  }

  /** Adds the next files to a batch, as far as one range of keys has only their blocks. */
  #extend(batch: FileInode[]): FileInode[] {
    const end = Math.min(this.#missed + MAX_SPAN, this.#inodes.nextIno);
    let room = Math.min(this.#windowBytes, BATCH_BYTES);
    for (; room > 0 && this.#next < end; this.#next++) {
      const inode = this.#inodes.find(this.#next);
      if (inode === undefined) break;
      if (inode?.type === 'directory') this.#directories.load(inode).catch(() => undefined);
      if (inode?.type !== 'file' || inode.storedBlocks === 0) continue;
      if (isUnreadAndSmall(inode)) {
        batch.push(inode);
        room -= inode.size;
      } else if (batch.length !== 0) {
        break;
      }
    }
    return batch;
  }

  #start(batch: readonly FileInode[]): Promise<void> {
    const bytes = batch.reduce((sum, { size }) => sum + size, 0);
    const done = this.#source.readFiles(batch);
    const ended = (): void => {
      this.#bytesInFlight -= bytes;
      for (const file of batch) this.#inFlight.delete(file);
    };
    done.then(ended, ended);
    this.#bytesInFlight += bytes;
    for (const file of batch) {
      this.#inFlight.set(file, done);
      file.lastRead = { first: 0, end: file.storedBlocks, done };
    }
    return done;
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
