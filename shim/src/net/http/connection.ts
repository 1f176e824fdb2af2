import type { Host } from '../../host/host.ts';
import type { ConnectedSocket } from '../tcp/connect.ts';
import type { Connection } from '../tcp/connection.ts';
import { type Body, PIECE_SIZE } from './body.ts';
import { asError, HttpError, incomplete, stalled } from './errors.ts';
import { MessageParser, type Head, type HttpEvent } from './parser.ts';
import { untilAny } from './wait.ts';

/** What HTTP needs of a socket. */
export type HttpSocket = Pick<ConnectedSocket, 'connection' | 'over' | 'close'> & {
  /** Resolves to false if the peer must not get even an idempotent request twice. It never rejects. */
  readonly allowsRetry?: () => Promise<boolean>;
};

/** The end of the peer's stream. */
const endOfStream = { type: 'closed' } as const;

/** A TCP connection from which HTTP messages are read, one after the other, with backpressure. */
export class HttpConnection {
  readonly tcp: Connection;
  /** Whether bytes have arrived since {@link expect}. */
  hasAnswered = false;
  readonly allowsRetry: HttpSocket['allowsRetry'];
  readonly #host: Host;
  readonly #socket: HttpSocket;
  readonly #reads: 'request' | 'response';
  readonly #parser: MessageParser;
  /** Parsed, but not read yet; the next one is the last. */
  #events: HttpEvent[] = [];
  #hasEnded = false;
  #isClosed = false;

  /**
   * @param socket - it now belongs to this object
   * @param reads - the kind of the messages that arrive
   */
  constructor(host: Host, socket: HttpSocket, reads: 'request' | 'response') {
    this.#host = host;
    this.tcp = socket.connection;
    this.#socket = socket;
    this.allowsRetry = socket.allowsRetry;
    this.#reads = reads;
    this.#parser = new MessageParser(host, reads);
  }

  /** Whether the peer has sent nothing after the last message that was read, not even its end. */
  get #isIdle(): boolean {
    return this.#events.length === 0 && this.#parser.isIdle && !this.tcp.readable.ready();
  }

  /** Prepares for the response to a request with this method. */
  expect(method: string): void {
    this.hasAnswered = false;
    this.#parser.expect(method);
  }

  /** Waits until the peer sends something or the connection ends. Returns false after the timeout. */
  async whileIdle(timeoutMs: number): Promise<boolean> {
    return (
      !this.#isIdle ||
      (await untilAny(this.#host, [this.tcp.readable, this.#socket.over], timeoutMs))
    );
  }

  /**
   * Reads the head of the next message.
   *
   * @returns undefined if the peer has ended the connection instead
   * @throws HttpError, NetError
   */
  async readHead(timeoutMs?: number): Promise<Head | undefined> {
    let deadline: number | undefined;
    for (;;) {
      const event = this.#nextEvent();
      if (event?.type === 'head') return event.head;
      if (event !== undefined) {
        if (this.#parser.isIdle) return undefined;
        throw incomplete(this.#reads);
      }
      deadline ??= this.#host.now() + (timeoutMs ?? Infinity);
      const leftMs = deadline - this.#host.now();
      // Empty lines and 1xx responses may keep arriving.
      if (
        leftMs < 0 ||
        !(await untilAny(this.#host, [this.tcp.readable, this.#socket.over], leftMs))
      ) {
        throw new HttpError('read-timeout', 'its headers did not arrive in time');
      }
    }
  }

  /**
   * Writes the body that follows a head into `body`, and ends that. What has already arrived is
   * there when this function returns its promise.
   *
   * @param options - `timeoutMs`: the longest pause of the peer. `drainTimeoutMs`: the same once the
   *   body is cancelled; without it, reading stops then.
   * @returns whether the message was read to its end
   */
  async readBody(
    body: Body,
    { timeoutMs, drainTimeoutMs }: { timeoutMs?: number | undefined; drainTimeoutMs?: number },
  ): Promise<boolean> {
    const arrival = [this.tcp.readable, this.#socket.over];
    try {
      for (;;) {
        const event = this.#nextEvent();
        if (event?.type === 'end') {
          body.finish(event.trailers);
          return true;
        }
        if (body.isCancelled && drainTimeoutMs === undefined) return false;
        if (event?.type === 'body') {
          body.write(event.bytes, true);
          if (body.room === 0) await untilAny(this.#host, [body.writable, this.#socket.over]);
        } else if (event !== undefined) {
          throw incomplete(this.#reads);
        } else {
          const continues = body.isCancelled
            ? untilAny(this.#host, arrival, drainTimeoutMs)
            : untilAny(this.#host, [...arrival, body.closed], timeoutMs);
          if (!(await continues)) throw stalled();
        }
      }
    } catch (error) {
      body.fail(asError(error));
      return false;
    }
  }

  /** Closes the connection. What was sent is still delivered. */
  close(): void {
    if (!this.#isClosed) this.#parser.free();
    this.#isClosed = true;
    this.#socket.close();
  }

  /** Resets the connection. */
  reset(): void {
    this.tcp.reset('ECONNABORTED');
    this.close();
  }

  /**
   * Half-closes the connection, and closes it when the peer has done so or after the timeout. Closing
   * with unread bytes would reset it, and the peer might lose the last response (RFC 9112, section 9.6).
   */
  async linger(timeoutMs: number): Promise<void> {
    const { tcp } = this;
    const deadline = this.#host.now() + timeoutMs;
    tcp.shutdownSend();
    while (
      await untilAny(this.#host, [tcp.readable, this.#socket.over], deadline - this.#host.now())
    ) {
      if (this.#socket.over.ready() || tcp.failed.ready() || tcp.available() < 0) break;
      tcp.receive(new Uint8Array(tcp.available()));
      if (this.#host.now() > deadline) break;
    }
    this.close();
  }

  /** What the peer says next; undefined until it has arrived. */
  #nextEvent(): Exclude<HttpEvent, { type: 'error' }> | typeof endOfStream | undefined {
    for (;;) {
      if (this.#socket.over.ready()) throw new HttpError('aborted', 'it was cancelled');
      const event = this.#events.pop();
      if (event?.type === 'error') throw event.error;
      if (event !== undefined) return event;
      if (this.#hasEnded) return endOfStream;
      const available = this.tcp.available();
      if (available === 0) return undefined;
      if (available < 0) {
        this.#hasEnded = true;
        this.#events = this.#parser.finish().reverse();
      } else {
        const chunk = new Uint8Array(Math.min(available, PIECE_SIZE));
        this.tcp.receive(chunk);
        this.hasAnswered = true;
        this.#events = this.#parser.push(chunk).reverse();
      }
    }
  }
}
