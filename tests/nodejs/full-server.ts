/** Run by full-server.test.ts with a directory that is a small file system of its own. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Server } from 'backtab/server';
import { setDiskDirectory } from 'backtab/node';
import { until } from '../support/until.ts';

interface Database extends Server {
  query(sql: string, params: unknown[]): Promise<{ rows: { n: unknown }[] }>;
  command(...words: unknown[]): Promise<unknown>;
}

const [entry = '', place, variant = '', directory = ''] = process.argv.slice(2);
const { start } = (await import(pathToFileURL(entry).href)) as {
  start: (options: object) => Promise<Database>;
};
const [isPostgres, isMariaDB] = [/@backtab.postgres/.test(entry), /@backtab.mariadb/.test(entry)];
const isSql = isPostgres || isMariaDB;
const [filler, data] = [join(directory, 'filler'), join(directory, 'data')];
mkdirSync(data);
setDiskDirectory(data);
const options = {
  ...(place === 'disk' ? { disk: 'db' } : { mounts: { '/data': { directory: data } } }),
  ...(variant === 'shared' && { shared: true }),
  ...(variant === 'prefix' && { settings: { log_line_prefix: '%m' } }),
  ...(variant === 'rdb' && { config: { appendonly: false } }),
};

async function add(db: Database): Promise<void> {
  const item = randomBytes(100_000);
  if (isSql) await db.query(`INSERT INTO items VALUES (${isPostgres ? '$1' : '?'})`, [item]);
  else await db.command('RPUSH', 'items', item);
  // PostgreSQL crashes if a checkpoint fails.
  if (isPostgres) await db.query('CHECKPOINT', []);
  if (variant === 'rdb') await db.command('SAVE');
}

async function count(db: Database): Promise<number> {
  if (!isSql) return Number(await db.command('LLEN', 'items'));
  return Number((await db.query('SELECT count(*) AS n FROM items', [])).rows[0]?.n);
}

/** Resolves when the call has succeeded, or has failed for the right reason. */
async function answered(what: string, call: Promise<unknown>): Promise<void> {
  const began = performance.now();
  const error = await call.then(() => undefined).catch((cause: unknown) => cause as Error);
  const summary = error?.message.split('\n', 2).join(' ');
  console.log(`${what}, ${Math.round(performance.now() - began)} ms: ${summary ?? 'success'}`);
  if (error === undefined) return;
  assert.match(String(summary), /no space/i, error.message);
  assert.notEqual(Reflect.get(error, 'code'), 'ETIMEDOUT');
}

const db = await start(options);
const engine = /Aria|MyISAM/.test(variant) ? `ENGINE = ${variant}` : '';
if (isSql)
  await db.query(`CREATE TABLE items (data ${isPostgres ? 'bytea' : 'longblob'}) ${engine}`, []);
await add(db);
assert.throws(() => writeFileSync(filler, Buffer.alloc(256 << 20)), { code: 'ENOSPC' });
let stored = 1;
const failure = await (async () => {
  for (; ; stored++) await add(db);
})().catch(String);
console.log(`write ${stored}: ${failure}`);
// The reply to a failed SAVE has no text.
if (variant !== 'rdb') assert.match(failure, /no space|is full/i);
// The insert may have failed without a crash.
if (isPostgres) await answered('checkpoint', db.query('CHECKPOINT', []));
if (variant === 'rdb') {
  await db.command('BGSAVE');
  await until(async () => /bgsave_status:err/.test(String(await db.command('INFO'))));
  await answered('write', add(db));
}
for (let round = 0; round < 3; round++) await answered('query', count(db));
await answered('stop', db.stop());
const again = start(options);
await answered('start', again);
const restarted = await again.catch(() => undefined);
if (restarted) await answered('stop', restarted.stop());

rmSync(filler);
await using whole = await start(options);
const found = await count(whole);
console.log(`${found} of ${stored} items are left`);
// MyISAM does not sync its writes, so those that had not reached the disk are lost.
assert.ok(found <= stored + 1 && (found >= stored || variant === 'MyISAM'));
if (variant === 'MyISAM') {
  // The interrupted write may have left a part of its row.
  await whole.query('REPAIR TABLE items', []);
  assert.match(JSON.stringify((await whole.query('CHECK TABLE items', [])).rows), /"OK"/);
  assert.equal(await count(whole), found);
}
await add(whole);
