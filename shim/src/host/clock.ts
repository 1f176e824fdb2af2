/** Prevents a callback that has not run yet. */
export type Cancel = () => void;

/** Monotonic time and timers, in milliseconds. */
export interface Clock {
  /** A time that never goes back. */
  now(): number;
  /** Calls back once after `ms`, or after 24 days if that is sooner. */
  after(ms: number, callback: () => void): Cancel;
}

/** Calls back repeatedly, `ms` after the last time. */
export function every(clock: Clock, ms: number, callback: () => void): Cancel {
  let cancel: Cancel;
  const again = (): void => {
    cancel = clock.after(ms, again);
    callback();
  };
  cancel = clock.after(ms, again);
  return () => cancel();
}

/** Resolves after `ms`. */
export function sleep(clock: Clock, ms: number): Promise<void> {
  return new Promise((resolve) => clock.after(ms, resolve));
}

/** Settles as `work` does, or resolves to undefined if that takes longer than `ms`. */
export function within<T>(clock: Clock, ms: number, work: Promise<T>): Promise<T | undefined> {
  let cancel: Cancel;
  // Without Promise.withResolvers: `backtab join` runs this in Node.js 20.
  const timeout = new Promise<undefined>((resolve) => {
    cancel = clock.after(ms, () => resolve(undefined));
  });
  return Promise.race([work, timeout]).finally(() => cancel());
}
