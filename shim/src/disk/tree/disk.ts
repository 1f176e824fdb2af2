import type { CommitInfo } from '../commit/committer.ts';
import { DiskError } from '../error.ts';
import type { Directories, Listing } from './directories.ts';
import { FileData, type FileDataParts } from './file-data.ts';
import type { InodeTable } from './inode-table.ts';
import {
  DirectoryInode,
  FileInode,
  SPARSE,
  SymlinkInode,
  type Inode,
  type Timestamp,
} from './inode.ts';
import type { Durability } from '../store/store.ts';

/** The longest name in a directory, in bytes of UTF-8. */
export const MAX_NAME_LENGTH = 255;

/** The longest path (and symbolic link target), in bytes of UTF-8. */
export const MAX_PATH_LENGTH = 4096;

/** The most hard links to one file, as on ext4. */
export const MAX_LINKS = 65_000;

/** How a disk is opened. */
export interface DiskOptions {
  /** Whether to apply the journal's records behind a damaged one. The result may be inconsistent. */
  readonly skipDamage?: boolean;
  /** Ends the wait for another owner. */
  readonly signal?: AbortSignal | undefined;
  /** What an fsync promises; `strict` by default. */
  readonly durability?: Durability | undefined;
  /** The most bytes of file data to keep in memory; 256 MiB by default. */
  readonly cacheSize?: number | undefined;
  /**
   * Milliseconds after which changes are written back without an fsync; 80 by default, `Infinity`
   * for never.
   */
  readonly writeBackMs?: number | undefined;
  /**
   * For a store in memory, which only a kill of the program can separate from its disk. An fsync then only
   * notes that {@link Disk.abandon} must write everything back.
   */
  readonly defersSyncs?: boolean | undefined;
  /** Bytes of journal from which on it is checkpointed in the background; 1 MiB by default. */
  readonly journalLimit?: number | undefined;
  /** Blocks in an extent, if the disk is new or migrated; 32 by default. */
  readonly extentBlocks?: number | undefined;
  /** Refuses every change. Mounting still takes ownership. */
  readonly readOnly?: boolean | undefined;
  /** Who opens it: kept in the mount record, for messages. */
  readonly owner?: string | undefined;
  /** Called while a large disk of version 1 is being read, with the progress from 0 to 1. */
  readonly onprogress?: ((part: number) => void) | undefined;
  /** Called after each completed commit, for statistics. */
  readonly oncommit?: ((info: CommitInfo) => void) | undefined;
  /** Called when a commit finds no space, unless the last one has found none either. */
  readonly onfull?: (() => void) | undefined;
}

/** A new value for one of an inode's times: a time, the present, or what it was. */
export type NewTime = 'keep' | 'now' | { readonly seconds: number; readonly nanoseconds: number };

/** What an fsync covers. */
export interface Syncable {
  /** What a synchronous write covers, if that is less. */
  readonly afterWrite?: Syncable;
  /** Makes it durable. Returns undefined if it already is. `isDataOnly` stands for fdatasync. */
  sync(isDataOnly?: boolean): Promise<void> | undefined;
}

/** What a disk of the simulator is told besides. Other disks commit everything together. */
export interface SimulationHooks {
  /** Returns what an fsync covers through a descriptor that is opened now. */
  open(inode: Inode): Syncable;
  /** Encloses the writes that stand for stores to shared mappings. */
  markStores(begins: boolean): void;
}

/**
 * A mounted disk: a tree of inodes that is loaded on demand, file data in a page cache, everything persistent in a
 * {@link Store}.
 *
 * Operations name inodes, not paths (`resolve` in path.ts walks paths). They fail with
 * {@link DiskError}. Those on the tree are synchronous, and run inside `whenLoaded`: they throw
 * `NotLoaded` before they change anything. Those on data return a Promise only when they
 * must wait for the store (a page that is not in memory, too much that is dirty) or when committing.
 * An operation is in effect when it returns, and durable after a `sync`.
 *
 * Whoever keeps an inode across other operations holds a handle on it: `acquire`, later `release`.
 */
export class Disk extends FileData {
  /** The root directory. */
  readonly root: DirectoryInode;
  readonly simulation: SimulationHooks | undefined;
  #isAbandoned = false;
  readonly #cache: FileDataParts['cache'];
  readonly #inodes: InodeTable;
  readonly #directories: Directories;

  /** @internal Use `openDisk`. */
  constructor(parts: FileDataParts, directories: Directories, root: DirectoryInode) {
    super(parts, directories);
    this.#cache = parts.cache;
    this.#inodes = parts.inodes;
    this.#directories = directories;
    this.root = root;
  }

  /** Reads all inodes, with or without a name. */
  allInodes(): Promise<Inode[]> {
    return this.#inodes.all();
  }

  /** Bytes in the store that are not part of the tables yet. */
  get journalBytes(): number {
    return this.committer.journalBytes;
  }

  /** Whether the journal is over its limit, so that checkpoints run in the background. */
  get isCheckpointDue(): boolean {
    return this.committer.isCheckpointDue;
  }

  // ---- handles -------------------------------------------------------------------------------

  /** Takes a handle: the inode lives on, even without links, until it is released. */
  acquire(inode: Inode): void {
    inode.handles++;
  }

  /** Gives a handle back. */
  release(inode: Inode): void {
    inode.handles--;
    this.#freeIfUnused(inode);
  }

  // ---- the tree ------------------------------------------------------------------------------

  /**
   * The child of that name, or undefined. `.` and `..` are not children.
   *
   * @throws DiskError ENAMETOOLONG, EINVAL (a NUL or a slash in the name), EIO (damage).
   */
  lookup(directory: DirectoryInode, name: string): Inode | undefined {
    const inode = this.#directories.lookup(directory, name);
    if (inode === undefined) checkName(name);
    return inode;
  }

  /** The children of a directory by name, as they are now. Damaged ones are left out. */
  entries(directory: DirectoryInode): ReadonlyMap<string, Inode> {
    return this.#directories.list(directory);
  }

  /** As {@link entries}, but each step takes the same time in a directory of any size. */
  listing(directory: DirectoryInode): Listing {
    return this.#directories.listing(directory);
  }

  /**
   * Makes an empty file.
   *
   * @throws DiskError EEXIST, ENOENT (the directory has been removed), EROFS, and lookup's.
   */
  createFile(directory: DirectoryInode, name: string, mode = 0o644): FileInode {
    this.#checkCreate(directory, name);
    const inode = new FileInode(this.#inodes.nextIno++, mode);
    this.#insertNew(directory, name, inode);
    return inode;
  }

  /**
   * Makes an empty file without a name, as O_TMPFILE does: {@link link} gives it its first one. The
   * caller has a handle on it; if that is released before the file has a name, or the disk's owner
   * ends, the file is gone.
   */
  createUnnamedFile(): FileInode {
    this.checkWritable();
    const inode = new FileInode(this.#inodes.nextIno++, 0o644);
    this.#inodes.add(inode);
    inode.unnamed = true;
    this.acquire(inode);
    this.touchModified(inode, this.now());
    return inode;
  }

  /** Makes an empty directory. Fails as {@link createFile}, and with EMLINK. */
  createDirectory(directory: DirectoryInode, name: string, mode = 0o755): DirectoryInode {
    this.#checkCreate(directory, name);
    const inode = new DirectoryInode(this.#inodes.nextIno++, mode);
    inode.parent = directory;
    inode.nlink = 1;
    directory.nlink++;
    this.#insertNew(directory, name, inode);
    return inode;
  }

  /**
   * Makes a symbolic link that holds `target`, whatever that is. Fails as {@link createFile}, with
   * ENOENT for an empty target and ENAMETOOLONG for one over 4,095 bytes.
   */
  createSymlink(directory: DirectoryInode, name: string, target: string): SymlinkInode {
    if (target === '') throw new DiskError('ENOENT', 'a symbolic link needs a target');
    if (byteLength(target) >= MAX_PATH_LENGTH) {
      throw new DiskError('ENAMETOOLONG', 'the target of the symbolic link is too long');
    }
    checkText(target);
    this.#checkCreate(directory, name);
    const inode = new SymlinkInode(this.#inodes.nextIno++, 0o777, target);
    this.#insertNew(directory, name, inode);
    return inode;
  }

  /**
   * Gives a file or symbolic link one more name.
   *
   * @throws DiskError EPERM for a directory, EMLINK, ENOENT for an inode without links, and
   * {@link createFile}'s.
   */
  link(inode: Inode, directory: DirectoryInode, name: string): void {
    if (inode.type === 'directory')
      throw new DiskError('EPERM', 'a directory cannot have hard links');
    this.#checkCreate(directory, name);
    if (inode.nlink === 0 && !(inode.type === 'file' && inode.unnamed)) {
      throw new DiskError('ENOENT', 'the file has been removed');
    }
    if (inode.nlink >= MAX_LINKS) throw new DiskError('EMLINK', 'the file has too many hard links');
    const now = this.now();
    if (inode.type === 'file') inode.unnamed = false;
    inode.nlink++;
    this.touchChanged(inode, now);
    this.#bind(directory, name, inode, now);
  }

  /**
   * Removes a name of a file or symbolic link. The inode goes with its last name and handle.
   *
   * @throws DiskError ENOENT, EISDIR, EROFS.
   */
  unlink(directory: DirectoryInode, name: string): void {
    const inode = this.lookup(directory, name);
    if (inode === undefined) throw noEntry(name);
    if (inode.type === 'directory') throw new DiskError('EISDIR', `"${name}" is a directory`);
    this.checkWritable();
    const now = this.now();
    this.#unbind(directory, name, now);
    this.#dropLink(inode, now);
  }

  /**
   * Removes an empty directory.
   *
   * @throws DiskError ENOENT, ENOTDIR, ENOTEMPTY, EROFS.
   */
  removeDirectory(directory: DirectoryInode, name: string): void {
    const inode = this.lookup(directory, name);
    if (inode === undefined) throw noEntry(name);
    if (inode.type !== 'directory') throw notDirectory(name);
    this.checkWritable();
    if (inode.size !== 0) throw notEmpty(name);
    const now = this.now();
    this.#unbind(directory, name, now);
    this.#removeEmpty(directory, inode, now);
  }

  /**
   * Renames, atomically, replacing a file or an empty directory of the new name.
   *
   * @throws DiskError ENOENT, EISDIR, ENOTDIR, ENOTEMPTY, EINVAL (a directory into itself), EROFS.
   */
  rename(
    fromDirectory: DirectoryInode,
    fromName: string,
    toDirectory: DirectoryInode,
    toName: string,
  ): void {
    const inode = this.lookup(fromDirectory, fromName);
    if (inode === undefined) throw noEntry(fromName);
    const replaced = this.lookup(toDirectory, toName);
    this.checkWritable();
    if (toDirectory.nlink === 0) throw noEntry(toName);
    if (replaced === inode) return;
    if (inode.type === 'directory') {
      if (isWithin(toDirectory, inode)) {
        throw new DiskError('EINVAL', `"${fromName}" cannot be moved into itself`);
      }
      if (replaced !== undefined && replaced.type !== 'directory') throw notDirectory(toName);
    }
    if (replaced?.type === 'directory') {
      // A directory that holds the source is not empty, which is what Linux reports first.
      if (
        replaced.size !== 0 &&
        (inode.type === 'directory' || isWithin(fromDirectory, replaced))
      ) {
        throw notEmpty(toName);
      }
      if (inode.type !== 'directory') throw new DiskError('EISDIR', `"${toName}" is a directory`);
    }
    const now = this.now();
    if (replaced !== undefined) {
      if (replaced.type === 'directory') this.#removeEmpty(toDirectory, replaced, now);
      else this.#dropLink(replaced, now);
    }
    this.#unbind(fromDirectory, fromName, now);
    this.#bind(toDirectory, toName, inode, now);
    if (inode.type === 'directory' && fromDirectory !== toDirectory) {
      fromDirectory.nlink--;
      toDirectory.nlink++;
      inode.parent = toDirectory;
    }
    this.touchChanged(inode, now);
  }

  /**
   * Lets two files or directories change places, atomically.
   *
   * @throws DiskError ENOENT, EINVAL (a directory with something within it), EROFS.
   */
  exchange(
    directory: DirectoryInode,
    name: string,
    otherDirectory: DirectoryInode,
    otherName: string,
  ): void {
    const inode = this.lookup(directory, name);
    if (inode === undefined) throw noEntry(name);
    const other = this.lookup(otherDirectory, otherName);
    if (other === undefined) throw noEntry(otherName);
    this.checkWritable();
    if (inode === other) return;
    const moves = [
      { moved: inode, from: directory, to: otherDirectory, as: otherName },
      { moved: other, from: otherDirectory, to: directory, as: name },
    ];
    if (moves.some(({ moved, to }) => moved.type === 'directory' && isWithin(to, moved))) {
      throw new DiskError('EINVAL', 'a directory cannot be moved into itself');
    }
    const now = this.now();
    for (const { moved, from, to, as } of moves) {
      this.#bind(to, as, moved, now);
      if (moved.type === 'directory') {
        from.nlink--;
        to.nlink++;
        moved.parent = to;
      }
      this.touchChanged(moved, now);
    }
  }

  /**
   * Sets the times of last access and modification.
   *
   * @throws DiskError EROFS.
   */
  setTimes(inode: Inode, accessed: NewTime, modified: NewTime): void {
    this.checkWritable();
    if (accessed === 'keep' && modified === 'keep') return;
    const now = this.now();
    setTime(inode.accessed, accessed, now);
    setTime(inode.modified, modified, now);
    this.touchChanged(inode, now);
  }

  /**
   * Sets permission bits and owner. They are kept, not enforced.
   *
   * @throws DiskError EROFS.
   */
  setPermissions(inode: Inode, mode: number, uid: number, gid: number): void {
    this.checkWritable();
    inode.mode = inode.type === 'file' && inode.isSparse ? mode | SPARSE : mode;
    inode.uid = uid;
    inode.gid = gid;
    this.touchChanged(inode, this.now());
  }

  /**
   * What to wait for before changing the tree: undefined while there is room for more that is dirty.
   * Changes to data wait by themselves.
   *
   * @param removes - for a removal, which may be what makes room: it goes on where there is no space.
   *
   * @throws DiskError ENOSPC when what is dirty cannot be committed for want of space, EIO.
   */
  throttle(removes = false): Promise<void> | undefined {
    return this.committer.throttle(0, removes);
  }

  // ---- durability ----------------------------------------------------------------------------

  /**
   * Makes everything done so far on this disk durable (fsync). Undefined if it already is.
   *
   * @throws DiskError ENOSPC (kept in memory, tried again by the next call), EIO (final).
   */
  sync(): Promise<void> | undefined {
    return this.committer.deferSync() ? undefined : this.committer.sync();
  }

  /** As {@link sync}, always as a Promise, and never deferred. */
  async flush(): Promise<void> {
    await this.committer.sync();
  }

  /** Whether the end of this thread would lose changes that {@link writeBack} could keep. */
  get needsWriteBack(): boolean {
    return this.committer.needsWriteBack;
  }

  /** Stores all changes, without making them survive a power loss. It never rejects. */
  writeBack(): Promise<void> {
    return this.committer.writeBack();
  }

  /** Writes everything back, and empties the journal, which makes the next mount quick. Nothing else may use the disk. */
  async checkpoint(): Promise<void> {
    await this.flush();
    await this.committer.checkpoint();
  }

  /**
   * Writes everything back and gives the disk up. The disk is given up even when the write-back
   * fails; the failure is thrown after that. Later calls return the first one's Promise.
   */
  close(): Promise<void> {
    this.closed ??= this.#close();
    return this.closed;
  }

  /** Gives the disk up as it was at its last commit: what has changed since is dropped. */
  async discard(): Promise<void> {
    this.committer.fail(
      new DiskError('EIO', `disk "${this.name}" was closed without writing its changes`),
    );
    // That the changes are not written back is what is wanted here.
    await this.close().catch(() => undefined);
  }

  /** Like {@link discard}, but leaves the store as a killed owner does. {@link close} waits for that. */
  abandon(): void {
    this.#isAbandoned = true;
    void (this.committer.owesSync ? this.close().catch(() => undefined) : this.discard());
  }

  /** Like {@link discard}, and then frees the cache. Nothing may use the disk any more. */
  async destroy(): Promise<void> {
    await this.discard();
    this.#cache.free();
  }

  async #close(): Promise<void> {
    try {
      await this.flush();
    } catch (error) {
      // Where all is written back, a full disk has lost nothing: it was only asked to last.
      const full = error instanceof DiskError && error.code === 'ENOSPC';
      if (!full || this.committer.hasChanges) throw error;
    } finally {
      await this.committer.close();
      await this.store.close(this.#isAbandoned || this.committer.isBroken);
    }
  }

  // ---- inside --------------------------------------------------------------------------------

  #checkCreate(directory: DirectoryInode, name: string): void {
    if (this.lookup(directory, name) !== undefined) {
      throw new DiskError('EEXIST', `"${name}" already exists`);
    }
    if (directory.nlink === 0) throw noEntry(name);
    this.checkWritable();
  }

  #insertNew(directory: DirectoryInode, name: string, inode: Inode): void {
    const now = this.now();
    this.#inodes.add(inode);
    inode.nlink++;
    inode.accessed.setMilliseconds(now);
    inode.modified.setMilliseconds(now);
    this.touchChanged(inode, now);
    this.#bind(directory, name, inode, now);
  }

  #bind(directory: DirectoryInode, name: string, inode: Inode, now: number): void {
    directory.entries.set(name, inode);
    this.committer.nameChanged(directory, name);
    this.touchModified(directory, now);
  }

  #unbind(directory: DirectoryInode, name: string, now: number): void {
    directory.entries.delete(name);
    this.committer.nameChanged(directory, name);
    this.touchModified(directory, now);
  }

  #dropLink(inode: Inode, now: number): void {
    inode.nlink--;
    this.touchChanged(inode, now);
    this.#freeIfUnused(inode);
  }

  #removeEmpty(parent: DirectoryInode, directory: DirectoryInode, now: number): void {
    parent.nlink--;
    directory.nlink = 0;
    this.touchChanged(directory, now);
    this.#freeIfUnused(directory);
  }

  #freeIfUnused(inode: Inode): void {
    if (inode.nlink !== 0 || inode.handles !== 0 || inode.freed) return;
    // A damaged disk may still name what has no links: that can be read again and again.
    if (!this.readOnly) this.committer.inodeFreed(inode);
  }
}

function setTime(time: Timestamp, value: NewTime, now: number): void {
  if (value === 'keep') return;
  if (value === 'now') time.setMilliseconds(now);
  else time.set(value.seconds, value.nanoseconds);
}

/** The length of a string in bytes of UTF-8. */
export function byteLength(text: string): number {
  let length = text.length;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x80) length++;
    // A surrogate pair is two units and four bytes, any other unit from 0x800 on is three bytes.
    if (unit >= 0x800 && (unit < 0xd800 || unit > 0xdfff)) length++;
  }
  return length;
}

function checkName(name: string): void {
  if (name.length * 3 > MAX_NAME_LENGTH && byteLength(name) > MAX_NAME_LENGTH) {
    throw new DiskError('ENAMETOOLONG', `a name is longer than ${MAX_NAME_LENGTH} bytes`);
  }
  if (name === '' || name.includes('\0') || name.includes('/')) {
    throw new DiskError('EINVAL', 'a name is empty or contains a NUL or a slash');
  }
  checkText(name);
}

/** What UTF-8 cannot hold would come back as something else: two names could become one. */
function checkText(text: string): void {
  if (text.isWellFormed()) return;
  throw new DiskError('EINVAL', 'a name or link target contains an unpaired surrogate');
}

/** Whether `directory` is `ancestor` or lies below it. */
function isWithin(directory: DirectoryInode, ancestor: DirectoryInode): boolean {
  for (let at = directory; ; at = at.parent) {
    if (at === ancestor) return true;
    if (at.parent === at) return false;
  }
}

function noEntry(name: string): DiskError {
  return new DiskError('ENOENT', `"${name}" does not exist`);
}

function notDirectory(name: string): DiskError {
  return new DiskError('ENOTDIR', `"${name}" is not a directory`);
}

function notEmpty(name: string): DiskError {
  return new DiskError('ENOTEMPTY', `"${name}" is not empty`);
}
