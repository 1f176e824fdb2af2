/** A directory of the host as a file system of a node, like a bind mount. */
import fs from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DescriptorFlags, type Descriptor } from '../../generated/filesystem.ts';
import type { Volume } from '../../worker/mounts.ts';
import type { DirectoryOpener } from '../../worker/open-mounts.ts';
import { directOpener, type Opener } from '../keeper/opener.ts';
import { HostDescriptor } from './descriptor.ts';
import { codeOf } from './errors.ts';
import { escapeBytes } from './escapes.ts';
import { readTree, writeFile } from './files.ts';
import { readUmask } from './first-mode.ts';
import { FileTable, realPath, type HostFile } from './host-file.ts';
import { FileSystems, type HostMount } from './mount.ts';
import { existing, readLink, walk } from './walk.ts';

/** How a {@link HostDirectory} is mounted. */
export interface HostDirectoryOptions {
  readonly readOnly?: boolean;
  /** Shared by the mounts of one node, so that a file has one identity in all of them. */
  readonly fileSystems?: FileSystems;
  /** Whose rules apply. The default is this machine's. */
  readonly system?: NodeJS.Platform;
  readonly opener?: Opener;
}

/** A mounted directory of the host. Mounting reads nothing in it. */
export class HostDirectory implements Volume {
  readonly #path: string;
  readonly #mount: HostMount;

  /** @throws Error with the cause and the remedy. */
  constructor(path: string, options: HostDirectoryOptions = {}) {
    const {
      readOnly = false,
      fileSystems = new FileSystems(),
      system = process.platform,
      opener = directOpener,
    } = options;
    const table = new FileTable(system === 'linux' && fs.existsSync('/proc/self/fd'), opener);
    this.#path = path;
    const root = pinDirectory(table, path);
    this.#mount = {
      root,
      table,
      readOnly,
      system,
      fileSystems,
      umask: readUmask(),
      listings: new Set(),
    };
  }

  openRoot(): Descriptor {
    const { root, readOnly } = this.#mount;
    const flags = DescriptorFlags.read | (readOnly ? 0 : DescriptorFlags.mutateDirectory);
    return new HostDescriptor(this.#mount, root.retain(), flags);
  }

  targetOf(path: string): string | undefined {
    try {
      return walk(this.#mount, this.#mount.root, `.${path}`, 'keep', (place) =>
        existing(place).isSymbolicLink() ? readLink(this.#mount, place.path) : undefined,
      );
    } catch (error) {
      // The operation on the whole path reports it.
      if (codeOf(error) === undefined) throw error;
      return undefined;
    }
  }

  write(path: string, bytes: Uint8Array, isProgram: boolean): void {
    this.#explain('written', path, () => writeFile(this.#mount, `.${path}`, bytes, isProgram));
  }

  read(path: string): [suffix: string, bytes: Uint8Array][] {
    return this.#explain('read', path, () => readTree(this.#mount, `.${path}`));
  }

  close(): void {
    for (const listing of this.#mount.listings) listing[Symbol.dispose]();
    this.#mount.table.close();
  }

  #explain<T>(verb: string, path: string, operation: () => T): T {
    try {
      return operation();
    } catch (cause) {
      const code = codeOf(cause);
      if (code === undefined) throw cause;
      const file = join(this.#path, path);
      throw new Error(`${file} cannot be ${verb} (${code}); check its path and its mount`, {
        cause,
      });
    }
  }
}

/** Makes what mounts the directories of one node. */
export function directoryOpener(opener: () => Opener): DirectoryOpener {
  const fileSystems = new FileSystems();
  return (url, readOnly) => {
    if (!url.startsWith('file:')) {
      throw new Error('a mounted directory must be on this machine; give its path or file: URL');
    }
    return new HostDirectory(fileURLToPath(url), { readOnly, fileSystems, opener: opener() });
  };
}

/** @param path - The user's choice, so it may be a symbolic link. */
function pinDirectory(table: FileTable, path: string): HostFile {
  let root;
  try {
    root = table.pin(realPath(escapeBytes(Buffer.from(path))));
  } catch (cause) {
    // cast: what the functions of node:fs throw.
    const { code } = cause as NodeJS.ErrnoException;
    const remedy = code === 'ENOENT' ? 'create it first' : 'check its path and permissions';
    throw new Error(`the directory ${path} cannot be mounted (${code}); ${remedy}`, { cause });
  }
  if (root.initial.isDirectory()) return root;
  root.close();
  throw new Error(`${path} is not a directory; mount the directory that contains it`);
}
