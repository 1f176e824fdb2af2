import type { DiskError } from '../error.ts';
import { copyForMedium, MemoryMedium } from '../store/memory.ts';
import { compareKeys } from '../store/record-table.ts';
import {
  CommitError,
  tables,
  type Key,
  type KeyRange,
  type Store,
  type StoreOperation,
  type StoreRecord,
  type Table,
} from '../store/store.ts';
import { formatRange, freeze, Freezer, FrozenRecords, type FrozenDisk } from './format.ts';

/**
 * A store in memory that starts with the records of a frozen disk. It holds only what was changed, so any
 * number of them share the rest. Its changes survive `close`, and it can be opened again.
 */
export class CopyOnWriteStore implements Store {
  readonly name = 'memory';
  onlost: ((error: DiskError) => void) | undefined;
  readonly #disk: FrozenDisk;
  readonly #changes = new MemoryMedium();
  /** The numbers of the frozen records that were replaced or deleted. */
  readonly #hidden = new Set<number>();
  #base: FrozenRecords | undefined;
  /** A read waits for earlier commits, and a commit for earlier reads, which may take time in a page. */
  #lastCommit: Promise<unknown> = Promise.resolve();
  readonly #reads = new Set<Promise<unknown>>();

  constructor(disk: FrozenDisk) {
    this.#disk = disk;
  }

  async open(): Promise<void> {
    this.#base = await FrozenRecords.open(this.#disk);
  }

  read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    return this.#reading(async (base) => {
      const visible = this.#visible(base, table, range);
      const values = await base.values(visible);
      return visible
        .map((record, i): StoreRecord => ({ key: base.key(record), value: values[i] ?? noValue }))
        .concat(this.#changes.read(table, range))
        .sort((a, b) => compareKeys(a.key, b.key));
    });
  }

  keys(table: Table, range: KeyRange): Promise<Key[]> {
    return this.#reading((base) => this.#keys(base, table, range));
  }

  /**
   * As `freeze`, but it reads such a store one record at a time. Most of a database's files are zeros and
   * duplicates, and malloc would keep the memory for all of them.
   */
  static freeze(store: Store): Promise<FrozenDisk> {
    if (!(store instanceof CopyOnWriteStore) || !ArrayBuffer.isView(store.#disk))
      return freeze(store);
    return store.#reading((base) => {
      const freezer = new Freezer('borrowed');
      for (const table of tables) {
        for (const key of store.#keys(base, table, table === 'meta' ? formatRange : undefined))
          freezer.add(table, key, store.#borrow(base, table, key, 0, Infinity) ?? noValue);
      }
      return freezer.finish();
    });
  }

  borrow(table: Table, key: Key, from: number, to: number): Uint8Array | null | undefined {
    return this.#base && this.#borrow(this.#base, table, key, from, to);
  }

  commit(operations: readonly StoreOperation[]): Promise<void> {
    const base = this.#base;
    if (base === undefined) return Promise.reject(new CommitError('failed', 'the store is closed'));
    const copy = copyForMedium(operations);
    const earlier =
      this.#reads.size === 0
        ? this.#lastCommit
        : Promise.allSettled([this.#lastCommit, ...this.#reads]);
    const done = earlier.then(() => this.#apply(base, copy));
    this.#lastCommit = done.catch(() => undefined);
    return done;
  }

  async close(): Promise<void> {
    this.#base = undefined;
    await this.#lastCommit;
  }

  #reading<T>(read: (base: FrozenRecords) => T | Promise<T>): Promise<T> {
    const base = this.#base;
    if (base === undefined) return Promise.reject(new Error('the store is closed'));
    const result = this.#lastCommit.then(() => read(base));
    const forget = (): boolean => this.#reads.delete(result);
    this.#reads.add(result);
    result.then(forget, forget);
    return result;
  }

  #keys(base: FrozenRecords, table: Table, range: KeyRange | undefined): Key[] {
    return this.#visible(base, table, range)
      .map((record) => base.key(record))
      .concat(this.#changes.keys(table, range))
      .sort(compareKeys);
  }

  #borrow(
    base: FrozenRecords,
    table: Table,
    key: Key,
    from: number,
    to: number,
  ): Uint8Array | null | undefined {
    const changed = this.#changes.borrow(table, key, from, to);
    if (changed !== null) return changed;
    const [record] = this.#visible(base, table, { from: key, to: key });
    return record === undefined ? null : base.borrow(record, from, to);
  }

  #visible(base: FrozenRecords, table: Table, range: KeyRange | undefined): number[] {
    return base.find(table, range).filter((record) => !this.#hidden.has(record));
  }

  #apply(base: FrozenRecords, operations: readonly StoreOperation[]): void {
    const affected = operations.map((each) => {
      const range = each.kind === 'delete' ? each.range : { from: each.key, to: each.key };
      return this.#visible(base, each.table, range);
    });
    if (operations.at(-1)?.kind === 'add' && affected.at(-1)?.length !== 0) {
      throw new CommitError('conflict', 'the key of a new record is taken');
    }
    this.#changes.apply(operations);
    for (const record of affected.flat()) this.#hidden.add(record);
  }
}

const noValue = new Uint8Array(0);
