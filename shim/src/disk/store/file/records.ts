import type { Key, KeyRange, StoreRecord, Table } from '../store.ts';

/** A record, with its table. */
export interface TableRecord extends StoreRecord {
  readonly table: Table;
}

/** The tables in an open file of either version. */
export interface Records {
  read(table: Table, range: KeyRange | undefined): StoreRecord[];
  keys(table: Table, range: KeyRange): Key[];
  /** Each record that exists at the first step, unless it is changed before it is reached. */
  unchanged(): Iterator<TableRecord, undefined>;
  close(): void;
}
