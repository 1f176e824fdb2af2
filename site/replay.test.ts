/** The page Replay in a real browser, with a failure that Node.js has found. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { openTab } from '../cli/src/browser/host/browser.ts';
import { simulation, type FailedRun } from '../shim/src/sim/index.ts';
import { buildRace } from '../tests/sim/races/build.ts';
import { counting } from '../tests/sim/subjects.ts';
import { startFreshBrowser, type FreshBrowser } from '../tests/support/browser.ts';
import { browserSetting } from '../tests/support/settings.ts';
import { sampleBuild } from './builds.ts';
import { shows } from './demo-page.ts';
import { serveDemo, type DemoServer } from './serve.ts';
import { packText } from './src/packed-text.ts';

const directory = mkdtempSync(join(tmpdir(), 'backtab-replay-'));
let server: DemoServer;
let fresh: FreshBrowser;
let page: Page;
let failed: FailedRun;
let program: Uint8Array;
let whole: string;
let bare: string;

before(async () => {
  program = await buildRace('processes.c', '-gline-tables-only -fsimulation');
  const sim = await simulation({ nodes: [{ name: 'one', program, args: ['lock-file', 'buggy'] }] });
  const { finding } = await sim.search({ seeds: 300 });
  assert(finding);
  failed = finding.shrunk;
  whole = await sim.failureFile(failed);
  bare = await sim.failureFile(failed, { embed: false });
  const root = join(import.meta.dirname, '..');
  server = await serveDemo(root, 0, { sample: sampleBuild(root) });
  fresh = await startFreshBrowser(browserSetting());
  page = await openTab(fresh.browser);
  page.setDefaultTimeout(120_000);
});
after(async () => {
  await fresh.close();
  server.close();
  rmSync(directory, { recursive: true });
});

async function open(fragment = ''): Promise<void> {
  await page.goto('about:blank');
  await page.goto(`${server.url}replay.html${fragment}`);
}

async function choose(name: string, contents: string | Uint8Array): Promise<void> {
  writeFileSync(join(directory, name), contents);
  await (await page.$('input[type="file"]'))?.uploadFile(join(directory, name));
}

const partShows = (name: string, text: string): Promise<void> =>
  shows(page, `[data-part="${name}"]`, text);

test('the page opens with a sample failure and its source, which a file replaces', async () => {
  await open();
  await partShows('verdict', 'Replayed exactly');
  await partShows('report', 'no ticket is handed out twice');
  await partShows('event', 'power loss');
  await page.click('#sample summary');
  await shows(page, '#sample', 'The bug: ');
  await choose('failure.json', whole);
  await partShows('verdict', `the hash is ${failed.hash} again`);
  assert.equal(await page.$('#sample:not([hidden])'), null);
});

test('a JavaScript workload is replayed from its recording, in a lane of its own', async () => {
  const sim = await simulation({
    nodes: counting('correct').slice(0, 1),
    async workload(world) {
      await world.waitForListener('server', 7);
      const connection = await world.connect('server', 7);
      world.faults.powerOff('server')();
      await connection.read(1);
    },
  });
  const { shrunk } = (await sim.search({ seeds: 1 })).finding ?? assert.fail();
  await open();
  await choose('workload.json', await sim.failureFile(shrunk));
  await partShows('verdict', `the hash is ${shrunk.hash} again`);
  await shows(page, '[name="node"]', 'workload');
});

test('a compiled workload is replayed with its faults and its history', async () => {
  const scripted = await buildRace('../scripted/subject.c', '-O0');
  const args = ['power-off store\ninvoke 1 get k\nok 1 unwritten\n'];
  const sim = await simulation({
    nodes: [
      { name: 'store', program: scripted, args: ['sleep', '9'] },
      { name: 'client', program: scripted, args, workload: true },
    ],
  });
  const { finding } = await sim.search();
  assert(finding);
  await open();
  await choose('failure.json', await sim.failureFile(finding.shrunk));
  await partShows('verdict', `the hash is ${finding.shrunk.hash} again`);
  await partShows('report', 'the history is not linearizable');
  await partShows('event', 'power loss');
  await shows(page, '[role="listbox"]', 'ok 1 unwritten');
});

test('a file keeps its file system and its restarts', async () => {
  const scripted = await buildRace('../scripted/subject.c', '-O0');
  const sim = await simulation({
    nodes: [{ program: scripted, args: ['crash-once', 'exit', '3'], restart: 'on-failure' }],
    fileSystem: 'ext4:1',
    restartOn: [3],
  });
  const { shrunk } = (await sim.search()).finding ?? assert.fail();
  await open();
  await choose('failure.json', await sim.failureFile(shrunk));
  await partShows('verdict', `the hash is ${shrunk.hash} again`);
  await partShows('report', 'undoes mkdir /mark [rule ext4-journal]');
  await partShows('report', 'exited with status 3, and restarted');
});

test('a file is replayed with its hash, and each step has its own disk and system calls', async () => {
  await open();
  // Tools such as `jq -S` move the key `format` behind the programs.
  const sorted = Object.entries(JSON.parse(whole) as object).sort(([a], [b]) => (a < b ? -1 : 1));
  await choose('failure.json', JSON.stringify(Object.fromEntries(sorted)));
  await partShows('verdict', `the hash is ${failed.hash} again`);
  await partShows('event', failed.faults[0]?.text ?? 'a fault');
  await partShows('event', 'processes.c:');

  await page.focus('[role="listbox"]');
  await page.keyboard.press('End');
  await partShows('state', `at the end of step ${failed.steps}`);
  await partShows('calls', '"leader"');
  await partShows('output', 'Assertion failed');
  await shows(page, '[name="file"]', '/leader');

  await page.locator('[name="step"]').fill('1');
  await page.keyboard.press('Enter');
  await partShows('state', 'at the end of step 1');
  await partShows('calls', 'None so far.');
  assert.doesNotMatch(await page.$eval('[name="file"]', (each) => each.textContent), /leader/);

  await page.click('[value="syscall"]');
  await page.type('[type="search"]', 'O_CREAT');
  await shows(page, '[role="listbox"]', 'O_CREAT');
  assert.equal((await page.$$('[role="option"]')).length, 2);
});

test('the copied link replays the same run', async () => {
  await page.evaluate(() => {
    navigator.clipboard.writeText = (text) => Promise.resolve(void (document.title = text));
  });
  await page.click('[data-part="copy-link"]');
  await partShows('shared', 'contains the programs');
  await open(new URL(await page.title()).hash);
  await partShows('verdict', `the hash is ${failed.hash} again`);
});

test('a link without the program asks for exactly that file', async () => {
  await open(`#failure=${await packText(bare)}`);
  await shows(page, '#status', 'with the SHA-256 digest');
  await choose('race.wasm', program);
  await partShows('verdict', `the hash is ${failed.hash} again`);
});

test("a cluster's timeline has its messages and writes, and a crashed node keeps its disk", async () => {
  const sim = await simulation({ nodes: counting('correct'), faults: ['power'] });
  const { finding } = await sim.search({ seeds: 300 });
  assert(finding);
  await choose('cluster.json', await sim.failureFile(finding.shrunk));
  await partShows('verdict', `the hash is ${finding.shrunk.hash} again`);
  await partShows('event', 'server, fault\npower loss');
  await partShows('state', 'down at the end of step');
  await partShows('unsynced', 'Nothing.');
  await shows(page, '[role="listbox"]', 'from client');

  await page.type('[type="search"]', 'server write');
  await page.focus('[role="listbox"]');
  await page.keyboard.press('End');
  await partShows('state', 'running at the end of step');
  await partShows('unsynced', 'change /counter');
  await shows(page, '[name="file"]', '/counter (8');
});

test('another run, a cut link and another file are each named as such', async () => {
  await choose('other.json', whole.replace(failed.hash, '0'.repeat(16)));
  await partShows('verdict', 'This is not the recorded run');
  await open(`#failure=${(await packText(bare)).slice(0, -20)}`);
  await shows(page, '#status', 'This link is incomplete');
  await choose('notes.txt', 'hello');
  await shows(page, '#status', 'That is no failure file');
});
