/** A shared database outlives its web host and its quota. BACKTAB_SERVER names its package. */
import assert from 'node:assert/strict';
import { readdirSync, renameSync } from 'node:fs';
import { join as joinPaths } from 'node:path';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { browserSetting } from '../../support/settings.ts';
import { until } from '../../support/until.ts';
import { freeze, inChromium, WATCH_COPIES } from './freezing.ts';
import { run, RUNTIME, Site, untilIn } from './site.ts';

const server = process.env['BACKTAB_SERVER'] || 'redis';
const isSql = !/^(redis|valkey)/.test(server);
const isPostgres = server.startsWith('postgres');

/** Defines `options`, and functions on the global `db`. `shrink` leaves two items. */
const CLIENT = isSql
  ? `options = { network: net, database: 'app' };
    init = 'CREATE TABLE items (n int, data ${isPostgres ? 'bytea' : 'longblob'})';
    add = (n, data) => db.query('INSERT INTO items VALUES (${isPostgres ? '$1, $2' : '?, ?'})', [n, data]);
    count = async () => (await db.query('SELECT count(*) AS n FROM items', [])).rows[0].n;
    shrink = () => db.query('DELETE FROM items WHERE n > 1${isPostgres ? '' : '; OPTIMIZE TABLE items'}', []);`
  : `options = { network: net }; init = undefined;
    add = (n, data) => db.command('RPUSH', 'items', data);
    count = () => db.command('LLEN', 'items');
    shrink = async () => {
      await db.command('LTRIM', 'items', 0, 1);
      await db.command('BGREWRITEAOF');
      while (/aof_rewrite_(in_progress|scheduled):1/.test(await db.command('INFO', 'persistence')));
    };`;
const START = `db = await start({ ...options, ...(init && { init }), disk: 'db', shared: true });`;

async function join(site: Site, reloaded?: Page, starts = true): Promise<Page> {
  const tab = await site.open('life', reloaded);
  await run(tab, `${CLIENT} ${starts ? START : ''}`);
  return tab;
}

/** Collects what a tab prints. */
function warningsOf(tab: Page): string[] {
  const lines: string[] = [];
  tab.on('console', (message) => lines.push(message.text()));
  return lines;
}

/** Opens a tab with the database, and waits until it has its copy of the files. */
async function joinWithCopy(site: Site, before = ''): Promise<Page> {
  const tab = await site.open('life');
  await run(tab, `${CLIENT} ${WATCH_COPIES} ${before}; ${START}`);
  await untilIn(tab, 'copies.size === 1');
  return tab;
}

test(`${server}: the only tab resumes without the web host, each time`, inChromium, async () => {
  await using site = await Site.start(browserSetting(), server);
  // MariaDB mounts another image for a time zone.
  const tab = await joinWithCopy(site, `options.env = { TZ: 'Europe/Berlin' }`);
  await run(tab, `freezes = 0; document.addEventListener('freeze', () => freezes++)`);
  site.browser.goOffline();
  for (let round = 1; round <= 3; round++) {
    await run(tab, `await add(${round}, bytes('x'))`);
    await freeze(tab);
    assert.deepEqual(await run(tab, 'return [await count(), freezes]'), [round, round]);
  }
  await run(tab, 'await db.stop()');
  assert.equal(await run(tab, 'return copies.size'), 0);
});

test(`${server}: a tab completes its copy after the web host has failed`, inChromium, async () => {
  await using site = await Site.start(browserSetting(), server);
  const tab = await joinWithCopy(
    site,
    `const answers = [{ status: 503 }, { headers: { 'content-type': 'text/html' } }], real = fetch;
    fetch = async (url, init) => /\\.wasm$/.test(url) && answers.length > 0
      ? new Response('<!doctype html>', answers.shift()) : real(url, init)`,
  );
  await run(tab, `await add(0, bytes('x'))`);
  site.browser.goOffline();
  await freeze(tab);
  assert.equal(await run(tab, 'return count()'), 1);
});

if (server.startsWith('mariadb')) {
  test(`${server}: a tab does not copy a large image of unknown size`, inChromium, async () => {
    await using site = await Site.start(browserSetting(), server);
    // The copy is complete only once the tab has given up this endless file.
    await joinWithCopy(
      site,
      `const real = fetch, pull = (stream) => stream.enqueue(new Uint8Array(1 << 16));
      fetch = async (url, init) => url.endsWith('.img') ? new Response(new ReadableStream({ pull })) : real(url, init)`,
    );
  });
}

for (const policy of [
  "worker-src 'self'",
  "script-src 'self' 'wasm-unsafe-eval'; worker-src 'self' blob:",
]) {
  test(`${server}: a stack resumes from the web host under ${policy}`, inChromium, async () => {
    await using site = await Site.start(browserSetting(), server);
    const tab = await site.open('life');
    const nodes = ['a', 'b', 'c'].map((name) => ({ name, server }));
    await run(
      tab,
      `${WATCH_COPIES}
      const policy = { httpEquiv: 'Content-Security-Policy', content: "${policy}" };
      document.head.append(Object.assign(document.createElement('meta'), policy));
      stack = await upWith(${JSON.stringify(nodes)}, { shared: true });`,
    );
    await untilIn(tab, 'copies.size > 0');
    await freeze(tab);
    await run(tab, `await stack.server('c').faults.crash()`);
  });
}

test(`${server}: after a deploy, an old tab goes on or says to reload`, inChromium, async () => {
  await using site = await Site.start(browserSetting(), server);
  const tab = await joinWithCopy(site);
  await run(tab, `await add(0, bytes('x'))`);
  const modules = joinPaths(site.project.directory, 'node_modules');
  // Another server with the same worker would start from the copy.
  const workerUrl = `${RUNTIME}/worker.js`;
  const other = `start({ network: 'other', workerUrl: '${workerUrl}' })`;
  // The first deploy renames only the server's package.
  for (const name of readdirSync(modules).sort()) {
    renameSync(joinPaths(modules, name), joinPaths(modules, `${name}-2`));
    // Until a freeze, it does not use the copy.
    if (isPostgres && name === '@backtab')
      assert.match(String(await run(tab, 'return failure(db.pgDump())')), /reload the page/);
    await freeze(tab);
    assert.equal(await run(tab, 'return count()'), 1);
    assert.match(String(await run(tab, `return failure(${other})`)), /HTTP 404.*reload the page/);
    if (isPostgres) assert.equal(await run(tab, 'return failure(db.pgDump())'), 'no error');
  }
});

test(`${server}: on a full quota, each tab's calls succeed or say "no space"`, async (t) => {
  await using site = await Site.start(browserSetting(), server);
  await site.browser.limitStorage(isSql && !isPostgres ? 70e6 : 40e6);
  const [first, second] = [await join(site), await join(site)];
  const check = async (tab: Page, what: string, call: string): Promise<void> => {
    const began = performance.now();
    const outcome = String(await run(tab, `return failure((async () => { ${call} })())`));
    t.diagnostic(`${what}, ${Math.round(performance.now() - began)} ms: ${outcome.slice(0, 170)}`);
    assert.match(outcome, /^no error$|^(?!ETIMEDOUT).*\n?.*no space/i);
  };
  await check(
    second,
    'writes',
    `for (let n = 0; ; n++) await add(n, crypto.getRandomValues(new Uint8Array(60_000)))`,
  );
  for (const tab of [second, first, second]) await check(tab, 'query', 'await count()');
  if (isPostgres) await check(second, 'pgDump', 'await db.pgDump()');
  await check(first, 'stop', 'await db.stop()');
  await check(second, 'query after a takeover', 'await count()');
  await check(await join(site, undefined, false), 'new tab', `${START} await count()`);
});

test(`${server}: a tab that stands by takes over without the web host`, async () => {
  await using site = await Site.start(browserSetting(), server);
  const first = await join(site);
  await run(first, `await add(0, bytes('x'))`);
  const second = await site.open('life');
  const loaded: string[] = [];
  // Chromium may report a download as aborted that a reader has read to its end.
  for (const event of ['requestfinished', 'requestfailed'] as const)
    second.on(event, (request) => loaded.push(request.url()));
  await run(second, `${CLIENT} ${START}`);
  const ofPage = [/client\.js/, ...(isPostgres ? [/usr\.snapshot/] : [])];
  const images = isSql && !isPostgres ? [/mariadb\.img/, /wasi-archive\.js/] : [];
  // The page loads these too, for its copy.
  const ofWorker = [/wasi-server\.js/, /\.wasm/, ...images];
  const has = (count: number) => (file: RegExp) =>
    loaded.filter((url) => file.test(url)).length >= count;
  await until('the second tab has its files', () => ofPage.every(has(1)) && ofWorker.every(has(2)));
  site.browser.goOffline();
  await first.close();
  assert.equal(await run(second, `await add(1, bytes('y')); return count()`), 2);
});

test(`${server}: a tab that lacks a file takes over when the web host is back`, async () => {
  await using site = await Site.start(browserSetting(), server);
  const first = await join(site);
  await run(first, `await add(0, bytes('x'))`);
  const second = await site.open('life');
  const warnings = warningsOf(second);
  // Its workers find no script until the host has been away.
  await run(
    second,
    `${CLIENT} Real = Worker; Worker = class extends Real { constructor(url, options) { super('/missing.js', options); } };
    ${START} await count()`,
  );
  const goOnline = site.browser.goOffline();
  await run(second, 'Worker = Real');
  await first.close();
  await run(second, 'counting = count()');
  await until('the tab says why it waits', () =>
    /until http\S+ is reachable/.test(warnings.join()),
  );
  await goOnline();
  assert.equal(await run(second, 'return counting'), 1);
});

test(`${server}: a full disk is read through a copy, and replaced by a smaller one`, async () => {
  await using site = await Site.start(browserSetting(), server);
  await site.browser.limitStorage(Number(process.env['BACKTAB_QUOTA'] ?? (isSql ? 70e6 : 30e6)));
  let tab = await join(site);
  const [stored, error] = (await run(
    tab,
    `for (let n = 0; ; n++) {
      const data = new Uint8Array(1 << 19);
      for (let at = 0; at < data.length; at += 1 << 16) crypto.getRandomValues(data.subarray(at, at + (1 << 16)));
      const outcome = await failure(add(n, data));
      if (outcome !== 'no error') return [n, outcome];
    }`,
  )) as [number, string];
  assert.match(error, /no space/i);
  assert.ok(stored > 2);

  await tab.reload();
  tab = await join(site, tab, false);
  const restart = await run(tab, `return failure((async () => { ${START} })())`);
  if (restart === 'no error') {
    // The recovery can fit, and leave no room for the shutdown.
    assert.match(String(await run(tab, 'return failure(db.stop())')), /^no error$|no space left/);
  } else {
    assert.match(String(restart), /no space left[^]*from: openDisk\('db'\)/);
  }
  const found = await run(
    tab,
    `disk = openDisk('db', { network: net }); db = await start({ ...options, from: disk }); return count()`,
  );
  assert.ok(found === stored || found === stored + 1, `${String(found)} of ${stored}`);
  await run(
    tab,
    `await shrink();
    const saved = ${isPostgres ? "{ init: await db.pgDump(['--format=custom']) }" : '{ from: await db.snapshot() }'};
    await db.stop();
    await disk.delete();
    db = await start({ ...options, ...saved, disk: 'db' });
    await add(2, bytes('z'));`,
  );
  await tab.reload();
  assert.equal(await run(await join(site, tab), 'return count()'), 3);
});
