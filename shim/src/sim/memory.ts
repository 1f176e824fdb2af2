/** Keeps the memory of a search bounded, in Node.js. */

const MIB = 2 ** 20;

/** What a collection should free. Less would cost time, and more would cost memory. */
const GARBAGE = 64 * MIB;

/** A job gets this many times the memory of one run, and a constant for its thread. */
const perJob = { runs: 4, bytes: 200 * MIB };

/** With this much for each job, no run is measured first. It is all that a process can address. */
const AMPLE = 4096 * MIB;

type Collector = (options?: { type: 'minor' }) => void;

/** For this thread: the least resident memory since its last collection, and how far that may rise. */
const resident: { least: number; headroom: number; collector?: Collector } = {
  least: Infinity,
  headroom: GARBAGE,
};

/**
 * Frees the memories of ended programs, if they have become large. Only a garbage collection does that,
 * and V8 does not know how much of a WebAssembly memory is resident.
 */
export function freeEndedPrograms(): void {
  if (typeof process !== 'object' || !('getBuiltinModule' in process)) return;
  const before = process.memoryUsage.rss();
  resident.least = Math.min(resident.least, before);
  if (before - resident.least < resident.headroom) return;
  const freed = before - collect();
  // The growth of other threads counts too, and a collection here does nothing against that.
  const factor = freed < GARBAGE / 2 ? 2 : 1 / 2;
  resident.headroom = Math.max(GARBAGE, resident.headroom * factor);
}

/** Collects this thread's garbage. Returns the bytes that the process then has in memory. */
export function collect(): number {
  const collector = (resident.collector ??= exposeCollector());
  collector();
  // Another thread frees the memories, and the next collection waits for it.
  collector({ type: 'minor' });
  return (resident.least = process.memoryUsage.rss());
}

function exposeCollector(): Collector {
  process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc');
  // cast: the flag gives each new context this function.
  return process.getBuiltinModule('node:vm').runInNewContext('gc') as Collector;
}

/**
 * How many jobs the machine has cores and memory for, or its cgroup.
 *
 * @param most - the number that the search could use
 * @param probe - makes one run, and resolves to the process's resident bytes before any run
 */
export async function fittingJobs(most: number, probe: () => Promise<number>): Promise<number> {
  const os = process.getBuiltinModule('node:os');
  const cores = Math.min(most, os.availableParallelism());
  // Other systems do not count their caches as free.
  const free = process.platform === 'linux' ? os.freemem() + process.memoryUsage.rss() : Infinity;
  const bytes = Math.min(free, os.totalmem(), process.constrainedMemory() || Infinity);
  if (cores === 1 || bytes >= cores * AMPLE) return cores;
  const peak = (): number => 1024 * process.resourceUsage().maxRSS;
  const earlierPeak = peak();
  const before = await probe();
  const run = (peak() > earlierPeak ? peak() : process.memoryUsage.rss()) - before;
  const fitting = Math.floor((bytes - before) / (perJob.runs * Math.max(0, run) + perJob.bytes));
  return Math.max(1, Math.min(cores, fitting));
}
