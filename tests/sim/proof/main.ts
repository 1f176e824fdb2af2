/**
 * `node tests/sim/proof/main.ts [PATTERN…]` is `make sim-proof`. `BACKTAB_ROUNDS` sets the number of
 * seeds, `BACKTAB_SEED` the first one, and `BACKTAB_JOBS` the number of threads. With one seed, a failure
 * is shrunk and reported in full.
 */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join, matchesGlob } from 'node:path';
import { Worker } from 'node:worker_threads';
import {
  formatReport,
  simulation,
  type FailedRun,
  type RunResult,
} from '../../../shim/src/sim/index.ts';
import { hasFailed } from '../../../shim/src/sim/result.ts';
import { numberSetting } from '../../support/settings.ts';
import { reportOf, root, type Scenario } from './scenario.ts';
import { scenarios } from './scenarios.ts';

const FIRST_SEED = numberSetting('BACKTAB_SEED', 1);
const JOBS = numberSetting('BACKTAB_JOBS', availableParallelism());

/** What the seeds of a scenario have shown. */
interface Tally {
  runs: number;
  powerLosses: number;
  /** The lowest seed that fails; in a scenario with a bug, in the way of that bug. */
  failed?: FailedRun;
}

function build(chosen: readonly Scenario[]): void {
  const ports = [...new Set(chosen.flatMap((each) => each.ports ?? []))];
  const targets = [...new Set(chosen.flatMap((each) => each.targets ?? []))];
  const components = [...new Set(chosen.flatMap((each) => each.setup ?? []))];
  const run = (command: string, ...args: string[]): void => {
    if (spawnSync(command, args, { cwd: root, stdio: 'inherit' }).status !== 0) process.exit(1);
  };
  if (components.length > 0) run('sdk/setup.sh', ...components);
  if (ports.length > 0) run('make', '-s', 'gallery', `PROGRAM=${ports.join(' ')}`);
  if (targets.length > 0) run('make', '-s', 'wasm', `targets=--target ${targets.join(' ')}`);
}

/** Runs seeds on all cores, until one fails. */
async function search({ name, finds }: Scenario, seeds: number): Promise<Tally> {
  const tally: Tally = { runs: 0, powerLosses: 0 };
  let next = FIRST_SEED;
  const work = async (): Promise<void> => {
    const worker = new Worker(new URL('worker.ts', import.meta.url), { workerData: name });
    while (next < FIRST_SEED + seeds && tally.failed === undefined) {
      worker.postMessage(next++);
      const [[run, powerLosses]] = (await once(worker, 'message')) as [[RunResult, number]];
      tally.runs++;
      tally.powerLosses += powerLosses;
      if (process.stderr.isTTY) process.stderr.write(`${name}: ${tally.runs} of ${seeds}\r`);
      if (!hasFailed(run) || finds?.test(reportOf(run)) === false) continue;
      if (run.seed < ((tally.failed as FailedRun | undefined)?.seed ?? Infinity))
        tally.failed = run;
    }
    await worker.terminate();
  };
  await Promise.all(Array.from({ length: Math.min(seeds, JOBS) }, work));
  if (process.stderr.isTTY) process.stderr.clearLine(0);
  return tally;
}

/** Resolves to whether the native program fails in the same way. */
async function confirm(scenario: Scenario, failureFile: string): Promise<boolean> {
  const { name, finds } = scenario;
  const file = join(root, 'build/sim-proof', `${name}.json`);
  mkdirSync(join(file, '..'), { recursive: true });
  writeFileSync(file, failureFile);
  using directory = mkdtempDisposableSync(join(tmpdir(), `${name}-`));
  const output = (await scenario.native?.({ file, directory: directory.path })) ?? '';
  const found = finds?.exec(output)?.[0];
  console.log(found ? `ok     ${name} on Linux: ${found}` : `FAILED ${name} on Linux:\n${output}`);
  return found !== undefined;
}

/** Resolves to whether the outcome is the known one. */
async function prove(scenario: Scenario): Promise<boolean> {
  const { name, finds } = scenario;
  const seeds = numberSetting('BACKTAB_ROUNDS', scenario.seeds);
  // This also prepares the files that the threads share.
  const options = await scenario.options();
  const { runs, powerLosses, failed } = await search(scenario, seeds);
  const isKnown = (failed === undefined) === (finds === undefined);
  const losses = powerLosses === 0 ? '' : `, with ${powerLosses} power losses`;
  const outcome =
    failed === undefined
      ? `${runs} seeds pass${losses}`
      : `seed ${failed.seed} fails: ${finds?.exec(reportOf(failed))?.[0] ?? failed.failure.kind}`;
  console.log(`${isKnown ? 'ok    ' : 'FAILED'} ${name}: ${outcome}`);
  const isReported = seeds === 1 || !isKnown;
  if (failed === undefined || (!isReported && scenario.native === undefined)) return isKnown;
  const sim = await simulation(options);
  const { finding } = await sim.search({ seeds: [failed.seed, failed.seed] });
  if (isReported) {
    console.log(`\n${finding === undefined ? 'The replay passes.' : formatReport(finding)}\n`);
    console.log(`Replay it with: make sim-proof SCENARIO=${name} SEED=${failed.seed} SEEDS=1`);
  }
  if (scenario.native === undefined) return isKnown;
  return confirm(scenario, await sim.failureFile(finding?.shrunk ?? failed));
}

const patterns = process.argv.length > 2 ? process.argv.slice(2) : ['*'];
const unknown = patterns.find(
  (pattern) => !scenarios.some(({ name }) => matchesGlob(name, pattern)),
);
if (unknown !== undefined) {
  console.error(
    `No scenario matches ${unknown}. These exist:\n${scenarios.map(({ name }) => name).join('\n')}`,
  );
  process.exit(2);
}
const chosen = scenarios.filter(({ name }) =>
  patterns.some((pattern) => matchesGlob(name, pattern)),
);
build(chosen);
for (const scenario of chosen) if (!(await prove(scenario))) process.exitCode = 1;
