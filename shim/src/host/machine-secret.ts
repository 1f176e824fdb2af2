/** The database that holds it, and the store and the key in that. */
export const MACHINE_DATABASE = 'backtab/1/machine';
const STORE = 'machine';
const KEY = 'secret';

/**
 * What this browser profile and origin know and nobody else: the same after the browser was started
 * again. Undefined where the browser keeps nothing.
 */
export function machineSecret(): Promise<string | undefined> {
  return new Promise<string | undefined>((resolve) => {
    const opening = indexedDB.open(MACHINE_DATABASE, 1);
    // One context only makes the database, and whoever opens it waits for that.
    opening.onupgradeneeded = () => {
      opening.result.createObjectStore(STORE).add(crypto.randomUUID().replaceAll('-', ''), KEY);
    };
    opening.onerror = () => resolve(undefined);
    opening.onsuccess = () => {
      const database = opening.result;
      const request = database.transaction(STORE).objectStore(STORE).get(KEY);
      request.onerror = () => resolve(undefined);
      request.onsuccess = () => {
        const value: unknown = request.result;
        resolve(typeof value === 'string' ? value : undefined);
      };
      database.close();
    };
  }).catch(() => undefined);
}
