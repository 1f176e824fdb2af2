/** What the stores in IndexedDB share: keys and how records are read. */
import { DiskError } from '../../error.ts';
import type { Key, KeyRange, StoreRecord } from '../store.ts';

/**
 * All records of a range (or of the whole table), in key order. The reads are one chain of requests
 * that keeps their transaction open.
 *
 * @throws DiskError EIO for what no disk has written.
 */
export async function readRecords(
  source: IDBObjectStore,
  range?: KeyRange,
): Promise<StoreRecord[]> {
  const query = range === undefined ? undefined : keyRange(range);
  const run = runOf(range);
  const [values, found] = await Promise.all([
    request<unknown[]>(source.getAll(query)),
    run === undefined ? request(source.getAllKeys(query)) : undefined,
  ]);
  // A run without holes says what its keys are. Otherwise they are a second request, in the same
  // transaction: it stays open while a promise made of its request is being handled.
  const keys: readonly unknown[] =
    run?.length === values.length
      ? values.map((_, i) => run.keyAt(i))
      : (found ?? (await request(source.getAllKeys(query))));
  return values.map((value, i) => {
    const key = keys[i];
    if (!isKey(key) || !(value instanceof Uint8Array)) {
      throw damaged(source);
    }
    return { key, value };
  });
}

/** The keys of all records of a range, in order. */
export async function readKeys(source: IDBObjectStore, range: KeyRange): Promise<Key[]> {
  const keys: unknown[] = await request(source.getAllKeys(keyRange(range)));
  if (!keys.every(isKey)) throw damaged(source);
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
  if (typeof from !== 'object' || typeof to !== 'object' || from[0] !== to[0]) return undefined;
  const [[ino, first], [, end]] = [from, to];
  if (typeof first !== 'number' || typeof end !== 'number' || end === Infinity) return undefined;
  return { length: end - first + 1, keyAt: (i) => [ino, first + i] };
}

export function validKey(key: Key): IDBValidKey {
  return typeof key === 'object' ? [...key] : key;
}

function damaged(source: IDBObjectStore): DiskError {
  return new DiskError('EIO', `a record of "${source.name}" is damaged`);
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
