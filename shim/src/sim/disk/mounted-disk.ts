import { diskParts } from '../../disk/commit/mount.ts';
import { treeWithoutStore } from '../../disk/commit/read-only.ts';
import { Disk, type DirectoryInode, type FileInode, type Inode } from '../../disk/index.ts';
import type { Listing } from '../../disk/tree/directories.ts';
import type { SimulationHooks } from '../../disk/tree/disk.ts';
import { MAX_FILE_SIZE, tooLarge } from '../../disk/tree/file-data.ts';
import type { SymlinkInode } from '../../disk/tree/inode.ts';
import { perHost } from '../../host/per-host.ts';
import type { Random } from '../random.ts';
import { PAGE_SIZE, pageEnd } from './contents.ts';
import { simpleLoss, type Loss } from './losses.ts';
import type { Binding } from './names.ts';
import { FileNode } from './node.ts';
import { OpenFile, syncFileSystem, type MountParts } from './syncs.ts';
import { SECTOR_SIZE } from './torn-file.ts';

/** The stores to mappings that a node's kernel is writing to any of its disks, if it is. */
const storesOf = perHost((): { pending: (() => void)[] | undefined } => ({ pending: undefined }));

/**
 * A simulated disk during one life of its node. `Disk` checks and applies the changes of the tree as
 * for any node, but has no data and commits nothing: everything goes to the `FileSystem`.
 */
export class MountedDisk extends Disk {
  override readonly simulation: SimulationHooks = {
    open: (inode) => new OpenFile(this.#parts, this.#nodeOf(inode)),
    markStores: (begins) => this.#markStores(begins),
  };
  readonly #parts: MountParts;
  readonly #nodes: WeakMap<Inode, FileNode>;
  /** Applies a part of the write that is in progress, and says so. */
  #cutWrite: ((random: Random) => string) | undefined;

  constructor(parts: MountParts) {
    const { life, fileSystem } = parts;
    const { root, nodes } = fileSystem.mount();
    const tree = treeWithoutStore(life.node.name, root, fileSystem.nextIno);
    super(diskParts(life.host, tree, { writeBackMs: Infinity }), tree.directories, root);
    this.#parts = parts;
    this.#nodes = new WeakMap(nodes);
  }

  // ---- data ----------------------------------------------------------------------------------

  override read(file: FileInode, offset: number, into: Uint8Array): void {
    this.#nodeOf(file).data.contents.read(offset, into);
    this.touchAccessed(file);
  }

  override skipHole(file: FileInode, offset: number): number {
    return this.#nodeOf(file).data.contents.skipHole(offset);
  }

  override write(file: FileInode, offset: number, bytes: Uint8Array): undefined {
    this.checkWritable();
    const { length } = bytes;
    if (offset + length > MAX_FILE_SIZE) throw tooLarge();
    if (length === 0) return;
    const { life, fileSystem, faults, mapped } = this.#parts;
    const node = this.#nodeOf(file);
    const path = fileSystem.pathOf(node);
    const { pending } = storesOf(life.host);
    if (pending === undefined)
      faults.checkWrite(life, { path, fileSize: file.size, offset, length });
    const copy = bytes.slice();
    const apply = (part = copy): void => {
      fileSystem.journal?.write(node);
      node.data.write(fileSystem.order, offset, part);
      this.#dataChanged(file, node);
      life.node.record('write', `${path}: ${part.length} bytes at ${offset}`, part);
      if (file.nlink > 0) life.ondiskcall?.(pending ? 'store' : 'write', [path], part);
    };
    if (pending === undefined) {
      // Linux looks for a fatal signal before each page.
      const first = pageEnd(offset + 1) - offset;
      if (first < length) {
        this.#cutWrite = (random) => {
          const count = first + PAGE_SIZE * random.below(Math.ceil((length - first) / PAGE_SIZE));
          apply(copy.subarray(0, count));
          return `cuts a write to ${path} after ${count} of ${length} bytes`;
        };
        life.crashPoint('middle of a write');
        this.#cutWrite = undefined;
        if (this.closed !== undefined) return;
      }
      apply();
      // Each kind of event gets its share of the crashes, however rare it is.
      const canTear = (offset % SECTOR_SIZE) + length > SECTOR_SIZE;
      life.crashPoint(canTear ? 'write across sectors' : 'write');
    } else {
      mapped.add(node);
      pending.push(apply);
    }
  }

  override truncate(file: FileInode, size: number): undefined {
    this.checkWritable();
    if (size > MAX_FILE_SIZE) throw tooLarge();
    const { life, fileSystem } = this.#parts;
    const node = this.#nodeOf(file);
    const isChange = size !== file.size;
    fileSystem.journal?.truncate(node, size);
    node.data.resize(fileSystem.order, size);
    this.#dataChanged(file, node);
    life.node.record('write', `${fileSystem.pathOf(node)}: size ${size}`);
    if (isChange && file.nlink > 0) life.ondiskcall?.('truncate', [fileSystem.pathOf(node)], size);
    life.crashPoint('truncation');
  }

  #dataChanged(file: FileInode, node: FileNode): void {
    file.size = node.data.contents.size;
    this.touchModified(file, this.now());
    this.#parts.fileSystem.changed.add(node);
    this.#parts.fileSystem.journal?.commit(node.data.spilled);
  }

  /** The kernel writes stores in the order of their addresses, so a kill must not see a part. */
  #markStores(begins: boolean): void {
    const { life } = this.#parts;
    const stores = storesOf(life.host);
    const { pending = [] } = stores;
    stores.pending = begins ? [] : undefined;
    if (pending.length === 0 || this.closed !== undefined) return;
    for (const apply of pending) apply();
    life.crashPoint('store to a mapping');
  }

  // ---- the tree ------------------------------------------------------------------------------

  override lookup(directory: DirectoryInode, name: string): Inode | undefined {
    this.#provide(directory, name);
    return super.lookup(directory, name);
  }

  override entries(directory: DirectoryInode): ReadonlyMap<string, Inode> {
    this.#provide(directory);
    return super.entries(directory);
  }

  /** It still has the names that are removed meanwhile, since recorded failures depend on that. */
  override listing(directory: DirectoryInode): Listing {
    const entries = this.entries(directory).entries();
    return () => entries.next().value;
  }

  #provide(directory: DirectoryInode, name?: string): void {
    const { life, fileSystem } = this.#parts;
    life.onDemand?.provide(this, directory, fileSystem.pathOf(this.#nodeOf(directory)), name);
  }

  override createFile(directory: DirectoryInode, name: string, mode?: number): FileInode {
    return this.#created('create', directory, name, super.createFile(directory, name, mode));
  }

  override createUnnamedFile(): FileInode {
    const file = super.createUnnamedFile();
    this.#addNode(file);
    return file;
  }

  override createDirectory(directory: DirectoryInode, name: string, mode?: number): DirectoryInode {
    return this.#created('mkdir', directory, name, super.createDirectory(directory, name, mode));
  }

  override createSymlink(directory: DirectoryInode, name: string, target: string): SymlinkInode {
    return this.#created('symlink', directory, name, super.createSymlink(directory, name, target));
  }

  override link(inode: Inode, directory: DirectoryInode, name: string): void {
    super.link(inode, directory, name);
    const after = this.#nodeOf(inode);
    this.#namesChanged('link', { directory: this.#nodeOf(directory), name, after });
  }

  override unlink(directory: DirectoryInode, name: string): void {
    const entry = this.#entry(directory, name);
    super.unlink(directory, name);
    this.#namesChanged('unlink', entry);
  }

  override removeDirectory(directory: DirectoryInode, name: string): void {
    const entry = this.#entry(directory, name);
    super.removeDirectory(directory, name);
    this.#namesChanged('rmdir', entry);
  }

  override rename(from: DirectoryInode, name: string, to: DirectoryInode, newName: string): void {
    const source = this.#entry(from, name);
    const target = this.#entry(to, newName);
    super.rename(from, name, to, newName);
    // A native run counts a rename that changes nothing too.
    if (source.before === target.before) this.#parts.life.ondiskcall?.('rename', [name, newName]);
    else this.#namesChanged('rename', source, { ...target, after: source.before });
  }

  override exchange(one: DirectoryInode, name: string, other: DirectoryInode, as: string): void {
    const first = this.#entry(one, name);
    const second = this.#entry(other, as);
    super.exchange(one, name, other, as);
    if (first.before === second.before) return;
    const bindings = [
      { ...first, after: second.before },
      { ...second, after: first.before },
    ];
    this.#namesChanged('exchange', ...bindings);
  }

  override setPermissions(...parameters: Parameters<Disk['setPermissions']>): void {
    super.setPermissions(...parameters);
    this.#parts.fileSystem.journal?.touch(this.#nodeOf(parameters[0]));
  }

  override setTimes(...parameters: Parameters<Disk['setTimes']>): void {
    super.setTimes(...parameters);
    this.#parts.fileSystem.journal?.touch(this.#nodeOf(parameters[0]));
  }

  override release(inode: Inode): void {
    super.release(inode);
    this.#parts.fileSystem.journal?.close(this.#nodeOf(inode));
    if (inode.freed) this.#parts.fileSystem.changed.delete(this.#nodeOf(inode));
  }

  #created<Kind extends Inode>(call: string, parent: Inode, name: string, inode: Kind): Kind {
    this.#namesChanged(call, {
      directory: this.#nodeOf(parent),
      name,
      after: this.#addNode(inode),
    });
    return inode;
  }

  #addNode(inode: Inode): FileNode {
    const node = new FileNode(inode);
    this.#nodes.set(inode, node);
    this.#parts.fileSystem.nextIno = inode.ino + 1;
    this.#parts.fileSystem.journal?.create(node);
    return node;
  }

  /** The removal of a name. */
  #entry(directory: DirectoryInode, name: string): Binding {
    const inode = this.lookup(directory, name);
    return { directory: this.#nodeOf(directory), name, before: inode && this.#nodeOf(inode) };
  }

  #namesChanged(call: string, ...bindings: readonly Binding[]): void {
    const { life, fileSystem } = this.#parts;
    const paths = bindings.map(({ directory, name }) => fileSystem.pathOf(directory, name));
    const text = `${call} ${paths.join(' to ')}`;
    fileSystem.journal?.changeNames(call, bindings);
    fileSystem.names.add(fileSystem.order.next(), text, bindings);
    for (const { directory, name, before, after } of bindings) {
      if (after !== undefined) after.place = { directory, name };
      if (before?.inode.freed === true) fileSystem.changed.delete(before);
    }
    life.node.record('write', text);
    life.ondiskcall?.(call, paths);
    life.crashPoint(call);
  }

  #nodeOf(inode: Inode): FileNode {
    const node = this.#nodes.get(inode);
    if (node === undefined) throw new Error(`inode ${inode.ino} is not on this disk`);
    return node;
  }

  // ---- durability ----------------------------------------------------------------------------

  override throttle(): undefined {
    return undefined;
  }

  override sync(): Promise<void> {
    return syncFileSystem(this.#parts);
  }

  /** Closes it at a crash. Returns what that does to a write in progress. */
  interrupt(random: Random): Loss[] {
    const cut = this.#cutWrite?.(random);
    void this.close();
    return cut === undefined ? [] : [simpleLoss(cut, 'cut-write')];
  }

  /** An exit syncs nothing. */
  override close(): Promise<void> {
    return (this.closed ??= Promise.resolve());
  }
}
