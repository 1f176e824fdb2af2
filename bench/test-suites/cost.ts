/** Measures all processes of a test run: the runner, its workers and the database. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { promisify } from 'node:util';
import type { ServerProject } from '../../release/servers/packed.ts';
import { processTree } from '../../site/process-tree.ts';
import { writeFolder, type Suite } from './project.ts';

const SAMPLE_MS = 500;
const TICKS_PER_SECOND = 100;

export interface Cost {
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** The highest sample. What the processes share counts once. */
  readonly peakMiB: number;
  /** The last resident size of the pool of `backtab/test`, if there was one. */
  readonly poolMiB: number;
  readonly printed: string;
}

/** Empty if the process has ended. */
function read(pid: number, name: string): string {
  const path = `/proc/${pid}/${name}`;
  try {
    return name === 'cwd' ? readlinkSync(path) : readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);

/** The user and system time of a process, and those of its ended children. */
const ticksOf = (pid: number): number[] =>
  read(pid, 'stat').replace(/.*\) /, '').split(' ').slice(11, 15).map(Number);

const sizeOf = (pid: number, file: string, field: string): number =>
  Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(read(pid, file))?.[1] ?? 0) / 1024;

/** A pool is detached from its runner. */
const poolsIn = (cwd: string): number[] =>
  readdirSync('/proc')
    .map(Number)
    .filter((pid) => read(pid, 'cwd') === cwd && read(pid, 'cmdline').includes('test-pool'));

/** Runs a suite. @param server - The process of a database that is running already. */
export async function costOf(project: ServerProject, suite: Suite, server?: number): Promise<Cost> {
  const cwd = writeFolder(project, suite.files);
  const treeOf = (pid?: number): number[] => (pid === undefined ? [] : processTree(pid));
  const ticks = (): number =>
    sum([...ticksOf(process.pid).slice(2), ...treeOf(server).flatMap(ticksOf)]);
  const [program = '', ...args] = suite.command;
  const [ticksBefore, startMs] = [ticks(), performance.now()];
  const running = promisify(execFile)(program, args, {
    cwd,
    env: { ...process.env, NO_COLOR: '1' },
  });
  let [peakMiB, poolMiB, poolTicks] = [0, 0, 0];
  const sample = (): void => {
    const pools = poolsIn(cwd);
    poolTicks = Math.max(poolTicks, sum(pools.flatMap(ticksOf)));
    poolMiB = sum(pools.map((pid) => sizeOf(pid, 'status', 'VmRSS'))) || poolMiB;
    const all = new Set([...pools, ...treeOf(running.child.pid), ...treeOf(server)]);
    peakMiB = Math.max(peakMiB, sum(Array.from(all, (pid) => sizeOf(pid, 'smaps_rollup', 'Pss'))));
  };
  const timer = setInterval(sample, SAMPLE_MS);
  const { stdout: printed } = await running.finally(() => clearInterval(timer));
  const seconds = (performance.now() - startMs) / 1000;
  sample();
  assert.match(printed, suite.success);
  const cpuSeconds = (ticks() - ticksBefore + poolTicks) / TICKS_PER_SECOND;
  return { seconds, cpuSeconds, peakMiB, poolMiB, printed };
}
