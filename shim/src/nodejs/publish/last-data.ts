/** Waits for the clients of an exiting node to take what it has sent. */
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { resetSocket } from '../sockets.ts';

/** How long a client may read nothing, in milliseconds. */
const STALL_MS = 10_000;

/** How often progress is sampled in that time. Samples are counted, so a busy thread blames no client. */
const SAMPLES = 10;

/** How often it is checked whether all sockets are done, in milliseconds. */
const POLL_MS = 10;

/**
 * Resolves when the system has taken all data of each socket, and its end. A client that stops reading
 * before that is reset, and the socket emits `close`.
 */
export async function deliverOrReset(
  sockets: ReadonlySet<Socket>,
  stallMs = STALL_MS,
): Promise<void> {
  const isPending = (socket: Socket): boolean => !socket.destroyed && !socket.writableFinished;
  const seen = new Map<Socket, { readonly progress: string; readonly repeats: number }>();
  for (let sampledAt = performance.now(); [...sockets].some(isPending);) {
    await sleep(POLL_MS);
    if (performance.now() - sampledAt < stallMs / SAMPLES) continue;
    sampledAt = performance.now();
    const queues = kernelQueues();
    for (const socket of [...sockets].filter(isPending)) {
      const progress = progressOf(socket, queues);
      const last = seen.get(socket);
      const repeats = last?.progress === progress ? last.repeats + 1 : 0;
      seen.set(socket, { progress, repeats });
      if (repeats === SAMPLES) resetSocket(socket);
    }
  }
}

/** A text that changes when the client reads. */
function progressOf(socket: Socket, queues: ReadonlyMap<string, string>): string {
  const { localPort, remotePort, bytesWritten, writableLength } = socket;
  // cast: Node.js itself tells the progress of a large write by this number.
  const { _handle: handle } = socket as Socket & { _handle?: { writeQueueSize?: number } };
  return [
    ...[bytesWritten - writableLength, handle?.writeQueueSize],
    ...[queues.get(`${localPort} ${remotePort}`), queues.get(`${remotePort} ${localPort}`)],
  ].join();
}

/**
 * The lengths of the queues of Linux's TCP sockets, by local and remote port. Linux lets a writer go on
 * only when a third of its buffer is free, which can be a megabyte and take a slow client minutes.
 */
function kernelQueues(): Map<string, string> {
  const queues = new Map<string, string>();
  for (const table of ['/proc/net/tcp', '/proc/net/tcp6']) {
    let text;
    try {
      text = readFileSync(table, 'latin1');
    } catch {
      continue;
    }
    const rows = text.matchAll(/^ *\d+: \w+:(\w+) \w+:(\w+) \w+ (\w+:\w+)/gm);
    for (const [, local = '', remote = '', lengths = ''] of rows) {
      queues.set(`${parseInt(local, 16)} ${parseInt(remote, 16)}`, lengths);
    }
  }
  return queues;
}
