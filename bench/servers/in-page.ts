/** The measurements whose clients or servers are scripts of a page. Each adds what ends it to `ends`. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { WebSocketServer, type WebSocket } from 'ws';
import type { BrowserName } from '../../cli/src/browsers.ts';
import type * as backtab from '../../shim/src/index.ts';
import { Pages } from '../../tests/e2e/support/pages.ts';
import { PACKAGE } from '../../tests/e2e/support/spawned.ts';
import { figuresOf, milliseconds, type Path } from './results.ts';
import type { Server } from './servers.ts';

/** The floor of a published port: messages from this process that a worker only sends back. */
export async function webSocketEcho(browser: BrowserName, ends: (() => unknown)[]): Promise<Path> {
  const pages = await Pages.start(browser);
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0, perMessageDeflate: false });
  ends.push(
    () => pages.stop(),
    () => server.close(),
  );
  await once(server, 'listening');
  const connected = once(server, 'connection');
  // cast: a server that listens on TCP has an AddressInfo.
  const { port } = server.address() as AddressInfo;
  const script = `const socket = new WebSocket('ws://127.0.0.1:${port}');
    socket.binaryType = 'arraybuffer';
    socket.onmessage = ({ data }) => socket.send(data);`;
  const page = await pages.open();
  await page.evaluate((source) => {
    const worker = new Worker(URL.createObjectURL(new Blob([source], { type: 'text/javascript' })));
    Object.assign(globalThis, { worker });
  }, script);
  // cast: the event's first argument.
  const [socket] = (await connected) as [WebSocket];
  return async (clients) => {
    // At best, one message holds the requests of all clients.
    const requests = new Uint8Array(150 * clients);
    const times: number[] = [];
    const start = performance.now();
    for (let asked = start; asked - start < milliseconds; asked = performance.now()) {
      socket.send(requests);
      await once(socket, 'message');
      times.push((performance.now() - asked) * 1000);
    }
    return figuresOf(times, (performance.now() - start) / 1000 / clients);
  };
}

/** A web server in a page, and `fetch` in that page, which passes the service worker. */
export async function fetchByNodeUrl(
  browser: BrowserName,
  server: Server,
  port: number,
  ends: (() => unknown)[],
): Promise<Path> {
  const pages = await Pages.start(browser);
  ends.push(() => pages.stop());
  const page = await pages.open();
  const options = {
    name: 'server',
    program: `/build/gallery/${server.program}`,
    args: server.args('0.0.0.0', port, '/files'),
  };
  const url = await page.evaluate(
    async (from, node, texts, listened) => {
      // cast: the package that the page serves is the one whose types are imported above.
      const { spawn, network } = (await import(from)) as typeof backtab;
      const files = texts.map(
        ([name, text]) => [`/files/${name}`, new TextEncoder().encode(text)] as const,
      );
      spawn({ ...node, files: Object.fromEntries(files) });
      await network().waitForListener('server', listened);
      return network().url('server', listened);
    },
    PACKAGE,
    options,
    Object.entries(server.files?.(`${port}`) ?? {}),
    port,
  );
  // The service worker answers only the pages in its scope.
  const site = await pages.open();
  await site.goto(url);
  return async (clients) => {
    const { times, seconds } = await site.evaluate(
      async (address, count, duration) => {
        const taken: number[] = [];
        const start = performance.now();
        const ask = async (): Promise<void> => {
          for (let asked = start; asked - start < duration; asked = performance.now()) {
            const response = await fetch(address, { cache: 'no-store' });
            if (!response.ok) throw new Error(await response.text());
            await response.arrayBuffer();
            taken.push((performance.now() - asked) * 1000);
          }
        };
        await Promise.all(Array.from({ length: count }, ask));
        return { times: taken, seconds: (performance.now() - start) / 1000 };
      },
      url,
      clients,
      milliseconds,
    );
    return figuresOf(times, seconds);
  };
}
