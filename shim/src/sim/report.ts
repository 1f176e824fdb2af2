/** The text that tells a person about a failure. */
import { boolean } from '../json.ts';
import { lenientOptions, requireMember } from '../lenient-options.ts';
import { powerLossSections } from './disk/verdict.ts';
import { formatDuration } from './duration.ts';
import { excerpt } from './excerpt.ts';
import { incidentSections, restartRemarks, timedList } from './incidents.ts';
import { fit, wrap, type Section } from './layout.ts';
import { isLibraryFrame } from './library-frames.ts';
import { lostInShrinking } from './likeness.ts';
import {
  rankAll,
  rankExpectation,
  rankFaults,
  rankMessage,
  rankOutput,
  rankStack,
  rankVerdict,
} from './line-ranks.ts';
import { faultKindsOf, type FailedRun, type Failure, type RunResult } from './result.ts';
import type { Finding, SearchResult } from './search.ts';
import { SOURCE_LINE } from './stacks.ts';

/** The lines of output that a report shows, of the node that failed and of each other one. */
const outputLines = { failed: 12, other: 4 };

/** The most ways of crashing that a summary lists. */
const MOST_CRASHES = 10;

/** A frame that waits for a lock, in C, C++, Rust or Go. */
const LOCKING = /pthread_(mutex|rwlock)_|mutex\S*lock|RwLock\S*::(read|write)/i;

/** A stack in a sanitizer's report. */
const SANITIZER_STACK = /^ +#0 /m;

/** A count with its noun. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** One line about a run, which ends with its hash. */
export function formatSummary(run: RunResult): string {
  requireMember('run', run, 'seed', 'the result of run()');
  const { seed, failure, timeMs, steps, hash } = run;
  const verdict = failure === undefined ? 'passed' : 'failed';
  const work = `${counted(steps, 'step')}, ${counted(faultKindsOf(run).length, 'fault')}`;
  return `seed ${seed} ${verdict} after ${formatDuration(timeMs)} of virtual time, ${work}, hash ${hash}`;
}

/**
 * Describes a failure: what happened, the faults that cause it, the stacks, and the last output.
 *
 * @param options - Without `full: true`, the report is abridged to two screens.
 */
export function formatReport(
  finding: Finding,
  options: { readonly full?: boolean | undefined } = {},
): string {
  requireMember('finding', finding, 'shrunk', 'the finding of a search');
  const { full } = lenientOptions('formatReport', options, { full: boolean });
  const sections = [...headlineSections(formatHeadline(finding.shrunk)), ...detailsOf(finding)];
  return full ? sections.map(({ text }) => text).join('\n\n') : fit(sections);
}

/** The report for an error, whose headline is whole so that a test can match it. @internal */
export function formatError(finding: Finding): string {
  return `${formatHeadline(finding.shrunk)}\n\n${fit(detailsOf(finding))}`;
}

function detailsOf(finding: Finding): Section[] {
  const { original, shrunk } = finding;
  const { failure, faults } = shrunk;
  const total = original.faults.length;
  const heading =
    faults.length === 0
      ? `It needs no fault${shrunk.scriptedFaults ? ' from the seed' : ''}.`
      : `Faults${faults.length < total ? ` (shrunk from ${total} to ${faults.length})` : ''}:`;
  const placed = faults.map((it) => ({ ...it, text: `${it.text} (${it.event} #${it.index})` }));
  const outputs = outputSections(failure);
  const rank = rankFaults([failure.message, ...outputs.map(({ text }) => text)].join('\n'));
  return [
    ...[timedList(heading, placed), ...incidentSections(shrunk)].map((text) => ({
      text,
      weight: 4,
      rank,
    })),
    ...(failure.hint ? [essential(failure.hint)] : []),
    ...powerLossSections(shrunk, finding.ext4).map((text) => ({
      text,
      weight: 3,
      rank: rankVerdict,
    })),
    ...exceptionSections(failure).map((text) => ({ text, weight: 1, rank: rankStack })),
    ...stackSections(failure),
    ...outputs,
    ...originalSections(finding),
    ...shrinkingSections(finding).map(essential),
  ];
}

const essential = (text: string): Section => ({ text, weight: 3, rank: rankAll });

/** After the headline, a sanitizer shows the access, the release and the allocation, and then lesser stacks. */
function headlineSections(headline: string): Section[] {
  if (!SANITIZER_STACK.test(headline)) return [{ text: headline, weight: 2, rank: rankMessage }];
  return headline
    .split('\n\n')
    .map((text, index) => ({ text, weight: index < 4 ? 2 : 2 / index, rank: rankStack }));
}

/** The same status and the same last line can still end two different failures. */
function originalSections({ original, shrunk }: Finding): Section[] {
  const lines = lostInShrinking(original.failure, shrunk.failure).map((line) => `    ${line}`);
  if (lines.length === 0) return [];
  const heading = `Before shrinking, seed ${original.seed} ended differently, which may be another failure:`;
  return [essential([heading, ...lines].join('\n'))];
}

function shrinkingSections({ isReplayable, isCutShort }: Finding): string[] {
  if (!isReplayable) {
    return [
      'A replay of this seed ran differently, so the failure was not shrunk. Known causes are a recursion ' +
        "beyond the engine's stack, a lack of memory, and a workload that uses real timers, real " +
        'randomness or state from an earlier run.',
    ];
  }
  if (!isCutShort) return [];
  return [
    'Shrinking was cut short, so fewer faults may be enough.\n' +
      'To continue, replay the failure file with --shrink-time 600 (and its --workload module, if any), or search with a larger shrinkTimeMs.',
  ];
}

/** What has failed, and when. */
export function formatHeadline({ seed, timeMs, failure }: FailedRun): string {
  const subject = failure.node === undefined ? '' : `${failure.node}${separatorOf(failure)}`;
  const message = failure.message.replace(/.*/, (line) => failure.cause ?? line);
  return `Seed ${seed} failed at ${formatDuration(timeMs)}: ${subject}${message}`;
}

/** The lines that qualify a search's verdict: crashed children, unreached assertions and what was not tested. */
export function formatRemarks(result: SearchResult): string[] {
  requireMember('result', result, 'runs', 'the result of search()');
  const { runs, childCrashes, uncovered, untested, empty = [], restarts } = result;
  const list = (heading: string, items: readonly string[]): string[] =>
    items.length === 0 ? [] : [heading, ...items.flatMap((item) => wrap(`    ${item}`))];
  const crashes = childCrashes.map(
    ({ node, process, cause, seed, runs: count }) =>
      `${process} on ${node} ${cause} (seed ${seed}${count > 1 ? ` and ${count - 1} more` : ''})`,
  );
  if (crashes.length > MOST_CRASHES) crashes.splice(MOST_CRASHES, Infinity, '…');
  const where = runs === 1 ? 'this run' : `any of ${runs} seeds`;
  return [
    ...list('These nodes were restarted:', restartRemarks(restarts)),
    ...list('These child processes crashed:', crashes),
    ...list(`These assertions never held in ${where}:`, uncovered),
    ...list('Not tested:', untested),
    ...list('Warning: this may have tested nothing:', empty),
  ];
}

function exceptionSections({ exception }: Failure): string[] {
  if (exception === undefined) return [];
  const subject = exception.isCaught ? 'The last exception, which was caught,' : 'The exception';
  return [`${subject} was thrown here:\n${exception.frames}`];
}

function separatorOf({ kind }: Failure): string {
  return kind === 'assertion' || kind === 'deadlock' ? ': ' : ' ';
}

/** Threads with the same stack share a section. */
function stackSections({ kind, message, stacks, exception }: Failure): Section[] {
  const groups = [...Map.groupBy(stacks, ({ node, frames }) => `${node}\n${frames}`).values()];
  if (kind === 'deadlock' || kind === 'time-limit') {
    // No thread has failed. Many with one stack are likely to be an idle pool.
    const order = (group: typeof stacks): number =>
      LOCKING.test(group[0]?.frames ?? '') ? 0 : group.length;
    groups.sort((a, b) => order(a) - order(b));
  }
  const share = SANITIZER_STACK.test(message) ? 0.4 : 1.2;
  let busy = 0;
  const sections = groups.map((group, index) => {
    const threads = group.map(({ thread }) => thread ?? 'the main thread').join(', ');
    const { node, frames = '' } = group[0] ?? {};
    const isIdle = index > 0 && frames.split('\n').every(isLibraryFrame);
    const weight = isIdle ? 0.1 : share * 0.8 ** busy++;
    return { text: `Stack of ${threads} on ${node}:\n${frames}`, weight, rank: rankStack };
  });
  const all = exception ? [exception, ...stacks] : stacks;
  const hasNoLines = all.length > 0 && !all.some(({ frames }) => SOURCE_LINE.test(frames));
  return hasNoLines
    ? [...sections, essential('For source lines, compile and link with -g.')]
    : sections;
}

function outputSections({ output, unflushed = {}, node }: Failure): Section[] {
  const names = Object.keys({ ...output, ...unflushed });
  return names
    .sort((a, b) => Number(a === node) - Number(b === node))
    .flatMap((name, index) => {
      const most = name === node ? outputLines.failed : outputLines.other;
      const section = (heading: string, texts: Failure['output']): Section[] => {
        const text = new Map(Object.entries(texts)).get(name) ?? '';
        if (text.trim() === '') return [];
        const lines = excerpt(text, most).map((line) => `    ${line}`);
        // A longer excerpt begins with a failed expectation.
        const [rank, share] = lines.length > most ? [rankExpectation, 3] : [rankOutput, 1.5];
        const weight = name === node ? share : 0.7 * 0.9 ** index;
        return [{ text: [heading, ...lines].join('\n'), weight, rank }];
      };
      return [
        ...section(`Last output of ${name}:`, output),
        ...section(`Output that ${name} had not flushed:`, unflushed),
      ];
    });
}
