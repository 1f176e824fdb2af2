/** Builds what parts need, runs them, and prints their results. tests/run.ts chooses the parts. */
import { spawn } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Build, Part } from '../tiers.ts';
import { readCTestResults, withoutPassedTests } from './ctest.ts';
import { messageOf, type Tally } from './reporter.ts';
import { numberSetting } from './settings.ts';

// Tests that run make themselves must find what they find when started by hand.
for (const name of ['MAKEFLAGS', 'MAKELEVEL', 'MFLAGS']) Reflect.deleteProperty(process.env, name);

const scratch = mkdtempSync(join(tmpdir(), 'backtab-'));
process.on('exit', () => {
  try {
    rmSync(scratch, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
  } catch (error) {
    console.log(`temporary files are left: ${String(error)}`);
  }
});
// What tests, and browsers that they kill, leave behind goes with it. Short, since sockets lie there.
process.env['TMPDIR'] = scratch;
// Each file of tests is a process that loads much the same modules.
process.env['NODE_COMPILE_CACHE'] = join(scratch, 'modules');
// Chromium without its windows is the same engine, and takes half the processor time for a tab.
const headlessShell = '/usr/lib/chromium/chromium-headless-shell';
if (existsSync(headlessShell)) process.env['BACKTAB_CHROMIUM'] ??= headlessShell;

/** What most parts need. */
const programs: readonly Build[] = ['typescript', 'native-programs', 'wasm'];

/** As much of a failure's message as is repeated at the end of the run. */
const messageLines = 12;

/** Prints one line of what `name` has to say. */
function say(name: string, line: string): void {
  console.log(`${name.padEnd(20)} ${line}`);
}

/** Processor seconds of what has run, by the part or build; without processes whose parents were killed. */
const processorSeconds = new Map<string, number>();

/** Adds what bash's `times` says of its children: `0m1.234s 0m0.567s` in the second line. */
function addProcessorSeconds(name: string, times: string): void {
  let sum = processorSeconds.get(name) ?? 0;
  for (const [, minutes, seconds] of times.split('\n')[1]?.matchAll(/(\d+)m([\d.]+)s/g) ?? []) {
    sum += Number(minutes) * 60 + Number(seconds);
  }
  processorSeconds.set(name, sum);
}

/** The lines of the final table, each with its CPU time. */
const table: [seconds: number, line: string][] = [];

/** What `name` took since it was started. */
function taken(name: string, start: number): string {
  const wall = ((performance.now() - start) / 1000).toFixed(1).padStart(6);
  const seconds = processorSeconds.get(name) ?? 0;
  const times = `${wall} s ${seconds.toFixed(0).padStart(4)} s of CPU time`;
  table.push([seconds, `${name.padEnd(20)} ${times}`]);
  return times;
}

/** Seconds for which this machine's processors, taken together, have had nothing to do so far. */
function idleSeconds(): number {
  return cpus().reduce((sum, { times }) => sum + times.idle / 1000, 0);
}

/** Runs a command and passes on each line that it prints; resolves to its exit status (128 and more on a signal). */
function execute(
  name: string,
  command: string,
  args: string[],
  env: NodeJS.ProcessEnv,
  onLine: (line: string) => void = (line) => {
    say(name, line);
  },
): Promise<number> {
  return new Promise((resolve, reject) => {
    const times = join(scratch, `${name}.times`);
    const script = '"$@"; status=$?; times >"$0"; exit $status';
    const child = spawn('bash', ['-c', script, times, command, ...args], {
      stdio: ['ignore', 'pipe', 'pipe'],
      env,
    });
    for (const output of [child.stdout, child.stderr]) {
      createInterface({ input: output }).on('line', onLine);
    }
    child.on('error', reject);
    child.on('close', (code) => {
      if (existsSync(times)) addProcessorSeconds(name, readFileSync(times, 'utf8'));
      resolve(code ?? 128);
    });
  });
}

async function runNodeTests(part: Part & { kind: 'node' }): Promise<Tally> {
  const files = globSync(part.files).sort();
  if (files.length === 0) throw new Error(`no test file matches ${part.files.join(' ')}`);
  const tallyFile = join(scratch, part.name);
  const status = await execute(
    part.name,
    process.execPath,
    [
      '--disable-warning=ExperimentalWarning',
      '--test',
      `--test-concurrency=${part.concurrency ?? 2}`,
      // Whatever hangs is named, and the other parts still run.
      '--test-timeout=900000',
      '--test-reporter=./tests/support/reporter.ts',
      '--test-reporter-destination=stdout',
      ...files,
    ],
    { ...process.env, ...part.env, BACKTAB_TALLY: tallyFile },
  );
  const tally = addUp(
    readFileSync(tallyFile, 'utf8')
      .trim()
      .split('\n')
      // cast: the reporter of this same run wrote these lines.
      .map((line) => JSON.parse(line) as Tally),
  );
  // A runner that fails without a failing test (a crash, an empty file) must not count as green.
  if (status !== 0 && tally.failures.length === 0) {
    const message = `ended with exit status ${status}, though no test failed`;
    tally.failures.push({ test: 'the test runner', message });
  }
  return tally;
}

async function runCTest(part: Part & { kind: 'ctest' }): Promise<Tally> {
  const report = join(scratch, `${part.name}.xml`);
  const args = ['--output-on-failure', '--output-junit', report, '--parallel', '2'];
  // By default ctest keeps 1 kB of a passed test's output, and GoogleTest's results come last.
  for (const result of ['passed', 'failed'])
    args.push(`--test-output-size-${result}`, `${1 << 24}`);
  if (part.tests !== undefined) args.push('--tests-regex', part.tests);
  const lines: string[] = [];
  const status = await execute(
    part.name,
    'ctest',
    ['--test-dir', part.directory, ...args],
    process.env,
    (line) => lines.push(line),
  );
  if (status !== 0) {
    const passed = /^\s*\d+\/\d+ Test .*Passed.*$|^\s*Start +\d+:.*$/;
    for (const line of withoutPassedTests(lines.join('\n')).split('\n')) {
      if (!passed.test(line)) say(part.name, line);
    }
  }
  const tally = readCTestResults(lines.join('\n'), readFileSync(report, 'utf8'));
  if (tally.failures.length === 0 && status !== 0) {
    const message = `ended with exit status ${status}, though no test failed`;
    tally.failures.push({ test: 'ctest', message });
  }
  return tally;
}

/** Runs a command that either succeeds or fails with its last lines as the message. */
async function succeed(name: string, command: string, args: string[]): Promise<void> {
  const lines: string[] = [];
  const status = await execute(name, command, args, process.env, (line) => {
    lines.push(line);
    say(name, line);
  });
  if (status === 0) return;
  throw new Error([`exit status ${status}`, ...lines.slice(1 - messageLines)].join('\n'));
}

async function runMake({ name, args }: Part & { kind: 'make' }): Promise<Tally> {
  try {
    await succeed(name, 'make', ['--silent', ...args]);
    return { passed: 1, skipped: [], failures: [] };
  } catch (error) {
    const failure = { test: `make ${args.join(' ')}`, message: messageOf(error) };
    say(name, `  FAILED: ${failure.test}`);
    return { passed: 0, skipped: [], failures: [failure] };
  }
}

function runTests(part: Part): Promise<Tally> {
  switch (part.kind) {
    case 'node':
      return runNodeTests(part);
    case 'ctest':
      return runCTest(part);
    case 'make':
      return runMake(part);
  }
}

const builds = new Map<Build, Promise<void>>();
const finishedBuilds = new Set<Build>();
let lastBuild: Promise<unknown> = Promise.resolve();

/** Builds something once, after whatever is being built: each build takes all cores by itself. */
function build(target: Build): Promise<void> {
  let result = builds.get(target);
  if (result === undefined) {
    result = lastBuild.then(async () => {
      const start = performance.now();
      say(`make ${target}`, 'building');
      // What nothing else waits for leaves the processor to the tests.
      const args = ['-n', target === 'sanitized' ? '10' : '0', 'make', '--silent', target];
      await succeed(`make ${target}`, 'nice', args);
      say(`make ${target}`, `${taken(`make ${target}`, start)}  built`);
    });
    lastBuild = result.catch(() => undefined).finally(() => finishedBuilds.add(target));
    builds.set(target, result);
  }
  return result;
}

/** Takes the first part that need not wait for a build, or else the first. */
function takePart(queue: Part[]): Part | undefined {
  const ready = queue.findIndex(({ needs = programs }) =>
    needs.every((target) => finishedBuilds.has(target)),
  );
  return queue.splice(Math.max(ready, 0), 1)[0];
}

/** Runs a part to its end, whatever happens in it. */
async function runPart(part: Part): Promise<Tally> {
  let tally: Tally;
  let start = performance.now();
  try {
    for (const target of part.needs ?? programs) await build(target);
    start = performance.now();
    say(part.name, 'running');
    tally = await runTests(part);
    if (tally.passed === 0 && tally.failures.length === 0) {
      const message = 'Its tests were all skipped, or it has none; see tests/tiers.ts.';
      tally.failures.push({ test: 'the part ran no test', message });
    }
  } catch (error) {
    const failure = { test: 'the part did not run', message: messageOf(error) };
    say(part.name, `  FAILED: ${failure.test}: ${failure.message}`);
    tally = { passed: 0, skipped: [], failures: [failure] };
  }
  say(part.name, `${taken(part.name, start)}  ${totals(tally)}`);
  for (const each of [...tally.failures, ...tally.skipped])
    each.test = `${part.name}: ${each.test}`;
  return tally;
}

function addUp(tallies: Tally[]): Tally {
  const sum: Tally = { passed: 0, skipped: [], failures: [] };
  for (const tally of tallies) {
    sum.passed += tally.passed;
    sum.skipped.push(...tally.skipped);
    sum.failures.push(...tally.failures);
  }
  return sum;
}

function totals({ passed, failures, skipped }: Tally): string {
  return `${passed} passed, ${failures.length} failed, ${skipped.length} skipped`;
}

/** @returns whether all parts passed */
export async function runParts(chosen: readonly Part[]): Promise<boolean> {
  const begin = performance.now();
  const idleBefore = idleSeconds();
  // Everything is built from now on, behind the parts: those that need it wait, the others go first.
  for (const part of chosen) {
    for (const target of part.needs ?? programs) build(target).catch(() => undefined);
  }
  const results: Tally[] = [];
  const shared = chosen.filter((part) => part.alone !== true);
  const jobs = Math.max(numberSetting('BACKTAB_TEST_JOBS', 3), 1);
  await Promise.all(
    Array.from({ length: jobs }, async () => {
      for (let part = takePart(shared); part !== undefined; part = takePart(shared)) {
        results.push(await runPart(part));
      }
    }),
  );
  for (const part of chosen) {
    if (part.alone === true) results.push(await runPart(part));
  }
  const total = addUp(results);
  console.log('\nBy CPU time:');
  for (const [, line] of table.sort(([one], [other]) => other - one)) console.log(line);
  processorSeconds.set(
    'all',
    [...processorSeconds.values()].reduce((sum, each) => sum + each, 0),
  );
  const idle = (idleSeconds() - idleBefore) / (cpus().length * (performance.now() - begin) * 1e-3);
  say('all', `${taken('all', begin)}  processors idle for ${(idle * 100).toFixed(0)} % of it`);
  for (const { test, reason } of total.skipped) console.log(`SKIPPED ${test}: ${reason}`);
  // Whoever reads only the end of a long log, or gets no more of it, learns what is wrong.
  const failures = Map.groupBy(total.failures, ({ message }) => message);
  for (const [message, alike] of failures) {
    for (const { test } of alike) console.log(`FAILED ${test}`);
    const lines = message.trim().split('\n');
    if (lines.length > messageLines) lines.splice(messageLines, Infinity, '…');
    for (const line of lines) console.log(`    ${line}`);
  }
  console.log(totals(total));
  return total.failures.length === 0 && total.passed > 0;
}
