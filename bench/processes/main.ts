/**
 * The suite `processes`: creating processes and switching between them, and PostgreSQL with several
 * connections. `LONG=1` adds more workers and connections, and PostgreSQL in tabs beside PGlite.
 */
import { isLong } from '../../tests/support/settings.ts';
import { Figures } from '../support/figures.ts';
import { mainBrowsers } from '../support/in-browsers.ts';
import { table } from '../support/report.ts';
import { report } from '../support/rows.ts';
import { measureCalls } from './calls.ts';
import { measureConnections, sides } from './connections.ts';
import { measurePostgres } from './postgres.ts';

const calls = await measureCalls(mainBrowsers);
for (const what of calls.rows) {
  const baseline = { name: 'Linux', value: calls.median(what, 'Linux') };
  for (const browser of mainBrowsers) {
    const where = browser === 'chromium' ? 'Chromium' : 'Firefox';
    const value = calls.median(what, browser);
    report({ table: 'processes', what, where, unit: 'µs', value, baseline });
  }
}

const rates = await measureConnections();
for (const what of rates.rows) {
  for (const name of [sides.native, sides.oneCore])
    report({
      table: 'servers',
      what,
      where: sides.node,
      client: 'Linux, through a published port',
      unit: 'transactions/s',
      value: rates.median(what, sides.node),
      baseline: { name, value: rates.median(what, name) },
    });
}

if (isLong()) {
  const inTabs = new Figures();
  await measurePostgres(inTabs);
  const cell = (value: number): string => (Number.isNaN(value) ? '-' : value.toFixed(0));
  const lines = inTabs.rows.map((what) => [
    what,
    ...inTabs.columns.map((column) => cell(inTabs.median(what, column))),
  ]);
  console.log(`${table([['transactions/s', ...inTabs.columns], ...lines])}\n`);
}
