/** A worker thread of `backtab sim`. It runs one seed at a time. */
import { parentPort, workerData } from 'node:worker_threads';
import { simulation, SimulationError, type SimEvent } from '../../../shim/src/sim/index.ts';
import { INTERRUPT, type FromWorker, type ToWorker, type WorkerStart } from './messages.ts';

const shownEvents = ['stdout', 'stderr', 'fault', 'syscall'];

// cast: pool.ts starts this worker.
const { options, heartbeat } = workerData as WorkerStart;
const post = (message: FromWorker): void => parentPort?.postMessage(message);
const ready = simulation(options, { onheartbeat: () => void Atomics.add(heartbeat, 0, 1) });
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
  Object.assign(globalThis, {
    [INTERRUPT](error: Error) {
      const result = sim.interrupt(error);
      // The pilot may be the run that hangs.
      if (result) post({ type: 'result', result: { ...result, seed: request.seed } });
    },
  });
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
