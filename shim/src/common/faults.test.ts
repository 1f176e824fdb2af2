import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { test, type TestContext } from 'node:test';
import { type Disk, MemoryStore, openDisk, writeFile } from '../disk/index.ts';
import { WebLocks } from '../host/locks.ts';
import { testHost } from '../host/testing/hosts.ts';
import { carrierOver } from '../net/carrier/broadcastchannel.ts';
import type { FaultPlan } from '../net/carrier/fault-plan.ts';
import { Stack } from '../net/stack.ts';
import {
  accepted,
  at,
  bytesOf,
  type Connected,
  connected,
  listening,
  receiveExactly,
  sendAll,
  textOf,
  turns,
} from '../net/testing/sockets.ts';
import { Faults } from '../page/faults.ts';
import { FaultyParts } from '../worker/faulty-parts.ts';

/** A network of one test: nodes made of the same parts as in a worker, over the real channels. */
class Fixture {
  readonly network = `test-${randomUUID().slice(0, 8)}`;
  readonly #t: TestContext;

  constructor(t: TestContext) {
    this.#t = t;
  }

  faults(): Faults {
    const faults = new Faults(this.network);
    this.#t.after(() => faults.close());
    return faults;
  }

  async parts(life = new AbortController()): Promise<FaultyParts> {
    const parts = await FaultyParts.create(
      testHost,
      this.network,
      carrierOver(testHost),
      life.signal,
    );
    this.#t.after(() => life.abort());
    return parts;
  }

  async node(name: string, ip?: string): Promise<Stack> {
    const { network } = this;
    const parts = await this.parts();
    const locks = new WebLocks(navigator.locks);
    const stack = await Stack.create({
      host: testHost,
      network,
      name,
      ip,
      locks,
      carrier: parts.carrier,
    });
    this.#t.after(() => stack.close('kill'));
    await parts.announce();
    return stack;
  }

  async disk(parts: FaultyParts, name: string): Promise<Disk> {
    const store = parts.store(new MemoryStore(undefined, `${this.network}/${name}`));
    return openDisk(testHost, store, { writeBackMs: Infinity });
  }
}

/** The errno name of a flush after a write, or `ok`. */
async function flushed(disk: Disk): Promise<string> {
  await writeFile(disk, 'file', new Uint8Array(1000));
  return disk.flush().then(
    () => 'ok',
    (error: unknown) => (error instanceof Error && 'code' in error ? String(error.code) : 'error'),
  );
}

/** A connection from the node `a` to the node `b`. */
async function pair(
  a: Stack,
  b: Stack,
  host: string,
): Promise<{ near: Connected; far: Connected }> {
  const listener = await listening(b, 'ipv4', 7000);
  const near = await connected(a, at(host, 7000));
  return { near, far: await accepted(listener) };
}

test('a link is cut once the promise resolves, and heals', async (t) => {
  const fixture = new Fixture(t);
  const faults = fixture.faults();
  const a = await fixture.node('a');
  const b = await fixture.node('b');
  const { near, far } = await pair(a, b, '10.0.0.2');
  await faults.cut('a', 'b');
  await sendAll(near, bytesOf('held'));
  await turns(20);
  assert.equal(far.connection.available(), 0);
  await faults.heal('b', 'a');
  assert.equal(textOf(await receiveExactly(far, 4)), 'held');
});

test('nodes never see the state between changes that are made together', async (t) => {
  const fixture = new Fixture(t);
  const faults = fixture.faults();
  await faults.cut('10.0.0.1', '10.0.0.2');
  const channel = new BroadcastChannel(`backtab/1/faults/${fixture.network}`);
  t.after(() => channel.close());
  const published = once(channel, 'message');
  await Promise.all([faults.heal('10.0.0.1'), faults.cutOneWay('10.0.0.1', '10.0.0.2')]);
  // cast: a channel's events are messages, and only plans are posted while there is no node.
  const [{ data }] = (await published) as [MessageEvent<{ plan: FaultPlan }>];
  assert.deepEqual(data.plan.links, [{ from: '10.0.0.1', to: '10.0.0.2', cut: true }]);
});

test('a name stays cut when a node with another address takes it', async (t) => {
  const fixture = new Fixture(t);
  const faults = fixture.faults();
  const first = await fixture.node('a');
  const b = await fixture.node('b');
  await faults.cutOneWay('b', 'a');
  await first.close('exit');
  const second = await fixture.node('a', '10.0.0.9');
  const other = await fixture.node('c', '10.0.0.1');
  // Whoever has the old address now is not meant.
  await sendAll((await pair(b, other, '10.0.0.1')).near, bytesOf('c'));
  // The handshake needs the way back, which is cut.
  const listener = await listening(b, 'ipv4', 7001);
  const near = connected(second, at('10.0.0.2', 7001));
  let isConnected = false;
  void near.then(() => (isConnected = true));
  await accepted(listener);
  await turns(20);
  assert.equal(isConnected, false);
  await faults.heal();
  await near;
});

test('disks have their faults from the start, and lose them on heal', async (t) => {
  const fixture = new Fixture(t);
  const faults = fixture.faults();
  const parts = await fixture.parts();
  const [kv, other] = [await fixture.disk(parts, 'kv'), await fixture.disk(parts, 'other')];
  await faults.disk('kv', { capacity: 0 });
  assert.deepEqual([await flushed(kv), await flushed(other)], ['ENOSPC', 'ok']);
  const later = await fixture.parts();
  await assert.rejects(fixture.disk(later, 'kv'), { code: 'ENOSPC' });
  await faults.heal();
  assert.equal(await flushed(kv), 'ok');
});

test('a commit that hangs fails when its node ends', async (t) => {
  const fixture = new Fixture(t);
  const life = new AbortController();
  const disk = await fixture.disk(await fixture.parts(life), 'kv');
  await fixture.faults().disk('kv', { hang: true });
  const flushing = flushed(disk);
  await turns(20);
  life.abort();
  assert.equal(await flushing, 'EIO');
});

test('faults of several pages add up, and each end with their page', async (t) => {
  const fixture = new Fixture(t);
  const [first, second] = [fixture.faults(), fixture.faults()];
  const disk = await fixture.disk(await fixture.parts(), 'kv');
  await Promise.all([first.disk('kv', { hang: true }), second.disk('kv', { capacity: 0 })]);
  let outcome = 'hangs';
  const flushing = flushed(disk).then((code) => (outcome = code));
  await turns(20);
  assert.equal(outcome, 'hangs');
  first.close();
  assert.equal(await flushing, 'ENOSPC');
  second.close();
  while ((await flushed(disk)) !== 'ok') await turns(1);
});

test('a control knows how many nodes obey; other controls are none', async (t) => {
  const fixture = new Fixture(t);
  const [faults] = [fixture.faults(), fixture.faults()];
  await faults.heal();
  assert.equal(faults.nodes, 0);
  const life = new AbortController();
  await fixture.parts(life);
  await fixture.parts();
  await faults.heal();
  assert.equal(faults.nodes, 2);
  life.abort();
  await faults.heal();
  assert.equal(faults.nodes, 1);
});

test('what is no plan is passed over; what has not the right form is refused', async (t) => {
  const fixture = new Fixture(t);
  const faults = fixture.faults();
  const disk = await fixture.disk(await fixture.parts(), 'kv');
  const channel = new BroadcastChannel(`backtab/1/faults/${fixture.network}`);
  t.after(() => channel.close());
  const plans = [null, {}, { links: [], frozen: [] }, { links: [], frozen: [], disks: { x: 1 } }];
  const messages = plans.map((plan) => ({ type: 'plan', from: 'x', number: 1, plan }));
  for (const message of [null, 'plan', { type: 'done' }, ...messages]) channel.postMessage(message);
  await faults.disk('kv', { capacity: 0 });
  assert.equal(await flushed(disk), 'ENOSPC');
  assert.throws(() => faults.disk('kv', { latency: -1 }), TypeError);
  assert.throws(() => faults.disk('K V', {}), /disk: expected a name .* "K V"/);
  assert.throws(() => new Faults('No Network'), /network: expected a name/);
});

test('telling the nodes ends with the control, also in the middle', async (t) => {
  const fixture = new Fixture(t);
  await fixture.parts();
  const faults = fixture.faults();
  await faults.disk('kv', { latency: 1 });
  const told = faults.heal();
  faults.close();
  await told;
  await faults.disk('kv', { latency: 1 });
});
