/** Finds out where a server's files are stored, whichever option has given it its disks. */
import {
  DEFAULT_NETWORK,
  openDisk,
  type NamedDisk,
  type SpawnOptions,
} from '../../shim/src/index.ts';
import { codeOf } from './errors.ts';
import type { ServerOptions } from './options.ts';

type Mounts = NonNullable<SpawnOptions['mounts']>;

/** Whether mounts are given as a list, and not by mount point. */
export function isList(mounts: Mounts): mounts is Extract<Mounts, readonly unknown[]> {
  return Array.isArray(mounts);
}

interface Mount {
  readonly path: string;
  readonly disk?: string | undefined;
  readonly archive?: URL | string | undefined;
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
export function isWithin(path: string, directory: string): boolean {
  return directory === '/' || `${path}/`.startsWith(`${directory}/`);
}

/** The file tree that a server's options describe, before the server runs. */
export class Storage {
  readonly #options: ServerOptions;
  readonly #root: Mount;
  readonly #mounts: readonly Mount[];

  constructor(options: ServerOptions) {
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
    this.#mounts = [...new Map([this.#root, ...listed].map((each) => [each.path, each])).values()];
  }

  /** The mount points of the writable named disks: `/` for `disk`, and then those of `mounts`. */
  get persistentDirectories(): readonly string[] {
    return this.#mounts.filter(isPersistent).map(({ path }) => path);
  }

  /** Whether what the server writes at this path is stored on a named disk. */
  isPersistent(path: string): boolean {
    return isPersistent(this.#mountOf(path));
  }

  /** Whether this path is in memory, where the option `files` is the only source of files. */
  isInMemory(path: string): boolean {
    const { disk, archive } = this.#mountOf(path);
    return disk === undefined && archive === undefined;
  }

  /** The contents that the option `files` gives to a path, or to the files below it. */
  given(path: string): (string | Uint8Array)[] {
    return Object.entries(this.#options.files ?? {})
      .filter(([name]) => isWithin(absolute(name), absolute(path)))
      .map(([, data]) => data);
  }

  /** Whether a path exists on a named disk. */
  async isStored(path: string): Promise<boolean> {
    if (this.#mountOf(path).disk === undefined) return false;
    try {
      await this.onDisk(path, (disk, inside) => disk.stat(inside));
      return true;
    } catch (error) {
      if (codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR') return false;
      throw error;
    }
  }

  /** Calls `use` with the named disk that holds a path, and the path on that disk. */
  async onDisk<T>(path: string, use: (disk: NamedDisk, inside: string) => Promise<T>): Promise<T> {
    const { disk: name = '', path: mountPoint } = this.#mountOf(path);
    const disk = openDisk(name, { network: this.#options.network ?? DEFAULT_NETWORK });
    try {
      return await use(disk, absolute(absolute(path).slice(mountPoint.length)));
    } finally {
      await disk.close();
    }
  }

  #mountOf(path: string): Mount {
    const holders = this.#mounts.filter((mount) => isWithin(absolute(path), mount.path));
    return holders.sort((a, b) => b.path.length - a.path.length)[0] ?? this.#root;
  }
}

function isPersistent({ disk, readOnly }: Mount): boolean {
  return disk !== undefined && readOnly !== true;
}
