/**
 * WebKit never closes the connection of a worker that ends while a transaction commits. Any other
 * transaction of that connection can then block the database, and the database cannot be deleted.
 */
import { tables } from '../store.ts';
import { request } from './records.ts';

/** Whether this is Safari's engine. Chromium has its name too. */
export function isWebKit(): boolean {
  const agent = typeof navigator === 'undefined' ? '' : navigator.userAgent;
  return agent.includes('AppleWebKit/') && !agent.includes('Chrome/');
}

/** Keeps a connection to one transaction at a time. */
export class TransactionQueue {
  #tail: Promise<unknown> = Promise.resolve();
  #ended: Promise<unknown> | undefined;

  /** Calls `work` when all earlier work and its transactions have ended. */
  run<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#tail.then(work);
    const ended = (): unknown => this.#ended;
    this.#tail = result.then(ended, ended);
    return result;
  }

  /** Notes a transaction of the running work. A read has its result before its transaction ends. */
  track(transaction: IDBTransaction): void {
    this.#ended = endOf(transaction);
  }
}

/** Removes all records of a disk, which takes the place of deleting its database. */
export async function clearDatabase(database: IDBDatabase): Promise<void> {
  const transaction = database.transaction([...tables], 'readwrite', { durability: 'strict' });
  for (const table of tables) transaction.objectStore(table).clear();
  if ((await endOf(transaction)).type === 'abort') throw transaction.error ?? new Error('aborted');
}

/** Whether a disk's database has no records, or is gone. One that cannot be read is not cleared. */
export async function isCleared(name: string): Promise<boolean> {
  const opening = indexedDB.open(name);
  let isGone = false;
  opening.onupgradeneeded = () => {
    isGone = true;
    opening.transaction?.abort();
  };
  try {
    const database = await request(opening);
    try {
      const transaction = database.transaction([...tables], 'readonly');
      const firsts = tables.map((table) => request(transaction.objectStore(table).openKeyCursor()));
      return (await Promise.all(firsts)).every((first) => first === null);
    } finally {
      database.close();
    }
  } catch {
    return isGone;
  }
}

function endOf(transaction: IDBTransaction): Promise<Event> {
  return new Promise((resolve) => {
    transaction.addEventListener('complete', resolve);
    transaction.addEventListener('abort', resolve);
  });
}
