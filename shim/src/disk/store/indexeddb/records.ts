/** What the stores in IndexedDB share: keys and how records are read. */
import { DiskError } from '../../error.ts';
import type { ByteRange, Key, KeyRange, StoreRecord } from '../store.ts';
import { discard } from './blobs.ts';

/** Only workers have it. */
declare const FileReaderSync:
  | (new () => { readAsArrayBuffer(blob: Blob): ArrayBuffer })
  | undefined;

/** Calls `ask` with a table in an active transaction, before it returns. */
export type Source = <T>(ask: (table: IDBObjectStore) => T) => T;

/** A record as IndexedDB has it. */
export interface FoundRecord {
  readonly key: Key;
  readonly value: Uint8Array | Blob;
}

/**
 * All records of a range (or of the whole table), in key order. The reads are one chain of requests
 * that keeps their transaction open.
 *
 * @throws DiskError EIO for what no disk has written.
 */
export async function findRecords(source: Source, range?: KeyRange): Promise<FoundRecord[]> {
  const query = range === undefined ? undefined : keyRange(range);
  const run = runOf(range);
  const [table, getting] = source(
    (each) => [each, request<unknown[]>(each.getAll(query))] as const,
  );
  const [values, found] = await Promise.all([
    getting,
    run === undefined ? request(table.getAllKeys(query)) : undefined,
  ]);
  if (values.length === 0) return [];
  // A run without holes says what its keys are. Otherwise they are a second request, in the same
  // transaction: it stays open while a promise made of its request is being handled.
  const keys: readonly unknown[] =
    run?.length === values.length
      ? values.map((_, i) => run.keyAt(i))
      : (found ?? (await request(table.getAllKeys(query))));
  return values.map((value, i) => {
    const key = keys[i];
    if (!isKey(key) || !(value instanceof Uint8Array || value instanceof Blob)) {
      throw damaged(table.name);
    }
    return { key, value };
  });
}

/** Reads the Blobs among these records, and discards them. Fails as {@link loadRecord}. */
export async function loadRecords(
  records: FoundRecord[],
  part?: ByteRange,
): Promise<StoreRecord[]> {
  if (records.every(isLoaded)) return records;
  for (const { value } of records) if (value instanceof Blob) discard(value);
  return Promise.all(records.map((record) => loadRecord(record, part)));
}

/**
 * Reads a record's value if it is a Blob, or only a part of that.
 *
 * @throws DiskError EIO if the Blob's file is too short, and the browser's errors
 */
export async function loadRecord(
  { key, value }: FoundRecord,
  part?: ByteRange,
): Promise<StoreRecord> {
  if (!(value instanceof Blob)) return { key, value };
  const blob = part === undefined ? value : value.slice(part.from, part.to);
  if (blob !== value) discard(blob);
  const bytes = new Uint8Array(
    // A blocking read saves Chromium a fifth of the time. Whole extents are read ahead, and must not block.
    part !== undefined && typeof FileReaderSync === 'function'
      ? new FileReaderSync().readAsArrayBuffer(blob)
      : await blob.arrayBuffer(),
  );
  if (bytes.length !== blob.size) throw damaged('blocks');
  return part === undefined ? { key, value: bytes } : { key, value: bytes, isPart: true };
}

/** Whether a record needs no {@link loadRecord}. */
export function isLoaded(record: FoundRecord): record is StoreRecord {
  return record.value instanceof Uint8Array;
}

/** The keys of all records of a range, in order. */
export async function readKeys(source: Source, range: KeyRange): Promise<Key[]> {
  const query = keyRange(range);
  const [table, listing] = source((each) => [each, request(each.getAllKeys(query))] as const);
  const keys: unknown[] = await listing;
  if (!keys.every(isKey)) throw damaged(table.name);
  return keys;
}

export function keyRange({ from, to }: KeyRange): IDBKeyRange {
  return IDBKeyRange.bound(validKey(from), validKey(to));
}

/** The keys of a range without holes, if they are known. Listing them costs Chromium a quarter more time. */
function runOf(
  range?: KeyRange,
): { length: number; keyAt: (i: number) => Key | undefined } | undefined {
  const { from, to, likelyKeys } = range ?? {};
  if (likelyKeys !== undefined) return { length: likelyKeys.length, keyAt: (i) => likelyKeys[i] };
  if (typeof from === 'number' && typeof to === 'number') {
    return { length: to - from + 1, keyAt: (i) => from + i };
  }
  const pairs = range && pairsOf(range);
  if (pairs === undefined || pairs.length === Infinity) return undefined;
  return { length: pairs.length, keyAt: (i) => [pairs.ino, pairs.first + i] };
}

/** A range of keys that are pairs of numbers with the same first one. */
export function pairsOf({
  from,
  to,
}: KeyRange): { ino: number; first: number; length: number } | undefined {
  if (typeof from !== 'object' || typeof to !== 'object' || from[0] !== to[0]) return undefined;
  const [[ino, first], [, last]] = [from, to];
  if (typeof first !== 'number' || typeof last !== 'number') return undefined;
  return { ino, first, length: last - first + 1 };
}

export function validKey(key: Key): IDBValidKey {
  return typeof key === 'object' ? [...key] : key;
}

function damaged(table: string): DiskError {
  return new DiskError('EIO', `a record of "${table}" is damaged`);
}

function isKey(key: unknown): key is Key {
  if (Array.isArray(key)) {
    const pair: readonly unknown[] = key;
    const [first, second] = pair;
    return (
      pair.length === 2 &&
      typeof first === 'number' &&
      (typeof second === 'number' || typeof second === 'string')
    );
  }
  return typeof key === 'number' || typeof key === 'string';
}

export function request<T>(pending: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    pending.onsuccess = () => resolve(pending.result);
    pending.onerror = () => reject(pending.error ?? new Error('the request failed'));
  });
}
