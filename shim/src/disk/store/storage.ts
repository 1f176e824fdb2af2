import { indexedDbStorage } from './indexeddb/index.ts';
import { opfs, supportsLogs } from './logged/opfs.ts';
import { withLogs } from './logged/index.ts';
import { ownerOf } from './ownership.ts';
import type { DiskStorage } from './store.ts';

/** The named disks of a browser's origin, or of a directory in Node.js. */
export interface NamedDisks extends DiskStorage {
  /** Returns who uses a disk: undefined if it is free, and '' if its owner's name is unknown. */
  ownerOf(name: string): Promise<string | undefined>;
  /** Whether stores can have a write-ahead log. */
  hasLogs(): boolean;
}

const inBrowser: NamedDisks = {
  ...withLogs(indexedDbStorage, opfs),
  ownerOf,
  hasLogs: supportsLogs,
};

let choose = (): NamedDisks => inBrowser;

/** Where this thread keeps named disks: in the browser's storage, unless that was replaced. */
export function diskStorage(): NamedDisks {
  return choose();
}

/** Replaces the storage of named disks. `replacement` is called for each use. */
export function useDiskStorage(replacement: () => NamedDisks): void {
  choose = replacement;
}
