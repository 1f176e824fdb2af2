/** `fetch` of a node's URL, beside a service worker that only answers. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'puppeteer-core';
import { browserTitle, type BrowserName } from '../../cli/src/browsers.ts';
import type * as backtab from '../../shim/src/index.ts';
import { Pages } from '../../tests/e2e/support/pages.ts';
import { PACKAGE } from '../../tests/e2e/support/spawned.ts';
import { served } from '../support/build.ts';
import { output } from '../support/report.ts';
import type { Row } from '../support/rows.ts';
import { compare, figuresOf, milliseconds, print, type Path } from './results.ts';
import { nginx, PAGE_BYTES } from './servers.ts';

const PORT = 7000;
const CLIENTS = 50;
const BARE = 'bare service worker';

/** It answers with a stream, which Chromium delivers faster than a buffer. */
const bareScript = `const page = new TextEncoder().encode('x'.repeat(${PAGE_BYTES}));
  addEventListener('fetch', (event) => {
    const body = new ReadableStream({
      start(controller) {
        controller.enqueue(page.slice());
        controller.close();
      },
    });
    event.respondWith(new Response(body, { headers: { 'content-type': 'text/html' } }));
  });`;

/** Starts nginx in a page. Resolves to its URL. */
export function startNginx(page: Page): Promise<string> {
  const options = {
    name: 'server',
    program: `/build/gallery/${nginx.program}`,
    args: nginx.args('0.0.0.0', PORT, '/files'),
  };
  return page.evaluate(
    async (from, node, texts, port) => {
      // cast: the package that the page serves is the one whose types are imported above.
      const { spawn, network } = (await import(from)) as typeof backtab;
      const files = texts.map(
        ([name, text]) => [`/files/${name}`, new TextEncoder().encode(text)] as const,
      );
      spawn({ ...node, files: Object.fromEntries(files) });
      await network().waitForListener('server', port);
      return network().url('server', port);
    },
    PACKAGE,
    options,
    Object.entries(nginx.files?.(`${PORT}`) ?? {}),
    PORT,
  );
}

/** Registers the bare service worker. Resolves to a URL in its scope. */
export function startBareWorker(page: Page): Promise<string> {
  const script = join(output, 'servers/service-worker.js');
  mkdirSync(join(output, 'servers'), { recursive: true });
  writeFileSync(script, bareScript);
  return page.evaluate(async (url) => {
    const registration = await navigator.serviceWorker.register(url);
    while (registration.active?.state !== 'activated') {
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
    return registration.scope;
  }, served(script));
}

/** Clients that fetch a URL from the page at that URL: a service worker answers only its own pages. */
export async function fetchClients(pages: Pages, url: string): Promise<Path> {
  const site = await pages.open();
  await site.goto(url);
  return async (clients) => {
    const { times, seconds } = await site.evaluate(
      async (address, count, duration, bytes) => {
        const taken: number[] = [];
        const start = performance.now();
        const ask = async (): Promise<void> => {
          for (let asked = start; asked - start < duration; asked = performance.now()) {
            const text = await (await fetch(address, { cache: 'no-store' })).text();
            if (text.length !== bytes) throw new Error(text);
            taken.push((performance.now() - asked) * 1000);
          }
        };
        await Promise.all(Array.from({ length: count }, ask));
        return { times: taken, seconds: (performance.now() - start) / 1000 };
      },
      url,
      clients,
      milliseconds,
      PAGE_BYTES,
    );
    return figuresOf(times, seconds);
  };
}

/** @param otherCounts - further numbers of clients, whose figures are only printed */
export async function measureNodeUrl(browser: BrowserName, otherCounts: number[]): Promise<Row> {
  const pages = await Pages.start(browser, false);
  try {
    const page = await pages.open();
    const rows = await compare('nginx', [CLIENTS, ...otherCounts], {
      [BARE]: await fetchClients(pages, await startBareWorker(page)),
      'node URL': await fetchClients(pages, await startNginx(page)),
    });
    print(browser, rows);
    const [bare = NaN, ours = NaN] = rows.map(({ perSecond }) => perSecond);
    return {
      table: 'servers',
      what: `nginx \`GET\` of 1 KiB, ${CLIENTS} clients`,
      where: browserTitle(browser),
      client: '`fetch` of a node URL',
      unit: 'requests/s',
      value: ours,
      baseline: { name: `${BARE} in ${browserTitle(browser)}`, value: bare },
    };
  } finally {
    await pages.stop();
  }
}
