/** Finds out where a server's files are stored, whichever option has given it its disks. */
import type { FrozenDisk } from '../disk/frozen/format.ts';
import { DEFAULT_NETWORK, frozenDisks, openDisk, type SpawnOptions } from '../index.ts';
import { codeOf } from '../thrown.ts';
import type { DirectoryLocks } from './directory-locks.ts';
import type { Loading } from './loading.ts';
import { isUrl } from './locations.ts';
import type { ServerOptions } from './options.ts';
import { packagedDisk } from './snapshot.ts';
import { copyToDirectory, storedDirectory, type StoredFiles } from './stored-directory.ts';
import { textOf } from './text.ts';

type Mounts = NonNullable<SpawnOptions['mounts']>;

/** Whether mounts are given as a list, and not by mount point. */
export function isList(mounts: Mounts): mounts is Extract<Mounts, readonly unknown[]> {
  return Array.isArray(mounts);
}

interface Mount {
  readonly path: string;
  readonly disk?: string | undefined;
  readonly archive?: URL | string | undefined;
  readonly directory?: URL | string | undefined;
  readonly readOnly?: boolean | undefined;
  /** Whether it is prepared in memory, and then becomes a disk of a simulation. */
  isSimulated?: boolean;
}

/** A file or an empty directory to remove, or with `recursive` any directory. */
export interface Removal {
  readonly path: string;
  readonly recursive?: boolean;
}

/** Makes a path absolute, without `.`, `..` or a final `/`. A server starts in the root directory. */
export function absolute(path: string): string {
  const names: string[] = [];
  for (const name of path.split('/')) {
    if (name === '..') names.pop();
    else if (name !== '' && name !== '.') names.push(name);
  }
  return `/${names.join('/')}`;
}

/** Whether a path is a directory or lies below it. Both are {@link absolute}. */
function isWithin(path: string, directory: string): boolean {
  return directory === '/' || `${path}/`.startsWith(`${directory}/`);
}

/** The file tree that a server's options describe, before the server runs. */
export class Storage {
  /** Whether the root disk has just been copied from a snapshot. */
  isRestored = false;
  /** Whether {@link copyNamedDisk} was called. @internal */
  isCopyOfNamedDisk = false;
  /** The lines that the server's output begins with. @internal */
  warnings = '';
  /** Those of the server that is to run on these files. @internal */
  locks: DirectoryLocks | undefined;
  /** The time limit of that server's recipe. @internal */
  loading: Loading | undefined;
  readonly #options: ServerOptions;
  /** What the disks in memory start with, by mount point. */
  readonly #frozen = new Map<string, FrozenDisk>();
  readonly #root: Mount;
  readonly #mounts: readonly Mount[];

  /**
   * @param temporary - The directories that the package keeps in memory.
   * @param root - What the root disk starts with, if it is in memory.
   * @internal
   */
  constructor(options: ServerOptions, temporary: readonly string[] = [], root?: FrozenDisk) {
    const { disk } = options;
    // `spawn` validates them later, and takes null for none.
    const mounts = options.mounts ?? {};
    const listed: readonly Mount[] = isList(mounts)
      ? mounts.map((mount) => ({ ...mount }))
      : Object.entries(mounts).map(([path, mount]) => ({
          ...(typeof mount === 'object' && mount),
          path,
        }));
    this.#options = options;
    this.#root = { path: '/', disk };
    // A later mount covers an earlier one at the same path.
    const all = [this.#root, ...temporary.map((path) => ({ path })), ...listed];
    this.#mounts = [...new Map(all.map((each) => [each.path, each])).values()];
    if (root !== undefined) this.fill('/', root);
  }

  /** Adds a line for the user to the beginning of the server's output. */
  warn(message: string): void {
    this.warnings += `backtab: ${message}\n`;
  }

  /** Makes the root disk count as stored, which it is for a simulated node. @internal */
  simulate(): void {
    this.#root.isSimulated = true;
  }

  /** Notes that the root disk is a copy of a named one. Its recipe is to treat it as stored, too. @internal */
  copyNamedDisk(): void {
    this.isCopyOfNamedDisk = true;
    if (this.isInMemory('/')) this.simulate();
  }

  /** Refuses a copy of a named disk whose server would start empty, as if its data were lost. @hidden */
  noteMissingData(directory: string): void {
    if (!this.isCopyOfNamedDisk) return;
    const message = `the disk in the option from has no data of this server in ${directory}; check its name, and give the options of the server that has used it`;
    throw Object.assign(new Error(message), { code: 'EINVAL' });
  }

  /** Whether the server can write to a directory of this machine. */
  get hasHostDirectory(): boolean {
    return this.#mounts.some((mount) => mount.directory !== undefined && isPersistent(mount));
  }

  /** Whether the server may have something to save when it stops. @internal */
  get hasStoredFiles(): boolean {
    return this.#mounts.some((mount) => mount.disk !== undefined || isPersistent(mount));
  }

  /**
   * Where the data goes unless the user says: `/` if that is on a named disk, or else a disk that is mounted
   * where the server usually has its data. Other mounts may be meant for logs, fixtures or backups.
   */
  defaultDirectory(usual: RegExp): string | undefined {
    return this.#mounts.filter(isPersistent).find(({ path }) => path === '/' || usual.test(path))
      ?.path;
  }

  /** Whether what the server writes at this path is stored on a named disk or in a host directory. */
  isPersistent(path: string): boolean {
    return isPersistent(this.#mountOf(path));
  }

  /** Whether this path is in neither a named disk, a host directory nor an archive. */
  isInMemory(path: string): boolean {
    const { disk, directory, archive } = this.#mountOf(path);
    return (disk ?? directory ?? archive) === undefined;
  }

  /** Whether a snapshot includes this path. */
  isOnRootDisk(path: string): boolean {
    return this.#mountOf(path) === this.#root;
  }

  /** Whether this path is in a mount that each start creates anew. @internal */
  isTemporary(path: string): boolean {
    return this.isInMemory(path) && !this.isOnRootDisk(path);
  }

  /** Whether an {@link absolute} path is the top of a mount. */
  isMountPoint(path: string): boolean {
    return this.#mountOf(path).path === path;
  }

  /** Where the mount that holds this path is. @internal */
  mountPointOf(path: string): string {
    return this.#mountOf(path).path;
  }

  /** Whether this path is in an archive, whose files only a node can read. */
  isInArchive(path: string): boolean {
    return this.#mountOf(path).archive !== undefined;
  }

  /** The contents that the option `files` gives to a path. */
  given(path: string): string | Uint8Array | undefined {
    return this.#givenFiles().findLast(([name]) => name === absolute(path))?.[1];
  }

  /** Whether the server will find a file at this path, from `files` or among the stored ones. */
  async exists(path: string): Promise<boolean> {
    return this.given(path) !== undefined || (await this.stat(path)) !== undefined;
  }

  /** The contents of such a file. */
  async read(path: string): Promise<string | Uint8Array | undefined> {
    return this.given(path) ?? (await this.#ifStored(path, (disk, inside) => disk.read(inside)));
  }

  /** The contents of those of these paths that are stored files in one mount. @internal */
  async readAll(mountPoint: string, paths: readonly string[]): Promise<Map<string, Uint8Array>> {
    const insides = paths.map((path) => absolute(path.slice(mountPoint.length)));
    const readEach = async (files: Omit<StoredFiles, 'write'>) => {
      // Each call of `read` would open a named disk again.
      if (files.readAll !== undefined) return await files.readAll(insides);
      const contents = [];
      for (const inside of insides) contents.push(await files.read(inside).catch(ifMissing));
      return contents;
    };
    const found = paths.length === 0 ? [] : await this.#ifStored(mountPoint, readEach);
    return new Map(
      paths.flatMap((path, index) => {
        const bytes = found?.[index];
        return bytes === undefined ? [] : [[path, bytes]];
      }),
    );
  }

  /** The text of such a file, or `''` if there is none. */
  async text(path: string): Promise<string> {
    return textOf((await this.read(path)) ?? '');
  }

  /** The sorted paths of such files directly in a directory. */
  async list(directory: string): Promise<string[]> {
    const stored = (await this.#ifStored(directory, (disk, inside) => disk.list(inside))) ?? [];
    const paths = [
      ...stored.map(({ path }) => absolute(`${directory}/${path.split('/').at(-1)}`)),
      ...this.#givenFiles()
        .map(([path]) => path)
        .filter((path) => absolute(`${path}/..`) === absolute(directory)),
    ];
    return [...new Set(paths)].sort();
  }

  /** The metadata of a path, if it exists on a named disk, in a snapshot or in a host directory. @internal */
  stat(path: string): Promise<Awaited<ReturnType<StoredFiles['stat']>> | undefined> {
    return this.#ifStored(path, (disk, inside) => disk.stat(inside));
  }

  /** A value that changes when a stored file is replaced. @internal */
  async versionOf(path: string): Promise<string | undefined> {
    const entry = await this.stat(path);
    return entry && `${entry.ino} ${entry.modified.getTime()}`;
  }

  /**
   * Keeps other servers off a directory in a host directory, until this one ends. {@link Recipe.dataDirectory}
   * and the target of {@link install} are locked anyway; call this before the recipe writes there itself.
   *
   * @param file - Locks only this name in the directory, as {@link Recipe.dataFiles} does.
   * @throws Error with the code `EBUSY` if another server uses the directory.
   */
  async lock(path: string, file?: string): Promise<void> {
    const { directory, path: mountPoint } = this.#mountOf(path);
    // `spawn` explains what is wrong with any other value.
    if ((typeof directory === 'string' || isUrl(directory)) && this.isPersistent(path))
      await this.#uninterrupted(async () =>
        this.locks?.take(directory, absolute(absolute(path).slice(mountPoint.length)), file),
      );
  }

  /**
   * Copies a directory, which is all that a disk holds, to a path. A crash leaves all or nothing.
   *
   * @param prepared - One of {@link Assets.disks}, or the result of {@link Launcher.prepareDisk}. Pass that
   *   promise without awaiting it, so that its server's time does not count toward this one's `timeoutMs`.
   */
  async install(
    prepared: URL | FrozenDisk | Promise<FrozenDisk>,
    from: string,
    to: string,
  ): Promise<void> {
    this.noteMissingData(to);
    const source = Promise.resolve(isUrl(prepared) ? await packagedDisk(prepared) : prepared);
    // A start that has timed out does not wait for it.
    source.catch(() => undefined);
    // Two steps, since a start that was aborted meanwhile must not write: another tab may have used the disk.
    const disk = await this.#uninterrupted(() => source);
    await this.#uninterrupted(() => this.#install(disk, from, to));
  }

  async #install(source: FrozenDisk, from: string, to: string): Promise<void> {
    const { disk: name, directory, path: mountPoint } = this.#mountOf(to);
    const inside = absolute(to.slice(mountPoint.length));
    const files = filesOf(source);
    if (directory !== undefined) {
      await this.lock(to);
      await copyToDirectory(files, from, directory, inside);
    } else if (name !== undefined) {
      const network = this.#options.network ?? DEFAULT_NETWORK;
      if (inside === from && (await createDisk(source, from, { disk: name, network }))) return;
      const disk = openDisk(name, { network });
      await disk.import(await files.export(from), inside).finally(() => disk.close());
    } else {
      const base = this.#frozen.get(mountPoint);
      const isSame = base === undefined && inside === from;
      const copy = isSame
        ? source
        : await frozenDisks.unpack(base, await files.export(from), inside);
      this.#frozen.set(mountPoint, copy);
    }
  }

  /** Removes entries from the root disk. It passes over those that are missing, or are not empty. @internal */
  async remove(removals: readonly Removal[]): Promise<void> {
    const removeAll = async (files: Removable): Promise<void> => {
      for (const { path, recursive = false } of removals) {
        await files.remove(path, { recursive }).catch((error: unknown) => {
          if (!['ENOENT', 'ENOTDIR', 'ENOTEMPTY'].includes(String(codeOf(error)))) throw error;
        });
      }
    };
    const { disk: name, network = DEFAULT_NETWORK } = this.#options;
    const frozen = this.#frozen.get('/');
    if (frozen !== undefined) this.#frozen.set('/', await frozenDisks.pruned(frozen, removeAll));
    if (name === undefined) return;
    const disk = openDisk(name, { network });
    await this.#uninterrupted(() => disk.prune(removeAll)).finally(() => disk.close());
  }

  /** What the disks in memory start with, by mount point. @internal */
  get frozen(): Record<string, FrozenDisk> {
    return Object.fromEntries(this.#frozen);
  }

  /** Sets what a disk in memory starts with. @internal */
  fill(mountPoint: string, disk: FrozenDisk): void {
    if (this.isInMemory(mountPoint)) this.#frozen.set(mountPoint, disk);
  }

  /** Calls `use` with the named disk or host directory that holds a path, and the path in it. */
  async onDisk<T>(
    path: string,
    use: (disk: StoredFiles, inside: string) => Promise<T>,
  ): Promise<T> {
    const { disk: name = '', directory, path: mountPoint, isSimulated } = this.#mountOf(path);
    if (isSimulated)
      throw new TypeError(
        `a simulated server cannot convert its files into ${path}; use the option from`,
      );
    const inside = absolute(absolute(path).slice(mountPoint.length));
    return await this.#uninterrupted(async () => {
      if (directory !== undefined) return use(storedDirectory(directory), inside);
      const disk = openDisk(name, { network: this.#options.network ?? DEFAULT_NETWORK });
      try {
        return await use(disk, inside);
      } finally {
        await disk.close();
      }
    });
  }

  #uninterrupted<T>(step: () => Promise<T>): Promise<T> {
    return this.loading?.uninterrupted(step) ?? step();
  }

  async #ifStored<T>(
    path: string,
    use: (disk: Omit<StoredFiles, 'write'>, inside: string) => Promise<T>,
  ): Promise<T | undefined> {
    const { disk, directory, path: mountPoint } = this.#mountOf(path);
    const frozen = this.#frozen.get(mountPoint);
    if ((disk ?? directory ?? frozen) === undefined) return undefined;
    try {
      if (frozen === undefined) return await this.onDisk(path, use);
      return await use(filesOf(frozen), absolute(absolute(path).slice(mountPoint.length)));
    } catch (error) {
      ifMissing(error);
      return undefined;
    }
  }

  #givenFiles(): (readonly [path: string, data: string | Uint8Array])[] {
    return Object.entries(this.#options.files ?? {}).map(([path, data]) => [absolute(path), data]);
  }

  #mountOf(path: string): Mount {
    const holders = this.#mounts.filter((mount) => isWithin(absolute(path), mount.path));
    return holders.sort((a, b) => b.path.length - a.path.length)[0] ?? this.#root;
  }
}

/** Throws an error again, unless it says that there is no such file. */
function ifMissing(error: unknown): undefined {
  if (!['ENOENT', 'ENOTDIR', 'EISDIR'].includes(String(codeOf(error)))) throw error;
}

type Removable = Pick<ReturnType<typeof openDisk>, 'remove'>;

type FrozenFiles = ReturnType<typeof frozenDisks.view>;

/** Each start from a snapshot looks at the same few files. */
const views = new WeakMap<FrozenDisk, FrozenFiles>();

function filesOf(disk: FrozenDisk): FrozenFiles {
  const files = views.get(disk) ?? frozenDisks.view(disk);
  views.set(disk, files);
  return files;
}

/**
 * Makes a new named disk of the records of a frozen one, if that holds only `directory`. An import would
 * leave several times its size in this thread's heap.
 *
 * @returns false if the directory has yet to be imported
 */
async function createDisk(
  source: FrozenDisk,
  directory: string,
  named: Parameters<typeof frozenDisks.toNamed>[1],
): Promise<boolean> {
  // In a page, an import has smaller transactions, and extents of the size that suits the browser.
  if (!ArrayBuffer.isView(source)) return false;
  const files = filesOf(source);
  for (const { path, type } of await files.list('/')) {
    if (absolute(path) === directory) continue;
    // Empty directories are the mount points of the server that made the disk.
    if (type !== 'directory' || (await files.list(path)).length > 0) return false;
  }
  return await frozenDisks.toNamed(source, named, 'keep').catch((error: unknown) => {
    // A failed commit has no errno. The import finds its cause again, and says what to do.
    if (codeOf(error) === undefined) return false;
    throw error;
  });
}

function isPersistent({ disk, directory, readOnly, isSimulated }: Mount): boolean {
  return isSimulated ?? ((disk ?? directory) !== undefined && readOnly !== true);
}
