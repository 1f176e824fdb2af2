/** Turns the user's options into what one start of the program is made of. */
import type { FrozenDisk } from '../disk/frozen/format.ts';
import { frozenDisks, type ServerSlot, type SpawnOptions } from '../index.ts';
import type { DirectoryLocks } from './directory-locks.ts';
import { combine, inheritedFrom, withoutSeeds } from './inheritance.ts';
import type { Loading } from './loading.ts';
import type { Files, ServerOptions } from './options.ts';
import { checkOptions } from './read-options.ts';
import type { Kind, Recipe } from './recipe.ts';
import type { SnapshotContents } from './snapshot-file.ts';
import {
  preloadDisks,
  preparedSlot,
  programOf,
  spawnOptionsOf,
  storageOf,
} from './spawn-options.ts';
import type { Storage } from './storage.ts';
import { sharingOf } from './takeover.ts';

/** What one start of the program is made of. */
export interface Plan {
  readonly recipe: Recipe;
  readonly storage: Storage;
  readonly spawnOptions: SpawnOptions;
}

/** What limits the use of a server's files while a plan is made. */
interface Guards {
  /** The caller releases them, also after a failure. */
  readonly locks: DirectoryLocks;
  readonly loading: Loading;
}

/** The files that an earlier server or run has left. */
export interface Earlier<Options> {
  /** The root disk's contents, unless they are only stored. */
  readonly root: FrozenDisk | undefined;
  readonly origin: Options | undefined;
  readonly isRestored: boolean;
  /** See {@link Storage.copyNamedDisk}. */
  readonly isNamedDisk?: boolean | undefined;
}

/** All that the first start needs. */
export interface FirstStart<Options> {
  /** The given ones, with those that the snapshot supplies. */
  readonly options: Options;
  readonly plan: Plan;
  readonly slot: ServerSlot;
  readonly snapshot: SnapshotContents | undefined;
}

/**
 * Checks the options and prepares the disks, while the worker starts.
 *
 * @param opening - What the option `from` names.
 */
export async function firstStart<Options extends ServerOptions>(
  kind: Kind<Options>,
  given: object,
  guards: Guards,
  opening?: Promise<SnapshotContents> | SnapshotContents,
): Promise<FirstStart<Options>> {
  const slot = preparedSlot(programOf(kind, given), given);
  // A later error of the same cause is reported.
  slot.catch(() => undefined);
  preloadDisks(kind.assets, opening === undefined && !('disk' in given || 'mounts' in given));
  const snapshot = await opening;
  const isNamedDisk = snapshot?.isNamedDisk === true;
  const origin =
    snapshot && !isNamedDisk ? checkOptions(inheritedFrom(kind, snapshot), kind) : undefined;
  const options = checkOptions(origin ? combine(kind, origin, given) : given, kind);
  kind.check?.(options);
  const { disk, network } = options;
  // A disk that exists has newer data than the snapshot.
  const isCopy =
    snapshot !== undefined &&
    (disk === undefined ||
      (await guards.loading.uninterrupted(() =>
        frozenDisks.toNamed(snapshot.disk, { disk, network }, 'keep'),
      )));
  const earlier = isCopy
    ? { root: snapshot.disk, origin, isRestored: !isNamedDisk, isNamedDisk }
    : undefined;
  const { isTakeover } = sharingOf(given);
  // A seed that the server loads itself reaches only a new disk, which a takeover gets if the old one was deleted.
  const loadsSeed = kind.seeds?.some((key) => kind.setUpKeys?.includes(key)) === true;
  const isSeeded = isTakeover === true && disk !== undefined && !loadsSeed;
  const whole = await planOf(
    kind,
    isSeeded ? withoutSeeds(kind, options) : options,
    guards,
    earlier,
  );
  const plan =
    isTakeover === undefined ? whole : sharedPlan(whole, isTakeover ? options.files : {});
  if (isCopy) checkData(plan);
  await lockData(plan);
  return { options, plan, slot: await slot, snapshot };
}

/**
 * Adapts a plan to a server that other tabs can take over.
 *
 * @param written - The user's files that an earlier run has got. Writing them again would undo its changes.
 */
function sharedPlan({ recipe, storage, spawnOptions }: Plan, written: Files = {}): Plan {
  const { title, dataDirectory } = recipe;
  if (dataDirectory !== undefined && storage.hasStoredFiles && storage.isInMemory(dataDirectory)) {
    const cause = `${title} has its data in memory, at ${dataDirectory}, where another tab cannot take it over`;
    throw new TypeError(`${cause}; put that directory on a named disk`);
  }
  const files = Object.entries(spawnOptions.files ?? {}).filter(
    ([path]) => !(path in written && storage.isPersistent(path)),
  );
  return {
    recipe,
    storage,
    spawnOptions: { ...spawnOptions, files: Object.fromEntries(files), syncsFiles: true },
  };
}

/** Calls the recipe, and reads the package's files. */
export async function planOf<Options extends ServerOptions>(
  kind: Kind<Options>,
  options: Options,
  guards: Guards,
  earlier: Earlier<Options> | undefined,
): Promise<Plan> {
  const storage = await storageOf(kind.assets, options, earlier?.root);
  storage.locks = guards.locks;
  storage.loading = guards.loading;
  storage.isRestored = earlier?.isRestored === true;
  if (earlier?.isNamedDisk === true) storage.copyNamedDisk();
  const recipe = await kind.recipe(options, storage, earlier?.origin);
  return { storage, recipe, spawnOptions: await spawnOptionsOf(kind.assets, recipe, options) };
}

/** Locks the data directory. Servers that name none, such as web servers, can share their files. */
export async function lockData({ recipe, storage }: Plan): Promise<void> {
  const { dataDirectory, dataFiles } = recipe;
  if (dataDirectory === undefined) return;
  if (dataFiles === undefined) await storage.lock(dataDirectory);
  else for (const file of dataFiles) await storage.lock(dataDirectory, file);
}

/** @throws Error unless the data is on the root disk, which is all that a snapshot has. */
export function checkData({ recipe, storage }: Plan): void {
  const { title, dataDirectory = '/' } = recipe;
  if (storage.isOnRootDisk(dataDirectory)) return;
  const message = `${title} has its data in the mount at ${dataDirectory}, and only the root disk can be copied; keep the data in memory, or use the option disk`;
  throw Object.assign(new Error(message), { code: 'ENOTSUP' });
}
