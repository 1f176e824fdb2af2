/**
 * The worker that measures IndexedDB alone, as the cheapest way to do what the disk does: one store,
 * numbers as keys, nothing else.
 */

import { answerWith } from '../support/worker.ts';

/** What to measure, and in which database. */
export type BareRequest = { readonly database: string } & (
  | {
      /** Durable commits of one record, one after the other, for a time: microseconds of each. */
      readonly measure: 'commits';
      readonly size: number;
      readonly milliseconds: number;
    }
  | {
      /** Milliseconds to write so many bytes, durable at the end, in records of one size. */
      readonly measure: 'write';
      /**
       * Of all transactions but the last. Chromium does not flush large records of a `relaxed` one,
       * not even with a later `strict` one.
       */
      readonly durability: IDBTransactionDurability;
      readonly recordSize: number;
      readonly bytes: number;
    }
  | {
      /** Milliseconds to read them all back. */
      readonly measure: 'read';
      readonly recordSize: number;
      readonly bytes: number;
    }
);

/** Bytes per transaction, and per read of large records: enough for full speed, little enough for memory. */
const batchSize = 4 << 20;

/** Bytes per read of small records. Chromium delivers larger results more slowly. */
const smallReadSize = 256 << 10;

function open(name: string): Promise<IDBDatabase> {
  const opening = indexedDB.open(name);
  opening.onupgradeneeded = () => opening.result.createObjectStore('records');
  return new Promise((resolve, reject) => {
    opening.onsuccess = () => resolve(opening.result);
    opening.onerror = () => reject(opening.error ?? new Error('the database does not open'));
  });
}

/** Puts records under consecutive keys in one transaction; resolves when it is complete. */
function put(
  database: IDBDatabase,
  firstKey: number,
  values: readonly Uint8Array[],
  durability: IDBTransactionDurability,
): Promise<undefined> {
  const transaction = database.transaction('records', 'readwrite', { durability });
  const store = transaction.objectStore('records');
  for (const [i, value] of values.entries()) store.put(value, firstKey + i);
  transaction.commit();
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve(undefined);
    transaction.onabort = () => reject(transaction.error ?? new Error('aborted'));
  });
}

/** Bytes that the browser cannot make smaller by compressing them. */
function randomBytes(size: number): Uint8Array {
  const bytes = new Uint8Array(size);
  for (let at = 0; at < size; at += 65536) {
    crypto.getRandomValues(bytes.subarray(at, Math.min(size, at + 65536)));
  }
  return bytes;
}

async function commits(
  database: IDBDatabase,
  size: number,
  milliseconds: number,
): Promise<number[]> {
  const value = randomBytes(size);
  const latencies: number[] = [];
  const start = performance.now();
  for (let before = start; before - start < milliseconds;) {
    await put(database, latencies.length, [value], 'strict');
    const after = performance.now();
    latencies.push((after - before) * 1000);
    before = after;
  }
  return latencies;
}

async function write(
  database: IDBDatabase,
  recordSize: number,
  bytes: number,
  durability: IDBTransactionDurability,
): Promise<number> {
  const perBatch = batchSize / recordSize;
  const data = randomBytes(1 << 20);
  const start = performance.now();
  const writes: Promise<undefined>[] = [];
  for (let key = 0; key < bytes / recordSize; key += perBatch) {
    const values = Array.from({ length: perBatch }, (_, i) => {
      const from = (i * recordSize) % data.length;
      return data.slice(from, from + recordSize);
    });
    const isLast = key + perBatch >= bytes / recordSize;
    writes.push(put(database, key, values, isLast ? 'strict' : durability));
  }
  await Promise.all(writes);
  return performance.now() - start;
}

async function read(database: IDBDatabase, recordSize: number, bytes: number): Promise<number> {
  const perBatch = (recordSize < 64 << 10 ? smallReadSize : batchSize) / recordSize;
  const start = performance.now();
  const store = database.transaction('records').objectStore('records');
  const reads: Promise<number>[] = [];
  for (let key = 0; key < bytes / recordSize; key += perBatch) {
    const reading = store.getAll(IDBKeyRange.bound(key, key + perBatch - 1));
    reads.push(
      new Promise((resolve, reject) => {
        reading.onsuccess = () => {
          // cast: the store holds what write() has put there.
          const values = reading.result as Uint8Array[];
          resolve(values.reduce((sum, value) => sum + value.length, 0));
        };
        reading.onerror = () => reject(reading.error ?? new Error('no records'));
      }),
    );
  }
  const total = (await Promise.all(reads)).reduce((sum, size) => sum + size, 0);
  if (total !== bytes) throw new Error(`read ${total} bytes of ${bytes}`);
  return performance.now() - start;
}

async function measure(request: BareRequest): Promise<number[]> {
  const database = await open(request.database);
  switch (request.measure) {
    case 'commits':
      return commits(database, request.size, request.milliseconds);
    case 'write':
      return [await write(database, request.recordSize, request.bytes, request.durability)];
    case 'read':
      return [await read(database, request.recordSize, request.bytes)];
  }
}

answerWith(measure);
