import type { Host } from '../../host/host.ts';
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

/** The named disks of this browser's origin. */
export function browserStorage(host: Host): NamedDisks {
  return { ...withLogs(host, indexedDbStorage, opfs), ownerOf, hasLogs: supportsLogs };
}
