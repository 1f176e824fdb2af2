/** Finds out where a server's files are stored, whichever option has given it its disks. */
import { DEFAULT_NETWORK, openDisk, type SpawnOptions } from '../../shim/src/index.ts';
import { codeOf } from './errors.ts';
import type { ServerOptions } from './options.ts';
import { storedDirectory, type StoredFiles } from './stored-directory.ts';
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
  readonly #options: ServerOptions;
  readonly #root: Mount;
  readonly #mounts: readonly Mount[];

  /** @param temporary - The directories that the package keeps in memory. */
  constructor(options: ServerOptions, temporary: readonly string[] = []) {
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
  }

  /** Whether the server may have something to save when it stops. */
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

  /** @param path - An {@link absolute} path. */
  isMountPoint(path: string): boolean {
    return this.#mountOf(path).path === path;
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

  /** The metadata of a path, if it exists on a named disk or in a host directory. */
  stat(path: string): Promise<Awaited<ReturnType<StoredFiles['stat']>> | undefined> {
    return this.#ifStored(path, (disk, inside) => disk.stat(inside));
  }

  /** Calls `use` with the named disk or host directory that holds a path, and the path in it. */
  async onDisk<T>(
    path: string,
    use: (disk: StoredFiles, inside: string) => Promise<T>,
  ): Promise<T> {
    const { disk: name = '', directory, path: mountPoint } = this.#mountOf(path);
    const inside = absolute(absolute(path).slice(mountPoint.length));
    if (directory !== undefined) return use(storedDirectory(directory), inside);
    const disk = openDisk(name, { network: this.#options.network ?? DEFAULT_NETWORK });
    try {
      return await use(disk, inside);
    } finally {
      await disk.close();
    }
  }

  async #ifStored<T>(
    path: string,
    use: (disk: StoredFiles, inside: string) => Promise<T>,
  ): Promise<T | undefined> {
    const { disk, directory } = this.#mountOf(path);
    if ((disk ?? directory) === undefined) return undefined;
    try {
      return await this.onDisk(path, use);
    } catch (error) {
      if (['ENOENT', 'ENOTDIR', 'EISDIR'].includes(String(codeOf(error)))) return undefined;
      throw error;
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

function isPersistent({ disk, directory, readOnly }: Mount): boolean {
  return (disk ?? directory) !== undefined && readOnly !== true;
}
