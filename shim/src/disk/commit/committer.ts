import type { Cancel, Clock } from '../../host/clock.ts';
import type { Invariants } from '../../invariant.ts';
import { DiskError } from '../error.ts';
import type { DirectoryInode, FileInode, Inode } from '../tree/inode.ts';
import type { Changes, Cut, Unit } from './cut.ts';
import { CHECKPOINT_STEP_BYTES, type Journal } from './journal.ts';
import type { InodeTable, ReaderParts } from '../tree/inode-table.ts';
import type { Page } from '../tree/page.ts';
import { CommitError, type Durability, type Store } from '../store/store.ts';

/** One write of up to this many bytes is committed as a whole. */
export const ATOMIC_WRITE_LIMIT = 4 << 20;

/**
 * Dirty bytes beyond which a writer has to wait for a cut, so that no transaction grows much larger:
 * the largest atomic write and the metadata around it. A dirty page counts whole, since it may be
 * written whole.
 */
export const DIRTY_LIMIT = ATOMIC_WRITE_LIMIT + (64 << 10);

/** What a changed inode counts as dirty, beside a symbolic link's target: about its journal entry. */
const INODE_COST = 64;

/** What a changed name counts as dirty, beside the name itself. */
const NAME_COST = 32;

/** What a committer works with. */
export interface CommitterParts extends ReaderParts {
  readonly inodes: InodeTable;
  readonly journal: Journal;
  readonly invariants: Invariants;
  /** Reads what a checkpoint needs of these units. */
  readonly load: (units: readonly Unit[]) => Promise<unknown>;
}

/** How a committer behaves. */
export interface CommitterOptions {
  readonly durability: Durability;
  /** Milliseconds from a change to its write-back, or undefined for none. */
  readonly writeBackMs: number | undefined;
  /** See `DiskOptions`. */
  readonly defersSyncs?: boolean | undefined;
  /** Called after every completed commit. */
  readonly oncommit: ((info: CommitInfo) => void) | undefined;
  /** See `DiskOptions`. */
  readonly onfull?: (() => void) | undefined;
}

/** What a completed commit held. */
export interface CommitInfo {
  readonly durability: Durability;
  /** The sequence number of its last journal record. */
  readonly sequence: number;
  /** Operations and bytes of values in its transaction. */
  readonly operations: number;
  readonly bytes: number;
}

/** A commit that fsyncs arriving during another one share. */
interface Waiting {
  durability: Durability;
  readonly done: PromiseWithResolvers<undefined>;
  /** Resolved when its cut has been taken, so that writers may go on. */
  readonly begun: PromiseWithResolvers<undefined>;
}

/**
 * Keeps what is dirty, and writes it back: one transaction per commit, each a consistent cut of the
 * whole disk. One is in flight at a time, or two while large files are written. It also checkpoints the
 * journal, in steps that are part of commits. docs/internals/disks.md follows an fsync through it.
 *
 * Every commit adds its journal records at the next sequence number. If an owner that mounted the
 * disk later has taken that number, the transaction aborts as a whole: a stale owner changes nothing.
 */
export class Committer {
  /** Bytes of data and metadata changed since the last cut, see {@link DIRTY_LIMIT}. */
  dirtyBytes = 0;
  /** Why the disk takes no changes any more (EIO), if so: final until it is mounted again. */
  failure: DiskError | undefined;

  readonly #clock: Clock;
  readonly #store: Store;
  readonly #journal: Journal;
  readonly #invariants: Invariants;
  readonly #parts: CommitterParts;
  readonly #options: CommitterOptions;

  readonly #dirtyPages = new Set<Page>();
  readonly #dirtyInodes = new Set<Inode>();
  readonly #dirtyDirectories = new Set<DirectoryInode>();
  readonly #dirtyFiles = new Set<FileInode>();
  /** The same four, as a cut takes them. */
  readonly #dirty: Changes = {
    pages: this.#dirtyPages,
    inodes: this.#dirtyInodes,
    directories: this.#dirtyDirectories,
    files: this.#dirtyFiles,
  };

  /** The newest commit in flight, and the number of them. */
  #running: { cut: Cut; durability: Durability; done: Promise<void> } | undefined;
  #inFlight = 0;
  #waiting: Waiting | undefined;
  /** The last commit failed for want of space. */
  #full = false;
  /** About the stored bytes that uncommitted removals free. Undefined if nothing was removed. */
  #freedBytes: number | undefined;
  /** A relaxed commit has completed that no strict one has followed. */
  #unflushed = false;
  #checkpointing = false;
  /** What the next checkpoint step needs is being read. */
  #isLoading = false;
  #cancelWriteBack: Cancel | undefined;
  /** When the last cut was taken, by the clock: all that is dirty is younger. */
  #lastCutMs = -Infinity;
  #cancelCheckpoint: Cancel | undefined;
  #closed = false;
  /** An fsync has returned since the last cut, and no commit has its changes yet. */
  #hasDeferredSync = false;
  /** For assertions: the number of cuts, and the number of the last one that has each durability. */
  #cuts = 0;
  readonly #lastCut: Record<Durability, number> = { relaxed: 0, strict: 0 };

  constructor(clock: Clock, parts: CommitterParts, options: CommitterOptions) {
    this.#clock = clock;
    this.#parts = parts;
    this.#store = parts.store;
    this.#journal = parts.journal;
    this.#invariants = parts.invariants;
    this.#options = options;
  }

  /** Bytes of journal that have not been checkpointed. */
  get journalBytes(): number {
    return this.#journal.bytes;
  }

  /** Whether an invariant is broken, so that the store must stay as it is. */
  get isBroken(): boolean {
    return this.#invariants.broken !== undefined;
  }

  /** Whether the journal is over its limit. */
  get isCheckpointDue(): boolean {
    return this.#journal.exceeds(1);
  }

  /**
   * Whether something is lost if no commit follows. The removal of what has no name left is not: any
   * mount does that.
   */
  get hasChanges(): boolean {
    return (
      this.#dirtyPages.size !== 0 ||
      [...this.#dirtyInodes, ...this.#dirtyFiles, ...this.#dirtyDirectories].some(
        ({ freed }) => !freed,
      )
    );
  }

  /** Whether there is anything that no commit has carried. */
  get #isDirty(): boolean {
    return (
      this.#dirtyPages.size !== 0 ||
      this.#dirtyInodes.size !== 0 ||
      this.#dirtyDirectories.size !== 0 ||
      this.#dirtyFiles.size !== 0
    );
  }

  /** Remembers the contents of a clean page that is about to change, so that less is journaled. */
  keepImage(page: Page): void {
    this.#journal.images.keep(page);
  }

  /** Notes that `page[from, to)` has changed, or is about to. */
  pageChanged(page: Page, from: number, to: number): void {
    if (page.dirtyTo === 0) {
      page.dirtyFrom = from;
      page.dirtyTo = to;
      this.#dirtyPages.add(page);
      this.dirtyBytes += page.bytes.length;
      page.inode.allocation?.blocks.add(page.index);
      if (this.#cancelWriteBack === undefined) this.#startTimer();
      return;
    }
    if (from < page.dirtyFrom) page.dirtyFrom = from;
    if (to > page.dirtyTo) page.dirtyTo = to;
  }

  /** Notes that an inode (not its data) has changed. */
  inodeChanged(inode: Inode): void {
    if (inode.dirty) return;
    inode.dirty = true;
    this.#dirtyInodes.add(inode);
    this.dirtyBytes += costOf(inode);
    if (this.#cancelWriteBack === undefined) this.#startTimer();
  }

  /** Notes that a name in a directory has been bound, rebound or removed. */
  nameChanged(directory: DirectoryInode, name: string): void {
    if (!directory.dirtyNames.has(name)) {
      directory.dirtyNames.add(name);
      this.dirtyBytes += NAME_COST + name.length;
    }
    if (!directory.entries.has(name)) this.#freedBytes ??= 0;
    this.#dirtyDirectories.add(directory);
    if (this.#cancelWriteBack === undefined) this.#startTimer();
  }

  /** Notes that a file now ends within or before block `blocks - 1`, and drops its pages beyond. */
  fileTruncated(file: FileInode, blocks: number): void {
    file.truncations++;
    const packedBytes = blocks === 0 && file.packed ? file.cutSize : 0;
    file.extentEnd = Math.min(file.extentEnd, blocks);
    if (blocks === 0 && file.packed) {
      file.packed = false;
      if (file.group !== undefined) file.group.hasDeadData = true;
    }
    const allocated = file.allocation?.blocks;
    if (allocated) for (const index of allocated) if (index >= blocks) allocated.delete(index);
    if (file.stored) {
      file.truncatedTo = Math.min(file.truncatedTo, blocks);
      const freed = Math.max(0, file.storedBlocks - blocks) * this.#parts.codec.blockSize;
      this.#freedBytes = (this.#freedBytes ?? 0) + Math.max(freed, packedBytes);
      if (file.storedBlocks > blocks) {
        file.deleteFrom = Math.min(file.deleteFrom, blocks);
        file.storedBlocks = blocks;
      }
      this.#dirtyFiles.add(file);
      if (this.#cancelWriteBack === undefined) this.#startTimer();
    }
    for (const page of file.pages.values()) if (page.index >= blocks) this.#drop(page);
    for (const page of file.unread?.values() ?? []) if (page.index >= blocks) this.#drop(page);
  }

  /** Notes that an inode is gone: no links, no handles. */
  inodeFreed(inode: Inode): void {
    inode.freed = true;
    if (inode.type === 'file') this.fileTruncated(inode, 0);
    if (inode.group !== undefined) this.#parts.inodes.remove(inode.group, inode.ino);
    if (inode.stored) {
      if (inode.type === 'directory') this.#dirtyDirectories.add(inode);
      this.inodeChanged(inode);
    } else if (inode.dirty) {
      inode.dirty = false;
      this.#dirtyInodes.delete(inode);
      this.dirtyBytes -= costOf(inode);
    }
  }

  /**
   * Writes the mount record, together with what mounting has cleaned up. Where there is no space for
   * that, the first commit that succeeds writes it: until then an earlier owner may still commit, and
   * then this one cannot.
   */
  async mount(seconds: number, owner: string): Promise<void> {
    if (this.failure !== undefined) throw this.failure;
    this.#journal.mount(seconds, owner);
    // What earlier owners have committed may not be durable yet.
    this.#unflushed = true;
    try {
      await this.#begin('relaxed', false);
    } catch (error) {
      if (!this.#full) throw error;
    }
  }

  /**
   * Makes everything changed so far durable as the disk's durability says. Returns undefined if it
   * is already.
   *
   * @throws DiskError ENOSPC (the changes stay in memory, the next call tries again) or EIO (final).
   */
  sync(): Promise<void> | undefined {
    return this.#commitOrUseReserve(this.#options.durability);
  }

  /** Whether the end of this thread would lose changes that a write-back could keep. */
  get needsWriteBack(): boolean {
    const hasRoom = !this.#full || this.#mayUseReserve;
    const isStoring = this.#options.defersSyncs !== true && hasRoom && !this.failure;
    return isStoring && (this.#isDirty || this.#running !== undefined);
  }

  /** Does now what the timer would do. A failure is kept for the next fsync. */
  async writeBack(): Promise<void> {
    if (this.needsWriteBack) await this.#commit('relaxed')?.catch(() => undefined);
  }

  /** Takes the place of {@link sync} if the disk defers that, and returns whether it has. */
  deferSync(): boolean {
    if (this.#options.defersSyncs !== true || this.#full || this.failure !== undefined)
      return false;
    return (this.#hasDeferredSync = true);
  }

  /** Whether an fsync has returned that no commit has begun to fulfill. */
  get owesSync(): boolean {
    return this.#hasDeferredSync;
  }

  /** Whether that many more bytes may become dirty before the next cut. */
  hasRoom(bytes: number): boolean {
    return this.dirtyBytes + bytes <= DIRTY_LIMIT;
  }

  /**
   * What a writer waits for before it may add to what is dirty: undefined if there is room.
   *
   * @param bytes - how much it adds, at most {@link ATOMIC_WRITE_LIMIT}.
   * @param removes - for a removal, which may be what makes room: it goes on where there is no space.
   *
   * @throws DiskError ENOSPC when what is dirty cannot be written for want of space, EIO.
   */
  throttle(bytes: number, removes = false): Promise<void> | undefined {
    if (this.hasRoom(bytes)) return undefined;
    if (this.failure !== undefined) throw this.failure;
    if (this.#full) return removes ? undefined : this.#commit('relaxed');
    if (this.#running === undefined || this.#mayOverlap()) {
      ignore(this.#begin('relaxed', false));
      return undefined;
    }
    const { promise } = this.#join('relaxed').begun;
    if (!removes) return promise;
    return promise.catch((error: unknown) => {
      if (this.failure !== undefined) throw error;
    });
  }

  /** Moves all of the journal to the tables, so that mounting has nothing to replay. The disk must be idle. */
  async checkpoint(): Promise<void> {
    while (this.#journal.hasUnits && this.#mayCheckpoint) {
      await this.#parts.load(this.#journal.unreadUnits());
      if (this.failure !== undefined) throw this.failure;
      await (this.#running?.done ?? this.#begin('relaxed', true));
    }
  }

  /** Ends background work. Everything that matters has been synced before. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#cancelWriteBack?.();
    this.#cancelCheckpoint?.();
    // Reported to those who asked for the commit.
    await this.#running?.done.catch(() => undefined);
  }

  /** The store is lost: nothing can be written any more. */
  fail(error: DiskError): void {
    this.failure ??= error;
  }

  /** The first commit that finds no space is repeated if its removals entitle it to the reserve. */
  #commitOrUseReserve(durability: Durability): Promise<void> | undefined {
    const mayRepeat = this.#freedBytes !== undefined || this.#running !== undefined;
    const wasFull = this.#full;
    const committed = this.#sync(durability);
    if (wasFull || !mayRepeat) return committed;
    return committed?.catch((error: unknown) => {
      if (this.#mayUseReserve) return this.#sync(durability);
      throw error;
    });
  }

  /** Whether there is no space, and the next commit frees at least as much as its data takes. */
  get #mayUseReserve(): boolean {
    const dataBytes = this.#dirtyPages.size * this.#parts.codec.blockSize;
    return this.#full && (this.#freedBytes ?? -1) >= dataBytes;
  }

  /** A commit whose end the program takes as a promise. */
  #sync(durability: Durability): Promise<void> | undefined {
    const newest = this.#inFlight === 0 ? this.#lastCut.relaxed : this.#cuts;
    const needed = this.#isDirty ? this.#cuts + 1 : newest;
    const check = (): void =>
      this.#assert(
        this.#lastCut[durability] >= needed,
        'fsync returns only after its changes are stored',
      );
    const committed = this.#commit(durability);
    if (committed === undefined) check();
    return committed?.then(check);
  }

  #commit(durability: Durability): Promise<void> | undefined {
    if (this.failure !== undefined) throw this.failure;
    const running = this.#running;
    if (running === undefined) {
      if (!this.#isDirty && (durability === 'relaxed' || !this.#unflushed)) return undefined;
      return this.#begin(durability, false);
    }
    if (!this.#isDirty && (durability === 'relaxed' || running.durability === 'strict')) {
      return running.done;
    }
    return this.#mayOverlap()
      ? this.#begin(durability, false)
      : this.#join(durability).done.promise;
  }

  /** Whether the next commit may begin behind the one in flight. Small ones wait, and are shared. */
  #mayOverlap(): boolean {
    const { blockSize, extentBlocks } = this.#parts.codec;
    return (
      this.#inFlight === 1 &&
      this.#waiting === undefined &&
      this.dirtyBytes >= blockSize * extentBlocks &&
      this.#store.canOverlap === true &&
      !this.#full &&
      this.failure === undefined &&
      this.#journal.canOverlap(this.#dirty)
    );
  }

  #join(durability: Durability): Waiting {
    this.#waiting ??= {
      durability,
      done: Promise.withResolvers<undefined>(),
      begun: Promise.withResolvers<undefined>(),
    };
    if (durability === 'strict') this.#waiting.durability = 'strict';
    // Not everyone who joins waits for the end; those who do see the failure.
    ignore(this.#waiting.done.promise);
    ignore(this.#waiting.begun.promise);
    return this.#waiting;
  }

  #begin(durability: Durability, checkpoint: boolean): Promise<void> {
    const useReserve = this.#mayUseReserve;
    const freedBytes = this.#freedBytes;
    this.#freedBytes = undefined;
    let cut: Cut;
    try {
      this.#invariants.assert(
        this.#inFlight === 0 || (this.#inFlight === 1 && this.#store.canOverlap === true),
        'commits overlap only as far as the store orders them',
      );
      this.#invariants.assert(this.failure === undefined, 'no commit follows a final failure');
      // A timer that runs stays: setting one for each commit costs 20 µs, and too early does no harm.
      cut = this.#journal.cut(this.#dirty, checkpoint, this.#full, this.#running?.cut);
    } catch (error) {
      // Half a cut has taken changes that no later commit would have.
      return Promise.reject(this.#failFinally(error));
    }
    const number = ++this.#cuts;
    this.dirtyBytes = 0;
    this.#hasDeferredSync = false;
    this.#lastCutMs = this.#clock.now();
    const done = this.#store
      .commit(cut.operations, durability, useReserve)
      .then(
        () => this.#succeeded(cut, number, durability),
        (error: unknown) => {
          if (freedBytes !== undefined) this.#freedBytes = (this.#freedBytes ?? 0) + freedBytes;
          throw this.#failed(cut, error);
        },
      )
      .finally(() => this.#ended());
    this.#running = { cut, durability, done };
    this.#inFlight++;
    return done;
  }

  #ended(): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (--this.#inFlight !== 0) {
      if (waiting !== undefined && this.#mayOverlap()) this.#beginFor(waiting);
      else this.#waiting = waiting;
      return;
    }
    this.#running = undefined;
    if (waiting !== undefined) {
      // Steps may have to ride on these commits.
      if (this.isCheckpointDue) this.#loadForCheckpoint();
      this.#beginFor(waiting);
      return;
    }
    if (this.#isDirty && this.#cancelWriteBack === undefined && !this.#full) this.#startTimer();
    this.#scheduleCheckpoint();
  }

  #beginFor({ durability, done, begun }: Waiting): void {
    if (this.failure !== undefined) {
      done.reject(this.failure);
      begun.resolve(undefined);
      return;
    }
    const wasFull = this.#full;
    const succeeded = (): void => {
      done.resolve(undefined);
      begun.resolve(undefined);
    };
    const failed = (error: unknown): void => {
      done.reject(error);
      begun.reject(error);
    };
    this.#begin(durability, false).then(succeeded, failed);
    // While there is no space, writers wait for the end: else memory would fill up with what cannot
    // be committed.
    if (!wasFull) begun.resolve(undefined);
  }

  #startTimer(after?: number): void {
    const delay = this.#options.writeBackMs;
    if (delay === undefined || this.#closed) return;
    this.#cancelWriteBack = this.#clock.after(after ?? delay, () => {
      this.#cancelWriteBack = undefined;
      // A failure is kept: the next fsync reports it or tries again.
      if (this.failure !== undefined || !this.#isDirty) return;
      // Where a program syncs all the time, its next fsync takes along what is not old enough yet.
      const left = delay - (this.#clock.now() - this.#lastCutMs);
      if (left >= 1) this.#startTimer(left);
      else ignore(this.#commit('relaxed'));
    });
  }

  /** Steps wait while much is written: their cuts would split that into small commits, which journal more. */
  #scheduleCheckpoint(): void {
    const limit = this.#checkpointing ? 0.5 : 1;
    this.#checkpointing = this.#journal.exceeds(limit);
    if (!this.#checkpointing || !this.#mayCheckpoint || this.#loadForCheckpoint()) return;
    this.#cancelCheckpoint ??= this.#clock.after(0, () => {
      this.#cancelCheckpoint = undefined;
      // The commit that is in flight, or that takes this data, schedules the checkpoint again.
      const isWriting =
        this.#cancelWriteBack !== undefined && this.dirtyBytes > CHECKPOINT_STEP_BYTES;
      if (this.#running !== undefined || isWriting || !this.#mayCheckpoint) return;
      ignore(this.#begin('relaxed', true));
    });
  }

  get #mayCheckpoint(): boolean {
    return !this.#full && !this.#closed && this.failure === undefined && !this.#parts.damage.exists;
  }

  /** Starts to read what the next checkpoint step needs. Returns whether that has to be waited for. */
  #loadForCheckpoint(): boolean {
    if (this.#isLoading || !this.#mayCheckpoint) return true;
    const units = this.#journal.unreadUnits();
    if (units.length === 0) return false;
    this.#isLoading = true;
    const loading = this.#parts.load(units).finally(() => (this.#isLoading = false));
    // After a failure, the next commit tries again.
    ignore(loading.then(() => this.#scheduleCheckpoint()));
    return true;
  }

  #drop(page: Page): void {
    if (page.dirtyTo !== 0) {
      this.dirtyBytes -= page.bytes.length;
      page.dirtyTo = 0;
      this.#dirtyPages.delete(page);
    }
    // It stays in the journal: its records must last until the truncation itself is committed.
    page.dropped = true;
    this.#journal.images.release(page);
    this.#parts.cache.remove(page);
  }

  #succeeded(cut: Cut, number: number, durability: Durability): void {
    this.#assert(this.#journal.isNext(cut), 'commits complete in order');
    this.#lastCut.relaxed = this.#lastCut[durability] = number;
    this.#full = false;
    this.#unflushed = durability === 'relaxed';
    for (const page of cut.blocks) this.#blockStored(page);
    this.#journal.stored(cut);
    unpin(cut);
    this.#options.oncommit?.({
      durability,
      sequence: cut.lastSequence,
      operations: cut.operations.length,
      bytes: cut.bytes,
    });
  }

  /**
   * Notes that the store has the page's block now. Not before: if the commit fails, so does what it was
   * to delete, and blocks that were cut off long ago would be read again.
   */
  #blockStored({ inode: file, index, dropped }: Page): void {
    file.commits++;
    if (!dropped) {
      file.storedBlocks = Math.max(file.storedBlocks, index + 1);
      return;
    }
    // The file has been cut off during the commit.
    file.deleteFrom = Math.min(file.deleteFrom, index);
    this.#dirtyFiles.add(file);
  }

  /** Marks everything the cut held as dirty again. What is in memory is newer than the cut. */
  #failed(cut: Cut, error: unknown): DiskError {
    unpin(cut);
    for (const { page, from, to } of cut.pages) {
      // An image made since then is not what the store has.
      this.#journal.images.release(page);
      if (!page.dropped && to !== 0) this.pageChanged(page, from, to);
    }
    for (const inode of cut.inodes) this.inodeChanged(inode);
    for (const { directory, names } of cut.names) {
      this.#dirtyDirectories.add(directory);
      for (const name of names) this.nameChanged(directory, name);
    }
    for (const { file, truncatedTo, deleteFrom } of cut.files) {
      file.truncatedTo = Math.min(file.truncatedTo, truncatedTo);
      file.deleteFrom = Math.min(file.deleteFrom, deleteFrom);
      this.#dirtyFiles.add(file);
    }
    if (error instanceof CommitError && error.reason === 'full') {
      this.#assert(this.#isDirtyAgain(cut), 'the changes of a refused commit are dirty again');
      if (!this.#full) this.#options.onfull?.();
      this.#full = true;
      this.#cancelWriteBack?.();
      this.#cancelWriteBack = undefined;
      return new DiskError(
        'ENOSPC',
        `disk "${this.#store.name}": ${error.advice ?? 'no space left for this origin; delete files or other disks'}, then sync again`,
        { cause: error },
      );
    }
    return this.#failFinally(error);
  }

  #isDirtyAgain({ pages, inodes, names, files }: Cut): boolean {
    return (
      pages.every(({ page, to }) => page.dropped || to === 0 || this.#dirtyPages.has(page)) &&
      inodes.every((inode) => this.#dirtyInodes.has(inode)) &&
      names.every((each) => each.names.every((name) => each.directory.dirtyNames.has(name))) &&
      files.every(
        ({ file, truncatedTo, deleteFrom }) =>
          this.#dirtyFiles.has(file) &&
          file.truncatedTo <= truncatedTo &&
          file.deleteFrom <= deleteFrom,
      )
    );
  }

  /** The callers of a disk expect a {@link DiskError}. */
  #assert(condition: boolean, invariant: string): void {
    if (!this.#invariants.holds(condition, invariant))
      throw this.#failFinally(this.#invariants.broken);
  }

  #failFinally(error: unknown): DiskError {
    const why =
      error instanceof CommitError && error.reason === 'conflict'
        ? 'another node has taken over the disk'
        : error instanceof Error
          ? error.message
          : String(error);
    this.failure ??= new DiskError(
      'EIO',
      `disk "${this.#store.name}": a commit failed (${why}); restart the program or reopen the disk before writing again`,
      { cause: error },
    );
    return this.failure;
  }
}

function unpin(cut: Cut): void {
  for (const page of cut.blocks) page.pins--;
  for (const { page } of cut.pages) page.pins--;
}

function costOf(inode: Inode): number {
  return INODE_COST + (inode.type === 'symlink' ? inode.target.length : 0);
}

/** Marks a promise's failure as handled: whoever needs to know learns of it elsewhere. */
function ignore(promise: Promise<unknown> | undefined): void {
  promise?.catch(() => undefined);
}
