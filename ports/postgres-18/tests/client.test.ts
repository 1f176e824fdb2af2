/** `query`, `transaction`, `listen` and `pool`. */
import assert from 'node:assert/strict';
import { after, beforeEach, test } from 'node:test';
import { ServerProject } from '../../../release/servers/packed.ts';
import { shellIn } from '../../../tests/packages/databases/shell.ts';
import { assumption } from '../../../tests/support/assumption.ts';
import { assertNamed, formsOf, notText, promise, wrong } from '../../../tests/support/mistakes.ts';
import {
  ormVersions,
  runOrmsInPage,
  runOrmVersionsInPage,
} from '../../../tests/support/orms-in-page.ts';
import { testSqlClient } from '../../../tests/support/sql-clients.ts';
import type * as Postgres from '../server.ts';

process.env['TZ'] = 'Pacific/Chatham';
const project = new ServerProject();
const { start } = await project.load<typeof Postgres>('postgres-18');
const server = await start({ user: 'a@é', password: 'ﬁ:/😀', database: 'a b?' });
const { query, transaction, listen, faults } = server;
after(async () => {
  await server.stop();
  project[Symbol.dispose]();
});
beforeEach(() => query('DROP TABLE IF EXISTS t; CREATE TABLE t (n int PRIMARY KEY)'));

const ROLLED_BACK = { code: 'ERR_ROLLED_BACK' };
const INSERT = 'INSERT INTO t VALUES ($1)';
const valuesOf = async (sql: string, ...params: unknown[]): Promise<unknown[]> =>
  (await query<unknown[]>(sql, params, { rowMode: 'array' })).rows.flat();

const exact = assumption(
  "pg-protocol's parser works alone, so that values come back as they were sent",
  'ports/postgres/connection.ts',
);
test(exact, async () => {
  await query(`CREATE TYPE mood AS ENUM ('ok'); CREATE DOMAIN size AS int; CREATE DOMAIN sizes AS size[];
    CREATE EXTENSION vector; SET TimeZone = 'Europe/Amsterdam'`);
  const times = ['2024-03-31T02:30:00.123Z', '0050-01-01', '-000043-03-15', '+012000-01-01'].map(
    (text) => new Date(text),
  );
  const samples = {
    int8: [1, -(2n ** 63n), 2n ** 53n],
    float8: [0.1, NaN, -Infinity],
    numeric: ['12345678901234567890.10'],
    bool: [true, false],
    text: ['', 'NULL', '\ufeff{é😀"\\,\'}', 'é'.repeat(200_000)],
    bytea: [new Uint8Array(0), Uint8Array.of(0, 92, 255)],
    jsonb: [{ a: [1, '"'] }, 1],
    timestamptz: [...times, 'infinity'],
    timestamp: times,
    date: times.slice(1),
    interval: ['1 day 00:00:00.000001'],
    line: ['{1,2,3}'],
    mood: ['ok'],
    size: [1],
  };
  for (const [type, values] of Object.entries(samples)) {
    for (const value of values)
      assert.deepEqual(await valuesOf(`SELECT $1::${type}`, value), [value]);
    for (const list of [[], [[...values, null]]])
      assert.deepEqual(await valuesOf(`SELECT $1::${type}[]`, list), [list]);
  }
  assert.deepEqual(
    await valuesOf(
      'SELECT $1::jsonb, $2::vector, $3::sizes, 1 = ANY($4)',
      [],
      Float32Array.of(1, 2),
      [3],
      [1],
    ),
    [[], '[1,2]', [3], true],
  );
  await query('CREATE DOMAIN sound AS bytea');
  const [samples16, bytes] = [Int16Array.of(1), Uint8Array.of(1, 0)];
  assert.deepEqual(
    await valuesOf('SELECT $1::sound, $2::bytea[], $3::int[]', samples16, [samples16], samples16),
    [bytes, [bytes], [1]],
  );
  for (const type of ['bytea', 'bytea[]'])
    await assert.rejects(valuesOf(`SELECT $1::${type}`, [1, 2]), /typed array/);
  await query('SET DateStyle = German; SET bytea_output = escape');
  assert.deepEqual(await valuesOf(`SELECT date '2024-01-02', bytea '\\x5cff41'`), [
    '02.01.2024',
    Uint8Array.of(92, 255, 65),
  ]);
  assert.equal(
    JSON.stringify((await query('RESET ALL; SELECT 1 AS __proto__')).rows),
    '[{"__proto__":1}]',
  );
  for (const wrong of [new Map(), new Date(NaN), Promise.resolve(), () => 1])
    await assert.rejects(query('SELECT $1', [wrong]), TypeError);
  await assert.rejects(query("SET client_encoding = 'LATIN1'"), { code: 'ENOTSUP' });
});

test('queries share a session in order, and errors and COPY leave it usable', async () => {
  const params = [0];
  void query('CREATE TEMP TABLE log (n int)');
  for (params[0] = 1; params[0] < 4; params[0]++) void query('INSERT INTO log VALUES ($1)', params);
  assert.deepEqual(await valuesOf('TABLE log'), [1, 2, 3]);
  assert.deepEqual(await query(INSERT, [1]), {
    rows: [],
    rowCount: 1,
    fields: [],
    command: 'INSERT',
  });
  await assert.rejects(query(INSERT, [1]), { code: '23505', constraint: 't_pkey' });
  await assert.rejects(query('COPY t FROM STDIN'), /option input/);
  await assert.rejects(query('COPY t FROM STDIN', [], { input: 'x\n'.repeat(1e6) }), {
    code: '22P02',
  });
  assert.equal((await query('COPY t FROM STDIN', [], { input: new Blob(['2\n3\n']) })).rowCount, 2);
  assert.equal(new TextDecoder().decode((await query('COPY t TO STDOUT')).output), '1\n2\n3\n');
  assert.equal((await query('-- nothing')).rowCount, 0);
});

test('the client and its programs take bytes in each form, and name mistakes', async (t) => {
  for (const form of formsOf(new TextEncoder().encode('1\n2\n'))) {
    await query('TRUNCATE t; COPY t FROM STDIN', [], { input: wrong(form) });
    assert.deepEqual(await valuesOf('TABLE t'), [1, 2]);
  }
  assert.deepEqual(await valuesOf('SELECT $1::bytea', new Blob(['A'])), [Uint8Array.of(65)]);
  const script = { input: new Blob(['\\i /a.sql']), files: { '/a.sql': new Blob(['TABLE t']) } };
  assert.equal(await server.psql(['-At'], script), '1\n2\n');
  const dump = await server.pgDump(['--format=custom', '--table=t']);
  await server.pgRestore(new File([dump], 'dump'), ['--clean']);
  await assertNamed(t, [
    ['sql', query, notText],
    ['params', (value) => query('SELECT 1', value), [promise, 1, {}]],
    ['promise', (value) => query('SELECT $1', [value]), [promise]],
    ['options', (value) => query('SELECT 1', [], value), [promise, 'array']],
    ['"rowMode"', () => query('SELECT 1', [], wrong({ rowmode: 'array' })), [0]],
    ['input', (value) => query('SELECT 1', [], { input: value }), [promise, 5]],
    ['function', transaction, [promise, undefined]],
    ['max', (value) => server.pool({ max: value }), ['5', promise]],
    ['"max"', () => server.pool(wrong({ maxx: 1 })), [0]],
    ['args', (value) => server.psql(value), notText],
    ['input', (value) => server.psql([], { input: value }), [promise, 5]],
    ['dump', (value) => server.pgRestore(value), [...notText, 'a.dump']],
  ]);
});

test('a transaction resolves only if it has committed, or was told to roll back', async () => {
  const leaked = await transaction(async (tx) => {
    await tx.query(INSERT, [1]);
    assert.deepEqual(await valuesOf('TABLE t'), []);
    return tx;
  });
  await assert.rejects(leaked.query(INSERT, [2]), /has ended/);
  await transaction((tx) => tx.query(INSERT, [3]).then(tx.rollback));
  await assert.rejects(
    transaction((tx) => tx.query(INSERT, [4]).then(() => assert.fail('mine'))),
    /mine/,
  );
  await assert.rejects(
    transaction((tx) => Promise.allSettled([5, 1].map((n) => tx.query(INSERT, [n])))),
    ROLLED_BACK,
  );
  await assert.rejects(
    transaction((tx) => tx.query(INSERT, [6]).then(() => query(INSERT, [6]))),
    { code: '40P01' },
  );
  await Promise.all(
    Array.from({ length: 30 }, () => transaction((tx) => tx.query('UPDATE t SET n = n + 1'))),
  );
  assert.deepEqual(await valuesOf('TABLE t'), [31]);
});

test('a transaction goes on after its own COMMIT, as a migration must, but not after ROLLBACK', async () => {
  const insertAfter = (sql: string, n: number) =>
    transaction((tx) => tx.query(sql).then(() => tx.query(INSERT, [n])));
  await insertAfter('COMMIT', 1);
  await assert.rejects(insertAfter('ROLLBACK', 2), /has ended/);
  assert.deepEqual(await valuesOf('TABLE t'), [1]);
});

test('the rest of a transaction that has lost its connection does not commit', async () => {
  await query('BEGIN');
  await faults.dropConnections();
  await assert.rejects(query(INSERT, [1]), ROLLED_BACK);
  await assert.rejects(query('ROLLBACK TO a'), ROLLED_BACK);
  await assert.rejects(query('COMMIT'), ROLLED_BACK);
  await assert.rejects(query("BEGIN; SELECT ';COMMIT;', pg_terminate_backend(pg_backend_pid())"), {
    code: 'ERR_OUTCOME_UNKNOWN',
  });
  await assert.rejects(query(INSERT, [2]), ROLLED_BACK);
  await query('ROLLBACK');
  const interrupted = transaction(async (tx) => {
    await faults.dropConnections();
    await assert.rejects(tx.query(INSERT, [3]), ROLLED_BACK);
  });
  await assert.rejects(interrupted, ROLLED_BACK);
  assert.deepEqual(await valuesOf('TABLE t'), []);
});

test('listeners and pools survive a restore and a crash', async () => {
  const pool = await server.pool({ max: 1 });
  let heard = Promise.withResolvers<string>();
  const end = await listen('A "b', (payload) => heard.resolve(payload));
  const snapshot = await server.snapshot();
  for (const step of [() => pool.query(''), () => server.restore(snapshot), () => faults.crash()]) {
    heard = Promise.withResolvers();
    await step();
    await pool.query('SELECT pg_notify($1, $2)', ['A "b', 'é']);
    assert.equal(await heard.promise, 'é');
  }
  await assert.rejects(pool.query('BEGIN'), ROLLED_BACK);
  await Promise.all([end(), pool.end()]);
});

test('the server of backtab/test has transactions, and a new session in each test', async (t) => {
  const { run } = shellIn(t, project.directory, {
    'servers.mjs': `import { forNodeTest } from 'backtab/test'; forNodeTest({ 'postgres-18': {} });`,
    'a.test.mjs': `import { test } from 'node:test';
      import { server } from 'backtab/test';
      for (const name of 'abc') test(name, async () => {
        await server().transaction((tx) => tx.query('CREATE TABLE t ()'));
        await server().query('TABLE t; BEGIN');
      });`,
  });
  assert.match(await run('node --test --import ./servers.mjs'), /pass 3/);
});

test('Drizzle and Kysely have types that check, and transactions in a minified page', async (t) => {
  assert.deepEqual(
    await runOrmsInPage(t, project, 'postgres-18'),
    {
      note: {
        id: 1,
        at: '2024-01-02T03:04:05.678Z',
        tags: ['é', '"'],
        data: [1],
        big: '9007199254740993',
        links: [{ note: 1 }],
      },
      inside: [2, 1, 'serializable'],
      afterRollback: 2,
      kysely: ['2', 2, 0, 2],
    },
    assumption("Drizzle's proxy session can be extended", 'ports/postgres/drizzle.ts'),
  );
});

for (const versions of ormVersions) {
  test(`${versions.join(' and ')} have types that check, and work in a page`, async (t) => {
    const outcome = await runOrmVersionsInPage(t, 'postgres-18', versions);
    const { sent, received, results } = outcome as Record<string, unknown>;
    assert.deepEqual([received, results], [sent, ['bigint', 2, 1, 'serializable', '2']]);
  });
}

testSqlClient('postgres-18', project, server);
