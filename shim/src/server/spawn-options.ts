/** Combines a package's assets, its recipe and the user's options into those of a node. */
import type { FrozenDisk } from '../disk/frozen/format.ts';
import { ServerSlot, type Node, type SpawnOptions } from '../index.ts';
import type { Assets } from './assets.ts';
import { locate } from './locations.ts';
import { spawnKeys, type Files, type ServerOptions } from './options.ts';
import type { Kind, Recipe } from './recipe.ts';
import { packagedDisk, readAsset } from './snapshot.ts';
import { isList, Storage } from './storage.ts';
import { bytesOf } from './text.ts';

/** The same files as bytes. */
export function fileBytesOf(files: Files = {}): Record<string, Uint8Array> {
  return Object.fromEntries(Object.entries(files).map(([path, data]) => [path, bytesOf(data)]));
}

/** The files that the package writes for each node. */
async function packageFiles(assets: Assets): Promise<Record<string, Uint8Array>> {
  const files = Object.entries(assets.files ?? {}).map(
    async ([path, data]) =>
      [path, data instanceof URL ? await readAsset(data) : bytesOf(data)] as const,
  );
  return Object.fromEntries(await Promise.all(files));
}

/** A directory in memory, or an image. */
export interface PackageMount {
  readonly path: string;
  readonly readOnly: boolean;
  readonly archive?: string;
}

/** The mounts that the package and its recipe add. */
export function packageMounts(assets: Assets, images: Recipe['images']): PackageMount[] {
  return [
    ...(assets.tmp ?? []).map((path) => ({ path, readOnly: false })),
    ...Object.entries({ ...assets.images, ...images }).map(([path, url]) => ({
      ...{ path, readOnly: true },
      archive: locate(url).href,
    })),
  ];
}

/** The mounts of the package, followed by those that are given. */
function withPackageMounts(
  assets: Assets,
  mounts: SpawnOptions['mounts'] = {},
  images?: Recipe['images'],
): NonNullable<SpawnOptions['mounts']> {
  const own = packageMounts(assets, images);
  if (isList(mounts)) return [...own, ...mounts];
  const byPath = own.map(
    ({ path, archive }) => [path, archive === undefined ? 'memory' : { archive }] as const,
  );
  return { ...Object.fromEntries(byPath), ...mounts };
}

/**
 * The files that a node of this package finds.
 *
 * @param root - What the root disk starts with, if it is in memory.
 */
export async function storageOf(
  { tmp = [], disks = {} }: Assets,
  options: ServerOptions,
  root?: FrozenDisk,
): Promise<Storage> {
  const storage = new Storage(options, tmp, root);
  const mounted = Object.entries(disks).filter(([key]) => tmp.includes(key));
  await Promise.all(
    mounted.map(async ([path, url]) => storage.fill(path, await packagedDisk(url))),
  );
  return storage;
}

/**
 * Begins to read the package's disks, all at once. Their users report a failure.
 *
 * @param isNew - Whether the server is sure to need new data.
 */
export function preloadDisks({ tmp = [], disks = {} }: Assets, isNew: boolean): void {
  for (const [key, url] of Object.entries(disks))
    if (isNew || tmp.includes(key)) void packagedDisk(url);
}

/** The package's program, unless the options replace it. */
export function programOf<Options extends ServerOptions>(
  { assets, programKey }: Kind<Options>,
  options: object,
): URL | undefined {
  const isReplaced = programKey !== undefined && Reflect.get(options, programKey) !== undefined;
  return isReplaced ? undefined : assets.program;
}

/** Resolves to a slot whose worker and program are on their way. It holds nothing until its first node. */
export async function preparedSlot(
  program: URL | undefined,
  options: ServerOptions,
): Promise<ServerSlot> {
  const slot = new ServerSlot();
  if (program) await slot.prepare({ ...sharedOptionsOf(options), program });
  return slot;
}

function sharedOptionsOf(options: ServerOptions): Omit<SpawnOptions, 'program'> {
  return Object.fromEntries(spawnKeys.map((key) => [key, options[key]]));
}

/** The options for the server's node. */
export async function spawnOptionsOf(
  assets: Assets,
  recipe: Recipe,
  options: ServerOptions,
): Promise<Omit<SpawnOptions, 'files'> & { files?: Record<string, Uint8Array> }> {
  return {
    ...sharedOptionsOf(options),
    program: recipe.program ?? assets.program,
    ...(recipe.cwd !== undefined && { cwd: recipe.cwd }),
    // Bundlers rename the file.
    argv0: assets.argv0 ?? recipe.title.toLowerCase(),
    args: [...(assets.args ?? []), ...(recipe.args ?? []), ...(options.args ?? [])],
    env: { ...assets.env, ...options.env, ...recipe.env },
    files: {
      ...(await packageFiles(assets)),
      ...fileBytesOf({ ...recipe.files, ...options.files }),
    },
    mounts: withPackageMounts(assets, options.mounts, recipe.images),
  };
}

/** Starts the package's program without a recipe. Its worker is kept for the next client or server. */
export async function spawnWithAssets(
  assets: Assets,
  given: Omit<SpawnOptions, 'program'>,
): Promise<Node> {
  const options = ServerSlot.readOptions({ ...given, program: assets.program });
  const [{ frozen }, slot] = await Promise.all([
    storageOf(assets, {}),
    preparedSlot(assets.program, { ...options, files: {} }),
  ]);
  const node = slot.spawn(
    {
      ...options,
      program: assets.program,
      env: { ...assets.env, ...options.env },
      files: { ...(await packageFiles(assets)), ...options.files },
      mounts: withPackageMounts(assets, options.mounts),
    },
    frozen,
  );
  void node.exited.then(() => slot.close());
  return node;
}
