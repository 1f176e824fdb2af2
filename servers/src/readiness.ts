/** Finds out when a server is ready for clients. */
import type { Network, PublishedPort } from '../../shim/src/index.ts';
import { codeOf } from './errors.ts';
import type { Output } from './output.ts';
import type { Recipe, Running } from './recipe.ts';
import { sleep } from './timers.ts';

/** The pause between two probes grows to this, in milliseconds. */
const LONGEST_PAUSE_MS = 50;

/** The pause between two probes of a server that usually prints when it is ready, in milliseconds. */
const QUIET_PAUSE_MS = 500;

/** A proxy may keep an empty connection open, so {@link knock} waits no longer, in milliseconds. */
const KNOCK_MS = 5000;

/** Resolves when the server is ready in its network. Rejects if it ends first. */
export async function untilReady(
  { port, probe, readyOutput }: Recipe,
  running: Running,
  sockets: Network,
  output: Output,
): Promise<void> {
  const { ended } = running;
  // cast: a callback sets it, which the compiler does not see.
  let hasPrinted = false as boolean;
  const printed =
    readyOutput === undefined
      ? undefined
      : output.waitFor(readyOutput).then((isFound) => (hasPrinted = isFound));
  const isAnnounced = async (): Promise<boolean> => {
    await sleep(QUIET_PAUSE_MS, printed);
    return hasPrinted;
  };
  const needsProbe = printed === undefined || !(await isAnnounced());
  await sockets.waitForListener(running.node.ip, port, { signal: ended });
  if (probe === undefined || !needsProbe) return;
  for (let pauseMs = 1; !hasPrinted; pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS)) {
    ended.throwIfAborted();
    try {
      if (await probe(await running.connect())) return;
    } catch (error) {
      // A server that is starting may drop connections, and one that fails leaves before it reports why.
      const passing = ['ECONNREFUSED', 'ECONNRESET', 'EPIPE', 'EHOSTUNREACH'];
      if (!passing.includes(String(codeOf(error)))) throw error;
    }
    await sleep(pauseMs, printed);
  }
}

/**
 * Resolves when the server has closed an empty connection, which shows that its start is complete. Until
 * then it may open more listeners, and needs this thread for that, which a synchronous client would block.
 */
export function knock({ host, port }: PublishedPort): Promise<void> {
  // Not an import, which bundlers for pages would try to resolve.
  const socket = process.getBuiltinModule('node:net').connect(port, host);
  socket.setTimeout(KNOCK_MS, () => socket.destroy());
  socket
    .on('error', () => undefined)
    .end()
    .resume();
  return new Promise((resolve) => socket.on('close', () => resolve()));
}
