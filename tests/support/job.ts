/** Runs one job, and prints its failures when they happen. */
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { readCTestResults } from './ctest.ts';
import { causeOf, execute, say, scratchFile, type Execution, type Times } from './execute.ts';
import type { CTestPart, Job, MakePart, NodePart, Part } from './part.ts';
import type { Failure, Tally } from './reporter.ts';
import { isLong } from './settings.ts';

/** The result of a job, as plain JSON. */
export interface Outcome extends Times {
  tally: Tally;
}

/** The tally is missing if the command ended without a report. */
type Run = [Execution, Tally | undefined];

const timeoutMinutes = (part: Part): number => part.timeoutMinutes ?? (isLong() ? 60 : 15);

export function sayFailure({ name }: Part, { test, message }: Failure): void {
  say(name, `  FAILED: ${test}\n${message.replace(/^/gm, '    ')}`);
}

function executeTests(part: Part, command: string[], env?: NodeJS.ProcessEnv): Promise<Execution> {
  // tini reaps orphans, such as those of a killed browser. So their CPU time counts, and they do not stay
  // as zombies in a container without an init process.
  return execute(['tini', '-s', '-g', '--', ...command], {
    env: {
      BACKTAB_NO_BUILD: '1',
      BACKTAB_DEBIAN_SNAPSHOT: 'no',
      BACKTAB_PORTS: part.ports?.join(' ') ?? '',
      PATH: [...(part.path ?? []), process.env['PATH']].join(delimiter),
      ...part.env,
      ...env,
    },
    timeoutMinutes: 2 * timeoutMinutes(part),
    ...(part.kind !== 'ctest' && { name: part.name }),
  });
}

async function runNodeTests(part: NodePart, file: string): Promise<Run> {
  const report = scratchFile();
  const command = [
    part.node ?? process.execPath,
    '--disable-warning=ExperimentalWarning',
    '--test',
    `--test-timeout=${Math.ceil(timeoutMinutes(part) * 60_000)}`,
    `--test-reporter=${join(import.meta.dirname, 'reporter.ts')}`,
    file,
  ];
  const execution = await executeTests(part, command, { BACKTAB_TALLY: report });
  if (!existsSync(report)) return [execution, undefined];
  // cast: the reporter wrote it.
  return [execution, JSON.parse(readFileSync(report, 'utf8')) as Tally];
}

async function runCTest(part: CTestPart): Promise<Run> {
  const report = scratchFile();
  const command = ['ctest', '--test-dir', part.directory, '--output-junit', report];
  command.push('--parallel', `${Math.ceil(part.cores ?? 1)}`);
  // By default ctest keeps 1 kB of a passed test's output, and GoogleTest's results come last.
  for (const result of ['passed', 'failed'])
    command.push(`--test-output-size-${result}`, `${1 << 24}`);
  if (part.tests !== undefined) command.push('--tests-regex', part.tests);
  const execution = await executeTests(part, command);
  if (!existsSync(report)) return [execution, undefined];
  const tally = readCTestResults(execution.lines.join('\n'), readFileSync(report, 'utf8'));
  for (const failure of tally.failures) sayFailure(part, failure);
  return [execution, tally];
}

async function runMake(part: MakePart): Promise<Run> {
  const execution = await executeTests(part, ['make', '--silent', ...part.args]);
  const passed = execution.failure === undefined ? 1 : 0;
  return [execution, { passed, skipped: [], failures: [] }];
}

function start({ part, file = '' }: Job): Promise<Run> {
  switch (part.kind) {
    case 'node':
      return runNodeTests(part, file);
    case 'ctest':
      return runCTest(part);
    case 'make':
      return runMake(part);
  }
}

/** The file of a job, or its command. */
export function titleOf({ part, file }: Job): string {
  const port = part.env?.['BACKTAB_PROGRAMS'];
  if (port !== undefined) return `${file} for ${port}`;
  return (
    part.env?.['BACKTAB_PAGE'] ??
    file ??
    (part.kind === 'make' ? `make ${part.args.join(' ')}` : part.kind)
  );
}

export async function runJob(job: Job): Promise<Outcome> {
  const [execution, reported] = await start(job);
  const tally: Tally = reported ?? { passed: 0, skipped: [], failures: [] };
  if (reported === undefined) execution.failure ??= 'it ended without a report';
  // A command that fails without a failing test must not count as green.
  if (execution.failure !== undefined && tally.failures.length === 0) {
    const failure = { test: titleOf(job), message: causeOf(execution) };
    tally.failures.push(failure);
    sayFailure(job.part, failure);
  }
  return { tally, wallSeconds: execution.wallSeconds, cpuSeconds: execution.cpuSeconds };
}
