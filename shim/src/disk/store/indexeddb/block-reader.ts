import type { Key, KeyRange, StoreOperation, StoreRecord } from '../store.ts';
import { noteDeletion } from './blobs.ts';
import { LookupCache } from './lookup-cache.ts';
import { findRecords, loadRecord, loadRecords, pairsOf, readKeys, type Source } from './records.ts';

/** Reads the `blocks` table for its owner, in order with the owner's commits. */
export class BlockReader {
  readonly #begin: () => IDBTransaction;
  readonly #oncollected: () => void;
  #cache = new LookupCache();
  readonly #reads = new Set<Promise<unknown>>();
  /** The table in the newest transaction that reads it, unless a commit has begun since. */
  #shared: IDBObjectStore | undefined;
  /** Commits in flight. The cache lacks them, so reads go to IndexedDB, where they wait their turn. */
  #commits = 0;

  /**
   * @param begin - Begins a transaction that reads the table.
   * @param oncollected - Called when the Blobs of a large removal have been collected.
   */
  constructor(begin: () => IDBTransaction, oncollected: () => void) {
    this.#begin = begin;
    this.#oncollected = oncollected;
  }

  read(range?: KeyRange): Promise<StoreRecord[]> {
    return this.#track(range?.part === undefined ? this.#readWhole(range) : this.#readPart(range));
  }

  keys(range: KeyRange): Promise<Key[]> {
    return this.#track(this.#list(range));
  }

  /**
   * Runs a commit of these operations on the table. It ends after the reads that began before it: IndexedDB
   * orders transactions, but a Blob is read after its transaction.
   */
  async commit(
    operations: readonly StoreOperation<unknown>[],
    transact: () => Promise<void>,
  ): Promise<void> {
    const earlierReads = [...this.#reads];
    this.#shared = undefined;
    this.#commits++;
    try {
      await transact();
      const unfinished = earlierReads.filter((each) => this.#reads.has(each));
      if (unfinished.length !== 0) {
        await Promise.allSettled(unfinished);
        // Their callers must use the results first, or they would take them for outdated, again and again.
        // oxlint-disable-next-line no-restricted-globals -- IndexedDB's events come in real time too.
        await new Promise((resolve) => setTimeout(resolve));
      }
      for (const operation of operations) this.#cache.apply(operation);
    } finally {
      this.#commits--;
    }
    for (const operation of operations) {
      if (operation.kind !== 'delete') continue;
      void noteDeletion(pairsOf(operation.range)?.length === Infinity)?.then(this.#oncollected);
    }
  }

  /** Drops what belongs to a connection that has ended. */
  reset(): void {
    this.#shared = undefined;
    this.#cache.clear();
    // Reads in flight still fill the old one.
    this.#cache = new LookupCache();
  }

  async #readWhole(range?: KeyRange): Promise<StoreRecord[]> {
    return loadRecords(await findRecords(this.#source, range));
  }

  async #readPart(range: KeyRange): Promise<StoreRecord[]> {
    const cache = this.#cache;
    const value = this.#commits === 0 ? cache.blob(range) : undefined;
    if (value !== undefined) return [await loadRecord({ key: range.from, value }, range.part)];
    const [found] = await findRecords(this.#source, range);
    if (found?.value instanceof Blob) cache.addBlob(range, found.value);
    return found === undefined ? [] : [await loadRecord(found, range.part)];
  }

  async #list(range: KeyRange): Promise<Key[]> {
    const cache = this.#cache;
    const kept = this.#commits === 0 ? cache.keys(range) : undefined;
    if (kept !== undefined) return kept;
    const keys = await readKeys(this.#source, range);
    cache.addKeys(range, keys);
    return keys;
  }

  #track<T>(reading: Promise<T>): Promise<T> {
    const ended = (): boolean => this.#reads.delete(reading);
    this.#reads.add(reading);
    reading.then(ended, ended);
    return reading;
  }

  /** A read joins the last one's transaction if that still takes requests, which saves Chromium time. */
  readonly #source: Source = (ask) => {
    try {
      if (this.#shared !== undefined) return ask(this.#shared);
    } catch {
      // The transaction is inactive. Any other error comes again.
    }
    const transaction = this.#begin();
    // A request that fails must not abort the others.
    transaction.onerror = (event) => event.preventDefault();
    this.#shared = transaction.objectStore('blocks');
    return ask(this.#shared);
  };
}
