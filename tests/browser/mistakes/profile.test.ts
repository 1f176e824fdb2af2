/** A profile keeps its IndexedDB when builds of Chromium with different defaults take turns. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { findBrowser } from '../../../cli/src/browser/browsers.ts';
import { launchBrowser, openTab } from '../../../cli/src/browser/host/browser.ts';
import { PageServer } from '../../support/page-server.ts';
import { temporaryDirectory } from '../../support/sdk.ts';

const server = await PageServer.start();
after(() => server.stop());

/** Scripts for a build that has SQLite on by default, and for the flags of 0.3.0, which do not choose. */
const on = 'IdbSqliteOnDiskRollout:stage/UseSqliteForNewStores';
const onByDefault = `[[ $* == *IdbSqlite* ]] || set -- --enable-features=${on} "\${@/#--enable-features=/--enable-features=${on},}"`;
const released = `set -- "\${@/${on.replace('/', '\\/')}/}"; set -- "\${@/IdbSqliteOnDiskRollout/}"; set -- "\${@/IdbSqliteBackingStore/}"`;

/** A script for a build that has only SQLite by default. As a default does, it yields to the flag. */
const sqliteOnly = `[[ $* =~ --disable-features=[^\\ ]*IdbSqliteBackingStore ]] || set -- "\${@/#--enable-features=/--enable-features=IdbSqliteBackingStore,}"`;

/** Resolves to the number of each visit, as IndexedDB counts them. */
async function visits(t: TestContext, ...wrappers: string[]): Promise<unknown[]> {
  const folder = temporaryDirectory(t);
  const [executable, directory] = [join(folder, 'chromium'), join(folder, 'profile')];
  const counts = [];
  for (const wrapper of wrappers) {
    const script = `#!/bin/bash\n${wrapper}\nexec '${findBrowser('chromium', process.env)}' "$@"\n`;
    writeFileSync(executable, script, { mode: 0o755 });
    const browser = await launchBrowser({
      browser: 'chromium',
      executable,
      directory,
      headful: false,
    });
    try {
      const page = await openTab(browser);
      await page.goto(server.origin);
      counts.push(
        await page.evaluate(async () => {
          const version = ((await indexedDB.databases())[0]?.version ?? 0) + 1;
          await new Promise((resolve) => (indexedDB.open('count', version).onsuccess = resolve));
          return version;
        }),
      );
    } finally {
      await browser.close();
    }
  }
  return counts;
}

test('a SQLite store of an earlier release opens in a build that has SQLite off', async (t) => {
  // The last visit shows that the store was one that those flags lose.
  assert.deepEqual(await visits(t, `${released}\n${onByDefault}`, '', released), [1, 2, 1]);
});

test('a new profile gets no SQLite store, which an earlier release would delete', async (t) => {
  assert.deepEqual(await visits(t, onByDefault, released), [1, 2]);
});

test('a LevelDB store survives a build that has only SQLite by default', async (t) => {
  // The last visit shows that such a build deletes the store.
  assert.deepEqual(await visits(t, '', sqliteOnly, '', `${released}\n${sqliteOnly}`), [1, 2, 3, 1]);
});

test('a SQLite store that such a build has made opens in every build', async (t) => {
  assert.deepEqual(await visits(t, `${released}\n${sqliteOnly}`, sqliteOnly, ''), [1, 2, 3]);
});

test("a LevelDB store survives such a build beside another origin's SQLite store", async (t) => {
  const addSqlite = 'mkdir "${0%/*}/profile/Default/IndexedDB/http_localhost_1"';
  assert.deepEqual(await visits(t, '', addSqlite, sqliteOnly), [1, 2, 3]);
});
