/** Streams over files: `read-via-stream`, `write-via-stream` and `append-via-stream`. */
import type { ByteSink } from '../../abi/byte-sink.ts';
import type { Disk, FileInode, Inode, Syncable } from '../../disk/index.ts';
import { failStream } from './error.ts';
import { alwaysReady, streamClosed } from '../io.ts';
import { ByteInputStream, ByteOutputStream } from '../io-streams.ts';

/** The most that one read or write moves, as on Linux. */
export const TRANSFER_LIMIT = 0x7ffff000;

/** The most that one read returns to a program that asks for more than it has memory for. */
const PIECE_SIZE = 1 << 20;

/**
 * How much one read of a file returns.
 *
 * @param available - what was asked for and is there. A program that has a buffer for it gets all of
 *   it, as on Linux. One that asks for all there is gets a file beyond its memory in pieces.
 */
export function readLength(available: number, sink: ByteSink): number {
  if (available <= PIECE_SIZE) return available;
  if (sink.memorySize !== undefined && available > sink.memorySize) return PIECE_SIZE;
  return Math.min(available, TRANSFER_LIMIT);
}

/** Waits for an operation on an inode, which another thread of the program may close and unlink. */
export async function keepWhile<T>(
  disk: Disk,
  inode: Inode,
  operation: T | Promise<T>,
): Promise<T> {
  disk.acquire(inode);
  try {
    return await operation;
  } finally {
    disk.release(inode);
  }
}

/** What to wait for after a write, which may be pending, if `synced` is to be synced after it. */
export function thenSync(
  writing: Promise<void> | undefined,
  synced: Syncable | undefined,
): Promise<void> | undefined {
  if (synced === undefined) return writing;
  return writing === undefined ? synced.sync() : writing.then(() => synced.sync());
}

/** Reads a file from a position on. It ends at the end of the file, and goes on if the file grows. */
export class FileInputStream extends ByteInputStream {
  protected readonly readiness = alwaysReady;
  readonly #disk: Disk;
  readonly #file: FileInode;
  #position: number;

  constructor(disk: Disk, file: FileInode, position: number) {
    super();
    this.#disk = disk;
    this.#file = file;
    this.#position = position;
    disk.acquire(file);
  }

  override read(len: number, sink: ByteSink): void | Promise<void> {
    const file = this.#file;
    const position = this.#position;
    if (position >= file.size) throw streamClosed;
    const length = readLength(Math.min(len, file.size - position), sink);
    if (length === 0) return;
    if (this.#disk.prefetchNow(file, position, length)) {
      this.#disk.read(file, position, sink.allocate(length));
      this.#position = position + length;
      return;
    }
    return this.#readSlowly(position, length, sink);
  }

  override skip(len: number): number {
    const left = this.#file.size - this.#position;
    if (left <= 0) throw streamClosed;
    const length = Math.min(len, left);
    this.#position += length;
    return length;
  }

  [Symbol.dispose](): void {
    this.#disk.release(this.#file);
  }

  async #readSlowly(position: number, length: number, sink: ByteSink): Promise<void> {
    const end = position + length;
    // Before it waits: another stack of the program that reads here meanwhile gets what follows.
    this.#position = end;
    try {
      const bytes = await keepWhile(
        this.#disk,
        this.#file,
        this.#disk.load(this.#file, position, length),
      );
      sink.allocate(length).set(bytes);
    } catch (error) {
      if (this.#position === end) this.#position = position;
      throw failStream(error);
    }
  }
}

/** Writes to a file: from a position on, or at wherever its end is at each write. */
export class FileOutputStream extends ByteOutputStream {
  protected readonly readiness = alwaysReady;
  readonly #disk: Disk;
  readonly #file: FileInode;
  readonly #sync: Syncable | undefined;
  /** Undefined for appending. */
  #position: number | undefined;

  /**
   * @param position - where to write first, or undefined to append.
   * @param sync - what is synced after each write (O_SYNC).
   */
  constructor(
    disk: Disk,
    file: FileInode,
    position: number | undefined,
    sync: Syncable | undefined,
  ) {
    super();
    this.#disk = disk;
    this.#file = file;
    this.#position = position;
    this.#sync = sync;
    disk.acquire(file);
  }

  [Symbol.dispose](): void {
    this.#disk.release(this.#file);
  }

  protected override capacity(): number {
    // A regular file takes everything: what is dirty is bounded by making the writer wait. A smaller
    // permit would become short writes, which programs do not expect of files.
    return TRANSFER_LIMIT;
  }

  protected override accept(contents: Uint8Array): void | Promise<void> {
    const start = this.#position;
    try {
      const writing =
        start === undefined
          ? this.#disk.append(this.#file, contents)
          : this.#disk.write(this.#file, start, contents);
      // Before it waits: what another stack of the program writes here meanwhile comes behind.
      if (start !== undefined) this.#position = start + contents.length;
      const pending = thenSync(writing, this.#sync);
      if (pending !== undefined) return this.#finish(pending, start, contents.length);
    } catch (error) {
      throw failStream(error);
    }
  }

  async #finish(pending: Promise<void>, start: number | undefined, length: number): Promise<void> {
    try {
      await keepWhile(this.#disk, this.#file, pending);
    } catch (error) {
      if (start !== undefined && this.#position === start + length) this.#position = start;
      throw failStream(error);
    }
  }
}
