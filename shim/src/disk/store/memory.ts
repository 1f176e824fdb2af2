import {
  CommitError,
  checkAdds,
  tables,
  type Key,
  type KeyRange,
  type Store,
  type StoreOperation,
  type StoreRecord,
  type Table,
} from './store.ts';
import { DiskError } from '../error.ts';
import { RecordTable } from './record-table.ts';

/**
 * What a memory store keeps: it outlives the store, as a device outlives a mount. Transactions are
 * applied whole and at once.
 */
export class MemoryMedium {
  readonly #tables = new Map(tables.map((name) => [name, new RecordTable<StoreRecord>()]));
  /** A store has it open. */
  owned = false;

  /** All records of the range in key order. */
  read(table: Table, range: KeyRange | undefined): StoreRecord[] {
    return this.#table(table)
      .ordered(range)
      .map(({ key, value }) => ({ key, value: value.slice() }));
  }

  /**
   * Applies all operations, or none of them. Keeps the operations' buffers.
   *
   * @throws CommitError when the key of an `add` is taken.
   */
  apply(operations: readonly StoreOperation[]): void {
    checkAdds(operations);
    const last = operations.at(-1);
    if (last?.kind === 'add' && this.#table(last.table).get(last.key) !== undefined) {
      throw new CommitError('conflict', `the key ${String(last.key)} of "${last.table}" is taken`);
    }
    for (const operation of operations) {
      const table = this.#table(operation.table);
      if (operation.kind === 'delete') table.delete(operation.range);
      else table.set(operation);
    }
  }

  #table(name: Table): RecordTable<StoreRecord> {
    const table = this.#tables.get(name);
    if (table === undefined) throw new Error(`no table "${name}"`);
    return table;
  }
}

/** A copy of the operations that shares no buffer with them. */
export function copyOperations(operations: readonly StoreOperation[]): StoreOperation[] {
  return operations.map((operation) =>
    operation.kind === 'delete' ? operation : { ...operation, value: operation.value.slice() },
  );
}

/**
 * A store in memory, for disks that need not last and for tests. A commit is complete one microtask
 * after it was asked for.
 */
export class MemoryStore implements Store {
  readonly name: string;
  onlost: ((error: DiskError) => void) | undefined;
  readonly #medium: MemoryMedium;
  #open = false;

  /**
   * @param medium - where the records are; a fresh one unless given.
   * @param name - the disk's name, for messages.
   */
  constructor(medium: MemoryMedium = new MemoryMedium(), name = 'memory') {
    this.#medium = medium;
    this.name = name;
  }

  open(): Promise<void> {
    if (this.#medium.owned) {
      return Promise.reject(new DiskError('EBUSY', `disk "${this.name}" is in use`));
    }
    this.#medium.owned = true;
    this.#open = true;
    return Promise.resolve();
  }

  read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    if (!this.#open) return Promise.reject(new Error('the store is closed'));
    return Promise.resolve(this.#medium.read(table, range));
  }

  async keys(table: Table, range: KeyRange): Promise<Key[]> {
    return (await this.read(table, range)).map(({ key }) => key);
  }

  commit(operations: readonly StoreOperation[]): Promise<void> {
    if (!this.#open) return Promise.reject(new CommitError('failed', 'the store is closed'));
    try {
      this.#medium.apply(copyOperations(operations));
      return Promise.resolve();
    } catch (error) {
      return Promise.reject(error instanceof Error ? error : new Error(String(error)));
    }
  }

  close(): Promise<void> {
    if (this.#open) this.#medium.owned = false;
    this.#open = false;
    return Promise.resolve();
  }
}
