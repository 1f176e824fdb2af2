import type { TCPSocket } from '../net/direct-sockets/direct-sockets.ts';
import { HttpConnection, type HttpRequest, type HttpResponse } from './connection.ts';

/** How many connections one server gets at a time, as browsers have it; those for pages come on top. */
const MAX_CONNECTIONS = 6;

/**
 * How long an idle connection is kept, in ms. Not for long: small servers serve one connection after
 * the other.
 */
const KEEP_MS = 5000;

/** The methods that a client may retry (RFC 9110, section 9.2.2). */
export const idempotentMethods = ['GET', 'HEAD', 'OPTIONS', 'TRACE', 'PUT', 'DELETE'];

/** The connections to one server, which are used again while it keeps them open. */
export class HttpClient {
  readonly #connect: () => TCPSocket;
  /** The idle connections, and what ends each. */
  readonly #idle = new Map<HttpConnection, ReturnType<typeof setTimeout>>();
  readonly #waiting: (() => void)[] = [];
  #busy = 0;

  /** @param connect - makes a socket that connects to the server */
  constructor(connect: () => TCPSocket) {
    this.#connect = connect;
  }

  /**
   * Sends a request and resolves to the response when its head is there.
   *
   * @param over - called when the response has been read or given up; not when there is none
   * @throws NetError, ProtocolError, the reason of the request's signal
   */
  async fetch(request: HttpRequest, over: () => void): Promise<HttpResponse> {
    // Browsers tell nobody that a page was left before it came: it must not keep others waiting.
    const isCounted = !request.isNavigation;
    while (isCounted && this.#busy >= MAX_CONNECTIONS) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    }
    if (isCounted) this.#busy++;
    const done = (): void => {
      if (!isCounted) return;
      this.#busy--;
      this.#waiting.shift()?.();
    };
    try {
      request.signal.throwIfAborted();
      const send = (connection: HttpConnection): Promise<HttpResponse> =>
        connection.send(request, (reusable) => {
          if (reusable) this.#keep(connection);
          done();
          over();
        });
      const idle = this.#takeIdle();
      if (idle !== undefined && idempotentMethods.includes(request.method)) {
        try {
          return await send(idle);
        } catch (error) {
          // The server may have closed the idle connection while the request was in flight.
          if (idle.hasAnswered || request.signal.aborted) throw error;
        }
      }
      // Other requests must not be retried, so they avoid that race by using a new connection. The
      // idle one is closed first, because some servers handle one connection at a time.
      idle?.close();
      return await send(await HttpConnection.open(this.#connect()));
    } catch (error) {
      done();
      throw error;
    }
  }

  /** Ends the idle connections. */
  close(): void {
    for (const connection of [...this.#idle.keys()]) this.#end(connection);
  }

  #takeIdle(): HttpConnection | undefined {
    const [connection] = this.#idle.keys();
    if (connection !== undefined) this.#forget(connection);
    return connection;
  }

  #keep(connection: HttpConnection): void {
    const end = (): void => this.#end(connection);
    this.#idle.set(connection, setTimeout(end, KEEP_MS));
    connection.watch(end);
  }

  #end(connection: HttpConnection): void {
    if (this.#forget(connection)) connection.close();
  }

  #forget(connection: HttpConnection): boolean {
    clearTimeout(this.#idle.get(connection));
    return this.#idle.delete(connection);
  }
}
