/** Workers that start workers on a node's page. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { after, before, test } from 'node:test';
import { WebSocketServer, type WebSocket } from 'ws';
import { Pages } from '../../support/pages.ts';
import { browserSetting } from '../../support/settings.ts';
import { agent, Tab } from '../../support/socket-tab.ts';
import { becomes } from '../bundled-site/tab.ts';
import { canned, inFrame, serveCanned, showFrame } from '../e2e/support/canned-site.ts';

const NEST = `(w = new Worker(location.origin + '/worker.js')).onmessage = w.onerror = (e) => postMessage(e.data)`;
const script = (code: string): string => canned('text/javascript', code);
const responses = {
  '*': canned('text/html', '<!doctype html><body>'),
  '/worker.js': script(`postMessage('runs')`),
  '/nesting.js': script(NEST),
  '/nesting-blob.js': script(
    `new Worker(URL.createObjectURL(new Blob(['importScripts(origin + "/worker.js")']))).onmessage = (e) => postMessage(e.data)`,
  ),
};

let server: WebSocketServer;
let pages: Pages;
let tab: Tab;
let url: string;
before(async () => {
  server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  pages = await Pages.start(browserSetting(), false);
  const page = await pages.open();
  const connected = new Promise<WebSocket>((resolve) => server.once('connection', resolve));
  // cast: it listens on TCP.
  const { port } = server.address() as AddressInfo;
  await page.evaluate(agent(`'ws://127.0.0.1:${port}'`));
  tab = new Tab(await connected);
  // While a WebDriver session lasts, Gecko's `new Worker` in a worker can lose its wake-up and hang.
  if (pages.browser === 'firefox') await page.browser().disconnect();
  url = await serveCanned(tab, responses);
});
after(async () => {
  server.close();
  await pages.stop();
});

for (const [name, source] of [
  ['starts another', `'/nesting.js'`],
  ['starts another from a Blob', `'/nesting-blob.js'`],
  [
    'from a Blob starts another',
    `URL.createObjectURL(new Blob([\`${NEST}\`], { type: 'text/javascript' }))`,
  ],
]) {
  test(`a worker ${name}`, async () => {
    await showFrame(tab, url);
    await inFrame(
      tab,
      `got = []; (worker = new Worker(source = ${source})).onmessage = ({ data }) => got.push(data);
      URL.revokeObjectURL(source)`,
    );
    await becomes(() => inFrame(tab, 'got.join()'), 'runs');
  });
}
