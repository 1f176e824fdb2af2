/**
 * The suite `snapshots`: three nodes of raftd with 135 MB, on Linux beside etcd. It measures the writes
 * during a snapshot, and how long a node that was down takes to catch up while the writes go on.
 */
import { until } from '../../tests/support/until.ts';
import { buildTargets } from '../support/build.ts';
import { Figures, ROUNDS } from '../support/figures.ts';
import { report, type Unit } from '../support/rows.ts';
import { leaderOf, startEtcd, startRaftd, type Member, type Replicated } from './stores.ts';
import { now, Trace } from './trace.ts';

const load = { clients: 50, bytes: 100_000 };
const keys = 1350;
/** A node has caught up when it lacks no more entries than two rounds of the clients' writes. */
const entriesInFlight = 2 * load.clients;
const longestCatchUpMs = 40_000;

/** With its defaults, etcd keeps every version of a value until its quota is full, and 100,000 entries in memory. */
const etcdOptions = {
  'auto-compaction-retention': '1s',
  'quota-backend-bytes': String(8 * 2 ** 30),
  'snapshot-count': String(keys),
};

const rows = {
  slowest: ['The slowest write during a snapshot', 'ms'],
  rate: ['Writes during a snapshot', 'writes/s'],
  catchUp: ['A node catches up after it missed 270 MB', 's'],
  rateMeanwhile: ['Writes while it catches up', 'writes/s'],
} as const satisfies Record<string, readonly [what: string, Unit]>;

const figures = new Figures();

/** Waits until a member has caught up, but at most for so long. */
async function catchUp(member: Member, leader: Member, limitMs = Infinity): Promise<void> {
  const end = now() + limitMs;
  const isClose = async (): Promise<boolean> => {
    const [goal, reached] = [await leader.status(), await member.status()];
    return (reached?.applied ?? -Infinity) >= (goal?.applied ?? Infinity) - entriesInFlight;
  };
  // It looks twice, since the leader's index is out of date if the member took long to answer.
  await until(
    'the node has caught up',
    async () => now() > end || ((await isClose()) && (await isClose())),
  );
}

async function measure(name: string, store: Replicated): Promise<void> {
  const add = (row: keyof typeof rows, value: number): void => figures.add(row, name, value);
  const { protocol, members } = store;
  for (let round = 0; round < ROUNDS; round++) {
    const leader = await leaderOf(members);
    for (const member of members) await catchUp(member, leader);
    using trace = new Trace({ protocol, port: leader.port }, load, keys);
    await trace.written(keys);
    const snapshot = await trace.during(() => leader.snapshot());
    add('slowest', snapshot.slowestMs);
    add('rate', snapshot.writesPerSecond);

    const followers = members.filter((member) => member !== leader);
    const away = followers[round % followers.length] ?? leader;
    await away.kill();
    await trace.written(2 * keys);
    away.start();
    const recovery = await trace.during(() => catchUp(away, leader, longestCatchUpMs));
    add('catchUp', recovery.milliseconds / 1000);
    add('rateMeanwhile', recovery.writesPerSecond);
    const took = (snapshot.milliseconds / 1000).toFixed(1);
    const all = Object.keys(rows).map(
      (row) => `${row} ${figures.of(row, name).at(-1)?.toFixed(1)}`,
    );
    console.log(`${name}: the snapshot took ${took} s; ${all.join(', ')}`);
  }
}

buildTargets('native', 'raftd', 'bench-cluster-load');
// One store runs at a time, since each goes on working after its load has ended.
for (const [name, start] of [
  ['raftd', startRaftd],
  ['etcd', () => startEtcd(etcdOptions)],
] as const) {
  const store = await start();
  try {
    await measure(name, store);
  } finally {
    await store.stop();
  }
}
for (const [row, [what, unit]] of Object.entries(rows)) {
  const baseline = { name: 'etcd 3.4', value: figures.median(row, 'etcd') };
  const value = figures.median(row, 'raftd');
  report({ table: 'raft-snapshots', what, where: 'Linux', unit, value, baseline });
}
