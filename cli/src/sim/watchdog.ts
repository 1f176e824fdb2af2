import type { Worker } from 'node:worker_threads';
import { INTERRUPT } from './messages.ts';

/** How often the heartbeat is looked at, in milliseconds. */
const CHECK_MS = 250;

/**
 * Watches a worker whose run may never yield. If its heartbeat stands still for `limitMs` of its own CPU
 * time, the inspector makes it report the stack that it is stuck in.
 *
 * @returns what ends the watch
 */
export function watch(
  worker: Worker,
  heartbeat: Int32Array,
  limitMs: number,
  fail: (error: unknown) => void,
): () => void {
  let last = { beat: 0, cpuMs: Infinity };
  let isOver = false;
  const check = async (): Promise<void> => {
    // Until its run begins, a worker is compiling, or is not even there to be asked.
    const cpuMs = Atomics.load(heartbeat, 0) === 0 ? 0 : await cpuTime(worker);
    const beat = Atomics.load(heartbeat, 0);
    if (isOver) return;
    if (beat !== last.beat && cpuMs > 0) last = { beat, cpuMs };
    if (cpuMs - last.cpuMs >= limitMs) await interrupt(worker);
    else timer.refresh();
  };
  const timer = setTimeout(
    () => void check().catch((error: unknown) => isOver || fail(error)),
    CHECK_MS,
  );
  return () => {
    isOver = true;
    clearTimeout(timer);
  };
}

/** A loaded machine must not look like a loop. Early releases of Node.js 24 have only real time. */
async function cpuTime(worker: Partial<Pick<Worker, 'cpuUsage'>>): Promise<number> {
  const usage = await worker.cpuUsage?.();
  return usage === undefined ? performance.now() : (usage.user + usage.system) / 1000;
}

/** The inspector's messages interrupt WebAssembly, so an error created by one has the loop's frames. */
async function interrupt(worker: Worker): Promise<void> {
  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connect();
  const { promise: attached, resolve } = Promise.withResolvers<string>();
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (workerInfo.title.startsWith(`[worker ${worker.threadId}]`)) resolve(sessionId);
  });
  worker.once('exit', () => session.disconnect());
  await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  const params = { expression: `${INTERRUPT}(new Error())` };
  await session.post('NodeWorker.sendMessageToWorker', {
    sessionId: await attached,
    message: JSON.stringify({ id: 1, method: 'Runtime.evaluate', params }),
  });
}
