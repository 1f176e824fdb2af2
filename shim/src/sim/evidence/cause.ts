/** Says why a process has died. To the engine, `abort` and fatal signals are all `unreachable`. */

/** The signals that mean a defect, by number. Servers end their children with the others. */
export const crashSignals: Readonly<Partial<Record<number, string>>> = {
  ...{ 4: 'SIGILL', 5: 'SIGTRAP', 6: 'SIGABRT', 7: 'SIGBUS' },
  ...{ 8: 'SIGFPE', 11: 'SIGSEGV', 31: 'SIGSYS' },
};

/** What libraries print just before they abort, and what that means. */
const lastWords: readonly (readonly [RegExp, string])[] = [
  [/Assertion failed: (.*)/g, 'failed an assertion'],
  [/terminating due to uncaught exception of type (.*)/g, 'did not catch an exception'],
  [/abi: terminating$/gm, 'called std::terminate'],
  [/panicked at (.*:\n.*)/g, 'panicked'],
];

/** Other threads can print this many lines between those words and the end. */
const LAST_LINES = 8;

/** Whether a cause is an exception that has reached `std::terminate`. */
export const isUncaught = (cause: string): boolean =>
  /did not catch an exception|called std::terminate/.test(cause);

/**
 * Returns a predicate, such as `failed an assertion: count == 2 (pool.c: main: 9)`, unless the trap says it.
 *
 * @param trap - the report of its trap, if it had one
 * @param output - what its node has printed last
 */
export function causeOfDeath(
  trap: string | undefined,
  signal: number,
  output: string,
): string | undefined {
  const name = crashSignals[signal] ?? `signal ${signal}`;
  const isOwnTrap = trap !== undefined && (signal === 0 || name === 'SIGILL');
  if (isOwnTrap || trap?.startsWith('unreachable') === false) return undefined;
  return name === 'SIGABRT' ? describeAbort(output) : `died of ${name}`;
}

function describeAbort(output: string): string {
  const end = output.trimEnd().split('\n').slice(-LAST_LINES).join('\n');
  // The words before the report of another process's trap were that one's.
  const own = end.replace(/^.*\) trapped: /s, '');
  const found = lastWords.flatMap(([pattern, meaning]) =>
    Array.from(own.matchAll(pattern), ({ index, 1: words = '' }) => ({ index, meaning, words })),
  );
  const last = found.sort((a, b) => a.index - b.index).at(-1);
  return last
    ? [last.meaning, last.words.replace('\n', ' ')].filter(Boolean).join(': ')
    : 'aborted';
}
