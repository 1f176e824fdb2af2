import type { Cancel } from '../../../host/clock.ts';
import { DiskError } from '../../error.ts';
import { CommitError, type Durability, type StoreOperation } from '../store.ts';
import type { Changes } from './changes.ts';
import { DeferredFile } from './deferred-file.ts';
import { Drainer } from './drainer.ts';
import { Log } from './log.ts';
import { deleteMarks, putMark, type Backlog, type FoundMark } from './marks.ts';
import type { Owner } from './owner.ts';
import { freeNamedFile } from './pool.ts';
import type { ReadGate } from './read-gate.ts';
import { fits, isFull } from './space.ts';

/** How long a commit stays in the log alone, unless the log fills up. */
const DRAIN_DELAY_MS = 5000;

/** The two ways in which the state ends without being closed. */
export interface MarkedStoreEvents {
  /** The tables have all commits and no mark, so commits go to them again. */
  onunmarked(): void;
  /** A drain has failed, and not for lack of space. */
  onlost(error: DiskError): void;
}

/**
 * The state of a disk whose tables have a *mark*, which says that newer commits are in a log. A commit
 * is appended to that log, which takes a fraction of a transaction's time. A *drain* later moves the
 * net effect of many commits to the tables, in one transaction.
 *
 * The commit that writes the mark is fenced like any other. From then on, the open file excludes
 * other owners.
 */
export class MarkedStore {
  readonly #owner: Owner;
  readonly #reads: ReadGate;
  readonly #events: MarkedStoreEvents;
  readonly #drainer: Drainer;
  /** The log that the mark refers to, if this owner writes to it. */
  #log: Log | undefined;
  /** Otherwise, the mark of an earlier owner's log that the tables have no space for yet. */
  #inherited: FoundMark | undefined;
  /** That log, if this context cannot open it. */
  #deferred: { readonly log: Log; readonly file: DeferredFile } | undefined;
  #cancelDrain: Cancel | undefined;
  #stopServing: (() => void) | undefined;
  #isClosed = false;

  /** @param pending - what the log has and the tables lack */
  constructor(owner: Owner, reads: ReadGate, pending: Changes, events: MarkedStoreEvents) {
    this.#owner = owner;
    this.#reads = reads;
    this.#events = events;
    this.#drainer = new Drainer(owner, pending, () => this.#scheduleDrain());
  }

  /** What a read must apply to the tables, oldest first. */
  get changes(): readonly Changes[] {
    return this.#drainer.changes;
  }

  /** Appends commits to this log from now on. */
  use(log: Log): void {
    const { host, store, place } = this.#owner;
    this.#log = log;
    this.#inherited = undefined;
    this.#stopServing = place.serveDrainRequests(host, store.name, async () => {
      await this.#drainer.inFlight;
      this.#startDrain();
      await this.#drainer.inFlight;
      return !this.#drainer.hasFailed;
    });
  }

  /** Moves an earlier owner's log into the tables. If it does not fit, the disk works from the log. */
  async inherit(mark: FoundMark, extent: Backlog['extent']): Promise<void> {
    const { maxSize, invariants } = this.#owner;
    this.#inherited = mark;
    if (await fits(this.unmark())) return;
    // Only a worker can add deletions to the log, or flush it.
    const file = await mark.directory.open(mark.file);
    if (file === undefined) {
      if (extent === undefined) return;
      const deferred = new DeferredFile(extent.size);
      this.#deferred = { file: deferred, log: Log.resume(deferred, extent, maxSize, invariants) };
      return;
    }
    try {
      file.flush();
      if (extent !== undefined) this.use(Log.resume(file, extent, maxSize, invariants));
    } finally {
      if (this.#log === undefined) file.close();
    }
    await this.#makeRoom();
  }

  /** @param isRemoval - whether the commit frees space, and may therefore use the log's reserve */
  async commit(
    operations: StoreOperation[],
    durability: Durability,
    isRemoval: boolean,
  ): Promise<void> {
    const pause = this.#log && this.#drainer.pauseFor(operations, this.#log.room);
    if (pause !== undefined) await pause;
    if (await this.#append(operations, durability, false)) return;
    if (this.#drainer.inFlight !== undefined) {
      await this.#drainer.inFlight;
      if (await this.#append(operations, durability, false)) return;
    }
    // The log comes first, because a transaction that fails can use up the reserve in Firefox.
    if (isRemoval && (await this.#append(operations, 'strict', true))) await this.#makeRoom();
    else await this.#drainAll(operations, true);
  }

  /** Drains the log, frees it and deletes the mark. */
  unmark(): Promise<void> {
    return this.#drainAll([], false);
  }

  /** Resolves when no drain is in flight. */
  async settle(): Promise<void> {
    while (this.#drainer.inFlight !== undefined) await this.#drainer.inFlight;
  }

  /** Closes the log without a drain. The next owner finds it through the mark. */
  close(): void {
    this.#isClosed = true;
    this.#cancelDrain?.();
    this.#stopServing?.();
    this.#stopServing = undefined;
    this.#log?.close();
    this.#log = undefined;
    this.#inherited = undefined;
  }

  /** @returns whether the log has taken the commit */
  async #append(
    operations: readonly StoreOperation[],
    durability: Durability,
    useReserve: boolean,
  ): Promise<boolean> {
    const isWritten = useReserve && (await this.#appendDeferred(operations));
    return this.#reads.write(() => {
      // After a failed drain, commits go to the tables, so that they fail too.
      if (this.#drainer.hasFailed && !useReserve) return false;
      const flush = durability === 'strict';
      if (!isWritten && this.#log?.append(operations, { flush, useReserve }) !== true) return false;
      this.#owner.invariants.assert(
        !flush || isWritten || this.#log?.isFlushed === true,
        'a strict commit is flushed to the log',
      );
      this.#drainer.add(operations);
      this.#scheduleDrain();
      return true;
    });
  }

  async #appendDeferred(operations: readonly StoreOperation[]): Promise<boolean> {
    const { writeLog } = this.#owner.options;
    const deferred = this.#inherited && this.#deferred;
    if (deferred === undefined || writeLog === undefined) return false;
    const { log, file } = deferred;
    if (!log.append(operations, { flush: true, useReserve: true })) return false;
    if (await writeLog(log.head.file, file.takeWrites())) return true;
    // The next record would follow one that may be missing.
    this.#deferred = undefined;
    return false;
  }

  /** The log, if a drain can start and has something to do. */
  get #drainableLog(): Log | undefined {
    const { inFlight, hasFailed, pending } = this.#drainer;
    if (inFlight !== undefined || hasFailed || this.#owner.invariants.broken) return undefined;
    return !pending.isEmpty || this.#log?.canShrink === true ? this.#log : undefined;
  }

  #scheduleDrain(): void {
    const log = this.#drainableLog;
    if (log === undefined) return;
    const { host, options } = this.#owner;
    const delayMs = options.delayMs ?? DRAIN_DELAY_MS;
    if (log.needsDrain) this.#startDrain();
    else this.#cancelDrain ??= host.after(delayMs, () => this.#startDrain());
  }

  /** Drains the log in the background, while later commits are appended to it. */
  #startDrain(): void {
    this.#cancelDrain?.();
    this.#cancelDrain = undefined;
    const log = this.#drainableLog;
    if (log === undefined) return;
    // Then the drain is only for the file's space, which is free behind the head.
    if (this.#drainer.pending.isEmpty) log.rewind();
    const head = log.beginDrain();
    this.#drain([putMark(head)], () => log.endDrain(head)).catch((error: unknown) => {
      if (isFull(error)) return;
      const { name } = this.#owner.store;
      this.#events.onlost(new DiskError('EIO', `disk "${name}" is lost: ${String(error)}`));
    });
  }

  /**
   * Commits to the tables, with everything that they lack.
   *
   * @param keepLog - whether the log stays in use, if this owner has one
   */
  async #drainAll(operations: readonly StoreOperation[], keepLog: boolean): Promise<void> {
    const { host, place, invariants } = this.#owner;
    const drainer = this.#drainer;
    // The check and the next drain must not be apart by an await.
    while (drainer.inFlight !== undefined) await drainer.inFlight;
    if (this.#isClosed) throw new CommitError('failed', 'the store is closed');
    const log = this.#log;
    if (keepLog && log !== undefined) {
      const start = log.newStart(host);
      // An origin that was full a moment ago needs the log's space.
      const restart = (): void => log.restart(start, drainer.hasFailed);
      await this.#drain([...operations, putMark(start)], restart);
      return;
    }
    await this.#drain([...operations, ...deleteMarks], () => {
      this.#log?.free();
      this.#log = undefined;
    });
    invariants.assert(drainer.pending.isEmpty, 'a disk leaves its log only with all commits');
    const inherited = this.#inherited;
    this.close();
    this.#events.onunmarked();
    if (inherited?.directory === place.logs) {
      await freeNamedFile(inherited.directory, inherited.file);
    } else {
      await inherited?.directory.remove(inherited.file);
    }
  }

  #drain(operations: readonly StoreOperation[], onstored: () => void): Promise<void> {
    this.#owner.invariants.holds(
      this.#log === undefined || this.#log.records === this.#drainer.pending.records,
      'a drain has each record that its mark passes',
    );
    return this.#drainer.drain(operations, onstored);
  }

  /**
   * Gives full tables the deletions first, and then tries the rest. The log has durably what belongs
   * to the deletions, and replaying it only deletes again.
   */
  async #makeRoom(): Promise<void> {
    const { store, invariants } = this.#owner;
    invariants.assert(this.#log?.isFlushed !== false, 'deletions go ahead only of a flushed log');
    const deletes = this.#drainer.pending.operations().filter(({ kind }) => kind === 'delete');
    // IndexedDB takes no empty transactions.
    if (deletes.length === 0 || !(await fits(store.commit(deletes, 'strict')))) return;
    await fits(this.#drainAll([], true));
  }
}
