import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../../../host/host.ts';
import type { NamedDisks } from '../storage.ts';
import { FileSnapshot, FileStore, ownerOfFile } from './store.ts';

/**
 * `NETWORK+DISK.sqlite`. With a dot between them, Windows would take `aux.data` for a device. The
 * extension is that of version 1, because users' scripts name these files.
 */
const FILE_NAME = /^([a-z0-9-]+)\+([a-z0-9-]+)\.sqlite$/;

/** The disks in a directory, given by its absolute path. The first disk creates the directory. */
export function fileStorage(host: Host, directory: string): NamedDisks {
  const pathOf = (name: string): string => join(directory, `${name.replace('/', '+')}.sqlite`);
  return {
    names() {
      const files = existsSync(directory) ? readdirSync(directory) : [];
      const disks = files.filter((file) => FILE_NAME.test(file));
      return Promise.resolve(disks.map((file) => file.replace(FILE_NAME, '$1/$2')).sort());
    },
    store: (name, owner, { salvage } = {}) =>
      new FileStore(host, name, pathOf(name), owner, { salvage }),
    snapshot: (name, options) => new FileSnapshot(name, pathOf(name), options),
    ownerOf: (name) => ownerOfFile(pathOf(name)),
    // The file is one.
    hasLogs: () => true,
  };
}
