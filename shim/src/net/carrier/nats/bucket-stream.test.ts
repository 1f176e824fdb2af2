import assert from 'node:assert/strict';
import { suite, test, type TestContext } from 'node:test';
import { jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { NatsClock } from '../../testing/nats-clock.ts';
import { assertReaches, natsNode, type NatsNode } from '../../testing/nats-nodes.ts';
import { NatsServer } from '../../testing/nats-server.ts';
import { timeout, until } from '../../testing/sockets.ts';
import { bucketOptions, BucketStream } from './bucket-stream.ts';
import { connectTo, openBucket } from './engine.ts';
import { Leases } from './leases.ts';

const HOUR_MS = 3_600_000;

/** A server with one account, and an operator's view of it. */
async function account(t: TestContext, limits = 'enabled') {
  const server = await NatsServer.start(
    `accounts { a: { jetstream: ${limits}, users: [{ user: a, password: a }] } }`,
  );
  const clock = NatsClock.skippingWaits(t);
  const { host } = clock;
  const login = { nats: server.url, user: 'a', password: 'a' };
  const connection = await connectTo(host, 'operator', login, clock.connect);
  const nodes: NatsNode[] = [];
  t.after(async () => {
    // The clock stands still for a node without a server.
    await Promise.all(nodes.map((node) => node.leave()));
    await connection.close();
    await server.remove();
  });
  const manager = await jetstreamManager(connection);
  const { streams } = manager;
  return {
    host,
    server,
    streams,
    connection,
    bucketOf: (network: string) => new BucketStream(host, connection, manager, network),
    buckets: new Kvm(connection),
    join: async (network: string): Promise<NatsNode> => {
      const node = await natsNode(t, network, login, undefined, clock);
      nodes.push(node);
      return node;
    },
    /** Makes all buckets look older to the nodes. */
    age: (ms: number) => t.mock.method(host, 'systemTime', () => Date.now() + ms),
    networks: async () =>
      (await streams.names().next()).map((name) => name.replace('KV_backtab-1-', '')).sort(),
  };
}

suite('the bucket of a network', { timeout, concurrency: 4 }, () => {
  for (const limits of ['', ', max_file: 2MB', ', disk_max_stream_bytes: 100KB']) {
    test(`fits an account with max_bytes_required${limits}`, async (t) => {
      const { join } = await account(t, `{ max_bytes_required: true${limits} }`);
      const [one, other] = await Promise.all([join('demo'), join('demo')]);
      await assertReaches(one, other);
    });
  }

  test('is replaced when the server has lost its files', async (t) => {
    const { join, server, bucketOf, buckets } = await account(t);
    const { created } = await bucketOf('demo').open();
    await (await buckets.open('backtab-1-demo')).put('lost', 'other/holder');
    // Now the server has the entry only in its file.
    await server.kill();
    await server.start();
    server.loseMessages('KV_backtab-1-demo');
    const [one, other] = await Promise.all([join('demo'), join('demo')]);
    assert.notEqual(one.stack.name, other.stack.name);
    await assertReaches(one, other);
    assert.notEqual((await bucketOf('demo').info()).created, created);
  });

  test('is deleted by the last node that leaves', async (t) => {
    const { join, networks } = await account(t);
    const [one, other] = await Promise.all([join('demo'), join('demo')]);
    await one.leave();
    assert.deepEqual(await networks(), ['demo']);
    await other.leave();
    assert.deepEqual(await networks(), []);
  });

  test('is deleted when the last nodes leave together', async (t) => {
    const { join, networks } = await account(t);
    const nodes = await Promise.all([join('demo'), join('demo'), join('demo')]);
    await Promise.all(nodes.map((node) => node.leave()));
    assert.deepEqual(await networks(), []);
  });

  test('keeps the address of a node that joins while the last one deletes it', async (t) => {
    const { join, streams, bucketOf } = await account(t);
    const leaving = bucketOf('demo');
    await leaving.open();
    const remove = streams.delete.bind(streams);
    const joined = Promise.withResolvers<NatsNode>();
    t.mock.method(streams, 'delete', async (name: string) => {
      joined.resolve(await join('demo'));
      return remove(name);
    });
    await leaving.deleteIfUnchanged(0);
    const [one, other] = await Promise.all([joined.promise, join('demo')]);
    assert.notEqual(one.stack.name, other.stack.name);
    await assertReaches(one, other);
  });

  test('is deleted by another network when abandoned, unless an operator created it', async (t) => {
    const { join, networks, buckets, age } = await account(t);
    await buckets.create('backtab-1-own', { ttl: HOUR_MS });
    await buckets.create('unrelated', { ttl: 38_000 });
    await buckets.create('backtab-1-abandoned', bucketOptions('abandoned', HOUR_MS));
    await buckets.create('backtab-1-recent', bucketOptions('recent', 2 * HOUR_MS));
    const before = await networks();
    age(11 * HOUR_MS);
    await (await join('demo')).leave();
    assert.deepEqual(
      await networks(),
      before.filter((name) => name !== 'abandoned'),
    );
  });

  test('takes the place of an unused one in an account that is full', async (t) => {
    const { join, networks, buckets, age } = await account(t, '{ max_streams: 1 }');
    await buckets.create('backtab-1-unused', bucketOptions('unused', HOUR_MS));
    await assert.rejects(join('demo'), /maximum number of streams/);
    age(2 * HOUR_MS);
    await join('demo');
    assert.deepEqual(await networks(), ['demo']);
    await assert.rejects(join('more'), /maximum number of streams.*within its limits/);
  });

  test('is read anew when it is replaced before the first query', async (t) => {
    const { host, connection, streams } = await account(t);
    const old = await openBucket(host, connection, 'demo');
    await old.kv.put('old', 'other/holder');
    const appeared = t.mock.fn();
    const events = { appeared, isAlive: () => Promise.resolve(true), restored() {}, lost() {} };
    const leases = new Leases(host, old, { machine: 'this', id: 'holder' }, events);
    await until(() => appeared.mock.callCount() > 0);
    await streams.delete('KV_backtab-1-demo');
    await (await openBucket(host, connection, 'demo')).kv.put('new', 'other/holder');
    assert.deepEqual(await leases.query('new'), ['new']);
    await leases.close();
  });

  test('is created again when it is deleted under running nodes', async (t) => {
    const { join, streams } = await account(t);
    const [one, other] = await Promise.all([join('demo'), join('demo')]);
    await assertReaches(one, other);
    await streams.delete('KV_backtab-1-demo');
    await assertReaches(one, other);
    await assertReaches(other, one);
  });
});
