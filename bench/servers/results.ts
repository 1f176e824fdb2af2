/** The figures of the suite `servers`. */
import type { Writes } from '../cluster/load.ts';
import { median, percentile, table } from '../support/report.ts';

/** How long one measurement takes, and how often it is made. */
export const milliseconds = 1000;
export const rounds = 3;

export const LINUX = 'Linux';

/** Measures one way to a server, with so many clients. */
export type Path = (clients: number) => Promise<Writes>;

/** @param times - of each request, in microseconds */
export function figuresOf(times: readonly number[], seconds: number): Writes {
  return { perSecond: times.length / seconds, median: median(times), p99: percentile(times, 0.99) };
}

export interface Row extends Writes {
  readonly load: string;
  readonly path: string;
  /** Of the rate to that of the first path in the same rounds. */
  readonly ratio: number;
}

/** Measures the paths in turns, after a round in which the engine optimizes the code. */
export async function compare(
  server: string,
  counts: readonly number[],
  paths: Readonly<Record<string, Path>>,
): Promise<Row[]> {
  const rows: Row[] = [];
  const [baseline = ''] = Object.keys(paths);
  for (const measure of Object.values(paths)) await measure(Math.max(...counts));
  for (const clients of counts) {
    const runs = new Map<string, Writes[]>(Object.keys(paths).map((path) => [path, []]));
    for (let round = 0; round < rounds; round++) {
      for (const [path, measure] of Object.entries(paths)) {
        const run = await measure(clients);
        runs.get(path)?.push(run);
        console.error(`${server}, ${clients}, ${path}: ${run.perSecond.toFixed(0)}`);
      }
    }
    const middle = (path: string, key: keyof Writes): number =>
      median(runs.get(path)?.map((run) => run[key]) ?? []);
    for (const path of runs.keys()) {
      rows.push({
        load: `${server}, ${clients} ${clients === 1 ? 'client' : 'clients'}`,
        path,
        perSecond: middle(path, 'perSecond'),
        median: middle(path, 'median'),
        p99: middle(path, 'p99'),
        ratio: middle(path, 'perSecond') / middle(baseline, 'perSecond'),
      });
    }
  }
  return rows;
}

export function print(browser: string, rows: readonly Row[]): void {
  const lines = rows.map(({ load, path, perSecond, median: p50, p99, ratio }) => [
    ...[load, path, perSecond.toFixed(0), ratio.toFixed(2)],
    ...[p50.toFixed(0), p99.toFixed(0)],
  ]);
  console.log(`${table([[browser, '', 'per s', 'ratio', 'p50, µs', 'p99, µs'], ...lines])}\n`);
}
