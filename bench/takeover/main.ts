/**
 * The suite `takeover`: the time from the end of the tab that runs a shared server until another tab has a connection
 * to it, with crash recovery. A warm start is that of a reloaded page, on the disk of a clean shutdown.
 */
import type { Page } from 'puppeteer-core';
import { browserTitle, type BrowserName } from '../../cli/src/browser/browsers.ts';
import { run, Site } from '../../tests/browser/sharing/site.ts';
import { Figures, ROUNDS } from '../support/figures.ts';
import { mainBrowsers } from '../support/in-browsers.ts';
import { report } from '../support/rows.ts';

const ROWS = 'CREATE TABLE IF NOT EXISTS t (n int); INSERT INTO t SELECT generate_series(1, 1000)';

/** Each with the writes that a takeover has to recover. */
const servers = [
  { title: 'PostgreSQL', name: 'postgres-18', write: `await db.psql(['-c', '${ROWS}'])` },
  { title: 'Redis', name: 'redis', write: `await redis(db, 'INCR n\\r\\n'.repeat(1000))` },
];

const BASELINE = 'Warm start';
const SHARE = `db = await start({ disk: 'db', shared: true });`;

const WARM_START = `const began = performance.now();
  const db = await start({ disk: 'db' });
  await db.connect();
  const ms = performance.now() - began;
  await db.stop();
  return ms;`;

/** The browser releases the running tab's locks when that ends. */
const AWAIT_TAKEOVER = `const { held } = await navigator.locks.query();
  takeover = navigator.locks.request(held.find(({ name }) => name.includes('/term/')).name, { mode: 'shared' }, async () => {
    const began = performance.now();
    await db.connect();
    return performance.now() - began;
  });`;

async function measure(
  browser: BrowserName,
  { title, name, write }: (typeof servers)[number],
): Promise<void> {
  await using site = await Site.start(browser, name);
  const ends = {
    closed: (tab: Page) => tab.close(),
    ...(browser === 'chromium' && { crashed: (tab: Page) => site.crash(tab) }),
  };
  const times = new Figures();
  let tab = await site.open('default');
  await run(tab, WARM_START);
  for (let round = 0; round < ROUNDS; round++) {
    await tab.reload();
    times.add(title, BASELINE, Number(await run(await site.open('default', tab), WARM_START)));
    await run(tab, SHARE);
    for (const [how, end] of Object.entries(ends)) {
      const next = await site.open('default');
      await run(next, SHARE + AWAIT_TAKEOVER);
      await run(tab, write);
      await end(tab);
      times.add(title, how, Number(await run((tab = next), 'return takeover')));
    }
    await run(tab, 'await db.stop()');
  }
  for (const how of Object.keys(ends)) {
    report({
      table: 'servers',
      what: `${title}, takeover from a ${how} tab`,
      where: browserTitle(browser),
      unit: 'ms',
      value: times.median(title, how),
      baseline: {
        name: `${BASELINE} in ${browserTitle(browser)}`,
        value: times.median(title, BASELINE),
      },
    });
  }
}

for (const browser of mainBrowsers) for (const server of servers) await measure(browser, server);
