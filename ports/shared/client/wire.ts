import type { Conversation } from 'backtab/server';
import type { Streams } from './endpoint.ts';
import { coded } from './errors.ts';

/** In Node.js, a connection's function that sets whether its pending read keeps the process running. */
const SET_REFERENCED = Symbol.for('backtab.set-referenced.1');

/** A connection that is always being read, so that its loss is noticed while it is idle. */
export class Wire implements Pick<Conversation, 'send' | 'receive'> {
  isOpen = true;
  /** When bytes last arrived, by `performance.now()`. */
  heardAtMs = 0;
  readonly #closed = Promise.withResolvers<unknown>();
  /** Resolves to the cause. */
  readonly closed = this.#closed.promise;
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;
  readonly #setReferenced: ((isReferenced: boolean) => void) | undefined;
  readonly #unread: Uint8Array[] = [];
  #consume: ((chunk: Buffer) => void) | undefined;
  #wake: (() => void) | undefined;
  #requests = 0;

  constructor(streams: Streams) {
    this.#reader = streams.readable.getReader();
    this.#writer = streams.writable.getWriter();
    // cast: the runtime sets it.
    this.#setReferenced = Reflect.get(streams, SET_REFERENCED) as (() => void) | undefined;
    this.#read().catch((error: unknown) => this.close(error));
  }

  /** It never fails, because the server may have sent its reason before it closed the connection. */
  send(bytes: Uint8Array): Promise<void> {
    return this.#writer.write(bytes).catch(() => undefined);
  }

  async receive(length: number): Promise<Uint8Array> {
    const bytes = new Uint8Array(length);
    for (let filled = 0; filled < length;) {
      const [chunk] = this.#unread;
      if (chunk === undefined) {
        if (!this.isOpen) throw await this.closed;
        await new Promise<void>((resolve) => (this.#wake = resolve));
        continue;
      }
      const part = chunk.subarray(0, length - filled);
      bytes.set(part, filled);
      filled += part.length;
      if (part.length === chunk.length) this.#unread.shift();
      else this.#unread[0] = chunk.subarray(part.length);
    }
    return bytes;
  }

  /** Passes all further bytes to a parser, in place of `receive`. */
  pipe(consume: (chunk: Buffer) => void): void {
    this.#consume = consume;
    for (const chunk of this.#unread.splice(0)) consume(Buffer.from(chunk));
  }

  /** Keeps Node.js running until a request has its answer. An idle connection does not. */
  async awaiting<T>(answer: Promise<T>): Promise<T> {
    if (this.#requests++ === 0) this.#setReferenced?.(true);
    try {
      return await answer;
    } finally {
      if (--this.#requests === 0) this.#setReferenced?.(false);
    }
  }

  close(cause: unknown = coded('ECONNRESET', 'the connection was closed')): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.#closed.resolve(cause);
    this.#wake?.();
    void Promise.allSettled([this.#writer.close(), this.#reader.cancel()]);
  }

  async #read(): Promise<void> {
    for (;;) {
      const { done, value } = await this.#reader.read();
      if (done) break;
      this.heardAtMs = performance.now();
      if (this.#consume === undefined) this.#unread.push(value);
      else this.#consume(Buffer.from(value.buffer, value.byteOffset, value.length));
      this.#wake?.();
    }
    this.close();
  }
}
