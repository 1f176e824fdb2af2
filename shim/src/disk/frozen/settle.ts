import type { Host } from '../../host/host.ts';
import { openDisk, type Disk, type Store } from '../index.ts';
import type { FrozenDisk } from './format.ts';
import { CopyOnWriteStore } from './store.ts';

/**
 * Mounts the disk of a closed store, lets `change` use it, and freezes it with an empty journal. Otherwise
 * each copy would replay that.
 */
export async function freezeSettled(
  host: Host,
  store: Store,
  change?: (disk: Disk) => Promise<unknown>,
): Promise<FrozenDisk> {
  const disk = await openDisk(host, store);
  try {
    await change?.(disk);
    await disk.checkpoint();
  } finally {
    await disk.close();
  }
  await store.open();
  return await CopyOnWriteStore.freeze(store).finally(() => store.close());
}
