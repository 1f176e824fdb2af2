/** What all servers' packages share: starting, waiting for readiness, publishing and stopping. */
import {
  DEFAULT_NETWORK,
  network,
  spawn,
  type ExitStatus,
  type Network,
  type Node,
  type PublishedPort,
  type SignalName,
  type SpawnOptions,
  type TCPSocketOpenInfo,
} from '../../shim/src/index.ts';
import { codeOf } from './errors.ts';
import { spawnKeys, type Files, type ServerOptions } from './options.ts';
import { Output } from './output.ts';
import type { Server } from './server.ts';
import { serverStart } from './start.ts';
import { isList, Storage } from './storage.ts';
import { bytesOf } from './text.ts';

const DEFAULT_TIMEOUT_MS = 120_000;

/** The pause between two probes grows to this, in milliseconds. */
const LONGEST_PAUSE_MS = 50;

/** A proxy may keep an empty connection open, so {@link knock} waits no longer, in milliseconds. */
const KNOCK_MS = 5000;

/** How to run one kind of server, beyond its `start.json`. */
export interface Recipe {
  /** The server's name in messages. */
  readonly title: string;
  /** They follow those of `start.json`. */
  readonly args?: readonly string[];
  readonly files?: Files;
  /** The port in the network. */
  readonly port: number;
  /** Publishes the port for UDP. Readiness still needs a TCP listener on it. */
  readonly udp?: boolean;
  /** The signal for a clean shutdown. */
  readonly shutdown: SignalName;
  /** The file that a shutdown replaces, for a server that exits with status 0 even if it cannot. */
  readonly savedFile?: string | undefined;
  /** @param authority - `HOST:PORT` */
  url(authority: string): string;
  /** Resolves to whether the server is ready, for one that listens before that. */
  readonly probe?: ((connection: TCPSocketOpenInfo) => Promise<boolean>) | undefined;
}

/**
 * Starts a server, and resolves when it is ready.
 *
 * @throws Error with the server's last output, if it ends or is not ready in time. Nothing of it is
 *   then left running. The error's `code` is the errno name, if there is one.
 */
export async function launch(recipe: Recipe, options: ServerOptions): Promise<Server> {
  const { network: networkName = DEFAULT_NETWORK, timeoutMs = DEFAULT_TIMEOUT_MS } = options;
  const spawnOptions = await spawnOptionsOf(recipe, options);
  const sockets = network(networkName);
  const node = spawn(spawnOptions);
  const output = new Output(node, options.log);
  node.stdin.close().catch(() => undefined);
  const ended = new AbortController();
  const exited = node.exited.then(async (status) => {
    ended.abort();
    await Promise.allSettled([output.complete, sockets.leave()]);
    return status;
  });
  const failure = (what: string, code?: string): Error =>
    Object.assign(new Error(`${recipe.title} ${what}${output.excerpt()}`), code && { code });

  const starting = async (): Promise<Server> => {
    const [published, { name, ip }] = await Promise.all([
      publish(node, recipe, options),
      node.started,
    ]);
    await untilReady(recipe, sockets, ip, ended.signal);
    if (published !== undefined && recipe.udp !== true) await knock(published);
    ended.signal.throwIfAborted();
    const { host, port } = published ?? { host: name, port: recipe.port };
    let stopped: Promise<void> | undefined;
    const stop = (): Promise<void> => (stopped ??= shutDown());
    return {
      host,
      port,
      url: recipe.url(`${host.includes(':') ? `[${host}]` : host}:${port}`),
      node: { network: networkName, name, ip, port: recipe.port },
      exited,
      async connect() {
        if (ended.signal.aborted) throw new Error(`${recipe.title} has ended`);
        return await open(sockets, ip, recipe.port);
      },
      logs: () => output.text,
      kill: (signal) => node.kill(signal),
      stop,
      // Safari has no such symbol.
      ...('asyncDispose' in Symbol && { [Symbol.asyncDispose]: stop }),
    } as Server;
  };

  /** Kills the server unless the returned function is called in time, which tells whether it was. */
  const setDeadline = (): (() => boolean) => {
    let isMet = true;
    const timer = setTimeout(() => {
      isMet = false;
      node.kill();
    }, timeoutMs);
    return () => {
      clearTimeout(timer);
      return isMet;
    };
  };

  const shutDown = async (): Promise<void> => {
    const storage = new Storage(options);
    if (ended.signal.aborted || !storage.hasStoredFiles) {
      node.kill();
      await exited;
      return;
    }
    const { savedFile } = recipe;
    // A disk that cannot be read must not keep the server running.
    const before = savedFile && (await versionOf(storage, savedFile).catch(() => undefined));
    const endShutdown = setDeadline();
    node.kill(recipe.shutdown);
    const status = await exited;
    if (!endShutdown()) throw failure(`did not shut down within ${timeoutMs} ms, and was killed`);
    // A server without a handler for the signal has nothing to save.
    if (status.status !== 0 && status.reason !== 'killed') {
      throw failure(`failed to shut down: ${describe(status)}`, status.code);
    }
    // One that the signal has killed had not yet served a client.
    if (savedFile && status.status === 0 && (await versionOf(storage, savedFile)) === before) {
      throw failure(`could not save its data in ${savedFile}`);
    }
  };

  const endStart = setDeadline();
  try {
    return await starting();
  } catch (error) {
    const hasTimedOut = !endStart();
    node.kill();
    const status = await exited;
    if (hasTimedOut) {
      throw failure(
        `was not ready on port ${recipe.port} within ${timeoutMs} ms; check the options port and timeoutMs`,
        'ETIMEDOUT',
      );
    }
    if (status.reason === 'killed') throw error;
    throw failure(`could not start: ${describe(status)}`, status.code);
  } finally {
    endStart();
  }
}

/** A value that changes when a stored file is replaced. */
async function versionOf(storage: Storage, path: string): Promise<string | undefined> {
  const entry = await storage.stat(path);
  return entry && `${entry.ino} ${entry.modified.getTime()}`;
}

async function readAsset(url: URL): Promise<Uint8Array> {
  // Not an import, which bundlers for pages would try to resolve.
  if (url.protocol === 'file:')
    return await process.getBuiltinModule('node:fs/promises').readFile(url);
  const response = await fetch(url);
  if (!response.ok) {
    throw new Error(
      `${url.href} cannot be fetched (HTTP ${response.status}); serve all files of the package`,
    );
  }
  return new Uint8Array(await response.arrayBuffer());
}

async function spawnOptionsOf(recipe: Recipe, options: ServerOptions): Promise<SpawnOptions> {
  const files = await Promise.all(
    Object.entries({ ...serverStart.files, ...recipe.files, ...options.files }).map(
      async ([path, data]) =>
        [path, data instanceof URL ? await readAsset(data) : bytesOf(data)] as const,
    ),
  );
  const temporary = serverStart.tmp;
  const { mounts = {} } = options;
  return {
    ...Object.fromEntries(spawnKeys.map((key) => [key, options[key]])),
    program: serverStart.program,
    // Bundlers rename the file.
    argv0: recipe.title.toLowerCase(),
    args: [...serverStart.args, ...(recipe.args ?? []), ...(options.args ?? [])],
    env: { ...serverStart.env, ...options.env },
    files: Object.fromEntries(files),
    mounts: isList(mounts)
      ? [...temporary.map((path) => ({ path, readOnly: false })), ...mounts]
      : { ...Object.fromEntries(temporary.map((path) => [path, 'memory' as const])), ...mounts },
  };
}

/** Resolves to undefined if the server is to have no port on this machine, or is in a page. */
async function publish(
  node: Node,
  { port, udp }: Recipe,
  { publish: where = {} }: ServerOptions,
): Promise<PublishedPort | undefined> {
  if (where === false) return undefined;
  try {
    return await node.publish(port, { ...where, udp });
  } catch (error) {
    if (codeOf(error) === 'ENOTSUP') return undefined;
    throw error;
  }
}

function open(sockets: Network, ip: string, port: number): Promise<TCPSocketOpenInfo> {
  const socket = new sockets.TCPSocket(ip, port);
  // The streams report the same failure.
  socket.closed.catch(() => undefined);
  return socket.opened;
}

async function untilReady(
  { port, probe }: Recipe,
  sockets: Network,
  ip: string,
  signal: AbortSignal,
): Promise<void> {
  await sockets.waitForListener(ip, port, { signal });
  if (probe === undefined) return;
  for (let pauseMs = 1; ; pauseMs = Math.min(2 * pauseMs, LONGEST_PAUSE_MS)) {
    signal.throwIfAborted();
    try {
      if (await probe(await open(sockets, ip, port))) return;
    } catch (error) {
      // A server that is starting may drop connections, and one that fails leaves before it reports why.
      const passing = ['ECONNREFUSED', 'ECONNRESET', 'EPIPE', 'EHOSTUNREACH'];
      if (!passing.includes(String(codeOf(error)))) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}

/**
 * Resolves when the server has closed an empty connection, which shows that its start is complete. Until
 * then it may open more listeners, and needs this thread for that, which a synchronous client would block.
 */
function knock({ host, port }: PublishedPort): Promise<void> {
  // Not an import, which bundlers for pages would try to resolve.
  const socket = process.getBuiltinModule('node:net').connect(port, host);
  socket.setTimeout(KNOCK_MS, () => socket.destroy());
  socket
    .on('error', () => undefined)
    .end()
    .resume();
  return new Promise((resolve) => socket.on('close', () => resolve()));
}

function describe({ status, message }: ExitStatus): string {
  return message ?? `it exited with status ${status}`;
}
