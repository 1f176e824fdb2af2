/** Drizzle's `migrate` for returning visitors. */
import assert from 'node:assert/strict';
import { after, beforeEach, test } from 'node:test';
import { installOrms, testMigrate } from '../../../tests/support/migrate.ts';
import { linesOf } from '../../../tests/support/mistakes.ts';
import { loadPackage, valuesOf } from './testing.ts';

const { start } = await loadPackage();
const all = await installOrms('mariadb-11');
// These releases compare names, but have the classes of version 0. The first takes both relations and a schema.
const earlyOnes = await installOrms('mariadb-11', [
  ['drizzle-orm@1.0.0-rc.1', 'kysely@0.29.10'],
  ['drizzle-orm@1.0.0-rc.3', 'kysely@0.29.10'],
]);
const server = await start({ database: 'app' });
after(() => server.stop());
const reset = () => server.query('DROP DATABASE app; CREATE DATABASE app; USE app', []);
beforeEach(reset);

const HISTORY = [
  "CREATE TABLE `notes` (id serial, status enum('open'));\nINSERT INTO notes VALUES (NULL, 'open')",
  "ALTER TABLE notes MODIFY status enum('open', 'inbox')",
  "INSERT INTO notes VALUES (NULL, 'inbox')",
  "ALTER TABLE notes ALTER status SET DEFAULT 'inbox';\nINSERT INTO notes () VALUES ()",
];

for (const orms of all) {
  test(`${orms.versions[0]}: each prefix of a history reaches the newest`, async () => {
    for (let count = 1; count <= HISTORY.length; count++) {
      await reset();
      // cast: both drivers take their own server.
      for (const steps of [HISTORY.slice(0, count), HISTORY])
        await orms.migrate(server as never, steps);
      assert.equal(
        await valuesOf(server, 'SELECT * FROM notes ORDER BY id'),
        '1 open 2 inbox 3 inbox',
      );
    }
  });
  testMigrate('mariadb-11', server, orms);
}

for (const early of earlyOnes) {
  test(`${early.versions[0]} upgrades the table of Drizzle 0, and applies an earlier migration`, async (t) => {
    const warnings = linesOf(t, 'warn');
    const [CREATE, INSERT] = ['CREATE TABLE `notes` (n int)', 'INSERT INTO notes VALUES'];
    // cast: as above.
    await all[0]?.migrate(server as never, [CREATE, [`${INSERT} (5)`, 5]]);
    await early.migrate(server as never, [CREATE, [`${INSERT} (3)`, 3], [`${INSERT} (5)`, 5]]);
    assert.deepEqual(
      [await valuesOf(server, 'SELECT n FROM notes ORDER BY n'), warnings],
      ['3 5', []],
    );
  });
}
