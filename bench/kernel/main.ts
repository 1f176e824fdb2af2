/**
 * The suite `kernel`: system calls that do not wait, in a tab and on Linux. Prints a table for each
 * browser and writes build/bench/kernel.json.
 *
 * With BASELINE set to the folder of another checkout that is built, that one compiles the same
 * programs and runs them with its own shim, in turn with this one. The calls on files and threads of the suites `disk` and `threads` are then
 * measured, too.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { browserNames } from '../../cli/src/browsers.ts';
import { Pages } from '../../tests/e2e/support/pages.ts';
import { PACKAGE, run } from '../../tests/e2e/support/spawned.ts';
import { median, output, save, table } from '../support/report.ts';

const root = join(import.meta.dirname, '../..');
const directory = join(output, 'kernel');
const rounds = 3;

const baseline = process.env['BASELINE'];
const checkouts = { backtab: root, ...(baseline === undefined ? {} : { baseline }) };

/** Sources in bench/, without `.cc`, and the arguments of each of their runs. */
const programs: Record<string, string[][]> = {
  'kernel/calls': [[]],
  ...(baseline === undefined
    ? {}
    : { 'disk/files': [['calls']], 'threads/threads': [['switch'], ['create'], ['lock']] }),
};

const built = (source: string, side: string): string => `${source.replace('/', '-')}.${side}`;

function buildPrograms(): void {
  mkdirSync(directory, { recursive: true });
  if (baseline !== undefined) {
    cpSync(join(baseline, 'shim/dist'), join(directory, 'baseline'), { recursive: true });
  }
  for (const source of Object.keys(programs)) {
    const flags = ['-std=c++20', '-O2', '-Wall', '-Wextra', '-Werror'];
    flags.push(join(root, 'bench', `${source}.cc`), '-o');
    execFileSync('c++', [...flags, join(directory, built(source, 'linux'))]);
    for (const [side, checkout] of Object.entries(checkouts)) {
      const result = join(directory, `${built(source, side)}.wasm`);
      execFileSync(join(checkout, 'backtab'), ['c++', ...flags, result]);
    }
  }
}

/** Runs a program on Linux, on a file system in memory. */
function runNatively(source: string, args: string[]): string {
  const cwd = mkdtempSync('/dev/shm/backtab-bench-');
  try {
    return execFileSync(join(directory, built(source, 'linux')), args, { cwd, encoding: 'utf8' });
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

async function runInTab(pages: Pages, source: string, side: string, args: string[]) {
  const page = await pages.open();
  const program = `/build/bench/kernel/${built(source, side)}.wasm`;
  const shim = side === 'baseline' ? '/build/bench/kernel/baseline/index.js' : PACKAGE;
  const options = { program, args, disk: crypto.randomUUID() };
  const { status, stdout, message } = await run(page, options, shim);
  await page.close();
  // An earlier release may have lower limits, and so lack the last rows.
  if (status !== 0 && side !== 'baseline') throw new Error(`${source}: ${message}`);
  return stdout;
}

/** Nanoseconds, by row and side. */
type Times = Map<string, Map<string, number[]>>;

/** Adds lines of `NAME NANOSECONDS`. A line without a name is named by the program's arguments. */
function record(times: Times, side: string, args: string[], printed: string): void {
  for (const line of printed.split('\n').filter(Boolean)) {
    const [nanoseconds, name = args.join(' ')] = line.split(' ').reverse();
    const row = times.get(name) ?? new Map<string, number[]>();
    times.set(name, row.set(side, [...(row.get(side) ?? []), Number(nanoseconds)]));
  }
}

async function measureIn(pages: Pages): Promise<Times> {
  const times: Times = new Map();
  for (const [source, runs] of Object.entries(programs)) {
    for (const args of runs) {
      record(times, 'linux', args, runNatively(source, args));
      // In turn, so that whatever else the machine does affects both alike.
      for (let round = 0; round < rounds; round++) {
        for (const side of Object.keys(checkouts)) {
          record(times, side, args, await runInTab(pages, source, side, args));
        }
      }
    }
  }
  return times;
}

buildPrograms();
const sides = ['linux', ...Object.keys(checkouts)];
const figures: Record<string, { what: string; nanoseconds: number[] }[]> = {};
for (const browser of browserNames) {
  const pages = await Pages.start(browser);
  const times = await measureIn(pages).finally(() => pages.stop());
  const rows = Array.from(times, ([what, row]) => ({
    what,
    nanoseconds: sides.map((side) => median(row.get(side) ?? [NaN])),
  }));
  figures[browser] = rows;
  console.log(
    `${table([
      [`${browser}: ns`, ...sides, `backtab ÷ ${baseline === undefined ? 'linux' : 'baseline'}`],
      ...rows.map(({ what, nanoseconds }) => {
        const [linux = NaN, own = NaN, other = linux] = nanoseconds;
        return [what, ...nanoseconds.map((time) => time.toFixed(0)), (own / other).toFixed(2)];
      }),
    ])}\n`,
  );
}
save('kernel', { sides, figures });
