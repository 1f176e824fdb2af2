/** Reading and writing regular files of the host. Nothing is cached, so both sides see each change. */
import fs from 'node:fs';
import type { ByteSink } from '../../abi/byte-sink.ts';
import { failWith } from '../../wasi/filesystem/error.ts';
import { readLength, TRANSFER_LIMIT } from '../../wasi/filesystem/streams.ts';
import { ByteInputStream, ByteOutputStream } from '../../wasi/io-streams.ts';
import { alwaysReady, streamClosed } from '../../wasi/io.ts';
import { attemptInStream } from './errors.ts';
import type { HostFile } from './host-file.ts';

/** For a longer read, the file's size says how large a buffer is needed. */
const SMALL_READ = 1 << 16;

/** Reads into the sink. Returns the count, and whether the file ends there. */
export function readAt(
  file: HostFile,
  length: number,
  offset: number,
  sink: ByteSink,
): [count: number, isAtEnd: boolean] {
  // Node.js would take a larger offset for the descriptor's own position.
  if (!Number.isSafeInteger(offset + Math.min(length, TRANSFER_LIMIT))) return [0, true];
  const left = length > SMALL_READ ? Number(file.stat().size) - offset : 0;
  const wanted = readLength(Math.min(length, Math.max(left + 1, SMALL_READ)), sink);
  // The sink needs the exact count first, and another process can change the file's size at any time.
  const buffer = Buffer.allocUnsafe(wanted);
  const count = fs.readSync(file.fd, buffer, 0, wanted, offset);
  if (count > 0) sink.allocate(count).set(buffer.subarray(0, count));
  return [count, count < wanted];
}

/** Writes at an offset, or without one where the descriptor's flags say. Returns the count. */
export function writeAt(file: HostFile, bytes: Uint8Array, offset: number | undefined): number {
  if (!Number.isSafeInteger((offset ?? 0) + bytes.length)) throw failWith('file-too-large');
  return fs.writeSync(file.fd, bytes, 0, Math.min(bytes.length, TRANSFER_LIMIT), offset);
}

/** Reads a file from a position on. It ends at the end of the file, and goes on if the file grows. */
export class HostInputStream extends ByteInputStream {
  protected readonly readiness = alwaysReady;
  readonly #file: HostFile;
  #position: number;

  /** It takes over the reference to the file. */
  constructor(file: HostFile, position: number) {
    super();
    this.#file = file;
    this.#position = position;
  }

  override read(length: number, sink: ByteSink): void {
    const [count, isAtEnd] = attemptInStream(() =>
      length === 0
        ? [0, this.#position >= this.#file.stat().size]
        : readAt(this.#file, length, this.#position, sink),
    );
    if (count === 0 && isAtEnd) throw streamClosed;
    this.#position += count;
  }

  [Symbol.dispose](): void {
    this.#file.release();
  }
}

/** Writes to a file from a position on, or at its end. */
export class HostOutputStream extends ByteOutputStream {
  protected readonly readiness = alwaysReady;
  readonly #file: HostFile;
  #position: number | 'append' | 'end';

  /**
   * It takes over the reference to the file.
   *
   * @param position - `append` if the file is open with `O_APPEND`; `end` to look for the end first.
   */
  constructor(file: HostFile, position: number | 'append' | 'end') {
    super();
    this.#file = file;
    this.#position = position;
  }

  [Symbol.dispose](): void {
    this.#file.release();
  }

  protected override capacity(): number {
    return TRANSFER_LIMIT;
  }

  protected override accept(contents: Uint8Array): void {
    for (let done = 0; done < contents.length;) {
      const rest = contents.subarray(done);
      done += attemptInStream(() => this.#writeSome(rest), done);
    }
  }

  #writeSome(bytes: Uint8Array): number {
    const position = this.#position === 'end' ? Number(this.#file.stat().size) : this.#position;
    const count = writeAt(this.#file, bytes, position === 'append' ? undefined : position);
    if (typeof this.#position === 'number') this.#position += count;
    return count;
  }
}
