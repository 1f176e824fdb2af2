/**
 * The suite `raft`: what consensus costs with logs in memory, beside etcd's Raft library; and how fast
 * a log on a disk becomes durable, beside bare writes to one file of the same disk. On Linux and in
 * tabs. Prints tables and writes build/bench/raft.json.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { root, toolchain } from '../../builder/checkout.ts';
import { inScratch } from '../support/build.ts';
import { browsers, inIsolatedBrowser, runInTab } from '../support/in-browsers.ts';
import { median, output, save, table } from '../support/report.ts';

/** Entries of `size` bytes, `batch` of them proposed or saved at once. */
interface Load {
  readonly batch: number;
  readonly size: number;
}

/** For one entry, from the proposal until all three nodes have applied it. */
interface CoreRow extends Load {
  readonly nanoseconds: number;
  readonly allocations: number;
  readonly allocatedBytes: number;
  readonly copiedBytes: number;
  /** Nanoseconds of etcd's library, which runs on Linux only. */
  readonly etcd: number | undefined;
}

/** Microseconds until the entries, and as many bytes written to one file, are durable. */
interface StorageRow extends Load {
  readonly log: number;
  readonly file: number;
  /**
   * How much faster the log is than the file: the median of neighbouring writes, which says more than
   * the ratio of the medians while the disk changes its mind.
   */
  readonly speed: number;
}

interface Figures {
  readonly core: CoreRow[];
  readonly log: StorageRow[];
}

/** Runs one of the programs and returns what it printed. */
type Run = (program: Program, ...args: string[]) => Promise<string>;
type Program = 'core' | 'storage' | 'etcd';

const native: Record<Program, string> = {
  core: join(root, 'build/native/bench/raft/bench-raft-core'),
  storage: join(root, 'build/native/bench/raft/bench-raft-storage'),
  etcd: join(output, 'raft-etcd'),
};
const rounds = 3;
const coreMilliseconds = 300;
const storageMilliseconds = 2000;

function loads(batches: readonly number[], sizes: readonly number[]): Load[] {
  return sizes.flatMap((size) => batches.map((batch) => ({ batch, size })));
}

function buildEtcd(): void {
  execFileSync(join(root, 'sdk/setup.sh'), ['etcd'], { stdio: 'inherit' });
  execFileSync('go', ['build', '-o', native.etcd, join(import.meta.dirname, 'etcd.go')], {
    env: {
      ...process.env,
      GO111MODULE: 'off',
      GOPATH: [join(toolchain, 'etcd/usr/share/gocode'), '/usr/share/gocode'].join(delimiter),
      GOCACHE: join(output, 'go'),
    },
    stdio: 'inherit',
  });
}

/**
 * What to start programs with so that they need not wait for others: a write is over when the device
 * says so. Only root may do that.
 */
function priority(): string[] {
  return spawnSync('chrt', ['--fifo', '1', 'true']).status === 0 ? ['chrt', '--fifo', '1'] : [];
}

function runNatively(...[program, ...args]: Parameters<Run>): Promise<string> {
  mkdirSync(output, { recursive: true });
  const [command = '', ...rest] = [...priority(), native[program], ...args];
  const run = (cwd: string): string => execFileSync(command, rest, { cwd, encoding: 'utf8' });
  return Promise.resolve(inScratch(output, run));
}

/** The lines of numbers that a program printed. */
function parse(printed: string): number[][] {
  return printed
    .trim()
    .split('\n')
    .map((line) => line.split(' ').map(Number));
}

/** The median of each column. */
function medians(lines: readonly (readonly number[])[]): number[] {
  return (lines[0] ?? []).map((_, column) => median(lines.map((line) => line[column] ?? NaN)));
}

async function measureCore(run: Run, besideEtcd: boolean): Promise<CoreRow[]> {
  const rows: CoreRow[] = [];
  for (const { batch, size } of loads([1, 16, 256], [16, 256, 4096])) {
    const args = [batch, size, coreMilliseconds].map(String);
    let printed = '';
    let printedByEtcd = '';
    for (let round = 0; round < rounds; round++) {
      printed += await run('core', ...args);
      if (besideEtcd) printedByEtcd += await run('etcd', ...args);
    }
    const [nanoseconds = NaN, allocations = NaN, allocatedBytes = NaN, copiedBytes = NaN] = medians(
      parse(printed),
    );
    const [etcd] = besideEtcd ? medians(parse(printedByEtcd)) : [];
    rows.push({ batch, size, nanoseconds, allocations, allocatedBytes, copiedBytes, etcd });
  }
  return rows;
}

async function measureStorage(run: Run): Promise<StorageRow[]> {
  const rows: StorageRow[] = [];
  for (const { batch, size } of loads([1, 8, 64], [256, 4096, 65536])) {
    const printed = await run('storage', ...[batch, size, storageMilliseconds].map(String));
    const pairs = parse(printed);
    const [log = NaN, file = NaN] = medians(pairs);
    const speed = median(pairs.map(([ours = NaN, bare = NaN]) => bare / ours));
    rows.push({ batch, size, log, file, speed });
  }
  return rows;
}

async function measure(place: string, run: Run, besideEtcd = false): Promise<Figures> {
  const core = await measureCore(run, besideEtcd);
  console.log(
    table([
      [
        `${place}: in memory`,
        ...['ns per entry', 'entries/s', 'allocations', 'allocated', 'copied'],
        ...(besideEtcd ? ['etcd: ns', 'ratio'] : []),
      ],
      ...core.map((row) => [
        `${row.batch} × ${row.size} B`,
        row.nanoseconds.toFixed(0),
        (1e9 / row.nanoseconds).toFixed(0),
        row.allocations.toFixed(2),
        `${row.allocatedBytes.toFixed(0)} B`,
        `${row.copiedBytes.toFixed(0)} B`,
        ...(row.etcd === undefined
          ? []
          : [row.etcd.toFixed(0), `${(row.etcd / row.nanoseconds).toFixed(1)}×`]),
      ]),
    ]) + '\n',
  );
  const log = await measureStorage(run);
  const alone = new Map(log.filter(({ batch }) => batch === 1).map((row) => [row.size, row.log]));
  console.log(
    table([
      [`${place}: on the disk`, 'log', 'one file', 'speed', 'MB/s', 'entries/s', 'gain'],
      ...log.map((row) => [
        `${row.batch} × ${row.size} B`,
        `${row.log.toFixed(0)} µs`,
        `${row.file.toFixed(0)} µs`,
        `${(100 * row.speed).toFixed(0)} %`,
        ((row.batch * row.size) / row.log).toFixed(1),
        ((1e6 * row.batch) / row.log).toFixed(0),
        `${((row.batch * (alone.get(row.size) ?? NaN)) / row.log).toFixed(1)}×`,
      ]),
    ]) + '\n',
  );
  return { core, log };
}

buildEtcd();
const figures: Record<string, Figures> = { linux: await measure('Linux', runNatively, true) };
for (const name of browsers) {
  figures[name] = await inIsolatedBrowser(name, (browser) => {
    const run: Run = (program, ...args) =>
      runInTab(browser, {
        program: `/build/wasm/bench/raft/bench-raft-${program}.wasm`,
        args,
        disk: 'raft',
      });
    return measure(name, run);
  });
}
save('raft', figures);
