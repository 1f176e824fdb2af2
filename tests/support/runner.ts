/** Builds what groups need, and then runs each of their jobs once, from one queue. */
import { availableParallelism } from 'node:os';
import { causeOf, execute, say, type Execution } from './execute.ts';
import { runJob, sayFailure, titleOf, type Outcome } from './job.ts';
import { jobsOf, programs, type Build, type Job, type Group } from './group.ts';
import { cleanUpOnSignals } from './leftovers.ts';
import type { Failure } from './reporter.ts';
import { requireProgram } from './requirements.ts';
import { numberSetting } from './settings.ts';
import { formatCounts, formatTimes } from './summary.ts';
import { longestFirst, recordTimes } from './times.ts';

export type { Outcome };

export interface Result extends Job, Outcome {
  isRecalled: boolean;
}

/** How `make release` remembers what has passed. `make test` remembers nothing. */
export interface Hooks {
  /** Called after all builds. A job for which it has an outcome does not run. */
  recall?(job: Job): Outcome | undefined | Promise<Outcome | undefined>;
  /** Called when a job has passed. */
  record?(job: Job, outcome: Outcome): unknown;
}

/** These share no directory with the other builds, and fill the cores while those wait or use only one. */
const nativeBuilds: readonly Build[] = [
  'basic-native',
  'native-programs',
  'unit-tests',
  'native',
  'sanitized',
];

const builds = new Map<string, Execution>();

/** Runs the builds that have not run yet, one at a time. */
async function build({
  setup = [],
  needs = programs,
  ports = [],
}: Pick<Group, 'setup' | 'needs' | 'ports'>): Promise<Failure | undefined> {
  const commands = new Map<string, string[]>();
  for (const name of setup) commands.set(`setup ${name}`, ['sdk/setup.sh', name]);
  for (const name of needs) commands.set(`make ${name}`, ['make', '--silent', name]);
  for (const name of ports)
    commands.set(`port ${name}`, [process.execPath, 'release/prepare.ts', name]);
  for (const [title, command] of commands) {
    let execution = builds.get(title);
    if (execution === undefined) {
      execution = await execute(command, { name: 'build' });
      builds.set(title, execution);
      say('build', `${formatTimes(execution)}  ${title}`);
    }
    if (execution.failure !== undefined) return { test: title, message: causeOf(execution) };
  }
  return undefined;
}

/** Runs the native builds beside the others. {@link build} then knows each group's result. */
async function buildAhead(groups: readonly Group[]): Promise<void> {
  async function makeAll(isChosen: (name: Build) => boolean): Promise<void> {
    for (const { needs = programs } of groups) await build({ needs: needs.filter(isChosen) });
  }
  const isNative = (name: Build): boolean => nativeBuilds.includes(name);
  const native = makeAll(isNative);
  // A make cannot start during a download, so the first native one gets a head start.
  await makeAll((name) => name === 'typescript');
  for (const { setup = [] } of groups) await build({ setup, needs: [] });
  for (const group of groups)
    await build({ ...group, needs: (group.needs ?? programs).filter((name) => !isNative(name)) });
  await native;
}

/** The result of a group that fails as a whole. */
function fail(group: Group, failure: Failure): Result {
  sayFailure(group, failure);
  const tally = { passed: 0, skipped: [], failures: [failure] };
  return { group, tally, wallSeconds: 0, cpuSeconds: 0, isRecalled: false };
}

/** Starts the next job whenever the running ones take less than all slots. */
async function runQueue(jobs: readonly Job[], run: (job: Job) => Promise<void>): Promise<void> {
  const slots = numberSetting('BACKTAB_TEST_JOBS', availableParallelism());
  const isAlone = ({ group }: Job): boolean => group.alone === true || slots <= 1;
  const running = new Map<Job, Promise<void>>();
  const load = (): number =>
    [...running.keys()].reduce((sum, { group }) => sum + (group.cores ?? 1), 0);
  for (const job of jobs.filter((each) => !isAlone(each))) {
    while (load() >= slots) await Promise.race(running.values());
    running.set(
      job,
      run(job).finally(() => running.delete(job)),
    );
  }
  await Promise.all(running.values());
  for (const job of jobs.filter(isAlone)) await run(job);
}

/** A group whose build fails has one failed result, and the other groups still run. */
export async function runGroups(groups: readonly Group[], hooks: Hooks = {}): Promise<Result[]> {
  requireProgram('tini', 'tini');
  cleanUpOnSignals();
  await buildAhead(groups);
  const results: Result[] = [];
  const jobs: Job[] = [];
  for (const group of groups) {
    const failure = await build(group);
    if (failure === undefined) jobs.push(...jobsOf(group));
    else results.push(fail(group, failure));
  }
  const queue: Job[] = [];
  for (const job of jobs) {
    const outcome = await hooks.recall?.(job);
    if (outcome === undefined) queue.push(job);
    else results.push({ ...job, ...outcome, isRecalled: true });
  }
  let finished = 0;
  await runQueue(longestFirst(queue), async (job) => {
    const outcome = await runJob(job);
    results.push({ ...job, ...outcome, isRecalled: false });
    recordTimes(job, outcome);
    const progress = `[${++finished}/${queue.length}] ${titleOf(job)}`;
    say(job.group.name, `${formatTimes(outcome)}  ${progress}: ${formatCounts(outcome)}`);
    if (outcome.tally.failures.length === 0) await hooks.record?.(job, outcome);
  });
  for (const group of groups) {
    const own = results.filter((each) => each.group.name === group.name);
    if (own.some(({ tally }) => tally.passed + tally.failures.length > 0)) continue;
    const message = 'Its tests were all skipped, or it has none; see tests/table.ts.';
    results.push(fail(group, { test: 'the group ran no test', message }));
  }
  return results;
}
