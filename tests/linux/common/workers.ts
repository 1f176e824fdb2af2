/** Runs programs on the shim, in workers that are reused and can be stopped. */
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';

/** How a program ended. */
export interface Ending {
  /** The exit status, or else what stopped the program. */
  readonly end: number | string;
  /** Standard output, followed by standard error. */
  readonly output: string;
}

const idle: Worker[] = [];

/** Runs a program with an empty disk. */
export function runInWorker(program: string, timeoutMs: number): Promise<Ending> {
  const worker = idle.pop() ?? new Worker(join(import.meta.dirname, 'worker.ts'));
  return new Promise((resolve) => {
    const finish = (ending: Ending, isUsable: boolean): void => {
      clearTimeout(timeout);
      worker.off('message', onAnswer).off('error', onError).unref();
      if (isUsable) idle.push(worker);
      else void worker.terminate();
      resolve(ending);
    };
    const onAnswer = (ending: Ending): void => finish(ending, true);
    const onError = (error: unknown): void => finish({ end: String(error), output: '' }, false);
    const timeout = setTimeout(() => onError('timeout'), timeoutMs);
    worker.on('message', onAnswer).on('error', onError).postMessage(program);
  });
}
