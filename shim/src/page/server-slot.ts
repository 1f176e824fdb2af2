import { readSpawnOptions } from './spawn-arguments.ts';
import { checkpointPlace } from '../checkpoint-place.ts';
import type { NodeDescription } from '../common/description.ts';
import type { Precompiled, PrepareMessage, Replaceable, SlotRequest } from '../common/protocol.ts';
import type { FrozenDisk } from '../disk/frozen/format.ts';
import type { Cancel } from '../host/clock.ts';
import type { LockHolder } from '../host/locks.ts';
import { isAddressLock } from '../net/directory/directory.ts';
import type { StandBy } from '../sharing/service.ts';
import type { SplitProgram } from '../wasi/processes/split-program.ts';
import type { ServerAnswer, ServerRequest } from '../wasi/server/control.ts';
import { launcher, type NodeWorker, type WorkerEvents } from './launcher.ts';
import { layerUrls } from './layer-urls.ts';
import { describeNode, type SpawnOptions } from './options.ts';
import { platform, type DirectoryLock } from './platform.ts';
import { loadSharing } from './sharing.ts';
import { spawnOn, type Node } from './spawn.ts';
import { launcherFor, WorkerCopy } from './worker-copy.ts';
import { WorkerPool, type PooledWorker } from './worker-pool.ts';

/** Tests start the next server within moments, and an idle worker holds tens of MiB. */
const IDLE_MS = 5000;
const pool = new WorkerPool(4, IDLE_MS);

/** How long a worker waits for a server of a stack, whose turn comes when others are ready. */
const EXPECTED_MS = 60_000;

/** Returns a package's program, unless its own options replace that. */
type ProgramOf = (options: object) => URL | undefined;

/** Returns the images that a start with these options mounts. */
type ImagesOf = (options: object) => readonly URL[];

/** The packages that have been imported, by specifier. */
const packages = new Map<
  string,
  { programOf: ProgramOf; preload: (() => void) | undefined; imagesOf: ImagesOf | undefined }
>();

/** Returns undefined for a program that its worker is to compile. The promise never rejects. */
type Precompiler = (program: URL) => Promise<Precompiled | undefined> | undefined;

let precompile: Precompiler | undefined;

/**
 * The place of one server, whose nodes follow each other. Between them it keeps the warm worker, the
 * address and name in the network, and the published ports, where new clients wait.
 *
 * @internal The servers' packages use it.
 */
export class ServerSlot {
  /** Checks the options for a package's client, as `spawn` does. */
  static readonly readOptions = readSpawnOptions;

  readonly #address = platform.host.locks();
  readonly #addressLocks = new Set<string>();
  readonly #answers = new Map<number, PromiseWithResolvers<ServerAnswer>>();
  #nextId = 0;
  #isReferenced = true;
  #pooled: PooledWorker | undefined;
  #node: Node | undefined;
  #prepared: { readonly program: URL; readonly split: SplitProgram | undefined } | undefined;

  /** Loads the code of the option `shared`. */
  static loadSharing(signal?: AbortSignal): ReturnType<typeof loadSharing> {
    return loadSharing(signal);
  }

  /** Lets a page compile the programs of its servers. */
  static usePrecompiler(precompiler: Precompiler): void {
    precompile = precompiler;
  }

  /** The lock of a path in a mounted directory. Undefined for a mount that `spawn` refuses, as in a page. */
  static directoryLock(
    root: URL | string,
    inside: string,
    file?: string,
  ): DirectoryLock | undefined {
    return platform.directoryLock?.(root, inside, file);
  }

  /**
   * Makes a package known to {@link expect} and {@link standBy}.
   *
   * @param preload - Begins to read the other files that each start needs.
   */
  static define(
    specifier: string,
    programOf: ProgramOf,
    preload?: () => void,
    imagesOf?: ImagesOf,
  ): void {
    packages.set(specifier, { programOf, preload, imagesOf });
  }

  /**
   * As {@link prepare}, for a server whose `start` will be called later.
   *
   * @param own - The options that only its package has.
   */
  static expect(specifier: string, node: NodeDescription, own: object): void {
    const program = packages.get(specifier)?.programOf(own);
    if (program && !pool.isFull) prepareWorker(program, () => node, undefined, EXPECTED_MS);
  }

  /** Returns what prepares this tab for a later start of a package's shared server. */
  static standBy(specifier: string, options: object): StandBy {
    const { programOf, preload, imagesOf } = packages.get(specifier) ?? {};
    const program = programOf?.(options);
    if (program === undefined)
      return { copyFiles: () => () => Promise.resolve(), keepWorker: () => () => undefined };
    const given: SpawnOptions = { ...options, program };
    const images = (imagesOf?.(options) ?? []).map((url) => launcher.resolveUrl(url).href);
    return {
      copyFiles(released) {
        const copy = new WorkerCopy(given.workerUrl, program.href, images, released);
        return () => copy.use();
      },
      keepWorker() {
        preload?.();
        return keepWorker(given, program, images);
      },
    };
  }

  /**
   * Starts a worker and compiles the program, while the caller prepares the first node's disks.
   *
   * @param options - Those of the node, as far as they are known. `spawn` reports what is wrong with them.
   */
  async prepare(options: SpawnOptions & { readonly program: URL }): Promise<void> {
    const { program, workerUrl } = options;
    if (prepareWorker(program, () => describeNode(options), workerUrl))
      this.#prepared = { program, split: await launcher.split?.(program) };
  }

  /**
   * Starts the next node, after the last one has ended. A port that it publishes again keeps its listener.
   *
   * @param frozen - What the disks in memory start with, by mount point.
   * @param clockOffsetMs - How far its wall clock is ahead of the system's.
   */
  spawn(
    options: SpawnOptions,
    frozen: Readonly<Record<string, FrozenDisk>> = {},
    clockOffsetMs = 0,
    keepsCheckpoints = false,
    replaceable?: Replaceable,
  ): Node {
    const { program } = options;
    const purpose = program instanceof URL ? program.href : '';
    const split = purpose === this.#prepared?.program.href ? this.#prepared.split : undefined;
    const checkpoints = keepsCheckpoints ? checkpointPlace() : undefined;
    this.#node = spawnOn(options, {
      locks: this.#nodeLocks(),
      launch: (node, script, events) => this.#launch(node, script, events, purpose),
      server: { frozen, split, clockOffsetMs, checkpoints, replaceable },
    });
    return this.#node;
  }

  /** Chooses whether this node and the later ones keep a process of Node.js alive. */
  setReferenced(isReferenced: boolean): void {
    this.#isReferenced = isReferenced;
    this.#pooled?.worker.setIdle?.(!isReferenced);
  }

  /**
   * Lets the running node wait for a user, without keeping a process of Node.js alive.
   *
   * @returns a function that ends the waiting. `expire` is called if that has not happened in time.
   */
  park(expire: () => void): Cancel {
    this.setReferenced(false);
    const cancel = platform.backgroundHost.after(IDLE_MS, expire);
    return () => {
      cancel();
      this.setReferenced(true);
    };
  }

  /** Sends a request to the worker. `freeze` also works after the node's end, unless the worker ended too. */
  request(request: ServerRequest): Promise<ServerAnswer> {
    return this.#ask(request);
  }

  /** Kills the node but not its worker, unless the program keeps that busy for `patienceMs`. */
  async kill(patienceMs: number, dropsData = false): Promise<void> {
    const node = this.#node;
    if (this.#pooled?.isClean === false) this.#pooled.worker.post({ type: 'kill', dropsData }, []);
    const cancel = platform.host.after(patienceMs, () => node?.kill());
    await node?.exited;
    cancel();
  }

  /** Ends the worker immediately, with its node if that runs, and frees the address. */
  abandon(): void {
    this.#address.releaseAll();
    this.#pooled?.events?.failed(WORKER_ENDED);
  }

  /**
   * Frees the ports, the address and the worker, after the last node has ended.
   *
   * @param keepsWorker - Whether the worker waits a while for another slot.
   */
  async close(keepsWorker = true): Promise<void> {
    this.#address.releaseAll();
    // It fails if the worker is gone, and with it the ports.
    await this.#ask({ type: 'release' }).catch(() => undefined);
    const pooled = this.#pooled;
    this.#pooled = undefined;
    if (pooled !== undefined && keepsWorker) pool.give(pooled);
    else await pooled?.worker.terminate();
  }

  #ask(request: SlotRequest): Promise<ServerAnswer> {
    if (this.#pooled === undefined) return Promise.reject(new Error(WORKER_ENDED));
    const id = this.#nextId++;
    const answer = Promise.withResolvers<ServerAnswer>();
    this.#answers.set(id, answer);
    this.#pooled.worker.post({ type: 'request', id, request }, []);
    return answer.promise;
  }

  #launch(
    node: NodeDescription,
    script: URL | string | undefined,
    events: WorkerEvents,
    purpose: string,
  ): NodeWorker {
    const pooled = (this.#pooled ??= pool.take(
      launcherFor(script, purpose),
      node,
      script,
      purpose,
    ));
    pooled.isClean = false;
    this.setReferenced(this.#isReferenced);
    const discard = (): Promise<unknown> | undefined => {
      if (this.#pooled !== pooled) return undefined;
      this.#pooled = undefined;
      for (const { reject } of this.#answers.values()) reject(new Error(WORKER_ENDED));
      this.#answers.clear();
      return pooled.worker.terminate();
    };
    pooled.events = {
      message: (message) => {
        if (message.type !== 'answer') {
          events.message(message);
          return;
        }
        const answer = this.#answers.get(message.id);
        this.#answers.delete(message.id);
        if (message.problem === undefined) answer?.resolve(message.answer ?? {});
        else answer?.reject(new Error(message.problem));
      },
      failed(reason) {
        events.failed(reason);
        void discard();
      },
      pagehide() {
        events.pagehide();
        this.failed('the page was closed');
      },
    };
    return { ...pooled.worker, terminate: () => (pooled.isClean ? undefined : discard()) };
  }

  /** A holder for one node, which leaves the locks of the address and the name to the slot. */
  #nodeLocks(): LockHolder {
    const own = platform.host.locks();
    return {
      acquire: async (name, waitMs) => {
        if (!isAddressLock(name)) return await own.acquire(name, waitMs);
        const isHeld = this.#addressLocks.has(name) || (await this.#address.acquire(name, waitMs));
        if (isHeld) this.#addressLocks.add(name);
        return isHeld;
      },
      release: (name) => own.release(name),
      releaseAll: () => own.releaseAll(),
      query: (prefix) => own.query(prefix),
      watch: (name, gone) => own.watch(name, gone),
    };
  }
}

/** Puts a worker for a program into the pool. Returns false after a failure, which the node's start repeats. */
function prepareWorker(
  program: URL,
  describe: () => NodeDescription,
  script: URL | string | undefined,
  idleMs?: number,
): boolean {
  try {
    launcher.check();
    const pooled = pool.take(launcherFor(script, program.href), describe(), script, program.href);
    pool.give(pooled, idleMs);
    if (launcher.split === undefined) sendProgram(pooled.worker, program);
    return true;
  } catch {
    return false;
  }
}

/** See {@link StandBy.keepWorker}. */
function keepWorker(
  options: SpawnOptions,
  program: URL,
  images: readonly string[],
): (isNeeded: boolean) => void {
  let pooled: PooledWorker | undefined;
  const end = (isNeeded: boolean): void => {
    if (pooled && isNeeded) pool.give(pooled, EXPECTED_MS);
    else void pooled?.worker.terminate();
    pooled = undefined;
  };
  try {
    const { workerUrl } = options;
    const from = launcherFor(workerUrl, program.href);
    pooled = pool.take(from, describeNode(options), workerUrl, program.href);
    pooled.events = {
      message: () => undefined,
      failed: () => end(false),
      pagehide: () => end(false),
    };
    sendProgram(pooled.worker, program, { images });
  } catch {
    // The start repeats the failure, and reports it.
  }
  return end;
}

function sendProgram(worker: NodeWorker, program: URL, standBy?: PrepareMessage['standBy']): void {
  const compiling = precompile?.(program);
  const channel = compiling && new MessageChannel();
  void compiling?.then((result) => channel?.port1.postMessage(result));
  const [url, precompiled] = [launcher.resolveUrl(program).href, channel?.port2];
  const transfer = precompiled ? [precompiled] : [];
  worker.post({ type: 'prepare', url, layerUrls: layerUrls(), precompiled, standBy }, transfer);
}

const WORKER_ENDED = "the server's worker has ended";
