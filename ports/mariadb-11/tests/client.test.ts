/** `query`, `transaction` and `pool`. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, beforeEach, test } from 'node:test';
import {
  ormVersions,
  runOrmsInPage,
  runOrmVersionsInPage,
} from '../../../tests/support/orms-in-page.ts';
import { testSqlClient } from '../../../tests/support/sql-clients.ts';
import { loadPackage, valuesOf } from './testing.ts';

process.env['TZ'] = 'Pacific/Chatham';
const { start, project } = await loadPackage();
const server = await start({ user: 'a@é', password: ':/😀', database: 'a b?' });
after(() => server.stop());
beforeEach(() => server.query('CREATE OR REPLACE TABLE t (n int PRIMARY KEY)'));

const ROLLED_BACK = { code: 'ERR_ROLLED_BACK' };
const INSERT = 'INSERT INTO t VALUES (?)';

test('values come back as they were sent, in each SQL mode', async () => {
  const row = {
    id: 2n ** 63n + 1n,
    a: '\ufeff😀\\\'"?\0\r\n',
    b: Uint8Array.of(0, 39, 255),
    c: { a: ["'\\"] },
    d: new Date('2024-01-02T03:04:05.678Z'),
    e: '12345678901234567890.10',
    f: 0.1,
    g: null,
  };
  for (const mode of ['NO_BACKSLASH_ESCAPES,ANSI_QUOTES', 'STRICT_ALL_TABLES']) {
    void server.query('SET sql_mode = ?', [mode]);
    void server.query(
      'CREATE OR REPLACE TABLE v (id serial, a text, b blob, c json, d datetime(6), e decimal(30, 2), f double, g int)',
    );
    const { insertId } = await server.query('INSERT INTO v /* ? */ VALUES (?)', [
      Object.values(row),
    ]);
    assert.equal(insertId, row.id);
    assert.deepEqual(
      (await server.query("SELECT * FROM v WHERE '?' <> ? AND c = ?", ['', row.c])).rows,
      [row],
    );
  }
  const script = await server.query("SELECT 1 AS n, DATE '0000-00-00' AS d; DO 1");
  assert.deepEqual(
    [script, script.rows],
    [[{ n: '1', d: '0000-00-00' }], [{ n: 1, d: '0000-00-00' }]],
  );
  const { rowCount, changedRows } = await server.query('UPDATE v SET f = f');
  assert.deepEqual([rowCount, changedRows], [1, 0]);
  for (const params of [[1, 2], [NaN], [[]], [new Map()]])
    await assert.rejects(server.query('SELECT ?', params), TypeError);
  await assert.rejects(server.query('SELECT * FROM nothing'), { code: '42S02', errno: 1146 });
});

test('text stays text when the mode or the character set changes before it', async () => {
  for (const text of ["中', @a = 1 -- ", "中\\', @a = 1 -- ", '\\', '"?\0\r\n\x1a']) {
    for (const mode of ['NO_BACKSLASH_ESCAPES', 'ANSI_QUOTES', 'STRICT_ALL_TABLES']) {
      const sql = "SET sql_mode = ?; SELECT ? AS text, ? AS json, 'a' IN (?) AS found";
      const { rows } = await server.query(sql, [mode, text, { text }, [text, 'A']]);
      assert.deepEqual(rows, [{ text, json: JSON.stringify({ text }), found: 1 }]);
    }
    await assert.rejects(server.query('SET NAMES gbk; SET @b = ?', [text]), { code: 'ENOTSUP' });
  }
  await assert.rejects(server.query('SET NAMES latin1; DO nothing', []), { errno: 1054 });
  const { rows } = await server.query('SELECT @a AS a, char_length(?) AS n', ['😀']);
  assert.deepEqual(rows, [{ a: null, n: 1 }]);
});

test('a long text with backslashes fits the packet, whatever the mode and the character set become', async () => {
  const ascii = String.fromCharCode(...Array(128).keys());
  const texts = [
    `${'x\\n"中\\\\'.repeat(1e6)}😀`,
    `${ascii}中\\', @a = 1 -- `.repeat(60_000),
    `中\\'`.repeat(200),
  ];
  for (const text of texts) {
    for (const mode of ['NO_BACKSLASH_ESCAPES,ANSI_QUOTES', 'ORACLE,EMPTY_STRING_IS_NULL', '']) {
      const sql = 'SET sql_mode = ?; SET NAMES gbk; SELECT MD5(?) AS hash; SET NAMES utf8mb4';
      const { rows } = await server.query(sql, [mode || 'STRICT_ALL_TABLES', text]);
      assert.deepEqual(rows, [{ hash: createHash('md5').update(text).digest('hex') }]);
    }
  }
  // As a literal does, it takes the collation of the column.
  await server.query(
    'CREATE OR REPLACE TABLE v (a text COLLATE utf8mb4_swedish_ci); INSERT INTO v VALUES (?)',
    [texts[2]],
  );
  assert.deepEqual((await server.query('SELECT @a AS a FROM v WHERE a = ?', [texts[2]])).rows, [
    { a: null },
  ]);
});

test('a script leaves no transaction open, even if it is only BEGIN', async () => {
  for (const sql of ['BEGIN; INSERT INTO t VALUES (1)', 'BEGIN', 'INSERT INTO t VALUES (2)'])
    await server.query(sql);
  await assert.rejects(server.query(INSERT, [3]), /use transaction\(\)/);
  await server.query('ROLLBACK');
  await server.query(INSERT, [4]);
  assert.deepEqual(await Promise.all(['SELECT * FROM t'].map(server.query.bind(server))), [
    [{ n: '2' }, { n: '4' }],
  ]);
});

test('BEGIN with params holds for later queries, and a lost transaction does not go on', async () => {
  await Promise.all(
    ['BEGIN', 'INSERT INTO t VALUES (1)', 'ROLLBACK', 'BEGIN'].map((sql) =>
      server.query(sql, sql === 'BEGIN' ? [] : undefined),
    ),
  );
  await assert.rejects(server.query('KILL CONNECTION_ID()'), { code: 'ERR_OUTCOME_UNKNOWN' });
  await assert.rejects(server.query('INSERT INTO t VALUES (2)'), ROLLED_BACK);
  await assert.rejects(server.query('COMMIT'), ROLLED_BACK);
  await server.transaction((tx) => tx.query(INSERT, [3]));
  await server.faults.crash();
  await server.transaction((tx) => tx.query(INSERT, [4]));
  assert.equal(await valuesOf(server, 'SELECT * FROM t'), '3 4');
});

test("a transaction goes on after DDL with a routine's COMMIT, as a migration must", async () => {
  await server.transaction(async (tx) => {
    await tx.query('CREATE PROCEDURE p() BEGIN DO 1; COMMIT; ROLLBACK; END');
    await tx.query(INSERT, [1]);
  });
  assert.equal(await valuesOf(server, 'SELECT * FROM t'), '1');
});

test('the victim of a deadlock commits nothing, even if it ignores the error', async () => {
  const locked = [0, 1].map(() => Promise.withResolvers<unknown>());
  const outcomes = await Promise.allSettled(
    locked.map(({ resolve }, own) =>
      server.transaction(async (tx) => {
        resolve(await tx.query(INSERT, [own]));
        await locked[1 - own]?.promise;
        await Promise.allSettled([1 - own, 10 + own].map((n) => tx.query(INSERT, [n])));
      }),
    ),
  );
  assert.deepEqual(outcomes.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
  assert.match(await valuesOf(server, 'SELECT * FROM t'), /^0 1 1[01]$/);
});

test('Drizzle and Kysely have types that check, and transactions in a minified page', async (t) => {
  assert.deepEqual(await runOrmsInPage(t, project, 'mariadb-11'), {
    ids: [{ id: 1 }],
    note: {
      id: 1,
      at: '2024-01-02T03:04:05.000Z',
      done: true,
      data: [1],
      raw: 'é',
      big: '9007199254740993',
    },
    inside: [2, 1],
    kysely: ['2', 0, 2],
  });
});

for (const versions of ormVersions) {
  test(`${versions.join(' and ')} have types that check, and work in a page`, async (t) => {
    const outcome = await runOrmVersionsInPage(t, 'mariadb-11', versions);
    const { sent, received, results } = outcome as Record<string, unknown>;
    assert.deepEqual([received, results], [sent, ['bigint', 2, 1, 2, '2']]);
  });
}

testSqlClient('mariadb-11', project, server);
