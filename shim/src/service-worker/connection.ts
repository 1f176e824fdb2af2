import type { TCPSocket } from '../net/direct-sockets/direct-sockets.ts';
import { bytesOf } from './byte-strings.ts';
import { ResponseParser, type HttpEvent } from './response-parser.ts';

type Bytes = Uint8Array<ArrayBuffer>;

/** A request as it goes to a server. */
export interface HttpRequest {
  readonly method: string;
  /** Path and query. */
  readonly target: string;
  readonly headers: readonly (readonly [string, string])[];
  readonly body: Blob | undefined;
  /** Gives the request up while its response has no head yet; later, cancelling the body does. */
  readonly signal: AbortSignal;
  /** Whether it is for a page, not for something that a page wants. */
  readonly isNavigation: boolean;
}

/** A response whose head has arrived. */
export interface HttpResponse {
  readonly status: number;
  readonly statusText: string;
  readonly headers: readonly (readonly [string, string])[];
  /** Fails when the connection is lost; the server is held back while nobody reads. */
  readonly body: ReadableStream<Bytes>;
}

/** What a server answered with is not HTTP, or ended too early. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

/** A connection to a server, for one request at a time. */
export class HttpConnection {
  /** Whether the response to the last request has begun to arrive. */
  hasAnswered = false;
  readonly #reader: ReadableStreamDefaultReader<Bytes>;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;
  readonly #parser = new ResponseParser();
  /** What arrives next: it is waited for between requests, too, to learn of the connection's end. */
  #next: Promise<ReadableStreamReadResult<Bytes>> | undefined;
  #events: HttpEvent[] = [];
  #isClosed = false;

  private constructor(readable: ReadableStream<Bytes>, writable: WritableStream<Uint8Array>) {
    this.#reader = readable.getReader();
    this.#writer = writable.getWriter();
    this.#writer.closed.catch(() => undefined);
  }

  /** @throws NetError why the socket cannot be connected */
  static async open(socket: TCPSocket): Promise<HttpConnection> {
    const { readable, writable } = await socket.opened;
    return new HttpConnection(readable, writable);
  }

  /**
   * Sends a request.
   *
   * @param over - called when the response has been read to its end, was given up or has failed; says
   *   whether the connection can take another request
   * @returns the response as soon as its head is there
   * @throws NetError when the connection is lost, ProtocolError, the signal's reason; the connection has
   *   ended then, and `over` is not called
   */
  async send(request: HttpRequest, over: (reusable: boolean) => void): Promise<HttpResponse> {
    const { signal } = request;
    this.hasAnswered = false;
    this.#parser.expect(request.method);
    let isSent = false;
    let isOver = false;
    // Cancelling a body ends the read that waits for more of it, too.
    const end = (reusable: boolean): void => {
      if (isOver) return;
      isOver = true;
      if (!reusable) this.close();
      over(reusable);
    };
    const pull = async (controller: ReadableStreamDefaultController<Bytes>): Promise<void> => {
      try {
        const event = await this.#event();
        if (event.type === 'body') controller.enqueue(event.bytes);
        else {
          controller.close();
          end(event.type === 'end' && event.keepAlive && isSent && this.#events.length === 0);
        }
      } catch (error) {
        end(false);
        throw error;
      }
    };
    const giveUp = (): void => this.close();
    signal.addEventListener('abort', giveUp);
    try {
      signal.throwIfAborted();
      // A server may answer, and end the connection, before it has taken a whole upload.
      this.#write(request).then(
        () => (isSent = true),
        () => undefined,
      );
      const head = await this.#event();
      if (head.type !== 'head') throw new ProtocolError('it has a body but no headers');
      if (head.status > 599) throw new ProtocolError(`${head.status} is not an HTTP status code`);
      return { ...head, body: new ReadableStream({ pull, cancel: () => end(false) }) };
    } catch (error) {
      this.close();
      signal.throwIfAborted();
      throw error;
    } finally {
      signal.removeEventListener('abort', giveUp);
    }
  }

  /** Calls `ended` if the server ends the connection, or says anything, before the next request. */
  watch(ended: () => void): void {
    const next = (this.#next ??= this.#reader.read());
    next.then(ended, ended);
  }

  /** Ends the connection: what is under way is given up. */
  close(): void {
    this.#isClosed = true;
    this.#parser.free();
    // Both have ended already when the server was first.
    this.#reader.cancel().catch(() => undefined);
    this.#writer.close().catch(() => undefined);
  }

  async #write({ method, target, headers, body }: HttpRequest): Promise<void> {
    const lines = [`${method} ${target} HTTP/1.1`, ...headers.map((header) => header.join(': '))];
    await this.#writer.write(bytesOf(`${lines.join('\r\n')}\r\n\r\n`));
    if (body === undefined) return;
    const write = (chunk: Uint8Array): Promise<void> => this.#writer.write(chunk);
    await body.stream().pipeTo(new WritableStream({ write }));
  }

  /** The next thing that the server says. */
  async #event(): Promise<Exclude<HttpEvent, { type: 'error' }>> {
    for (;;) {
      const event = this.#events.shift();
      if (event?.type === 'error') throw new ProtocolError(event.reason);
      if (event !== undefined) return event;
      const next = this.#next ?? this.#reader.read();
      this.#next = undefined;
      const { done, value } = await next;
      if (this.#isClosed) throw new ProtocolError('the request was cancelled');
      this.hasAnswered ||= !done;
      this.#events = done ? this.#parser.finish() : this.#parser.push(value);
      if (done && this.#events.length === 0) {
        throw new ProtocolError(
          'the server closed the connection before the response was complete',
        );
      }
    }
  }
}
