/** A worker thread of `backtab sim`. It runs one seed at a time. */
import { parentPort, workerData } from 'node:worker_threads';
import {
  simulation,
  SimulationError,
  type SimEvent,
  type SimulationOptions,
} from '../../../shim/src/sim/index.ts';
import type { FromWorker, ToWorker } from './messages.ts';

const shownEvents = ['stdout', 'stderr', 'fault', 'syscall'];

const post = (message: FromWorker): void => parentPort?.postMessage(message);
// cast: pool.ts starts this worker.
const ready = simulation(workerData as SimulationOptions);
// The first request reports it.
ready.catch(() => undefined);

function onevent(event: SimEvent): void {
  if (shownEvents.includes(event.type)) post({ type: 'event', event });
}

async function answer(message: ToWorker): Promise<FromWorker> {
  const sim = await ready;
  if (message.type === 'prepare') return { type: 'prepared' };
  if (message.type === 'save') return { type: 'saved', text: await sim.failureFile(message.run) };
  const { request, isShown, trace } = message;
  const result = await sim.run(request.seed, { ...request, trace, ...(isShown && { onevent }) });
  return { type: 'result', result };
}

parentPort?.on('message', (message: ToWorker) => {
  answer(message).then(post, (error: unknown) => {
    const isExpected = error instanceof SimulationError;
    const text = error instanceof Error ? (isExpected ? error.message : error.stack) : undefined;
    post({ type: 'error', message: text ?? String(error), isExpected });
  });
});
