import assert from 'node:assert/strict';
import { suite, test, type TestContext } from 'node:test';
import { jetstreamManager } from '@nats-io/jetstream';
import type { KvWatchEntry } from '@nats-io/kv';
import { NatsClock } from '../../testing/nats-clock.ts';
import { NatsServer } from '../../testing/nats-server.ts';
import { timeout } from '../../testing/sockets.ts';
import { type Bucket, connectTo, openBucket } from './engine.ts';
import { Leases } from './leases.ts';

const HOLDER = 'other/holder';

/** A bucket on a server of its own, with leases of another machine. */
async function bucketWith(t: TestContext, ...names: string[]) {
  const server = await NatsServer.start();
  const { host, connect } = NatsClock.skippingWaits(t);
  const connection = await connectTo(host, 'demo', { nats: server.url }, connect);
  const opened: Leases[] = [];
  t.after(async () => {
    await Promise.all(opened.map((leases) => leases.close()));
    await connection.close();
    await server.remove();
  });
  const bucket = await openBucket(host, connection, 'demo');
  for (const name of names) await bucket.kv.put(name, HOLDER);
  const leasesOf = (view: Bucket): Leases => {
    const isAlive = (): Promise<boolean> => Promise.resolve(true);
    const events = { appeared() {}, isAlive, restored() {}, lost() {} };
    const leases = new Leases(host, view, { machine: 'this', id: 'holder' }, events);
    opened.push(leases);
    return leases;
  };
  return { host, bucket, connection, leasesOf };
}

/** Makes watches start after `start`, and deliver each entry after `delay`. */
function slowDown(
  t: TestContext,
  { kv }: Bucket,
  start: Promise<unknown>,
  delay: (entry: KvWatchEntry) => Promise<unknown>,
): void {
  const watch = kv.watch.bind(kv);
  t.mock.method(kv, 'watch', async () => {
    await start;
    const entries = await watch();
    return {
      stop: () => entries.stop(),
      async *[Symbol.asyncIterator]() {
        for await (const entry of entries) {
          await delay(entry);
          yield entry;
        }
      },
    };
  });
}

suite('a query', { timeout }, () => {
  test('of a joining node waits for the recovery of a bucket that was replaced', async (t) => {
    const { bucket, connection, leasesOf } = await bucketWith(t, 'one', 'two');
    const leases = leasesOf(bucket);
    assert.deepEqual(await leases.query(''), ['one', 'two']);
    await (await jetstreamManager(connection)).streams.delete('KV_backtab-1-demo');
    await bucket.stream.repair();
    await bucket.kv.put('one', HOLDER);
    // A running node that the joining one has never seen puts its lease back within the wait.
    t.mock.method(bucket.stream, 'open', () => bucket.kv.put('three', HOLDER));
    assert((await leases.query('')).includes('three'));
  });

  test('finds a lease that is renewed before a stalled watch delivers it', async (t) => {
    const { bucket, connection, leasesOf } = await bucketWith(t, 'one', 'two');
    const renewed = Promise.withResolvers<undefined>();
    slowDown(t, bucket, renewed.promise, () => connection.flush());
    const state = bucket.state.bind(bucket);
    t.mock.method(bucket, 'state').mock.mockImplementationOnce(async () => {
      const before = await state();
      for (const name of ['one', 'two']) await bucket.kv.put(name, HOLDER);
      renewed.resolve(undefined);
      return before;
    });
    assert.deepEqual(await leasesOf(bucket).query(''), ['one', 'two']);
  });

  test('does not count revisions of a bucket that has been replaced', async (t) => {
    const { host, bucket, connection, leasesOf } = await bucketWith(t, 'old', 'old', 'old');
    const queued = Promise.withResolvers<undefined>();
    const noticed = Promise.withResolvers<undefined>();
    slowDown(t, bucket, Promise.resolve(), async ({ key }) => {
      queued.resolve(undefined);
      // The new bucket's entry arrives later than several answers of the server.
      if (key === 'new') for (let count = 0; count < 10; count++) await bucket.stream.maintain();
      await noticed.promise;
      await connection.flush();
    });
    const state = async (): ReturnType<Bucket['state']> =>
      bucket.state().finally(() => noticed.resolve(undefined));
    const leases = leasesOf({ ...bucket, state });
    await queued.promise;
    await (await jetstreamManager(connection)).streams.delete('KV_backtab-1-demo');
    await (await openBucket(host, connection, 'demo')).kv.put('new', HOLDER);
    assert.deepEqual(await leases.query('new'), ['new']);
  });
});
