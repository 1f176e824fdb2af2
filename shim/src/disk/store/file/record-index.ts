import { RecordTable } from '../record-table.ts';
import { tables, type Key, type KeyRange, type Table } from '../store.ts';
import { EMPTY_INDEX_SIZE, indexedSize, type Change, type Entry } from './format.ts';

/** Where in a file the current value of each key is. */
export class RecordIndex {
  /** The number of entries. */
  count = 0;
  /** The total length of their values. */
  liveBytes = 0;
  /** The most bytes that they take as an index frame. */
  frameBytes = EMPTY_INDEX_SIZE;
  readonly #tables = new Map<Table, RecordTable<Entry>>();

  get(table: Table, key: Key): Entry | undefined {
    return this.#table(table).get(key);
  }

  /** The entries of a range, or of the whole table, in the order of their keys. */
  range(table: Table, range?: KeyRange): Entry[] {
    return this.#table(table).ordered(range);
  }

  /** All entries. Those of one file of the disk are next to each other. */
  all(): Entry[] {
    return tables.flatMap((table) => this.#table(table).unordered());
  }

  apply(change: Change): void {
    const table = this.#table(change.table);
    if ('range' in change) {
      for (const entry of table.delete(change.range)) this.#account(entry, -1);
      return;
    }
    const replaced = table.get(change.key);
    if (replaced !== undefined) this.#account(replaced, -1);
    table.set(change);
    this.#account(change, 1);
  }

  #account({ key, length }: Entry, sign: 1 | -1): void {
    this.count += sign;
    this.liveBytes += sign * length;
    this.frameBytes += sign * indexedSize(key);
  }

  #table(name: Table): RecordTable<Entry> {
    let table = this.#tables.get(name);
    if (table === undefined) this.#tables.set(name, (table = new RecordTable()));
    return table;
  }
}
