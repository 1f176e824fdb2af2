/**
 * Chromium keeps IndexedDB in LevelDB or in SQLite, and builds differ in their default. One whose feature for
 * SQLite is off deletes such a store when it opens the origin.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const FEATURE = 'IdbSqliteOnDiskRollout';

/** The folder of a profile that has a folder for each origin's store. */
export const storesOf = (profile: string): string => join(profile, 'Default/IndexedDB');

/**
 * The flag that keeps a profile's stores. A profile without SQLite stays without it, because earlier releases
 * share the profile, and do not turn the feature on.
 */
export function backendFlag(profile: string): string {
  const stores = storesOf(profile);
  const entries = existsSync(stores) ? readdirSync(stores, { withFileTypes: true }) : [];
  const hasSqlite = entries.some(
    (each) => each.isDirectory() && !/\.(leveldb|blob)$/.test(each.name),
  );
  return hasSqlite
    ? `--enable-features=${FEATURE}:stage/UseSqliteForNewStores`
    : `--disable-features=${FEATURE}`;
}
