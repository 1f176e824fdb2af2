import {
  CommitError,
  checkAdds,
  tables,
  type Borrow,
  type Key,
  type KeyRange,
  type Store,
  type StoreOperation,
  type StoreRecord,
  type Table,
} from './store.ts';
import { DiskError } from '../error.ts';
import { free } from '../free.ts';
import { RecordTable } from './record-table.ts';

/** Smaller values are left to the garbage collector. */
const LEAST_FREED_BYTES = 4096;

interface KeptRecord extends StoreRecord {
  /** The value, if nothing else refers to it. */
  readonly own?: Uint8Array<ArrayBuffer>;
}

/** An operation whose value, if it has one, belongs to the medium that applies it. */
type CopiedOperation = StoreOperation & Pick<KeptRecord, 'own'>;

/**
 * What a memory store keeps: it outlives the store, as a device outlives a mount. Transactions are
 * applied whole and at once.
 */
export class MemoryMedium {
  readonly #tables = new Map(tables.map((name) => [name, new RecordTable<KeptRecord>()]));
  /** A store has it open. */
  owned = false;

  /** All records of the range in key order. */
  read(table: Table, range: KeyRange | undefined): StoreRecord[] {
    return this.#table(table)
      .ordered(range)
      .map(({ key, value }) => ({ key, value: value.slice() }));
  }

  /** The keys of the range, in order. */
  keys(table: Table, range: KeyRange | undefined): Key[] {
    return this.#table(table)
      .ordered(range)
      .map(({ key }) => key);
  }

  /** See {@link Store.borrow}. */
  borrow(table: Table, key: Key, from: number, to: number): Uint8Array | null {
    return this.#table(table).get(key)?.value.subarray(from, to) ?? null;
  }

  /**
   * Applies all operations, or none of them. Keeps the operations' buffers, and frees those of
   * {@link copyForMedium} when they are replaced or deleted.
   *
   * @throws CommitError when the key of an `add` is taken.
   */
  apply(operations: readonly CopiedOperation[]): void {
    checkAdds(operations);
    const last = operations.at(-1);
    if (last?.kind === 'add' && this.#table(last.table).get(last.key) !== undefined) {
      throw new CommitError('conflict', `the key ${String(last.key)} of "${last.table}" is taken`);
    }
    for (const operation of operations) {
      const table = this.#table(operation.table);
      const gone =
        operation.kind === 'delete' ? table.delete(operation.range) : [table.get(operation.key)];
      if (operation.kind !== 'delete') table.set(operation);
      for (const record of gone) if (record?.own !== undefined) free(record.own);
    }
  }

  #table(name: Table): RecordTable<KeptRecord> {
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

/** A copy of the operations, to be applied once by one {@link MemoryMedium} and then forgotten. */
export function copyForMedium(operations: readonly StoreOperation[]): CopiedOperation[] {
  return operations.map((operation) => {
    if (operation.kind === 'delete') return operation;
    const value = new Uint8Array(operation.value);
    return { ...operation, value, ...(value.length >= LEAST_FREED_BYTES && { own: value }) };
  });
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

  keys(table: Table, range: KeyRange): Promise<Key[]> {
    if (!this.#open) return Promise.reject(new Error('the store is closed'));
    return Promise.resolve(this.#medium.keys(table, range));
  }

  readonly borrow: Borrow | undefined = (table, key, from, to) =>
    this.#open ? this.#medium.borrow(table, key, from, to) : undefined;

  commit(operations: readonly StoreOperation[]): Promise<void> {
    if (!this.#open) return Promise.reject(new CommitError('failed', 'the store is closed'));
    try {
      this.#medium.apply(copyForMedium(operations));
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
