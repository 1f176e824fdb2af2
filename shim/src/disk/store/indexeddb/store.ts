import { markBlobs } from '../../commit/format.ts';
import { DiskError } from '../../error.ts';
import { isFirefox } from '../firefox.ts';
import { diskOf, nameInOrigin } from '../names.ts';
import type { Invariants } from '../../../invariant.ts';
import { Ownership, type OwnershipOptions } from '../ownership.ts';
import {
  collect,
  discardWritten,
  isDeletionDue,
  mayHoldSpace,
  noteDeletion,
  storesBlobs,
} from './blobs.ts';
import { BlockReader } from './block-reader.ts';
import { addToCatalog, databaseNames, removeFromCatalog } from './catalog.ts';
import { beginNewLog, insistOnNewLog } from './chromium-log.ts';
import { reclaimQuota } from './chromium-quota.ts';
import {
  findRecords,
  keyRange,
  loadRecords,
  readKeys,
  request,
  validKey,
  type Source,
} from './records.ts';
import { isWebKit, TransactionQueue, unlessBlocked } from './webkit.ts';
import {
  CommitError,
  checkAdds,
  tables,
  type Durability,
  type Key,
  type KeyRange,
  type NamedStore,
  type StoreOperation,
  type StoreRecord,
  type Table,
} from '../store.ts';

/** The version of the database's layout (its object stores); the records have their own. */
const DATABASE_VERSION = 1;

/**
 * Chromium stores a value from about this size on as a file of its own, and flushes that file only if
 * the transaction that writes it is strict. A later strict transaction would make the reference to the
 * file durable, but not its contents.
 */
export const FILE_THRESHOLD = 63 << 10;

/** What {@link IndexedDbStore} needs besides a name. */
export interface IndexedDbStoreOptions extends OwnershipOptions {
  /** The disk's full name. */
  readonly name: string;
  /** The browser's, unless given. */
  readonly indexedDB?: IDBFactory | undefined;
}

/** How a commit that finds no space is repeated while Chromium may still delete files. */
const REPEAT_PAUSE_MS = 500;
const MOST_ATTEMPTS = 16;

/** When the usage is measured after a collection. */
const measurementsMs = [200, 1000, 4000];

/** An operation as IndexedDB gets it. */
type Operation = StoreOperation<Uint8Array | Blob>;

/** A transaction in flight. */
interface Flight {
  /** Undefined until its transaction has ended. */
  isStored?: boolean;
  /** Resolves when the attempt ends, to its error if it has one. */
  readonly outcome: PromiseWithResolvers<CommitError | undefined>;
  /** Resolves when the commit behind it no longer needs this thread. */
  successor?: Promise<void>;
}

/** The full names of all disks of this origin, in alphabetical order. */
export async function diskNames(): Promise<string[]> {
  return (await databaseNames()).flatMap((name) => diskOf(name) ?? []).sort();
}

/**
 * A store in IndexedDB: one database per disk, one object store per table. Chromium gets
 * extents as Blobs, and other keys and values stay as they are. The disk is owned from `open` to `close`.
 */
export class IndexedDbStore implements NamedStore {
  readonly name: string;
  onlost: ((error: DiskError) => void) | undefined;
  invariants?: Invariants;
  /** Handing large values to the browser takes as long as storing them, so the two should overlap. */
  readonly canOverlap = !isWebKit();
  readonly #queue = isWebKit() ? new TransactionQueue() : undefined;
  readonly #indexedDB: IDBFactory;
  readonly #ownership: Ownership;
  #database: IDBDatabase | undefined;
  /** The repeated requests for a new log. They would lengthen every start, so only `close` awaits them. */
  #newLog: Promise<void> | undefined;
  readonly #blocks = new BlockReader(
    () => this.#begin(['blocks'], 'readonly'),
    () => this.#measureUsage(),
  );
  /** Whether the format record is known to say that the disk has Blobs. */
  #isMarked = false;
  #newest: Flight | undefined;
  /** The newest commit in flight, which may take two transactions. */
  #committing: { readonly done: Promise<void>; readonly mayRepeat: boolean } | undefined;
  /** What makes each commit under way fail. */
  readonly #commits = new Set<(error: Error) => void>();

  constructor(options: IndexedDbStoreOptions) {
    this.name = options.name;
    this.#indexedDB = options.indexedDB ?? indexedDB;
    this.#ownership = new Ownership(this.name, options, () =>
      this.#lose('another owner has stolen its lock'),
    );
  }

  async open(signal?: AbortSignal): Promise<void> {
    await this.#ownership.take(signal);
    try {
      await beginNewLog(this.#indexedDB);
      await addToCatalog(this.#indexedDB, nameInOrigin(this.name));
      const database = await this.#openDatabase();
      database.onversionchange = () => this.#lose('it is being deleted or used by a newer backtab');
      database.onclose = () => {
        this.#lose('the browser has closed its database');
        // Chromium leaves transactions that were being committed then without any event.
        for (const fail of this.#commits) fail(new Error('the browser has closed its database'));
      };
      this.#database = database;
      this.#newLog = insistOnNewLog(this.#indexedDB);
    } catch (error) {
      await this.close();
      throw new DiskError(
        'EIO',
        `disk "${this.name}": its database cannot be opened (${String(error)})`,
        { cause: error },
      );
    }
  }

  read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    return this.#inTurn(() => this.#read(table, range));
  }

  keys(table: Table, range: KeyRange): Promise<Key[]> {
    return this.#inTurn(() =>
      table === 'blocks' ? this.#blocks.keys(range) : readKeys(this.#source(table), range),
    );
  }

  async commit(operations: readonly StoreOperation[], durability: Durability): Promise<void> {
    checkAdds(operations);
    const earlier = this.#committing;
    const mayRepeat = earlier?.mayRepeat === true || mayHoldSpace();
    const isDeferred = mayRepeat || this.#queue !== undefined;
    const prepared = operations.map((operation) => prepare(operation, isDeferred));
    const done = this.#inTurn(() =>
      mayRepeat
        ? this.#commitOrRepeat(prepared, durability, earlier?.done)
        : this.#attempt(prepared, durability),
    );
    const committing = { done, mayRepeat };
    this.#committing = committing;
    try {
      await done;
    } finally {
      for (const blob of blobsOf(prepared)) discardWritten(blob);
      if (this.#committing === committing) this.#committing = undefined;
    }
  }

  reclaim(): Promise<boolean> {
    return reclaimQuota(this.#indexedDB, this.#connection());
  }

  delete(): Promise<void> {
    return isWebKit() ? unlessBlocked(this.#delete(), this.name) : this.#delete();
  }

  async close(): Promise<void> {
    // Such a commit may not have its transaction yet.
    if (this.#committing?.mayRepeat === true) await this.#committing.done.catch(() => undefined);
    if (this.#queue !== undefined) await this.#queue.run(() => Promise.resolve());
    this.#disconnect();
    if (this.#newLog !== undefined) await this.#newLog;
    this.#ownership.release();
  }

  /** The disk stays owned while its deletion is blocked, so that others are refused and do not wait. */
  async #delete(): Promise<void> {
    this.#disconnect();
    void noteDeletion(true);
    try {
      await request(this.#indexedDB.deleteDatabase(nameInOrigin(this.name)));
      await removeFromCatalog(this.#indexedDB, nameInOrigin(this.name));
    } finally {
      await this.close();
    }
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#queue === undefined ? work() : this.#queue.run(work);
  }

  async #read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    if (table === 'blocks') return this.#blocks.read(range);
    return loadRecords(await findRecords(this.#source(table), range));
  }

  /**
   * Repeats a commit that finds no space, once the files of deleted records have been freed. Such commits
   * do not overlap, so that none passes one that is repeated.
   */
  async #commitOrRepeat(
    operations: readonly Operation[],
    durability: Durability,
    earlier: Promise<void> | undefined,
  ): Promise<void> {
    if (earlier !== undefined) await earlier;
    for (let attempt = 1; ; attempt++) {
      // The last attempt has to begin after the deletion.
      const isLast = attempt > 1 && (!isDeletionDue() || attempt === MOST_ATTEMPTS);
      if (attempt > 1) await this.reclaim();
      try {
        await this.#attempt(operations, durability);
        return;
      } catch (error) {
        if (!(error instanceof CommitError) || error.reason !== 'full' || isLast) throw error;
      }
      if (attempt === 1) await collect();
      // oxlint-disable-next-line no-restricted-globals -- Chromium deletes files in real time.
      else await new Promise((resolve) => setTimeout(resolve, REPEAT_PAUSE_MS));
    }
  }

  async #attempt(operations: readonly Operation[], durability: Durability): Promise<void> {
    const earlier = this.#newest;
    const flight: Flight = { outcome: Promise.withResolvers() };
    this.#newest = flight;
    let failure: CommitError | undefined;
    try {
      const transact = (): Promise<void> => this.#transact(operations, durability, flight, earlier);
      const ofBlocks = operations.filter(({ table }) => table === 'blocks');
      await (ofBlocks.length === 0 ? transact() : this.#blocks.commit(ofBlocks, transact));
      // The caller goes on to block this thread with its next commit, so the one behind has to be
      // under way first.
      if (flight.successor !== undefined) await flight.successor;
    } catch (error) {
      flight.isStored = false;
      failure = (await earlier?.outcome.promise) ?? (await this.#commitError(operations, error));
      if (failure.reason === 'full' && !isWebKit()) this.#endCleanup();
    }
    if (earlier !== undefined) await earlier.outcome.promise;
    if (this.#newest === flight) this.#newest = undefined;
    flight.outcome.resolve(failure);
    if (failure !== undefined) throw failure;
  }

  /** Runs a commit's transaction, and fails with the browser's error. */
  async #transact(
    operations: readonly Operation[],
    durability: Durability,
    flight: Flight,
    earlier: Flight | undefined,
  ): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    const names = new Set(operations.map(({ table }) => table));
    const marks = !this.#isMarked && blobsOf(operations).length !== 0;
    if (marks) names.add('meta');
    const hasFiles = operations.some((each) => sizeOf(each) >= FILE_THRESHOLD);
    const transaction = this.#begin([...names], 'readwrite', {
      durability: hasFiles ? 'strict' : durability,
    });
    const commit =
      !marks && mayCommitEarly(operations) ? () => transaction.commit() : () => undefined;
    let failedRequest: DOMException | null = null;
    // Only `complete` says that the transaction is there to stay, not any request's success.
    transaction.oncomplete = () => {
      flight.isStored = true;
      this.#isMarked ||= marks;
      resolve(undefined);
    };
    transaction.onabort = () => reject(failedRequest ?? transaction.error ?? new Error('aborted'));
    // A failed request says more than the abort that follows from it.
    transaction.onerror = ({ target }) => {
      if (target instanceof IDBRequest) failedRequest ??= target.error;
    };
    try {
      this.invariants?.assert(
        earlier !== undefined || this.#commits.size === 0,
        'a transaction depends on the one in flight before it',
      );
      if (earlier !== undefined) {
        const decided = commitBehind(transaction, earlier, commit);
        earlier.successor = Promise.race([decided, promise]).catch(() => undefined);
      }
      issue(transaction, operations);
      if (marks) markFormat(transaction.objectStore('meta'));
    } catch (error) {
      transaction.abort();
      promise.catch(() => undefined);
      throw error;
    }
    if (earlier === undefined) commit();
    this.#commits.add(reject);
    try {
      await promise;
    } finally {
      this.#commits.delete(reject);
    }
  }

  #openDatabase(): Promise<IDBDatabase> {
    const opening = this.#indexedDB.open(nameInOrigin(this.name), DATABASE_VERSION);
    opening.onupgradeneeded = () => {
      for (const table of tables) opening.result.createObjectStore(table);
    };
    return request(opening);
  }

  #connection(): IDBDatabase {
    if (this.#database === undefined) throw new CommitError('failed', 'the store is closed');
    return this.#database;
  }

  #begin(
    names: Table[],
    mode: IDBTransactionMode,
    options?: IDBTransactionOptions,
  ): IDBTransaction {
    const transaction = this.#connection().transaction(names, mode, options);
    this.#queue?.track(transaction);
    return transaction;
  }

  /** Chromium's SQLite returns the space of collected Blobs only with a transaction after it has heard of that. */
  #measureUsage(): void {
    const measure = (): void => {
      if (this.#database !== undefined) this.reclaim().catch(() => undefined);
    };
    // oxlint-disable-next-line no-restricted-globals -- Chromium's processes run in real time.
    for (const delayMs of measurementsMs) setTimeout(measure, delayMs);
  }

  #source(table: Table): Source {
    return (ask) => ask(this.#begin([table], 'readonly').objectStore(table));
  }

  /** Closing lets other users of the database go on. Transactions in flight still complete. */
  #disconnect(): void {
    this.#database?.close();
    this.#database = undefined;
    this.#blocks.reset();
    this.#isMarked = false;
  }

  #lose(why: string): void {
    this.#disconnect();
    this.onlost?.(new DiskError('EIO', `disk "${this.name}" is lost: ${why}`));
  }

  async #commitError(operations: readonly Operation[], error: unknown): Promise<CommitError> {
    const name = error instanceof DOMException || error instanceof Error ? error.name : '';
    if (name === 'QuotaExceededError') {
      return new CommitError('full', 'the origin is out of space', { cause: error });
    }
    const taken = name === 'ConstraintError' || (await this.#isTaken(operations));
    const reason = taken ? 'conflict' : 'failed';
    return new CommitError(reason, String(error), { cause: error });
  }

  /**
   * After a transaction without space, Firefox lets the connection's next one do nothing but delete:
   * that is an empty one here, so that the next commit may write again.
   */
  #endCleanup(): void {
    try {
      this.#database?.transaction('meta', 'readwrite').commit();
    } catch {
      // The connection is lost, which the next commit reports.
    }
  }

  /** Firefox reports a taken key as an AbortError like any other, so look whether one is. */
  async #isTaken(operations: readonly Operation[]): Promise<boolean> {
    try {
      for (const operation of operations) {
        if (operation.kind !== 'add') continue;
        const { table, key } = operation;
        if ((await this.#read(table, { from: key, to: key })).length !== 0) return true;
      }
    } catch {
      // The database is gone, which is another failure.
    }
    return false;
  }
}

/**
 * Commits a transaction once an earlier one is stored, and aborts it if that has failed. A request
 * keeps it open until then. Resolves when it is decided.
 */
async function commitBehind(
  transaction: IDBTransaction,
  earlier: Flight,
  commit: () => void,
): Promise<void> {
  const store = transaction.objectStore(transaction.objectStoreNames[0] ?? '');
  do await request(store.getKey(-1));
  while (earlier.isStored === undefined);
  if (earlier.isStored) commit();
  else transaction.abort();
}

/**
 * Whether a transaction may be committed before its requests have answered, which saves a round trip.
 * Firefox then leaves out a request that fails, and stores the rest. Only a large transaction has
 * requests that write to a file themselves, and so can run out of space one by one. WebKit
 * never ends a transaction that a worker has committed early, if the worker ends before it starts.
 */
function mayCommitEarly(operations: readonly Operation[]): boolean {
  if (!isFirefox()) return !isWebKit();
  // The size of a truncation is unknown.
  if (operations.some(({ kind, table }) => kind === 'delete' && table === 'blocks')) return false;
  return operations.reduce((sum, each) => sum + sizeOf(each), 0) < FILE_THRESHOLD;
}

/**
 * Turns an extent into a Blob. Chromium compresses only arrays, so an extent of zeros stays one: a
 * database's new log file would otherwise take twenty times the quota.
 *
 * @param copies - whether the result must survive changes to the caller's buffers
 */
function prepare(operation: StoreOperation, copies: boolean): Operation {
  if (operation.kind === 'delete') return operation;
  const { table, value } = operation;
  const isZeros = operation.kind === 'put' && operation.isZeros === true;
  if (table === 'blocks' && value.length >= FILE_THRESHOLD && !isZeros && storesBlobs()) {
    // cast: no value is in a SharedArrayBuffer.
    return { ...operation, value: new Blob([value as Uint8Array<ArrayBuffer>]) };
  }
  return copies ? { ...operation, value: value.slice() } : operation;
}

function blobsOf(operations: readonly Operation[]): Blob[] {
  return operations.flatMap((each) =>
    each.kind !== 'delete' && each.value instanceof Blob ? each.value : [],
  );
}

function sizeOf(operation: Operation): number {
  if (operation.kind === 'delete') return 0;
  return operation.value instanceof Blob ? operation.value.size : operation.value.length;
}

/** Raises the disk's version with its first Blob, which earlier releases would take for damage. */
function markFormat(meta: IDBObjectStore): void {
  const reading = meta.get('format');
  reading.onsuccess = () => {
    const record: unknown = reading.result;
    const marked = record instanceof Uint8Array ? markBlobs(record) : undefined;
    if (marked !== undefined) meta.put(marked, 'format');
  };
}

function issue(transaction: IDBTransaction, operations: readonly Operation[]): void {
  for (const operation of operations) {
    const store = transaction.objectStore(operation.table);
    switch (operation.kind) {
      case 'add':
        store.add(operation.value, validKey(operation.key));
        break;
      case 'put':
        store.put(operation.value, validKey(operation.key));
        break;
      case 'delete':
        store.delete(keyRange(operation.range));
        break;
    }
  }
}
