import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import sirv from 'sirv';

/** A CDN, or the host of a single-page app: it allows all origins, and answers a missing file with its page. */
export class StaticHost implements Disposable {
  origin = '';
  page = '<!doctype html><title>App</title>';
  /** Paths that count as missing. */
  missing: RegExp | undefined;
  /** Sees each request first, and may answer it. */
  intercept: ((request: IncomingMessage, response: ServerResponse) => void) | undefined;
  readonly #server = createServer();

  static async start(directory: string, hostname = '127.0.0.1'): Promise<StaticHost> {
    const host = new StaticHost();
    const files = sirv(directory, { dev: true });
    host.#server.on('request', (request, response) => {
      response.setHeader('access-control-allow-origin', '*').setHeader('cache-control', 'no-store');
      host.intercept?.(request, response);
      if (response.writableEnded) return;
      const sendPage = (): void =>
        void response.setHeader('content-type', 'text/html').end(host.page);
      if (host.missing?.test(request.url ?? '')) sendPage();
      else files(request, response, sendPage);
    });
    await once(host.#server.listen(0, '127.0.0.1'), 'listening');
    // cast: a server that listens on TCP has an AddressInfo.
    host.origin = `http://${hostname}:${(host.#server.address() as AddressInfo).port}`;
    return host;
  }

  [Symbol.dispose](): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
