import { signalNumbers } from '../common/signals.ts';
import type { FrozenDisk } from '../disk/frozen/format.ts';
import {
  DEFAULT_NETWORK,
  frozenDisks,
  network,
  type ServerSlot,
  type ExitStatus,
  type Network,
  type Node,
  type PublishedPort,
  type SignalName,
  type SpawnOptions,
  type TCPSocketOpenInfo,
} from '../index.ts';
import { errorWithOutput } from '../common/errors.ts';
import { PAGE_LEFT } from '../common/page-left.ts';
import { codeOf } from '../thrown.ts';
import { abortable } from '../host/abortable.ts';
import { within, type Clock } from '../host/clock.ts';
import { Lifecycle, type Release } from '../stack/lifecycle.ts';
import { refuseClients } from './client-guards.ts';
import { withDownloads } from './downloads.ts';
import { withCode, type ServerErrorCode } from './errors.ts';
import { FullDiskWatch } from './full-disk.ts';
import { DEFAULT_TIMEOUT_MS, type Files, type ServerOptions } from './options.ts';
import { Output } from './output.ts';
import { knock, untilReady } from './readiness.ts';
import type { Recipe, Running } from './recipe.ts';
import { fileBytesOf } from './spawn-options.ts';
import { Storage } from './storage.ts';

/** How long `stop` waits for a busy program before it gives up the warm worker, in milliseconds. */
const STOP_PATIENCE_MS = 250;

/** One run of the server's program. */
interface Run {
  readonly node: Node;
  readonly recipe: Recipe;
  readonly ended: AbortSignal;
  /** Aborted, with the error for later calls, if it has ended with its page or for lack of space. */
  readonly refused: AbortSignal;
  readonly fullDisk: FullDiskWatch;
  /** Resolves after all its output has been read. */
  readonly exited: Promise<ExitStatus>;
}

/** Runs a server's program, as often as it is restarted, at one address. */
export class Supervisor {
  /** Resolves when the last run has ended and everything is free. */
  readonly exited: Promise<ExitStatus>;
  readonly output: Output;
  readonly slot: ServerSlot;
  /** The address on this machine, once the server has one. */
  published: PublishedPort | undefined;
  /** Whether the worker is kept for the next server. Otherwise no thread is left when the server has ended. */
  keepsWorker = false;
  /** How far the program's wall clock is ahead of the system's. The next run keeps it. */
  clockOffsetMs = 0;
  readonly #clock: Clock;
  readonly #lifecycle: Lifecycle;
  readonly #options: ServerOptions;
  readonly #timeoutMs: number;
  readonly #sockets: Network;
  readonly #last = Promise.withResolvers<ExitStatus>();
  #run: Run | undefined;
  #running: Running | undefined;
  /** The connections that the current run has had while it started, unless it was touched since. */
  #ownContacts: number | undefined;
  #endFullDisk: Release | undefined;

  /** @param release - Frees what else the server holds, once no run can write any more. */
  constructor(options: ServerOptions, slot: ServerSlot, clock: Clock, release?: Release) {
    this.#clock = clock;
    this.#lifecycle = new Lifecycle(clock, () =>
      this.#last.resolve(this.#run?.exited ?? { status: 137, reason: 'killed', outputs: {} }),
    );
    this.slot = slot;
    this.#options = options;
    this.#timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS;
    // A message port halves the time of a page's short requests, and gains nothing in Node.js.
    const usesPort = (options.carrier ?? 'auto') === 'auto' && typeof process === 'undefined';
    this.#sockets = network(
      options.network ?? DEFAULT_NETWORK,
      usesPort ? { carrier: 'auto' } : {},
    );
    this.output = new Output(options.log);
    this.exited = this.#last.promise.then(async (status) => {
      await Promise.allSettled([this.#sockets.leave(), this.slot.close(this.keepsWorker)]);
      release?.();
      return status;
    });
  }

  /** Whether the server has ended, or was told to. */
  get isOver(): boolean {
    return this.#lifecycle.isOver;
  }

  /** While this fault lasts, a program that exits waits for a restart. */
  get isDiskFull(): boolean {
    return this.#endFullDisk !== undefined;
  }

  set isDiskFull(isFull: boolean) {
    const release = this.#endFullDisk;
    this.#endFullDisk = isFull ? this.#hold() : undefined;
    release?.();
  }

  /** Forgets what the fault `fillDisk` has done to the current run. Returns whether that needs a restart. */
  heal(): boolean {
    return this.isDiskFull && this.#run?.fullDisk.heal() === true;
  }

  /** The current run, once it has joined its network. */
  get running(): Running {
    if (this.#running === undefined) throw new Error('the server has not started');
    return this.#running;
  }

  /**
   * Starts the program, and resolves when it is ready.
   *
   * @throws Error with the server's last output, if it ends or is not ready in time. Nothing of it is
   *   then left running. The error's `code` is the errno name, if there is one.
   */
  async start(recipe: Recipe, spawnOptions: SpawnOptions, storage: Storage): Promise<void> {
    this.refuseIfOver(recipe);
    if (storage.warnings !== '') this.output.add(storage.warnings);
    const ip = this.#running?.node.ip;
    const node = this.slot.spawn(
      { ...spawnOptions, ...(ip !== undefined && { ip }) },
      storage.frozen,
      this.clockOffsetMs,
      recipe.keepsCheckpoints,
    );
    this.#lifecycle.began();
    this.isDiskFull = false;
    const run = this.#follow(node, recipe, storage);
    const endStart = this.#lifecycle.deadline(run.node, this.#timeoutMs);
    try {
      // A probe or a set-up may wait for something that the end of the program does not end.
      await withDownloads(() => abortable(this.#prepare(run), run.ended));
      // The kill closes the last connection of the start before the run has ended.
      if (!endStart()) throw new Error('the program was killed');
    } catch (error) {
      const hasTimedOut = !endStart();
      this.kill();
      const status = await this.exited;
      if (hasTimedOut) {
        const what =
          recipe.port === undefined
            ? `did not start within ${this.#timeoutMs} ms; check the option timeoutMs`
            : `was not ready on port ${recipe.port} within ${this.#timeoutMs} ms; check the options port and timeoutMs`;
        throw this.#failure(run, what, 'ETIMEDOUT');
      }
      if (status.reason === 'killed') throw run.refused.reason ?? error;
      throw this.#failure(
        run,
        `could not start: ${describe(status)}`,
        'ERR_SERVER_START',
        status.code,
      );
    } finally {
      endStart();
    }
  }

  /** Lets `work` end the run and start the next one. If it fails or leaves none running, the server ends. */
  async restart<T>(work: () => Promise<T>): Promise<T> {
    const release = this.#hold();
    try {
      return await work();
    } catch (error) {
      this.kill();
      await this.exited;
      throw error;
    } finally {
      release();
    }
  }

  /** Kills the run, and keeps its worker unless the program is busy for `timeoutMs`. */
  async crash(): Promise<void> {
    await this.slot.kill(this.#timeoutMs);
    await this.#run?.exited;
  }

  /** As {@link crash}, and drops the disks in memory. */
  async discard(patienceMs: number): Promise<void> {
    await this.slot.kill(patienceMs, true);
    await this.#run?.exited;
  }

  /**
   * Ends the run cleanly.
   *
   * @throws Error if that failed or timed out. The run has then ended too.
   */
  async shutDown(): Promise<void> {
    const run = this.#run;
    if (run === undefined) return;
    const storage = new Storage(this.#options);
    const { savedFile, shutdown } = run.recipe;
    // A disk that cannot be read must not keep the server running.
    const before = savedFile && (await storage.versionOf(savedFile).catch(() => undefined));
    const endShutdown = this.#lifecycle.deadline(run.node, this.#timeoutMs);
    run.fullDisk.isShuttingDown = true;
    run.node.kill(shutdown);
    const status = await run.exited;
    if (!endShutdown()) {
      throw this.#failure(
        run,
        `did not shut down within ${this.#timeoutMs} ms, and was killed`,
        'ETIMEDOUT',
      );
    }
    // A server without a handler for the signal has nothing to save.
    const isKilled = status.reason === 'killed' || status.status === 128 + signalNumbers[shutdown];
    if (status.status !== 0 && !isKilled) {
      throw this.#failure(
        run,
        `failed to shut down: ${describe(status)}`,
        'ERR_SERVER_SHUTDOWN',
        status.code,
      );
    }
    // One that the signal has killed had not yet served a client.
    if (savedFile && status.status === 0 && (await storage.versionOf(savedFile)) === before) {
      throw this.#failure(run, `could not save its data in ${savedFile}`, 'ERR_SERVER_SHUTDOWN');
    }
  }

  /** Ends the run cleanly, and resolves to its root disk. */
  async shutDownAndFreeze(): Promise<FrozenDisk> {
    const run = this.#run;
    await this.shutDown();
    // A signal's default action ends the worker, and with it the disks in memory.
    if (run !== undefined && (await run.exited).reason === 'killed' && !this.isOver) {
      const what = `was killed before its files were saved; it needs a handler for ${run.recipe.shutdown}`;
      throw this.#failure(run, what, 'ERR_SERVER_SHUTDOWN');
    }
    return await this.freeze();
  }

  /** Ends the server, cleanly if it may have something to save. */
  async stop(): Promise<void> {
    const isUp = !this.isOver && !this.#run?.fullDisk.isHung && !this.#run?.ended.aborted;
    const saves = isUp && new Storage(this.#options).hasStoredFiles;
    this.#lifecycle.close();
    try {
      await (saves ? this.shutDown() : this.discard(STOP_PATIENCE_MS));
    } finally {
      this.kill();
      await this.exited;
    }
  }

  /** Sends a signal, or without one ends the server and its worker immediately. */
  kill(signal?: SignalName): void {
    this.touch();
    this.isDiskFull = false;
    this.#run?.node.kill(signal);
    // A page may use the method as an event listener, which gets the event.
    if (typeof signal !== 'string' || signal === 'SIGKILL') this.#lifecycle.close();
  }

  /** Freezes the root disk with all that the program has written, and these files. */
  async freeze(files?: Files): Promise<FrozenDisk> {
    const { frozen } = await this.slot.request({ type: 'freeze', files: fileBytesOf(files) });
    const { disk = '', network: name } = this.#options;
    return frozen ?? (await frozenDisks.ofNamed({ disk, network: name }));
  }

  /** Resolves to whether only the launcher has dealt with the current run, over TCP or otherwise. */
  async isUntouched(patienceMs: number): Promise<boolean> {
    if (this.#ownContacts === undefined) return false;
    const counting = this.slot.request({ type: 'count-contacts' }).catch(() => undefined);
    const answer = await within(this.#clock, patienceMs, counting);
    return answer?.contacts !== undefined && answer.contacts === this.#ownContacts;
  }

  /** Frees the published port, and leaves its connections open, unless the program is too busy to answer. */
  async stopListening(patienceMs: number): Promise<void> {
    const asking = this.slot.request({ type: 'stop-listening' }).catch(() => undefined);
    if ((await within(this.#clock, patienceMs, asking)) !== undefined) return;
    this.kill();
    await this.exited;
  }

  /** Publishes the port of a server that has `publish: false`, also for its later runs. */
  async listenAt(address: PublishedPort): Promise<void> {
    this.published = address;
    if (this.#run === undefined) return;
    const publishing = this.#publish(this.#run.node, this.running.node.port);
    this.published = await this.inTime('publishing the port', publishing);
  }

  /** Notes that the current run may differ from a new one, although it has had no client. */
  touch(): void {
    this.#ownContacts = undefined;
  }

  /** Does work that needs the program's answer. It fails after `timeoutMs`, and the server goes on. */
  async inTime<T>(what: string, work: Promise<T>): Promise<T> {
    const late = Promise.withResolvers<never>();
    const message = `${what} did not finish within ${this.#timeoutMs} ms; check the option timeoutMs`;
    const cancel = this.#clock.after(this.#timeoutMs, () =>
      late.reject(Object.assign(new Error(message), { code: 'ETIMEDOUT' })),
    );
    return await Promise.race([work, late.promise]).finally(cancel);
  }

  /** @throws Error with the code `ERR_SERVER_ENDED`. */
  refuseIfOver({ title }: Recipe): void {
    if (!this.isOver) return;
    this.#run?.refused.throwIfAborted();
    throw withCode('ERR_SERVER_ENDED', new Error(`${title} has ended`));
  }

  #follow(node: Node, recipe: Recipe, storage: Storage): Run {
    const [ended, refused] = [new AbortController(), new AbortController()];
    const fullDisk = new FullDiskWatch(this, recipe, storage, this.#clock, () => node.kill());
    const complete = this.output.follow(node, (line) => fullDisk.read(line));
    const refuse = (cause: string): void => {
      const message = `${recipe.title} has ended, because ${cause}`;
      const error = withCode('ERR_SERVER_ENDED', new Error(message));
      refused.abort(error);
      if (this.#running) refuseClients(this.#running.node, error);
    };
    node.stdin.close().catch(() => undefined);
    const exited = node.exited.then(async (status) => {
      if (status.code === PAGE_LEFT)
        refuse(`${status.message}; start it again, or use the option shared`);
      ended.abort();
      this.#lifecycle.exited();
      await complete;
      const explained = fullDisk.explain(status);
      // The clients of a server that will start again wait for it.
      if (explained && this.isOver) refuse(describe(explained));
      return explained ?? status;
    });
    const signals = { ended: ended.signal, refused: refused.signal };
    return (this.#run = { node, recipe, ...signals, fullDisk, exited });
  }

  async #prepare({ node, recipe, ended, refused }: Run): Promise<void> {
    const { name, ip } = await node.started;
    const { network: networkName = DEFAULT_NETWORK, faults } = this.#options;
    const { port = 0 } = recipe;
    let contacts = 0;
    const running: Running = {
      node: { network: networkName, name, ip, port },
      connect: async () => {
        if (port === 0)
          throw withCode(
            'ENOTSUP',
            new Error(`${recipe.title} has no port; start it with the option port`),
          );
        // Another node may have its address by now, and nothing would leave the network again.
        this.refuseIfOver(recipe);
        const connection = await open(this.#sockets, ip, port, refused);
        contacts++;
        return connection;
      },
      kill: (signal) => node.kill(signal),
      versionOf: async (path) => await new Storage({}, [], await this.freeze()).versionOf(path),
      ended,
    };
    this.#running = running;
    refuseClients(running.node, undefined);
    if (port === 0) return;
    await untilReady(recipe, running, this.#sockets, this.output, this.#clock);
    await recipe.setUp?.(running);
    this.published = await this.#publish(node, port, recipe.udp);
    // A server that has announced that it is ready has opened all its listeners.
    const needsKnock = recipe.udp !== true && (recipe.readyOutput === undefined || faults === true);
    if (this.published !== undefined && needsKnock && (await knock(this.published))) contacts++;
    this.#ownContacts = contacts;
    ended.throwIfAborted();
  }

  /** Resolves to undefined if the server is to have no port on this machine, or is in a page. */
  async #publish(node: Node, port: number, udp?: boolean): Promise<PublishedPort | undefined> {
    const { publish: where = {} } = this.#options;
    if (where === false && this.published === undefined) return undefined;
    const same = this.published && { host: this.published.host, hostPort: this.published.port };
    try {
      return await node.publish(port, { ...where, ...same, udp });
    } catch (error) {
      if (codeOf(error) === 'ENOTSUP') return undefined;
      throw error;
    }
  }

  /** Keeps the server from ending with its run. At the release it ends after all, unless it runs again. */
  #hold(): Release {
    return this.#lifecycle.hold(() => this.kill());
  }

  #failure({ recipe }: Run, what: string, code: ServerErrorCode, errno?: string): Error {
    const error = errorWithOutput(`${recipe.title} ${what}`, this.output.text);
    return Object.assign(error, { code: errno ?? code });
  }
}

/** @param refused - Ends the wait, which lasts as long as the server keeps its address. */
async function open(
  sockets: Network,
  ip: string,
  port: number,
  refused: AbortSignal,
): Promise<TCPSocketOpenInfo> {
  refused.throwIfAborted();
  const socket = new sockets.TCPSocket(ip, port);
  // The streams report the same failure.
  socket.closed.catch(() => undefined);
  try {
    return await abortable(socket.opened, refused);
  } catch (error) {
    // The next run may still accept it.
    socket.opened.then(() => socket.close()).catch(() => undefined);
    throw error;
  }
}

function describe({ status, message }: ExitStatus): string {
  return message ?? `it exited with status ${status}`;
}
