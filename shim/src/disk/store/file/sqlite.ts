/** Reads version 1 of a disk's file, an SQLite database (docs/internals/disk-file.md). */
import { existsSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { pathToFileURL } from 'node:url';
import { tables, type Key, type KeyRange, type StoreRecord, type Table } from '../store.ts';
import { newerVersion } from './format.ts';
import type { Records, TableRecord } from './records.ts';

/** How long a statement waits for another connection's checkpoint or recovery, in milliseconds. */
const BUSY_TIMEOUT_MS = 5000;

/** SQLite's primary result codes that callers tell apart. */
export const resultCodes = { other: 1, busy: 5, cannotOpen: 14 } as const;

/** The files that SQLite keeps beside a database. */
export function sqliteCompanionsOf(path: string): string[] {
  return [`${path}-wal`, `${path}-shm`];
}

/** The primary result code of an error of node:sqlite; undefined for other errors. */
export function resultCodeOf(error: unknown): number | undefined {
  // cast: any member of an error can be asked for.
  const { errcode, code, message } = error as Record<string, unknown>;
  if (typeof errcode === 'number') return errcode & 0xff;
  if (code !== 'ERR_SQLITE_ERROR') return undefined;
  // Deno reports only SQLite's message.
  if (String(message).startsWith('database is locked')) return resultCodes.busy;
  return String(message).startsWith('unable to open') ? resultCodes.cannotOpen : resultCodes.other;
}

/** Opens a connection. The module is loaded on first use, since some versions warn about it. */
export function connect(path: string, parameters: string): DatabaseSync {
  const { DatabaseSync } = process.getBuiltinModule('node:sqlite');
  return new DatabaseSync(`${pathToFileURL(path).href}?${parameters}`);
}

type Column = number | string | Uint8Array;

/** The second column of a key that has only one part. */
const NO_PART = '';

/** Strings are BLOBs of UTF-16BE behind a leading zero. */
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

/** A read-only transaction, which never moves commits out of SQLite's log or deletes that log. */
export class SqliteRecords implements Records {
  /** The last owner's name. */
  readonly owner: string;
  readonly #connection: DatabaseSync;

  private constructor(connection: DatabaseSync) {
    this.#connection = connection;
    this.owner = String(connection.prepare('SELECT name FROM owner').get()?.['name'] ?? '');
  }

  /** Returns undefined if the disk's creation was interrupted. */
  static open(path: string): SqliteRecords | undefined {
    // Without a log there is no owner, and SQLite need not create any file.
    if (!existsSync(`${path}-wal`)) return SqliteRecords.#begin(path, 'immutable=1', 'NORMAL');
    try {
      return SqliteRecords.#begin(path, 'mode=ro', 'NORMAL');
    } catch (error) {
      const code = resultCodeOf(error);
      if (code === undefined || code === resultCodes.busy) throw error;
      // The log's shared index cannot be created, as on a full device. This keeps it in memory.
      const vfs = process.platform === 'win32' ? 'win32-none' : 'unix-none';
      return SqliteRecords.#begin(path, `mode=ro&vfs=${vfs}`, 'EXCLUSIVE');
    }
  }

  static #begin(path: string, parameters: string, locking: string): SqliteRecords | undefined {
    const connection = connect(path, parameters);
    let records;
    try {
      connection.exec(`PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}; PRAGMA locking_mode = ${locking}`);
      connection.exec('BEGIN');
      const version = Number(connection.prepare('PRAGMA user_version').get()?.['user_version']);
      if (version > 1) throw newerVersion();
      if (version === 1) records = new SqliteRecords(connection);
      else if (connection.prepare('SELECT 1 FROM sqlite_schema').get() !== undefined) {
        throw new Error('it is a database of another program; move it away');
      }
      return records;
    } finally {
      if (records === undefined) connection.close();
    }
  }

  read(table: Table, range: KeyRange | undefined): StoreRecord[] {
    const rows = [...this.#select('a, b, value', table, range)];
    return rows.map((row) => ({ key: keyOf(row), value: row.value }));
  }

  keys(table: Table, range: KeyRange): Key[] {
    return [...this.#select('a, b', table, range)].map(keyOf);
  }

  *unchanged(): Iterator<TableRecord, undefined> {
    for (const table of tables) {
      for (const row of this.#select('a, b, value', table, undefined)) {
        yield { table, key: keyOf(row), value: row.value };
      }
    }
  }

  close(): void {
    this.#connection.close();
  }

  *#select(columns: string, table: Table, range: KeyRange | undefined): Generator<Row> {
    const condition = range === undefined ? '' : 'WHERE (a, b) >= (?, ?) AND (a, b) <= (?, ?)';
    const bounds = range === undefined ? [] : [...columnsOf(range.from), ...columnsOf(range.to)];
    const query = `SELECT ${columns} FROM ${table} ${condition} ORDER BY a, b`;
    // cast: the tables have these columns; the records have checksums of their own.
    yield* this.#connection.prepare(query).iterate(...bounds) as Iterable<unknown> as Iterable<Row>;
  }
}
