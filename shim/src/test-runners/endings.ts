/**
 * A driver's pool has to see that its connections have ended, before a test takes one of them. The pool's answer
 * does not imply that: on macOS, loopback delivers from a thread of the kernel, so a reset can arrive later.
 */
import type { Lease, Request } from './protocol.ts';
import { openClients, type Client } from './socket-rules.ts';

/** A connection that the old server had not accepted yet goes to the new one, and does not end. */
const PATIENCE_MS = 2000;

/** Call it before sending a request. Its result waits for the connections that the request has ended. */
export function endingsOf(request: Request, servers: Lease['servers']): () => Promise<void> {
  const drops = request.type === 'call' && /^faults\.(crash|dropConnections)$/.test(request.method);
  const port = drops ? servers.find(({ name }) => name === request.name)?.port : undefined;
  const dropped = [...openClients()].filter((client) => client.port === port);
  return async () => {
    const resets = request.type === 'reset' || request.type === 'lease';
    await allEnded(resets ? [...openClients()].filter((client) => client.isStale()) : dropped);
    // Drivers react in callbacks of their own, and those in native code have no socket to wait for.
    for (let turn = 0; turn < 2; turn++) await new Promise<void>((done) => void setImmediate(done));
  };
}

/** A socket whose data is not being read may not get to its end. One with an iterator only seems paused. */
function isReading({ socket }: Client): boolean {
  const isPaused = socket.isPaused() && socket.listenerCount('readable') === 0;
  return socket.readableLength === 0 && !isPaused;
}

async function allEnded(clients: readonly Client[]): Promise<void> {
  const reading = clients.filter(isReading);
  if (reading.length === 0) return;
  const { promise: expired, resolve } = Promise.withResolvers<undefined>();
  const timer = setTimeout(resolve, PATIENCE_MS);
  await Promise.race([Promise.all(reading.map(({ ended }) => ended)), expired]);
  clearTimeout(timer);
  for (const client of reading) openClients().delete(client);
}
