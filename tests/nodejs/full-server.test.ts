/** A database on a full file system answers, and loses nothing. BACKTAB_SERVER names its package. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type * as postgres from '../../ports/postgres/server.ts';
import type * as redis from '../../ports/redis/server.ts';
import { ServerProject } from '../../release/servers/packed.ts';
import { until } from '../support/until.ts';

const server = process.env['BACKTAB_SERVER'] || 'redis';
const project = new ServerProject();
after(() => project[Symbol.dispose]());
const entry = join(await project.install(server), 'node.js');
const { start } = await project.load<typeof postgres>(server);

const isPostgres = server.startsWith('postgres');
const isMariaDB = server.startsWith('mariadb');
const own = isPostgres ? [] : isMariaDB ? ['Aria', 'MyISAM'] : ['rdb'];
const cases = [
  ['disk', 'shared'],
  ...(isPostgres ? [['disk', 'prefix']] : []),
  ...['plain', ...own].flatMap((variant) => ['disk', 'directory'].map((place) => [place, variant])),
];

for (const words of cases) {
  test(`${server}: each call succeeds or says "no space" (${words.join(', ')})`, (t) => {
    const mount = 'mount -t tmpfs -o size=200m none "$0" && exec "$@" "$0"';
    const script = [process.execPath, join(import.meta.dirname, 'full-server.ts'), entry, ...words];
    const directory = mkdtempSync(join(project.directory, 'device-'));
    const { status, stdout, stderr } = spawnSync(
      'unshare',
      ['--map-root-user', '--mount', 'sh', '-c', mount, directory, ...script],
      { encoding: 'utf8' },
    );
    t.diagnostic(stdout);
    assert.equal(status, 0, stderr);
  });
}

if (isPostgres) {
  test(`${server}: a crash for lack of space is reported, and heal ends it`, async () => {
    await using db = await start({ init: 'CREATE TABLE t AS SELECT 1 AS n' });
    await db.faults.fillDisk();
    await assert.rejects(db.query('CHECKPOINT'), /no space/i);
    await until(() => /reinitializing[^]*(FATAL|PANIC): .*No space/.test(db.logs()));
    await assert.rejects(db.query('TABLE t'), { code: '57P03', message: /no space/ });
    const waiting = db.query('TABLE t');
    await db.faults.heal();
    assert.deepEqual((await waiting).rows, [{ n: 1 }]);
  });

  for (const prefix of ['%m: %u %d ', '%m']) {
    const settings = { log_line_prefix: prefix, log_statement: 'all' };
    test(`${server}: no statement ends it with the log prefix "${prefix}"`, async () => {
      const directory = mkdtempSync(join(project.directory, 'data-'));
      for (const place of [{}, { mounts: { '/data': { directory } } }]) {
        await using db = await start({ settings, ...place });
        for (const text of ['Quota exceeded', 'terminated; reinitializing: Quota exceeded']) {
          await assert.rejects(db.query(`SELECT '${text}'::int`), { code: '22P02' });
          await assert.rejects(db.query(`DO $$ BEGIN RAISE '${text}'; END $$`), { code: 'P0001' });
        }
        await db.query('SELECT 1');
      }
    });
  }

  test(`${server}: it survives a failed statement, a quoted panic and another crash`, async () => {
    await using db = await start({ init: 'CREATE TABLE t AS SELECT 1 AS n' });
    await db.faults.fillDisk();
    const grow = 'INSERT INTO t SELECT generate_series(2, 5000)';
    await assert.rejects(db.query(grow), { code: '53100' });
    await db.faults.heal();
    const panic = 'PANIC:  could not write: No space left on device';
    await assert.rejects(db.query(`SELECT '${panic}\n${panic}'::int`), { code: '22P02' });
    // The function takes the number for a pointer.
    await db.query("CREATE FUNCTION crash(int) RETURNS int LANGUAGE internal AS 'textlen'");
    await assert.rejects(db.query('SELECT crash(-8)'), { code: 'ERR_OUTCOME_UNKNOWN' });
    await until(() => db.logs().includes('reinitializing'));
    assert.deepEqual((await db.query('TABLE t')).rows, [{ n: 1 }]);
  });
}

if (isMariaDB) {
  test(`${server}: a write to an Aria table waits for heal, and goes on`, async () => {
    await using db = await start({ init: 'CREATE TABLE t (data longblob) ENGINE = Aria' });
    await db.faults.fillDisk();
    const waiting = db.query("INSERT INTO t VALUES (repeat('x', 100000))", []);
    await until(() => db.logs().includes('Waiting for someone to free'));
    await db.faults.heal();
    await waiting;
    assert.deepEqual((await db.query('SELECT count(*) AS n FROM t', [])).rows, [{ n: 1 }]);
  });
}

if (!isPostgres && !isMariaDB) {
  test(`${server}: after an exit for lack of space, a command waits for heal`, async () => {
    const config = { appendonly: true, appendfsync: 'always' };
    await using db = await (await project.load<typeof redis>(server)).start({ config });
    await db.faults.fillDisk();
    await assert.rejects(db.command('SET', 'key', 'value'), /no space/i);
    const waiting = db.command('PING');
    await db.faults.heal();
    assert.equal(await waiting, 'PONG');
  });
}
