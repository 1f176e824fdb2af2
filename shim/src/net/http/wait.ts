import type { Clock } from '../../host/clock.ts';
import type { Readiness } from '../readiness.ts';

/** The longest delay of a timer, in milliseconds: almost 25 days. */
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;

/** Calls back after a timeout in milliseconds, if there is one. Returns a function that prevents it. */
export function afterTimeout(
  clock: Clock,
  timeoutMs: number | undefined,
  callback: () => void,
): () => void {
  if (timeoutMs === undefined || timeoutMs > LONGEST_TIMEOUT_MS) return () => undefined;
  return clock.after(Math.max(0, timeoutMs), callback);
}

/** Calls back once, when one of the conditions may have become true. Returns a function that prevents it. */
export function watchAny(conditions: readonly Readiness[], callback: () => void): () => void {
  const cancel = (): void => {
    for (const cancelOne of cancels) cancelOne();
  };
  const cancels = conditions.map((condition) =>
    condition.watch(() => {
      cancel();
      callback();
    }),
  );
  return cancel;
}

/** Resolves to true when one of the conditions holds, or to false after the timeout. */
export function untilAny(
  clock: Clock,
  conditions: readonly Readiness[],
  timeoutMs?: number,
): Promise<boolean> {
  return new Promise((resolve) => {
    let stopWatching = (): void => undefined;
    const stopTimer = afterTimeout(clock, timeoutMs, () => {
      stopWatching();
      resolve(false);
    });
    const look = (): void => {
      if (conditions.some((condition) => condition.ready())) {
        stopTimer();
        resolve(true);
      } else {
        stopWatching = watchAny(conditions, look);
      }
    };
    look();
  });
}
