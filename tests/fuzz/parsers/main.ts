/**
 * Fuzzes one of the parsers that are written in TypeScript.
 *
 *     node tests/fuzz/parsers/main.ts NAME SEED COUNT [FIRST]
 *
 * It tries COUNT inputs, or with `60s` as many as it can in that time. An input depends only on the seed
 * and its number, which starts at FIRST. The parser runs in a worker, so that a hang or a huge allocation
 * is a finding like any other.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { isMainThread, Worker, workerData } from 'node:worker_threads';
import { Random } from '../../../shim/src/disk/testing/random.ts';

/** Makes an input, gives it to a parser and checks the outcome. Returns whether it was accepted. */
export type Fuzzer = (random: Random) => Promise<boolean> | boolean;

/** No input is a reason for more CPU time than this, or for more memory on the heap or in buffers. */
const LIMIT_SECONDS = 10;
const LIMIT_MIB = 256;

/** Where the worker keeps its progress. */
const [TRIED, ACCEPTED, FINISHED] = [0, 1, 2];

interface Job {
  readonly name: string;
  readonly seed: number;
  readonly first: number;
  readonly count: number;
  readonly seconds: number;
  readonly progress: Int32Array;
}

async function work({ name, seed, first, count, seconds, progress }: Job): Promise<void> {
  // cast: each of these modules exports a fuzzer.
  const { fuzz } = (await import(`./${name}.ts`)) as { fuzz: Fuzzer };
  const end = Date.now() + seconds * 1000;
  for (let index = first; index < first + count && Date.now() < end; index++) {
    const before = process.memoryUsage().arrayBuffers;
    if (await fuzz(new Random(Math.imul(seed, 0x9e3779b1) ^ Math.imul(index, 0x85ebca6b)))) {
      Atomics.add(progress, ACCEPTED, 1);
    }
    const mebibytes = (process.memoryUsage().arrayBuffers - before) / 2 ** 20;
    if (mebibytes > LIMIT_MIB) throw new Error(`it has allocated ${Math.round(mebibytes)} MiB`);
    Atomics.add(progress, TRIED, 1);
  }
  Atomics.store(progress, FINISHED, 1);
}

/** Resolves when one input has taken too long. CPU time does not depend on the machine's load. */
async function hang(progress: Int32Array): Promise<string> {
  const cpuSeconds = (): number => process.cpuUsage().user / 1e6;
  for (let [tried, since] = [0, cpuSeconds()]; cpuSeconds() - since < LIMIT_SECONDS;) {
    await delay(500);
    const now = Atomics.load(progress, TRIED);
    if (now !== tried) [tried, since] = [now, cpuSeconds()];
  }
  return `it has taken more than ${LIMIT_SECONDS} s`;
}

async function supervise([
  name = '',
  seed = '',
  amount = '',
  first = '0',
]: string[]): Promise<never> {
  if (!/^[a-z]+ \d+ \d+s? \d+$/.test([name, seed, amount, first].join(' '))) {
    throw new Error('usage: main.ts NAME SEED COUNT [FIRST]');
  }
  const progress = new Int32Array(new SharedArrayBuffer(12));
  const [count, seconds] = amount.endsWith('s')
    ? [Infinity, parseInt(amount)]
    : [Number(amount), Infinity];
  const job: Job = { name, seed: Number(seed), first: Number(first), count, seconds, progress };
  const worker = new Worker(import.meta.filename, {
    workerData: job,
    resourceLimits: { maxOldGenerationSizeMb: LIMIT_MIB },
  });
  const ended = new Promise<unknown>((resolve) => {
    worker.on('error', resolve);
    worker.on('exit', () => resolve(progress[FINISHED] === 1 ? undefined : 'it waits for ever'));
  });
  const finding = await Promise.race([ended, hang(progress)]);
  const [tried = 0, accepted = 0] = progress;
  if (finding === undefined) {
    // A fuzzer whose inputs all fail at the first check finds nothing either.
    const isShallow = tried >= 100 && accepted === 0;
    console.log(`${name}: nothing found; seed: ${seed}, inputs: ${tried}, accepted: ${accepted}`);
    process.exit(isShallow ? 1 : 0);
  }
  console.log(`${name}: FOUND SOMETHING\n`, finding);
  console.log(`again: node tests/fuzz/parsers/main.ts ${name} ${seed} 1 ${job.first + tried}`);
  process.exit(1);
}

// cast: `supervise` passes it.
await (isMainThread ? supervise(process.argv.slice(2)) : work(workerData as Job));
