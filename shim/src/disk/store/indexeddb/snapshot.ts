import { DiskError } from '../../error.ts';
import { nameInOrigin } from '../names.ts';
import { diskNames } from './store.ts';
import { findRecords, isLoaded, loadRecords, readKeys, request, type Source } from './records.ts';
import {
  CommitError,
  tables,
  type Key,
  type KeyRange,
  type Snapshot,
  type StoreRecord,
  type Table,
} from '../store.ts';

/** A snapshot in IndexedDB: all reads are one transaction, which the node's commits wait for. */
export class IndexedDbSnapshot implements Snapshot {
  readonly name: string;
  onlost: undefined;
  #database: IDBDatabase | undefined;
  #transaction: IDBTransaction | undefined;

  /** @param name - the disk's full name */
  constructor(name: string) {
    this.name = name;
  }

  /** @throws DiskError ENOENT when there is no such disk; none is made. */
  async open(): Promise<void> {
    // To open a database that does not exist is to make it. That can be called off, but browsers show
    // it for a while then, so it is left to disks that go at this very moment.
    if (!(await diskNames()).includes(this.name)) throw this.#missing();
    const opening = indexedDB.open(nameInOrigin(this.name));
    opening.onupgradeneeded = () => opening.transaction?.abort();
    try {
      this.#database = await request(opening);
    } catch (error) {
      if (error instanceof DOMException && error.name === 'AbortError') {
        throw this.#missing();
      }
      throw new DiskError(
        'EIO',
        `disk "${this.name}": its database cannot be opened (${String(error)})`,
        { cause: error },
      );
    }
    // Whoever wants to delete the disk need not wait for those who look at it.
    this.#database.onversionchange = () => this.#database?.close();
  }

  async read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    const source = this.#source(table);
    const found = await findRecords(source, range);
    if (found.every(isLoaded)) return found;
    // Only requests keep the transaction open, and the caller's next read has to follow one.
    const progress = { isDone: false };
    const end = (): boolean => (progress.isDone = true);
    const loading = loadRecords(found, range?.part);
    loading.then(end, end);
    while (!progress.isDone) await source((each) => request(each.getKey(-1)));
    return loading;
  }

  keys(table: Table, range: KeyRange): Promise<Key[]> {
    return readKeys(this.#source(table), range);
  }

  commit(): Promise<void> {
    return Promise.reject(new CommitError('failed', 'a snapshot is read-only'));
  }

  close(): Promise<void> {
    this.#database?.close();
    return Promise.resolve();
  }

  #missing(): DiskError {
    return new DiskError('ENOENT', `there is no disk "${this.name}"`);
  }

  #source(table: Table): Source {
    if (this.#database === undefined) throw new CommitError('failed', 'the store is closed');
    this.#transaction ??= this.#database.transaction([...tables], 'readonly');
    const source = this.#transaction.objectStore(table);
    return (ask) => ask(source);
  }
}
