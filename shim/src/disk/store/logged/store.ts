import { type Cancel, sleep, within } from '../../../host/clock.ts';
import type { Host } from '../../../host/host.ts';
import { Invariants } from '../../../invariant.ts';
import { DiskError } from '../../error.ts';
import { copyOperations } from '../memory.ts';
import {
  checkAdds,
  CommitError,
  type Durability,
  type Key,
  type KeyRange,
  type NamedStore,
  type OpenOptions,
  type StoreOperation,
  type StoreRecord,
  type Table,
} from '../store.ts';
import { Changes } from './changes.ts';
import { DeferredFile } from './deferred-file.ts';
import { legacyFileOf } from './legacy.ts';
import { Log, MAX_LOG_SIZE } from './log.ts';
import type { LogPlace, LogWriter } from './log-place.ts';
import { damagedLog, deleteMarks, putMark, type FoundMark } from './marks.ts';
import {
  addSpares,
  freeFile,
  freeFilesOf,
  freeNamedFile,
  takeFile,
  type FreeFile,
} from './pool.ts';
import { recoverLog } from './recovery.ts';

/** How long a commit stays in the log alone, unless the log fills up. */
const DRAIN_DELAY_MS = 5000;

/** A drain that takes less holds up nobody for long. */
const SHORT_DRAIN_MS = 200;

/** An owner takes a part of the origin's reserve after committing this many bytes, and then at intervals. */
const FIRST_RESERVE_BYTES = 1 << 20;
const RESERVE_INTERVAL_BYTES = 16 << 20;

/** How often and at what interval a removal is tried after the reserve was released for it. */
const REMOVAL_ATTEMPTS = 20;
const REMOVAL_INTERVAL_MS = 250;

/** How a {@link LoggedStore} behaves. */
export interface LoggedStoreOptions extends OpenOptions {
  /** Whether to use a log. One that an earlier owner has left is replayed in any case. */
  readonly log: boolean;
  /** Milliseconds after which the log is drained; 5,000 by default. */
  readonly delayMs?: number | undefined;
  /** The largest size of the log in bytes, a multiple of 256; 64 MiB by default. */
  readonly maxSize?: number | undefined;
  /** How a page adds removals to an earlier owner's log that does not fit into the store. */
  readonly writeLog?: LogWriter | undefined;
}

/**
 * A store with a write-ahead log. A commit is appended to the log, which takes a fraction of a
 * transaction's time. A drain later moves the net effect of many commits to the store, in one
 * transaction.
 *
 * While the log is in use, the store has a mark that says where the newer commits are. The commit
 * that writes the mark is fenced like any other. From then on, the open file excludes other owners.
 */
export class LoggedStore implements NamedStore {
  readonly name: string;
  onlost: ((error: DiskError) => void) | undefined;
  damage: string | undefined;
  readonly #host: Host;
  readonly #store: NamedStore;
  readonly #place: LogPlace;
  readonly #options: LoggedStoreOptions;
  readonly #invariants: Invariants;
  /** Whether the store has a journal record of this owner. */
  #hasMounted = false;
  /** The file that will be the log, and the work of getting it and tidying the pool. */
  #free: FreeFile | undefined;
  #taking: Promise<void> | undefined;
  #tidying: Promise<void> | undefined;
  /** The log that the store's mark refers to, if this owner writes to it. */
  #log: Log | undefined;
  /** Otherwise, an earlier owner's log that the store has no space for yet. */
  #inherited: FoundMark | undefined;
  /** That log, if this context cannot open it. */
  #deferred: { readonly log: Log; readonly file: DeferredFile } | undefined;
  /** Bytes to commit until the origin's reserve is taken, and the work of taking it. */
  #bytesUntilReserve = FIRST_RESERVE_BYTES;
  #reserving: Promise<void> | undefined;
  /** What the log has and the store lacks: the part in flight, and what has come since. */
  #draining = new Changes();
  #pending = new Changes();
  /** The drain in flight. It never rejects. */
  #drain: Promise<void> | undefined;
  /** The speed of the last large drain, and how long the one in flight takes at that speed. */
  #drainMsPerByte = 0;
  #expectedDrainMs = 0;
  /** When it began, and when the last commit was appended, by the host's clock. */
  #drainBeganMs = 0;
  #appendedMs = 0;
  /** The last drain has failed. Commits then go to the store itself, so that they fail too. */
  #isStuck = false;
  #isClosed = false;
  #cancelDrain: Cancel | undefined;
  #stopServing: (() => void) | undefined;
  /** Why the disk cannot be read. It can still be deleted. */
  #unusable: Error | undefined;
  readonly #reads = new Set<Promise<unknown>>();
  /** What new reads wait for, while a commit waits for earlier ones. */
  #gate: Promise<unknown> | undefined;

  /** @param store - the disk's tables, for this owner alone */
  constructor(host: Host, store: NamedStore, place: LogPlace, options: LoggedStoreOptions) {
    this.#host = host;
    this.name = store.name;
    this.#store = store;
    this.#place = place;
    this.#options = options;
    this.#invariants = new Invariants(host, (cause) =>
      this.#lose(new DiskError('EIO', `disk "${this.name}": ${cause.message}`, { cause })),
    );
    store.invariants = this.#invariants;
    store.onlost = (error) => this.#lose(error);
  }

  async open(signal?: AbortSignal): Promise<void> {
    await this.#store.open(signal);
    this.#isClosed = false;
    this.#pending = new Changes();
    try {
      await this.#recover();
    } catch (error) {
      const isBusy = error instanceof DiskError && error.code === 'EBUSY';
      if (error instanceof Error && !isBusy) {
        this.#unusable = error;
        return;
      }
      await this.#store.close();
      throw error;
    }
  }

  read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    return this.#whileReading(async (older, newer) => {
      const records = await this.#store.read(table, range);
      return newer.over(older.over(records, table, range), table, range);
    });
  }

  keys(table: Table, range: KeyRange): Promise<Key[]> {
    return this.#whileReading(async (older, newer) => {
      const keys = await this.#store.keys(table, range);
      return newer.overKeys(older.overKeys(keys, table, range), table, range);
    });
  }

  /** Copies the operations' values before anything is awaited. */
  async commit(
    operations: readonly StoreOperation[],
    durability: Durability,
    useReserve = false,
  ): Promise<void> {
    checkAdds(operations);
    this.#invariants.throwIfBroken();
    if (useReserve) return this.#commitRemoval(copyOperations(operations), durability);
    await this.#commit(operations, durability, false);
    this.#keepReserve(operations);
  }

  async close(isAbrupt = false): Promise<void> {
    try {
      if (isAbrupt) return;
      if (this.#isMarked) await this.#drainAll([], false);
      this.#keepReserve([]);
    } catch {
      // The next owner finds everything in the log.
    } finally {
      await this.#end();
      await this.#store.close();
    }
  }

  async delete(): Promise<void> {
    await this.#end();
    // First, while this is the owner: afterwards, a new disk of this name may have a log.
    await this.#freeLeftovers().catch(() => undefined);
    // Other disks take it again when they grow.
    await this.#place.reserve?.release();
    await this.#store.delete();
  }

  get canOverlap(): boolean {
    const isBypassed = !this.#options.log && this.#hasMounted && !this.#isMarked;
    return isBypassed && this.#store.canOverlap === true;
  }

  get #isMarked(): boolean {
    return this.#log !== undefined || this.#inherited !== undefined;
  }

  get #settledFile(): FreeFile | undefined {
    return this.#free && this.#host.systemTime() >= this.#free.settledAtMs ? this.#free : undefined;
  }

  get #maxSize(): number {
    return this.#options.maxSize ?? MAX_LOG_SIZE;
  }

  // ---- starting ------------------------------------------------------------------------------

  /**
   * Moves an earlier owner's log into the store.
   *
   * @returns whether there was one
   */
  async #recover(): Promise<boolean> {
    const found = await recoverLog(this.#host, this.#store, this.#place);
    if (found === undefined) return false;
    const { mark, backlog } = found;
    this.#pending = new Changes(backlog.operations);
    if (backlog.extent)
      this.#pending.records = backlog.extent.end.sequence - backlog.extent.mark.sequence;
    if (backlog.damage !== undefined) {
      if ((this.#options.salvage ?? false) === false) throw damagedLog(this.name, backlog.damage);
      this.damage = backlog.damage;
      return true;
    }
    this.#inherited = mark;
    if (await fits(this.#drainAll([], false))) return true;
    // The disk works with what is in the log. Only a worker can add deletions to it, or flush it.
    const file = await mark.directory.open(mark.file);
    if (file === undefined) {
      if (backlog.extent === undefined) return true;
      const deferred = new DeferredFile(backlog.extent.size);
      this.#deferred = {
        file: deferred,
        log: Log.resume(deferred, backlog.extent, this.#maxSize, this.#invariants),
      };
      return true;
    }
    try {
      file.flush();
      if (backlog.extent !== undefined)
        this.#use(Log.resume(file, backlog.extent, this.#maxSize, this.#invariants));
    } finally {
      if (this.#log === undefined) file.close();
    }
    await this.#makeRoom();
    return true;
  }

  /**
   * Commits for the first time. An earlier owner that still runs may have begun a log since this one
   * looked for it, and then would not collide with this one's commits.
   */
  async #mount(operations: readonly StoreOperation[], durability: Durability): Promise<void> {
    if (await this.#recover()) {
      throw new CommitError('conflict', 'an earlier owner has started a write-ahead log');
    }
    await this.#bypassLog(operations, durability);
    this.#hasMounted = operations.at(-1)?.table === 'journal';
    if (this.#hasMounted) this.#prepareLog();
  }

  #prepareLog(): void {
    if (!this.#options.log) return;
    const taking = takeFile(this.#place, this.#host);
    this.#taking = taking.then((free) => {
      this.#free = free;
      this.#taking = undefined;
    });
    this.#tidying = taking
      .then((free) => this.#freeLeftovers(free?.name))
      .then((count) => addSpares(this.#place, count, this.#host))
      // Without spares, the next disk is slower at first.
      .catch(() => undefined);
  }

  /** @returns how many files of the pool are free */
  async #freeLeftovers(except?: string): Promise<number> {
    await this.#place.legacyLogs.remove(legacyFileOf(this.name));
    return freeFilesOf(this.name, this.#place.logs, except);
  }

  /** Commits to the store, together with a mark if a log is ready. */
  async #begin(operations: readonly StoreOperation[]): Promise<void> {
    await this.#taking;
    const free = this.#settledFile;
    const log =
      free &&
      Log.create(this.#host, free.file, free.name, this.name, this.#maxSize, this.#invariants);
    if (log !== undefined) {
      this.#free = undefined;
      try {
        if (await fits(this.#bypassLog([putMark(log.head), ...operations], 'strict'))) {
          this.#use(log);
          return;
        }
      } catch (error) {
        // The store may have the mark if its connection broke, so the file keeps its header.
        log.close();
        throw error;
      }
      this.#free = free;
    }
    // The commit may fit without the log.
    free?.file.truncate(0);
    await this.#bypassLog(operations, 'strict');
  }

  #use(log: Log): void {
    this.#log = log;
    this.#inherited = undefined;
    this.#stopServing = this.#place.serveDrainRequests(this.#host, this.name, async () => {
      await this.#drain;
      this.#startDrain();
      await this.#drain;
      return !this.#isStuck;
    });
  }

  // ---- committing ----------------------------------------------------------------------------

  #commit(
    operations: readonly StoreOperation[],
    durability: Durability,
    useReserve: boolean,
  ): Promise<void> {
    if (this.#isClosed) throw new CommitError('failed', 'the store is closed');
    if (this.#isMarked)
      return this.#commitMarked(copyOperations(operations), durability, useReserve);
    if (!this.#hasMounted) return this.#mount(copyOperations(operations), durability);
    const isFence = durability === 'strict' && operations.at(-1)?.kind === 'add';
    const hasFile = this.#taking !== undefined || this.#settledFile !== undefined;
    // A new log would take the space that was just released.
    if (isFence && hasFile && !useReserve) return this.#begin(copyOperations(operations));
    return this.#bypassLog(operations, durability);
  }

  #bypassLog(operations: readonly StoreOperation[], durability: Durability): Promise<void> {
    this.#invariants.assert(
      !this.#isMarked && this.#pending.isEmpty && this.#drain === undefined,
      'no commit overtakes those in the log',
    );
    return this.#store.commit(operations, durability);
  }

  async #commitRemoval(operations: StoreOperation[], durability: Durability): Promise<void> {
    await this.#reserving;
    const { reserve } = this.#place;
    if (reserve === undefined) return this.#commit(operations, durability, true);
    const parts = await reserve.release();
    try {
      // For a few seconds, Chromium counts both the input and the output of a compaction.
      for (let attempt = 1; attempt <= REMOVAL_ATTEMPTS; attempt++) {
        // A refused transaction leaves copies of all that it deletes, so a small one goes first.
        const mayFit = this.#isMarked || (await this.#store.reclaim?.()) !== false;
        if (mayFit && (await fits(this.#commit(operations, durability, true)))) return;
        await sleep(this.#host, REMOVAL_INTERVAL_MS);
      }
      const advice =
        'the origin is so far over its quota that the browser refuses even a removal; delete a whole disk or other data of this site, or free space on the device';
      throw new CommitError('full', advice, { advice });
    } finally {
      // Before other commits take the space, and again if the browser is slow to free it.
      await reserve.keep(this.#host, parts);
      this.#bytesUntilReserve = FIRST_RESERVE_BYTES;
    }
  }

  #keepReserve(committed: readonly StoreOperation[]): void {
    this.#bytesUntilReserve -= sizeOf(committed);
    // A log has a reserve of its own.
    if (this.#bytesUntilReserve > 0 || this.#isMarked) return;
    this.#bytesUntilReserve = RESERVE_INTERVAL_BYTES;
    this.#reserving ??= this.#place.reserve
      ?.keep(this.#host, 1)
      .finally(() => (this.#reserving = undefined));
  }

  async #commitMarked(
    operations: StoreOperation[],
    durability: Durability,
    isRemoval: boolean,
  ): Promise<void> {
    const append = async (flush: boolean, useReserve: boolean): Promise<boolean> => {
      const isWritten = useReserve && (await this.#appendDeferred(operations));
      // No commit completes between the instant that a read shows and its result.
      while (this.#reads.size !== 0) await (this.#gate = Promise.allSettled(this.#reads));
      this.#gate = undefined;
      if (this.#isStuck && !useReserve) return false;
      if (!isWritten && this.#log?.append(operations, { flush, useReserve }) !== true) return false;
      this.#invariants.assert(
        durability === 'relaxed' || isWritten || this.#log?.isFlushed === true,
        'a strict commit is flushed to the log',
      );
      this.#pending.addRecord(operations);
      this.#scheduleDrain();
      if (this.#drain !== undefined) this.#appendedMs = this.#host.now();
      return true;
    };
    const pause = this.#paceFor(operations);
    if (pause !== undefined) await pause;
    if (await append(durability === 'strict', false)) return;
    if (this.#drain !== undefined) {
      await this.#drain;
      if (await append(durability === 'strict', false)) return;
    }
    // The log comes first, because a transaction that fails can use up the reserve in Firefox.
    if (isRemoval && (await append(true, true))) await this.#makeRoom();
    else await this.#drainAll(operations, true);
  }

  /**
   * Slows a writer that would fill the log before a long drain ends, so that it waits a little many
   * times rather than for seconds once. The room has to last for the rest of the drain, which may be
   * slower than the last one, and at least as long again as it has taken.
   */
  #paceFor(operations: readonly StoreOperation[]): Promise<unknown> | undefined {
    if (this.#drain === undefined || this.#log === undefined) return undefined;
    const nowMs = this.#host.now();
    const elapsedMs = nowMs - this.#drainBeganMs;
    if (Math.max(elapsedMs, this.#expectedDrainMs) < SHORT_DRAIN_MS) return undefined;
    const restMs = Math.max(1.5 * this.#expectedDrainMs - elapsedMs, elapsedMs);
    const share = sizeOf(operations) / Math.max(this.#log.room, 1);
    const waitMs = this.#appendedMs + share * restMs - nowMs;
    if (waitMs < 1) return undefined;
    return within(this.#host, waitMs, this.#drain);
  }

  async #appendDeferred(operations: readonly StoreOperation[]): Promise<boolean> {
    const { writeLog } = this.#options;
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
    if (this.#drain !== undefined || this.#isStuck || this.#invariants.broken) return undefined;
    return !this.#pending.isEmpty || this.#log?.canShrink === true ? this.#log : undefined;
  }

  #scheduleDrain(): void {
    const log = this.#drainableLog;
    if (log === undefined) return;
    const delayMs = this.#options.delayMs ?? DRAIN_DELAY_MS;
    if (log.needsDrain) this.#startDrain();
    else this.#cancelDrain ??= this.#host.after(delayMs, () => this.#startDrain());
  }

  /** Drains the log in the background, while later commits are appended to it. */
  #startDrain(): void {
    this.#cancelDrain?.();
    this.#cancelDrain = undefined;
    const log = this.#drainableLog;
    if (log === undefined) return;
    // Then the drain is only for the file's space, which is free behind the head.
    if (this.#pending.isEmpty) log.rewind();
    const head = log.beginDrain();
    this.#transfer([putMark(head)], () => log.endDrain(head)).catch((error: unknown) => {
      if (isFull(error)) return;
      this.#lose(new DiskError('EIO', `disk "${this.name}" is lost: ${String(error)}`));
    });
  }

  /**
   * Commits to the store itself, with everything that it lacks.
   *
   * @param keepLog - whether the log stays in use, if this owner has one
   */
  async #drainAll(operations: readonly StoreOperation[], keepLog: boolean): Promise<void> {
    while (this.#drain !== undefined) await this.#drain;
    if (this.#isClosed) throw new CommitError('failed', 'the store is closed');
    const log = this.#log;
    if (keepLog && log !== undefined) {
      const start = log.newStart(this.#host);
      // An origin that was full a moment ago needs the log's space.
      const restart = (): void => log.restart(start, this.#isStuck);
      await this.#transfer([...operations, putMark(start)], restart);
      return;
    }
    await this.#transfer([...operations, ...deleteMarks], () => {
      this.#log?.free();
      this.#log = undefined;
    });
    const inherited = this.#inherited;
    this.#inherited = undefined;
    if (inherited?.directory === this.#place.logs) {
      await freeNamedFile(inherited.directory, inherited.file);
    } else {
      await inherited?.directory.remove(inherited.file);
    }
  }

  /** Commits what is pending to the store, followed by `operations`. No other drain is in flight. */
  #transfer(operations: readonly StoreOperation[], onstored: () => void): Promise<void> {
    const pending = this.#pending;
    const invariants = this.#invariants;
    invariants.holds(this.#drain === undefined, 'one drain is in flight at a time');
    invariants.holds(
      this.#log === undefined || this.#log.records === pending.records,
      'a drain has each record that its mark passes',
    );
    if (invariants.broken) return Promise.reject(invariants.broken);
    this.#draining = new Changes([...pending.operations(), ...operations]);
    this.#pending = new Changes();
    const all = fenced(this.#draining.operations());
    const bytes = sizeOf(all);
    this.#drainBeganMs = this.#host.now();
    this.#expectedDrainMs = bytes * this.#drainMsPerByte;
    const done = this.#store
      .commit(all, 'strict')
      .then(
        () => {
          // The time of a small one is mostly that of any transaction.
          if (bytes >= this.#maxSize / 16) {
            this.#drainMsPerByte = (this.#host.now() - this.#drainBeganMs) / bytes;
          }
          onstored();
          this.#isStuck = false;
        },
        (error: unknown) => {
          this.#isStuck = true;
          this.#pending = pending.followedBy(this.#pending);
          throw error;
        },
      )
      .finally(() => {
        this.#draining = new Changes();
        this.#drain = undefined;
        this.#scheduleDrain();
      });
    this.#drain = done.catch(() => undefined);
    return done;
  }

  /**
   * Gives a full store the deletions first, and then tries the rest. The log has durably what belongs
   * to the deletions, and replaying it only deletes again.
   */
  async #makeRoom(): Promise<void> {
    this.#invariants.assert(
      this.#log?.isFlushed !== false,
      'deletions go ahead only of a flushed log',
    );
    const deletes = this.#pending.operations().filter(({ kind }) => kind === 'delete');
    // IndexedDB takes no empty transactions.
    if (deletes.length === 0 || !(await fits(this.#store.commit(deletes, 'strict')))) return;
    await fits(this.#drainAll([], true));
  }

  // ---- inside --------------------------------------------------------------------------------

  /** Runs a read of the store, which gets the changes that the store may lack. */
  async #whileReading<T>(read: (older: Changes, newer: Changes) => Promise<T>): Promise<T> {
    while (this.#gate !== undefined) await this.#gate;
    if (this.#unusable !== undefined) throw this.#unusable;
    const reading = read(this.#draining, this.#pending);
    this.#reads.add(reading);
    try {
      return await reading;
    } finally {
      this.#reads.delete(reading);
    }
  }

  async #end(): Promise<void> {
    while (this.#drain !== undefined) await this.#drain;
    await this.#tidying;
    await this.#reserving;
    this.#closeFiles();
  }

  #lose(error: DiskError): void {
    // The next owner may be waiting for the log.
    this.#closeFiles();
    this.onlost?.(error);
    this.onlost = undefined;
  }

  #closeFiles(): void {
    this.#isClosed = true;
    this.#cancelDrain?.();
    this.#stopServing?.();
    this.#stopServing = undefined;
    this.#log?.close();
    this.#log = undefined;
    this.#inherited = undefined;
    if (this.#free !== undefined) freeFile(this.#free.file);
    this.#free = undefined;
  }
}

/** The bytes that operations write. */
function sizeOf(operations: readonly StoreOperation[]): number {
  return operations.reduce(
    (sum, each) => sum + (each.kind === 'delete' ? 0 : each.value.length),
    0,
  );
}

function isFull(error: unknown): boolean {
  return error instanceof CommitError && error.reason === 'full';
}

/** Whether there was space for a commit. */
async function fits(commit: Promise<void>): Promise<boolean> {
  try {
    await commit;
    return true;
  } catch (error) {
    if (isFull(error)) return false;
    throw error;
  }
}

/** Makes the newest journal record an `add`, which fails if a later owner has replayed the log. */
function fenced(operations: StoreOperation[]): StoreOperation[] {
  let newest: Extract<StoreOperation, { kind: 'put' }> | undefined;
  for (const each of operations) {
    if (each.kind !== 'put' || each.table !== 'journal') continue;
    if (newest === undefined || each.key > newest.key) newest = each;
  }
  if (newest === undefined) return operations;
  return [...operations.filter((each) => each !== newest), { ...newest, kind: 'add' }];
}
