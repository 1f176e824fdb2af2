/** Spreads the search of the API over the cores, in Node.js. */
import type { Worker } from 'node:worker_threads';
import { SimulationError } from './error.ts';
import { collect, fittingJobs } from './memory.ts';
import type { SimulationOptions } from './options.ts';
import type { RunResult } from './result.ts';
import { search, type Runner, type SearchOptions, type SearchResult } from './search.ts';
import type { Setup } from './setup.ts';

/** A further thread. It is text because no bundler may change it, and runs as a script or as a module. */
const THREAD = `
const { parentPort, workerData } = process.getBuiltinModule('node:worker_threads');
const ready = import(workerData.library).then(({ simulation }) => simulation(workerData.options));
parentPort.on('message', ({ seed, ...request }) =>
  ready.then((sim) => sim.run(seed, request)).then(
    (result) => parentPort.postMessage(result),
    (error) => parentPort.postMessage(error.message)));`;

/** This library. In an application's bundle it is unknown, since importing that would run the application. */
const library = /^file:.*\/shim\/(dist\/sim\.js|src\/sim\/search-threads\.ts)$/
  .exec(import.meta.url)?.[0]
  .replace(/search-threads\.ts$/, 'index.ts');

/** Searches with `own`, and in further threads if those can load the workload. */
export async function searchInThreads(
  own: Runner,
  given: SimulationOptions,
  setup: Setup,
  options: SearchOptions,
): Promise<SearchResult> {
  const jobs = await countJobs(own, given, options);
  const workers: Worker[] = [];
  const start = (): Runner => {
    const threads = process.getBuiltinModule('node:worker_threads');
    const workerData = { library, options: cloneable(given, setup) };
    const worker = new threads.Worker(THREAD, { eval: true, workerData });
    workers.push(worker);
    return runnerOf(worker);
  };
  const idle = [own];
  const over = new AbortController();
  const run: Runner = async (request) => {
    // After an error in another thread, this one would go on with all remaining seeds.
    over.signal.throwIfAborted();
    const runner = idle.pop() ?? start();
    const result = await runner(request);
    idle.push(runner);
    return result;
  };
  try {
    return await search(jobs === 1 ? own : run, jobs, options);
  } finally {
    over.abort();
    for (const worker of workers) void worker.terminate();
  }
}

async function countJobs(
  own: Runner,
  { workload, nodes }: SimulationOptions,
  { jobs, seeds = Infinity }: SearchOptions,
): Promise<number> {
  if (jobs !== undefined && !(Number.isInteger(jobs) && jobs > 0)) {
    throw new TypeError(`jobs is a positive integer, and ${jobs} is none`);
  }
  if (typeof workload === 'function') {
    if ((jobs ?? 1) === 1) return 1;
    throw new TypeError(
      'a function cannot move to other threads; export it from a module, and give its URL as the workload',
    );
  }
  if (library === undefined || typeof process !== 'object' || Reflect.has(process, 'permission'))
    return 1;
  if (jobs !== undefined || !workload) return jobs ?? 1;
  const count = Array.isArray(seeds) ? seeds[1] - seeds[0] + 1 : Number(seeds);
  return await fittingJobs(count >= 1 ? count : 1, nodes.length, async () => {
    const before = collect();
    await own({ seed: 0, faults: [], isQuick: true });
    return before;
  });
}

function runnerOf(worker: Worker): Runner {
  let answer: (reply: RunResult | string) => void;
  let end: string | undefined;
  const stop = (why: string): void => answer((end ??= `a thread of the search has ended: ${why}`));
  worker
    .on('message', (reply: RunResult | string) => answer(reply))
    .on('error', (error) => stop(String(error)))
    .on('exit', () => stop('the workload has called process.exit'));
  return (request) =>
    new Promise((resolve, reject) => {
      answer = (reply) =>
        typeof reply === 'string' ? reject(new SimulationError(reply)) : resolve(reply);
      if (end === undefined) worker.postMessage(request);
      else answer(end);
    });
}

/** URLs cannot be cloned, and their files may have changed, so threads get what was read. */
function cloneable({ workload, ...given }: SimulationOptions, setup: Setup): SimulationOptions {
  const nodes = setup.nodes.map(({ binary, description, files, unpack, mounts }, index) => ({
    ...given.nodes[index],
    ...{ program: binary, argv0: description.argv0, files, unpack },
    mounts: (given.nodes[index]?.mounts ?? []).map((mount) => {
      const read = mounts.findLast(({ path }) => path === mount.path);
      return read && 'archive' in read ? { ...mount, archive: read.archive } : mount;
    }),
  }));
  return { ...given, nodes, ...(workload && { workload: String(workload) }) };
}
