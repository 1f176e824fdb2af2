/**
 * What file descriptors refer to. Preview 1 has positions and flags in the host, where later versions
 * leave them to the C library.
 */
import type { ByteSink } from '../../abi/byte-sink.ts';
import type {
  Descriptor,
  DescriptorType,
  DirectoryEntry,
  DirectoryEntryStream,
} from '../../generated/filesystem.ts';
import type { InputStream, OutputStream, Pollable } from '../../generated/io.ts';
import { then, type Eventual } from './calls.ts';
import { codeOf, failure, writtenBefore } from './errno.ts';

/** `fdflags`. */
export const fdFlags = { append: 1, dsync: 2, nonblock: 4, rsync: 8, sync: 16 } as const;

/** An open file description. */
export type OpenFile = DiskFile | StandardInput | StandardOutput;

/** The most that one call transfers, as on Linux, so that the count fits a signed result. */
const TRANSFER_LIMIT = 0x7ffff000;

/** Moves the bytes of one buffer, after `done` of earlier ones, and returns how many. */
type Step = (buffer: Uint8Array, done: number) => Eventual<number>;

/** Reads or writes buffers until one stays short. An error after some bytes is left to the next call. */
function transfer(buffers: Uint8Array[], step: Step, first = 0, before = 0): Eventual<number> {
  let done = before;
  const failed = (error: unknown): number => {
    if (done === 0) throw error;
    codeOf(error);
    return done;
  };
  for (let index = first; index < buffers.length; index++) {
    const buffer = buffers[index];
    if (buffer === undefined) break;
    const room = TRANSFER_LIMIT - done;
    let moved: Eventual<number>;
    try {
      moved = step(buffer.length > room ? buffer.subarray(0, room) : buffer, done);
    } catch (error) {
      return failed(error);
    }
    if (moved instanceof Promise) {
      return moved.then(
        (count) =>
          count < buffer.length ? done + count : transfer(buffers, step, index + 1, done + count),
        failed,
      );
    }
    done += moved;
    if (moved < buffer.length) break;
  }
  return done;
}

/** Lets the host put the bytes of a result straight into a buffer of the program. */
export class BufferSink implements ByteSink {
  /** How many bytes it got. */
  length = 0;
  readonly #buffer: Uint8Array;

  constructor(buffer: Uint8Array) {
    this.#buffer = buffer;
  }

  allocate(length: number): Uint8Array {
    this.length = length;
    return length === this.#buffer.length ? this.#buffer : this.#buffer.subarray(0, length);
  }
}

/** A file, a directory or a device. */
export class DiskFile {
  /** It has `append` if other processes may write between two of its calls. */
  readonly descriptor: Descriptor & { append?(buffer: Uint8Array): Promise<number> };
  readonly type: DescriptorType;
  /** Where the program sees a preopened directory. */
  readonly preopenedAt: string | undefined;
  flags: number;
  position = 0;
  /** A directory's entries since it was last read from the start. Cookies are indices into them. */
  listing: { readonly read: DirectoryEntry[]; readonly rest: DirectoryEntryStream } | undefined;

  constructor(descriptor: Descriptor, flags: number, preopenedAt?: string) {
    this.descriptor = descriptor;
    this.type = descriptor.getType();
    this.flags = flags;
    this.preopenedAt = preopenedAt;
  }

  read(buffers: Uint8Array[]): Eventual<number> {
    return then(this.readAt(buffers, this.position), (count) => this.#advance(count));
  }

  readAt(buffers: Uint8Array[], offset: number): Eventual<number> {
    return transfer(atLeastOne(buffers), (buffer, done) => {
      const sink = new BufferSink(buffer);
      return then(this.descriptor.read(buffer.length, offset + done, sink), () => sink.length);
    });
  }

  write(buffers: Uint8Array[]): Eventual<number> {
    const appends = (this.flags & fdFlags.append) !== 0 && buffers.length > 0;
    const { descriptor } = this;
    if (appends && descriptor.append !== undefined) {
      const appending = transfer(buffers, (buffer) => descriptor.append?.(buffer) ?? 0);
      return then(appending, (count) => this.#moveToEnd(count));
    }
    if (appends) return this.#append(buffers);
    return then(this.writeAt(buffers, this.position), (count) => this.#advance(count));
  }

  writeAt(buffers: Uint8Array[], offset: number): Eventual<number> {
    return transfer(atLeastOne(buffers), (buffer, done) =>
      this.descriptor.write(buffer, offset + done),
    );
  }

  size(): Eventual<number> {
    return then(this.descriptor.stat(), ({ size }) => size);
  }

  close(): void {
    this.listing?.rest[Symbol.dispose]?.();
    this.descriptor[Symbol.dispose]?.();
  }

  /** In one write, so that another process of the host cannot come between the buffers. */
  #append(buffers: Uint8Array[]): Eventual<number> {
    const stream = this.descriptor.appendViaStream();
    try {
      const bytes = join(buffers, stream.checkWrite());
      const { length } = bytes;
      return then(stream.write(bytes), () => this.#moveToEnd(length));
    } catch (error) {
      return this.#moveToEnd(writtenBefore(error));
    } finally {
      // A write that waits holds the file by itself.
      stream[Symbol.dispose]?.();
    }
  }

  #moveToEnd(count: number): Eventual<number> {
    return then(this.size(), (size) => ((this.position = size), count));
  }

  #advance(count: number): number {
    this.position += count;
    return count;
  }
}

/** The first bytes of some buffers, up to a limit. */
function join(buffers: Uint8Array[], limit: number): Uint8Array {
  const [first] = buffers;
  if (first !== undefined && buffers.length === 1) return first.subarray(0, limit);
  const total = buffers.reduce((sum, { length }) => sum + length, 0);
  const joined = new Uint8Array(Math.min(total, limit));
  buffers.reduce((at, buffer) => {
    const part = buffer.subarray(0, joined.length - at);
    joined.set(part, at);
    return at + part.length;
  }, 0);
  return joined;
}

/** Transferring nothing still fails on a file that is not open for it. */
function atLeastOne(buffers: Uint8Array[]): Uint8Array[] {
  return buffers.length > 0 ? buffers : [new Uint8Array(0)];
}

/** What standard input and output share. */
abstract class StandardStream<Stream extends InputStream | OutputStream> {
  readonly type: DescriptorType;
  readonly pollable: Pollable;
  flags = 0;
  protected readonly stream: Stream;

  constructor(stream: Stream, isTerminal: boolean) {
    this.stream = stream;
    // Preview 1 has no type for a pipe, and C libraries take a character device for a terminal.
    this.type = isTerminal ? 'character-device' : 'unknown';
    this.pollable = stream.subscribe();
  }

  close(): void {
    this.pollable[Symbol.dispose]?.();
    this.stream[Symbol.dispose]?.();
  }

  protected get blocks(): boolean {
    return (this.flags & fdFlags.nonblock) === 0;
  }
}

/** Standard input. */
export class StandardInput extends StandardStream<InputStream> {
  read(buffers: Uint8Array[]): Eventual<number> {
    if (buffers.length === 0) return 0;
    if (this.pollable.ready()) return transfer(buffers, (buffer) => this.#take(buffer));
    if (!this.blocks) throw failure('would-block');
    return then(this.pollable.block(), () => this.read(buffers));
  }

  write(): never {
    throw failure('bad-descriptor');
  }

  /** Whether all input has been read, and no more will come. */
  get hasEnded(): boolean {
    try {
      void this.stream.read(0, new BufferSink(new Uint8Array(0)));
      return false;
    } catch (error) {
      return codeOf(error) === 'pipe';
    }
  }

  #take(buffer: Uint8Array): Eventual<number> {
    const sink = new BufferSink(buffer);
    const ended = (error: unknown): number => {
      if (codeOf(error) === 'pipe') return 0;
      throw error;
    };
    try {
      return this.stream.read(buffer.length, sink)?.then(() => sink.length, ended) ?? sink.length;
    } catch (error) {
      return ended(error);
    }
  }
}

/** Standard output or standard error. */
export class StandardOutput extends StandardStream<OutputStream> {
  read(): never {
    throw failure('bad-descriptor');
  }

  write(buffers: Uint8Array[]): Eventual<number> {
    return transfer(buffers, (buffer) => {
      const room = this.stream.checkWrite();
      if (room >= buffer.length) return then(this.stream.write(buffer), () => buffer.length);
      if (this.blocks) return this.#writeAll(buffer);
      if (room === 0) throw failure('would-block');
      return then(this.stream.write(buffer.subarray(0, room)), () => room);
    });
  }

  async #writeAll(buffer: Uint8Array): Promise<number> {
    for (let done = 0; done < buffer.length;) {
      await this.pollable.block();
      const part = buffer.subarray(done, done + this.stream.checkWrite());
      await this.stream.write(part);
      done += part.length;
    }
    return buffer.length;
  }
}
