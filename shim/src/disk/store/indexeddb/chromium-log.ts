import { request } from './records.ts';

const SCRATCH = 'backtab/1/new-log';

/**
 * Makes Chromium begin a new log for the databases of this origin; elsewhere it does nothing.
 *
 * Chromium keeps them in LevelDB. Its process may be killed while it appends a record to the log; the
 * next one appends behind the torn record, and the one after that takes the log for damaged and
 * deletes all databases of the origin. To delete a database makes LevelDB write out what the log
 * holds and begin another, which takes some milliseconds.
 */
export async function beginNewLog(factory: IDBFactory): Promise<void> {
  if (!('userAgentData' in navigator)) return;
  try {
    (await request(factory.open(SCRATCH))).close();
    await request(factory.deleteDatabase(SCRATCH));
  } catch {
    // On a full disk, for one. The log is most likely whole, and the databases can be used.
  }
}

/**
 * Asks twice more. LevelDB forgets a request that it merges with another write, and a page cannot see
 * whether it did. Beside a busy database, about one request in sixteen is lost.
 */
export async function insistOnNewLog(factory: IDBFactory): Promise<void> {
  await beginNewLog(factory);
  await beginNewLog(factory);
}
