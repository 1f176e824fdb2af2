const PREFIX = 'backtab/1/machine/';

const known = new WeakMap<LockManager, Promise<string>>();

/**
 * What all contexts of this origin in this browser profile call it, as long as one of them is there.
 * Every one that has asked holds a shared lock with the id in its name.
 */
export function machineId(manager: LockManager): Promise<string> {
  let id = known.get(manager);
  if (id === undefined) {
    // Once for each context, since the lock is held until that ends.
    id = findId(manager);
    known.set(manager, id);
    id.catch(() => known.delete(manager));
  }
  return id;
}

async function findId(manager: LockManager): Promise<string> {
  // One after the other, so that two do not both find none.
  return manager.request('backtab/1/machine', async () => {
    const { held = [] } = await manager.query();
    const taken = held.find(({ name }) => name?.startsWith(PREFIX))?.name;
    const id = taken?.slice(PREFIX.length) ?? crypto.randomUUID().replaceAll('-', '');
    await new Promise<void>((resolve, reject) => {
      manager
        .request(PREFIX + id, { mode: 'shared' }, () => {
          resolve();
          // Held until this context ends.
          return new Promise(() => undefined);
        })
        .catch(reject);
    });
    return id;
  });
}
