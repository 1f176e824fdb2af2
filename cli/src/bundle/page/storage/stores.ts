/** Reports the databases, caches, files and buckets that a page or a worker creates, opens and deletes. */
import { OWN_PREFIX, type Kind, type Message, type Use } from './notes.ts';
import { wrap, type Call, type Realm } from './wrap.ts';

/** What Cache Storage and Chromium's storage buckets have in common. */
export type Collection = Pick<CacheStorage, 'delete' | 'keys'>;

type Report = (kind: Kind, name: unknown, use: Use) => void;

/** The storage buckets, in a browser that has them. */
export function bucketsOf({ navigator }: Realm): Collection | undefined {
  // cast: the DOM's types lack them.
  return (navigator as { storageBuckets?: Collection }).storageBuckets;
}

/** Reports them on the channel. What is inside a bucket goes with that. */
export function noteStores(realm: Realm, channel: BroadcastChannel, resets: EventTarget): void {
  const reported = new Set<string>();
  const report: Report = (kind, given, use) => {
    const name = String(given);
    if (name.startsWith(OWN_PREFIX) || (use === 'opened' && reported.has(kind + name))) return;
    reported.add(kind + name);
    channel.postMessage([kind, name, use] satisfies Message);
  };
  noteDatabases(realm, report, resets);
  noteCollection('cache', realm.caches, report);
  noteCollection('bucket', bucketsOf(realm), report);
  if ('FileSystemDirectoryHandle' in realm) noteFiles(realm, report);
}

function noteDatabases(
  { IDBFactory, indexedDB }: Realm,
  report: Report,
  resets: EventTarget,
): void {
  const { prototype } = IDBFactory;
  let isReset = false;
  resets.addEventListener('reset', () => (isReset = true));
  wrap(prototype, 'open', (call: Call<IDBOpenDBRequest>, factory, [name]) => {
    const request = call();
    if (factory !== indexedDB) return request;
    report('database', name, 'opened');
    request.addEventListener('upgradeneeded', ({ oldVersion }) => {
      if (oldVersion === 0) report('database', name, 'created');
    });
    // A connection in another tab would block Reset. Its announcement can arrive before or after this event.
    const yieldToReset = ({ newVersion }: IDBVersionChangeEvent): void => {
      if (newVersion !== null) return;
      if (isReset) request.result.close();
      else resets.addEventListener('reset', () => request.result.close());
    };
    request.addEventListener('success', () =>
      request.result.addEventListener('versionchange', yieldToReset),
    );
    return request;
  });
  wrap(prototype, 'deleteDatabase', (call, factory, [name]) => {
    if (factory === indexedDB) report('database', name, 'deleted');
    return call();
  });
  // An application that deletes all its databases does not mean its server's disks.
  wrap(prototype, 'databases', async (call: Call<Promise<IDBDatabaseInfo[]>>) =>
    (await call()).filter(({ name = '' }) => !name.startsWith(OWN_PREFIX)),
  );
}

function noteCollection(kind: Kind, collection: Collection | undefined, report: Report): void {
  if (collection === undefined) return;
  const prototype = Reflect.getPrototypeOf(collection) ?? {};
  wrap(prototype, 'open', async (call: Call<Promise<unknown>>, receiver, [name]) => {
    // Browsers answer in this order. Waiting for the list would let the caller's next call overtake this one.
    const [listing, opening] = [collection.keys(), call()];
    const names = await listing.catch(() => undefined);
    const opened = await opening;
    if (receiver === collection)
      report(kind, name, names?.includes(String(name)) === false ? 'created' : 'opened');
    return opened;
  });
  wrap(prototype, 'delete', (call, receiver, [name]) => {
    if (receiver === collection) report(kind, name, 'deleted');
    return call();
  });
}

function noteFiles(realm: Realm, report: Report): void {
  /** A file that the visitor has picked has no path in the origin's file system. */
  const pathOf = (handle: FileSystemHandle): Promise<string[] | null> =>
    realm.navigator.storage
      .getDirectory()
      .then((root) => root.resolve(handle))
      .catch(() => null);
  const reportPath = (path: string[] | null | undefined, use: Use): void => {
    if (path) report('file', path.join('/'), use);
  };
  const directories = realm.FileSystemDirectoryHandle.prototype;
  for (const name of ['getFileHandle', 'getDirectoryHandle']) {
    wrap(directories, name, async (call: Call<Promise<FileSystemHandle>>, _parent, args) => {
      // Without its option `create`, the call finds only what exists.
      const options = args.splice(1);
      const found = await call().catch(() => undefined);
      args.push(...options);
      const handle = found ?? (await call());
      reportPath(await pathOf(handle), found ? 'opened' : 'created');
      return handle;
    });
  }
  wrap(directories, 'removeEntry', async (call: Call<Promise<void>>, parent, [name]) => {
    await call();
    reportPath((await pathOf(parent))?.concat(String(name)), 'deleted');
  });
  for (const { prototype } of [realm.FileSystemHandle, realm.FileSystemFileHandle]) {
    for (const name of ['move', 'remove']) {
      wrap(prototype, name, async (call: Call<Promise<void>>, handle) => {
        const before = await pathOf(handle);
        await call();
        reportPath(before, 'deleted');
        if (name === 'move') reportPath(await pathOf(handle), 'created');
      });
    }
  }
}
