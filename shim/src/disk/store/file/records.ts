import type { Key, KeyRange, StoreRecord, Table } from '../store.ts';

/** A record, with its table. */
export interface TableRecord extends StoreRecord {
  readonly table: Table;
}

/** The tables in an open file of either version. */
export interface Records {
  /** As a store's `damage`. */
  readonly damage?: string | undefined;
  read(table: Table, range: KeyRange | undefined): StoreRecord[];
  keys(table: Table, range: KeyRange): Key[];
  /** As a store's `borrow`, but it throws if it fails. */
  borrow?(table: Table, key: Key, from: number, to: number): Uint8Array | null;
  /**
   * Each record that exists at the first step, unless it is changed before it is reached. A value is valid
   * until the next step or read.
   */
  unchanged(): Iterator<TableRecord, undefined>;
  close(): void;
}
