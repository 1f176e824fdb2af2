/** The parts of the docs that are generated from the results in bench/results. */
import { pageSuites } from '../suites.ts';
import { cellsOf } from '../support/format.ts';
import { publishedResults, readResults, type SuiteResults } from '../support/results.ts';
import type { Row } from '../support/rows.ts';
import { headlineCells } from './headlines.ts';
import { markdownTable, withBlocks, withoutRepeats } from './markdown.ts';

/** The files that have such blocks, from the root. */
export const PAGES = ['docs/reference/performance.md', 'README.md'] as const;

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

/** A table of results. If all ran in the same place, its first heading says where. */
function tableOf(rows: readonly Row[]): string {
  const lines = withoutRepeats(cellsOf(rows));
  const [place, ...others] = new Set(rows.map(({ where }) => where));
  if (others.length > 0) return markdownTable(lines);
  const [headings = [], ...results] = lines.map((cells) => cells.toSpliced(1, 1));
  return markdownTable([headings.with(0, `Work in ${place}`), ...results]);
}

/** The ratio of each work's times at the two sizes in each place, for the works that exceed 2 somewhere. */
function growthTable(rows: readonly Row[]): string {
  const places = [...new Set(rows.map(({ where }) => where))];
  const works = Map.groupBy(rows, ({ what }) => what);
  const lines = Array.from(works).flatMap(([what, results]) => {
    const ratios = places.map((place) => {
      const row = results.find(({ where }) => where === place);
      return row?.baseline === undefined ? '–' : (row.value / row.baseline.value).toFixed(1);
    });
    const small = results[0]?.baseline?.name.split(' ')[0] ?? '';
    return ratios.some((ratio) => Number(ratio) > 2) ? [[what, small, ...ratios]] : [];
  });
  const summary = `Of ${works.size} works, ${works.size - lines.length} have a figure of at most 2 in every place. These are the others:`;
  return `${summary}\n\n${markdownTable([['Work', 'Small size', ...places], ...lines])}`;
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
  if (rows.length === 0) return 'This has not been measured.';
  return name === 'growth' ? growthTable(rows) : tableOf(rows);
}

/** Returns the text of a page with its blocks made anew. */
export function withResults(page: string, results: Results): string {
  return withBlocks(page, (name) => contentsOf(name, results));
}
