/**
 * Changes what drivers see of their sockets, in a test file and in the Node.js processes that it starts. A reset
 * between two tests is not reported as a failure, and a connection to the user's own server fails.
 */
import { statSync } from 'node:fs';
import { Socket } from 'node:net';

/** The variable with which a project opts out of the guards. */
export const GUARD_SWITCH = 'BACKTAB_TEST_GUARD';

/** The variable that has the {@link SocketRules}, as JSON. @internal */
export const RULES_VARIABLE = 'BACKTAB_TEST_SOCKETS';

/** What the pool tells each process. @internal */
export interface SocketRules {
  /** The file `counter` of a server grows by one byte before each reset, and by another after it. */
  readonly servers: readonly { port: number; isRedis: boolean; counter: string }[];
  /** What the user's files have in variables that we have set. A loader may write that over ours. */
  readonly displaced: readonly { name: string; file: string; authority: string; port: number }[];
}

/** Jest loads this module anew for each file, whose connections may stay open until the next file's reset. */
const STATE = Symbol.for('backtab.socket-rules');

interface State {
  rules: SocketRules;
  env: NodeJS.ProcessEnv;
  refusals?: ReadonlyMap<number | undefined, string>;
}

type Emit = (event: string, ...args: unknown[]) => boolean;

/** The host and port of a URL, as they are written. @internal */
export const authorityOf = (url = ''): string | undefined =>
  /\/\/(?:[^/]*@)?([^/?]+)/.exec(url)?.[1];

/** Applies the rules in `env` to the connections that this thread makes from now on. */
export function applySocketRules(env: NodeJS.ProcessEnv): void {
  const json = env[RULES_VARIABLE];
  if (json === undefined) return;
  // cast: the pool has written it.
  const state: State = { rules: JSON.parse(json) as SocketRules, env };
  const earlier: unknown = Reflect.get(Socket, STATE);
  if (earlier) return void Object.assign(earlier, state);
  Reflect.set(Socket, STATE, state);
  // No diagnostics channel reports a socket that TLS puts on top of another.
  const own: unknown = Object.getOwnPropertyDescriptor(Socket.prototype, 'emit')?.value;
  Socket.prototype.emit = function (this: Socket, event: string, ...args: unknown[]): boolean {
    if (event === ('encrypted' in this ? 'secureConnect' : 'connect') && !admit(this, state))
      return true;
    // cast: the method that this one hides.
    const emit = (own ??
      (Object.getPrototypeOf(Socket.prototype) as { emit: unknown }).emit) as Emit;
    return emit.call(this, event, ...args);
  };
}

/** Adds to the applied rules that connections to these ports fail, each with its message. */
export function refusePorts(refusals: State['refusals']): void {
  Object.assign(Reflect.get(Socket, STATE), { refusals });
}

/** Is called before a socket has sent anything. Returns false if it has destroyed it. */
function admit(socket: Socket, state: State): boolean {
  const server = state.rules.servers.find(({ port }) => port === socket.remotePort);
  if (server !== undefined) hideResets(socket, server);
  const refusal = server ? undefined : refusalOf(socket, state);
  if (refusal !== undefined) socket.destroy(new Error(refusal));
  return refusal === undefined;
}

function refusalOf({ remotePort }: Socket, { rules, env, refusals }: State): string | undefined {
  if (env[GUARD_SWITCH] === 'off') return undefined;
  const own = rules.displaced.find(
    ({ name, authority, port }) => port === remotePort && authorityOf(env[name]) === authority,
  );
  if (own === undefined) return refusals?.get(remotePort);
  const cause = `${own.name} was changed from the test server to the one in ${own.file}`;
  return `backtab: ${cause}; load that file without overriding, or set ${GUARD_SWITCH}=off`;
}

function hideResets(socket: Socket, { isRedis, counter }: SocketRules['servers'][number]): void {
  const count = (): number => statSync(counter, { throwIfNoEntry: false })?.size ?? NaN;
  const first = count();
  const emit: Emit = socket.emit.bind(socket);
  socket.emit = (event: string, ...args: unknown[]): boolean => {
    if (event !== 'error' && event !== 'end' && event !== 'close') return emit(event, ...args);
    // The effects of a fault pass as they are.
    if (first % 2 === 0 && count() === first) return emit(event, ...args);
    // ioredis prints each error. A client of Redis that throws has not begun to reconnect, so nothing is caught.
    if (isRedis) return event === 'error' || emit(event, ...(event === 'close' ? [false] : args));
    try {
      return emit(event, ...args);
    } catch {
      // A `pg.Pool` without a listener for `error` discards the connection, and then throws.
      return true;
    }
  };
}
