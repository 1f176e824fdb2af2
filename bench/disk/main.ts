/**
 * The suite `disk`: one C++ program on a disk in a tab, beside what it could cost at best: the same
 * program on Linux for calls that stay in memory, IndexedDB alone for what has to last. Prints a
 * table for each browser and writes build/bench/disk.json.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { browserNames, type BrowserName } from '../../cli/src/browsers.ts';
import type * as backtab from '../../shim/src/index.ts';
import { KillableBrowser } from '../../tests/support/killable-browser.ts';
import { settleLog } from '../../tests/support/settled-log.ts';
import { askWorker, runInTab } from '../support/in-browsers.ts';
import { median, output, percentile, save, table } from '../support/report.ts';
import type { BareRequest } from './bare.ts';
import { buildPeers, measurePeers, type PeerRow } from './peers/main.ts';

/** One row: what the disk takes and what its yardstick takes, in the same unit. */
interface Row {
  readonly what: string;
  readonly unit: 'ns' | 'µs' | 'ms';
  readonly disk: number;
  /** Absent for what is measured against the clock alone. */
  readonly yardstick?: number;
}

const root = join(import.meta.dirname, '../..');
const directory = join(output, 'disk');
const program = '/build/bench/disk/files.wasm';
const bareWorker = '/build/bench/disk/bare.js';

const rounds = 3;
/** How long commits are timed in each round. */
const commitMilliseconds = 1500;
const mebibytes = 64;
/** The disk's own record size, and candidates for the best one, which differs between browsers. */
const recordSizes = [16 << 10, 256 << 10, 1 << 20];
const fileCount = 10_000;
const starts = 8;

async function buildFiles(): Promise<void> {
  mkdirSync(directory, { recursive: true });
  const source = join(import.meta.dirname, 'files.cc');
  const flags = ['-std=c++20', '-O2', '-Wall', '-Wextra', '-Werror', source, '-o'];
  execFileSync('c++', [...flags, join(directory, 'files')]);
  execFileSync(join(root, 'backtab'), ['c++', ...flags, join(directory, 'files.wasm')]);
  await build({
    entryPoints: [join(import.meta.dirname, 'bare.ts')],
    bundle: true,
    format: 'esm',
    outdir: directory,
  });
}

/** Runs the program on Linux, on a file system in memory: the strictest yardstick there is. */
function runNatively(...args: string[]): string {
  const scratch = mkdtempSync('/dev/shm/backtab-bench-');
  try {
    return execFileSync(join(directory, 'files'), args, { cwd: scratch, encoding: 'utf8' });
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

/** Runs the program in a tab of its own. */
function runFiles(browser: KillableBrowser, disk: string, ...args: string[]): Promise<string> {
  return runInTab(browser, { program, args, disk });
}

/** The same with a log for what has to last, as if that had been there for long. */
async function runLogged(
  browser: KillableBrowser,
  disk: string,
  ...args: string[]
): Promise<string> {
  const page = await browser.open();
  await settleLog(page, disk);
  await page.close();
  return runInTab(browser, { program, args, disk, storage: 'opfs' });
}

async function askBare(browser: KillableBrowser, request: BareRequest): Promise<number[]> {
  const page = await browser.open();
  try {
    return await askWorker<number[]>(page, bareWorker, request);
  } finally {
    await page.close();
  }
}

function numbers(lines: string): number[] {
  return lines.trim().split('\n').map(Number);
}

async function measureCalls(browser: KillableBrowser): Promise<Row[]> {
  const times = new Map<string, { disk: number[]; yardstick: number[] }>();
  for (let round = 0; round < rounds; round++) {
    const outputs = {
      disk: await runFiles(browser, `calls-${round}`, 'calls'),
      yardstick: runNatively('calls'),
    };
    for (const side of ['disk', 'yardstick'] as const) {
      for (const line of outputs[side].trim().split('\n')) {
        const [name = '', nanoseconds] = line.split(' ');
        const row = times.get(name) ?? { disk: [], yardstick: [] };
        times.set(name, row);
        row[side].push(Number(nanoseconds));
      }
    }
  }
  return Array.from(times, ([what, { disk, yardstick }]) => ({
    what,
    unit: 'ns',
    disk: median(disk),
    yardstick: median(yardstick),
  }));
}

/** Durable writes of `size` bytes by so many nodes at once, against bare commits by as many workers. */
async function measureCommits(
  browser: KillableBrowser,
  mode: 'appends' | 'updates',
  size: number,
  owners: number,
  run = runFiles,
): Promise<Row[]> {
  const disk: number[] = [];
  const yardstick: number[] = [];
  const names = Array.from({ length: owners }, (_, i) => `commits-${i}`);
  for (let round = 0; round < rounds; round++) {
    const bare = names.map((database) =>
      askBare(browser, { measure: 'commits', database, size, milliseconds: commitMilliseconds }),
    );
    for (const latencies of await Promise.all(bare)) yardstick.push(...latencies);
    const nodes = names.map((name) =>
      run(browser, name, mode, String(size), String(commitMilliseconds)),
    );
    for (const lines of await Promise.all(nodes)) disk.push(...numbers(lines));
  }
  const what = `${mode === 'appends' ? 'append' : 'update'} ${size} B + fsync${owners === 1 ? '' : `, ${owners} nodes at once`}${run === runLogged ? ', opfs' : ''}`;
  return [0.5, 0.99].map((part) => ({
    what: `${what}, ${part === 0.5 ? 'median' : 'p99'}`,
    unit: 'µs',
    disk: percentile(disk, part),
    yardstick: percentile(yardstick, part),
  }));
}

/**
 * A large file, written and then read by another node, against IndexedDB alone: at its best record
 * size, and in records like the disk's. The best times count, of as many attempts on each side.
 */
async function measureBulk(browser: KillableBrowser): Promise<Row[]> {
  const bytes = mebibytes << 20;
  const times = {
    write: { disk: [] as number[], bare: [] as number[] },
    read: { disk: [] as number[], bare: [] as number[] },
  };
  for (const recordSize of recordSizes) {
    const name = `bulk-${recordSize}`;
    for (const measure of ['write', 'read'] as const) {
      const { disk, bare } = times[measure];
      bare.push(...(await askBare(browser, { measure, database: name, recordSize, bytes })));
      const args = measure === 'write' ? ['write', String(mebibytes)] : ['read'];
      disk.push(...numbers(await runFiles(browser, name, ...args)));
    }
  }
  return (['write', 'read'] as const).flatMap((measure): Row[] => {
    const what =
      measure === 'write' ? `write ${mebibytes} MiB + fsync` : `read ${mebibytes} MiB, cold`;
    const disk = Math.min(...times[measure].disk);
    const [sameRecords = NaN] = times[measure].bare;
    return [
      { what, unit: 'ms', disk, yardstick: Math.min(...times[measure].bare) },
      { what: `${what}, same records`, unit: 'ms', disk, yardstick: sameRecords },
    ];
  });
}

/** From `spawn()` to the program's main(), on an empty disk, one of many files, and one in use. */
async function measureStarts(browser: KillableBrowser): Promise<Row[]> {
  await runFiles(browser, 'many-files', 'fill', String(fileCount));
  await runFiles(browser, 'journal', 'appends', '1000', String(commitMilliseconds));
  const rows: Row[] = [];
  for (const [disk, what] of [
    ['empty', 'an empty disk'],
    ['many-files', `a disk with ${fileCount} files`],
    ['journal', 'a disk with a full journal'],
  ] as const) {
    const page = await browser.open();
    const times = await page.evaluate(
      async (url, options, count) => {
        // cast: the package that the page serves is the one whose types are imported above.
        const { spawn } = (await import(url)) as typeof backtab;
        const measured: number[] = [];
        for (let i = 0; i < count; i++) {
          const before = performance.now();
          const node = spawn(options);
          await node.started;
          measured.push(performance.now() - before);
          await node.exited;
        }
        return measured;
      },
      '/shim/dist/index.js',
      { program, args: ['start'], disk },
      starts,
    );
    await page.close();
    rows.push({ what: `start to main(), ${what}`, unit: 'ms', disk: median(times) });
  }
  return rows;
}

/** Measures on a profile of its own, so that what one leaves behind does not slow the next down. */
async function inBrowser<T>(
  name: BrowserName,
  measure: (browser: KillableBrowser) => Promise<T>,
): Promise<T> {
  const browser = await KillableBrowser.start(name, { isolated: true });
  try {
    return await measure(browser);
  } finally {
    await browser.stop();
  }
}

await buildFiles();
await buildPeers(directory);
const figures: Partial<Record<BrowserName, { rows: Row[]; peers: PeerRow[] }>> = {};
for (const name of browserNames) {
  const rows = [
    ...(await inBrowser(name, measureCalls)),
    ...(await inBrowser(name, (browser) => measureCommits(browser, 'appends', 100, 1))),
    ...(await inBrowser(name, (browser) => measureCommits(browser, 'updates', 4096, 1))),
    ...(await inBrowser(name, (browser) => measureCommits(browser, 'appends', 100, 2))),
    ...(await inBrowser(name, (browser) => measureCommits(browser, 'appends', 100, 1, runLogged))),
    ...(await inBrowser(name, (browser) => measureCommits(browser, 'updates', 4096, 1, runLogged))),
    ...(await inBrowser(name, measureBulk)),
    ...(await inBrowser(name, measureStarts)),
  ];
  console.log(
    table([
      [name, 'disk', 'yardstick', 'ratio'],
      ...rows.map(({ what, unit, disk, yardstick }) => [
        what,
        `${disk.toFixed(0)} ${unit}`,
        yardstick === undefined ? '' : `${yardstick.toFixed(0)} ${unit}`,
        yardstick === undefined ? '' : `${(disk / yardstick).toFixed(2)}×`,
      ]),
    ]) + '\n',
  );
  const peers = await inBrowser(name, (browser) =>
    measurePeers(browser, (...args) => runFiles(browser, 'peers', ...args)),
  );
  figures[name] = { rows, peers };
  const cell = (value: number | string): string =>
    typeof value === 'string' ? value : value.toFixed(value < 10 ? 2 : 0);
  console.log(
    table([
      [`${name}: µs`, 'disk', 'ZenFS', 'jco in memory', 'jco on OPFS'],
      ...peers.map(({ what, disk, zenfs, shimInMemory, shimInOpfs }) => [
        what,
        ...[disk, zenfs, shimInMemory, shimInOpfs].map(cell),
      ]),
    ]) + '\n',
  );
}
save('disk', figures);
