import assert from 'node:assert/strict';
import { after, before, suite, test } from 'node:test';
import { jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import type { NatsConnection } from '@nats-io/nats-core';
import { testHost } from '../../../host/testing/hosts.ts';
import { NatsServer } from '../../testing/nats-server.ts';
import { timeout, until } from '../../testing/sockets.ts';
import { type Bucket, connectTo, openBucket } from './engine.ts';
import { followKeys } from './follow-keys.ts';
import { connectByWebSocket } from './web-connection.ts';

suite('the keys of a network', { timeout }, () => {
  let server: NatsServer;
  let connection: NatsConnection;
  before(async () => {
    server = await NatsServer.start();
    connection = await connectTo(testHost, 'test', { nats: server.url }, connectByWebSocket);
  });
  after(async () => {
    await connection.close();
    await server.remove();
  });

  /** How many watches the server serves for a network; it forgets those that have ended later. */
  const watches = async (network: string): Promise<number> => {
    const manager = await jetstreamManager(connection, { checkAPI: false });
    const consumers = await manager.consumers.list(`KV_backtab-1-${network}`).next();
    return consumers.filter((consumer) => consumer.push_bound).length;
  };

  /** Follows a bucket as it is now; `rounds` counts how often that was begun. */
  const follow = (bucket: Bucket) => {
    const followed = { keys: new Map<string, string>(), rounds: 0, stop: async () => {} };
    let isOver = false;
    let stop = (): void => undefined;
    const run = async (): Promise<void> => {
      while (!isOver) {
        followed.rounds++;
        await followKeys(
          testHost,
          bucket,
          (change) => {
            if (change.operation === 'PUT') followed.keys.set(change.key, change.string());
            else followed.keys.delete(change.key);
          },
          (end) => (stop = end),
        );
      }
    };
    const running = run();
    followed.stop = () => {
      isOver = true;
      stop();
      return running;
    };
    return followed;
  };

  /** Changes a key until the server keeps no watch any more. */
  const untilUnwatched = async (bucket: Bucket, network: string): Promise<void> => {
    do await bucket.kv.put('clock', 'ticks');
    while ((await watches(network)) > 0);
  };

  test('are followed without a watch, once one has shown them', async () => {
    const bucket = await openBucket(testHost, connection, 'modern');
    await bucket.kv.put('before', 'here');
    const { keys, stop } = follow(bucket);
    await until(() => keys.has('before'));
    await untilUnwatched(bucket, 'modern');
    await bucket.kv.put('backtab/1/ip/modern/10.0.0.1', 'one');
    await until(() => keys.get('backtab/1/ip/modern/10.0.0.1') === 'one');
    await bucket.kv.delete('before');
    await until(() => !keys.has('before'));
    await stop();
  });

  test('are looked at again when news are missing', async () => {
    const bucket = await openBucket(testHost, connection, 'lossy');
    let isDeaf = false;
    const followed = follow({
      ...bucket,
      hear: (take) =>
        bucket.hear((news) => {
          if (!isDeaf) take(news);
        }),
    });
    await untilUnwatched(bucket, 'lossy');
    isDeaf = true;
    await bucket.kv.put('missed', 'this');
    isDeaf = false;
    await bucket.kv.put('heard', 'that');
    await until(() => followed.keys.get('missed') === 'this');
    assert.equal(followed.rounds, 2);
    await followed.stop();
  });

  test('are looked at again after a silence, once the server answers', async () => {
    const bucket = await openBucket(testHost, connection, 'silent');
    let questions = 0;
    let isCut = true;
    const state = (): ReturnType<Bucket['state']> => {
      questions++;
      return isCut ? Promise.reject(new Error('timeout')) : bucket.state();
    };
    const followed = follow({ ...bucket, state, expiryMs: 3000 });
    await untilUnwatched(bucket, 'silent');
    const { rounds } = followed;
    await until(() => questions > 1);
    assert.equal(followed.rounds, rounds);
    isCut = false;
    await until(() => followed.rounds > rounds);
    await followed.stop();
  });

  test('are watched where an earlier version has made the bucket', async () => {
    await new Kvm(connection).create('backtab-1-old', { ttl: 38_000, history: 1 });
    const bucket = await openBucket(testHost, connection, 'old');
    const followed = follow(bucket);
    for (const value of ['one', 'two', 'three']) {
      await bucket.kv.put('key', value);
      await until(() => followed.keys.get('key') === value);
    }
    assert.equal(await watches('old'), 1);
    await followed.stop();
  });
});
