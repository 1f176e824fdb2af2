/** Aborted calls that `KILL QUERY` ends without an error. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Wire } from '../../shared/client/wire.ts';
import { wasCutShort } from '../interruptions.ts';
import { Client } from '../protocol.ts';
import { loadPackage } from './testing.ts';

const { start } = await loadPackage();
const server = await start({
  init: `CREATE TABLE t (a int);
    CREATE PROCEDURE wait(name text) DO GET_LOCK(name, 600)`,
});
// Unlike a pool's connection, this one keeps its locks however long it is idle.
const holder = new Client(new Wire(await server.connect()));
await holder.logIn({ user: 'root', database: 'test' });
after(() => server.stop());

const reason = new Error('mine');
const RUNNING = `SELECT 1 FROM information_schema.processlist
  WHERE state LIKE 'User %' OR info RLIKE '^(SELECT|DO) BENCHMARK'`;

/** Aborts a call once it waits or computes. Resolves to its result or its error. */
async function aborted(
  sql: string,
  params?: unknown[],
  meanwhile?: () => unknown,
): Promise<unknown> {
  const controller = new AbortController();
  const outcome = server.query(sql, params ?? [], controller).catch((error: unknown) => error);
  while ((await holder.query(RUNNING))?.length === 0);
  controller.abort(reason);
  await meanwhile?.();
  return await outcome;
}

await holder.query("DO GET_LOCK('job', 0)");

for (const sql of [
  "SELECT GET_LOCK('job', 600)",
  "SELECT COALESCE(GET_LOCK(CONCAT('j', 'ob'), 600), 1)",
  "SELECT GET_LOCK('job', 600) IS TRUE",
  "SELECT GET_LOCK(LOWER('JOB'), 600) <=> 1",
  'SET @x = SLEEP(600)',
  'SELECT SLEEP(600) INTO @x',
  "SELECT GET_LOCK('job', 600) INTO @held",
  "SELECT GET_LOCK('job', 600); SELECT 1",
  "DO GET_LOCK('job', 600)",
  "CALL wait('job')",
  'DO SLEEP(600)',
  'DO SLEEP(600); SELECT * FROM t',
  "SELECT BENCHMARK(1e12, MD5('a'))",
  "DO BENCHMARK(1e12, MD5('a'))",
]) {
  test(`an aborted ${sql} rejects`, async () => {
    assert.equal(await aborted(sql), reason);
    assert.deepEqual((await server.query('SELECT 1 AS a', [])).rows, [{ a: 1 }]);
  });
}

test('an aborted script rejects', async () => {
  const controller = new AbortController();
  const running = server.query("DO 1; DO GET_LOCK('job', 600)", undefined, controller);
  while ((await holder.query(RUNNING))?.length === 0);
  controller.abort(reason);
  await assert.rejects(running, reason);
});

test('an aborted INSERT that has stored its row resolves', async () => {
  assert.notEqual(await aborted('INSERT INTO t VALUES (GET_LOCK(?, 600))', ['job']), reason);
  assert.equal((await holder.query('SELECT * FROM t'))?.length, 1);
});

test('a completed call is not taken for a wait because of its strings and comments', async () => {
  const ask = async (sql: string) => (await holder.query(sql)) ?? [];
  for (const sql of [
    "CALL save('a benchmark (new)')",
    `SELECT "get_lock('other', 1)" /* benchmark(1, 1) */`,
    'CALL benchmark(1, 1)',
    "DO '; 1';",
  ]) {
    const call = { sql, quoting: holder.sqlMode, hasWarnings: false };
    assert.equal(await wasCutShort(call, [{ statement: sql, state: '' }], ask), false, sql);
  }
});

test('a wait that races its signal has the lock exactly if it resolves', async () => {
  for (let turns = 0; turns < 40; turns++) {
    await holder.query("DO GET_LOCK('race', 600)");
    const sql = `${turns % 2 ? 'DO' : 'SELECT'} GET_LOCK(CONCAT('r', ?), 600)`;
    const outcome = await aborted(sql, ['ace'], async () => {
      for (let turn = 0; turn < turns ** 2; turn++) await setImmediate();
      await holder.query("DO RELEASE_LOCK('race')");
    });
    const { rows } = await server.query('SELECT RELEASE_ALL_LOCKS() AS count', []);
    assert.deepEqual(rows, [{ count: outcome === reason ? 0 : 1 }], sql);
  }
});
