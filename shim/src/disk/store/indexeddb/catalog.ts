/**
 * Lists the databases of an origin, also after Firefox was killed while it created one.
 *
 * That leaves an empty file, and `databases()` then fails for the whole origin until the database is
 * opened by its name. In Firefox, a catalog therefore gets each name before its database is created.
 */
import { MACHINE_DATABASE } from '../../../host/machine-secret.ts';
import { isFirefox } from '../firefox.ts';
import { request } from './records.ts';

const CATALOG = 'backtab/1/catalog';
const NAMES = 'names';

/** Runs one transaction. Resolves to undefined if it fails, or if the browser needs no catalog. */
async function inCatalog<T>(
  factory: IDBFactory,
  use: (names: IDBObjectStore) => Promise<T>,
): Promise<T | undefined> {
  if (!isFirefox()) return undefined;
  try {
    const opening = factory.open(CATALOG, 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore(NAMES);
    const database = await request(opening);
    const transaction = database.transaction(NAMES, 'readwrite', { durability: 'strict' });
    database.close();
    const ended = new Promise(
      (resolve) => (transaction.oncomplete = transaction.onabort = resolve),
    );
    const result = await use(transaction.objectStore(NAMES));
    transaction.commit();
    await ended;
    return result;
  } catch {
    // Disks must still open in a full origin.
    return undefined;
  }
}

/** Records a database that is about to be opened, and may have to be created. */
export async function addToCatalog(factory: IDBFactory, name: string): Promise<void> {
  await inCatalog(factory, async (names) => {
    if ((await request(names.count(name))) === 0) names.put(name, name);
  });
}

/** Forgets a database that has been deleted. */
export async function removeFromCatalog(factory: IDBFactory, name: string): Promise<void> {
  await inCatalog(factory, (names) => request(names.delete(name)));
}

/** The names of all databases of this origin. */
export async function databaseNames(): Promise<string[]> {
  const databases = await indexedDB.databases().catch(async () => {
    const known = await inCatalog(indexedDB, (names) => request<unknown[]>(names.getAll()));
    for (const name of [MACHINE_DATABASE, ...(known ?? [])]) await repair(String(name));
    return await indexedDB.databases();
  });
  // A database whose creation was called off has the version 0.
  return databases.flatMap(({ name, version }) => (version === 0 ? [] : (name ?? [])));
}

/** Makes the browser complete the file of a database, without creating or changing the database. */
async function repair(name: string): Promise<void> {
  const opening = indexedDB.open(name);
  opening.onupgradeneeded = () => opening.transaction?.abort();
  (await request(opening).catch(() => undefined))?.close();
}
