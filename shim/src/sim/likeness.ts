/** Decides whether two runs have failed in the same way. */
import { excerpt } from './excerpt.ts';
import { isLibraryFrame } from './library-frames.ts';
import type { Failure } from './result.ts';

/** The last lines of output that can say why a program has ended. */
const LAST_LINES = 4;

/** A longer line is not compared, because a quick run keeps only the end of its output. */
const LONGEST_LINE = 500;

/** Words with digits, which may be the values that a check has seen. So may single words in quotes. */
const NUMBER = /\b[^\W\d]*\d\w*|\b[a-f]{8,}\b/g;
const QUOTED_WORD = /"[^"\s]*"|\B'[^'\s]*'\B/g;

const withoutNumbers = (line: string): string => line.replace(NUMBER, '0').trim();

/** What the simulator itself has seen of a failure, without the numbers in its message. */
export function signatureOf({ kind, node, message, cause = message }: Failure): string {
  const [line = ''] = cause.split('\n');
  if (kind === 'time-limit' || kind === 'deadlock') return kind;
  return `${kind} ${node} ${kind === 'status' && cause === message ? line : line.replace(/\d+/g, '0')}`;
}

/** The last lines of a node that has ended itself. One status, or an abort, can stand for many errors. */
export function lastWordsOf({ kind, node, cause, output }: Failure): string[] {
  if (cause === undefined ? kind !== 'status' : cause !== 'aborted') return [];
  const [, text = ''] = Object.entries(output).find(([name]) => name === node) ?? [];
  return text.trim() === '' ? [] : excerpt(text, LAST_LINES).slice(-LAST_LINES);
}

/** Whether two failures have the same signature, and the same last line apart from its values. */
export function isSameFailure(one: Failure, other: Failure): boolean {
  const lastLine = (failure: Failure): string => {
    const line = lastWordsOf(failure).at(-1) ?? '';
    return line.length > LONGEST_LINE ? '' : withoutNumbers(line).replace(QUOTED_WORD, '0');
  };
  return signatureOf(one) === signatureOf(other) && lastLine(one) === lastLine(other);
}

/** The last words and the place of a failure, as far as a shrunk one has others. Both must have stacks. */
export function lostInShrinking(original: Failure, shrunk: Failure): string[] {
  const words = [...lastWordsOf(original), ...unflushedBy(original)];
  const kept = new Set([...lastWordsOf(shrunk), ...unflushedBy(shrunk)].map(withoutNumbers));
  const hasLost = words.some((line) => !kept.has(withoutNumbers(line)));
  const place = placeOf(original);
  return [...(hasLost ? words : []), ...(place && place !== placeOf(shrunk) ? [place] : [])];
}

function unflushedBy({ node, unflushed = {} }: Failure): string[] {
  const [, text] = Object.entries(unflushed).find(([name]) => name === node) ?? [];
  return text ? excerpt(text, LAST_LINES).slice(-LAST_LINES) : [];
}

/** The innermost frame of the program's own code at a trap. */
function placeOf({ kind, stacks }: Failure): string | undefined {
  const frames = kind === 'trap' ? stacks[0]?.frames.split('\n') : undefined;
  return frames?.find((frame) => !isLibraryFrame(frame))?.trim();
}
