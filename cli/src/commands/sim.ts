/** `backtab sim`: searches seeds on all cores, or replays one. */
import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename } from 'node:path';
import {
  counted,
  defaultFaults,
  formatDuration,
  formatReport,
  formatSummary,
  hasFailed,
  investigate,
  search,
  type FailureFile,
  type FaultFamily,
  type FaultPlace,
  type Finding,
  type RunResult,
  type SearchProgress,
  type SimulationOptions,
} from '../../../shim/src/sim/index.ts';
import { version } from '../build-info.ts';
import { Progress } from '../client/progress.ts';
import { fileProblem, ToolError } from '../../../builder/errors.ts';
import { LiveOutput } from '../sim/live-output.ts';
import { Pool } from '../sim/pool.ts';
import { readTarget, type ProgramOptions } from '../sim/target.ts';
import { catchSignals } from './interruption.ts';
import { printLines } from './print.ts';
import { report } from './report.ts';

const DEFAULT_SEEDS = [1, 100] as const;

/** How often progress is shown on a terminal, and how often it gets a line elsewhere, in milliseconds. */
const progressEveryMs = { terminal: 100, log: 2000 };

/** The most failed seeds that the summary names. */
const MOST_SEEDS_NAMED = 20;

/** The options of `backtab sim`. */
export interface SimOptions extends ProgramOptions {
  seed?: number;
  seeds?: readonly [first: number, last: number];
  faults?: readonly FaultFamily[];
  keepGoing?: boolean;
  jobs?: number;
  timeLimit?: number;
  watchdog?: number;
  /** False for `--no-save`. */
  save?: string | false;
  trace?: string[];
}

/** Runs the command. Resolves to the tool's exit status. */
export async function sim(
  path: string,
  args: readonly string[],
  options: SimOptions,
): Promise<number> {
  const interrupted = catchSignals();
  const { failure, ...target } = await readTarget(path, args, options);
  const { seed, seeds, faults, timeLimit, watchdog } = options;
  if (failure !== undefined && (seed ?? seeds ?? faults ?? timeLimit) !== undefined) {
    throw new ToolError(
      `${path} has its own seed, faults and time limit; remove --seed, --seeds, --faults and --time-limit`,
    );
  }
  if (options.trace && (seed ?? failure) === undefined) {
    throw new ToolError('--trace shows one run; add --seed');
  }
  const simulation = {
    ...target.options,
    ...(faults && { faults }),
    ...(timeLimit && { timeLimitMs: timeLimit }),
    ...(watchdog && { watchdogMs: watchdog }),
  };
  const command = new SimCommand(path, args, options, simulation);
  try {
    const running = failure
      ? command.replayFile(failure)
      : seed === undefined
        ? command.search()
        : command.replaySeed(seed);
    return await Promise.race([running, interrupted]);
  } finally {
    command.close();
  }
}

class SimCommand {
  readonly #path: string;
  readonly #args: readonly string[];
  readonly #options: SimOptions;
  readonly #simulation: SimulationOptions;
  readonly #pool: Pool;
  readonly #progress = new Progress(process.stderr);
  readonly #began = performance.now();
  #shownAt = this.#began;

  constructor(
    path: string,
    args: readonly string[],
    options: SimOptions,
    simulation: SimulationOptions,
  ) {
    this.#path = path;
    this.#args = args;
    this.#options = options;
    this.#simulation = simulation;
    this.#pool = new Pool(simulation);
  }

  async search(): Promise<number> {
    const { seeds = DEFAULT_SEEDS, keepGoing, jobs = availableParallelism() } = this.#options;
    const [first, last] = seeds;
    const threads = Math.min(jobs, last - first + 1);
    await this.#pool.prepare(threads);
    const families = this.#simulation.faults ?? defaultFaults;
    const hint = this.#options.faults ? '' : ' (--faults adds more)';
    process.stderr.write(
      `Searching seeds ${first} to ${last} on ${counted(threads, 'thread')}; faults: ${families.join(', ') || 'none'}${hint}\n`,
    );
    if (this.#options.faults?.join() === 'network' && this.#simulation.nodes.length === 1) {
      report('a single program has no network faults, as loopback has none; use a cluster file');
    }
    const result = await search((request) => this.#pool.run(request), threads, {
      ...{ seeds, keepGoing },
      onprogress: (progress) => this.#showProgress(progress),
    });
    this.#progress.clear();
    const { runs, failedSeeds, finding, uncovered, faultCounts } = result;
    if (finding !== undefined) await this.#report(finding);
    const named = failedSeeds.slice(0, MOST_SEEDS_NAMED).join(', ');
    const more = failedSeeds.length > MOST_SEEDS_NAMED ? ', …' : '';
    const verdict = finding
      ? `${failedSeeds.length} of ${counted(runs, 'seed')} failed (${named}${more})`
      : `${counted(runs, 'seed')} passed`;
    const injected = Object.entries(faultCounts).map(([kind, count]) => `${count} ${kind}`);
    const real = formatDuration(performance.now() - this.#began);
    await printLines([
      ...(finding && !keepGoing
        ? []
        : uncoveredLines(uncovered, `any of ${counted(runs, 'seed')}`)),
      `Faults injected: ${injected.join(', ') || 'none'}`,
      `${verdict} in ${real}, with ${formatDuration(result.timeMs)} of virtual time`,
    ]);
    return finding ? 1 : 0;
  }

  async replaySeed(seed: number): Promise<number> {
    const result = await this.#show(seed);
    if (hasFailed(result)) {
      this.#progress.show('Replaying and shrinking');
      const finding = await investigate((request) => this.#pool.run(request), result);
      this.#progress.clear();
      await this.#report(finding);
    }
    const unheld = result.coverage.flatMap(([message, held]) => (held ? [] : message));
    await printLines([...uncoveredLines(unheld, 'this run'), formatSummary(result)]);
    return hasFailed(result) ? 1 : 0;
  }

  async replayFile(file: FailureFile): Promise<number> {
    const result = await this.#show(file.seed, file.faults);
    if (hasFailed(result)) {
      const finding = { original: result, shrunk: result, isReplayable: true };
      await printLines([...formatReport(finding).split('\n'), '']);
    }
    if (result.hash !== file.hash) {
      report(
        `the replay differs from the saved run, whose hash is ${file.hash}; it was saved by backtab ${file.backtab}, this is ${version}, and a seed belongs to one build`,
      );
    }
    await printLines([formatSummary(result)]);
    return hasFailed(result) ? 1 : 0;
  }

  close(): void {
    this.#progress.clear();
    this.#pool.close();
  }

  /** Runs one seed with its output. */
  async #show(seed: number, faults?: readonly FaultPlace[]): Promise<RunResult> {
    const output = new LiveOutput(this.#simulation.nodes.length > 1);
    const observer = { onevent: output.show.bind(output), trace: this.#options.trace };
    try {
      return await this.#pool.run({ seed, faults, isQuick: false }, observer);
    } finally {
      output.end();
    }
  }

  #showProgress({ done, total, failed, shrinkingRuns }: SearchProgress): void {
    const now = performance.now();
    const { isTTY } = process.stderr;
    if (now - this.#shownAt < (isTTY ? progressEveryMs.terminal : progressEveryMs.log)) return;
    this.#shownAt = now;
    const rate = ((1000 * done) / (now - this.#began)).toFixed(1);
    const line =
      shrinkingRuns === undefined
        ? `${done} of ${total} seeds, ${failed} failed, ${rate} a second`
        : `Replaying and shrinking: ${counted(shrinkingRuns, 'run')}`;
    if (isTTY) this.#progress.show(line);
    else process.stderr.write(`${line}\n`);
  }

  async #report(finding: Finding): Promise<void> {
    const { seed } = finding.original;
    const saved = await this.#save(finding);
    await printLines([
      ...formatReport(finding).split('\n'),
      '',
      'Replay the seed:',
      `    ${this.#replayCommand(seed)}`,
      ...(saved === undefined
        ? []
        : [
            'Replay the shrunk run, from a file that has all it needs:',
            `    backtab sim ${quoted(saved)}`,
          ]),
      '',
    ]);
  }

  /** Returns the path of the failure's file, if it was written. */
  async #save({ shrunk }: Finding): Promise<string | undefined> {
    const stem = basename(this.#path).replace(/\.[^.]*$/, '');
    const { save: path = `${stem}.seed-${shrunk.seed}.json` } = this.#options;
    if (path === false) return undefined;
    const text = await this.#pool.save(shrunk);
    try {
      writeFileSync(path, text);
      return path;
    } catch (error) {
      report(
        `cannot save the failure as ${path}: ${fileProblem(error)}; choose a path with --save`,
      );
      return undefined;
    }
  }

  #replayCommand(seed: number): string {
    const { faults, timeLimit, watchdog, env, file, dir, archive } = this.#options;
    const words = [
      ...['backtab', 'sim', this.#path, '--seed', String(seed)],
      ...(faults ? ['--faults', faults.join(',') || 'none'] : []),
      ...(timeLimit ? ['--time-limit', String(timeLimit / 1000)] : []),
      ...(watchdog ? ['--watchdog', String(watchdog / 1000)] : []),
      ...env.flatMap((pair) => ['--env', pair.join('=')]),
      ...file.flatMap(({ guest, host }) => ['--file', `${guest}=${host}`]),
      ...dir.flatMap(({ guest, host }) => ['--dir', `${guest}=${host}`]),
      ...archive.flatMap((mount) => ['--archive', `${mount.path}=${mount.archive}`]),
      ...(this.#args.length > 0 ? ['--', ...this.#args] : []),
    ];
    return words.map(quoted).join(' ');
  }
}

function uncoveredLines(messages: readonly string[], where: string): string[] {
  if (messages.length === 0) return [];
  return [`These assertions never held in ${where}:`, ...messages.map((text) => `    ${text}`)];
}

/** A word as a POSIX shell reads it. */
function quoted(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
