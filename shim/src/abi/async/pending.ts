import type { Readiness } from '../readiness.ts';

/** Ends a call. `outcome` returns its result or throws; it is not called after a cancellation. */
type Complete<T> = (outcome: () => T) => void;

/**
 * What an `async` host function returns for a call that the guest can cancel. A plain promise is for
 * one that it cannot, such as a change to a disk: the guest's cancellation then waits for the result.
 */
export class Pending<T> {
  /** Begins to wait, and returns what cancels the call. It must not complete before it returns. */
  readonly start: (complete: Complete<T>) => () => void;

  private constructor(start: (complete: Complete<T>) => () => void) {
    this.start = start;
  }

  /**
   * Calls `finish` as soon as something is ready. From then on the call cannot be cancelled, so
   * a cancellation never loses what `finish` has taken from a queue.
   *
   * @param cancel - undoes what the call has begun
   */
  static when<T>(readiness: Readiness, finish: () => T, cancel?: () => void): T | Pending<T> {
    if (readiness.ready()) return finish();
    return new Pending((complete) => {
      const stopWatching = onceReady(readiness, () => complete(finish));
      return () => {
        stopWatching();
        cancel?.();
      };
    });
  }

  /** A call that a signal cancels. A result that arrives afterwards is disposed of. */
  static abortable<T>(run: (signal: AbortSignal) => Promise<T>): Pending<T> {
    return new Pending((complete) => {
      const controller = new AbortController();
      const { signal } = controller;
      run(signal).then(
        (value) => (signal.aborted ? disposeOf(value) : complete(() => value)),
        (error: unknown) => {
          if (signal.aborted) return;
          complete(() => {
            throw error;
          });
        },
      );
      return () => controller.abort();
    });
  }
}

/** Disposes of a result that no guest will get, if it is a resource. */
export function disposeOf(value: unknown): void {
  (value as Partial<Disposable> | undefined)?.[Symbol.dispose]?.();
}

/**
 * Calls back when something that is not ready has become so. The call comes from a microtask, since
 * watchers are told in the middle of their source's work.
 *
 * @returns what withdraws the request.
 */
export function onceReady(readiness: Readiness, callback: () => void): () => void {
  let isWithdrawn = false;
  const look = (): void => {
    if (isWithdrawn) return;
    if (readiness.ready()) callback();
    else unwatch = readiness.watch(later);
  };
  const later = (): void => void Promise.resolve().then(look);
  let unwatch = readiness.watch(later);
  return () => {
    isWithdrawn = true;
    unwatch();
  };
}
