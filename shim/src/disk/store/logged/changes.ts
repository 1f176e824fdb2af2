import { compareKeys, isWithin, partsOf, RecordTable, type Part } from '../record-table.ts';
import type { Key, KeyRange, StoreOperation, StoreRecord, Table } from '../store.ts';

type Put = Extract<StoreOperation, { kind: 'put' }>;
type Delete = Extract<StoreOperation, { kind: 'delete' }>;

/**
 * The net effect of transactions that a store lacks: their deletions, and the last value of each key
 * that no later deletion covers.
 */
export class Changes {
  /** The number of log records that it stands for. */
  records = 0;
  readonly #tables = new Map<Table, TableChanges>();

  constructor(operations: Iterable<StoreOperation> = []) {
    this.add(operations);
  }

  get isEmpty(): boolean {
    return this.#tables.size === 0;
  }

  /** Adds transactions, and keeps their buffers. */
  add(operations: Iterable<StoreOperation>): void {
    for (const operation of operations) {
      let table = this.#tables.get(operation.table);
      if (table === undefined) this.#tables.set(operation.table, (table = new TableChanges()));
      if (operation.kind === 'delete') table.delete(operation);
      else table.put(operation.kind === 'put' ? operation : { ...operation, kind: 'put' });
    }
  }

  /** Adds the transaction of one record. */
  addRecord(operations: Iterable<StoreOperation>): void {
    this.add(operations);
    this.records++;
  }

  /** The net effect of these transactions and later ones. */
  followedBy(later: Changes): Changes {
    const all = new Changes([...this.operations(), ...later.operations()]);
    all.records = this.records + later.records;
    return all;
  }

  /** Operations with the same effect. */
  operations(): StoreOperation[] {
    return [...this.#tables.values()].flatMap((table) => [...table.deletes(), ...table.puts()]);
  }

  /** Applies the changes to the records that a store without them has in a range. */
  over(records: StoreRecord[], table: Table, range: KeyRange | undefined): StoreRecord[] {
    const changes = this.#tables.get(table);
    if (changes === undefined) return records;
    const kept = changes.unchanged(records, range);
    const puts = changes.puts(range).map(({ key, value }) => ({ key, value: value.slice() }));
    return puts.length === 0 ? kept : [...kept, ...puts].sort((a, b) => compareKeys(a.key, b.key));
  }

  /** The same for keys. */
  overKeys(keys: Key[], table: Table, range: KeyRange): Key[] {
    const changes = this.#tables.get(table);
    if (changes === undefined) return keys;
    const kept = changes.unchanged(
      keys.map((key) => ({ key })),
      range,
    );
    return [...kept, ...changes.puts(range)].map(({ key }) => key).sort(compareKeys);
  }
}

/** The changes to one table, indexed by the first part of their keys. */
class TableChanges {
  readonly #puts = new RecordTable<Put>();
  readonly #deletes = new Map<Part, Delete[]>();
  /** Deletions that span several first parts. */
  readonly #wideDeletes: Delete[] = [];

  put(operation: Put): void {
    this.#puts.set(operation);
  }

  delete(operation: Delete): void {
    const { range } = operation;
    this.#puts.delete(range);
    const [first] = partsOf(range.from);
    const isWide = first !== partsOf(range.to)[0];
    const deletes = isWide ? this.#wideDeletes : (this.#deletes.get(first) ?? []);
    // A file that is truncated again and again repeats its deletion.
    const last = deletes.at(-1)?.range;
    if (last && isWithin(last.from, range) && isWithin(last.to, range)) deletes.pop();
    deletes.push(operation);
    if (!isWide) this.#deletes.set(first, deletes);
  }

  deletes(): Delete[] {
    return [...this.#wideDeletes, ...[...this.#deletes.values()].flat()];
  }

  /** The puts in a range, or all of them. */
  puts(range?: KeyRange): Put[] {
    return this.#puts.unordered(range);
  }

  /** Those of a store's records in `range` that were neither replaced nor deleted. */
  unchanged<T extends { readonly key: Key }>(records: T[], range: KeyRange | undefined): T[] {
    const wide = this.#wideDeletes.filter((each) => !range || overlap(each.range, range));
    return records.filter(({ key }) => {
      const [first] = partsOf(key);
      const covers = (each: Delete): boolean => isWithin(key, each.range);
      if (this.#puts.get(key) !== undefined) return false;
      return this.#deletes.get(first)?.some(covers) !== true && !wide.some(covers);
    });
  }
}

function overlap(a: KeyRange, b: KeyRange): boolean {
  return compareKeys(a.from, b.to) <= 0 && compareKeys(b.from, a.to) <= 0;
}
