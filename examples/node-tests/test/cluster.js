import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Faults, network, spawn } from 'backtab';
import { Redis } from 'ioredis';

const program =
  process.env.RAFTD ?? new URL('../../../build/wasm/raft-wasm/raftd.wasm', import.meta.url);

/** Starts three raftd nodes on a network of their own, and resolves once they have a leader. */
export async function startCluster() {
  const name = `raft-${randomUUID()}`;
  const peers = '1=node1:7000,2=node2:7000,3=node3:7000';
  const members = await Promise.all(
    [1, 2, 3].map(async (id) => {
      const args = ['--id', `${id}`, '--peers', peers, '--data', '/raft'];
      const node = spawn({ program, args, network: name, name: `node${id}`, faults: true });
      // A node blocks if its output is not read.
      for (const output of [node.stdout, node.stderr]) void output.pipeTo(new WritableStream());
      const [{ host, port }] = await Promise.all([node.publish(6379), node.started]);
      await network(name).waitForListener(`node${id}`, 6379);
      return { node, name: `node${id}`, url: `redis://${host}:${port}` };
    }),
  );
  const faults = new Faults(name);
  const leader = await leaderAmong(members);
  return {
    faults,
    leader,
    followers: members.filter((member) => member !== leader),
    async stop() {
      faults.close();
      for (const { node } of members) node.kill();
      await Promise.all(members.map(({ node }) => node.exited));
    },
  };
}

/** Waits until one of these members is the leader. */
export async function leaderAmong(members) {
  for (;;) {
    for (const member of members) {
      const client = new Redis(member.url);
      const [role] = await client.role();
      client.disconnect();
      if (role === 'master') return member;
    }
    await sleep(50);
  }
}
