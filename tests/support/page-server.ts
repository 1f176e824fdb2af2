import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import sirv from 'sirv';

/**
 * Serves the checkout, or another directory, to test pages: `/` and `/other` are empty pages, all else
 * are its files.
 */
export class PageServer {
  readonly origin: string;
  /** Called with what pages post, by the path they post it to. */
  readonly receivers: Map<string, (posted: string) => void>;
  /** The Content-Security-Policy of everything that is served from now on. */
  policy: string | undefined;
  readonly #server: Server;
  readonly #sockets: Socket[] = [];

  private constructor(server: Server, receivers: Map<string, (posted: string) => void>) {
    this.#server = server;
    server.prependListener('request', (_request, response: ServerResponse) => {
      if (this.policy !== undefined) response.setHeader('content-security-policy', this.policy);
    });
    server.on('connection', (socket) => this.#sockets.push(socket));
    this.receivers = receivers;
    // cast: a server that listens on TCP has an AddressInfo.
    this.origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  /**
   * @param options - `isolated`: pages are cross-origin isolated, which backtab does not need; their
   *   clocks are finer then
   */
  static async start({
    isolated = false,
    port = 0,
    directory = resolve(import.meta.dirname, '../..'),
  } = {}): Promise<PageServer> {
    const files = sirv(directory, { dev: true });
    const receivers = new Map<string, (posted: string) => void>();
    const server = createServer((request, response) => {
      if (isolated) {
        response.setHeader('cross-origin-opener-policy', 'same-origin');
        response.setHeader('cross-origin-embedder-policy', 'require-corp');
      }
      if (request.url === '/' || request.url === '/other') {
        response.setHeader('content-type', 'text/html');
        response.end('<!doctype html><title>test page</title>');
        return;
      }
      if (request.method === 'POST') {
        // A page that is killed while it posts has told nothing.
        text(request).then(
          (posted) => {
            receivers.get(request.url ?? '')?.(posted);
            response.end();
          },
          () => undefined,
        );
        return;
      }
      files(request, response);
    });
    await new Promise<void>((listening) => server.listen(port, '127.0.0.1', listening));
    return new PageServer(server, receivers);
  }

  /** Refuses connections until the returned function is called. */
  goOffline(): () => Promise<void> {
    this.stop();
    const { port } = new URL(this.origin);
    return () =>
      new Promise((listening) => this.#server.listen(Number(port), '127.0.0.1', listening));
  }

  /** How many bytes it has sent, with headers. */
  get bytesSent(): number {
    return this.#sockets.reduce((sum, { bytesWritten }) => sum + bytesWritten, 0);
  }

  stop(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
