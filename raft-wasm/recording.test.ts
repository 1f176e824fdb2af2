/** What raftd records of itself for whoever draws it, with real processes. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { LiveLine } from '../site/src/cluster/read-recording.ts';
import { Cluster } from './testing/cluster.ts';
import { until } from '../tests/support/until.ts';
import { readUntil } from './testing/recording.ts';

async function start(context: TestContext): Promise<Cluster> {
  const cluster = await Cluster.start(3, []);
  context.after(() => cluster.close());
  return cluster;
}

test('all nodes have the same hash after the same entry, and another one after the next', async (context) => {
  const cluster = await start(context);
  const leader = await cluster.leader();
  const hashes = async (): Promise<Set<string>> => {
    const states = cluster.nodes.map(async (node) => {
      const lines = await readUntil(node, (line) => (line.node?.state_at ?? 0) > 0);
      const last = lines.findLast((line) => line.node !== undefined)?.node;
      return `${last?.state} after ${last?.state_at}`;
    });
    return new Set(await Promise.all(states));
  };
  const agreeBut = (old: string): Promise<string> =>
    until('all nodes tell the same new hash', async () => {
      const [hash = old, ...others] = await hashes();
      return others.length === 0 && hash !== old ? hash : undefined;
    });
  await cluster.ask(leader, 'SET', 'a', '1');
  const before = await agreeBut('');
  await cluster.ask(leader, 'SET', 'a', '2');
  assert.notEqual((await agreeBut(before)).split(' ')[0], before.split(' ')[0]);
});

test('both ends tell of a message, with the time of day', async (context) => {
  const before = Date.now();
  const cluster = await start(context);
  const leader = await cluster.leader();
  const follower = cluster.nodes.find((node) => node !== leader);
  assert.ok(follower);
  // The recordings begin at different times, so only a message that recurs is surely in both.
  const type = 'MsgHeartbeat';
  const isSent = ({ message }: LiveLine) => message?.to === follower.id && message.type === type;
  const [sent, arrived] = await Promise.all([
    readUntil(leader, isSent),
    readUntil(follower, ({ arrival }) => arrival?.from === leader.id && arrival.type === type),
  ]);
  const message = sent.find(isSent);
  assert.equal(message?.message?.from, leader.id);
  assert.ok(arrived.some(({ arrival }) => arrival?.type === type));
  const time = Math.floor(message.time_us / 1000);
  assert.ok(before <= time && time <= Date.now());
});

test('an election is told with its reasons, and each role on the way', async (context) => {
  const cluster = await start(context);
  const leader = await cluster.leader();
  const follower = cluster.nodes.find((node) => node !== leader);
  assert.ok(follower);
  let recording: Promise<LiveLine[]> | undefined;
  await new Promise<void>((begun) => {
    recording = readUntil(follower, ({ node }) => {
      if (node?.role === 'StateFollower') begun();
      return node?.role === 'StateLeader';
    });
  });
  await until('it has begun', async () =>
    (await cluster.ask(leader, 'RAFT.TRANSFER', String(follower.id))) === 'OK' ? true : undefined,
  );
  const lines = (await recording) ?? [];
  assert.ok(lines.some(({ trace }) => trace?.includes(`${follower.id} became leader at term`)));
  const roles = new Set(lines.flatMap(({ node }) => node?.role ?? []));
  assert.deepEqual([...roles], ['StateFollower', 'StateCandidate', 'StateLeader']);
});
