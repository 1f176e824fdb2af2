/** The client of a shared stack's server, when the tab that runs it closes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run, Site, untilIn } from '../../../tests/browser/sharing/site.ts';
import { browserSetting } from '../../../tests/support/settings.ts';

test('a query in flight fails, later ones wait, and pools and listeners go on', async () => {
  await using site = await Site.start(browserSetting(), 'postgres-18');
  const [first, second] = [await site.open('a'), await site.open('a')];
  const join = `db = (await upWith({ db: { server: 'postgres-18', disk: 'db' } }, { shared: true })).server('db');`;
  await run(first, `${join} await db.query('CREATE TABLE t (n int)')`);
  await run(
    second,
    `${join} heard = []; pool = await db.pool();
    await db.listen('c', (payload) => heard.push(payload), { onReconnect: () => heard.push('again') });
    await pool.query('INSERT INTO t VALUES ($1)', [1]);
    lost = failure(db.transaction((tx) => tx.query('INSERT INTO t VALUES (2); SELECT pg_sleep(1000)')));`,
  );
  await untilIn(
    second,
    `(await db.query("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'")).rowCount > 0`,
  );
  await first.close();
  const later = `return (await Promise.all([pool.query('TABLE t'), db.query("NOTIFY c, 'x'")]))[0].rows`;
  assert.deepEqual(await run(second, later), [{ n: 1 }]);
  assert.match(
    String(await run(second, 'return lost')),
    /^ERR_OUTCOME_UNKNOWN: .*outcome is unknown/,
  );
  await untilIn(second, `heard.join() === 'again,x'`);
});
