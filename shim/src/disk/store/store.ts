import type { Invariants } from '../../invariant.ts';
import type { DiskError } from '../error.ts';
import type { LogWriter } from './logged/log-place.ts';

/**
 * How long a commit must last before it counts as done: `strict` survives a power loss (the browser
 * has asked the device to flush), `relaxed` survives the end of the tab, worker or browser only.
 */
export type Durability = 'strict' | 'relaxed';

/**
 * The tables of a disk (docs/internals/disk-format.md):
 * - `meta`: the format record, under the key `'format'`;
 * - `journal`: redo records by sequence number;
 * - `inodes`: groups of inodes, with the data of small files, by index;
 * - `entries`: the names of directories by `[directory's inode number, part]`;
 * - `blocks`: blocks and extents of file data by `[inode number, index]`.
 */
export const tables = ['meta', 'journal', 'inodes', 'entries', 'blocks'] as const;

/** The name of a table. */
export type Table = (typeof tables)[number];

/**
 * A key: a string in `meta`, a number in `journal` and `inodes`, a pair in `entries` and `blocks`.
 * Keys order as IndexedDB orders them: numbers before strings before pairs, pairs item by item.
 */
export type Key = number | string | readonly [number, number | string];

/** The bytes `[from, to)` of a value. */
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

/** Keys from `from` to `to`, both included. */
export interface KeyRange {
  readonly from: Key;
  readonly to: Key;
  /**
   * For a read: the keys that the range probably has, in order. If it has that many records, a store may
   * return them with these keys unseen, so the caller must check that each value belongs to its key.
   */
  readonly likelyKeys?: readonly Key[];
  /**
   * For a read of one key in `blocks`: the bytes of its value that the caller needs. A store may return only
   * these, and then sets {@link StoreRecord.isPart}.
   */
  readonly part?: ByteRange;
}

/** One change of a transaction. Values are whole buffers, never subarrays of others. */
export type StoreOperation<Value = Uint8Array> =
  /**
   * Writes a new record; the whole transaction aborts if the key is taken. Allowed as the last
   * operation only: once `commit()` has been called on a transaction, Firefox lets it complete
   * although a request has failed, unless that was its last.
   */
  | { readonly kind: 'add'; readonly table: Table; readonly key: Key; readonly value: Value }
  /** Writes a record, replacing an earlier one. */
  | {
      readonly kind: 'put';
      readonly table: Table;
      readonly key: Key;
      readonly value: Value;
      /** A hint that the value holds only zeros and their checksums, and so compresses well. */
      readonly isZeros?: boolean;
    }
  /** Deletes every record in the range. */
  | { readonly kind: 'delete'; readonly table: Table; readonly range: KeyRange };

/** A record as read back. */
export interface StoreRecord {
  readonly key: Key;
  readonly value: Uint8Array;
  /** The value has only the bytes of {@link KeyRange.part}, or fewer if it ends earlier. */
  readonly isPart?: true;
}

/** See {@link Store.borrow}. */
export type Borrow = (
  table: Table,
  key: Key,
  from: number,
  to: number,
) => Uint8Array | null | undefined;

/** Why a commit failed. The whole transaction is absent from the store then. */
export class CommitError extends Error {
  override readonly name = 'CommitError';
  /**
   * `full`: no space, may succeed later; `conflict`: the key of an `add` was taken, which means that
   * another owner has mounted the disk; `failed`: anything else.
   */
  readonly reason: 'full' | 'conflict' | 'failed';

  /** For `full`: the cause and the remedy, unless it is the origin's quota. */
  readonly advice: string | undefined;

  constructor(
    reason: 'full' | 'conflict' | 'failed',
    message: string,
    options?: ErrorOptions & { readonly advice?: string },
  ) {
    super(message, options);
    this.reason = reason;
    this.advice = options?.advice;
  }
}

/**
 * Where a disk keeps its bytes: ordered tables with atomic transactions. It knows nothing of files.
 *
 * A store has one user at a time (a {@link Disk}), which owns it from `open` to `close`.
 */
export interface Store {
  /** The disk's name, for messages. */
  readonly name: string;

  /** What is wrong with a store that was opened for salvage, if anything. It then takes no commits. */
  readonly damage?: string | undefined;

  /**
   * Takes ownership and opens the store, creating it when it does not exist.
   *
   * @param signal - ends the wait for another owner
   * @throws DiskError EBUSY when another owner keeps it for longer than the store is willing to wait.
   */
  open(signal?: AbortSignal): Promise<void>;

  /**
   * All records of a range (or of the whole table), in key order, from one snapshot. No commit
   * completes between the snapshot and the result. The values are the caller's to keep and change.
   */
  read(table: Table, range?: KeyRange): Promise<StoreRecord[]>;

  /** The keys of all records of a range, in order, as {@link read} would find them. */
  keys(table: Table, range: KeyRange): Promise<Key[]>;

  /**
   * Reads bytes `[from, to)` of a value without waiting or allocating, in a store whose data is in memory
   * or in the operating system's cache. The result is read-only and valid until the next call of any store.
   *
   * @returns fewer bytes if the value ends earlier, null if there is no such record, and undefined if only
   * {@link read} can tell, which then also reports any failure
   */
  readonly borrow?: Borrow | undefined;

  /**
   * Applies all operations, in order, or none of them. The operations' values are copied before
   * `commit` returns, so the caller may go on changing its buffers. Resolves when the transaction
   * is complete with the durability asked for; a strict commit makes every earlier one durable too.
   *
   * @param useReserve - whether it may use the space that the store keeps for removals
   * @throws CommitError (as a rejection) when the transaction was aborted.
   */
  commit(
    operations: readonly StoreOperation[],
    durability: Durability,
    useReserve?: boolean,
  ): Promise<void>;

  /**
   * Whether `commit` may be called while one other commit is in flight. It is then applied after that
   * one, or fails with the same error. Otherwise the caller waits for each commit before the next.
   */
  readonly canOverlap?: boolean;

  /**
   * Called at most once, when the store is lost while open (deleted, taken by a newer version, or
   * its connection broken): no later call succeeds.
   */
  onlost: ((error: DiskError) => void) | undefined;

  /**
   * Ends the ownership. Commits under way complete.
   *
   * @param isAbrupt - whether to leave all tidying, such as compaction, to the next owner
   */
  close(isAbrupt?: boolean): Promise<void>;
}

/** A store that lasts, and so can be deleted. */
export interface NamedStore extends Store {
  /** Set by a store that wraps this one, which then needs no host for its assertions. */
  invariants?: Invariants;
  /** Removes the disk with all that is on it, and ends the ownership. */
  delete(): Promise<void>;
  /** Recovers space that outdated records take. Resolves to false if no commit can fit even so. */
  reclaim?(): Promise<boolean>;
}

/**
 * A disk's tables as they are at one instant: reads without owning the disk, also while a node writes
 * to it, and takes no changes. It ends by itself as soon as anything else than its reads is awaited.
 */
export type Snapshot = Store;

/** What a damaged disk shows: nothing, all that is left, or the state before the damage. */
export type SalvageMode = boolean | 'consistent';

/** How a disk's store is opened. */
export interface OpenOptions {
  /** Whether a store that has lost synced commits shows the rest, instead of failing with EIO. */
  readonly salvage?: SalvageMode | undefined;
}

/** Where an origin keeps its named disks. */
export interface DiskStorage {
  /** The full names of all disks, in alphabetical order. */
  names(): Promise<string[]>;
  /**
   * The store of a disk, not yet opened.
   *
   * @param owner - who opens it, for the message to whoever wants the disk meanwhile
   * @param options.log - whether what has to last goes to a log first, where that is quicker
   * @param options.writeLog - how a page writes to the log that an earlier owner has left
   */
  store(
    name: string,
    owner: string,
    options?: OpenOptions & { readonly log?: boolean; readonly writeLog?: LogWriter },
  ): NamedStore;
  /** A disk to look at; to open it fails with ENOENT where there is none. */
  snapshot(name: string, options?: OpenOptions): Snapshot;
}

/**
 * The share of a store's reserve that a commit has to leave. Removals that delete no data get only a
 * little, so that a loop of them cannot take the room of one that frees space.
 */
export function shareToLeave(operations: readonly StoreOperation[], useReserve: boolean): number {
  if (!useReserve) return 1;
  const frees = operations.some(
    ({ kind, table }) => kind === 'delete' && (table === 'blocks' || table === 'inodes'),
  );
  return frees ? 0 : 7 / 8;
}

/** Refuses an `add` that is not the last operation, see {@link StoreOperation}. */
export function checkAdds(operations: readonly StoreOperation[]): void {
  const add = operations.findIndex(({ kind }) => kind === 'add');
  if (add !== -1 && add !== operations.length - 1) {
    throw new RangeError('an add has to be the last operation of its transaction');
  }
}
