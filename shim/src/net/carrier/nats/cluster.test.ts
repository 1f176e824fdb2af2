import assert from 'node:assert/strict';
import { suite, test, type TestContext } from 'node:test';
import { JetStreamApiCodes, JetStreamApiError, jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { wsconnect } from '@nats-io/nats-core';
import { testHost } from '../../../host/testing/hosts.ts';
import { Line } from '../../testing/line.ts';
import { assertReaches, eventually, natsNode } from '../../testing/nats-nodes.ts';
import { NatsServer } from '../../testing/nats-server.ts';
import { bucketOptions, BucketStream } from './bucket-stream.ts';
import { openBucket } from './engine.ts';

const STREAM = 'KV_backtab-1-demo';

/** A cluster whose JetStream can place three replicas, and an operator's view of it. */
async function startCluster(t: TestContext) {
  const servers = await NatsServer.cluster();
  const all = servers.map(({ url }) => url).join(',');
  const connection = await wsconnect({ servers: all.split(','), reconnectTimeWait: 100 });
  t.after(async () => {
    await connection.close();
    await Promise.all(servers.map((server) => server.remove()));
  });
  const { streams } = await jetstreamManager(connection, { checkAPI: false, timeout: 1000 });
  await eventually(t, () => streams.add({ name: 'ready', num_replicas: 3 }).then(() => true));
  /** The operator's requests time out during an election, and when its own server is lost. */
  const repeated = async <Answer>(request: () => Promise<Answer>): Promise<Answer> => {
    const answer = Promise.withResolvers<Answer>();
    await eventually(t, async () => {
      answer.resolve(await request());
      return true;
    });
    return answer.promise;
  };
  return {
    all,
    servers,
    streams,
    repeated,
    created: async (): Promise<string> => (await repeated(() => streams.info(STREAM))).created,
    /** The server that leads the network's bucket. */
    leader: (): Promise<NatsServer> =>
      repeated(async () => {
        const { cluster } = await streams.info(STREAM);
        return servers.find((_, index) => cluster?.leader === `s${index}`) ?? assert.fail();
      }),
    isReplicated: async (): Promise<boolean> => {
      const { cluster } = await streams.info(STREAM);
      return cluster?.replicas?.filter(({ current }) => current).length === 2;
    },
    /** Creates the bucket as release 694defe does: with one replica and no description. */
    createUnreplicated: () =>
      repeated(() =>
        new Kvm(connection).create('backtab-1-demo', {
          ...bucketOptions('demo', 38_000),
          description: '',
        }),
      ),
  };
}

/** One node's view of the network's bucket. */
async function viewFrom(t: TestContext, servers: string) {
  const connection = await wsconnect({ servers: servers.split(',') });
  t.after(() => connection.close());
  const manager = await jetstreamManager(connection, { checkAPI: false });
  return {
    connection,
    streams: manager.streams,
    bucket: new BucketStream(testHost, connection, manager, 'demo'),
  };
}

test('a node behind a slow link keeps a working bucket', { timeout: 180_000 }, async (t) => {
  const cluster = await startCluster(t);
  await (await viewFrom(t, cluster.all)).bucket.open();
  await eventually(t, cluster.isReplicated);
  const created = await cluster.created();
  const line = await Line.to((await cluster.leader()).url, 1200);
  t.after(() => line.close());
  await (await viewFrom(t, line.url)).bucket.repair();
  assert.equal(await cluster.created(), created);
});

test('a replica without a leader is not believed', { timeout: 180_000 }, async (t) => {
  const cluster = await startCluster(t);
  await (await viewFrom(t, cluster.all)).bucket.open();
  await eventually(t, cluster.isReplicated);
  const leader = await cluster.leader();
  const survivor = cluster.servers.find((server) => server !== leader) ?? assert.fail();
  const { connection, streams } = await viewFrom(t, survivor.url);
  const bucket = await openBucket(testHost, connection, 'demo');
  await Promise.all(
    cluster.servers.filter((server) => server !== survivor).map((server) => server.kill()),
  );
  await cluster.repeated(() => streams.info(STREAM));
  await assert.rejects(bucket.state(), /has no leader/);
});

// The tests mostly wait for elections.
suite('a cluster that loses one of three servers', { timeout: 180_000, concurrency: 3 }, () => {
  for (const isOld of [false, true]) {
    const bucket = isOld ? 'a bucket that had one replica' : 'a new bucket';
    test(`keeps a network with ${bucket}, whose nodes name only the lost server`, async (t) => {
      const cluster = await startCluster(t);
      if (isOld) await cluster.createUnreplicated();
      const first = await natsNode(t, 'demo', { nats: cluster.all });
      await eventually(t, cluster.isReplicated);
      const lost = await cluster.leader();
      const second = await natsNode(t, 'demo', { nats: lost.url });
      const created = await cluster.created();
      await lost.kill();
      const [third] = await Promise.all([
        natsNode(t, 'demo', { nats: cluster.all }),
        assertReaches(first, second),
      ]);
      assert.equal(third.stack.name, 'node-3');
      await assertReaches(second, third);
      assert.equal(await cluster.created(), created, 'it is the same bucket');
      const others = await Promise.all([1, 2].map(() => natsNode(t, 'new', { nats: cluster.all })));
      const [one = assert.fail(), other = assert.fail()] = others;
      await assertReaches(one, other);
      await Promise.all([first, second, third, one, other].map((node) => node.leave()));
    });
  }

  test('replaces a bucket whose only replica was on that server', async (t) => {
    const cluster = await startCluster(t);
    await cluster.createUnreplicated();
    await (await cluster.leader()).kill();
    const [one, other] = await Promise.all([
      natsNode(t, 'demo', { nats: cluster.all }),
      natsNode(t, 'demo', { nats: cluster.all }),
    ]);
    assert.notEqual(one.stack.name, other.stack.name);
    await assertReaches(one, other);
    await Promise.all([one.leave(), other.leave()]);
  });

  test('lets running nodes go first if another node has deleted the lost bucket', async (t) => {
    const cluster = await startCluster(t);
    await cluster.createUnreplicated();
    await (await cluster.leader()).kill();
    const { streams, bucket } = await viewFrom(t, cluster.all);
    const info = streams.info.bind(streams);
    const isMissing = (error: unknown): boolean =>
      error instanceof JetStreamApiError && error.code === JetStreamApiCodes.StreamNotFound;
    // The bucket is deleted between the joining node's first request and its second.
    t.mock
      .method(streams, 'info')
      .mock.mockImplementationOnce((name) =>
        info(name).finally(() =>
          eventually(t, () => cluster.streams.delete(STREAM).then(() => true, isMissing)),
        ),
      );
    const opening = bucket.open();
    let description: string | undefined;
    await eventually(t, async () => {
      ({ description } = (await cluster.streams.info(STREAM)).config);
      return description !== undefined;
    });
    await opening;
    assert.match(description ?? '', /recovering$/);
  });

  test('keeps the addresses of running nodes when it replaces their bucket', async (t) => {
    const cluster = await startCluster(t);
    // Nodes add no replicas to an operator's bucket.
    await cluster.createUnreplicated();
    await cluster.repeated(() => cluster.streams.update(STREAM, { description: 'our own' }));
    const first = await natsNode(t, 'demo', { nats: cluster.all });
    const second = await natsNode(t, 'demo', { nats: cluster.all });
    await (await cluster.leader()).kill();
    const third = await natsNode(t, 'demo', { nats: cluster.all });
    assert.equal(third.stack.name, 'node-3');
    await assertReaches(first, third);
    await assertReaches(third, second);
    assert.deepEqual([...first.messages, ...second.messages], []);
    await Promise.all([first, second, third].map((node) => node.leave()));
  });
});
