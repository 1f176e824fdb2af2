/** A database on a full file system answers, and loses nothing. BACKTAB_SERVER names its package. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type * as postgres from '../../ports/postgres/server.ts';
import { ServerProject } from '../../release/servers/packed.ts';
import { until } from '../support/until.ts';

const server = process.env['BACKTAB_SERVER'] || 'redis';
const project = new ServerProject();
after(() => project[Symbol.dispose]());
const entry = join(await project.install(server), 'node.js');
const { start } = await project.load<typeof postgres>(server);

const isPostgres = server.startsWith('postgres');
const own = isPostgres ? [] : [server.startsWith('mariadb') ? 'aria' : 'rdb'];
const cases = [
  ['disk', 'shared'],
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
    await assert.rejects(db.query('TABLE t'), /no space/i);
    await db.faults.heal();
    assert.deepEqual((await db.query('TABLE t')).rows, [{ n: 1 }]);
  });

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
