/**
 * The generated parts of the docs. Each stands between the lines `<!-- generated: NAME -->` and
 * `<!-- end -->`, and is made from the results in bench/results.
 */
import { pageSuites } from '../suites.ts';
import { cellsOf } from '../support/format.ts';
import { publishedResults, readResults, type SuiteResults } from '../support/results.ts';
import type { Row } from '../support/rows.ts';
import { headlineCells } from './headlines.ts';

/** The files that have such blocks, from the root. */
export const PAGES = ['docs/reference/performance.md', 'README.md'] as const;

/** Matches a block. Its groups are the first line, the name and the last line. */
export const BLOCK = /(^<!-- generated: (\S+) -->\n).*?(^<!-- end -->$)/gms;

/** By suite. */
export type Results = ReadonlyMap<string, SuiteResults>;

export function readPublished(): Results {
  return new Map(
    Object.keys(pageSuites).flatMap((suite) => {
      const results = readResults(publishedResults(suite));
      return results === undefined ? [] : [[suite, results] as const];
    }),
  );
}

export function rowsOf(results: Results): Row[] {
  return [...results.values()].flatMap(({ rows }) => rows);
}

function markdownTable([headings = [], ...lines]: readonly string[][]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(headings), `|${'---|'.repeat(headings.length)}`, ...lines.map(line)].join('\n');
}

/** Names each work only in the first of its consecutive lines. */
function grouped(lines: readonly string[][]): string[][] {
  return lines.map((cells, index) =>
    cells[0] === lines[index - 1]?.[0] ? cells.with(0, '') : cells,
  );
}

const list = (items: readonly string[]): string => new Intl.ListFormat('en-GB').format(items);

/** Says where and when the figures were measured, with a paragraph for each set of conditions. */
function conditions(results: Results): string {
  const groups = Map.groupBy(results, ([, { day, machine, software, isBusy }]) => {
    const load = isBusy
      ? '**Other work was running, so these figures are provisional.**'
      : 'No other work was running.';
    return `measured on ${day}, on ${machine}, with ${list(software)}. ${load}`;
  });
  return Array.from(groups, ([sentence, members]) => {
    if (groups.size === 1) return `All figures were ${sentence}`;
    return `The figures of ${list(members.map(([suite]) => `\`${suite}\``))} were ${sentence}`;
  }).join('\n\n');
}

function contentsOf(name: string, results: Results): string {
  if (name === 'conditions') return conditions(results);
  if (name === 'headlines') {
    const isBusy = [...results.values()].some((suite) => suite.isBusy);
    const warning = '\n\nThe machine had other work, so these figures are provisional.';
    return markdownTable(headlineCells(rowsOf(results))) + (isBusy ? warning : '');
  }
  const rows = rowsOf(results).filter(({ table }) => table === name);
  return rows.length === 0 ? 'This has not been measured.' : markdownTable(grouped(cellsOf(rows)));
}

/** Returns the text of a page with its blocks made anew. */
export function withResults(page: string, results: Results): string {
  return page.replaceAll(
    BLOCK,
    (_, first: string, name: string, last: string) =>
      `${first}\n${contentsOf(name, results)}\n\n${last}`,
  );
}
