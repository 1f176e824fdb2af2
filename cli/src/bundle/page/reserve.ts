/** Keeps the downloads from taking the part of the origin's quota that the disks need. */

/** The cache leaves this many bytes to the disks, or else half of the quota. */
const RESERVE = 64 << 20;

/** The name of a lock, and of a temporary storage bucket and its database. */
const NAME = 'backtab-bundle-reserve';

/** Chromium's `navigator.storageBuckets`. */
interface Buckets {
  open(name: string): Promise<{ readonly indexedDB: IDBFactory }>;
  delete(name: string): Promise<void>;
}

interface Write {
  readonly bytes: number;
  readonly write: () => Promise<void>;
}

const waiting: Write[] = [];
let turn: Promise<unknown> | undefined;

/** Calls `write` if the reserve is still free after it has stored this many bytes. It ignores a failure of that. */
export async function outsideReserve(bytes: number, write: Write['write']): Promise<void> {
  waiting.push({ bytes, write });
  // Other tabs and the service worker must not count on the same space.
  await (turn ??= navigator.locks.request(NAME, () => {
    turn = undefined;
    return writeWhatFits(waiting.splice(0));
  }));
}

/** A check takes longer than most writes, so they share one unless space is short. */
async function writeWhatFits(writes: readonly Write[]): Promise<void> {
  if (await fits(writes.reduce((sum, { bytes }) => sum + bytes, 0)))
    await Promise.allSettled(writes.map(({ write }) => write()));
  else if (writes.length > 1) for (const each of writes) await writeWhatFits([each]);
}

async function fits(bytes: number): Promise<boolean> {
  // Some builds of WebKit lack it.
  if (!('storage' in navigator)) return true;
  const { quota = Infinity, usage = 0 } = await navigator.storage
    .estimate()
    .catch((): StorageEstimate => ({}));
  // Half of the quota is left if as much is free as is used.
  const needed = bytes + Math.min(RESERVE, usage + bytes);
  if (needed > quota - usage) return false;
  if (!('userAgentData' in navigator && 'storageBuckets' in navigator)) return true;
  // cast: the library lacks this type.
  const buckets = navigator.storageBuckets as Buckets;
  try {
    // In the disks' bucket, a refusal would also abort their commits. A new one remembers no earlier answer either.
    const { indexedDB } = await buckets.open(NAME);
    return await chromiumGrants(indexedDB, needed).finally(() =>
      buckets.delete(NAME).catch(() => undefined),
    );
  } catch (error) {
    // Other failures say nothing about the space, so the estimate stands.
    return !(error instanceof DOMException && error.name === 'QuotaExceededError');
  }
}

/**
 * Chromium reports a made-up quota, but checks the sum of a transaction's writes against the real one. That includes
 * a write that fails because its key exists, which takes no space.
 */
async function chromiumGrants(factory: IDBFactory, bytes: number): Promise<boolean> {
  const database = await new Promise<IDBDatabase>((resolve, reject) => {
    const opening = factory.open(NAME);
    opening.onupgradeneeded = () => opening.result.createObjectStore(NAME);
    opening.onsuccess = () => resolve(opening.result);
    opening.onerror = () => reject(opening.error ?? new Error('the database cannot be opened'));
  });
  const transaction = database.transaction(NAME, 'readwrite', { durability: 'relaxed' });
  database.close();
  // The parts share their memory.
  const part = new Blob([new Uint8Array(1 << 18)]);
  const parts = Array.from({ length: Math.ceil(bytes / part.size) }, () => part);
  const store = transaction.objectStore(NAME);
  store.put(0, 0);
  store.add(new Blob(parts), 0).onerror = (event) => event.preventDefault();
  return await new Promise((resolve) => {
    transaction.oncomplete = () => resolve(true);
    transaction.onabort = () => resolve(false);
  });
}
