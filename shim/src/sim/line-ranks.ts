/** Which lines of a report's section matter most. */
import { isLibraryFrame } from './library-frames.ts';

/** Gives each line a rank. Low ranks are kept first, and the few lines with 0 always. */
export type Ranking = (lines: readonly string[]) => number[];

const FAULT = /^ +\d+\.\d{6} s +\S+ +(\S+)/;

/** For a few lines that are all needed. */
export const rankAll: Ranking = (lines) => lines.map(() => 0);

/** The verdict on ext4 comes before the rules. */
export const rankVerdict: Ranking = (lines) =>
  lines.map((line) => Number(line.startsWith('Rule ')));

/** A message keeps both ends, and a deadlock the threads that wait for locks. */
export const rankMessage: Ranking = (lines) =>
  lines.map((line, index) => {
    if (index < 3) return 0;
    return / waits for .*(mutex|lock)/.test(line) ? 1 : Math.min(index, 1 + lines.length - index);
  });

/** A stack keeps the program's innermost source line. */
export const rankStack: Ranking = (lines) => {
  const own = lines.findIndex((line) => /^ .*:\d+\b/.test(line) && !isLibraryFrame(line));
  return lines.map((_, index) => (index < 2 || index === own ? 0 : index));
};

/** Output keeps its end. */
export const rankOutput: Ranking = (lines) =>
  lines.map((_, index) => (index === 0 ? 0 : lines.length - 1 - index));

/** Output that begins with a failed expectation mostly keeps that. */
export const rankExpectation: Ranking = (lines) =>
  lines.map((_, index) => (index < 2 ? 0 : Math.min(index, 9 * (lines.length - index))));

/**
 * A list keeps the latest faults of each kind. Each of them keeps the top of its stack, a loss for each
 * rule, and the losses of the files that `complaint` names.
 */
export function rankFaults(complaint: string): Ranking {
  const named = new Set(complaint.match(/[\w.-]*\w/g));
  return (lines) => {
    const kinds = lines.map((line) => FAULT.exec(line)?.[1]);
    const countFault = counter();
    const ages = kinds.toReversed().map(countFault).reverse();
    const last = kinds.findLastIndex(Boolean);
    let [age, countDetail] = [0, counter()];
    return lines.map((line, index) => {
      if (index === 0) return 0;
      if (kinds[index] !== undefined) {
        [age, countDetail] = [ages[index] ?? 0, counter()];
        return index === last ? 0 : age;
      }
      const loss = /\[rule .*\]$|half-open/.exec(line)?.[0];
      if (loss === undefined) return age + Math.max(1, countDetail('stack') - 2);
      const isNamed = line.match(/(?<=\/)[^/ ]+(?= )/g)?.some((name) => named.has(name));
      return age + (isNamed ? countDetail('named') / 4 : countDetail(loss));
    });
  };
}

/** Returns a function that says how often it has got a key. */
function counter(): (key: string | undefined) => number {
  const counts = new Map<string | undefined, number>();
  return (key) => {
    const count = (counts.get(key) ?? 0) + 1;
    counts.set(key, count);
    return count;
  };
}
