/**
 * What ext4 has made durable beyond the strict model. It only keeps marks, which a power loss then
 * respects. README.md gives the source of each rule.
 */
import type { Binding } from './names.ts';
import type { FileNode } from './node.ts';
import type { Order } from './order.ts';

/** The default of the mount option `commit`. */
const COMMIT_MS = 5000;

/** The defaults of `dirty_expire_centisecs` and `dirty_writeback_centisecs`, added up. */
const WRITE_BACK_MS = 35_000;

/** The marks before which a file's changes have got somewhere. */
export interface FileMarks {
  /** The data is on the device. */
  readonly written: number;
  /** The data has blocks, and the journal has committed them. */
  readonly allocated: number;
  /** The journal has also marked those blocks as written. Until then, they read as zeros. */
  readonly converted: number;
  /** The journal is committed. */
  readonly committed: number;
}

interface InodeState {
  /** The numbers of its creation and of its latest change. */
  created: number;
  changed: number;
  written: number;
  /** When ext4 has allocated its delayed blocks without a sync. */
  allocations: number[];
}

/** The journal of one disk, until a power loss. It is told of each change just before that happens. */
export class Journal {
  readonly #order: Order;
  readonly #now: () => number;
  readonly #inodes = new WeakMap<FileNode, InodeState>();
  /** When each file became dirty, the oldest first. */
  readonly #dirtySinceMs = new Map<FileNode, number>();
  /** The files that have been truncated to nothing, and not closed since. */
  readonly #emptied = new Set<FileNode>();
  #committed = 0;
  /** The mark before which allocated blocks are marked as written. That takes a further commit. */
  #converted: number;
  #lastAllocation = -1;
  /** When the running transaction began. */
  #runningSinceMs = Infinity;

  /** @param hasUnwrittenBlocks - whether it has `dioread_nolock`, which rules before version 4 omit */
  constructor(order: Order, now: () => number, hasUnwrittenBlocks: boolean) {
    this.#converted = hasUnwrittenBlocks ? 0 : Infinity;
    this.#order = order;
    this.#now = now;
  }

  /** The mark before which all metadata is durable. */
  get committed(): number {
    this.#runTimers();
    return this.#committed;
  }

  /** A file's marks if the last commit was at `committed`. */
  marksOf(file: FileNode, committed: number): FileMarks {
    const { written, allocations } = this.#stateOf(file);
    const allocatedBefore = (mark: number): number =>
      Math.max(written, allocations.findLast((each) => each < mark) ?? 0);
    // A commit that no sync has asked for is a further one too.
    const earlier = Math.max(this.#converted, committed > this.#committed ? this.#committed : 0);
    const converted = earlier === Infinity ? Infinity : allocatedBefore(earlier);
    return { written, allocated: allocatedBefore(committed), converted, committed };
  }

  commit(mark: number): void {
    this.#converted = Math.max(this.#converted, Math.min(this.#committed, mark));
    this.#committed = Math.max(this.#committed, mark);
    if (mark !== this.#order.mark) return;
    // The conversion of new blocks begins the next transaction.
    this.#runningSinceMs = this.#lastAllocation < this.#converted ? Infinity : this.#now();
  }

  /** Any change of an inode, if only of its times. */
  touch(node: FileNode): void {
    this.#runTimers();
    this.#runningSinceMs = Math.min(this.#runningSinceMs, this.#now());
    this.#stateOf(node).changed = this.#order.next();
  }

  create(node: FileNode): void {
    this.touch(node);
    this.#stateOf(node).created = this.#order.next();
  }

  write(file: FileNode): void {
    this.touch(file);
    if (file.data.isClean) this.#dirtySinceMs.delete(file);
    if (!this.#dirtySinceMs.has(file)) this.#dirtySinceMs.set(file, this.#now());
  }

  truncate(file: FileNode, size: number): void {
    this.write(file);
    if (size === 0) this.#emptied.add(file);
    // ext4 journals this size too, but the file has no change that could stand for it.
    else if (size === file.data.contents.size) this.#allocate(file);
  }

  /** `auto_da_alloc` covers a rename only if that replaces a file. */
  changeNames(call: string, bindings: readonly Binding[]): void {
    for (const { before, after } of bindings) {
      if (before) this.touch(before);
      if (after) this.touch(after);
      if (call === 'rename' && before && after) this.#allocate(after);
      if (before?.inode.freed === true) this.#dirtySinceMs.delete(before);
    }
  }

  /** `auto_da_alloc` also covers the first close after a truncation to nothing. */
  close(file: FileNode): void {
    if (this.#emptied.delete(file)) this.#allocate(file);
    if (file.inode.freed) this.#dirtySinceMs.delete(file);
  }

  /** The end of a process closes its files. */
  closeAll(): void {
    for (const file of this.#emptied) this.close(file);
  }

  /** Whether a sync that begins now has to wait for a commit. */
  isCommittedBy(node: FileNode, isDataOnly: boolean): boolean {
    if (node.inode.type === 'directory' || node.data.metadataMark() !== 0) return true;
    const { created, changed } = this.#stateOf(node);
    return (isDataOnly ? created : changed) >= this.committed;
  }

  #allocate(file: FileNode): void {
    if (file.data.metadataMark() === 0) return;
    this.touch(file);
    const { allocations } = this.#stateOf(file);
    while ((allocations[1] ?? Infinity) < Math.min(this.#committed, this.#converted))
      allocations.shift();
    allocations.push((this.#lastAllocation = this.#order.next()));
  }

  /** Each change calls this first, so a timer that has expired covers all changes so far. */
  #runTimers(): void {
    const now = this.#now();
    if (now - this.#runningSinceMs >= COMMIT_MS) {
      // The device has long finished.
      this.#converted = Math.max(this.#converted, this.#order.mark);
      this.commit(this.#order.mark);
    }
    for (const [file, sinceMs] of this.#dirtySinceMs) {
      if (now - sinceMs < WRITE_BACK_MS) break;
      this.#dirtySinceMs.delete(file);
      this.#stateOf(file).written = this.#order.mark;
      if (file.data.metadataMark() !== 0) this.commit(this.#order.mark);
    }
  }

  #stateOf(node: FileNode): InodeState {
    let state = this.#inodes.get(node);
    if (state === undefined) {
      this.#inodes.set(node, (state = { created: -1, changed: -1, written: 0, allocations: [] }));
    }
    return state;
  }
}
