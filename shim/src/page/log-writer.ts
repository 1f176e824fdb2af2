import type { LogWriter, WriteLogMessage } from '../disk/index.ts';
import { startWorker } from './web-worker.ts';

/** Writes to a disk's log in a short-lived worker, because a page cannot write to a file in place. */
export const writeLogInWorker: LogWriter = async (file, writes) => {
  let worker: Worker | undefined;
  try {
    const started = (worker = startWorker(undefined, 'backtab log'));
    return await new Promise((resolve) => {
      started.onmessage = ({ data }) => resolve(data === true);
      started.onerror = (event) => {
        event.preventDefault();
        resolve(false);
      };
      started.postMessage({ type: 'write-log', file, writes } satisfies WriteLogMessage);
    });
  } catch {
    // The site serves the worker elsewhere, so the removal fails for lack of space.
    return false;
  } finally {
    worker?.terminate();
  }
};
