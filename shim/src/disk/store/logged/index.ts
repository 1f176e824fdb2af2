import type { Host } from '../../../host/host.ts';
import type { DiskStorage } from '../store.ts';
import type { LogPlace } from './log-place.ts';
import { LoggedSnapshot } from './snapshot.ts';
import { LoggedStore } from './store.ts';

/** Disks that may have a log before what they lie in. */
export function withLogs(host: Host, storage: DiskStorage, place: LogPlace): DiskStorage {
  return {
    names: () => storage.names(),
    store: (name, owner, { log = false, writeLog, salvage } = {}) =>
      new LoggedStore(host, storage.store(name, owner), place, { log, writeLog, salvage }),
    snapshot: (name, options) =>
      new LoggedSnapshot(host, () => storage.snapshot(name), place, options),
  };
}
