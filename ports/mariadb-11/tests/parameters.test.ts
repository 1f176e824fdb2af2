/** The forms of parameters, and options that the client does not use. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { after, test } from 'node:test';
import { testLooseOptions } from '../../../tests/support/loose-sql-options.ts';
import { loadPackage } from './testing.ts';

const MAX_PACKET = 1 << 16;

const { start, project } = await loadPackage();
const server = await start({ settings: { max_allowed_packet: MAX_PACKET } });
after(() => server.stop());

testLooseOptions('mariadb-11', project, server);

const text = JSON.stringify({ greeting: 'Say "hello"', padding: 'x'.repeat(600) });

async function valueOf(sql: string, ...params: unknown[]): Promise<unknown> {
  return (await server.query<unknown[]>(sql, params, { rowMode: 'array' })).rows[0]?.[0];
}

for (const mode of ['STRICT_ALL_TABLES', 'NO_BACKSLASH_ESCAPES,ANSI_QUOTES', 'ORACLE']) {
  test(`a long parameter fits wherever a literal does, with ${mode}`, async () => {
    await server.query('SET sql_mode = ?', [mode]);
    for (const sql of [
      'CREATE OR REPLACE TABLE t (a varchar(1000) DEFAULT ?); INSERT INTO t VALUES (); SELECT a FROM t',
      'DELETE FROM t; ALTER TABLE t ALTER a SET DEFAULT ?; INSERT INTO t VALUES (); SELECT a FROM t',
      'CREATE OR REPLACE VIEW v AS SELECT ? AS a; SELECT a FROM v',
    ])
      assert.equal(await valueOf(sql, text), text, sql);
    await assert.rejects(
      server.query("SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = ?", ['é\\'.repeat(300)]),
      {
        errno: mode === 'STRICT_ALL_TABLES' ? 1648 : 1644,
      },
    );
  });
}

test('a parameter with a backslash fits the packet at every length up to its limit', async () => {
  await server.query('SET sql_mode = DEFAULT');
  const lengths = Array.from({ length: 40 }, (_, index) => MAX_PACKET / 2 - index);
  for (const length of [...lengths, MAX_PACKET - 200]) {
    const long = "\\'".padEnd(length, 'x');
    assert.equal(
      await valueOf('SELECT MD5(?)', long),
      createHash('md5').update(long).digest('hex'),
    );
  }
  // As a literal does, it takes the collation of the column.
  const long = '\\'.padEnd(MAX_PACKET - 200, 'x');
  await server.query('CREATE OR REPLACE TABLE t (a text COLLATE utf8mb4_swedish_ci)');
  await server.query('INSERT INTO t VALUES (?)', [long]);
  assert.equal(await valueOf('SELECT count(*) FROM t WHERE a = ?', long.toUpperCase()), 1);
});

const DEFAULT_ROW = 'INSERT INTO t () VALUES (); SELECT a FROM t';
const GIVEN_ROW = 'INSERT INTO t VALUES (?); SELECT a FROM t';

/** SQL that stores each of its parameters, and SQL that reads the value back. */
const PLACES: readonly (readonly [store: string, read: string])[] = [
  ['CREATE TABLE t (a text); INSERT INTO t VALUES (?)', 'SELECT a FROM t'],
  ['CREATE TABLE t (a text DEFAULT ?)', DEFAULT_ROW],
  ['CREATE TABLE t (a blob DEFAULT ?)', `${DEFAULT_ROW}; SELECT CONVERT(a USING utf8mb4) FROM t`],
  ['CREATE TABLE t (b int, a varchar(900) DEFAULT (CONCAT(LEFT(0, b <=> 1), ?)))', DEFAULT_ROW],
  ["CREATE TABLE t (`;'` int, /* ?; */ a varchar(900) DEFAULT ?)", DEFAULT_ROW],
  ['CREATE TABLE t (a text); ALTER TABLE t ALTER a SET DEFAULT ?', DEFAULT_ROW],
  ['CREATE TABLE t (b int, a text AS (?) STORED)', DEFAULT_ROW],
  ['CREATE TABLE t (a text COLLATE utf8mb4_swedish_ci CHECK (a = ?))', GIVEN_ROW],
  [
    'CREATE OR REPLACE TABLE test.partition (a text DEFAULT ?); RENAME TABLE test.partition TO t',
    DEFAULT_ROW,
  ],
  [
    'CREATE TABLE t (`select` int, a text, CHECK (t.select IS NULL AND a = ?))',
    'INSERT INTO t (a) VALUES (?); SELECT a FROM t',
  ],
  [
    'CREATE TABLE t (b int); ALTER TABLE t ADD a text DEFAULT CASE WHEN b THEN 0 ELSE ? END',
    DEFAULT_ROW,
  ],
  ['CREATE TABLE t SELECT ? AS a', 'SELECT a FROM t'],
  ['CREATE OR REPLACE VIEW v AS SELECT ? AS a', 'SELECT a FROM v'],
  ['CREATE OR REPLACE FUNCTION f() RETURNS text RETURN ?', 'SELECT f()'],
  ['CREATE OR REPLACE PROCEDURE p() CREATE TABLE t (a text DEFAULT ?)', `CALL p(); ${DEFAULT_ROW}`],
  [
    'CREATE TABLE t (a text); CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET NEW.a = ?',
    DEFAULT_ROW,
  ],
];

const TEXTS = ['C:\\new', "中\\', b int) -- \\", 'é😀\0\r\n\x1a\'"', '', '\\\\'.padEnd(600, 'x')];

const ROWS = '/tmp/rows.txt';

const RESET = 'SET NAMES utf8mb4, sql_mode = DEFAULT, default_storage_engine = MyISAM';

for (const setting of [
  'sql_mode = DEFAULT',
  "sql_mode = 'NO_BACKSLASH_ESCAPES,ANSI_QUOTES,EMPTY_STRING_IS_NULL'",
  'NAMES gbk',
  'collation_connection = latin1_swedish_ci',
  'collation_connection = utf16_bin',
  'character_set_client = gbk, character_set_connection = utf8mb3',
]) {
  test(`a parameter is stored as it was given after SET ${setting}`, async () => {
    const pool = await server.pool({ max: 1 });
    for (const [store, read] of PLACES) {
      for (const given of TEXTS) {
        const sql = `${RESET}; DROP TABLE IF EXISTS t; SET ${setting}; ${store}; ${RESET}; FLUSH TABLES`;
        await pool.query(sql, [given]);
        const { rows } = await pool.query(read, read.includes('?') ? [given] : []);
        assert.deepEqual(Object.values(rows[0] ?? {}), [given], store);
      }
    }
    await pool.end();
  });
}

test('a parameter is right with the settings of an earlier call', async () => {
  const pool = await server.pool({ max: 1 });
  await pool.query("SET NAMES utf8mb3, sql_mode = 'EMPTY_STRING_IS_NULL'");
  await pool.query("SET STATEMENT sql_mode = '' FOR DO 1");
  const { rows } = await pool.query('SELECT ? AS a, HEX(CONVERT(? USING utf8mb4)) AS b', [
    '',
    '😀',
  ]);
  assert.deepEqual(rows, [{ a: '', b: 'F09F9880' }]);
  await pool.query('CREATE OR REPLACE TABLE t (a enum(?, ?) COMMENT ?)', ['', 'é', '']);
  await pool.end();
});

test('a parameter keeps its value however the settings were changed', async () => {
  const pool = await server.pool({ max: 1 });
  await pool.query(
    "CREATE OR REPLACE PROCEDURE p() SET character_set_client = latin1, sql_mode = 'EMPTY_STRING_IS_NULL'",
  );
  await pool.end();
  const store =
    'CREATE OR REPLACE TABLE t (a text, b blob, c blob); INSERT INTO t VALUES (?, ?, ?)';
  for (const change of [
    'SET collation_connection = latin1_swedish_ci',
    'SET collation_connection = latin1_bin; SET character_set_connection = utf8mb4; SET collation_connection = 8',
    "SET @@sql_mode='EMPTY_STRING_IS_NULL'",
    "SET SESSION sql_mode = CONCAT(@@sql_mode, ',EMPTY_STRING_IS_NULL')",
    'SET @@character_set_client=latin1',
    'SET GLOBAL max_connections = DEFAULT, @@character_set_client := latin1',
    'SET @a = LEAST(1, 2), @@session.`character_set_client` = "latin1"',
    'SET @@collation_connection = latin1_bin',
    'SET CHARACTER SET latin1',
    '/*!40101SET NAMES latin1 */',
    'CALL p()',
    `EXECUTE IMMEDIATE 'SET NAMES latin1, sql_mode = EMPTY_STRING_IS_NULL'`,
    'SET STATEMENT max_join_size = 9 FOR SET NAMES latin1',
    "SET sql_mode = EMPTY_STRING_IS_NULL; SET STATEMENT sql_mode = '' FOR DO 1",
    'BEGIN NOT ATOMIC SET collation_connection = latin1_bin; END',
    'SET NAMES latin1; IF 0 THEN DO 1; SET NAMES utf8mb4; END IF',
  ]) {
    for (const isSameCall of [true, false]) {
      const own = await server.pool({ max: 1 });
      if (!isSameCall)
        await own.query(change).catch((error: unknown) => assert.match(String(error), /set back/));
      await own.query(`${isSameCall ? change : 'DO 1'}; ${store}; ${RESET}`, ['中', '', 'é']);
      await own.end();
      const stored = await valueOf("SELECT CONCAT(HEX(a), ',', HEX(b), ',', HEX(c)) FROM t");
      assert.equal(stored, 'E4B8AD,,C3A9', change);
    }
  }
});

test('a call after EXECUTE still gets its row count, and the names of its columns', async () => {
  await server.query(`${RESET}; CREATE OR REPLACE TABLE t (a int)`, []);
  await server.query('EXECUTE IMMEDIATE ?', ['INSERT INTO t VALUES (1), (2)']);
  assert.equal(await valueOf('SELECT CONCAT(ROW_COUNT(), ?)', 'é'), '2é');
  assert.deepEqual((await server.query('SELECT ?', ['é'])).rows, [{ é: 'é' }]);
});

test('a definition in an executable comment keeps a backslash', async () => {
  await server.query('/*!50001CREATE OR REPLACE TABLE t (a text DEFAULT ?) */', ['C:\\new']);
  assert.equal(await valueOf(DEFAULT_ROW), 'C:\\new');
});

test('an empty string fits where only quotes do, after a change of sql_mode', async () => {
  for (const mode of ["'STRICT_ALL_TABLES'", 'DEFAULT']) {
    for (const sql of [
      'SELECT N?',
      'SELECT _utf8mb4 ?',
      "SELECT * FROM JSON_TABLE('{}', '$' COLUMNS (a text PATH '$.a' DEFAULT ? ON EMPTY)) j",
      "CREATE OR REPLACE TABLE t (a int) CONNECTION = ?; SELECT ''",
    ])
      assert.equal(await valueOf(`SET sql_mode = ${mode}; ${sql}`, ''), '', sql);
  }
});

test('another character set refuses no statement that stores the right value', async () => {
  const own = await server.pool({ max: 1 });
  const table = 'CREATE OR REPLACE TABLE t (a enum(?))';
  await own.query(`SELECT 'x' INTO OUTFILE ?; CREATE OR REPLACE TABLE t (b text, a text)`, [ROWS]);
  for (const [change, sql] of [
    ['NAMES latin1', `LOAD DATA INFILE '${ROWS}' INTO TABLE t (b) SET a = ?`],
    ['NAMES latin1', "SHOW COLUMNS FROM t WHERE Field = ?; SHOW TABLES LIKE 'x'"],
    ['GLOBAL character_set_client = latin1', `${table}; INSERT INTO t VALUES (1)`],
    ['@@global.character_set_client = DEFAULT', `${table}; INSERT INTO t VALUES (1)`],
    ['@character_set_client = 1', `${table}; INSERT INTO t VALUES (1)`],
    ['collation_connection = latin1_bin', `${table}; INSERT INTO t VALUES (1)`],
    ['NAMES latin1', 'SHOW TABLES LIKE ?'],
  ] as const) {
    await own.query(`SET ${change}; ${sql}; ${RESET}`, ['é']);
    assert.equal(await valueOf('SELECT a FROM t'), 'é', sql);
  }
  await own.end();
});

test('definitions keep their constants, and take patterns and JSON', async () => {
  const json = { path: 'C:\\é"' };
  await server.query(
    `CREATE OR REPLACE TABLE t (a varchar(9) DEFAULT ? CHECK (a REGEXP ? AND a NOT LIKE 'x' ESCAPE ?), j json DEFAULT ?,
      e enum('a', 'b\\\\c') DEFAULT ?) PARTITION BY LIST COLUMNS (a) (PARTITION p VALUES IN (?)); FLUSH TABLES`,
    ['\\1', '^\\\\\\d$', '\\', json, 'b\\c', '\\1'],
  );
  const { rows } = await server.query('INSERT INTO t () VALUES (); SELECT * FROM t', []);
  assert.deepEqual(rows, [{ a: '\\1', j: json, e: 'b\\c' }]);
  const ofColumn = "SELECT column_default FROM information_schema.columns WHERE table_name = 't'";
  assert.equal(await valueOf(`${ofColumn} AND column_name = 'a'`), "'\\\\1'");
});

test('only what a comment or an ENUM would not keep is refused', async () => {
  const table = 'CREATE OR REPLACE TABLE t';
  for (const [sql, given] of [
    [`${table} (a int) COMMENT = ?`, '😀'],
    [`${table} (a int COMMENT ?)`, '😀'],
    [`${table} (a int); ALTER TABLE t COMMENT ?`, 'a\0b'],
    [`${table} (a int, KEY (a) COMMENT ?)`, 'a\0b'],
    [`SET NAMES latin1; ${table} (a enum(?))`, 'é'],
    [`SET collation_connection = latin1_bin; ${table} (a enum(?))`, '中'],
    [`SET sql_mode = 'EMPTY_STRING_IS_NULL'; ${table} SELECT N?`, ''],
  ] as const)
    await assert.rejects(server.query(sql, [given]), TypeError);
  await assert.rejects(
    server.query(`SET NAMES ?; ${table} (a enum(?))`, ['latin1', 'é']),
    TypeError,
  );
  for (const [sql, given] of [
    [`${table} (a int); ALTER TABLE t MODIFY a int COMMENT ?`, 'a\0b'],
    [`SET NAMES gbk; SET NAMES utf8mb4; ${table} (a int) COMMENT ?`, 'é'],
    [`${table} (comment text, CHECK (comment = ?))`, '😀'],
    [`${table} (a enum(?))`, '😀'],
  ] as const)
    await server.query(sql, [given]);
});
