/** A page's next node runs on the worker of one that has ended. */
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { processTree } from '../../../site/process-tree.ts';
import { Pages } from '../../support/pages.ts';
import { root } from '../../support/sdk.ts';
import { browserSetting } from '../../support/settings.ts';
import { until } from '../../support/until.ts';
import { build, openTab, patchedWorker, runIn } from './tab.ts';

const [plain, forking] = await Promise.all([build('plain'), build('forking', '-DPROCESSES')]);
const pages = await Pages.start(browserSetting());
after(() => pages.stop());

/** Firefox sometimes keeps a part of an ended node, and the page then replaces the worker. */
const collectsAll = pages.browser === 'chromium';

/** The browser's resident memory apart from files, in MiB. */
function residentSize(): number {
  const sizes = processTree(pages.pid ?? 0).map((pid) => {
    try {
      return Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0);
    } catch {
      // The process has ended.
      return 0;
    }
  });
  return sizes.reduce((sum, kilobytes) => sum + kilobytes / 1024, 0);
}

test('a reused worker has no files, variables or uptime of the last node', async (t) => {
  const page = await openTab(t, pages, plain);
  const first = await runIn(page, { args: ['uptime'] });
  await runIn(page, { args: ['file', '1'], env: { SECRET: '1' } });
  assert.equal((await runIn(page, { args: ['look'] })).line, '0');
  // However slow the machine is, a clock that went on would show this pause on top of the first uptime.
  await delay(2000);
  const later = await runIn(page, { args: ['uptime'] });
  assert.ok(Number(later.line) > 0 && Number(later.line) < Number(first.line) + 2000, later.line);
  assert.equal(await page.evaluate('made.length'), 1);
});

test('a reused worker fetches its program again', async (t) => {
  const page = await openTab(t, pages, plain);
  const program = `${plain}.changing`;
  copyFileSync(join(root, plain), join(root, program));
  assert.equal((await runIn(page, { program, args: ['fork', '2'] })).line, '0');
  copyFileSync(join(root, forking), join(root, program));
  assert.equal((await runIn(page, { program, args: ['fork', '2'] })).line, '2');
  assert.equal(await page.evaluate('made.length'), 1);
});

test("no node runs under another node's name, or with another's workerUrl", async (t) => {
  const page = await openTab(t, pages, plain);
  for (const name of ['a', 'a', 'b', 'c', 'a']) await runIn(page, { name });
  assert.deepEqual(await page.evaluate('[made, alive.size]'), [['a', 'backtab node'], 1]);
  const workerUrl = 'shim/dist/worker.js';
  assert.equal((await runIn(page, { workerUrl })).status, 0);
  await page.evaluate(`history.pushState(null, '', '/elsewhere/')`);
  assert.match((await runIn(page, { workerUrl })).message ?? '', /cannot load the worker script/);
});

test('a later node with a disk still asks for persistence', async (t) => {
  const page = await openTab(t, pages, plain);
  await page.evaluate(`void (navigator.storage.persist = async () => (hasAsked = true))`);
  await runIn(page);
  await runIn(page, { disk: 'persistent', persist: true });
  assert.deepEqual(await page.evaluate('[hasAsked, made.length]'), [true, 1]);
});

test('a kill ends a busy program on a reused worker, and that worker', async (t) => {
  const page = await openTab(t, pages, plain);
  await runIn(page);
  const killed = `start({ args: ['spin'] }).then(({ node }) => (node.kill(), node.exited))`;
  assert.equal(await page.evaluate(`${killed}.then(({ status }) => status)`), 137);
  assert.deepEqual(await page.evaluate('[made.length, alive.size]'), [1, 0]);
  assert.equal((await runIn(page)).status, 0);
});

test("an ended node's handle cannot reach the next node", async (t) => {
  const page = await openTab(t, pages, plain);
  const ended = await page.evaluate(`(async () => {
    const old = backtab.spawn({ program: '${plain}', args: ['trap'] });
    await old.exited;
    const next = await start();
    old.kill();
    await old.stdout.cancel();
    await old.stdin.abort();
    return [(await finish(next)).status, made.length];
  })()`);
  assert.deepEqual(ended, [0, 1]);
});

test('a worker ends after an error, and if it keeps a part of its node', async (t) => {
  const page = await openTab(t, pages, plain);
  assert.equal((await runIn(page, { cwd: '/missing' })).status, 125);
  assert.equal(await page.evaluate('alive.size'), 0);
  const leaking = `const { instantiate } = WebAssembly, kept = [];
    WebAssembly.instantiate = (...given) => (kept.push(given), instantiate(...given));`;
  const workerUrl = await patchedWorker(page, leaking);
  // The node runs until the report has come, so the worker cannot have expired.
  const alive = await page.evaluate(`(async () => {
    await finish(await start({ workerUrl: '${workerUrl}' }));
    const reported = new Promise((resolve) =>
      [...alive][0].addEventListener('message', ({ data }) => data.type === 'leak' && resolve()));
    const next = await start({ workerUrl: '${workerUrl}' });
    await reported;
    await finish(next);
    return alive.size;
  })()`);
  assert.equal(alive, 0);
});

test('a worker ends after a failed import, which a browser can remember', async (t) => {
  const page = await openTab(t, pages, forking);
  // The worker finds no layer at this address, and the program survives that.
  await page.evaluate(`const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (message, transfer) {
      if (message.type === 'start') message.layerUrls.exec = origin + '/missing.js';
      postMessage.call(this, message, transfer);
    }; 0`);
  const { status, line } = await runIn(page, { args: ['exec'] });
  assert.deepEqual([status, line, await page.evaluate('alive.size')], [0, '-1', 0]);
});

test('an idle worker holds no lock, database or file of a disk', async (t) => {
  const page = await openTab(t, pages, plain);
  await runIn(page, { args: ['file', '2'], disk: 'idle', storage: 'opfs' });
  const locks = `navigator.locks.query().then(({ held, pending }) => held.length + pending.length)`;
  await until(async () => (await page.evaluate(locks)) === 0);
  await page.evaluate(`(async () => {
    for (const { name } of await indexedDB.databases()) {
      await new Promise((onsuccess, onblocked) =>
        Object.assign(indexedDB.deleteDatabase(name), { onsuccess, onblocked }));
    }
    const directory = await navigator.storage.getDirectory();
    for (const name of await Array.fromAsync(directory.keys()))
      await directory.removeEntry(name, { recursive: true });
  })()`);
  assert.equal((await runIn(page, { args: ['look'], disk: 'idle' })).line, '0');
  assert.equal(await page.evaluate('made.length'), 1);
});

test(
  'a page with an idle worker returns from the back/forward cache',
  { skip: pages.browser === 'firefox' && 'WebDriver turns the cache off' },
  async (t) => {
    const page = await openTab(t, pages, plain);
    await runIn(page, { disk: 'cached' });
    await page.goto(`${pages.origin}/other`);
    await page.goBack();
    assert.equal(await page.evaluate('alive.size'), 0);
    assert.equal((await runIn(page, { disk: 'cached' })).status, 0);
  },
);

for (const [what, options] of Object.entries({
  'linear memory': { args: ['memory', '400'] },
  'a disk in memory': { args: ['file', '400'] },
  'forked processes': { args: ['fork', '50'], program: forking },
})) {
  test(`a reused worker gives back ${what}`, async (t) => {
    const page = await openTab(t, pages, plain);
    await runIn(page);
    await page.evaluate(`start(${JSON.stringify(options)}).then((it) => void (large = it))`);
    const peak = residentSize();
    // The next node keeps the worker from expiring, which would free everything too.
    await page.evaluate(`finish(large).then(() => start()).then((it) => void (next = it))`);
    await until(() => residentSize() < peak - 320);
    t.diagnostic(`${Math.round(peak)} MiB, then ${Math.round(residentSize())}`);
    await page.evaluate('finish(next)');
    assert.equal(await page.evaluate('made.length'), 1);
    if (collectsAll) assert.equal(await page.evaluate('alive.size'), 1);
  });
}

test('a reused worker gives memory back although its next node computes', async (t) => {
  const page = await openTab(t, pages, plain);
  await runIn(page);
  await page.evaluate(`start({ args: ['memory', '400'] }).then((it) => void (large = it))`);
  const peak = residentSize();
  await page.evaluate(`finish(large).then(() => start({ args: ['spin'] })).then(() => {})`);
  await until(() => residentSize() < peak - 320);
  assert.equal(await page.evaluate('made.length'), 1);
});

test('300 nodes in succession share a worker, and leave no memory in it', async (t) => {
  const page = await openTab(t, pages, plain);
  const statuses = await page.evaluate(`(async () => {
    const all = new Set();
    for (let count = 0; count < 300; count++) all.add((await finish(await start())).status);
    return [...all];
  })()`);
  assert.deepEqual(statuses, [0]);
  if (collectsAll) assert.equal(await page.evaluate('made.length'), 1);
  await page.evaluate('start().then(() => { memories = []; })');
  await until(() =>
    page.evaluate(`try {
      while (memories.length < 122) memories.push(new WebAssembly.Memory({ initial: 0 }));
      true;
    } catch { false; }`),
  );
});
