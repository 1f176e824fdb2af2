/** The text that tells a person about a failure. */
import { formatDuration } from './duration.ts';
import type { Failure, Fault, RunResult } from './result.ts';
import type { Finding } from './search.ts';

/** The most faults that a report lists. */
const MOST_FAULTS = 40;

/** The lines of output that a report shows, of the node that failed and of each other one. */
const outputLines = { failed: 12, other: 4 };

const SOURCE_LINE = /:\d+(, inlined)?\)$/m;

/** A count with its noun. @internal */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** One line about a run, which ends with its hash. */
export function formatSummary({ seed, failure, timeMs, steps, faults, hash }: RunResult): string {
  const verdict = failure === undefined ? 'passed' : 'failed';
  const work = `${counted(steps, 'step')}, ${counted(faults.length, 'fault')}`;
  return `seed ${seed} ${verdict} after ${formatDuration(timeMs)} of virtual time, ${work}, hash ${hash}`;
}

/** Describes a failure: what happened, the faults that cause it, the stacks, and the last output. */
export function formatReport({ original, shrunk, isReplayable }: Finding): string {
  const { failure, faults } = shrunk;
  const subject = failure.node === undefined ? '' : `${failure.node}${separatorOf(failure)}`;
  const total = original.faults.length;
  const heading =
    faults.length === 0
      ? 'It needs no fault.'
      : `Faults${faults.length < total ? ` (shrunk from ${total} to ${faults.length})` : ''}:`;
  const sections = [
    `Seed ${shrunk.seed} failed at ${formatDuration(shrunk.timeMs)}: ${subject}${failure.message}`,
    [heading, ...faultLines(faults)].join('\n'),
    ...stackSections(failure),
    ...outputSections(failure),
  ];
  if (!isReplayable) {
    sections.push(
      'A replay of this seed ran differently, so the failure was not shrunk. Known causes are a recursion ' +
        "beyond the engine's stack, a lack of memory, and a workload that uses real timers, real " +
        'randomness or state from an earlier run.',
    );
  }
  return sections.join('\n\n');
}

function separatorOf({ kind }: Failure): string {
  return kind === 'assertion' || kind === 'deadlock' ? ': ' : ' ';
}

function faultLines(faults: readonly Fault[]): string[] {
  const shown = faults.slice(-MOST_FAULTS);
  const width = Math.max(...shown.map(({ node }) => node.length));
  const lines = shown.flatMap(({ timeMs, node, text, event, index, detail }) => [
    `  ${(timeMs / 1000).toFixed(6).padStart(11)} s  ${node.padEnd(width)}  ${text} (${event} #${index})`,
    ...(detail ? [detail] : []),
  ]);
  const hidden = faults.length - shown.length;
  return hidden > 0 ? [`  … ${counted(hidden, 'earlier fault')}`, ...lines] : lines;
}

/** Threads with the same stack share a section. */
function stackSections({ stacks }: Failure): string[] {
  const groups = Map.groupBy(stacks, ({ node, frames }) => `${node}\n${frames}`);
  const sections = [...groups.values()].map((group) => {
    const threads = group.map(({ thread }) => thread ?? 'the main thread').join(', ');
    return `Stack of ${threads} on ${group[0]?.node}:\n${group[0]?.frames}`;
  });
  const hasNoLines = stacks.length > 0 && !stacks.some(({ frames }) => SOURCE_LINE.test(frames));
  return hasNoLines ? [...sections, 'For source lines, compile and link with -g.'] : sections;
}

function outputSections({ output, node }: Failure): string[] {
  return Object.entries(output)
    .filter(([, text]) => text.trim() !== '')
    .sort(([a], [b]) => Number(a === node) - Number(b === node))
    .map(([name, text]) => {
      const most = name === node ? outputLines.failed : outputLines.other;
      const lines = text.trimEnd().split('\n').slice(-most);
      return [`Last output of ${name}:`, ...lines.map((line) => `    ${line}`)].join('\n');
    });
}
