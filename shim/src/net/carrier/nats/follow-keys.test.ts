import assert from 'node:assert/strict';
import { after, before, mock, suite, test } from 'node:test';
import { jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import type { NatsConnection } from '@nats-io/nats-core';
import { NatsClock } from '../../testing/nats-clock.ts';
import { NatsServer } from '../../testing/nats-server.ts';
import { timeout, until } from '../../testing/sockets.ts';
import { type Bucket, connectTo, openBucket } from './engine.ts';
import { followKeys } from './follow-keys.ts';

suite('the keys of a network', { timeout }, () => {
  const clock = new NatsClock();
  const { host } = clock;
  // A difference between the two clocks would look like a sleep of the machine.
  mock.method(host, 'systemTime', () => host.now());
  let server: NatsServer;
  let connection: NatsConnection;
  before(async () => {
    server = await NatsServer.start();
    connection = await connectTo(host, 'test', { nats: server.url }, clock.connect);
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
          host,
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

  /** Changes a key until a watch has shown it, and the server keeps no watch any more. */
  const untilUnwatched = async (
    bucket: Bucket,
    network: string,
    keys: ReadonlyMap<string, string>,
  ): Promise<void> => {
    do await bucket.kv.put('clock', 'ticks');
    while (!keys.has('clock') || (await watches(network)) > 0);
  };

  test('are followed without a watch, once one has shown them', async () => {
    const bucket = await openBucket(host, connection, 'modern');
    await bucket.kv.put('before', 'here');
    const { keys, stop } = follow(bucket);
    await until(() => keys.has('before'));
    await untilUnwatched(bucket, 'modern', keys);
    await bucket.kv.put('backtab/1/ip/modern/10.0.0.1', 'one');
    await until(() => keys.get('backtab/1/ip/modern/10.0.0.1') === 'one');
    await bucket.kv.delete('before');
    await until(() => !keys.has('before'));
    await stop();
  });

  test('are looked at again when news are missing', async () => {
    const bucket = await openBucket(host, connection, 'lossy');
    const followed = follow({
      ...bucket,
      hear: (take) =>
        bucket.hear((news) => {
          if (news.key !== 'missed') take(news);
        }),
    });
    await untilUnwatched(bucket, 'lossy', followed.keys);
    await bucket.kv.put('missed', 'this');
    await bucket.kv.put('heard', 'that');
    await clock.advance(2000);
    await until(() => followed.keys.get('missed') === 'this');
    assert.equal(followed.rounds, 2);
    await followed.stop();
  });

  test('are looked at again after a silence, once the server answers', async () => {
    const bucket = await openBucket(host, connection, 'silent');
    let questions = 0;
    let isCut = true;
    const state = (): ReturnType<Bucket['state']> => {
      questions++;
      return isCut ? Promise.reject(new Error('timeout')) : bucket.state();
    };
    const followed = follow({ ...bucket, state });
    await untilUnwatched(bucket, 'silent', followed.keys);
    const { rounds } = followed;
    await clock.advance(2 * bucket.expiryMs);
    assert(questions > 1);
    assert.equal(followed.rounds, rounds);
    isCut = false;
    await clock.advance(bucket.expiryMs);
    assert.equal(followed.rounds, rounds + 1);
    await followed.stop();
  });

  test('are watched where an earlier version has made the bucket', async () => {
    await new Kvm(connection).create('backtab-1-old', { ttl: 38_000, history: 1 });
    const bucket = await openBucket(host, connection, 'old');
    const followed = follow(bucket);
    for (const value of ['one', 'two', 'three']) {
      await bucket.kv.put('key', value);
      await until(() => followed.keys.get('key') === value);
    }
    assert.equal(await watches('old'), 1);
    await followed.stop();
  });
});
