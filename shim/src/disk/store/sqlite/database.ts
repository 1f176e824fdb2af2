/** A disk's tables in one SQLite file (docs/internals/disk-format.md). */
import { existsSync } from 'node:fs';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import { tables, type Key, type KeyRange, type StoreRecord, type Table } from '../store.ts';

/** The version of the file's layout, in `PRAGMA user_version`. The records have their own. */
const LAYOUT_VERSION = 1;

/** How long a statement waits for another connection's checkpoint or recovery, in milliseconds. */
const BUSY_TIMEOUT_MS = 5000;

/** SQLite's primary result codes that callers tell apart. */
export const resultCodes = { busy: 5, full: 13, cannotOpen: 14, constraint: 19 } as const;

/** The primary result code of an error of node:sqlite; undefined for other errors. */
export function resultCodeOf(error: unknown): number | undefined {
  // cast: any member of an error can be asked for.
  const { errcode } = error as { errcode?: unknown };
  return typeof errcode === 'number' ? errcode & 0xff : undefined;
}

/** Opens a connection. The module is loaded on first use, since some versions warn about it. */
export function connect(path: string, mode: 'rw' | 'rwc'): DatabaseSync {
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  return new DatabaseSync(`${pathToFileURL(path).href}?mode=${mode}`);
}

type Column = number | string | Uint8Array;

/** The second column of a key that has only one part. */
const NO_PART = '';

/**
 * Strings are BLOBs of UTF-16BE: SQLite then orders them as IndexedDB does, and keeps unpaired
 * surrogates. The leading zero is there because node:sqlite can bind an empty array as NULL.
 */
function columnOf(part: number | string): Column {
  return typeof part === 'number' ? part : Buffer.from(`\0${part}`, 'utf16le').swap16();
}

function partOf(column: Column): number | string {
  if (typeof column !== 'object') return column;
  return Buffer.from(column).swap16().toString('utf16le', 2);
}

function columnsOf(key: Key): [Column, Column] {
  return typeof key === 'object' ? [key[0], columnOf(key[1])] : [columnOf(key), NO_PART];
}

interface Row {
  readonly a: Column;
  readonly b: Column;
  readonly value: Uint8Array;
}

function keyOf({ a, b }: Row): Key {
  return b === NO_PART ? partOf(a) : [Number(a), partOf(b)];
}

const IN_RANGE = 'WHERE (a, b) >= (?, ?) AND (a, b) <= (?, ?)';

function boundsOf({ from, to }: KeyRange): Column[] {
  return [...columnsOf(from), ...columnsOf(to)];
}

/** A connection to a disk's file. Its methods throw the errors of node:sqlite. */
export class DiskDatabase {
  readonly #connection: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();

  private constructor(connection: DatabaseSync) {
    this.#connection = connection;
  }

  /** Opens the file for its owner, and creates it if necessary. */
  static own(path: string, owner: string): DiskDatabase {
    const database = new DiskDatabase(connect(path, 'rwc'));
    try {
      // Without fullfsync, macOS does not flush the drive's cache.
      database.run(`PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}; PRAGMA fullfsync = ON`);
      if (!database.#hasTables()) database.#createTables();
      // The log shrinks back after a large transaction.
      database.run('PRAGMA synchronous = NORMAL; PRAGMA journal_size_limit = 8388608');
      database.#prepare('UPDATE owner SET name = ?').run(owner);
      return database;
    } catch (error) {
      database.close();
      throw error;
    }
  }

  /** Opens the file in a read transaction. Returns undefined if there is no such disk. */
  static view(path: string): DiskDatabase | undefined {
    let database;
    try {
      // A read-only connection could not remove the write-ahead log when it closes.
      database = new DiskDatabase(connect(path, 'rw'));
    } catch (error) {
      if (resultCodeOf(error) === resultCodes.cannotOpen && !existsSync(path)) return undefined;
      throw error;
    }
    try {
      database.run(`PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}; BEGIN`);
      if (database.#hasTables()) return database;
    } catch (error) {
      database.close();
      throw error;
    }
    database.close();
    return undefined;
  }

  /** The name of the last owner. */
  owner(): string {
    return String(this.#prepare('SELECT name FROM owner').get()?.['name'] ?? '');
  }

  read(table: Table, range: KeyRange | undefined): StoreRecord[] {
    return this.#select('a, b, value', table, range).map((row) => ({
      key: keyOf(row),
      value: row.value,
    }));
  }

  keys(table: Table, range: KeyRange): Key[] {
    return this.#select('a, b', table, range).map(keyOf);
  }

  /** Fails with the code `constraint` if the key is taken. */
  add(table: Table, key: Key, value: Uint8Array): void {
    this.#prepare(`INSERT INTO ${table} VALUES (?, ?, coalesce(?, x''))`).run(
      ...columnsOf(key),
      value,
    );
  }

  put(table: Table, key: Key, value: Uint8Array): void {
    this.#prepare(
      `INSERT INTO ${table} VALUES (?, ?, coalesce(?, x'')) ON CONFLICT DO UPDATE SET value = excluded.value`,
    ).run(...columnsOf(key), value);
  }

  delete(table: Table, range: KeyRange): void {
    this.#prepare(`DELETE FROM ${table} ${IN_RANGE}`).run(...boundsOf(range));
  }

  /** Makes the changes of `change` in one transaction. */
  transact(change: () => void): void {
    this.#prepare('BEGIN IMMEDIATE').run();
    try {
      change();
      this.#prepare('COMMIT').run();
    } catch (error) {
      // After some errors, SQLite has rolled back already.
      if (this.#connection.isTransaction) this.run('ROLLBACK');
      throw error;
    }
  }

  run(sql: string): void {
    this.#connection.exec(sql);
  }

  close(): void {
    this.#connection.close();
  }

  #hasTables(): boolean {
    const version = Number(this.#prepare('PRAGMA user_version').get()?.['user_version']);
    if (version <= LAYOUT_VERSION) return version !== 0;
    throw new Error('a newer version of backtab has written it; update backtab');
  }

  #createTables(): void {
    this.run('PRAGMA auto_vacuum = INCREMENTAL; PRAGMA journal_mode = WAL');
    this.transact(() => {
      for (const table of tables) {
        this.run(
          `CREATE TABLE ${table} (a NOT NULL, b NOT NULL, value BLOB NOT NULL, PRIMARY KEY (a, b))`,
        );
      }
      this.run("CREATE TABLE owner (name TEXT NOT NULL); INSERT INTO owner VALUES ('')");
      this.run(`PRAGMA user_version = ${LAYOUT_VERSION}`);
    });
  }

  #select(columns: string, table: Table, range: KeyRange | undefined): Row[] {
    const rows = this.#prepare(
      `SELECT ${columns} FROM ${table} ${range === undefined ? '' : IN_RANGE} ORDER BY a, b`,
    ).all(...(range === undefined ? [] : boundsOf(range)));
    // cast: the columns are those of #createTables; the records have checksums of their own.
    return rows as unknown as Row[];
  }

  #prepare(sql: string): StatementSync {
    let statement = this.#statements.get(sql);
    if (statement === undefined)
      this.#statements.set(sql, (statement = this.#connection.prepare(sql)));
    return statement;
  }
}
