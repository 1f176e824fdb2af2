/** `make bench-page`: copies the results of `make bench` to bench/results, and writes them into the docs. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pageSuites } from '../suites.ts';
import { latestResults, publishedResults, readResults, writeResults } from '../support/results.ts';
import { PAGES, readPublished, withResults } from './blocks.ts';

for (const suite of Object.keys(pageSuites)) {
  const latest = readResults(latestResults(suite));
  if (latest === undefined) console.error(`${suite}: no new results, so the earlier ones stay`);
  else writeResults(publishedResults(suite), latest);
}

const results = readPublished();
for (const [suite, { isBusy }] of results) {
  if (isBusy) console.error(`${suite}: the machine was busy, so the page calls it provisional`);
}
for (const page of PAGES) {
  const file = join(import.meta.dirname, '../..', page);
  writeFileSync(file, withResults(readFileSync(file, 'utf8'), results));
}
