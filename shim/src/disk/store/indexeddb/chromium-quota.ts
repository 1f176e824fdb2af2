import { beginNewLog } from './chromium-log.ts';

/** A key of `meta` that no transaction leaves behind. */
const SCRATCH_KEY = 'scratch';

/** How often the usage is measured while a compaction starts. */
const MEASUREMENTS = 20;

/**
 * Gets Chromium to see the space that only outdated files take; elsewhere it does nothing.
 *
 * LevelDB can keep the input of one compaction until the next one starts, which doubles the usage.
 * Chromium measures the usage only after a completed transaction, and then relies on any free space
 * for some seconds. So this starts a compaction, and has it measure before the output has grown.
 *
 * @returns false if Chromium still refuses the smallest write
 */
export async function reclaimQuota(factory: IDBFactory, database: IDBDatabase): Promise<boolean> {
  if (!('userAgentData' in navigator)) return true;
  // A transaction that only deletes is never refused.
  const measure = (): Promise<boolean> => touch(database, false).then(() => touch(database, true));
  if (await measure()) return true;
  await beginNewLog(factory);
  for (let count = 0; count < MEASUREMENTS; count++) if (await measure()) return true;
  return false;
}

/** Runs a transaction without effect. Resolves to false if it exceeds the quota. */
async function touch(database: IDBDatabase, writes: boolean): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const end = (): void => resolve(true);
  // Closing the database by force can leave the transaction without an event.
  database.addEventListener('close', end);
  try {
    const transaction = database.transaction('meta', 'readwrite', { durability: 'relaxed' });
    transaction.oncomplete = end;
    transaction.onabort = () => resolve(transaction.error?.name !== 'QuotaExceededError');
    const meta = transaction.objectStore('meta');
    if (writes) meta.put(0, SCRATCH_KEY);
    meta.delete(SCRATCH_KEY);
    transaction.commit();
    return await promise;
  } catch {
    // The next commit reports the lost connection.
    return true;
  } finally {
    database.removeEventListener('close', end);
  }
}
