/** A shared database outlives its web host and its quota. BACKTAB_SERVER names its package. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { browserSetting } from '../../support/settings.ts';
import { until } from '../../support/until.ts';
import { run, Site } from './site.ts';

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

test(`${server}: a tab that stands by takes over without the web host`, async () => {
  await using site = await Site.start(browserSetting(), server);
  const first = await join(site);
  await run(first, `await add(0, bytes('x'))`);
  const second = await site.open('life');
  const loaded = new Set<string>();
  second.on('requestfinished', (request) => loaded.add(request.url()));
  await run(second, `${CLIENT} ${START}`);
  const needed = [
    /client\.js/,
    /wasi-server\.js/,
    /\.wasm/,
    ...(isPostgres ? [/usr\.snapshot/] : isSql ? [/mariadb\.img/, /wasi-archive\.js/] : []),
  ];
  await until('the second tab has its files', () =>
    needed.every((file) => file.test([...loaded].join())),
  );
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
  const restart = await run(tab, `return failure((async () => { ${START} await db.stop(); })())`);
  assert.match(String(restart), /^no error$|no space left[^]*from: openDisk\('db'\)/);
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
