/**
 * Clusters of the previous release's raftd and this one's, under continuing writes. An old node stops or
 * diverges if it meets a new kind of entry, snapshot or frame, so each stage compares all nodes' data.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { previousRaftd } from '../release/previous.ts';
import { testSeeds } from '../tests/support/random.ts';
import { until } from '../tests/support/until.ts';
import { Cluster, currentProgram, type Node } from './testing/cluster.ts';
import { assertSameData, fill } from './testing/data.ts';
import { assertLinearizable } from './testing/judge.ts';
import { Load } from './testing/load.ts';
import { hasCaughtUp } from './testing/raftd-node.ts';
import { RedisError, type Reply } from './testing/redis-client.ts';
import { largeValues, smallValues } from './testing/workloads.ts';

const oldProgram = await previousRaftd();

/** An old node counts 32 MiB of cached entries, so this leaves it room for the data. */
const maxMemory = 80 << 20;
const copyBytes = 4 << 20;
/** Together they exceed the limit. */
const copies = Array.from({ length: 21 }, (_, index) => `copy${index}`);

/** An old leader's follower catches up only with few large writers. */
const workloads = [smallValues(3, 12), largeValues(2, 30)].map((workload) => ({
  ...workload,
  refusals: /^(TRYAGAIN|OOM)/,
}));

const isOutOfMemory = (reply: Reply | undefined): boolean =>
  reply instanceof RedisError && reply.message.startsWith('OOM');

/** A cluster under load whose nodes change their release. */
class Upgrade {
  readonly cluster: Cluster;
  readonly nodes: readonly [Node, Node, Node];
  readonly #load: Load;

  private constructor(cluster: Cluster, seed: number) {
    const [first, second, third] = cluster.nodes;
    assert.ok(first && second && third);
    this.cluster = cluster;
    this.nodes = [first, second, third];
    this.#load = new Load(seed, cluster.nodes, workloads);
  }

  /** Starts so many of three old nodes, with data of each type in their snapshots and logs. */
  static async start(context: TestContext, seed: number, running = 3): Promise<Upgrade> {
    const cluster = (await Cluster.plan(3, ['--max-memory', `${maxMemory}`])).endWith(context);
    for (const node of cluster.nodes) node.program = oldProgram;
    for (const node of cluster.nodes.slice(0, running)) cluster.restart(node);
    const leader = await cluster.leader();
    await fill(leader, ['untouched']);
    await cluster.ask(leader, 'SETRANGE', 'original', copyBytes - 1, 'x');
    await cluster.ask(leader, 'HSET', 'hash', 'in', 'the snapshot');
    await cluster.ask(leader, 'RPUSH', 'list', 'in the snapshot');
    for (const node of cluster.nodes.slice(0, running)) await cluster.ask(node, 'RAFT.SNAPSHOT');
    await cluster.ask(leader, 'HSET', 'hash', 'and in', 'the log');
    await cluster.ask(leader, 'RPUSH', 'list', 'in the log');
    await cluster.ask(leader, 'SET', 'expiring', 'tomorrow', 'EX', 86_400);
    const upgrade = new Upgrade(cluster, seed);
    context.after(() => upgrade.#load.stop());
    await upgrade.#load.goesOn(20);
    return upgrade;
  }

  /** Restarts a node with a program, and waits until it has caught up, as the manual says. */
  async run(node: Node, program: string): Promise<void> {
    await node.signal('SIGTERM');
    node.program = program;
    this.cluster.restart(node);
    await this.awaitCatchUp(node);
  }

  async awaitCatchUp(node: Node): Promise<void> {
    await this.#until(`node ${node.id} has caught up`, async () =>
      hasCaughtUp(node, await this.cluster.leader()),
    );
    await this.#load.goesOn(10);
  }

  /** Waits until these nodes have dropped the log that they have now. */
  async outgrowLogs(nodes: readonly Node[]): Promise<void> {
    const segments = nodes.map((node) => ({ node, newest: node.files('log-').at(-1) ?? '' }));
    for (const { node, newest } of segments) {
      await this.#until(`node ${node.id} has compacted its log`, async () => {
        if (node.files('log-').at(-1) !== newest) await node.ask('RAFT.SNAPSHOT');
        return !node.files().includes(newest);
      });
    }
  }

  /** Makes a leader send a snapshot of several megabytes to a follower. */
  async sendSnapshot(leader: Node, follower: Node): Promise<void> {
    await this.lead(leader);
    await follower.signal('SIGKILL');
    await this.outgrowLogs(this.#running());
    const before = follower.snapshotsReceived.length;
    await this.run(follower, follower.program);
    assert.ok(follower.snapshotsReceived.length > before, `node ${follower.id} needed no snapshot`);
    await this.compare();
  }

  async lead(node: Node): Promise<void> {
    assert.equal(await this.cluster.ask(node, 'RAFT.TRANSFER', node.id), 'OK');
  }

  /**
   * Sends a pipeline that asks for more than --max-memory, checks that all nodes have executed
   * exactly the commands that succeeded, and deletes the copies. Returns their total size.
   */
  async exceedLimit(node: Node): Promise<number> {
    const client = await node.connect();
    const replies = await Promise.all(copies.map((key) => client.ask('COPY', 'original', key)));
    client.close();
    const keys = await this.compare();
    copies.forEach((key, index) => {
      const reply = replies[index];
      if (reply instanceof RedisError && reply.message.startsWith('UNCONFIRMED')) return;
      assert.equal(keys.includes(key), reply === 1, `${key} was answered ${String(reply)}`);
    });
    const made = copies.filter((key) => keys.includes(key)).length;
    if (made === copies.length) assert.ok(isOutOfMemory(await node.ask('SET', 'more', 'data')));
    await this.cluster.ask(node, 'DEL', ...copies);
    await this.#load.goesOn(10);
    return made * copyBytes;
  }

  /** Waits until the nodes have agreed on the limit, which then holds for a pipeline too. */
  async awaitLimit(node: Node): Promise<void> {
    await until('the limit holds', async () => (await this.exceedLimit(node)) < maxMemory);
  }

  /** Compares the data of the nodes that run, and returns the keys. */
  async compare(): Promise<string[]> {
    let keys: string[] = [];
    await this.#load.paused(async () => {
      keys = await assertSameData(this.#running());
    });
    this.#assertNoFailure();
    return keys;
  }

  async finish(): Promise<void> {
    const keys = await this.compare();
    for (const key of ['untouched', 'hash', 'list', 'expiring']) assert.ok(keys.includes(key), key);
    assertLinearizable(await this.#load.finish());
  }

  #running(): Node[] {
    return this.cluster.nodes.filter(({ running }) => running);
  }

  #assertNoFailure(): void {
    for (const { id, failures, log } of this.cluster.nodes) {
      assert.deepEqual(failures, [], `node ${id} has ended by itself`);
      // A node drops a connection after a frame that it cannot read, and a retry would hide that.
      assert.doesNotMatch(log, /it sent /);
    }
  }

  async #until(what: string, check: () => boolean | Promise<boolean>): Promise<void> {
    await this.#load.until(what, () => {
      this.#assertNoFailure();
      return check();
    });
  }
}

/** Starts the old release on a node's files, which it must refuse, and then this release again. */
async function assertRefusedByOld(upgrade: Upgrade, node: Node, message: RegExp): Promise<void> {
  await node.signal('SIGTERM');
  const logged = node.log.length;
  node.program = oldProgram;
  upgrade.cluster.restart(node);
  await until('the old release exits', () => !node.running);
  assert.deepEqual(node.failures.splice(0), ['status 1']);
  assert.match(node.log.slice(logged), message);
  await upgrade.run(node, currentProgram);
  await upgrade.compare();
}

const [seed = 1] = testSeeds(1).slice(-1);

test(`a cluster upgrades one node at a time, and can go back until the last (seed ${seed})`, async (context) => {
  const upgrade = await Upgrade.start(context, seed);
  const [first, second, last] = upgrade.nodes;
  for (const node of [first, second]) {
    await upgrade.run(node, currentProgram);
    await upgrade.sendSnapshot(last, node);
    await upgrade.exceedLimit(node);
    await upgrade.sendSnapshot(node, last);
    await upgrade.exceedLimit(node);
    await upgrade.exceedLimit(last);
    // Its log and its snapshots are the new release's work by now.
    await upgrade.run(node, oldProgram);
    await upgrade.compare();
    await upgrade.run(node, currentProgram);
  }
  await upgrade.run(last, currentProgram);
  await upgrade.awaitLimit(last);
  await upgrade.sendSnapshot(first, last);
  await assertRefusedByOld(upgrade, last, /snapshot was written by a newer version of raftd/);
  await upgrade.finish();
});

test(`new nodes wait for an old member that is down (seed ${seed})`, async (context) => {
  const upgrade = await Upgrade.start(context, seed);
  const [first, second, old] = upgrade.nodes;
  // It has run the new release once, which must not count after it has gone back.
  await upgrade.run(first, currentProgram);
  await upgrade.run(old, currentProgram);
  await upgrade.lead(first);
  await upgrade.run(old, oldProgram);
  await old.signal('SIGKILL');
  await upgrade.run(second, currentProgram);
  await upgrade.lead(first);
  await upgrade.exceedLimit(first);
  await upgrade.sendSnapshot(second, old);
  await upgrade.finish();
});

test(`new nodes wait for a first member that has never started (seed ${seed})`, async (context) => {
  const upgrade = await Upgrade.start(context, seed, 2);
  const [first, second, late] = upgrade.nodes;
  for (const node of [first, second]) await upgrade.run(node, currentProgram);
  await upgrade.exceedLimit(first);
  await upgrade.sendSnapshot(first, late);
  await upgrade.lead(late);
  await upgrade.finish();
});

test(`a node of the old release joins an upgraded cluster (seed ${seed})`, async (context) => {
  const upgrade = await Upgrade.start(context, seed);
  const [first] = upgrade.nodes;
  for (const node of upgrade.nodes) await upgrade.run(node, currentProgram);
  await upgrade.awaitLimit(first);
  await upgrade.outgrowLogs(upgrade.nodes);
  const old = await upgrade.cluster.join(4, first, oldProgram);
  await upgrade.awaitCatchUp(old);
  await until('it votes', async () => (await first.status()).voters.includes(old.id));
  await upgrade.exceedLimit(first);
  await upgrade.sendSnapshot(first, old);
  await upgrade.sendSnapshot(old, first);
  await upgrade.run(old, currentProgram);
  await upgrade.awaitLimit(old);
  await upgrade.finish();
});

test('the old release refuses a log with a new entry, and leaves it usable', async (context) => {
  const cluster = (await Cluster.plan(1, ['--max-memory', `${maxMemory}`])).endWith(context);
  const [node] = cluster.nodes;
  assert.ok(node);
  const run = async (program: string): Promise<void> => {
    await node.signal('SIGTERM');
    node.program = program;
    cluster.restart(node);
  };
  await run(oldProgram);
  assert.equal(await cluster.ask(node, 'INCR', 'count'), 1);
  // The snapshot of the node's first start must be the old release's.
  assert.equal(await cluster.ask(node, 'RAFT.SNAPSHOT'), 'OK');
  await run(currentProgram);
  assert.equal(await cluster.ask(node, 'INCR', 'count'), 2);
  await until('the limit holds', async () => {
    const client = await node.connect();
    const asked = copies.map((key) => client.ask('SETRANGE', key, copyBytes, 'x'));
    const replies = await Promise.all(asked);
    await client.ask('DEL', ...copies);
    client.close();
    return replies.some(isOutOfMemory);
  });
  await run(oldProgram);
  await until('the old release exits', () => !node.running);
  assert.deepEqual(node.failures, ['status 1']);
  assert.match(node.log, /the log has an entry from a newer version of raftd/);
  await run(currentProgram);
  assert.equal(await cluster.ask(node, 'INCR', 'count'), 3);
});
