/** Drizzle's `migrate` for returning visitors. */
import assert from 'node:assert/strict';
import { after, beforeEach, test } from 'node:test';
import { installOrms, testMigrate } from '../../../tests/support/migrate.ts';
import { loadPackage, valuesOf } from './testing.ts';

const { start } = await loadPackage();
const all = await installOrms('mariadb-11');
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
