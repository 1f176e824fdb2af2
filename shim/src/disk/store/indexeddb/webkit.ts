/**
 * WebKit never closes the connection of a worker that ends while a transaction commits. Any other
 * transaction of that connection can then block the database, and the database cannot be deleted.
 */
import { Turns } from '../../../turns.ts';
import { DiskError } from '../../error.ts';

/** How long a deletion waits for other connections. A reader in another tab closes its own sooner. */
export const DELETION_PATIENCE_MS = 10_000;

/** Whether this is Safari's engine. A Chromium that gives itself that name is not. */
export function isWebKit(): boolean {
  if (typeof navigator === 'undefined' || 'userAgentData' in navigator) return false;
  return navigator.userAgent.includes('AppleWebKit/') && !navigator.userAgent.includes('Chrome/');
}

/** Keeps a connection to one transaction at a time. */
export class TransactionQueue {
  readonly #turns = new Turns();
  #ended: Promise<unknown> | undefined;

  /** Calls `work` when all earlier work and its transactions have ended. */
  run<T>(work: () => Promise<T>): Promise<T> {
    return this.#turns.take(async () => {
      await this.#ended;
      return work();
    });
  }

  /** Notes a transaction of the running work. A read has its result before its transaction ends. */
  track(transaction: IDBTransaction): void {
    this.#ended = new Promise((resolve) => {
      transaction.addEventListener('complete', resolve);
      transaction.addEventListener('abort', resolve);
    });
  }
}

/** Waits for a disk's deletion, but fails with EBUSY if a leaked connection blocks it. It cannot be cancelled. */
export function unlessBlocked(deletion: Promise<void>, name: string): Promise<void> {
  const { promise, reject } = Promise.withResolvers<never>();
  const message = `disk "${name}" cannot be deleted, because WebKit keeps it open for a node that was killed; restart the browser, and delete it again`;
  // oxlint-disable-next-line no-restricted-globals -- IndexedDB's events come in real time too.
  const timer = setTimeout(() => reject(new DiskError('EBUSY', message)), DELETION_PATIENCE_MS);
  // oxlint-disable-next-line no-restricted-globals -- The same timer.
  return Promise.race([deletion, promise]).finally(() => clearTimeout(timer));
}
