/** The gallery page in a real browser. Needs a complete build, but none of the gallery's programs. */
import assert from 'node:assert/strict';
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { openTab } from '../cli/src/browser/host/browser.ts';
import { drivers, runOk } from '../tests/support/sdk.ts';
import { startFreshBrowser, type FreshBrowser } from '../tests/support/browser.ts';
import { browserSetting } from '../tests/support/settings.ts';
import { BundleTab } from '../tests/support/visitor.ts';
import { shows, siteShows } from './demo-page.ts';
import { serveDemo, type DemoServer } from './serve.ts';

const checkout = join(import.meta.dirname, '..');
/** A copy of the checkout in which no program of the gallery is built. */
const root = mkdtempSync(join(tmpdir(), 'backtab-gallery-'));
process.env['BACKTAB_STORE'] = join(root, 'store');
let server: DemoServer;
let fresh: FreshBrowser;
let page: Page;

before(async () => {
  for (const folder of ['examples/http', 'ports']) {
    cpSync(join(checkout, folder), join(root, folder), { recursive: true });
  }
  mkdirSync(join(root, 'build'));
  for (const built of ['build/pages', 'build/wasm']) {
    symlinkSync(join(checkout, built), join(root, built));
  }
  server = await serveDemo(root, 0);
  fresh = await startFreshBrowser(browserSetting());
  page = await openTab(fresh.browser);
  await page.setViewport({ width: 1280, height: 1600 });
  await page.goto(`${server.url}gallery`);
  await page.waitForSelector('#cards:not([aria-busy])', { timeout: 120_000 });
});
after(async () => {
  await fresh.close();
  server.close();
  rmSync(root, { recursive: true });
});

const start = (id: string): Promise<void> => page.locator(`[data-program="${id}"] button`).click();

test('every program has a card, which shows the build command and its time while it is not built', async () => {
  for (const name of globSync('*/{cluster,stack}.json', { cwd: join(root, 'ports') }).map(
    dirname,
  )) {
    await shows(page, `[data-program="${name}"]`, `make gallery PROGRAM=${name}`);
    assert.match(
      await page.$eval(`[data-program="${name}"]`, (card) => card.textContent),
      /roughly [1-9]\d* minute/,
    );
    assert.equal(
      await page.$(`[data-program="${name}"] :is(button, a[data-part]):not([hidden])`),
      null,
    );
  }
});

test('built programs come first, and PostgreSQL leads the others', async () => {
  const ids = await page.$$eval('#cards > li', (cards) => cards.map((it) => it.dataset['program']));
  assert.deepEqual(ids.slice(0, 2), ['http', 'postgres-18']);
});

test('one click starts a web server and shows its site', async () => {
  await start('http');
  await siteShows(page, 'Served from a tab');
  await shows(page, '#network', 'server');
  assert.equal(await page.$('#steps:not([hidden])'), null);
});

test('a program that is built later starts with its client and replaces the running one', async () => {
  const kv = '../../build/wasm/examples/kv';
  const nodes = [
    { name: 'server', program: `${kv}/kv-server.wasm` },
    {
      name: 'client',
      program: `${kv}/kv-client.wasm`,
      args: ['server', '6379', 'PING'],
      waitFor: ['server:6379'],
    },
  ];
  // The server runs in this process, so it cannot see the file half written.
  writeFileSync(join(root, 'ports/redis/cluster.json'), JSON.stringify({ nodes }));
  await page.waitForSelector('[data-program="redis"] button:not([hidden])');
  assert.equal(await page.$('.unbuilt ~ [data-program="redis"]'), null);
  await shows(page, '[data-program="redis"]', 'This copy may be outdated.');
  await start('redis');
  await shows(page, 'backtab-prompt[label="client"]', 'PONG');
  assert.equal(await page.$$eval('backtab-prompt', (all) => all.length), 2);
  assert.equal(await page.$('#site:not([hidden])'), null);
});

test("the page's choice of a screen reader applies to all terminals", async () => {
  for (const count of [2, 0]) {
    await page.click('#screen-reader');
    assert.equal((await page.$$('>>> .xterm-accessibility')).length, count);
  }
});

test('lines before and after the switch to raw mode begin where they do on Linux', async () => {
  const folder = join(root, 'ports/redis');
  const source = join(import.meta.dirname, 'prompt.c');
  await runOk(drivers.cc, ['-fprocesses', source, '-o', join(folder, 'prompt.wasm')]);
  const nodes = [{ name: 'psql', program: 'prompt.wasm' }];
  writeFileSync(join(folder, 'cluster.json'), JSON.stringify({ nodes }));
  await page.reload();
  await start('redis');
  await shows(page, 'backtab-prompt', 'down');
  const rows = await page.$$eval('>>> .xterm-rows > div', (all) =>
    all.map((row) => row.textContent.replaceAll('\u00a0', ' ').trimEnd()),
  );
  const banner = ['psql (15)', 'Type "help" for help.', ''];
  assert.deepEqual(rows.slice(-5), [...banner, 'postgres=#', '          down']);
});

test('the scroll bar of a terminal covers no column', async () => {
  await page.waitForSelector('>>> .xterm-screen');
  const text = await page.$eval(
    '>>> .xterm-screen',
    (screen) => screen.getBoundingClientRect().right,
  );
  const bar = await page.$eval(
    '>>> .xterm .scrollbar.vertical',
    (it) => it.getBoundingClientRect().left,
  );
  assert.ok(text <= bar, `the text ends at ${text}, and the bar begins at ${bar}`);
});

test('an application opens its bundle with one click, once that is built', async () => {
  const [folder, project] = [join(root, 'ports/notes'), join(root, 'build/applications/notes')];
  const web = {
    ...{ name: 'web', args: ['80', '/www'], dir: [`/www=${folder}`] },
    program: join(checkout, 'build/wasm/examples/http/file-server.wasm'),
  };
  mkdirSync(folder);
  writeFileSync(join(folder, 'index.html'), '<h1>An application</h1>');
  writeFileSync(join(folder, 'stack.json'), JSON.stringify({ open: 'web:80', nodes: [web] }));
  await page.reload();
  await shows(page, '[data-program="notes"]', 'make gallery PROGRAM=notes');
  await runOk(join(checkout, 'backtab'), [
    'bundle',
    join(folder, 'stack.json'),
    join(project, 'site'),
  ]);
  await page.waitForSelector('[data-program="notes"] a[data-part]:not([hidden])');
  await Promise.all([page.waitForNavigation(), page.click('[data-program="notes"] a[data-part]')]);
  const tab = new BundleTab(page);
  await tab.shows(/An application/);
  await tab.reaches('web', 'running');
});

test('a bad request or cluster file fails one response, and the server keeps running', async (t) => {
  t.mock.method(console, 'error', () => undefined);
  const status = async (path: string, headers = {}): Promise<number> =>
    (await fetch(server.url + path, { headers })).status;
  assert.equal(await status('%'), 404);
  assert.equal(await status('gallery.html', { range: 'bytes=5-1' }), 200);
  writeFileSync(join(root, 'ports/redis/cluster.json'), '{');
  assert.equal(await status('gallery.json'), 500);
  assert.equal(await status('gallery.html'), 200);
});
