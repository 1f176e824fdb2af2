import { DiskError, messageOf } from '../../error.ts';
import { markFormat } from '../../commit/format.ts';
import { copyOperations } from '../memory.ts';
import {
  checkAdds,
  CommitError,
  type Durability,
  type Key,
  type KeyRange,
  type NamedStore,
  type StoreOperation,
  type StoreRecord,
  type Table,
} from '../store.ts';
import { Changes } from './changes.ts';
import { decodeMark, encodeMark, readLog, type LogMark } from './format.ts';
import { Log } from './log.ts';
import type { LogPlace } from './log-place.ts';

/**
 * How long, in ms, what the log has waits for more before it goes on to the store: what replaces it
 * meanwhile saves the store the work.
 */
const DELAY_MS = 1000;

/** From this share of an area on it waits no longer. */
const ENOUGH = 0.5;

const MARK = 'log';

/** How a {@link LoggedStore} behaves. */
export interface LoggedStoreOptions {
  /** Whether to use a log from now on. One that an earlier owner has left is read in any case. */
  readonly log: boolean;
  /** Milliseconds after which what the log has goes on to the store; 1,000 unless told. */
  readonly delayMs?: number | undefined;
  /** Milliseconds since 1970. */
  readonly now?: (() => number) | undefined;
}

/**
 * A store with a log before it. What has to last is written to the log, which takes a fraction of a
 * transaction's time, and goes on to the store in the background, many transactions in one.
 *
 * While the log is in use the store has a mark that says from where on it lacks what the log has, and
 * its format record is of version 2, so that nobody uses the one without the other. The commit that sets
 * the mark meets what an earlier owner does that still runs; from then on the log's file keeps others
 * out.
 */
export class LoggedStore implements NamedStore {
  readonly name: string;
  onlost: ((error: DiskError) => void) | undefined;
  readonly #store: NamedStore;
  readonly #place: LogPlace;
  readonly #options: LoggedStoreOptions;
  #log: Log | undefined;
  /** Whether the store has a mark. */
  #isMarked = false;
  /** Whether a journal record of this owner is in the store. */
  #hasMounted = false;
  /** What the log has and the store lacks: what is on its way, and what has come since. */
  #passing = new Changes();
  #pending = new Changes();
  #passage: Promise<void> | undefined;
  /** Both areas may have something that the store lacks, so that neither can be begun anew. */
  #isStuck = false;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Why nothing can be read of the disk. It can be deleted. */
  #unusable: Error | undefined;
  readonly #reads = new Set<Promise<unknown>>();
  /** What new reads wait for, while a commit waits for earlier ones. */
  #gate: Promise<unknown> | undefined;

  /** @param store - what the disk lies in, for this owner alone */
  constructor(store: NamedStore, place: LogPlace, options: LoggedStoreOptions) {
    this.name = store.name;
    this.#store = store;
    this.#place = place;
    this.#options = options;
    store.onlost = (error) => this.#lose(error);
  }

  async open(): Promise<void> {
    await this.#store.open();
    try {
      if ((await findMark(this.#store)) !== undefined) await this.#recover();
      if (this.#options.log && !this.#isMarked) this.#log = await this.#openLog();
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

  async read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    await this.#admission();
    const { passing, pending } = { passing: this.#passing, pending: this.#pending };
    const reading = this.#store
      .read(table, range)
      .then((found) => pending.over(passing.over(found, table, range), table, range));
    return this.#whileReading(reading);
  }

  async keys(table: Table, range: KeyRange): Promise<Key[]> {
    await this.#admission();
    if (this.#passing.concerns(table, range) || this.#pending.concerns(table, range)) {
      return (await this.read(table, range)).map(({ key }) => key);
    }
    return this.#whileReading(this.#store.keys(table, range));
  }

  /** Copies the operations' values before anything is awaited. */
  async commit(operations: readonly StoreOperation[], durability: Durability): Promise<void> {
    checkAdds(operations);
    if (!this.#isMarked) {
      const isFence = durability === 'strict' && operations.at(-1)?.kind === 'add';
      if (this.#log?.isSettled === true && isFence) {
        await this.#begin(this.#log, copyOperations(operations));
      } else if (this.#hasMounted) {
        await this.#store.commit(operations, durability);
      } else {
        await this.#mount(copyOperations(operations), durability);
      }
      return;
    }
    const own = copyOperations(operations);
    // No commit completes between the instant that a read shows and its result.
    while (this.#reads.size !== 0) await (this.#gate = Promise.allSettled(this.#reads));
    this.#gate = undefined;
    const frees = own.some(({ kind, table }) => kind === 'delete' && table === 'blocks');
    if (!this.#isStuck || frees) {
      // What makes room in the store relies on the log.
      const flush = durability === 'strict' || this.#isStuck;
      if (this.#log?.append(own, { flush, last: this.#isStuck }) === true) {
        this.#pending.add(own);
        if (this.#isStuck) await this.#makeRoom();
        else this.#schedule(this.#log);
        return;
      }
    }
    await this.#passAll(own);
  }

  async close(): Promise<void> {
    try {
      if (this.#isMarked) await this.#unmark();
    } catch {
      // All of it is in the log, where the next owner finds it.
    } finally {
      await this.#end();
      await this.#store.close();
    }
  }

  async delete(): Promise<void> {
    await this.#end();
    await this.#store.delete();
    // Whoever has made the disk anew meanwhile keeps its log.
    await this.#place.remove(this.name).catch(() => undefined);
  }

  /** Brings what an earlier owner has left in its log into the store. */
  async #recover(): Promise<void> {
    const file = await this.#place.read(this.name, true);
    // Only now it is sure that the earlier owner does not move it any more.
    const mark = await findMark(this.#store);
    if (mark === undefined) return;
    if (file === undefined) throw missingLog(this.name);
    this.#pending = new Changes(readLog(file, mark));
    this.#isMarked = true;
    try {
      await this.#unmark();
    } catch (error) {
      if (!(error instanceof CommitError) || error.reason !== 'full') throw error;
      // It may be the log's own deletions that make room.
      if ((await this.#flushLog()) && (await this.#makeRoom())) return;
      // The disk can be used until there is space, and what the log has stays there.
      this.#pending.add(await withoutMark(this.#store));
    }
  }

  /** Writes to the store alone, with a mark that says that from now on the log has more. */
  async #begin(log: Log, operations: readonly StoreOperation[]): Promise<void> {
    log.reset();
    const format = await formatRecord(this.#store, 2);
    await this.#store.commit([format, putMark(log.mark), ...operations], 'strict');
    this.#isMarked = true;
  }

  /**
   * Commits for the first time. An earlier owner that still runs may have begun a log since this one has
   * looked for it, and would not meet this one's commits; one that begins it later does.
   */
  async #mount(operations: readonly StoreOperation[], durability: Durability): Promise<void> {
    if (this.#log === undefined && (await findMark(this.#store)) !== undefined) {
      await this.#recover();
      throw new CommitError('conflict', 'an earlier owner has started a write-ahead log');
    }
    await this.#store.commit(operations, durability);
    this.#hasMounted = operations.at(-1)?.table === 'journal';
  }

  /** Brings everything into the store, so that it can do without the log. */
  async #unmark(): Promise<void> {
    // Nothing else goes to the store meanwhile.
    this.#isStuck = true;
    await this.#passage;
    await this.#passWith(await withoutMark(this.#store));
    this.#isMarked = false;
  }

  /** Commits to the store, with all that it lacks. */
  async #passAll(operations: readonly StoreOperation[]): Promise<void> {
    this.#isStuck = true;
    await this.#passage;
    const log = this.#log;
    // Without one there was an earlier owner's, as long as there was no space.
    const mark = log === undefined ? await withoutMark(this.#store) : [putMark(log.following)];
    await this.#passWith([...operations, ...mark]);
    log?.turn();
    this.#isMarked = log !== undefined;
  }

  async #passWith(operations: readonly StoreOperation[]): Promise<void> {
    this.#isStuck = true;
    const { passing, pending } = { passing: this.#passing, pending: this.#pending };
    const all = new Changes([...passing.operations(), ...pending.operations(), ...operations]);
    this.#passing = all;
    this.#pending = new Changes();
    try {
      await this.#store.commit(fenced(all), 'strict');
      this.#passing = new Changes();
      this.#isStuck = false;
    } catch (error) {
      this.#passing = passing;
      this.#pending = pending;
      throw error;
    }
  }

  /**
   * Lets a full store have the deletions first. The log has them, too, with all that belongs to them, so
   * that who reads it later only deletes again.
   *
   * @returns whether there was room for everything then
   */
  async #makeRoom(): Promise<boolean> {
    // What it brings to the store must not be deleted again.
    await this.#passage;
    const lacking = [...this.#passing.operations(), ...this.#pending.operations()];
    const deletes = new Changes(lacking).operations().filter(({ kind }) => kind === 'delete');
    try {
      // IndexedDB takes no empty transactions.
      if (deletes.length !== 0) await this.#store.commit(deletes, 'strict');
      await this.#passAll([]);
      return true;
    } catch (error) {
      if (!(error instanceof CommitError) || error.reason !== 'full') throw error;
      return false;
    }
  }

  #schedule(log: Log): void {
    if (this.#passage !== undefined) return;
    if (log.fill >= ENOUGH) this.#pass(log);
    else this.#timer ??= setTimeout(() => this.#pass(log), this.#options.delayMs ?? DELAY_MS);
  }

  /** Passes on to the store what the present area of the log has; the other one takes what comes now. */
  #pass(log: Log): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#passage !== undefined || this.#isStuck || this.#pending.isEmpty) return;
    this.#passing = this.#pending;
    this.#pending = new Changes();
    log.turn();
    this.#passage = this.#store
      .commit(fenced(new Changes([...this.#passing.operations(), putMark(log.mark)])), 'strict')
      .then(
        () => void (this.#passing = new Changes()),
        (error: unknown) => {
          this.#isStuck = true;
          if (error instanceof CommitError && error.reason === 'full') return;
          this.#lose(new DiskError('EIO', `disk "${this.name}" is lost: ${messageOf(error)}`));
        },
      )
      .finally(() => {
        this.#passage = undefined;
        if (!this.#pending.isEmpty && !this.#isStuck) this.#schedule(log);
      });
  }

  #openLog(): Promise<Log | undefined> {
    return Log.open(this.#place, this.name, this.#options.now ?? Date.now);
  }

  /** Whether all that an earlier owner's log has outlasts a power loss now. */
  async #flushLog(): Promise<boolean> {
    const log = await this.#openLog();
    try {
      log?.flush();
      return log !== undefined;
    } catch {
      return false;
    } finally {
      log?.close();
    }
  }

  async #admission(): Promise<void> {
    while (this.#gate !== undefined) await this.#gate;
    if (this.#unusable !== undefined) throw this.#unusable;
  }

  async #whileReading<T>(reading: Promise<T>): Promise<T> {
    this.#reads.add(reading);
    try {
      return await reading;
    } finally {
      this.#reads.delete(reading);
    }
  }

  async #end(): Promise<void> {
    this.#isStuck = true;
    clearTimeout(this.#timer);
    await this.#passage;
    this.#log?.close();
    this.#log = undefined;
  }

  #lose(error: DiskError): void {
    this.#isStuck = true;
    clearTimeout(this.#timer);
    // The next owner may be waiting for it.
    this.#log?.close();
    this.#log = undefined;
    this.onlost?.(error);
    this.onlost = undefined;
  }
}

/** From where on a store lacks what its log has; undefined if it lacks nothing. */
export async function findMark(store: Pick<NamedStore, 'read'>): Promise<LogMark | undefined> {
  const [record] = await store.read('meta', { from: MARK, to: MARK });
  return record === undefined ? undefined : decodeMark(record.value);
}

/** What makes a store's `meta` table one of a disk without a log. */
export async function withoutMark(store: Pick<NamedStore, 'read'>): Promise<StoreOperation[]> {
  const range = { from: MARK, to: MARK };
  return [await formatRecord(store, 1), { kind: 'delete', table: 'meta', range }];
}

async function formatRecord(
  store: Pick<NamedStore, 'read'>,
  version: 1 | 2,
): Promise<StoreOperation> {
  const [record] = await store.read('meta', { from: 'format', to: 'format' });
  if (record === undefined) throw new DiskError('EIO', 'the format record is missing');
  return { kind: 'put', table: 'meta', key: 'format', value: markFormat(record.value, version) };
}

function putMark(mark: LogMark): StoreOperation {
  return { kind: 'put', table: 'meta', key: MARK, value: encodeMark(mark) };
}

/**
 * What is to be passed on, with its newest journal record last and only if the store has none of that
 * number: an owner that has gone on from the log has.
 */
function fenced(changes: Changes): StoreOperation[] {
  const operations = changes.operations();
  let newest: Extract<StoreOperation, { kind: 'put' }> | undefined;
  for (const each of operations) {
    if (each.kind !== 'put' || each.table !== 'journal') continue;
    if (newest === undefined || each.key > newest.key) newest = each;
  }
  if (newest === undefined) return operations;
  return [...operations.filter((each) => each !== newest), { ...newest, kind: 'add' }];
}

function missingLog(disk: string): DiskError {
  return new DiskError(
    'EIO',
    `disk "${disk}": the write-ahead log with the latest writes is missing from the origin private file system; ` +
      'export the remaining files, delete the disk and import them again',
  );
}
