import type { FrozenDisk } from '../disk/frozen/format.ts';
import { frozenDisks, type ServerSlot } from '../index.ts';
import { DirectoryLocks } from './directory-locks.ts';
import { withRemedyForSpace } from './full-disk.ts';
import { heritageOf, inheritedFrom, repeatedFiles, withoutSeeds } from './inheritance.ts';
import { Loading } from './loading.ts';
import type { ServerOptions } from './options.ts';
import { checkData, firstStart, lockData, planOf, type Earlier, type Plan } from './plan.ts';
import { checkOptions } from './read-options.ts';
import type { Kind, Recipe } from './recipe.ts';
import type { SnapshotContents } from './snapshot-file.ts';
import { openSnapshot } from './snapshot.ts';
import { Supervisor } from './supervisor.ts';
import { sharingOf } from './takeover.ts';
import { realClock } from './timers.ts';

/** How long `restore` waits for a busy program before it takes a new worker, in milliseconds. */
const RESTORE_PATIENCE_MS = 2000;

/** An {@link Instance} of any kind of server. */
export type AnyInstance = Pick<Instance<ServerOptions>, keyof Instance<ServerOptions>>;

/** A server with its options: it starts, takes snapshots and goes back to them. Calls must not overlap. */
export class Instance<Options extends ServerOptions> {
  readonly supervisor: Supervisor;
  readonly #kind: Kind<Options>;
  /** Without what only the first start writes. */
  readonly #options: Options;
  readonly #locks: DirectoryLocks;
  #plan: Plan;
  /** The snapshot that the current run is an exact copy of in memory, apart from what clients have done. */
  #origin: FrozenDisk | undefined;

  private constructor(
    kind: Kind<Options>,
    options: Options,
    plan: Plan,
    slot: ServerSlot,
    locks: DirectoryLocks,
  ) {
    const files = repeatedFiles(options, plan.recipe, plan.storage);
    this.supervisor = new Supervisor(options, slot, realClock, () => locks.release());
    this.#locks = locks;
    this.#kind = kind;
    this.#options = { ...withoutSeeds(kind, options), files, from: undefined };
    if (!('signal' in kind.options)) this.#options = { ...this.#options, signal: undefined };
    this.#plan = plan;
  }

  /**
   * Starts a server, and resolves when it is ready.
   *
   * @param opening - What the option `from` names.
   */
  static async start<Options extends ServerOptions>(
    kind: Kind<Options>,
    given: object,
    opening?: Promise<SnapshotContents> | SnapshotContents,
  ): Promise<Instance<Options>> {
    const locks = new DirectoryLocks();
    const { signal } = sharingOf(given);
    try {
      const { options, plan, slot, snapshot } = await new Loading(kind.assets, given).run(
        (loading) => firstStart(kind, given, { locks, loading }, opening),
        signal,
      );
      signal?.throwIfAborted();
      const instance = new Instance(kind, options, plan, slot, locks);
      instance.supervisor.keepsWorker = snapshot !== undefined || plan.recipe.isSlowToWarm === true;
      const kill = (): void => instance.supervisor.kill();
      signal?.addEventListener('abort', kill);
      await instance.#start(plan).finally(() => signal?.removeEventListener('abort', kill));
      if (signal?.aborted === true) await instance.supervisor.stop();
      signal?.throwIfAborted();
      if (options.disk === undefined && !('files' in given)) instance.#origin = snapshot?.disk;
      return instance;
    } catch (error) {
      locks.release();
      signal?.throwIfAborted();
      throw withRemedyForSpace(error, given);
    }
  }

  get recipe(): Recipe {
    return this.#plan.recipe;
  }

  /** Whether the server can write to a directory of this machine. */
  get hasHostDirectory(): boolean {
    return this.#plan.storage.hasHostDirectory;
  }

  /** Whether it is a job that leaves its files on a named disk. */
  get hasRemains(): boolean {
    return this.recipe.port === undefined && this.#options.disk !== undefined;
  }

  /** A snapshot of those files, after its end. */
  async remains(): Promise<SnapshotContents> {
    const { disk = '', network } = this.#options;
    return { ...this.#heritage(), disk: await frozenDisks.ofNamed({ disk, network }) };
  }

  async snapshot(): Promise<SnapshotContents> {
    const complete = await this.capture();
    return await complete();
  }

  /** Fixes the data of a snapshot. The result completes that, which may start another server unless `isRaw`. */
  async capture(): Promise<(isRaw?: boolean) => Promise<SnapshotContents>> {
    const { supervisor, recipe } = this;
    const heritage = this.#heritage();
    const saving = recipe.save?.(supervisor.running) ?? Promise.resolve({ files: {} });
    const saved = await supervisor.inTime('the snapshot', saving);
    if (saved === 'restart') {
      const disk = await supervisor.restart(async () => {
        const frozen = await supervisor.shutDownAndFreeze();
        await this.#startAgain(frozen);
        return frozen;
      });
      return () => Promise.resolve({ ...heritage, disk });
    }
    const freezing = supervisor.freeze(saved === 'recover' ? {} : saved.files);
    const contents = { ...heritage, disk: await supervisor.inTime('the snapshot', freezing) };
    // Each copy can recover by itself, if this one cannot start without the server's mounts.
    return async (isRaw = false) =>
      saved === 'recover' && !isRaw
        ? await this.#recovered(contents).catch(() => contents)
        : contents;
  }

  /** Resolves to whether the server is still an exact copy of the snapshot that it has last started from. */
  async isUntouched(): Promise<boolean> {
    if (this.#origin === undefined || this.recipe.isPassive !== true) return false;
    return !this.supervisor.isOver && (await this.supervisor.isUntouched(RESTORE_PATIENCE_MS));
  }

  /** @param source - What the user gave as a snapshot. */
  async restore(source: unknown): Promise<void> {
    const { assets } = this.#kind;
    const snapshot = await new Loading(assets, this.#options).run(() =>
      openSnapshot(assets, source, ['snapshot']),
    );
    const { supervisor } = this;
    const { disk, network } = this.#options;
    checkData(this.#plan);
    const origin = checkOptions(inheritedFrom(this.#kind, snapshot), this.#kind);
    // So it is before the first test of a file, and after each test that did not use the server.
    if (this.#origin === snapshot.disk && (await this.isUntouched())) return;
    const options = { ...this.#options, env: { ...this.#options.env, ...origin.env } };
    await supervisor.restart(async () => {
      await supervisor.discard(RESTORE_PATIENCE_MS);
      supervisor.clockOffsetMs = 0;
      if (disk !== undefined)
        await frozenDisks.toNamed(snapshot.disk, { disk, network }, 'replace');
      await this.#startOn(options, { root: snapshot.disk, origin, isRestored: true });
    });
    if (disk === undefined) this.#origin = snapshot.disk;
  }

  /** Kills the program, and starts it again on what has reached its disks. */
  async crash(): Promise<void> {
    const { recipe, storage } = this.#plan;
    if (!storage.isPersistent(recipe.dataDirectory ?? '/')) checkData(this.#plan);
    const { supervisor } = this;
    await supervisor.restart(async () => {
      await supervisor.crash();
      await this.#startAgain(storage.isInMemory('/') ? await supervisor.freeze() : undefined);
    });
  }

  /** Shuts the server down cleanly, and resolves to its root disk. */
  async finish(): Promise<FrozenDisk> {
    const { supervisor } = this;
    const disk = await supervisor.restart(() => supervisor.shutDownAndFreeze());
    await supervisor.exited;
    return disk;
  }

  #heritage(): Omit<SnapshotContents, 'disk'> {
    checkData(this.#plan);
    return {
      server: this.#kind.assets.name,
      ...heritageOf(this.#kind, this.#options, this.recipe),
    };
  }

  /** @param root - What the last run has left on the root disk, unless that is stored. */
  async #startAgain(root: FrozenDisk | undefined): Promise<void> {
    const options = { ...this.#options, env: { ...this.#options.env, ...this.recipe.env } };
    const isNamedDisk = this.#plan.storage.isCopyOfNamedDisk;
    await this.#startOn(options, { root, origin: options, isRestored: false, isNamedDisk });
  }

  async #startOn(options: Options, earlier: Earlier<Options>): Promise<void> {
    const plan = await new Loading(this.#kind.assets, options).run((loading) =>
      planOf(this.#kind, options, { locks: this.#locks, loading }, earlier),
    );
    await this.#start(plan);
  }

  async #start(plan: Plan): Promise<void> {
    this.#plan = plan;
    this.#origin = undefined;
    await this.supervisor.start(plan.recipe, plan.spawnOptions, plan.storage);
    // The program may have created the directory.
    await lockData(plan).catch(async (error: unknown) => {
      this.supervisor.kill();
      await this.supervisor.exited;
      throw error;
    });
  }

  /** Lets a copy recover and shut down, so that later copies need not. */
  async #recovered(contents: SnapshotContents): Promise<SnapshotContents> {
    const { env, workerUrl, timeoutMs } = this.#options;
    return { ...contents, disk: await diskOf(this.#kind, { env, workerUrl, timeoutMs }, contents) };
  }
}

/** Starts a server that cannot reach other nodes, shuts it down, and resolves to its root disk. */
export async function diskOf<Options extends ServerOptions>(
  kind: Kind<Options>,
  given: object,
  from?: SnapshotContents,
): Promise<FrozenDisk> {
  const alone = { ...given, network: `alone-${crypto.randomUUID()}`, publish: false };
  return await (await Instance.start(kind, alone, from)).finish();
}
