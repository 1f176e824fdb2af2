/** The HTTP interface of `backtab with`. tests/packages/databases has the other servers and the guide. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { ServerProject } from '../../../release/servers/packed.ts';
import { firstLine, lending, post, type Lease } from '../../../tests/support/leases.ts';
import { run } from '../../../tests/support/sdk.ts';
import { until } from '../../../tests/support/until.ts';

const project = new ServerProject();
await project.install('redis');
const migrate = 'migrate=redis-cli -u $REDIS_URL INCR n >> migrations.log';
const tool = await lending(project.directory, '--max-leases=2', 'redis', migrate);
after(() => tool[Symbol.asyncDispose]().finally(() => project[Symbol.dispose]()));

const CURL = ['-sN', '--noproxy', '*', '-XPOST'];
const release = ({ lease }: Lease) => post(lease, 'DELETE');
const redis = async ({ url }: { url: string }, ...words: string[]): Promise<string> =>
  (await run('redis-cli', ['-u', url, ...words])).stdout.trim();

test('the first reset says that it has discarded writes', async () => {
  const lease = await tool.lease();
  tool.expected.push(/the first reset of a lease discarded writes.*seed/);
  await redis(lease, 'INCR', 'n');
  await post(`${lease.lease}/reset`);
  await release(lease);
});

test('more clients than the limit each get the data of one migration', async () => {
  assert.equal(await redis({ url: tool.shared }, 'INCR', 'n'), '2');
  const client = async (): Promise<void> => {
    const lease = await tool.lease();
    assert.equal(lease.env['REDIS_URL'], lease.url);
    assert.equal(await redis(lease, 'INCR', 'n'), '2');
    await release(lease);
  };
  await Promise.all(Array.from({ length: 3 }, client));
  assert.equal(readFileSync(join(project.directory, 'migrations.log'), 'utf8'), '1\n');
});

test('a reset undoes writes, the clock and faults, but not a seed', async () => {
  const lease = await tool.lease();
  await redis(lease, 'SET', 'seeded', 'yes');
  await post(`${lease.lease}/seed`);
  const day = async () => new Date(parseInt(await redis(lease, 'TIME')) * 1000).toISOString();
  await post(`${lease.lease}/clock/set?time=2001-01-01T00:00:00+12:00`);
  await post(`${lease.lease}/clock/advance?ms=86400000&server=redis`);
  assert.match(await day(), /^2001-01-01T12/);
  await redis(lease, 'INCR', 'n');
  await post(`${lease.lease}/faults/fillDisk`);
  assert.match(await redis(lease, 'SAVE'), /^ERR/);
  await post(`${lease.lease}/reset`);
  assert.doesNotMatch(await day(), /^2001/);
  assert.deepEqual([await redis(lease, 'INCR', 'n'), await redis(lease, 'SAVE')], ['2', 'OK']);
  assert.equal(await redis(lease, 'GET', 'seeded'), 'yes');
  await release(lease);
  const next = await tool.lease();
  assert.equal(await redis(next, 'GET', 'seeded'), '');
  await release(next);
});

test('a time that looks like Unix seconds gets a warning', async () => {
  const lease = await tool.lease();
  tool.expected.push(/time=1900000000 is 1970-01-22.*multiply it by 1000/);
  await post(`${lease.lease}/clock/set?time=1900000000`);
  await post(`${lease.lease}/clock/set?time=1900000000000`);
  assert.match(await redis(lease, 'TIME'), /^19000000/);
  await release(lease);
});

test('a kill ends the leases of a connection and of a process', async (t) => {
  const client = spawn('curl', [...CURL, `${tool.base}/leases`]);
  t.after(() => client.kill());
  // cast: the answer to that request.
  const held = [JSON.parse(await firstLine(client.stdout)) as Lease, await tool.lease(client.pid)];
  const blocked = held.map((each) => redis(each, 'BLPOP', 'never', '0'));
  for (const each of held)
    await until(async () => (await redis(each, 'CLIENT', 'LIST')).includes('blpop'));
  const refused = await fetch(`${tool.base}/leases?timeoutMs=0`, { method: 'POST' });
  assert.match(`${refused.status} ${await refused.text()}`, /^503 .*--max-leases\n$/);
  const waiting = Promise.all([tool.lease(), tool.lease()]);
  client.kill('SIGKILL');
  await Promise.all([...blocked, ...(await waiting).map(release)]);
  for (const { lease } of held) await assert.rejects(post(`${lease}/reset`), /lease has ended/);
});

test('a bad request gets a status and one sentence', async () => {
  const taken = await tool.lease();
  const [{ base }, { lease }] = [tool, taken];
  assert.match(base, /^http:\/\/127\.0\.0\.1:\d+\/\w{32}$/);
  for (const [status, sentence, ...args] of [
    [403, /secret/, `${new URL(base).origin}/leases`],
    [403, /secret/, `${base.slice(0, -1)}x/leases`],
    [403, /web pages/, `${lease}/reset`, '-HOrigin: null'],
    [403, /web pages/, `${lease}/reset`, '-HSec-Fetch-Site: same-site'],
    [403, /Host/, `${lease}/reset`, '-HHost: localhost.example'],
    [404, /no such path/, base],
    [404, /only the actions/, `${lease}/constructor`],
    [405, /takes POST/, `${base}/leases`, '-XGET'],
    [405, /takes DELETE/, lease],
    [400, /not valid HTTP/, lease, '-XNO METHOD'],
    [400, /pid: expected/, `${base}/leases?pid=0`],
    [400, /no process/, `${base}/leases?pid=2147483647`],
    [400, /unknown key "sever"/, `${lease}/reset?sever=redis`],
    [400, /server: expected/, `${lease}/reset?server=other`],
    [400, /time: expected/, `${lease}/clock/set`, '-d{"time":"sööñ\\n"}'],
    [400, /ms: expected/, `${lease}/faults/latency`],
    [400, /ms: expected/, `${lease}/clock/advance`, '-dms='],
    [400, /twice/, `${lease}/clock/advance?ms=1`, '-dms=2'],
    [400, /JSON object/, `${lease}/reset`, '-d{'],
    [413, /at most/, `${lease}/reset`, `-d${'x'.repeat(20_000)}`],
  ] as const) {
    const { stdout } = await run('curl', [...CURL, '-w%{http_code}', ...args]);
    assert.match(stdout, new RegExp(`^.*${sentence.source}.*\n${status}$`));
  }
  await release(taken);
});
