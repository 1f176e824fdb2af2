/** Keeps the list of the stores that the application has created, and deletes them for Reset. */
import { home } from '../bundle.ts';
import { deleteKeys, LIST_PREFIX, notesName, type Kind, type Message } from './notes.ts';
import { bucketsOf } from './stores.ts';

/** How long Reset waits for a page or a worker to let go of a store, and how often it tries, in milliseconds. */
const [PATIENCE_MS, RETRY_MS] = [10_000, 100];

const scope = new URL('node/', home).href;
const channel = new BroadcastChannel(notesName(scope));

/** Messages are stored in their order. */
let storing = Promise.resolve();

channel.onmessage = ({ data }: MessageEvent<Message>) => {
  if (data === 'reset') {
    deleteKeys(scope, sessionStorage);
    return;
  }
  const [kind, name, use] = data;
  const url = `/?${new URLSearchParams({ kind, name })}`;
  storing = storing
    .then(async () => {
      const list = await caches.open(channel.name);
      if (use === 'created') await list.put(url, new Response());
      else if (use === 'deleted') await list.delete(url);
      // Libraries have default names. A store that another bundle has created may now hold this one's data.
      for (const other of await caches.keys())
        if (other.startsWith(LIST_PREFIX) && other !== channel.name)
          await (await caches.open(other)).delete(url);
    })
    .catch(reportError);
};

/** Each resolves to `'in use'` if it has to give up. */
const removers: Record<Kind, (name: string) => Promise<unknown> | undefined> = {
  bucket: (name) => bucketsOf(globalThis)?.delete(name),
  cache: (name) => caches.delete(name),
  database: (name) =>
    new Promise((resolve, reject) => {
      const request = indexedDB.deleteDatabase(name);
      request.onsuccess = resolve;
      request.onerror = () => reject(new Error(request.error?.message));
      setTimeout(resolve, PATIENCE_MS, 'in use');
    }),
  file: removeFile,
};

async function removeFile(path: string): Promise<'in use' | undefined> {
  const parents = path.split('/');
  const name = parents.pop() ?? '';
  for (let waited = 0; waited < PATIENCE_MS; waited += RETRY_MS) {
    try {
      let directory = await navigator.storage.getDirectory();
      for (const parent of parents) directory = await directory.getDirectoryHandle(parent);
      await directory.removeEntry(name);
      return undefined;
    } catch (error) {
      const cause = error instanceof DOMException ? error.name : '';
      // It is gone, or it is a directory with files of another site.
      if (/^(NotFound|TypeMismatch|InvalidModification)Error$/.test(cause)) return undefined;
      if (cause !== 'NoModificationAllowedError') throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
  return 'in use';
}

/** Deletes what the application has created in the browser's storage. Call it when its page has gone. */
export async function deleteCreated(): Promise<void> {
  channel.postMessage('reset' satisfies Message);
  for (const storage of [localStorage, sessionStorage]) deleteKeys(scope, storage);
  await storing;
  if (!(await caches.has(channel.name).catch(() => false))) return;
  const list = await caches.open(channel.name);
  // A directory's files go before it.
  for (const { url } of (await list.keys()).toSorted((a, b) => b.url.length - a.url.length)) {
    // cast: the listener above has written them.
    const { kind, name } = Object.fromEntries(new URL(url).searchParams) as {
      kind: Kind;
      name: string;
    };
    if ((await removers[kind](name)) === 'in use')
      throw new Error(
        `Another tab uses the ${kind} "${name}"; close that tab, and press Reset again.`,
      );
    await list.delete(url);
  }
}
