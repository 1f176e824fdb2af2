/** Chooses where Chromium keeps IndexedDB in a test's new profile. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { storesOf } from '../../cli/src/browser/host/indexeddb-backend.ts';
import { isSet } from './settings.ts';

/** Whether `BACKTAB_TEST_SQLITE` asks for SQLite instead of LevelDB. */
export const usesSqlite = isSet('BACKTAB_TEST_SQLITE');

/** The tool turns SQLite on for a profile that has such a store. */
export function prepareProfile(directory: string): void {
  if (usesSqlite) mkdirSync(join(storesOf(directory), 'http_localhost_1'), { recursive: true });
}
