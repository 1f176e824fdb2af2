import { unfaked } from './unfaked.ts';

const queue = unfaked('queueMicrotask', queueMicrotask);
const now = Promise.resolve();

/** Reports an error as an uncaught exception. Nothing reports a worker's rejected promises to its page. */
function rethrow(error: unknown): void {
  queue(() => {
    throw error;
  });
}

/**
 * Like `queueMicrotask`, which is a slow call into the browser or Node.js. Microtasks run in a fixed
 * order, so they need no host.
 */
export function microtask(callback: () => void): void {
  now.then(callback).catch(rethrow);
}
