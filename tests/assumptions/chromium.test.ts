/** Where Chromium stores data, as the files of its profile show, and how many memories it allows. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { FILE_THRESHOLD } from '../../shim/src/disk/store/indexeddb/store.ts';
import { assumption } from '../support/assumption.ts';
import { KillableBrowser } from '../support/killable-browser.ts';
import { usesSqlite } from '../support/profile.ts';
import { createFile, putValue } from './storage.ts';

const browser = await KillableBrowser.start('chromium');
after(() => browser.stop());
const page = await browser.open();

const files = (pattern: string): string[] => globSync(`${browser.profile}/Default/${pattern}`);
const logs = (): string[] => files('IndexedDB/*.leveldb/*.log');
const onLevelDb = { skip: usesSqlite && 'SQLite has neither a threshold nor a shared log' };

test(
  assumption(
    "a profile's folders tell which store Chromium uses",
    'cli/src/browser/host/indexeddb-backend.ts',
  ),
  async () => {
    await putValue(page, 1, 'strict');
    const stores = files('IndexedDB/http_127.0.0.1_*').map((path) => path.endsWith('.leveldb'));
    assert.deepEqual(stores, [!usesSqlite]);
  },
);

test(
  assumption(
    'Chromium keeps a value below FILE_THRESHOLD in LevelDB, and one of 64 KiB in a file',
    'shim/src/disk/store/indexeddb/store.ts',
  ),
  onLevelDb,
  async () => {
    const blobs = (): number => files('IndexedDB/*.blob/*/*/*').length;
    await putValue(page, FILE_THRESHOLD - 1, 'relaxed');
    assert.equal(blobs(), 0);
    assert.ok(logs().some((log) => readFileSync(log).length >= FILE_THRESHOLD));
    await putValue(page, 64 << 10, 'relaxed');
    assert.equal(blobs(), 1);
  },
);

test(
  assumption(
    "deleting a database makes Chromium replace LevelDB's log",
    'shim/src/disk/store/indexeddb/chromium-log.ts',
  ),
  { ...onLevelDb, timeout: 60_000 },
  async ({ signal }) => {
    await putValue(page, 1, 'strict');
    const old = logs();
    assert.ok(await page.evaluate(() => 'userAgentData' in navigator));
    assert.notEqual(old.length, 0);
    // A single deletion can be without this effect, so backtab repeats it, too.
    while (logs().some((log) => old.includes(log))) {
      await page.evaluate(async () => {
        const opening = indexedDB.open('scratch');
        await new Promise((resolve) => (opening.onsuccess = resolve));
        opening.result.close();
        await new Promise((resolve) => (indexedDB.deleteDatabase('scratch').onsuccess = resolve));
      });
      await delay(100, undefined, { signal });
    }
  },
);

test(
  assumption(
    'Chromium gives the name of a new file to the operating system immediately',
    'shim/src/disk/store/logged/opfs.ts',
  ),
  async () => {
    await createFile(page, 'a new name');
    const directories = files('File System/*/t/Paths/*.log');
    assert.ok(directories.some((log) => readFileSync(log).includes('a new name')));
  },
);

test(
  assumption(
    'Chromium completes a transaction that only deletes, even above the quota',
    'shim/src/disk/store/indexeddb/chromium-quota.ts',
  ),
  async (t) => {
    const own = await KillableBrowser.start('chromium');
    t.after(() => own.stop());
    await own.limitStorage(500_000);
    const full = await own.open();
    await putValue(full, 50_000, 'strict');
    await own.limitStorage(1);
    // The first exceeds the free space that Chromium remembers, so that it measures again.
    for (const bytes of [1 << 20, 1])
      await assert.rejects(putValue(full, bytes, 'strict'), /QuotaExceededError/);
    const outcome = await full.evaluate(async () => {
      const opening = indexedDB.open('database');
      await new Promise((resolve) => (opening.onsuccess = opening.onerror = resolve));
      const transaction = opening.result.transaction('values', 'readwrite');
      transaction.objectStore('values').delete('scratch');
      return await new Promise((resolve) => {
        transaction.oncomplete = transaction.onabort = ({ type }) => resolve(type);
      });
    });
    assert.equal(outcome, 'complete');
  },
);

test(assumption('Chromium allows a page 120 memories', 'shim/src/wasi/http/serve.ts'), async () => {
  const allocate = (length: number): number =>
    Array.from({ length }, () => new WebAssembly.Memory({ initial: 1 })).length;
  assert.equal(await page.evaluate(allocate, 120), 120);
});
