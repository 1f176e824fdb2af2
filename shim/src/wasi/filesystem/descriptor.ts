import type { ByteSink } from '../../abi/byte-sink.ts';
import {
  DiskError,
  NoRoomForAll,
  resolve,
  whenLoaded,
  type DirectoryInode,
  type Disk,
  type FileInode,
  type Inode,
  type LastLink,
  type Resolved,
  type Syncable,
} from '../../disk/index.ts';
import {
  DescriptorFlags,
  OpenFlags,
  PathFlags,
  type Descriptor,
  type DescriptorStat,
  type DescriptorType,
  type DirectoryEntry,
  type DirectoryEntryStream,
  type MetadataHashValue,
  type NewTimestamp,
} from '../../generated/filesystem.ts';
import type { InputStream, OutputStream } from '../../generated/io.ts';
import { SIMULATED_MOUNT, STORES_MARK } from '../extensions.ts';
import { fail, failWith } from './error.ts';
import { hashWithMode, typeOf } from './modes.ts';
import { ExtendedDescriptor } from './requests.ts';
import { findSpace } from './space.ts';
import { newTime, statOf, type MountPoint } from './status.ts';
import { FileInputStream, FileOutputStream, keepWhile, readLength, thenSync } from './streams.ts';

const nothing = new Uint8Array(0);

const SYNC_FLAGS = DescriptorFlags.fileIntegritySync | DescriptorFlags.dataIntegritySync;

/** The commonest failure. A `DiskError` would cost a stack trace. */
const noEntry = failWith('no-entry');

/** The `descriptor` resource: an open file or directory. */
export class DiskDescriptor extends ExtendedDescriptor implements Descriptor {
  readonly #mount: MountPoint;
  readonly #disk: Disk;
  readonly #inode: Inode;
  readonly #flags: number;
  /** What `sync-data` covers, and what `sync` covers. */
  readonly #own: Syncable;
  readonly #whole: Syncable;
  #hash: MetadataHashValue | undefined;
  #hashedMode = 0;

  /** @param isPreopen - its `sync` is how a program syncs the whole disk */
  constructor(mount: MountPoint, inode: Inode, flags: number, isPreopen = false) {
    super();
    this.#mount = mount;
    this.#disk = mount.disk;
    this.#inode = inode;
    this.#flags = flags;
    this.#own = this.#disk.simulation?.open(inode) ?? this.#disk;
    this.#whole = isPreopen ? this.#disk : this.#own;
    this.#disk.acquire(inode);
  }

  [Symbol.dispose](): void {
    this.#disk.release(this.#inode);
    if ((this.#flags & DescriptorFlags.write) !== 0 && this.#inode.nlink !== 0)
      this.#mount.closedFiles?.note(this.#disk);
  }

  // ---- data ----------------------------------------------------------------------------------

  readViaStream(offset: number): InputStream {
    return new FileInputStream(this.#disk, this.#readable(), offset);
  }

  writeViaStream(offset: number): OutputStream {
    return new FileOutputStream(this.#disk, this.#writable(), offset, this.#afterWrite);
  }

  appendViaStream(): OutputStream {
    return new FileOutputStream(this.#disk, this.#writable(), undefined, this.#afterWrite);
  }

  protected readRange(
    length: number,
    offset: number,
    sink: ByteSink,
    mayWait: boolean,
  ): boolean | Promise<boolean> {
    const file = this.#readable();
    const { size } = file;
    if (offset >= size) {
      // It counts as an access nevertheless.
      if (length !== 0) this.#disk.read(file, offset, nothing);
      return true;
    }
    const count = readLength(Math.min(length, size - offset), sink);
    if (count !== 0) {
      if (!this.#disk.prefetchNow(file, offset, count)) {
        if (!mayWait) throw failWith('would-block');
        return this.#readSlowly(offset, count, sink);
      }
      this.#disk.read(file, offset, sink.allocate(count));
    }
    return offset + count === size;
  }

  write(buffer: Uint8Array, offset: number): number | Promise<number> {
    const file = this.#writable();
    const { length } = buffer;
    try {
      const pending = thenSync(this.#disk.write(file, offset, buffer), this.#afterWrite);
      return pending === undefined ? length : this.#finishWrite(pending, length);
    } catch (error) {
      if (error instanceof NoRoomForAll) return this.write(buffer.subarray(0, error.room), offset);
      throw fail(error);
    }
  }

  setSize(size: number): void | Promise<void> {
    const inode = this.#inode;
    // As ftruncate on Linux, which tells a descriptor for reading from no descriptor.
    if (inode.type !== 'file' || (this.#flags & DescriptorFlags.write) === 0) {
      throw failWith('invalid');
    }
    return this.#pass(() => {
      const truncating = this.#disk.truncate(inode, size);
      return truncating && keepWhile(this.#disk, inode, truncating);
    });
  }

  protected setMode(mode: number): void {
    this.#try(() => {
      this.#checkWritable();
      this.#disk.setPermissions(this.#inode, mode, this.#inode.uid, this.#inode.gid);
    });
  }

  sync(): void | Promise<void> {
    return this.#pass(() => this.#whole.sync());
  }

  syncData(): void | Promise<void> {
    return this.#pass(() => this.#own.sync(true));
  }

  override advise(offset: number, length: number): void {
    if (length === STORES_MARK && offset <= 1) this.#disk.simulation?.markStores(offset === 1);
    else super.advise(offset, length);
  }

  // ---- metadata ------------------------------------------------------------------------------

  getFlags(): number {
    return this.#flags;
  }

  getType(): DescriptorType {
    return typeOf(this.#inode);
  }

  stat(): DescriptorStat {
    return statOf(this.#mount, this.#inode);
  }

  statAt(pathFlags: number, path: string): DescriptorStat | Promise<DescriptorStat> {
    return this.#pass(() => statOf(this.#mount, this.#existing(path, lastLink(pathFlags))));
  }

  setTimes(accessed: NewTimestamp, modified: NewTimestamp): void {
    this.#try(() => {
      this.#checkWritable();
      this.#disk.setTimes(
        this.#inode,
        newTime(this.#mount, accessed),
        newTime(this.#mount, modified),
      );
    });
  }

  setTimesAt(
    pathFlags: number,
    path: string,
    accessed: NewTimestamp,
    modified: NewTimestamp,
  ): void | Promise<void> {
    return this.#pass(() => {
      const inode = this.#existing(path, lastLink(pathFlags));
      this.#checkWritable();
      this.#disk.setTimes(inode, newTime(this.#mount, accessed), newTime(this.#mount, modified));
    });
  }

  isSameObject(other: Descriptor): boolean {
    return (
      other instanceof DiskDescriptor && other.#disk === this.#disk && other.#inode === this.#inode
    );
  }

  metadataHash(): MetadataHashValue {
    // Each fstat asks, and making the bigints costs more than the rest of the call.
    if (this.#hash === undefined || this.#hashedMode !== this.#inode.mode) {
      this.#hash = this.#hashOf(this.#inode);
      this.#hashedMode = this.#inode.mode;
    }
    return this.#hash;
  }

  protected describeMount(): MetadataHashValue {
    this.#mount.hasSignedTimes = true;
    const upper = this.#disk.simulation === undefined ? 0n : SIMULATED_MOUNT;
    return { lower: this.#mount.readOnly ? 1n : 0n, upper };
  }

  protected space(): Promise<MetadataHashValue> {
    return findSpace(this.#mount.host);
  }

  skipHole(offset: number): number {
    return this.#inode.type === 'file' ? this.#disk.skipHole(this.#inode, offset) : offset;
  }

  protected allocatedSize(pathFlags: number, path: string): number | Promise<number> {
    return this.#pass(() => {
      const inode = path === '' ? this.#inode : this.#existing(path, lastLink(pathFlags));
      return inode.type === 'file' ? this.#disk.allocatedSize(inode) : 0;
    });
  }

  protected hashAt(
    pathFlags: number,
    path: string,
  ): MetadataHashValue | Promise<MetadataHashValue> {
    return this.#pass(() => this.#hashOf(this.#existing(path, lastLink(pathFlags))));
  }

  // ---- directories ---------------------------------------------------------------------------

  readDirectory(): DirectoryEntryStream | Promise<DirectoryEntryStream> {
    return this.#pass(() => {
      const listing = this.#disk.listing(this.#directory());
      const next = (): DirectoryEntry | undefined => {
        const entry = listing();
        return entry && { type: typeOf(entry[1]), name: entry[0] };
      };
      return { readDirectoryEntry: () => this.#pass(next) };
    });
  }

  createDirectoryAt(path: string): void | Promise<void> {
    return this.#change(() => {
      const { directory, name, inode } = this.#resolve(path, 'keep');
      if (inode !== undefined || name === undefined) throw exists(path);
      this.#checkWritable();
      this.#disk.createDirectory(directory, name);
    });
  }

  protected open(
    pathFlags: number,
    path: string,
    openFlags: number,
    flags: number,
  ): Descriptor | Promise<Descriptor> {
    const open = (): Descriptor | Promise<Descriptor> =>
      this.#open(pathFlags, path, openFlags, flags);
    return (openFlags & OpenFlags.create) === 0 ? this.#pass(open) : this.#change(open);
  }

  protected link(
    oldPathFlags: number,
    oldPath: string | undefined,
    newDescriptor: Descriptor,
    newPath: string,
  ): void | Promise<void> {
    return this.#change(() => {
      const target = this.#same(newDescriptor);
      const inode =
        oldPath === undefined ? this.#inode : this.#existing(oldPath, lastLink(oldPathFlags));
      const { directory, name } = target.#newName(newPath);
      target.#checkWritable();
      this.#disk.link(inode, directory, name);
    });
  }

  protected symlink(target: string, path: string): void | Promise<void> {
    return this.#change(() => {
      const { directory, name } = this.#newName(path);
      this.#checkWritable();
      this.#disk.createSymlink(directory, name, target);
    });
  }

  protected readlink(path: string): string | Promise<string> {
    return this.#pass(() => {
      const inode = this.#existing(path, 'followBeforeSlash');
      if (inode.type !== 'symlink') throw new DiskError('EINVAL', 'not a symbolic link');
      return inode.target;
    });
  }

  removeDirectoryAt(path: string): void | Promise<void> {
    return this.#change(() => {
      const { directory, name, dots } = this.#resolve(path, 'keep');
      if (name === undefined) {
        throw new DiskError(dots === '..' ? 'ENOTEMPTY' : 'EINVAL', `"${path}" ends in dots`);
      }
      this.#checkWritable();
      this.#disk.removeDirectory(directory, name);
    }, true);
  }

  unlinkFileAt(path: string): void | Promise<void> {
    return this.#change(() => {
      const { directory, name, inode, trailingSlash } = this.#resolve(path, 'keep');
      if (name === undefined) throw new DiskError('EISDIR', `"${path}" is a directory`);
      if (trailingSlash && inode !== undefined && inode.type !== 'directory') {
        throw notDirectory(path);
      }
      this.#checkWritable();
      this.#disk.unlink(directory, name);
    }, true);
  }

  protected rename(
    oldPath: string,
    newDescriptor: Descriptor,
    newPath: string,
    exchanges: boolean,
  ): void | Promise<void> {
    return this.#change(() => {
      const target = this.#same(newDescriptor);
      const from = this.#resolve(oldPath, 'keep');
      const to = target.#resolve(newPath, 'keep');
      if (from.name === undefined || to.name === undefined) {
        throw new DiskError('EBUSY', 'a path of the rename ends in dots');
      }
      if (from.inode === undefined) throw noEntry;
      if (from.inode.type !== 'directory' && (from.trailingSlash || to.trailingSlash)) {
        throw notDirectory(from.trailingSlash ? oldPath : newPath);
      }
      this.#checkWritable();
      target.#checkWritable();
      if (exchanges) this.#disk.exchange(from.directory, from.name, to.directory, to.name);
      else this.#disk.rename(from.directory, from.name, to.directory, to.name);
      this.#mount.closedFiles?.note(this.#disk);
    });
  }

  // ---- inside --------------------------------------------------------------------------------

  /** What is synced after each write, as with O_SYNC. */
  get #afterWrite(): Syncable | undefined {
    return (this.#flags & SYNC_FLAGS) === 0 ? undefined : (this.#own.afterWrite ?? this.#own);
  }

  /** The file, if it may be read. */
  #readable(): FileInode {
    const inode = this.#inode;
    if (inode.type !== 'file') throw failWith('is-directory');
    if ((this.#flags & DescriptorFlags.read) === 0) throw failWith('bad-descriptor');
    return inode;
  }

  /** The file, if it may be written. */
  #writable(): FileInode {
    const inode = this.#inode;
    if (inode.type !== 'file' || (this.#flags & DescriptorFlags.write) === 0) {
      throw failWith('bad-descriptor');
    }
    return inode;
  }

  async #readSlowly(offset: number, count: number, sink: ByteSink): Promise<boolean> {
    const file = this.#readable();
    try {
      const bytes = await keepWhile(this.#disk, file, this.#disk.load(file, offset, count));
      sink.allocate(count).set(bytes);
      return offset + count >= file.size;
    } catch (error) {
      throw fail(error);
    }
  }

  protected async load(offset: number, length: number): Promise<void> {
    const file = this.#readable();
    try {
      const count = Math.max(0, Math.min(length, file.size - offset));
      await keepWhile(this.#disk, file, this.#disk.prefetch(file, offset, count));
    } catch (error) {
      throw fail(error);
    }
  }

  protected reopen(flags: number): Descriptor {
    if ((flags & DescriptorFlags.write) !== 0) {
      if (this.#inode.type === 'directory') throw failWith('is-directory');
      this.#try(() => this.#checkWritable());
    }
    return new DiskDescriptor(this.#mount, this.#inode, flags);
  }

  protected createUnnamed(flags: number): Descriptor | Promise<Descriptor> {
    return this.#change(() => {
      this.#directory();
      this.#checkWritable();
      const file = this.#disk.createUnnamedFile();
      const descriptor = new DiskDescriptor(this.#mount, file, flags);
      this.#disk.release(file);
      return descriptor;
    });
  }

  async #finishWrite(pending: Promise<void>, length: number): Promise<number> {
    try {
      await keepWhile(this.#disk, this.#inode, pending);
      return length;
    } catch (error) {
      throw fail(error);
    }
  }

  #open(
    pathFlags: number,
    path: string,
    openFlags: number,
    flags: number,
  ): Descriptor | Promise<Descriptor> {
    const create = (openFlags & OpenFlags.create) !== 0;
    const exclusive = create && (openFlags & OpenFlags.exclusive) !== 0;
    const truncate = (openFlags & OpenFlags.truncate) !== 0;
    const wantsDirectory = (openFlags & OpenFlags.directory) !== 0;
    if (wantsDirectory && openFlags !== OpenFlags.directory) {
      throw new DiskError('EINVAL', 'a directory is neither created nor truncated by opening it');
    }
    const last = exclusive ? 'keep' : lastLink(pathFlags);
    const { directory, name, inode: found, trailingSlash } = this.#resolve(path, last, create);

    let inode = found;
    if (inode === undefined) {
      if (!create || name === undefined) throw noEntry;
      this.#checkWritable();
      inode = this.#disk.createFile(directory, name);
    } else {
      if (exclusive) throw exists(path);
      if (inode.type !== 'directory' && (wantsDirectory || trailingSlash)) {
        throw notDirectory(path);
      }
      if (inode.type === 'symlink') throw new DiskError('ELOOP', `"${path}" is a symbolic link`);
      const changes = (flags & DescriptorFlags.write) !== 0 || truncate;
      if (inode.type === 'directory' && (create || changes)) {
        throw new DiskError('EISDIR', `"${path}" is a directory`);
      }
      if (changes) this.#checkWritable();
    }
    const opened = inode;
    if (truncate && opened === found && opened.type === 'file') {
      const truncating = this.#disk.truncate(opened, 0);
      if (truncating !== undefined) {
        return truncating.then(() => new DiskDescriptor(this.#mount, opened, flags));
      }
    }
    return new DiskDescriptor(this.#mount, opened, flags);
  }

  #directory(): DirectoryInode {
    if (this.#inode.type !== 'directory') throw new DiskError('ENOTDIR', 'not a directory');
    return this.#inode;
  }

  #resolve(path: string, last: LastLink, creates = false): Resolved {
    return resolve(this.#disk, this.#directory(), path, last, creates);
  }

  #existing(path: string, last: LastLink): Inode {
    const { inode, trailingSlash } = this.#resolve(path, last);
    if (inode === undefined) throw noEntry;
    if (trailingSlash && inode.type !== 'directory') throw notDirectory(path);
    return inode;
  }

  /** Where a link is to be made. */
  #newName(path: string): { directory: DirectoryInode; name: string } {
    const { directory, name, inode, trailingSlash } = this.#resolve(path, 'keep');
    if (inode !== undefined || name === undefined) throw exists(path);
    if (trailingSlash) throw noEntry;
    return { directory, name };
  }

  /** The other descriptor of a rename or link, which must be on the same disk. */
  #same(other: Descriptor): DiskDescriptor {
    if (!(other instanceof DiskDescriptor) || other.#disk !== this.#disk) {
      throw failWith('cross-device');
    }
    return other;
  }

  #checkWritable(): void {
    // A disk becomes read-only when it finds damage.
    if (this.#mount.readOnly || this.#disk.readOnly) {
      throw new DiskError('EROFS', `"${this.#mount.path}" is read-only`);
    }
  }

  #hashOf(inode: Inode): MetadataHashValue {
    return { lower: BigInt(inode.ino), upper: hashWithMode(this.#mount.id, inode.mode) };
  }

  /** Runs an operation that never waits, turning the disk's errors into codes. */
  #try<T>(operation: () => T): T {
    try {
      return operation();
    } catch (error) {
      throw fail(error);
    }
  }

  /**
   * Runs a change of the tree, after waiting for room if too much is dirty; a removal (`removes`) goes
   * on also where there is no space.
   */
  #change<T>(operation: () => T | Promise<T>, removes = false): T | Promise<T> {
    return this.#pass(() => {
      const room = this.#disk.throttle(removes);
      return room === undefined ? operation() : room.then(() => whenLoaded(operation));
    });
  }

  /**
   * Runs an operation that may wait, likewise. It runs again after a directory has been loaded, so it
   * must change nothing before its last lookup.
   */
  #pass<T>(operation: () => T | Promise<T>): T | Promise<T> {
    let result: T | Promise<T>;
    try {
      result = whenLoaded(operation);
    } catch (error) {
      throw fail(error);
    }
    if (!(result instanceof Promise)) return result;
    return result.catch((error: unknown) => {
      throw fail(error);
    });
  }
}

/** What a function with these flags does about a symbolic link at the end of its path. */
export function lastLink(pathFlags: number): LastLink {
  return (pathFlags & PathFlags.symlinkFollow) !== 0 ? 'follow' : 'followBeforeSlash';
}

function exists(path: string): DiskError {
  return new DiskError('EEXIST', `"${path}" already exists`);
}

function notDirectory(path: string): DiskError {
  return new DiskError('ENOTDIR', `"${path}" is not a directory`);
}
