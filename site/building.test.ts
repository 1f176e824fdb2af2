/** The pages in a real browser while the demo is still building. The test sets the builds' status. */
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, beforeEach, test, type TestContext } from 'node:test';
import { startFreshBrowser, type FreshBrowser } from '../tests/support/browser.ts';
import { browserSetting } from '../tests/support/settings.ts';
import type { Build } from './builds.ts';
import { DemoPage, shows } from './demo-page.ts';
import { serveDemo, type DemoServer } from './serve.ts';
import type { BuildName, BuildStatus } from './src/build-status.ts';

const building = { state: 'building', done: 3, total: 20 } as const;
const built = { state: 'built' } as const;
let statuses: Record<BuildName, BuildStatus>;
let server: DemoServer;
let fresh: FreshBrowser;
const tabs: DemoPage[] = [];

const checkout = join(import.meta.dirname, '..');
const build = (name: BuildName): Build => ({
  status: () => Promise.resolve(statuses[name]),
  ended: () => Promise.resolve(),
});
const builds = { cluster: build('cluster'), tools: build('tools'), sample: build('sample') };

before(async () => {
  server = await serveDemo(checkout, 0, builds);
  fresh = await startFreshBrowser(browserSetting());
});
beforeEach(() => {
  statuses = { cluster: building, tools: building, sample: building };
});
afterEach(async () => {
  for (const { page } of tabs.splice(0)) await page.close();
});
after(async () => {
  await fresh.close();
  server.close();
});

async function open(path = '', { url } = server): Promise<DemoPage> {
  const tab = await DemoPage.open(fresh.browser, url + path);
  tabs.push(tab);
  return tab;
}

/** Moves the page's clock a minute ahead, as if the visitor had paused. */
async function pause({ page }: DemoPage): Promise<void> {
  await page.evaluate(() => {
    const now = performance.now.bind(performance);
    performance.now = () => now() + 60_000;
  });
}

test('the front page shows the progress and an error, and continues to the linked cluster', async () => {
  const { page } = await open('#pre-vote=no');
  await shows(page, '.build', '3 of 20 files');
  statuses.cluster = { state: 'failed', output: 'log.cc:1: <vector> not found' };
  await shows(page, '.build', 'log.cc:1: <vector> not found');
  statuses.cluster = built;
  await shows(page, '#caption', 'is the leader');
  assert.equal(page.url(), `${server.url}#pre-vote=no`);

  await shows(page, '#load', 'Building the load test');
  await page.click('[data-part="disk"] summary');
  await shows(page, '#evidence', 'Building raftlog');
  statuses.tools = built;
  await page.waitForSelector('#load button:enabled');
  await page.waitForSelector('[data-part="records"]:not(:empty)');
});

test('the server is usable meanwhile, and stays until a half-typed line is finished', async () => {
  const tab = await open();
  await tab.ready();
  await tab.ask('SET greeting hello', 'OK');
  await tab.diskShows('In use by server');
  await tab.type('GET gree');
  await pause(tab);
  statuses.cluster = built;
  await tab.notice('cluster-ready');
  await tab.type('ting\n');
  await tab.printed('C++ client', 'GET greeting\n"hello"');
  await pause(tab);
  await tab.page.waitForSelector('#ring');
});

test('the page stays after a recent command, and its button opens the cluster', async () => {
  const tab = await open();
  await tab.ready();
  await tab.page.evaluate(() => {
    const stopped = performance.now();
    performance.now = () => stopped;
  });
  await tab.ask('PING', 'PONG');
  statuses.cluster = built;
  await tab.notice('cluster-ready');
  await tab.page.click('#cluster-ready button');
  await tab.page.waitForSelector('#ring');
});

test('the server stays for a client in another tab', async () => {
  const tab = await open();
  await tab.ready();
  const other = await open('server.html?role=client');
  await other.printed('C++ client', 'server:6379>');
  statuses.cluster = built;
  await tab.notice('cluster-ready');
  await other.ask('PING', 'PONG');
});

test('a cluster that is built is served immediately', async () => {
  statuses.cluster = built;
  assert.match(await (await fetch(server.url)).text(), /id="ring"/);
});

test('Replay and the Raft lesson say what they wait for, and show no empty panel', async () => {
  const { page } = await open('replay.html');
  const hasPanel = (): Promise<boolean> =>
    page.$$eval('.panel', (all) => all.some((each) => each.checkVisibility()));
  await shows(page, 'body', 'Building the sample');
  assert.equal(await hasPanel(), false);
  await page.goto(`${server.url}simulator.html`);
  await shows(page, 'body', 'Building the lesson');
  assert.equal(await hasPanel(), false);
  statuses.tools = built;
  await shows(page, 'body', 'has a majority');
});

test('an earlier program is not served after its build has failed', async () => {
  statuses.cluster = { state: 'failed', output: '' };
  assert.equal((await fetch(`${server.url}programs/raftd.wasm`)).status, 500);
});

/** Serves a checkout whose gallery has only the file server, which is not built. */
async function serveUnbuilt(t: TestContext): Promise<[root: string, server: DemoServer]> {
  const root = mkdtempSync(join(tmpdir(), 'backtab-building-'));
  t.after(() => rmSync(root, { recursive: true }));
  cpSync(join(checkout, 'examples/http'), join(root, 'examples/http'), { recursive: true });
  for (const folder of ['build', 'ports']) mkdirSync(join(root, folder));
  symlinkSync(join(checkout, 'build/pages'), join(root, 'build/pages'));
  const started = await serveDemo(root, 0, builds);
  t.after(() => started.close());
  return [root, started];
}

test('the file server’s card shows the progress and an error in place of a command', async (t) => {
  const [, unbuilt] = await serveUnbuilt(t);
  const { page } = await open('gallery.html', unbuilt);
  await shows(page, '#cards:not([aria-busy])', '3 of 20 files');
  assert.equal(await page.$('[data-part="missing"]:not([hidden])'), null);
  statuses.tools = { state: 'failed', output: '<vector> not found' };
  await shows(page, '#cards', '<vector> not found');
});

test('the gallery finds a program that was built while the demo was stopped', async (t) => {
  const [root, first] = await serveUnbuilt(t);
  const { page } = await open('gallery.html', first);
  await shows(page, '#count', '0 of 1');
  await new Promise((resolve) => {
    page.on('requestfailed', (request) => {
      if (request.url().endsWith('gallery.json')) resolve(undefined);
    });
    first.close();
  });
  symlinkSync(join(checkout, 'build/wasm'), join(root, 'build/wasm'));
  const second = await serveDemo(root, first.port);
  t.after(() => second.close());
  await page.waitForSelector('#cards button:not([hidden])');
});
