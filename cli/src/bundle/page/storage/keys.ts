/** Only a proxy sees an assignment such as `localStorage.a = 1`, so the application gets one for each storage. */
import { deleteKeys, isNoted, NOTE_PREFIX, noteOf, OWN_PREFIX } from './notes.ts';
import { wrap, type Call, type Realm } from './wrap.ts';

const [proxies, storages] = [new WeakMap<Storage, Storage>(), new WeakMap<object, Storage>()];

const unwrapped = <T>(value: T): Storage | T =>
  (typeof value === 'object' && value !== null ? storages.get(value) : undefined) ?? value;
const isOwn = (key: unknown): boolean => typeof key === 'string' && key.startsWith(OWN_PREFIX);

/** Deletes the application's keys in this tab's `sessionStorage`, which no other tab can reach. */
export function resetSession(scope: string): void {
  deleteKeys(scope, unwrapped(sessionStorage));
}

/** Notes the keys that a window creates in `localStorage` and `sessionStorage`, and hides the notes from it. */
export function noteKeys(realm: Realm, scope: string): void {
  const { prototype } = realm.Storage;
  // oxlint-disable-next-line typescript/unbound-method -- each call names its receiver
  const { getItem, setItem, removeItem, key: keyAt } = prototype;

  /** A loop over `key(index)` would otherwise take quadratic time. */
  let listed: { storage: Storage; keys: string[] } | undefined;
  const keysOf = (storage: Storage): string[] => {
    if (listed?.storage === storage) return listed.keys;
    const keys: string[] = [];
    for (let at = 0, key; (key = keyAt.call(storage, at)) !== null; at++)
      if (!isOwn(key)) keys.push(key);
    listed = { storage, keys };
    queueMicrotask(() => (listed = undefined));
    return keys;
  };

  const change = <T>(storage: Storage, name: unknown, write: Call<T>): T => {
    listed = undefined;
    const key = String(name);
    const [before, note] = [getItem.call(storage, key), NOTE_PREFIX + key];
    const result = write(storage);
    const value = getItem.call(storage, key);
    try {
      if (value !== null && (before === null || isNoted(getItem.call(storage, note), before)))
        setItem.call(storage, note, noteOf(scope, value));
      else removeItem.call(storage, note);
    } catch (error) {
      // The quota has no room for a new key together with its note.
      if (before === null) removeItem.call(storage, key);
      throw error;
    }
    return result;
  };

  const traps: ProxyHandler<Storage> = {
    set: (storage, key, value) => change(storage, key, () => Reflect.set(storage, key, value)),
    defineProperty: (storage, key, property) =>
      change(storage, key, () => Reflect.defineProperty(storage, key, property)),
    deleteProperty: (storage, key) =>
      change(storage, key, () => Reflect.deleteProperty(storage, key)),
    ownKeys: (storage) => Reflect.ownKeys(storage).filter((key) => !isOwn(key)),
  };
  const proxied = (get: Call<Storage | null>): Storage | null => {
    const storage = get();
    if (storage === null) return null;
    const proxy = proxies.get(storage) ?? new Proxy(storage, traps);
    proxies.set(storage, proxy);
    storages.set(proxy, storage);
    return proxy;
  };
  for (const name of ['localStorage', 'sessionStorage']) wrap(realm, name, proxied);

  for (const name of ['setItem', 'removeItem'])
    wrap(prototype, name, (call, storage, [key]) => change(unwrapped(storage), key, call));
  wrap(prototype, 'getItem', (call, storage) => call(unwrapped(storage)));
  wrap(prototype, 'clear', (call, storage) => change(unwrapped(storage), '', call));
  wrap(prototype, 'length', (_call, storage) => keysOf(unwrapped(storage)).length);
  wrap(
    prototype,
    'key',
    (_call, storage, [at]) => keysOf(unwrapped(storage))[Number(at) >>> 0] ?? null,
  );

  const events = realm.StorageEvent.prototype;
  wrap(events, 'storageArea', proxied);
  wrap(events, 'initStorageEvent', (call, _event, args) => {
    args.splice(0, args.length, ...args.map(unwrapped));
    return call();
  });
  events.constructor = realm.StorageEvent = new Proxy(realm.StorageEvent, {
    construct(target, [type, init]: [string, StorageEventInit?], newTarget): object {
      const get = (_: object, name: string): unknown => unwrapped(Reflect.get(init ?? {}, name));
      // cast: constructors return objects.
      return Reflect.construct(target, [type, new Proxy({}, { get })], newTarget) as object;
    },
  });
  const hideNote = (event: StorageEvent): void => {
    if (isOwn(event.key)) event.stopImmediatePropagation();
  };
  realm.addEventListener('storage', hideNote, true);
}
