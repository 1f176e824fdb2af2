import { createServer, type RequestListener } from 'node:http';
import { Duplex } from 'node:stream';
import { test } from 'node:test';
import { testHost } from '../../host/testing/hosts.ts';
import { listen, type ByteConnection } from '../../net/direct-sockets/streams.ts';
import { connectSocket } from '../../net/tcp/connect.ts';
import { memoryNetwork } from '../../net/testing/placements.ts';
import { limited, timeout } from '../../net/testing/sockets.ts';
import { Cookies, type CookieStore } from '../cookies.ts';
import { Gateway } from '../gateway.ts';
import type { Site } from '../sites.ts';

export const scope = 'https://example.org/app/node/';
/** Where tests ask unless they say otherwise. */
export const web: Site = { network: 'demo', host: 'web', port: 8080 };

/** Asks for a path of a site, with what `fetch` takes. */
export type Ask = (path: string, init?: RequestInit, site?: Site) => Promise<Response>;

export interface Servers {
  readonly ask: Ask;
  /** Serves on port 8080 of a node by the HTTP server of Node.js. */
  readonly http: (name: string, listener: RequestListener) => Promise<void>;
  /** Does what it likes with each connection to port 8080 of a node. */
  readonly raw: (name: string, serve: (connection: ByteConnection) => unknown) => Promise<void>;
  /** A gateway that knows only what was kept, as after the service worker's end. */
  readonly restart: () => void;
  /** The stored cookie jars, by name. */
  readonly stores: Record<'persistent' | 'session', Map<string, string>>;
  /** Lets the origin's storage be full from now on. */
  readonly fill: () => void;
}

/** A test with a gateway and nodes of a network in memory. */
export function gatewayTest(name: string, run: (servers: Servers) => Promise<void>): void {
  test(name, { timeout }, async () => {
    const network = memoryNetwork();
    const saved = new Map<string, string>();
    const session = new Map<string, string>();
    let isFull = false;
    const store = (texts: Map<string, string>): CookieStore => ({
      load: (name) => Promise.resolve(texts.get(name)),
      save(name, text) {
        if (isFull) return Promise.reject(new DOMException('full', 'QuotaExceededError'));
        return Promise.resolve(void texts.set(name, text));
      },
    });
    const browser = network.node({ name: 'browser', ip: '10.0.0.99' });
    const start = (): Gateway =>
      new Gateway({
        host: testHost,
        scope,
        cookies: new Cookies({ persistent: store(saved), session: store(session) }),
        pageScript: '',
        join: () => async (origin, signal) => connectSocket(await browser, origin, signal),
        mayRunScripts: ({ host }) => Promise.resolve(host === 'trusted'),
        isBundled: () => Promise.resolve(true),
      });
    let gateway = start();
    const raw: Servers['raw'] = async (name, serve) => {
      const listener = await listen(await network.node({ name }), { port: 8080 });
      void (async () => {
        for await (const connection of listener) {
          // What becomes of the connection is the gateway's business, not the server's.
          Promise.resolve(serve(connection)).catch(() => undefined);
        }
      })();
    };
    try {
      await limited(() =>
        run({
          ask(path, { mode = 'cors', ...init } = {}, site = web) {
            const request = new Request(`${scope}demo/web:8080${path}`, init);
            // The constructor refuses the mode `navigate`.
            Object.defineProperty(request, 'mode', { value: mode });
            return gateway.fetch(site, path, request);
          },
          raw,
          http: (name, listener) => {
            const server = createServer(listener);
            return raw(name, ({ readable, writable }) =>
              // cast: Node's own types of web streams differ from the library's in name only.
              server.emit('connection', Duplex.fromWeb({ readable, writable } as never)),
            );
          },
          restart: () => (gateway = start()),
          stores: { persistent: saved, session },
          fill: () => (isFull = true),
        }),
      );
    } finally {
      await network.close();
    }
  });
}

/** Answers each connection with the same bytes and ends it. */
export const answering =
  (answer: string) =>
  async ({ writable }: ByteConnection): Promise<void> => {
    const writer = writable.getWriter();
    await writer.write(new TextEncoder().encode(answer));
    await writer.close();
  };
