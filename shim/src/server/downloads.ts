/**
 * Ends the downloads of a failed start. A stalled one would keep a process of Node.js alive, and the next start
 * would wait for it too. Starts share the files of their package, so only the last of those that overlap ends any.
 */
import { sleep } from './timers.ts';

const inFlight = new Set<AbortController>();
let users = 0;
let hasFailed = false;

/** Does work that may begin downloads, or wait for those of other work. */
export async function withDownloads<T>(work: () => Promise<T>): Promise<T> {
  if (users++ === 0) hasFailed = false;
  try {
    return await work();
  } catch (error) {
    hasFailed = true;
    throw error;
  } finally {
    if (--users === 0 && hasFailed && inFlight.size > 0) {
      for (const each of inFlight) each.abort();
      // The caches must have dropped them before the caller tries again.
      await sleep(0);
    }
  }
}

/** Runs a transfer. One that begins during no such work is never aborted. */
export async function download<T>(transfer: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  if (users > 0) inFlight.add(controller);
  return await transfer(controller.signal).finally(() => inFlight.delete(controller));
}
