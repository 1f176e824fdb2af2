import { startsAsProgram } from '../common/executable.ts';
import {
  DiskError,
  findInode,
  listTree,
  readFile,
  removeTree,
  writeFiles,
  type Disk,
  type Store,
} from '../disk/index.ts';
import type { Descriptor } from '../generated/filesystem.ts';

/** Symbolic links followed in one path, as on Linux. */
const MAX_LINKS_FOLLOWED = 40;

/** A disk in the program's file tree. */
export interface MountedDisk {
  /** Absolute, without a trailing slash but for `/` itself. */
  readonly path: string;
  readonly disk: Disk;
  readonly readOnly: boolean;
  /** The store of a disk in memory. */
  readonly memory?: Store;
}

/** A file system that is not a disk: a directory of the host, or the checkpoints. Paths begin at its root, with a slash. */
export interface Volume {
  openRoot(): Descriptor;
  /** Undefined unless the path names a symbolic link. */
  targetOf(path: string): string | undefined;
  /** Writes a file, or a directory if the path ends in `/`, and the directories on its way. */
  write(path: string, bytes: Uint8Array, isProgram: boolean): void;
  /** The files and directories at and below a path, with what follows that path in theirs. */
  read(path: string): (readonly [suffix: string, bytes: Uint8Array])[];
  /** Closes all its open files. It never rejects. */
  close(): void | Promise<void>;
}

/** A disk or a volume in the program's file tree. */
export type Mounted = MountedDisk | { readonly path: string; readonly volume: Volume };

/** The file systems of one node: the one at `/` and those mounted below. */
export class Mounts {
  /** In the order given, `/` first. */
  readonly all: readonly Mounted[];
  readonly disks: readonly Disk[];

  /** @param all - the one at `/` first */
  constructor(all: readonly Mounted[]) {
    this.all = all;
    this.disks = all.flatMap((mount) => ('disk' in mount ? mount.disk : []));
  }

  /** Makes the directories that the disks are mounted on, so that listings show them. */
  async makeMountPoints(): Promise<void> {
    const nothing = new Uint8Array(0);
    for (const { path } of this.all.slice(1)) {
      const parent = this.#find(path.slice(0, path.lastIndexOf('/')) || '/');
      // The user's directory is not the node's to change.
      if ('volume' in parent) continue;
      // The devices hide that part of the root disk.
      if (parent.path === '/' && path.startsWith('/dev/')) continue;
      const { disk, below, readOnly } = parent;
      const name = path.slice(path.lastIndexOf('/') + 1);
      // What is read-only must not be changed; the mount is there without its directory.
      if (!readOnly && !disk.readOnly) await writeFiles(disk, { [`${below}/${name}/`]: nothing });
    }
  }

  /**
   * Writes files by absolute guest path, each on the disk it belongs to. They come without modes, so
   * their contents decide which become executable.
   */
  async write(files: Readonly<Record<string, Uint8Array>>): Promise<void> {
    for (const [path, bytes] of Object.entries(files)) {
      const mount = this.#find(await this.#follow(path));
      if ('volume' in mount) {
        mount.volume.write(mount.below, bytes, startsAsProgram(bytes));
        continue;
      }
      const { disk, below } = mount;
      await writeFiles(disk, { [below]: bytes });
      if (!startsAsProgram(bytes)) continue;
      const inode = await findInode(disk, below);
      disk.setPermissions(inode, inode.mode | 0o111, inode.uid, inode.gid);
    }
  }

  /** Removes a file or an empty directory from a disk, if it can. The user's directories are left alone. */
  async remove(path: string): Promise<void> {
    try {
      const mount = this.#find(await this.#follow(path));
      if ('disk' in mount) await removeTree(mount.disk, mount.below, false);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }

  /**
   * Reads back files, and directories with all below them, by absolute guest path. What does not
   * exist is left out: a program need not have made what it was expected to make.
   */
  async read(paths: readonly string[]): Promise<(readonly [string, Uint8Array])[]> {
    const found: (readonly [string, Uint8Array])[] = [];
    for (const path of paths) {
      const mount = this.#find(await this.#follow(path));
      const start = path.replace(/\/$/, '');
      if ('volume' in mount) {
        for (const [end, bytes] of mount.volume.read(mount.below)) found.push([start + end, bytes]);
        continue;
      }
      const { disk, below } = mount;
      let tree;
      try {
        tree = await listTree(disk, below);
      } catch (error) {
        if (error instanceof DiskError && error.code === 'ENOENT') continue;
        throw error;
      }
      for (const { path: inside, inode } of tree) {
        const suffix = inside === '' ? '' : `/${inside}`;
        const name = start + suffix;
        if (inode.type === 'file') found.push([name, await readFile(disk, below + suffix)]);
        else if (inode.type === 'directory') found.push([`${name}/`, new Uint8Array(0)]);
      }
    }
    return found;
  }

  /** Whether an absolute guest path leads to a directory that can be looked at. */
  async isDirectory(path: string): Promise<boolean> {
    try {
      const mount = this.#find(await this.#follow(path));
      if ('disk' in mount) return (await findInode(mount.disk, mount.below)).type === 'directory';
      const root = mount.volume.openRoot();
      return (await root.statAt(0, `.${mount.below}`)).type === 'directory';
    } catch {
      return false;
    }
  }

  /**
   * Writes everything back and gives all disks up.
   *
   * @throws the first failure, after the other disks are closed too
   */
  async close(): Promise<void> {
    const closing = [this.#closeVolumes(), ...this.disks.map((disk) => disk.close())];
    const closed = await Promise.allSettled(closing);
    for (const result of closed) if (result.status === 'rejected') throw result.reason;
  }

  /** Gives all disks up without writing back. {@link Mounts.close} then waits until they are free. */
  abandon(): void {
    void this.#closeVolumes();
    for (const disk of this.disks) disk.abandon();
  }

  /** Frees the disks in memory, without the commit that an fsync has deferred. A kill must follow. */
  destroyInMemory(): void {
    for (const mount of this.all) if ('memory' in mount) void mount.disk.destroy();
  }

  async #closeVolumes(): Promise<void> {
    await Promise.all(this.all.map(async (mount) => 'volume' in mount && mount.volume.close()));
  }

  /** The path without its symbolic links, which may lead from one disk to another. */
  async #follow(path: string): Promise<string> {
    const rest = path.split('/').reverse();
    let done = '';
    let links = 0;
    for (let name = rest.pop(); name !== undefined; name = rest.pop()) {
      if (name === '' || name === '.') continue;
      const next = name === '..' ? done.replace(/\/[^/]*$/, '') : `${done}/${name}`;
      const target = await this.#targetOf(next);
      if (target === undefined) {
        done = next;
        continue;
      }
      if (++links > MAX_LINKS_FOLLOWED) {
        throw new DiskError('ELOOP', `too many symbolic links in "${path}"`);
      }
      if (target.startsWith('/')) done = '';
      rest.push(...target.split('/').reverse());
    }
    if (links === 0) return path;
    return path.endsWith('/') || done === '' ? `${done}/` : done;
  }

  /** Undefined unless the path names a symbolic link. */
  async #targetOf(path: string): Promise<string | undefined> {
    const mount = this.#find(path);
    if ('volume' in mount) return mount.volume.targetOf(mount.below);
    try {
      const inode = await findInode(mount.disk, mount.below, 'keep');
      return inode.type === 'symlink' ? inode.target : undefined;
    } catch (error) {
      // The operation on the whole path reports it.
      if (error instanceof DiskError) return undefined;
      throw error;
    }
  }

  /** The disk that a path is on, and the path from that disk's root, with a leading slash. */
  #find(path: string): Mounted & { readonly below: string } {
    let best = this.all[0];
    for (const mount of this.all.slice(1)) {
      const within = path === mount.path || path.startsWith(`${mount.path}/`);
      if (within && mount.path.length > (best?.path.length ?? 0)) best = mount;
    }
    if (best === undefined) throw new Error('a node has a disk at /');
    return { ...best, below: best.path === '/' ? path : path.slice(best.path.length) || '/' };
  }
}
