/** An HTTP/1.1 server on a network stack. */
import type { Host } from '../../host/host.ts';
import { wildcards } from '../address.ts';
import { NetError } from '../errors.ts';
import { untilReady } from '../readiness.ts';
import type { Stack } from '../stack.ts';
import { isConnected } from '../tcp/connect.ts';
import { limits } from '../tcp/options.ts';
import type { TcpSocket } from '../tcp/socket.ts';
import { HttpConnection } from './connection.ts';
import { HttpError } from './errors.ts';
import {
  BadRequest,
  Exchange,
  textResponse,
  withDate,
  type Sequel,
  type ServerResponse,
} from './exchange.ts';
import { sendMessage } from './send.ts';
import { statusLine } from './status.ts';

/** Where a server listens, and what it does with requests. */
export interface ServerOptions {
  readonly port: number;
  /** Takes each request. It must answer it eventually, and read or cancel its body. */
  readonly handle: (exchange: Exchange) => void;
  /** How long a request's head may take from its first byte on, in ms (default: a minute). */
  readonly headTimeoutMs?: number;
  /**
   * How long a client may be silent before a request, or in a body that its handler does not want,
   * in ms (default: a minute).
   */
  readonly idleTimeoutMs?: number;
}

/** How long a client may go on sending after the server has ended the connection, in ms. */
const LINGER_MS = 5000;

/** Serves HTTP on all addresses of a stack. The requests of one connection are handled in order. */
export class HttpServer {
  /** Resolves when the server has stopped listening, by {@link close} or with its stack. */
  readonly closed: Promise<void>;
  readonly #host: Host;
  readonly #listener: TcpSocket;
  readonly #options: ServerOptions;
  readonly #inFlight = new Set<Exchange>();

  private constructor(host: Host, listener: TcpSocket, options: ServerOptions) {
    this.#host = host;
    this.#listener = listener;
    this.#options = options;
    this.closed = this.#accept();
  }

  /** @throws NetError EADDRINUSE, or EACCES if the node's policy forbids the port */
  static async listen(stack: Stack, options: ServerOptions): Promise<HttpServer> {
    let refusal: unknown;
    // A policy may allow only one of the node's addresses.
    for (const families of [['ipv6', 'ipv4'], ['ipv4'], ['ipv6']] as const) {
      const socket = stack.tcpSocket(families[0]);
      try {
        socket.options.backlog = limits.backlog[1];
        socket.bind({ address: wildcards[families[0]], port: options.port }, families);
        socket.listen();
        if (socket.state === 'starting') await new Promise<void>((go) => socket.settled.watch(go));
        if (socket.state === 'listening') return new HttpServer(stack.host, socket, options);
        throw socket.error ?? new NetError('ECONNABORTED', 'the stack was closed');
      } catch (error) {
        socket.close();
        if (!(error instanceof NetError && error.code === 'EACCES')) throw error;
        refusal ??= error;
      }
    }
    throw refusal;
  }

  /** Stops listening. Requests in flight are still answered, but no later ones. */
  close(): void {
    this.#listener.close();
  }

  /** Resolves when the responses to the requests that are in flight now have been sent. */
  async answered(): Promise<void> {
    await Promise.all([...this.#inFlight].map(({ done }) => done));
  }

  async #accept(): Promise<void> {
    for (;;) {
      await untilReady(this.#listener.settled);
      if (this.#listener.state !== 'listening') return;
      const socket = this.#listener.accept();
      if (socket && isConnected(socket))
        void this.#serve(new HttpConnection(this.#host, socket, 'request'));
    }
  }

  async #serve(connection: HttpConnection): Promise<void> {
    let sequel: Sequel;
    try {
      do sequel = await this.#serveRequest(connection);
      while (sequel === 'keep-alive');
    } catch (error) {
      if (!(
        error instanceof BadRequest ||
        error instanceof HttpError ||
        error instanceof NetError
      )) {
        connection.reset();
        throw error;
      }
      sequel = error instanceof NetError ? 'reset' : await refuse(this.#host, connection, error);
    }
    if (sequel === 'reset') connection.reset();
    else await connection.linger(LINGER_MS);
  }

  async #serveRequest(connection: HttpConnection): Promise<Sequel> {
    const { handle, headTimeoutMs = 60_000, idleTimeoutMs = 60_000 } = this.#options;
    if (!(await connection.whileIdle(idleTimeoutMs))) return 'close';
    const head = await connection.readHead(headTimeoutMs);
    if (head === undefined || this.#listener.state !== 'listening') return 'close';
    const exchange = new Exchange(this.#host, connection.tcp, head);
    const { body } = exchange.request;
    const reading = connection.readBody(body, { drainTimeoutMs: idleTimeoutMs });
    // A request that is already known to be broken is not worth a handler.
    if (body.end?.error !== undefined) throw body.end.error;
    this.#inFlight.add(exchange);
    handle(exchange);
    const sequel = await exchange.done;
    this.#inFlight.delete(exchange);
    if (sequel === 'reset') return sequel;
    if (sequel === 'close') connection.tcp.shutdownSend();
    // The handler may still read the body after it has answered.
    return (await reading) ? sequel : 'close';
  }
}

/** The response to a request that is not valid HTTP, or exceeds a limit. */
export function refusalOf(error: BadRequest | HttpError): ServerResponse {
  const statuses: Partial<Record<HttpError['failure'], number>> = {
    'read-timeout': 408,
    'target-too-long': 414,
    'head-too-large': 431,
    'trailers-too-large': 431,
  };
  const status = error instanceof BadRequest ? error.status : (statuses[error.failure] ?? 400);
  return textResponse(status, `The request was refused: ${error.message}.`);
}

function refuse(
  host: Host,
  connection: HttpConnection,
  error: BadRequest | HttpError,
): Promise<Sequel> {
  const { status, headers, body } = refusalOf(error);
  return sendMessage(connection.tcp, {
    startLine: statusLine(status),
    headers: [...withDate(host, headers), ['Connection', 'close']],
    body,
    framing: body.available,
  }).then(
    () => 'close',
    () => 'reset',
  );
}
