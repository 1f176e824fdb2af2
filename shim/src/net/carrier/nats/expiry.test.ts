/** The renewal and expiry of leases, in a real server's bucket and on a manual clock. */
import assert from 'node:assert/strict';
import { suite, test, type TestContext } from 'node:test';
import { jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import type { Host } from '../../../host/host.ts';
import type { Gone } from '../../../host/locks.ts';
import { NatsClock } from '../../testing/nats-clock.ts';
import { NatsServer } from '../../testing/nats-server.ts';
import { timeout } from '../../testing/sockets.ts';
import { bucketOptions } from './bucket-stream.ts';
import { type Bucket, connectTo, openBucket } from './engine.ts';
import { Leases } from './leases.ts';

/** No test lasts so long that the server itself expires a lease. */
const EXPIRY_MS = timeout;
const RENEWAL_MS = EXPIRY_MS / 6;

/** Gives the entries of a bucket the host's time in place of the server's. */
function stampBy(t: TestContext, host: Host, bucket: Bucket): void {
  const stamps: Date[] = [];
  const stampOf = (revision: number): Date => (stamps[revision] ??= new Date(host.systemTime()));
  bucket.hear(({ revision }) => stampOf(revision));
  const watch = bucket.kv.watch.bind(bucket.kv);
  t.mock.method(bucket.kv, 'watch', async () => {
    const entries = await watch();
    return {
      stop: () => entries.stop(),
      async *[Symbol.asyncIterator]() {
        for await (const entry of entries) {
          yield Object.defineProperty(entry, 'created', { value: stampOf(entry.revision) });
        }
      },
    };
  });
}

async function network(t: TestContext) {
  const server = await NatsServer.start();
  const clock = new NatsClock();
  const { host } = clock;
  t.mock.method(host, 'systemTime', () => host.timeOrigin + host.now());
  const connection = await connectTo(host, 'demo', { nats: server.url }, clock.connect);
  t.after(async () => {
    await connection.close();
    await server.remove();
  });
  await new Kvm(connection).create('backtab-1-demo', bucketOptions('demo', EXPIRY_MS));
  const bucket = await openBucket(host, connection, 'demo');
  stampBy(t, host, bucket);
  const { streams } = await jetstreamManager(connection);
  return {
    clock,
    kv: bucket.kv,
    /** Removes a lease without a notification, as the server's expiry does. */
    expire: (name: string) =>
      streams.purge('KV_backtab-1-demo', { filter: `$KV.backtab-1-demo.${name}` }),
    /** A machine that holds the lease of its own name, and has seen all others. */
    holder: async (machine: string) => {
      const events: string[] = [];
      const leases = new Leases(
        host,
        bucket,
        { machine, id: 'holder' },
        {
          appeared() {},
          isAlive: () => Promise.resolve(false),
          restored: () => events.push('restored'),
          lost: (name) => events.push(`lost ${name}`),
        },
      );
      assert(await leases.acquire(machine, 0));
      await leases.query('');
      const watch = (name: string): void => {
        const gone: Gone = (isSilent) =>
          events.push(`${isSilent === true ? 'expired' : 'released'} ${name}`);
        leases.watch(name, gone);
      };
      return { leases, events, watch };
    },
  };
}

suite('a lease', { timeout }, () => {
  test('lasts while its holder renews it, and ends when it is released', async (t) => {
    const { clock, holder } = await network(t);
    const far = await holder('far');
    const near = await holder('near');
    near.watch('far');
    await clock.advance(2 * EXPIRY_MS);
    assert.deepEqual([near.events, far.events], [[], []]);
    await far.leases.close();
    assert.deepEqual(await near.leases.query(''), ['near']);
    assert.deepEqual(near.events, ['released far']);
  });

  test('expires when it is not renewed, and no sooner', async (t) => {
    const { clock, holder, kv } = await network(t);
    await kv.put('far', 'far/holder');
    const { leases, events, watch } = await holder('near');
    watch('far');
    await clock.advance(EXPIRY_MS - 1);
    assert.deepEqual(await leases.query(''), ['far', 'near']);
    await clock.advance(RENEWAL_MS);
    assert.deepEqual(events, ['expired far']);
    assert.deepEqual(await leases.query(''), ['near']);
  });

  test('gets a full expiry after an outage, in which its holder could not renew it', async (t) => {
    const { clock, holder, kv } = await network(t);
    await kv.put('far', 'far/holder');
    const { leases, events, watch } = await holder('near');
    watch('far');
    await clock.advance(EXPIRY_MS - RENEWAL_MS / 2);
    leases.reconnected();
    await clock.advance(0);
    await leases.query('');
    await clock.advance(EXPIRY_MS - 1);
    assert.deepEqual(events, []);
    await clock.advance(RENEWAL_MS);
    assert.deepEqual(events, ['expired far']);
  });

  test('that has expired is restored by the next renewal', async (t) => {
    const { clock, holder, kv, expire } = await network(t);
    const { events } = await holder('near');
    await expire('near');
    await clock.advance(RENEWAL_MS);
    assert.deepEqual(events, ['restored']);
    assert.equal((await kv.get('near'))?.string(), 'near/holder');
  });

  test('that has expired is lost if another holder has taken it', async (t) => {
    const { clock, holder, kv, expire } = await network(t);
    const { events } = await holder('near');
    await expire('near');
    await kv.create('near', 'next/holder');
    await clock.advance(2 * RENEWAL_MS);
    assert.deepEqual(events, ['lost near']);
    assert.equal((await kv.get('near'))?.string(), 'next/holder');
  });

  for (const isRenewed of [false, true]) {
    test(`of a silent holder is waited for until it ${isRenewed ? 'is renewed' : 'expires'}`, async (t) => {
      const { clock, holder, kv, expire } = await network(t);
      await kv.put('far', 'far/holder');
      const { leases } = await holder('near');
      const results: boolean[] = [];
      void leases.acquire('far', 1000).then((isHeld) => results.push(isHeld));
      await clock.advance(3000);
      assert.equal(results.length, 0);
      await (isRenewed ? kv.put('far', 'far/holder') : expire('far'));
      await clock.advance(1000);
      assert.deepEqual(results, [!isRenewed]);
    });
  }
});
