/** A test file's connection to the pool. It keeps the process alive only while a request is in flight. */
import { spawn } from 'node:child_process';
import { connect, type Socket } from 'node:net';
import { resolve as resolvePath } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { threadId } from 'node:worker_threads';
import { runtimeName } from '../nodejs/runtime-name.ts';
import { codeOf } from '../thrown.ts';
import type { Configuration } from './configuration.ts';
import { endingsOf } from './endings.ts';
import { replacedIn } from './guard/guard.ts';
import {
  addressOf,
  INHERITED,
  LISTENING,
  onMessage,
  send,
  type Answer,
  type Lease,
  type Numbered,
  type Request,
  type Usage,
} from './protocol.ts';
import { printProminently } from './variables/unused.ts';

/** They keep the pool's garbage small, also if `NODE_OPTIONS` gives the runner a large heap. */
function poolFlags(): string[] {
  if (runtimeName !== 'node') return [];
  // Node.js does not document it, and refuses a flag that V8 no longer has.
  const growth = Number.parseInt(process.versions.v8) > 14 ? [] : ['--heap-growing-percent=50'];
  return ['--expose-gc', '--max-semi-space-size=4', ...growth];
}

/** Names this thread among all that run test files. */
export const workerId = (): string => `${process.pid}/${threadId}`;

/** Prints a warning of the pool. Projects silence `console`, or fail a test that uses it. */
export function print(notice: string): void {
  process.stderr.write(`backtab: ${notice}\n`);
}

/** The pool and `migrate` run in the project's directory, which need not be the runner's. */
function withAbsolutePreloads(options: string | undefined): string | undefined {
  const preload =
    /(?<=(?:^|\s)(-r|--require|--import|--(?:experimental-)?loader)(?:=|\s+))(?:"(\.\.?[\\/](?:[^"\\]|\\.)*)"|(\.\.?[\\/]\S*))/g;
  return options?.replaceAll(preload, (_, flag: string, quoted?: string, bare?: string) => {
    const path = resolvePath(quoted?.replaceAll(/\\(.)/g, '$1') ?? bare ?? '');
    return JSON.stringify(/^-(r|-require)$/.test(flag) ? path : pathToFileURL(path).href);
  });
}

/** Starts the pool of a configuration. Resolves when it listens, or has found that another one does. */
function startPool(configuration: string): Promise<void> {
  // cast: a runner's integration has written it.
  const { owner, root } = JSON.parse(configuration) as Configuration;
  // With jsdom, Vite would turn a literal path into the URL of an asset.
  const path = './test-pool.mjs';
  const script = fileURLToPath(new URL(path, import.meta.url));
  const args = [...poolFlags(), script, addressOf(configuration), String(owner)];
  // It outlives the file that starts it, whose runner waits for all that hold that file's output.
  const pool = spawn(process.execPath, args, {
    ...{ cwd: root, detached: true, windowsHide: true },
    stdio: ['ignore', 'ignore', 'pipe'],
    // A command that migrates is no file of this run.
    env: {
      // Once glibc has freed a large block, it would keep twice as much free memory for each thread.
      MALLOC_TRIM_THRESHOLD_: String(2 << 20),
      ...process.env,
      ...replacedIn(process.env),
      NODE_OPTIONS: withAbsolutePreloads(process.env['NODE_OPTIONS']),
      NODE_TEST_CONTEXT: undefined,
      WATCH_REPORT_DEPENDENCIES: undefined,
      [INHERITED]: INHERITED,
    },
  });
  let printed = '';
  return new Promise((resolve, reject) => {
    pool.stderr.on('data', (chunk: Buffer) => {
      printed += chunk.toString();
      if (!printed.includes(LISTENING)) return;
      pool.stderr.destroy();
      pool.unref();
      resolve();
    });
    pool.on('error', reject).on('close', () => {
      reject(new Error(`the process of the test servers could not start: ${printed.trim()}`));
    });
  });
}

function open(address: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect(address, () => resolve(socket)).on('error', reject);
  });
}

/** The pool ends it when the same worker connects again. */
export class Connection {
  /** Resolves when it has ended. */
  readonly closed: Promise<void>;
  readonly #socket: Socket;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #nextId = 0;

  constructor(socket: Socket, warn: typeof print) {
    this.#socket = socket;
    this.closed = new Promise((resolve) => socket.on('close', () => resolve()));
    onMessage(socket, (answer: Numbered<Answer>) => {
      answer.notices.forEach(warn);
      const pending = this.#pending.get(answer.id);
      this.#pending.delete(answer.id);
      if (this.#pending.size === 0) socket.unref();
      if ('value' in answer) return pending?.resolve(answer.value);
      const { name, ...members } = answer.error;
      const Kind = name === 'TypeError' ? TypeError : Error;
      pending?.reject(Object.assign(new Kind(members.message), members));
    });
    socket.on('close', () => {
      for (const { reject } of this.#pending.values()) reject(ended());
    });
  }

  /** Starts the pool if necessary. */
  static async open(configuration: string, worker = workerId(), warn = print): Promise<Connection> {
    const address = addressOf(configuration);
    const socket = await open(address).catch(async (error: unknown) => {
      if (!['ENOENT', 'ECONNREFUSED'].includes(String(codeOf(error)))) throw error;
      await startPool(configuration);
      return await open(address);
    });
    const connection = new Connection(socket, warn);
    await connection.request({ type: 'join', configuration, worker });
    return connection;
  }

  /** Resolves when the pool has servers with fresh data for this file. */
  async lease(): Promise<Lease> {
    // cast: the answer to this request.
    return (await this.request({ type: 'lease' })) as Lease;
  }

  /** @param servers - Those of the file's lease. */
  async request(request: Request, servers: Lease['servers'] = []): Promise<unknown> {
    if (this.#socket.destroyed) throw ended();
    const awaitEndings = endingsOf(request, servers);
    const id = this.#nextId++;
    send(this.#socket, { ...request, id });
    const answer = Promise.withResolvers<unknown>();
    this.#pending.set(id, answer);
    this.#socket.ref();
    const value = await answer.promise;
    await awaitEndings();
    return value;
  }

  /** Keeps the thread alive until the pool ends this connection. */
  hold(): void {
    this.#socket.ref();
  }
}

/** Warns at the end of a run if its tests have not used the servers of a configuration. */
export async function reportUnused(configurations: Iterable<string>): Promise<void> {
  // `reuse` gives each project its own pool, but a project need not use the servers that it inherits.
  const groups = Map.groupBy(configurations, (json) =>
    // cast: a runner's integration has written it.
    JSON.stringify({ ...(JSON.parse(json) as Configuration), caller: undefined }),
  );
  for (const group of groups.values()) {
    const usages = (await Promise.all(group.map(usageOf))).filter((each) => each !== undefined);
    const [first] = usages;
    const isUnused = usages.every(({ warning }) => warning !== undefined);
    if (isUnused && first?.warning !== undefined && first.reports === 1)
      printProminently(first.warning);
  }
}

async function usageOf(configuration: string): Promise<Usage | undefined> {
  let socket: Socket | undefined;
  try {
    socket = await open(addressOf(configuration));
    // cast: the answer to this request.
    return (await new Connection(socket, print).request({ type: 'report' })) as Usage;
  } catch {
    // No file has started the pool, or it has ended.
    return undefined;
  } finally {
    socket?.destroy();
  }
}

function ended(): Error {
  const message = 'the process of the test servers has ended; it may have run out of memory';
  return Object.assign(new Error(message), { code: 'ERR_SERVER_ENDED' });
}
