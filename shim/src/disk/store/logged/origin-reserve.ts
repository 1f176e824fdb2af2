import { hasStorageMethod } from '../storage-manager.ts';
import type { Reserve } from './log-place.ts';

const DIRECTORY = 'backtab-1-reserve';

/** One file is enough for a commit with the most dirty data that a disk allows. */
const FILE_BYTES = 5 << 20;

/**
 * Chromium lets an origin exceed its quota while LevelDB compacts, by more for a larger database. So
 * there is one more file for each so many bytes in use.
 */
const USED_BYTES_PER_FILE = 20 << 20;
const MAX_FILES = 16;

/**
 * Sparse files in the origin private file system that hold part of the origin's quota. Browsers refuse
 * even a transaction that deletes more than it writes, but count a removed file immediately.
 */
export const originReserve: Reserve = {
  async keep(host, parts) {
    try {
      if (!hasStorageMethod('getDirectory')) return;
      const { usage = 0 } = await host.estimateStorage();
      const root = await navigator.storage.getDirectory();
      const directory = await root.getDirectoryHandle(DIRECTORY, { create: true });
      const count = Math.min(MAX_FILES, 1 + Math.floor(usage / USED_BYTES_PER_FILE));
      for (let index = 0, added = 0; index < count && added < parts; index++) {
        const file = await directory.getFileHandle(String(index), { create: true });
        if ((await file.getFile()).size === FILE_BYTES) continue;
        const stream = await file.createWritable();
        await stream.truncate(FILE_BYTES);
        await stream.close();
        added++;
      }
    } catch {
      // There is no space yet, or another disk's owner is doing the same.
    }
  },

  async release() {
    try {
      const root = await navigator.storage.getDirectory();
      const names = [];
      for await (const name of (await root.getDirectoryHandle(DIRECTORY)).keys()) names.push(name);
      await root.removeEntry(DIRECTORY, { recursive: true });
      return names.length;
    } catch {
      // It was released before, or this browser has no such file system.
      return 0;
    }
  },
};
