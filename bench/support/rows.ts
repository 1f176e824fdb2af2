/** The form in which a suite reports the rows of docs/reference/performance.md. */
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { output } from './report.ts';

/** The tables of the page. */
export type Table =
  | 'test-suites'
  | 'databases-in-tests'
  | 'mariadb'
  | 'servers'
  | 'large-data'
  | 'compute'
  | 'emscripten'
  | 'vectorizer'
  | 'edits'
  | 'python'
  | 'applications'
  | 'files'
  | 'network'
  | 'growth'
  | 'start'
  | 'interfaces'
  | 'processes'
  | 'simulator'
  | 'raft'
  | 'raft-snapshots';

/** A time, a size, or a rate such as `requests/s` and `MB/s`. */
export type Unit =
  | `${'' | 'CPU '}${'ns' | 'µs' | 'ms' | 's'}`
  | 'kB'
  | 'MiB'
  | 'MB'
  | `${string}/s`;

/** One result. */
export interface Row {
  readonly table: Table;
  /** The work, in Markdown: "Redis `SET`, 50 clients". It does not say where anything ran. */
  readonly what: string;
  /** Where the program ran: "Node.js", "Chromium", "Firefox" or "Linux". */
  readonly where: string;
  /** Where its client ran, if it has one: "another tab", "Linux, through a published port". */
  readonly client?: string;
  readonly unit: Unit;
  /** Not rounded. */
  readonly value: number;
  /**
   * The same work in the same run and unit, on "Linux", "PGlite" or the like. Rows that share `what` and
   * the baseline's name must share its value, so measure it once for all of them.
   */
  readonly baseline?: { readonly name: string; readonly value: number };
}

/** The rows of the running suite, one line of JSON each. bench/main.ts collects them. */
export const reportedRows = join(output, 'rows.jsonl');

/**
 * Reports rows, in the order in which their table shows them.
 *
 * @throws Error when a figure is not a positive number, which means that its measurement failed
 */
export function report(...rows: readonly Row[]): void {
  mkdirSync(output, { recursive: true });
  for (const row of rows) {
    const figures = [row.value, row.baseline?.value ?? 1];
    if (!figures.every((figure) => figure > 0 && Number.isFinite(figure))) {
      throw new Error(`no figure for '${row.what}' in ${row.where}: ${figures.join(', ')}`);
    }
    appendFileSync(reportedRows, `${JSON.stringify(row)}\n`);
  }
}
