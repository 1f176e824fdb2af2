/** Keeps the memory of a search bounded, in Node.js. */
import { memoryLimit } from './memory-limit.ts';

const MIB = 2 ** 20;

/** What a collection should free. Less would cost time, and more would cost memory. */
const GARBAGE = 64 * MIB;

/** A job gets this many times the memory of one run, and a constant for its thread. */
const perJob = { runs: 4, bytes: 200 * MIB };

/** With this much for each node of each job, no run is measured first. It is all that a process can address. */
const AMPLE = 4096 * MIB;

type Collector = (options?: { type: 'minor' }) => void;

/** What this thread knows of its garbage. */
const thread: {
  /** The least resident memory of the process, and the least bytes in buffers, since the last collection. */
  readonly least: { rss: number; arrayBuffers: number };
  /** How far the resident memory may rise. */
  headroom: number;
  collector?: Collector;
} = { least: { rss: Infinity, arrayBuffers: Infinity }, headroom: GARBAGE };

/**
 * Frees the memories and disks of ended programs, if they have become large. Only a garbage collection does
 * that, and V8 does not know how much of a WebAssembly memory is resident.
 */
export function freeEndedPrograms(): void {
  if (typeof process !== 'object' || !('getBuiltinModule' in process)) return;
  const { least } = thread;
  const { rss, arrayBuffers } = process.memoryUsage();
  least.rss = Math.min(least.rss, rss);
  least.arrayBuffers = Math.min(least.arrayBuffers, arrayBuffers);
  const hasRisen = rss - least.rss >= thread.headroom;
  // The pages of disks are counted by themselves, since freeing them seldom lowers the resident memory.
  if (!hasRisen && arrayBuffers - least.arrayBuffers < GARBAGE) return;
  const freed = Math.max(rss - collect(), arrayBuffers - least.arrayBuffers);
  // The growth of other threads counts too, and a collection here does nothing against that.
  const factor = hasRisen && freed < GARBAGE / 2 ? 2 : 1 / 2;
  thread.headroom = Math.max(GARBAGE, thread.headroom * factor);
}

/** Collects this thread's garbage. Returns the bytes that the process then has in memory. */
export function collect(): number {
  const collector = (thread.collector ??= exposeCollector());
  collector();
  // Another thread frees the memories, and the next collection waits for it.
  collector({ type: 'minor' });
  const { rss, arrayBuffers } = process.memoryUsage();
  Object.assign(thread.least, { rss, arrayBuffers });
  return rss;
}

function exposeCollector(): Collector {
  process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc');
  // cast: the flag gives each new context this function.
  return process.getBuiltinModule('node:vm').runInNewContext('gc') as Collector;
}

/**
 * How many jobs the machine has cores and memory for, or its cgroups.
 *
 * @param most - the number that the search could use
 * @param nodes - the number of those in each run
 * @param probe - makes one run, and resolves to the process's resident bytes before any run
 */
export async function fittingJobs(
  most: number,
  nodes: number,
  probe: () => Promise<number>,
): Promise<number> {
  const os = process.getBuiltinModule('node:os');
  const cores = Math.min(most, os.availableParallelism());
  // Other systems do not count their caches as free.
  const free = process.platform === 'linux' ? os.freemem() + process.memoryUsage.rss() : Infinity;
  const bytes = Math.min(free, memoryLimit());
  if (cores === 1 || bytes >= cores * nodes * AMPLE) return cores;
  const peak = (): number => 1024 * process.resourceUsage().maxRSS;
  const earlierPeak = peak();
  const before = await probe();
  const run = (peak() > earlierPeak ? peak() : process.memoryUsage.rss()) - before;
  const fitting = Math.floor((bytes - before) / (perJob.runs * Math.max(0, run) + perJob.bytes));
  return Math.max(1, Math.min(cores, fitting));
}
