/** The README's table. Each line spans all results of its work, so it cannot be the kindest one. */
import { formatRatio } from '../support/format.ts';
import type { Row, Unit } from '../support/rows.ts';

interface Headline {
  readonly title: string;
  /** Matches `what` of its rows. */
  readonly what: RegExp;
  /** The beginning of their baselines' names. */
  readonly baseline: string;
  /** Chooses among rows with several. */
  readonly unit?: Unit;
}

const HEADLINES: readonly Headline[] = [
  {
    title: 'PostgreSQL: 300 tests, with a fresh database each',
    what: /300 tests, a database each/,
    baseline: 'Linux',
    unit: 's',
  },
  {
    title: 'PostgreSQL: 30 such tests, or 300 that never reset',
    what: /30 tests|never reset/,
    baseline: 'Linux',
    unit: 's',
  },
  {
    title: 'CPU time of these suites',
    what: /^(Vitest|pytest):/,
    baseline: 'Linux',
    unit: 'CPU s',
  },
  {
    title: 'Peak memory of these suites',
    what: /^(Vitest|pytest):/,
    baseline: 'Linux',
    unit: 'MiB',
  },
  {
    title: 'PostgreSQL: 300 tests, with a fresh database each',
    what: /^A Vitest suite/,
    baseline: 'PGlite',
  },
  {
    title: 'PostgreSQL: start, copy or reset',
    what: /^(Import|A start|A fresh copy|A reset)/,
    baseline: 'PGlite',
  },
  { title: 'PostgreSQL: short statements', what: /short statements/, baseline: 'PGlite' },
  { title: 'PostgreSQL: `pgbench`', what: /^`pgbench`/, baseline: 'Linux' },
  { title: 'Redis `SET`, 50 clients', what: /^Redis/, baseline: 'Linux' },
  { title: 'Lua, SQLite and zlib: computation', what: /^(Lua|SQLite|zlib)/, baseline: 'Linux' },
  {
    title: 'Append and `fsync`, with `opfs` or without',
    what: /^Append/,
    baseline: 'A bare IndexedDB commit',
  },
  {
    title: 'TCP round trip between tabs',
    what: /^TCP round trip/,
    baseline: 'A bare `BroadcastChannel`',
  },
];

const ratioOf = ({ value, baseline }: Row): number => value / (baseline?.value ?? NaN);

function rangeOf({ title, what, baseline, unit }: Headline, rows: readonly Row[]): string {
  const [lowest, ...others] = rows
    .filter((row) => what.test(row.what) && row.baseline?.name.startsWith(baseline))
    .filter((row) => row.unit === (unit ?? row.unit))
    .sort((a, b) => ratioOf(a) - ratioOf(b))
    .map(formatRatio);
  if (lowest === undefined) {
    throw new Error(`no result matches '${title}'; correct it in bench/publish/headlines.ts`);
  }
  const highest = others.at(-1) ?? lowest;
  return highest === lowest ? lowest : lowest.replace(/×.*/, ` to ${highest}`);
}

/** The headings, and a line for each headline. */
export function headlineCells(rows: readonly Row[]): string[][] {
  return [
    ['Work', 'Baseline', 'Ratio'],
    ...HEADLINES.map((headline) => [headline.title, headline.baseline, rangeOf(headline, rows)]),
  ];
}
