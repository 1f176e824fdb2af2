/**
 * Resets the clients of a killed node. Node.js closes the sockets of a terminated thread with an
 * end-of-file, by which a client would take a part of a response for all of it. Only the sockets' own
 * thread can reset them.
 */
import type { Socket } from 'node:net';

/** How long a kill waits for a thread that does not yield, in milliseconds. */
const PATIENCE_MS = 1000;

/** The indices in the shared state: the clients that lack their end, and whether they have been reset. */
const [UNFINISHED, IS_RESET] = [0, 1];

/** Creates the state that a node's thread shares with its supervisor. */
export function createClientState(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(8));
}

/**
 * Has a node's thread reset its clients. It blocks, so that the program does not outlive `kill()`.
 *
 * @param kill - asks the thread to kill its node
 */
export function resetClients(state: Int32Array, kill: () => void): void {
  if (Atomics.load(state, UNFINISHED) === 0) return;
  Atomics.store(state, IS_RESET, 0);
  kill();
  Atomics.wait(state, IS_RESET, 0, PATIENCE_MS);
}

/** The clients to which the node of this thread has not sent everything yet. */
export class UnfinishedClients {
  readonly #state: Int32Array;
  readonly #sockets = new Set<Socket>();

  constructor(state: Int32Array) {
    this.#state = state;
  }

  add(socket: Socket): void {
    const remove = (): void => {
      if (this.#sockets.delete(socket)) Atomics.sub(this.#state, UNFINISHED, 1);
    };
    this.#sockets.add(socket.on('finish', remove).on('close', remove));
    Atomics.add(this.#state, UNFINISHED, 1);
  }

  /** Tells the supervisor that the node has been killed, which resets them all. */
  confirmReset(): void {
    Atomics.store(this.#state, IS_RESET, 1);
    Atomics.notify(this.#state, IS_RESET);
  }
}
