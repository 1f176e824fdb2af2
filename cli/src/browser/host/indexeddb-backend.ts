/**
 * Chromium keeps IndexedDB in LevelDB or in SQLite, and builds differ in their default. One whose feature for
 * SQLite is off deletes such a store when it opens the origin.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const ROLLOUT = 'IdbSqliteOnDiskRollout';

/** This feature takes precedence over the rollout's stage, and deletes LevelDB stores. */
const SQLITE_ONLY = 'IdbSqliteBackingStore';

/** The folder of a profile that has a folder for each origin's store. */
export const storesOf = (profile: string): string => join(profile, 'Default/IndexedDB');

/**
 * The flags that keep a profile's stores. A profile without SQLite stays without it, because earlier releases
 * share the profile, and do not turn the feature on. Puppeteer merges these lists with its own.
 */
export function backendFlags(profile: string): string[] {
  const stores = storesOf(profile);
  const entries = existsSync(stores) ? readdirSync(stores, { withFileTypes: true }) : [];
  const hasSqlite = entries.some(
    (each) => each.isDirectory() && !/\.(leveldb|blob)$/.test(each.name),
  );
  return hasSqlite
    ? [
        `--disable-features=${SQLITE_ONLY}`,
        `--enable-features=${ROLLOUT}:stage/UseSqliteForNewStores`,
      ]
    : [`--disable-features=${SQLITE_ONLY},${ROLLOUT}`];
}
