import { within, type Clock } from '../host/clock.ts';
import { NetError } from '../net/errors.ts';
import { untilReady, type Readiness } from '../net/readiness.ts';
import { concatenate } from '../concatenate.ts';
import type { ConnectedSocket } from '../net/tcp/connect.ts';

const NEWLINE = 10;

/**
 * A TCP connection of a workload. Its methods reject with a `NetError`, whose `code` is `ETIMEDOUT` after
 * the connection's timeout, and `ECONNRESET` or `EPIPE` if the peer has gone. After a timeout, close it.
 */
export interface SimConnection {
  /** Sends text as UTF-8, or bytes. */
  write(data: string | Uint8Array): Promise<void>;
  /** Reads exactly so many bytes. The end of the stream before that is `ECONNRESET`. */
  read(length: number): Promise<Uint8Array>;
  /** Reads a line of UTF-8, and returns it without its `\n` or `\r\n`. */
  readLine(): Promise<string>;
  /** Closes the connection. What was written still arrives. */
  close(): void;
}

/** Requests and replies over a socket, without the cost of streams. */
export class BufferedConnection implements SimConnection {
  readonly #socket: ConnectedSocket;
  readonly #clock: Clock;
  readonly #timeoutMs: number | undefined;
  #buffer = new Uint8Array(0);

  constructor(socket: ConnectedSocket, clock: Clock, timeoutMs: number | undefined) {
    this.#socket = socket;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  async write(data: string | Uint8Array): Promise<void> {
    const { connection } = this.#socket;
    let rest = typeof data === 'string' ? new TextEncoder().encode(data) : data;
    while (rest.length > 0) {
      if (connection.sendable() === 0) await this.#until(connection.writable);
      const room = connection.sendable();
      connection.send(rest.subarray(0, room));
      rest = rest.subarray(room);
    }
  }

  async read(length: number): Promise<Uint8Array> {
    while (this.#buffer.length < length) await this.#receive();
    const bytes = this.#buffer.slice(0, length);
    this.#buffer = this.#buffer.subarray(length);
    return bytes;
  }

  async readLine(): Promise<string> {
    while (!this.#buffer.includes(NEWLINE)) await this.#receive();
    const line = await this.read(this.#buffer.indexOf(NEWLINE) + 1);
    return new TextDecoder().decode(line).replace(/\r?\n$/, '');
  }

  close(): void {
    this.#socket.close();
  }

  async #receive(): Promise<void> {
    const { connection } = this.#socket;
    await this.#until(connection.readable);
    const count = connection.available();
    if (count === -1) throw new NetError('ECONNRESET', 'the peer has closed the connection');
    const bytes = new Uint8Array(count);
    connection.receive(bytes);
    this.#buffer = concatenate([this.#buffer, bytes]);
  }

  async #until(readiness: Readiness): Promise<void> {
    if (readiness.ready()) return;
    const ready = untilReady(readiness).then(() => true);
    const ms = this.#timeoutMs;
    if (await (ms === undefined ? ready : within(this.#clock, ms, ready))) return;
    throw new NetError('ETIMEDOUT', `the peer did not answer within ${ms} ms`);
  }
}
