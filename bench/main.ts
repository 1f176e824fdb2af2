/**
 * Runs the measurements: `node bench/main.ts [all | SUITE…]`, by default the suites of the performance
 * page. Each suite has a process of its own, so that one that fails does not affect the others.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { isLong } from '../tests/support/settings.ts';
import { otherSuites, pageSuites } from './suites.ts';
import { buildTargets, make } from './support/build.ts';
import { cellsOf } from './support/format.ts';
import { output, table } from './support/report.ts';
import { reportedRows, type Row } from './support/rows.ts';

const suites = { ...pageSuites, ...otherSuites };

/** @returns whether the suite succeeded */
function run(name: string): boolean {
  console.log(`== ${name}`);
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
const failed = wanted.filter((name) => !run(name));
if (failed.length > 0) {
  console.error(`To repeat what failed: make bench SUITE='${failed.join(' ')}'`);
  process.exitCode = 1;
}
