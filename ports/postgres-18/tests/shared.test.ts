/** PostgreSQL's own methods on a server that tabs share. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run, Site, untilIn } from '../../../tests/browser/sharing/site.ts';
import { browserSetting } from '../../../tests/support/settings.ts';

const OPTIONS = `{ password: 'secret', init: 'CREATE TABLE t AS SELECT 1 AS n' }`;
const SHARE = `stack = await upWith([{ name: 'db', server: 'postgres-18', options: ${OPTIONS} }], { shared: true });
  db = stack.server('db');`;

test('queries and psql in flight have an unknown outcome, and later ones follow a takeover', async () => {
  await using site = await Site.start(browserSetting(), 'postgres-18');
  const tabs = [await site.open('app'), await site.open('app'), await site.open('app')] as const;
  const [first, second, third] = tabs;
  for (const tab of tabs) await run(tab, SHARE);
  await run(
    third,
    `await db.query('INSERT INTO t VALUES (2)');
    const sql = "DO $$ BEGIN RAISE LOG 'is %', 'asleep'; PERFORM pg_sleep(900); END $$";
    lost = Promise.all([db.query(sql), db.psql(['-c', sql])].map((call) => call.catch(({ code }) => code)));`,
  );
  await untilIn(third, `db.logs().split('is asleep').length === 3`);
  await run(first, 'await stack.stop()');
  assert.deepEqual(await run(third, 'return lost'), ['ERR_OUTCOME_UNKNOWN', 'ERR_OUTCOME_UNKNOWN']);
  await run(third, `await db.query('INSERT INTO t VALUES (3)')`);
  await second.close();
  const both = `return Promise.all([db.psql(['-Atc', 'TABLE t']), db.query('TABLE t').then(({ rowCount }) => rowCount)])`;
  assert.deepEqual(await run(third, both), ['1\n2\n3\n', 3]);
});
