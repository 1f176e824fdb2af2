/**
 * The suite `processes`: creating processes, and PostgreSQL, in a tab and on Linux. Prints two tables
 * and writes build/bench/processes.json.
 */
import { Figures } from '../support/figures.ts';
import { browsers } from '../support/in-browsers.ts';
import { save, table } from '../support/report.ts';
import { measureCalls } from './calls.ts';
import { measurePostgres } from './postgres.ts';

function print(unit: string, figures: Figures, digits: number): unknown {
  const rows = figures.rows.map((what) => ({
    what,
    values: figures.columns.map((column) => figures.median(what, column)),
  }));
  const cell = (value: number): string => (Number.isNaN(value) ? '-' : value.toFixed(digits));
  const lines = rows.map(({ what, values }) => [what, ...values.map(cell)]);
  console.log(`${table([[unit, ...figures.columns], ...lines])}\n`);
  return { unit, columns: figures.columns, rows };
}

const calls = new Figures();
for (const browser of browsers) await measureCalls(browser, calls);
const ofCalls = print('µs', calls, 1);

const postgres = new Figures();
await measurePostgres(postgres);
save('processes', { calls: ofCalls, postgres: print('transactions/s', postgres, 0) });
