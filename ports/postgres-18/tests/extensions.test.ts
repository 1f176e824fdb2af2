/** pg_cron under the test clock, and pgTAP. */
import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { after, suite, test } from 'node:test';
import type * as Postgres from '../server.ts';
import { ServerProject } from '../../../release/servers/packed.ts';
import { until } from '../../../tests/support/until.ts';

const HOUR_MS = 3_600_000;
const settings = { shared_preload_libraries: 'pg_cron' };
const schedule = (name: string, when: string): string =>
  `SELECT cron.schedule('${name}', '${when}', $$INSERT INTO runs VALUES ('${name}')$$);`;
const init = `CREATE EXTENSION pg_cron; CREATE TABLE runs (name text);
  ${schedule('nightly', '0 3 * * *')} ${schedule('monthly', '*/30 4 1 * *')}`;

async function takeRuns(server: Postgres.PostgresServer): Promise<string[]> {
  const { rows } = await server.query<{ name: string }>('DELETE FROM runs RETURNING name');
  return rows.map(({ name }) => name).sort();
}

async function checkJobs(server: Postgres.PostgresServer, year: number): Promise<void> {
  await server.clock.set(`${year}-06-10T12:10Z`);
  await takeRuns(server);
  for (const [hours, names] of [
    [14, []],
    [1, ['nightly']],
    [24, ['nightly']],
    [40 * 24, ['monthly', 'nightly']],
    [0, []],
  ] as const) {
    await server.clock.advance(hours * HOUR_MS);
    assert.deepEqual(await takeRuns(server), names, `${hours} hours in ${year}`);
  }
}

suite('the extensions of version 18', async () => {
  const project = new ServerProject();
  after(() => project[Symbol.dispose]());
  const { start } = await project.load<typeof Postgres>('postgres-18');

  test('pgTAP tells failures from passes, and pg_cron asks to be preloaded', async () => {
    await using server = await start({ init: 'CREATE EXTENSION pgtap; CREATE TABLE t ()' });
    const sql = "SELECT plan(2); SELECT has_table('t'); SELECT has_pk('t'); SELECT finish()";
    assert.match(await server.psql(['-Atc', sql]), /^ok 1 .*\nnot ok 2 [^]*failed 1 test of 2/m);
    await assert.rejects(server.query(init), /not preloaded.*shared_preload_libraries/);
  });

  test('due jobs have run when the clock has advanced', async () => {
    const login = { database: 'app', user: 'me', password: 'secret' };
    await using server = await start({ ...login, settings, init });
    const snapshot = await server.snapshot();
    for (const year of [2150, 1995, 2020]) await checkJobs(server, year);
    await server.clock.set('2021-06-10T12:10Z');
    assert.deepEqual(await takeRuns(server), []);
    await server.query(schedule('often', '59 seconds'));
    await server.clock.advance(60_000);
    assert.deepEqual(await takeRuns(server), ['often']);

    await server.restore(snapshot);
    await checkJobs(server, 2020);
    await server.faults.crash();
    await checkJobs(server, 2019);
    await using copy = await start({ from: snapshot });
    await checkJobs(copy, 2020);
  });

  test('jobs run in background workers, and by themselves after a step back', async () => {
    const workers = { ...settings, 'cron.use_background_workers': true };
    await using server = await start({ settings: workers, init });
    await checkJobs(server, 2020);
    await server.clock.set('2010-06-10T02:59:50Z');
    await until(async () => (await takeRuns(server)).includes('nightly'));
  });

  test('arguments preload it too, also for a new directory with another port', async () => {
    const args = ['-c', 'shared_preload_libraries=pg_cron'];
    const mounts = { '/data': { directory: mkdtempSync(join(project.directory, 'data-')) } };
    await using server = await start({ args, init, mounts, port: 6000, password: 'secret' });
    await checkJobs(server, 2020);
  });

  test('a job that waits for a lock of the test does not block the clock', async () => {
    await using server = await start({ settings, init });
    await server.transaction(async (holder) => {
      await holder.query('LOCK runs');
      await server.clock.advance(24 * HOUR_MS);
    });
    await until(async () => (await takeRuns(server)).includes('nightly'));
  });
});
