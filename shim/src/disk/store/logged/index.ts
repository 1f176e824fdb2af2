import type { DiskStorage } from '../store.ts';
import type { LogPlace } from './log-place.ts';
import { LoggedSnapshot } from './snapshot.ts';
import { LoggedStore } from './store.ts';

/** Disks that may have a log before what they lie in. */
export function withLogs(storage: DiskStorage, place: LogPlace): DiskStorage {
  return {
    names: () => storage.names(),
    store: (name, owner, { log = false, writeLog } = {}) =>
      new LoggedStore(storage.store(name, owner), place, { log, writeLog }),
    snapshot: (name) => new LoggedSnapshot(() => storage.snapshot(name), place),
  };
}
