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
    title: 'Files: append and `fsync`',
    what: /^Append/,
    baseline: 'A bare IndexedDB commit',
  },
  {
    title: 'Sockets: a TCP round trip between tabs',
    what: /^TCP round trip/,
    baseline: 'A bare `BroadcastChannel`',
  },
  { title: 'Computation: Lua, SQLite and zlib', what: /^(Lua|SQLite|zlib)/, baseline: 'Linux' },
  {
    title: 'PostgreSQL: suites of 30 or 300 tests',
    what: /300 tests, a database each|30 tests|never reset/,
    baseline: 'Linux',
    unit: 's',
  },
  { title: 'PostgreSQL: `pgbench`', what: /^`pgbench`/, baseline: 'Linux' },
  { title: 'Redis: `SET` from 50 clients', what: /^Redis/, baseline: 'Linux' },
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
