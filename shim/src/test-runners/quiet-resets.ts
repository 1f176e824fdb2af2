/**
 * Keeps a reset between two tests from failing the run. A `pg.Pool` without a listener for `error` discards a
 * closed connection, and then throws from the socket's event. That is an uncaught exception.
 */
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { mainRealm } from '../nodejs/globals.ts';

/** Jest loads this module anew for each file, whose connections may stay open until the next file's reset. */
const STATE = Symbol.for('backtab.quiet-resets');

interface State {
  readonly ports: Set<number | undefined>;
  /** How many resets are in flight. At other times, such as during a fault, exceptions pass. */
  resets: number;
}

function watchSockets(): State {
  const state: State = { ports: new Set(), resets: 0 };
  subscribe('net.client.socket', (message) => {
    // cast: what Node.js publishes there.
    const { socket } = message as { socket: Socket };
    socket.once('connect', () => {
      if (!state.ports.has(socket.remotePort)) return;
      const emit = socket.emit.bind(socket);
      socket.emit = (event: string, ...args: unknown[]): boolean => {
        try {
          return emit(event, ...args);
        } catch (error) {
          if (state.resets > 0 && ['error', 'end', 'close'].includes(event)) return true;
          throw error;
        }
      };
    });
  });
  Reflect.set(mainRealm, STATE, state);
  return state;
}

// cast: only `watchSockets` sets it.
const stateOf = (): State => (Reflect.get(mainRealm, STATE) as State | undefined) ?? watchSockets();

/** Covers the connections that this thread makes to a port from now on. */
export function coverPort(port: number): void {
  stateOf().ports.add(port);
}

/** Ignores what the drivers throw about those connections until the work is done. */
export async function quietly<T>(work: Promise<T>): Promise<T> {
  const state = stateOf();
  state.resets++;
  return await work.finally(() => state.resets--);
}
