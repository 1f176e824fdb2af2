/** Timers that a test's fake ones do not stop. The builds for Node.js replace the globals as well. */
import { unfaked } from '../../shim/src/host/unfaked.ts';

const start = unfaked('setTimeout', setTimeout);
const stop = unfaked('clearTimeout', clearTimeout);

/** Calls back after a time in milliseconds. Returns a function that cancels that. */
export function after(ms: number, callback: () => void): () => void {
  const timer = start(callback, ms);
  return () => stop(timer);
}

/** Resolves after a time in milliseconds, or earlier with `early`. */
export function sleep(ms: number, early?: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const cancel = after(ms, resolve);
    void early?.then(() => {
      cancel();
      resolve();
    });
  });
}
