/** The tests that the clients of PostgreSQL and MariaDB share. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { openDisk, setDiskDirectory } from 'backtab/node';
import type * as Driver from '../../ports/postgres/drizzle.ts';
import type * as Postgres from '../../ports/postgres/server.ts';
import type { ServerProject } from '../../release/servers/packed.ts';
import { linesOf } from './mistakes.ts';
import { linkOrms } from './orms-in-page.ts';
import { until } from './until.ts';

/** As Vue's `ref` wraps an object. */
function reactive<T extends object>(object: T): T {
  return new Proxy(object, {
    get(target, key, receiver) {
      const value: unknown = Reflect.get(target, key, receiver);
      const isPlain = Object.prototype.toString.call(value) === '[object Object]';
      return isPlain ? reactive(value as object) : value;
    },
  });
}

/** A folder of drizzle-kit, as `import.meta.glob` gives it. */
function folderOf(...scripts: string[]): Record<string, string> {
  const entries = scripts.map((_, index) => ({ tag: `000${index}_step`, when: index + 1 }));
  return Object.fromEntries([
    ['./drizzle/meta/_journal.json', JSON.stringify({ version: '7', entries })],
    ...entries.map(({ tag }, index) => [`./drizzle/${tag}.sql`, scripts[index]]),
  ]) as Record<string, string>;
}

/** @param running - A server with an empty table `t (n int PRIMARY KEY)` in each test. */
export function testSqlClient(name: string, project: ServerProject, running: object): void {
  const server = running as Postgres.PostgresServer;
  const isPostgres = name.startsWith('postgres');
  const [SLEEP, SLEEPERS, HISTORY] = isPostgres
    ? [
        'SELECT pg_sleep(600)',
        "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'",
        'drizzle.__drizzle_migrations',
      ]
    : [
        'SELECT SLEEP(600)',
        "SELECT 1 FROM information_schema.processlist WHERE state = 'User sleep'",
        '__drizzle_migrations',
      ];
  const quoted = (table: string): string => (isPostgres ? `"${table}"` : `\`${table}\``);
  const numbers = async (sql = 'SELECT n FROM t', on = server) =>
    (await on.query<unknown[]>(sql, [], { rowMode: 'array' })).rows.flat();
  linkOrms(project.directory);
  const load = createRequire(join(project.directory, 'index.js'));
  const { drizzle, migrate } = load(`@backtab/${name}/drizzle`) as typeof Driver;
  const { start } = load(`@backtab/${name}`) as typeof Postgres;

  test('a signal cancels a statement, whether it runs or waits, and no other', async () => {
    const pool = await server.pool({ max: 1 });
    const controller = new AbortController();
    const { signal } = controller;
    const reason = new Error('mine');
    const outcomes = Promise.allSettled([
      server.transaction((tx) => tx.query('INSERT INTO t VALUES (1)').then(() => tx.query(SLEEP)), {
        signal,
      }),
      server.transaction(
        (tx) => tx.query('INSERT INTO t VALUES (2)').then(() => new Promise(() => undefined)),
        { signal },
      ),
      server.query(SLEEP, [], { signal }),
      server.query('INSERT INTO t VALUES (3)', [], { signal }),
    ]);
    await until('both sleep', async () => (await pool.query(SLEEPERS)).rowCount === 2);
    controller.abort(reason);
    assert.deepEqual(await outcomes, Array(4).fill({ status: 'rejected', reason }));
    await assert.rejects(pool.query('INSERT INTO t VALUES (4)', [], { signal }), reason);

    // A call that waits behind another one does not wait for its turn to fail.
    const holder = new AbortController();
    const holding = pool.query(SLEEP, [], holder).catch(String);
    const waiting = { signal: AbortSignal.timeout(1) };
    await assert.rejects(
      pool.transaction(() => assert.fail(), waiting),
      { name: 'TimeoutError' },
    );
    holder.abort();
    assert.match((await holding) as string, /AbortError/);
    await assert.rejects(server.query(SLEEP, undefined, { signal: AbortSignal.timeout(200) }), {
      name: 'TimeoutError',
    });
    assert.deepEqual(await numbers(), []);
    await pool.end();
  });

  test('a statement that races its signal has taken effect exactly if it resolves', async () => {
    const kept = [];
    for (let n = 0; n < 30; n++) {
      const controller = new AbortController();
      const inserting = server.query(`INSERT INTO t VALUES (${n})`, [], {
        signal: controller.signal,
      });
      const abort = () => controller.abort();
      if (n % 3 === 0) queueMicrotask(abort);
      else setImmediate(abort);
      if (await inserting.then(Boolean, () => false)) kept.push(n);
      assert.deepEqual(await numbers('SELECT n FROM t ORDER BY n'), kept);
    }
  });

  test("db inside Drizzle's transaction gets a warning, also behind Vue's proxies", async (t) => {
    const warnings = linesOf(t, 'warn');
    const db = reactive(drizzle(server));
    let blocked: Promise<unknown> | undefined;
    await server.query('INSERT INTO t VALUES (1)', []);
    await db.transaction(async (tx) => {
      await tx.transaction((inner) => inner.execute('UPDATE t SET n = 2'));
      blocked = db.execute('UPDATE t SET n = n + 1').then();
      await until('the warning', () => warnings.length > 0);
    });
    await blocked;
    assert.match(warnings.join('\n'), /^backtab: .*five seconds.* tx .*instead of db$/);
    assert.deepEqual(await numbers(), [3]);
  });

  test('a transaction warns once that it lacks the role of query', async (t) => {
    const warnings = linesOf(t, 'warn');
    await server.query('CREATE ROLE guest; SET ROLE guest; SET ROLE NONE', []);
    await server.transaction(() => undefined);
    assert.deepEqual(warnings, []);
    for (let round = 0; round < 2; round++) {
      await server.query('SET ROLE guest', []);
      await server.transaction(() => undefined);
    }
    await server.query('SET ROLE NONE', []);
    assert.match(warnings.join('\n'), /^backtab: .*run SET ROLE in the transaction too$/);
  });

  test('typed arrays are bytes, a bigint fits into JSON, and Drizzle gets Buffers', async () => {
    const [BYTES, ID] = isPostgres
      ? ['SELECT $1::bytea AS v', "SELECT $1::jsonb->>'id' AS v"]
      : ['SELECT ? AS v', "SELECT JSON_VALUE(?, '$.id') AS v"];
    for (const array of [
      Float32Array.of(0, 1, 2).subarray(1),
      BigInt64Array.of(1n),
      Int8Array.of(-1),
    ]) {
      const v = new Uint8Array(array.buffer, array.byteOffset);
      assert.deepEqual((await server.query(BYTES, [array])).rows, [{ v }]);
    }
    assert.deepEqual((await server.query(ID, [{ id: 2n ** 53n + 1n }])).rows, [
      { v: '9007199254740993' },
    ]);
    const result = await drizzle(server).execute(
      `SELECT ${isPostgres ? "bytea '\\x00ff'" : "X'00ff'"} AS v`,
    );
    const rows: unknown = isPostgres ? result.rows : (result as unknown as unknown[])[0];
    assert.deepEqual(rows, [{ v: Buffer.of(0, 255) }]);
  });

  const CREATE = `CREATE TABLE ${quoted('notes')} (n int);\n--> statement-breakpoint\nINSERT INTO notes VALUES (1);`;
  const UPDATE = 'UPDATE notes SET n = n + 1';

  test("each of Drizzle's migrations runs once, from concurrent calls and from older releases", async () => {
    const db = drizzle(server);
    const concurrently = (files: Record<string, string>) =>
      Promise.all([db, drizzle(server), db].map((each) => migrate(each, { files })));
    await server.query('CREATE SCHEMA elsewhere; CREATE TABLE elsewhere.notes (n int)');
    await concurrently(folderOf(CREATE));
    await concurrently(folderOf(CREATE, UPDATE));
    await migrate(db, { files: folderOf(CREATE), baseline: '0000_step' });
    await assert.rejects(
      migrate(db, { files: folderOf(CREATE, UPDATE, `${UPDATE};--> statement-breakpoint\nwrong`) }),
      /wrong/,
    );
    assert.deepEqual(await numbers('SELECT n FROM notes'), [2]);
    const hashes = [CREATE, UPDATE].map((text) => createHash('sha256').update(text).digest('hex'));
    assert.deepEqual(await numbers(`SELECT hash FROM ${HISTORY} ORDER BY id`), hashes);
    await assert.rejects(
      migrate(db, { files: { './0000_step.sql': CREATE } }),
      /neither meta\/_journal/,
    );
    const lazy = { ...folderOf(CREATE), './drizzle/0000_step.sql': () => CREATE };
    await assert.rejects(migrate(db, { files: lazy }), /eager: true/);
  });

  test('a start says that it ignores another init, and migrate takes such a disk over', async (t) => {
    const warnings = linesOf(t, 'warn');
    setDiskDirectory(join(project.directory, 'disks'));
    const folder = join(project.directory, 'drizzle');
    const startWith = (files: Record<string, string>) => {
      for (const [path, text] of Object.entries(files)) {
        mkdirSync(dirname(join(project.directory, path)), { recursive: true });
        writeFileSync(join(project.directory, path), text);
      }
      return start({ disk: 'app', publish: false, init: pathToFileURL(folder) });
    };
    await (await startWith(folderOf(CREATE))).stop();
    await (await startWith(folderOf(CREATE.replaceAll('\n', '\r\n')))).stop();
    assert.deepEqual(warnings, []);
    const files = folderOf(CREATE, UPDATE);
    await using own = await startWith(files);
    assert.match(warnings.join('\n'), /^backtab: \w+ ignores init, .*differ in 0001_step\.sql\)/);
    await assert.rejects(migrate(drizzle(own), { files }), /option baseline/);
    await migrate(drizzle(own), { files, baseline: '0000_step' });
    assert.deepEqual(await numbers('SELECT n FROM notes', own), [2]);
  });

  test('a start refuses the copy of a disk that is missing or has other data', async () => {
    setDiskDirectory(join(project.directory, 'disks'));
    const disk = openDisk('other');
    await assert.rejects(start({ from: disk }), { code: 'ENOENT' });
    await disk.write('/file', 'x');
    await disk.close();
    await assert.rejects(start({ from: disk }), {
      code: 'EINVAL',
      message: /has no data of this server/,
    });
  });
}
