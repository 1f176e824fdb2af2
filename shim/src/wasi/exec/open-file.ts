/** A descriptor of the process, and the streams of wasi:io over it. */
import type { ByteSink } from '../../abi/byte-sink.ts';
import { WitError } from '../../abi/errors.ts';
import type { Readiness } from '../../abi/readiness.ts';
import type { ErrorCode } from '../../generated/filesystem.ts';
import { FilesystemError } from '../filesystem/error.ts';
import { TRANSFER_LIMIT } from '../filesystem/streams.ts';
import { alwaysReady, lastOperationFailed, streamClosed } from '../io.ts';
import { ByteInputStream, ByteOutputStream } from '../io-streams.ts';
import { TRANSFER_SIZE } from './stand-in.ts';
import { errno, pollEvents, type SystemCalls } from './system-calls.ts';

/** By Linux's errno. WASI has no code for too many open files. */
const codes: Readonly<Record<number, ErrorCode>> = {
  ...{ 1: 'not-permitted', 2: 'no-entry', 4: 'interrupted', 6: 'no-such-device' },
  ...{ 9: 'bad-descriptor', 11: 'would-block', 12: 'insufficient-memory', 13: 'access' },
  ...{ 16: 'busy', 17: 'exist', 18: 'cross-device', 19: 'no-device', 20: 'not-directory' },
  ...{ 21: 'is-directory', 22: 'invalid', 24: 'quota', 26: 'text-file-busy' },
  ...{ 27: 'file-too-large', 28: 'insufficient-space', 29: 'invalid-seek', 30: 'read-only' },
  ...{ 31: 'too-many-links', 32: 'pipe', 36: 'name-too-long', 39: 'not-empty', 40: 'loop' },
  ...{ 75: 'overflow', 84: 'illegal-byte-sequence', 95: 'unsupported', 122: 'quota' },
};

/** Returns the result of a system call, or throws its error as wasi:filesystem does. */
export function checked(result: number): number {
  if (result < 0) throw new WitError<ErrorCode>(codes[-result] ?? 'io');
  return result;
}

/** The two arguments that a number of 64 bits is passed as. */
export function halves(value: number): [low: number, high: number] {
  if (!Number.isSafeInteger(value)) throw new WitError<ErrorCode>('invalid');
  return [value | 0, Math.floor(value / 2 ** 32)];
}

/** Where to read or write: at an offset, at the end, or at the position that other processes share. */
export type Place = number | 'end' | 'position';

/** A descriptor, which is closed with its last user. */
export class OpenFile {
  readonly fd: number;
  readonly calls: SystemCalls;
  #users = 1;

  constructor(calls: SystemCalls, fd: number) {
    this.calls = calls;
    this.fd = fd;
  }

  acquire(): this {
    this.#users++;
    return this;
  }

  release(): void {
    if (--this.#users === 0) void this.calls.call('close', this.fd);
  }

  /** Resolves with no bytes only at the end. It reads no more than `length`, which others may need. */
  async read(length: number, place: Place): Promise<Uint8Array> {
    const size = Math.min(length, TRANSFER_SIZE);
    const [name, offset]: [string, number[]] =
      typeof place === 'number' ? ['pread64', halves(place)] : ['read', []];
    for (;;) {
      const [result, bytes] = await this.calls.callWith(
        (count, memory, buffer) => [count, memory.slice(buffer, buffer + count)] as const,
        name,
        this.fd,
        { output: size },
        size,
        ...offset,
      );
      if (result !== -errno.again) return (checked(result), bytes);
      await this.calls.poll(this.fd, pollEvents.in);
    }
  }

  /** Writes all bytes, which must not change meanwhile. After some, an error ends it early. */
  async write(bytes: Uint8Array, place: Place): Promise<number> {
    let done = 0;
    for (;;) {
      const part = bytes.subarray(done, done + TRANSFER_SIZE);
      const result = await this.#writePart(part, typeof place === 'number' ? place + done : place);
      if (result === -errno.again) await this.calls.poll(this.fd, pollEvents.out);
      else if (result < 0 && done > 0) return done;
      else if ((done += checked(result)) === bytes.length) return done;
    }
  }

  #writePart(bytes: Uint8Array, place: Place): Promise<number> {
    const [F_SETFL, O_APPEND] = [4, 0x400];
    const { calls, fd } = this;
    if (typeof place === 'number') {
      return calls.call('pwrite64', fd, bytes, bytes.length, ...halves(place));
    }
    if (place === 'end') void calls.call('fcntl64', fd, F_SETFL, O_APPEND);
    const writing = calls.call('write', fd, bytes, bytes.length);
    if (place === 'end') void calls.call('fcntl64', fd, F_SETFL, 0);
    return writing;
  }
}

function failStream(error: unknown): never {
  if (!(error instanceof WitError)) throw error;
  // cast: what `checked` throws.
  const code = error.payload as ErrorCode;
  throw code === 'pipe' ? streamClosed : lastOperationFailed(new FilesystemError(code, code));
}

/** An `input-stream`. */
export class Input extends ByteInputStream {
  protected readonly readiness: Readiness & { reset?(): void };
  readonly #file: OpenFile;
  #place: Place;
  #hasEnded = false;

  constructor(file: OpenFile, place: Place) {
    super();
    this.#file = file.acquire();
    this.#place = place;
    this.readiness = place === 'position' ? file.calls.readable(file.fd) : alwaysReady;
  }

  override read(len: number, sink: ByteSink): void | Promise<void> {
    if (len === 0 && this.#hasEnded) throw streamClosed;
    if (len === 0 || !this.readiness.ready()) return;
    this.readiness.reset?.();
    return this.#file.read(len, this.#place).then((bytes) => {
      // A terminal can be read again after an end.
      this.#hasEnded = bytes.length === 0;
      if (this.#hasEnded) throw streamClosed;
      if (typeof this.#place === 'number') this.#place += bytes.length;
      sink.allocate(bytes.length).set(bytes);
    }, failStream);
  }

  [Symbol.dispose](): void {
    this.#file.release();
  }
}

/** An `output-stream`. A write returns when the kernel has all of it. */
export class Output extends ByteOutputStream {
  protected readonly readiness = alwaysReady;
  readonly #file: OpenFile;
  #place: Place;

  constructor(file: OpenFile, place: Place) {
    super();
    this.#file = file.acquire();
    this.#place = place;
  }

  [Symbol.dispose](): void {
    this.#file.release();
  }

  protected override capacity(): number {
    return TRANSFER_LIMIT;
  }

  protected override async accept(contents: Uint8Array): Promise<void> {
    for (let rest = contents.slice(); rest.length > 0;) {
      const count = await this.#file.write(rest, this.#place).catch(failStream);
      if (typeof this.#place === 'number') this.#place += count;
      rest = rest.subarray(count);
    }
  }
}
