/** Finds out whether a failure with a power loss also happens under ext4's rules. */
import { realHost } from '../engine.ts';
import { lastWordsOf, signatureOf } from '../likeness.ts';
import type { Recording } from '../recording/format.ts';
import { hasFailed, type FailedRun, type RunResult } from '../result.ts';
import type { RunOptions } from '../run-options.ts';
import type { SimFileSystem } from './choice.ts';
import { ALL_DURABLE, lossRules, tagOf } from './losses.ts';

/** After the least number of runs, no more start once this much real time has passed. */
const trials = { least: 4, most: 64, budgetMs: 10_000 };

/** The most characters of another failure's message in a report. */
const MESSAGE_LENGTH = 150;

/** The losses of data that Linux can have written early, at a request that the simulated disk does not see. */
const LOST_DATA = /\[rule ext4-(?!journal)/;

/** What the faults of a failure do under ext4's rules. */
export interface Ext4Verdict {
  /**
   * `fails` if a run failed in the same way, `fails-differently` if runs failed only in other ways, `passes` if
   * ext4 left the power losses nothing to take, and `not-found` if the outcomes that were tried passed.
   */
  readonly verdict: 'fails' | 'fails-differently' | 'passes' | 'not-found';
  /** The number of runs that were tried. */
  readonly runs: number;
  /** The run that failed. Its `fileSystem` repeats it, and `failureFile` saves it. */
  readonly run?: FailedRun;
}

/** Repeats a run's faults with several outcomes. Resolves to undefined if it has no power loss. */
export async function tryExt4(
  run: (
    request: Pick<RunOptions, 'faults' | 'fileSystem'> & { seed: number; isQuick: boolean },
  ) => Promise<RunResult>,
  failed: FailedRun,
  recording?: Recording,
): Promise<Ext4Verdict | undefined> {
  if (powerLossesOf(failed).length === 0) return undefined;
  if (failed.fileSystem !== undefined) return { verdict: 'fails', runs: 0, run: failed };
  const { seed, faults } = failed;
  if (recording !== undefined) {
    const fileSystem = recording.runs[1]?.fileSystem;
    const result = fileSystem && (await run({ seed, faults, fileSystem, isQuick: false }));
    return (
      recording.ext4 && { ...recording.ext4, ...(result && hasFailed(result) && { run: result }) }
    );
  }
  const clock = realHost();
  const deadline = clock.now() + trials.budgetMs;
  const isSame = ({ failure }: FailedRun): boolean =>
    signatureOf(failure) === signatureOf(failed.failure);
  let other: FailedRun | undefined;
  let runs = 0;
  while (runs < trials.least || (runs < trials.most && clock.now() < deadline)) {
    const fileSystem: SimFileSystem = runs === 0 ? 'ext4' : `ext4:${runs}`;
    const request = { seed, faults, fileSystem, isQuick: runs++ > 0 };
    let result = await run(request);
    if (hasFailed(result) && request.isQuick && (isSame(result) || other === undefined)) {
      result = await run({ ...request, isQuick: false });
    }
    if (hasFailed(result)) {
      if (isSame(result)) return { verdict: 'fails', runs, run: result };
      other ??= result;
    }
    if (runs === 1 && powerLossesOf(result).every((detail) => detail.includes(ALL_DURABLE))) {
      if (other === undefined) return { verdict: 'passes', runs };
      break;
    }
  }
  return other
    ? { verdict: 'fails-differently', runs, run: other }
    : { verdict: 'not-found', runs };
}

/** The section of a report with the rules that its power losses have used, and the verdict. */
export function powerLossSections(run: FailedRun, ext4: Ext4Verdict | undefined): string[] {
  const details = powerLossesOf(run);
  if (details.length === 0) return [];
  const rules = Object.entries(lossRules)
    .filter(([rule]) => details.some((detail) => detail.includes(tagOf(rule))))
    .map(([rule, text]) => `Rule ${rule}: ${text}`);
  const verdict = run.fileSystem
    ? ["The failure happens under ext4's rules (data=ordered), which this run has used."]
    : verdictLines(ext4);
  // One exit status can stand for different errors.
  const words = ext4?.run && lastWordsOf(ext4.run.failure).at(-1);
  if (words && words !== lastWordsOf(run.failure).at(-1))
    verdict.push(`Its output ends differently: ${words}`);
  const onExt4 = ext4?.run ?? run;
  if (onExt4.failure.writesDirectly && powerLossesOf(onExt4).some((it) => LOST_DATA.test(it))) {
    verdict.push(
      'The program uses O_DIRECT or sync_file_range, which these rules ignore. If the lost data was written in that way, ext4 keeps it from its next commit on.',
    );
  }
  return [[...verdict, ...rules].join('\n')];
}

function verdictLines(ext4: Ext4Verdict | undefined): string[] {
  const option = (value = 'ext4'): string => `--file-system ${value} (API: fileSystem: '${value}')`;
  if (ext4 === undefined) return [`ext4's rules were not tried; search with ${option()}.`];
  const { verdict, runs, run } = ext4;
  if (run === undefined) {
    return verdict === 'passes'
      ? [
          "The failure does not happen under ext4's rules with these faults: syncs or ext4's default timers had made every change durable.",
          `A power loss at another moment may still fail; search with ${option()}.`,
        ]
      : [
          `The failure did not happen under ext4's rules in ${runs} runs with these faults and different choices of what survives.`,
          `That does not prove ext4 safe; search with ${option()}.`,
        ];
  }
  const replay = `To see that run, replay the failure file with ${option(run.fileSystem)}.`;
  if (verdict === 'fails')
    return ["The failure also happens under ext4's rules (data=ordered).", replay];
  const { node = 'the run', message, cause = message } = run.failure;
  return [
    `Under ext4's rules, these faults cause another failure (runs tried: ${runs}):`,
    `    ${`${node}: ${cause.replace(/\n.*/s, '')}`.slice(0, MESSAGE_LENGTH)}`,
    replay,
  ];
}

/** The details of a run's power losses. */
function powerLossesOf({ faults, scriptedFaults = [] }: RunResult): string[] {
  return [...faults, ...scriptedFaults].flatMap(({ kind, detail = '' }) =>
    kind === 'power' ? detail : [],
  );
}
