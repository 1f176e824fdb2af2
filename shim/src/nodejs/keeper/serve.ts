import type { MessagePort } from 'node:worker_threads';
import { Descriptors } from './descriptors.ts';
import { PHASE, phases, RESULT, type FromKeeper, type Request, type ToKeeper } from './protocol.ts';

/** How often parked descriptors are looked at, and so the longest that an idle keeper stays, in milliseconds. */
const SWEEP_MS = 1000;

/** The same on Linux and macOS. */
const EINVAL = 22;

/** Makes this thread the keeper. */
export function serveKeeper(origin: MessagePort): void {
  const descriptors = new Descriptors();
  const clients = new Map<number, Set<number>>();
  let latest = 0;
  const post = (message: FromKeeper): void => origin.postMessage(message);
  // oxlint-disable-next-line no-restricted-globals -- this thread has no node
  setInterval(() => {
    descriptors.sweep();
    if (clients.size === 0 && descriptors.isEmpty) post({ type: 'idle', client: latest });
  }, SWEEP_MS);
  origin.on('message', (message: ToKeeper) => {
    const { client } = message;
    if (message.type === 'release') {
      descriptors.close(clients.get(client) ?? []);
      clients.delete(client);
      post({ type: 'released', client });
      return;
    }
    const { port, call } = message;
    const own = new Set<number>();
    clients.set((latest = client), own);
    port.on('message', (request: Request) => {
      if (Atomics.compareExchange(call, PHASE, phases.asked, phases.serving) !== phases.asked)
        return;
      Atomics.store(call, RESULT, serve(descriptors, own, request));
      Atomics.compareExchange(call, PHASE, phases.serving, phases.idle);
      Atomics.notify(call, PHASE);
    });
  });
}

function serve(descriptors: Descriptors, own: Set<number>, request: Request): number {
  if (request.type === 'close') {
    descriptors.close(request.descriptors.filter((fd) => own.delete(fd)));
    return 0;
  }
  const { path, flags } = request;
  try {
    const fd = descriptors.open(typeof path === 'string' ? path : Buffer.from(path), flags);
    own.add(fd);
    return fd;
  } catch (error) {
    // cast: what the functions of node:fs throw.
    return (error as NodeJS.ErrnoException).errno ?? -EINVAL;
  }
}
