/** Chooses where Chromium keeps IndexedDB in a test's new profile, and checks that it did. */
import assert from 'node:assert/strict';
import { globSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { storesOf } from '../../cli/src/browser/host/indexeddb-backend.ts';
import { isSet } from './settings.ts';

/** Whether `BACKTAB_TEST_SQLITE` asks for SQLite instead of LevelDB. */
export const usesSqlite = isSet('BACKTAB_TEST_SQLITE');

/** The tool turns SQLite on for a profile that has such a store. */
export function prepareProfile(directory: string): void {
  if (usesSqlite) mkdirSync(join(storesOf(directory), 'http_localhost_1'), { recursive: true });
}

/** Fails if the profile has a store of the other backend. Chromium ignores a feature that it no longer knows. */
export function checkBackend(directory: string): void {
  const others = globSync('http*', { cwd: storesOf(directory) }).filter(
    (name) => /\.(leveldb|blob)$/.test(name) === usesSqlite,
  );
  assert.deepEqual(others, [], `Chromium has not used ${usesSqlite ? 'SQLite' : 'LevelDB'}`);
}
