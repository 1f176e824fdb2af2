/**
 * Runs the measurements: `node bench/main.ts [all | SUITE…]`, by default the suites of the performance
 * page. Each suite has a process of its own, so that one that fails does not affect the others.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isLong, isSet } from '../tests/support/settings.ts';
import { otherSuites, pageSuites } from './suites.ts';
import { buildTargets, make } from './support/build.ts';
import { cellsOf } from './support/format.ts';
import { output, table } from './support/report.ts';
import {
  isMachineBusy,
  latestResults,
  presentConditions,
  writeResults,
} from './support/results.ts';
import { reportedRows, type Row } from './support/rows.ts';

const suites = { ...pageSuites, ...otherSuites };

/** These change what the suites measure, so the results are not those of the page. */
const VARIATIONS = ['LONG', 'TEST_BROWSER', 'PARTS', 'SERVERS', 'ROUNDS'];

/** @returns whether the suite succeeded */
async function run(name: string): Promise<boolean> {
  console.log(`== ${name}`);
  const isForPage = name in pageSuites && !VARIATIONS.some((each) => isSet(`BACKTAB_${each}`));
  if (isForPage) rmSync(latestResults(name), { force: true });
  const wasBusy = await isMachineBusy();
  mkdirSync(output, { recursive: true });
  writeFileSync(reportedRows, '');
  const start = performance.now();
  const script = join(import.meta.dirname, suites[name] ?? '');
  const { status } = spawnSync(process.execPath, [script], { stdio: 'inherit' });
  const lines = readFileSync(reportedRows, 'utf8').split('\n').filter(Boolean);
  // cast: `report` has written the lines.
  const rows = lines.map((line) => JSON.parse(line) as Row);
  if (rows.length > 0) console.log(table(cellsOf(rows)));
  const seconds = ((performance.now() - start) / 1000).toFixed(0);
  console.log(`== ${name} ${status === 0 ? 'took' : 'failed after'} ${seconds} s\n`);
  if (status === 0 && isForPage) {
    // A moment's work, such as the end of the last suite's browser, does not count.
    const isBusy = wasBusy && (await isMachineBusy());
    writeResults(latestResults(name), { ...presentConditions(), isBusy, rows });
  }
  return status === 0;
}

let wanted = process.argv.slice(2);
if (wanted.includes('all')) {
  wanted = Object.keys(suites);
  process.env['BACKTAB_LONG'] = '1';
}
if (wanted.length === 0) wanted = Object.keys(pageSuites);
const unknown = wanted.filter((name) => !Object.hasOwn(suites, name));
if (unknown.length > 0) {
  console.error(
    `unknown suite ${unknown.join(', ')}; suites: all ${Object.keys(suites).join(' ')}`,
  );
  process.exit(2);
}
if (isLong() || wanted.some((name) => name in otherSuites)) {
  make('setup-tests', 'build');
  buildTargets('wasm', 'benchmarks');
}
const failed: string[] = [];
for (const name of wanted) if (!(await run(name))) failed.push(name);
if (failed.length > 0) {
  console.error(`To repeat what failed: make bench SUITE='${failed.join(' ')}'`);
  process.exitCode = 1;
}
