/** An HTTP/1.1 client with a pool of idle connections. */
import type { Host } from '../../host/host.ts';
import { Body } from './body.ts';
import { HttpConnection, type HttpSocket } from './connection.ts';
import { asError, HttpError, incomplete } from './errors.ts';
import { contentLengthOf, listOf, type HttpRequest, type HttpResponse } from './message.ts';
import { frame, sendMessage, type WireMessage } from './send.ts';
import { afterTimeout } from './wait.ts';
import { bodyFromStream } from './web-streams.ts';

/** Where a server listens. */
export interface Origin {
  /** A name or an address. */
  readonly host: string;
  readonly port: number;
}

/** Makes a connected socket, or rejects with the signal's reason. */
export type Connect = (origin: Origin, signal: AbortSignal) => Promise<HttpSocket>;

/** Timeouts in milliseconds. By default there are none. */
export interface Timeouts {
  /** Until the connection is established. */
  readonly connectMs?: number | undefined;
  /** From then until the response's head has arrived. */
  readonly firstByteMs?: number | undefined;
  /** The longest pause in the response's body. */
  readonly betweenBytesMs?: number | undefined;
}

/** How a request is sent. */
export interface SendOptions {
  /** Cancels the request until the response's head has arrived. Later, cancel the response's body. */
  readonly signal?: AbortSignal | undefined;
  readonly timeouts?: Timeouts | undefined;
  /** Called before the first byte is sent. From then on, the server may act on the request. */
  readonly onsending?: (() => void) | undefined;
  /** Called when the request has been sent completely, or with the reason why it never will be. */
  readonly onsent?: ((error?: Error) => void) | undefined;
}

/**
 * How long an idle connection is kept, in ms. Not for long: small servers serve one connection after
 * the other.
 */
const KEEP_MS = 5000;

/** The methods that a client may retry (RFC 9110, section 9.2.2). */
export const idempotentMethods = ['GET', 'HEAD', 'OPTIONS', 'TRACE', 'PUT', 'DELETE'];

/** The methods whose requests usually have no body, and then no `Content-Length` either. */
const bodilessMethods = ['GET', 'HEAD', 'OPTIONS', 'TRACE', 'DELETE', 'CONNECT'];

/** Sends requests to any number of servers. */
export class HttpClient {
  readonly #host: Host;
  readonly #connectSocket: Connect;
  /** The idle connections by host and port, each with the token of its current stay. */
  readonly #idle = new Map<string, Map<HttpConnection, object>>();

  constructor(host: Host, connect: Connect) {
    this.#host = host;
    this.#connectSocket = connect;
  }

  /**
   * Sends a request. Its body may still be written while the response arrives.
   *
   * @returns the response, as soon as its head has arrived
   * @throws NetError, HttpError, the error of the request's body, or the signal's reason
   */
  async send(
    origin: Origin,
    request: HttpRequest,
    options: SendOptions = {},
  ): Promise<HttpResponse> {
    const key = `${origin.host.toLowerCase()} ${origin.port}`;
    try {
      options.signal?.throwIfAborted();
      const idle = this.#takeIdle(key);
      const isRepeatable = idle !== undefined && canRetry(request);
      if (isRepeatable && (idle.allowsRetry === undefined || (await idle.allowsRetry()))) {
        try {
          return await this.#exchange(key, idle, request, options);
        } catch (error) {
          // The server may have closed the idle connection while the request was in flight.
          options.signal?.throwIfAborted();
          const isLost = !(error instanceof HttpError) || error.failure === 'incomplete';
          if (idle.hasAnswered || !isLost) throw error;
        }
      }
      // Other requests must not be retried, so they avoid that race by using a new connection. The
      // idle one is closed first, because some servers handle one connection at a time.
      idle?.close();
      return await this.#exchange(key, await this.#connect(origin, options), request, options);
    } catch (error) {
      if (request.body instanceof Body) request.body.cancel();
      options.onsent?.(asError(error));
      throw error;
    }
  }

  async #connect(origin: Origin, { signal, timeouts }: SendOptions): Promise<HttpConnection> {
    const attempt = new AbortController();
    const stopTimer = afterTimeout(this.#host, timeouts?.connectMs, () => {
      attempt.abort(new HttpError('connect-timeout', 'the server did not accept the connection'));
    });
    // `AbortSignal.any` refuses the signal of jsdom or happy-dom.
    const abort = (): void => attempt.abort(signal?.reason);
    signal?.addEventListener('abort', abort);
    if (signal?.aborted) abort();
    try {
      const socket = await this.#connectSocket(origin, attempt.signal);
      return new HttpConnection(this.#host, socket, 'response');
    } finally {
      signal?.removeEventListener('abort', abort);
      stopTimer();
    }
  }

  async #exchange(
    key: string,
    connection: HttpConnection,
    request: HttpRequest,
    { signal, timeouts, onsending, onsent }: SendOptions,
  ): Promise<HttpResponse> {
    const message = wireMessage(request);
    let isSending = true;
    let bodyError: Error | undefined;
    const end = (): void => (isSending ? connection.reset() : connection.close());
    onsending?.();
    connection.expect(request.method);
    const sending = sendMessage(connection.tcp, message).then(
      () => void (isSending = false),
      (error: unknown) => {
        // A server may answer, and close the connection, before it has read a whole upload.
        if (connection.tcp.failed.ready()) return asError(error);
        bodyError = asError(error);
        connection.reset();
        return bodyError;
      },
    );
    signal?.addEventListener('abort', end);
    try {
      signal?.throwIfAborted();
      const head = await connection.readHead(timeouts?.firstByteMs);
      if (head === undefined) throw incomplete('response');
      void sending.then(onsent);
      const body = new Body();
      const reading = { timeoutMs: timeouts?.betweenBytesMs };
      void connection.readBody(body, reading).then(async (isRead) => {
        // After a success, the server may still read the upload; after an error, it will not.
        if (isRead && isSending && head.status < 300) await sending;
        const closes = listOf(request.headers, 'connection').includes('close');
        if (isRead && !isSending && head.keepAlive && !closes) this.#keep(key, connection);
        else end();
      });
      return { status: head.status, statusText: head.statusText, headers: head.headers, body };
    } catch (error) {
      end();
      signal?.throwIfAborted();
      throw bodyError ?? error;
    } finally {
      signal?.removeEventListener('abort', end);
    }
  }

  #takeIdle(key: string): HttpConnection | undefined {
    const [connection] = this.#idle.get(key)?.keys() ?? [];
    if (connection !== undefined) this.#forget(key, connection);
    return connection;
  }

  #keep(key: string, connection: HttpConnection): void {
    const stay = {};
    const idle = this.#idle.get(key) ?? new Map<HttpConnection, object>();
    this.#idle.set(key, idle.set(connection, stay));
    void connection.whileIdle(KEEP_MS).then(() => {
      if (idle.get(connection) !== stay) return;
      this.#forget(key, connection);
      connection.close();
    });
  }

  #forget(key: string, connection: HttpConnection): void {
    const idle = this.#idle.get(key);
    idle?.delete(connection);
    if (idle?.size === 0) this.#idle.delete(key);
  }
}

/** Whether the request may be sent twice, and its body can be. */
function canRetry({ method, body }: HttpRequest): boolean {
  return idempotentMethods.includes(method) && (!(body instanceof Body) || isEmpty(body));
}

function isEmpty({ available, end }: Body): boolean {
  return available === 0 && end?.error === undefined && end?.trailers.length === 0;
}

function wireMessage({ method, target, headers, body: source }: HttpRequest): WireMessage {
  const startLine = `${method} ${target} HTTP/1.1`;
  if (source instanceof Blob) {
    const length = ['Content-Length', String(source.size)] as const;
    const sized = contentLengthOf(headers) === undefined ? [...headers, length] : headers;
    const body = bodyFromStream(source.stream(), contentLengthOf(sized));
    return { startLine, body, ...frame(sized, body, true) };
  }
  const body = source ?? Body.of();
  if (bodilessMethods.includes(method) && contentLengthOf(headers) === undefined) {
    const isUnused = body.isUnusedBy(method);
    if (isUnused) body.cancel();
    if (isUnused || isEmpty(body)) return { startLine, headers, body, framing: 0 };
  }
  return { startLine, body, ...frame(headers, body, true) };
}
