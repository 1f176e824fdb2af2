/** Timers that a test's fake ones do not stop. The builds for Node.js replace the globals as well. */
import { unfaked } from '../host/unfaked.ts';

const start = unfaked('setTimeout', setTimeout);
const stop = unfaked('clearTimeout', clearTimeout);

/** Calls back after a time in milliseconds. Returns a function that cancels that. */
export function after(ms: number, callback: () => void): () => void {
  const timer = start(callback, ms);
  return () => stop(timer);
}

/** Resolves after a time in milliseconds, or earlier to the value of `early`, which must not reject. */
export function sleep<T>(ms: number, early?: Promise<T>): Promise<T | undefined> {
  return new Promise((resolve) => {
    const cancel = after(ms, () => resolve(undefined));
    void early?.then((value) => {
      cancel();
      resolve(value);
    });
  });
}
