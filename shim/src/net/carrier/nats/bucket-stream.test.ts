import assert from 'node:assert/strict';
import { suite, test, type TestContext } from 'node:test';
import { jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { wsconnect } from '@nats-io/nats-core';
import { testHost } from '../../../host/testing/hosts.ts';
import { assertReaches, eventually, natsNode, type NatsNode } from '../../testing/nats-nodes.ts';
import { NatsServer } from '../../testing/nats-server.ts';
import { timeout, until } from '../../testing/sockets.ts';
import { bucketOptions, BucketStream } from './bucket-stream.ts';
import { openBucket } from './engine.ts';
import { Leases } from './leases.ts';

/** A server with one account, and an operator's view of it. */
async function account(t: TestContext, limits = 'enabled') {
  const server = await NatsServer.start(
    `accounts { a: { jetstream: ${limits}, users: [{ user: a, password: a }] } }`,
  );
  const connection = await wsconnect({ servers: server.url, user: 'a', pass: 'a' });
  t.after(async () => {
    await connection.close();
    await server.remove();
  });
  const manager = await jetstreamManager(connection);
  const { streams } = manager;
  return {
    server,
    streams,
    connection,
    bucketOf: (network: string) => new BucketStream(testHost, connection, manager, network),
    buckets: new Kvm(connection),
    join: (network: string) => natsNode(t, network, { nats: server.url, user: 'a', password: 'a' }),
    networks: async () =>
      (await streams.names().next()).map((name) => name.replace('KV_backtab-1-', '')).sort(),
  };
}

suite('the bucket of a network', { timeout, concurrency: true }, () => {
  for (const limits of ['', ', max_file: 2MB', ', disk_max_stream_bytes: 100KB']) {
    test(`fits an account with max_bytes_required${limits}`, async (t) => {
      const { join } = await account(t, `{ max_bytes_required: true${limits} }`);
      const [one, other] = await Promise.all([join('demo'), join('demo')]);
      await assertReaches(one, other);
      await Promise.all([one.leave(), other.leave()]);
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
    await Promise.all([one.leave(), other.leave()]);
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
    await Promise.all([one.leave(), other.leave()]);
  });

  test('is deleted by another network when abandoned, unless an operator created it', async (t) => {
    const { join, networks, buckets } = await account(t);
    await buckets.create('backtab-1-own', { ttl: 100 });
    await buckets.create('unrelated', { ttl: 38_000 });
    await buckets.create('backtab-1-abandoned', bucketOptions('abandoned', 100));
    await buckets.create('backtab-1-recent', bucketOptions('recent', 38_000));
    const before = await networks();
    await eventually(t, async () => {
      await (await join('demo')).leave();
      return !(await networks()).includes('abandoned');
    });
    assert.deepEqual(
      await networks(),
      before.filter((name) => name !== 'abandoned'),
    );
  });

  test('takes the place of an unused one in an account that is full', async (t) => {
    const { join, networks, buckets } = await account(t, '{ max_streams: 1 }');
    await buckets.create('backtab-1-unused', bucketOptions('unused', 500));
    await eventually(t, () => join('demo').then(() => true));
    assert.deepEqual(await networks(), ['demo']);
    await assert.rejects(join('more'), /maximum number of streams.*within its limits/);
  });

  test('is read anew when it is replaced before the first query', async (t) => {
    const { connection, streams } = await account(t);
    const old = await openBucket(testHost, connection, 'demo');
    await old.kv.put('old', 'other/holder');
    const appeared = t.mock.fn();
    const events = { appeared, isAlive: () => Promise.resolve(true), restored() {}, lost() {} };
    const leases = new Leases(testHost, old, { machine: 'this', id: 'holder' }, events);
    t.after(() => leases.close());
    await until(() => appeared.mock.callCount() > 0);
    await streams.delete('KV_backtab-1-demo');
    await (await openBucket(testHost, connection, 'demo')).kv.put('new', 'other/holder');
    assert.deepEqual(await leases.query('new'), ['new']);
  });

  test('is created again when it is deleted under running nodes', async (t) => {
    const { join, streams } = await account(t);
    const [one, other] = await Promise.all([join('demo'), join('demo')]);
    await assertReaches(one, other);
    await streams.delete('KV_backtab-1-demo');
    await assertReaches(one, other);
    await assertReaches(other, one);
    await Promise.all([one.leave(), other.leave()]);
  });
});
