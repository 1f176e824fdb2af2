/** Keeps the drivers from reporting a reset between two tests, which closes their connections. */
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { mainRealm } from '../nodejs/globals.ts';
import type { ServerDescription } from './protocol.ts';

/** Jest loads this module anew for each file, whose connections may stay open until the next file's reset. */
const STATE = Symbol.for('backtab.quiet-resets');

/** Passes an event of a socket on to its listeners during a reset. */
type Filter = (emit: Socket['emit'], event: string, args: unknown[]) => boolean;

interface State {
  /** By the port of a server. */
  readonly filters: Map<number | undefined, Filter>;
  /** How many resets are in flight. At other times, such as during a fault, events pass as they are. */
  resets: number;
}

/** A `pg.Pool` without a listener for `error` discards the connection, and then throws an uncaught exception. */
const catching: Filter = (emit, event, args) => {
  try {
    return emit(event, ...args);
  } catch (error) {
    if (['error', 'end', 'close'].includes(event)) return true;
    throw error;
  }
};

/** ioredis prints each error. A client of Redis that throws has not begun to reconnect, so nothing is caught. */
const asOrderlyClose: Filter = (emit, event, args) =>
  event === 'error' || emit(event, ...(event === 'close' ? [false] : args));

function watchSockets(): State {
  const state: State = { filters: new Map(), resets: 0 };
  subscribe('net.client.socket', (message) => {
    // cast: what Node.js publishes there.
    const { socket } = message as { socket: Socket };
    socket.once('connect', () => {
      const filter = state.filters.get(socket.remotePort);
      if (filter === undefined) return;
      const emit = socket.emit.bind(socket);
      socket.emit = (event: string, ...args: unknown[]): boolean =>
        state.resets > 0 ? filter(emit, event, args) : emit(event, ...args);
    });
  });
  Reflect.set(mainRealm, STATE, state);
  return state;
}

// cast: only `watchSockets` sets it.
const stateOf = (): State => (Reflect.get(mainRealm, STATE) as State | undefined) ?? watchSockets();

/** Covers the connections that this thread makes to a server from now on. */
export function cover({ env, port }: ServerDescription): void {
  if ('DATABASE_URL' in env) stateOf().filters.set(port, catching);
  if ('REDIS_URL' in env) stateOf().filters.set(port, asOrderlyClose);
}

/** Filters the events of those connections until the work is done. */
export async function quietly<T>(work: Promise<T>): Promise<T> {
  const state = stateOf();
  state.resets++;
  return await work.finally(() => state.resets--);
}
