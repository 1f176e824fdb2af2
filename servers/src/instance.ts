import type { FrozenDisk } from '../../shim/src/disk/frozen/format.ts';
import { frozenDisks, type ServerSlot } from '../../shim/src/index.ts';
import { combine, heritageOf, inheritedFrom, repeatedFiles } from './inheritance.ts';
import type { ServerOptions } from './options.ts';
import { checkOptions } from './read-options.ts';
import type { Kind, Recipe } from './recipe.ts';
import type { SnapshotContents } from './snapshot-file.ts';
import { preloadDisks, preparedSlot, storageOf } from './spawn-options.ts';
import { serverStart } from './start.ts';
import type { Storage } from './storage.ts';
import { Supervisor } from './supervisor.ts';

/** How long `restore` waits for a busy program before it takes a new worker, in milliseconds. */
const RESTORE_PATIENCE_MS = 2000;

/** What one start of the program is made of. */
interface Plan {
  readonly recipe: Recipe;
  readonly storage: Storage;
}

/** An {@link Instance} of any kind of server. */
export type AnyInstance = Pick<Instance<ServerOptions>, keyof Instance<ServerOptions>>;

/** A server with its options: it starts, takes snapshots and goes back to them. Calls must not overlap. */
export class Instance<Options extends ServerOptions> {
  readonly supervisor: Supervisor;
  readonly #kind: Kind<Options>;
  /** Without what only the first start writes. */
  readonly #options: Options;
  #plan: Plan;
  /** The snapshot that the current run is an exact copy of in memory, apart from what clients have done. */
  #origin: FrozenDisk | undefined;

  private constructor(kind: Kind<Options>, options: Options, plan: Plan, slot: ServerSlot) {
    const noSeeds = Object.fromEntries((kind.seeds ?? []).map((key) => [key, undefined]));
    const files = repeatedFiles(options, plan.recipe, plan.storage);
    this.supervisor = new Supervisor(options, slot);
    this.#kind = kind;
    this.#options = { ...options, ...noSeeds, files, from: undefined };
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
    const slot = preparedSlot(given);
    // A later error of the same cause is reported.
    slot.catch(() => undefined);
    preloadDisks(opening === undefined && !('disk' in given || 'mounts' in given));
    const snapshot = await opening;
    const origin = snapshot && checkOptions(inheritedFrom(kind, snapshot), kind);
    const options = checkOptions(origin ? combine(origin, given) : given, kind);
    kind.check?.(options);
    const { disk, network } = options;
    // A disk that exists has newer data than the snapshot.
    const isCopy =
      snapshot !== undefined &&
      (disk === undefined || (await frozenDisks.toNamed(snapshot.disk, { disk, network }, 'keep')));
    const plan = await planOf(kind, options, isCopy ? snapshot.disk : undefined, origin);
    if (isCopy) checkData(plan);
    const instance = new Instance(kind, options, plan, await slot);
    instance.supervisor.keepsWorker = snapshot !== undefined || plan.recipe.isSlowToWarm === true;
    await instance.supervisor.start(plan.recipe, options, plan.storage);
    if (disk === undefined && !('files' in given)) instance.#origin = snapshot?.disk;
    return instance;
  }

  get recipe(): Recipe {
    return this.#plan.recipe;
  }

  /** Whether the server can write to a directory of this machine. */
  get hasHostDirectory(): boolean {
    return this.#plan.storage.hasHostDirectory;
  }

  async snapshot(): Promise<SnapshotContents> {
    const { supervisor, recipe } = this;
    checkData(this.#plan);
    const heritage = { server: serverStart.name, ...heritageOf(this.#kind, this.#options, recipe) };
    const saving = recipe.save?.(supervisor.running) ?? Promise.resolve({ files: {} });
    const saved = await supervisor.inTime('the snapshot', saving);
    if (saved === 'restart') {
      const disk = await supervisor.restart(async () => {
        await supervisor.shutDown();
        const frozen = await supervisor.freeze();
        await this.#startAgain(frozen);
        return frozen;
      });
      return { ...heritage, disk };
    }
    const freezing = supervisor.freeze(saved === 'recover' ? {} : saved.files);
    const contents = { ...heritage, disk: await supervisor.inTime('the snapshot', freezing) };
    // Each copy can recover by itself, if this one cannot start without the server's mounts.
    return saved === 'recover' ? await this.#recovered(contents).catch(() => contents) : contents;
  }

  async restore(snapshot: SnapshotContents): Promise<void> {
    const { supervisor } = this;
    const { disk, network } = this.#options;
    checkData(this.#plan);
    const origin = checkOptions(inheritedFrom(this.#kind, snapshot), this.#kind);
    // So it is before the first test of a file, and after each test that did not use the server.
    const mayBeUnchanged = this.#origin === snapshot.disk && this.recipe.isPassive === true;
    if (mayBeUnchanged && (await supervisor.isUntouched(RESTORE_PATIENCE_MS))) return;
    const options = { ...this.#options, env: { ...this.#options.env, ...origin.env } };
    await supervisor.restart(async () => {
      await supervisor.crash(RESTORE_PATIENCE_MS);
      if (disk !== undefined)
        await frozenDisks.toNamed(snapshot.disk, { disk, network }, 'replace');
      await this.#start(options, await planOf(this.#kind, options, snapshot.disk, origin));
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
    const disk = await supervisor.restart(async () => {
      await supervisor.shutDown();
      return await supervisor.freeze();
    });
    await supervisor.exited;
    return disk;
  }

  /** @param root - What the last run has left on the root disk, unless that is stored. */
  async #startAgain(root: FrozenDisk | undefined): Promise<void> {
    const options = { ...this.#options, env: { ...this.#options.env, ...this.recipe.env } };
    const storage = await storageOf(options, root);
    await this.#start(options, {
      storage,
      recipe: await this.#kind.recipe(options, storage, options),
    });
  }

  async #start(options: Options, plan: Plan): Promise<void> {
    this.#plan = plan;
    this.#origin = undefined;
    await this.supervisor.start(plan.recipe, options, plan.storage);
  }

  /** Lets a copy recover and shut down, so that later copies need not. It cannot reach other nodes. */
  async #recovered(contents: SnapshotContents): Promise<SnapshotContents> {
    const { env, workerUrl, timeoutMs } = this.#options;
    const network = `snapshot-${crypto.randomUUID()}`;
    const given = { env, workerUrl, timeoutMs, network, publish: false };
    const copy = await Instance.start(this.#kind, given, contents);
    return { ...contents, disk: await copy.finish() };
  }
}

/** @param snapshot - The root disk's contents, if they come from a snapshot. */
async function planOf<Options extends ServerOptions>(
  kind: Kind<Options>,
  options: Options,
  snapshot: FrozenDisk | undefined,
  origin: Options | undefined,
): Promise<Plan> {
  const storage = await storageOf(options, snapshot);
  storage.isRestored = snapshot !== undefined;
  return { storage, recipe: await kind.recipe(options, storage, snapshot && origin) };
}

function checkData({ recipe, storage }: Plan): void {
  const { title, dataDirectory = '/' } = recipe;
  if (storage.isOnRootDisk(dataDirectory)) return;
  const message = `${title} has its data in the mount at ${dataDirectory}, and only the root disk can be copied; keep the data in memory, or use the option disk`;
  throw Object.assign(new Error(message), { code: 'ENOTSUP' });
}
