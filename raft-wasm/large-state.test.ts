/** Real raftd processes with tens of megabytes of data: catching up, and the space of deleted keys. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { seriesSeed } from '../tests/support/random.ts';
import { until } from '../tests/support/until.ts';
import { assertCatchUp } from './testing/catch-up.ts';
import { Cluster } from './testing/cluster.ts';
import { assertSameData, fill } from './testing/data.ts';
import { assertLinearizable } from './testing/judge.ts';
import { Load } from './testing/load.ts';
import { largeValues } from './testing/workloads.ts';

const seed = seriesSeed();
/** These tests are not about elections, and they slow nodes down. */
const patient = ['--election-ticks', '40'];

test(`a slow node that returns catches up while 50 clients write (seed ${seed})`, async (context) => {
  const cluster = (await Cluster.start(3, patient)).endWith(context);
  const leader = await cluster.leader();
  const away = cluster.nodes.find((node) => node !== leader);
  assert.ok(away);
  await away.signal('SIGKILL');
  const segment = leader.files('log-').at(-1) ?? '';
  const workload = largeValues(50, 300);
  const load = new Load(seed, [leader], [workload]);
  context.after(() => load.stop());
  await load.goesOn(4 * workload.keys.length);
  await load.until('the leader has compacted its log', () => !leader.files().includes(segment));
  await assertCatchUp(cluster.nodes, load, () => {
    cluster.restart(away);
    void away.slowDown(50, 100);
  });
  assert.notEqual(away.snapshotsReceived.length, 0);
  await load.goesOn(50);
  assertLinearizable(await load.finish());
  await assertSameData(cluster.nodes);
});

test('a first member that starts late costs one snapshot', async (context) => {
  const cluster = (await Cluster.plan(3, patient)).endWith(context);
  const [first, second, late] = cluster.nodes;
  assert.ok(first && second && late);
  for (const node of [first, second]) cluster.restart(node);
  await fill(await cluster.leader(), largeValues(0, 600).keys);
  // No snapshot is due or in progress after this.
  for (const node of [first, second]) assert.equal(await cluster.ask(node, 'RAFT.SNAPSHOT'), 'OK');

  const snapshots = [first, second].map((node) => ({ node, seen: new Set<number>() }));
  const look = async (): Promise<void> => {
    for (const { node, seen } of snapshots) {
      seen.add((await node.status()).snapshot);
      assert.ok(seen.size <= 2, `node ${node.id} has had the snapshots ${[...seen].join()}`);
    }
  };
  await look();
  cluster.restart(late);
  void late.slowDown(10, 100);
  await until('the late node knows its own address', async () => {
    await look();
    const info = await late.ask('RAFT.INFO');
    return String(info).includes(`:${late.clientPort} `);
  });
  await assertSameData(cluster.nodes);
  await look();
  assert.equal(late.snapshotsReceived.length, 1);
});

test('nine tenths of the space returns after FLUSHALL, and an older snapshot stays', async (context) => {
  const cluster = (await Cluster.start(3, patient)).endWith(context);
  const leader = await cluster.leader();
  await fill(leader, largeValues(0, 600).keys);
  await assertSameData(cluster.nodes);
  const full = cluster.nodes.map((node) => ({ node, bytes: node.diskBytes() }));
  assert.equal(await cluster.ask(leader, 'FLUSHALL'), 'OK');
  assert.equal(await cluster.ask(leader, 'SET', 'kept', 'value'), 'OK');
  // No client writes from here on.
  for (const { node, bytes } of full) {
    await until(`node ${node.id} has returned the space`, () => node.diskBytes() <= bytes / 10);
  }

  await Promise.all(cluster.nodes.map((node) => node.signal('SIGKILL')));
  for (const node of cluster.nodes) {
    const snapshots = node.files('snapshot-').filter((name) => !name.endsWith('.tmp'));
    assert.ok(snapshots.length >= 2, node.files().join());
    const newest = join(node.directory, snapshots.at(-1) ?? '');
    writeFileSync(newest, readFileSync(newest).subarray(0, -1));
    cluster.restart(node);
  }
  assert.equal(await cluster.ask(leader, 'GET', 'kept'), 'value');
  assert.deepEqual(await assertSameData(cluster.nodes), ['kept']);
});
