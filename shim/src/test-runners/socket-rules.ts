/**
 * Changes what drivers see of their sockets, in a test file and in the threads and Node.js processes that it starts. A
 * reset between two tests is not reported as a failure, and a connection to the user's own server fails.
 */
import { statSync } from 'node:fs';
import { Socket } from 'node:net';
import { inheritedRules, passRulesToWorkers } from './worker-rules.ts';

/** The variable with which a project opts out of the guards. */
export const GUARD_SWITCH = 'BACKTAB_TEST_GUARD';

/** The variable that has the {@link SocketRules}, as JSON. */
export const RULES_VARIABLE = 'BACKTAB_TEST_SOCKETS';

/** What the pool tells each process. */
export interface SocketRules {
  /** The file `counter` of a server grows by one byte before each reset, and by another after it. */
  readonly servers: readonly { port: number; isRedis: boolean; counter: string }[];
  readonly own: readonly OwnServer[];
}

/** A server that the variable `name` named, before it was replaced. */
export interface OwnServer {
  readonly name: string;
  /** The variable and its file, for messages. */
  readonly source: string;
  readonly host: string;
  readonly port: number;
  /** Undefined unless the value was a URL. */
  readonly authority?: string;
  /** Whether a URL that was left alone, or a variable that was kept, has it too. Tests may then use it, unless `name` is changed back. */
  readonly isShared: boolean;
}

/** A test may spy on the module's function. */
const stat = statSync;

/** Jest loads this module anew for each file, whose connections may stay open until the next file's reset. */
const STATE = Symbol.for('backtab.socket-rules');

interface State {
  rules: SocketRules;
  env: NodeJS.ProcessEnv;
  readonly clients: Set<Client>;
}

/** An open connection of this thread to a test server. */
export interface Client {
  readonly socket: Socket;
  readonly port: number;
  /** Resolves when the socket has told its driver of its end. */
  readonly ended: Promise<void>;
  /** Whether it is older than the last reset. */
  isStale(): boolean;
}

type Emit = (event: string, ...args: unknown[]) => boolean;

/** The host and port of a URL, as they are written. */
export const authorityOf = (url = ''): string | undefined =>
  /\/\/(?:[^/]*@)?([^/?]+)/.exec(url)?.[1];

/** Gives all names of this machine one spelling. */
export function canonicalHost(host: string): string {
  const bare = host.toLowerCase().replace(/^\[(.*)\]$/, '$1');
  return ['', '127.0.0.1', '0.0.0.0', '::1'].includes(bare) ? 'localhost' : bare;
}

/** Applies the rules in `env` to the connections that this thread makes from now on. */
export function applySocketRules(env: NodeJS.ProcessEnv): void {
  const json = env[RULES_VARIABLE] ?? inheritedRules();
  if (json === undefined) return;
  // cast: the pool has written it.
  const state: State = { rules: JSON.parse(json) as SocketRules, env, clients: openClients() };
  const earlier: unknown = Reflect.get(Socket, STATE);
  if (earlier) return void Object.assign(earlier, state);
  Reflect.set(Socket, STATE, state);
  passRulesToWorkers(() =>
    JSON.stringify({ ...state.rules, ...(state.env[GUARD_SWITCH] === 'off' && { own: [] }) }),
  );
  const hostNames = new WeakMap<Socket, string>();
  const seen = new WeakSet<Socket>();
  // No diagnostics channel reports a socket that TLS puts on top of another.
  const own: unknown = Object.getOwnPropertyDescriptor(Socket.prototype, 'emit')?.value;
  Socket.prototype.emit = function (this: Socket, event: string, ...args: unknown[]): boolean {
    if (event === 'lookup') hostNames.set(this, String(args[3]));
    const isConnected = event === ('encrypted' in this ? 'secureConnect' : 'connect');
    if (isConnected && !admit(this, state, hostNames.get(this))) return true;
    // An interceptor such as Nock's gives the driver a socket that stands for the real one, and has no such event.
    if (isConnected || (event === 'data' && !seen.has(this))) {
      seen.add(this);
      const server = serverOf(this, state);
      if (server !== undefined) watchClient(this, server);
    }
    // cast: the method that this one hides.
    const emit = (own ??
      (Object.getPrototypeOf(Socket.prototype) as { emit: unknown }).emit) as Emit;
    return emit.call(this, event, ...args);
  };
}

/** The connections that have not ended yet, also those of earlier test files. */
export function openClients(): Set<Client> {
  // cast: only `applySocketRules` sets it.
  return (Reflect.get(Socket, STATE) as State | undefined)?.clients ?? new Set();
}

/** Lets this thread reach the user's own servers again. */
export function allowOwnServers(): void {
  Object.assign(Reflect.get(Socket, STATE) ?? {}, { env: { [GUARD_SWITCH]: 'off' } });
}

function serverOf(socket: Socket, { rules }: State): SocketRules['servers'][number] | undefined {
  return rules.servers.find(({ port }) => port === socket.remotePort);
}

/** Is called before a socket has sent anything. Returns false if it has destroyed it. */
function admit(socket: Socket, state: State, hostName: string | undefined): boolean {
  const isHost = (host: string): boolean =>
    [hostName, socket.remoteAddress].some((each) => each && canonicalHost(each) === host);
  const refusal = serverOf(socket, state) ? undefined : refusalOf(socket, state, isHost);
  if (refusal !== undefined) socket.destroy(refusal);
  return refusal === undefined;
}

/** @throws Error if a module has connected to one of the user's own servers before the rules were applied */
export function checkOpenSockets(): void {
  // cast: no public function has the open sockets.
  const handles = (process as { _getActiveHandles?: () => unknown[] })._getActiveHandles?.() ?? [];
  for (const socket of handles.filter((each) => each instanceof Socket)) {
    // cast: `applySocketRules` has set it.
    const refusal = refusalOf(socket, Reflect.get(Socket, STATE) as State, () => true);
    if (refusal !== undefined) throw refusal;
  }
}

function refusalOf(
  { remotePort }: Socket,
  { rules, env }: State,
  isHost: (host: string) => boolean,
): Error | undefined {
  const own = rules.own
    .filter(({ host, port }) => port === remotePort && isHost(host))
    .find(
      ({ name, isShared, authority = '' }) => !isShared || authorityOf(env[name]) === authority,
    );
  if (own === undefined || env[GUARD_SWITCH] === 'off') return undefined;
  return new Error(
    `backtab: this connection leads to your own server, that of ${own.source}; name the variables that have this address in the option ` +
      `variables, with a template or with false to keep them, and read them from process.env after backtab/test has set it, without a loader's override, or else set ${GUARD_SWITCH}=off`,
  );
}

/** Lists a socket in {@link openClients}, and hides the errors of resets. */
function watchClient(
  socket: Socket,
  { port, isRedis, counter }: SocketRules['servers'][number],
): void {
  const count = (): number => stat(counter, { throwIfNoEntry: false })?.size ?? NaN;
  let first: number;
  try {
    first = count();
  } catch {
    // A child with `--permission` may not read the file, and sees resets as they are.
    return;
  }
  let resolve: () => void;
  // The Node.js of a test's child process may lack `Promise.withResolvers`.
  const ended = new Promise<void>((done) => void (resolve = done));
  const client = { socket, port, ended, isStale: () => count() > first + 1 };
  // The socket below one of TLS no longer shows whether its data is being read.
  for (const other of 'encrypted' in socket ? openClients() : [])
    if (other.port === port && other.socket.localPort === socket.localPort)
      openClients().delete(other);
  openClients().add(client);
  const emit: Emit = socket.emit.bind(socket);
  socket.emit = (event: string, ...args: unknown[]): boolean => {
    if (event !== 'error' && event !== 'end' && event !== 'close') return emit(event, ...args);
    // A listener would not do, because some drivers remove all of them.
    if (event === 'close' || (event === 'end' && socket.allowHalfOpen)) {
      openClients().delete(client);
      resolve();
    }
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
