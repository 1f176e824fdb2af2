/** Fills nodes with data, and compares what they hold. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { until } from '../../tests/support/until.ts';
import type { RaftdNode } from './raftd-node.ts';
import type { RedisClient } from './redis-client.ts';
import { largeValue } from './workloads.ts';

/** Gives each key a value of 100 kB. A history knows nothing of these writes. */
export async function fill(node: RaftdNode, keys: readonly string[]): Promise<void> {
  const batch = 20;
  const client = await until(`node ${node.id} accepts a client`, () =>
    node.connect().catch(() => undefined),
  );
  for (let first = 0; first < keys.length; first += batch) {
    const some = keys.slice(first, first + batch);
    await until(`node ${node.id} stores ${some.join(' ')}`, async () => {
      const asked = some.map((key) => client.ask('SET', key, largeValue(`${key} `)));
      return (await Promise.all(asked)).every((reply) => reply === 'OK');
    });
  }
  client.close();
}

async function digestOf(client: RedisClient, key: string): Promise<string> {
  const type = await client.ask('TYPE', key);
  const expiry = await client.ask('PEXPIRETIME', key);
  let value;
  if (type === 'hash') {
    // Nodes list the fields in different orders.
    const fields = await sorted(client, 'HKEYS', key);
    value = [fields, await client.ask('HMGET', key, ...fields)];
  } else {
    value = await (type === 'list' ? client.ask('LRANGE', key, 0, -1) : client.ask('GET', key));
  }
  return `${String(type)} ${String(expiry)} ${hash('sha1', JSON.stringify(value))}`;
}

async function sorted(client: RedisClient, ...command: string[]): Promise<string[]> {
  const reply = await client.ask(...command);
  assert.ok(Array.isArray(reply), String(reply));
  return reply.map(String).sort();
}

/** A digest of each key in a node's own state. */
async function contentsOf(node: RaftdNode): Promise<Map<string, string>> {
  const client = await node.connect();
  try {
    assert.equal(await client.ask('READONLY'), 'OK');
    const contents = new Map<string, string>();
    for (const key of await sorted(client, 'KEYS', '*')) {
      contents.set(key, await digestOf(client, key));
    }
    return contents;
  } finally {
    client.close();
  }
}

/** Checks that nodes hold the same data after the same entry, and returns the keys. No client may write. */
export async function assertSameData(nodes: readonly RaftdNode[]): Promise<string[]> {
  const applied = (): Promise<number[]> =>
    Promise.all(nodes.map(async (node) => (await node.status()).applied));
  const [first = new Map<string, string>(), ...others] = await until(
    'all nodes have applied the same entries',
    async () => {
      const before = await applied();
      if (new Set(before).size > 1) return undefined;
      const contents = await Promise.all(nodes.map(contentsOf));
      // A write whose client has given up may still take effect.
      return new Set([...before, ...(await applied())]).size === 1 && contents;
    },
  );
  for (const other of others) assert.deepEqual(other, first);
  return [...first.keys()];
}
