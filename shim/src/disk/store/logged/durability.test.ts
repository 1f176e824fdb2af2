/** Each way of a commit through a write-ahead log, followed by a power loss or by another owner. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ManualHost } from '../../../host/testing/hosts.ts';
import { DiskError } from '../../error.ts';
import { isPending, ManualStore } from '../../testing/manual-store.ts';
import { PowerLossLog } from '../../testing/power-loss-log.ts';
import { Random } from '../../testing/random.ts';
import { addRecord, deleteBlocks, wholeJournal } from '../../testing/records.ts';
import type { Durability, Key, Store } from '../store.ts';
import { HEADER_SIZE } from './format.ts';
import type { LogWriter } from './log-place.ts';
import { takeFile } from './pool.ts';
import { LoggedSnapshot } from './snapshot.ts';
import type { LoggedStoreOptions } from './owner.ts';
import { LoggedStore } from './store.ts';

const LOG_SIZE = 64 << 10;

/** A record of this size starts a drain. */
const DRAIN_SIZE = LOG_SIZE / 4;

const reserve = { keep: () => Promise.resolve(), release: () => Promise.resolve(1) };

/** A store with a log, and a clock that stands still. */
class Owner {
  readonly host = new ManualHost();
  readonly store: ManualStore;
  readonly place: PowerLossLog;
  readonly logged: LoggedStore;

  constructor(store: ManualStore, place: PowerLossLog, options?: Partial<LoggedStoreOptions>) {
    this.store = store;
    this.place = place;
    this.logged = new LoggedStore(this.host, store, place, {
      log: true,
      maxSize: LOG_SIZE,
      ...options,
    });
  }

  /** Overwrites the value immediately, as a caller may. */
  add(key: number, length = 8, durability: Durability = 'strict'): Promise<void> {
    const record = addRecord(key, length);
    const committing = this.logged.commit([record], durability);
    record.value.fill(0);
    return committing;
  }

  /** The same for a removal on a full disk. */
  remove(key: number, length = 8): Promise<void> {
    const record = addRecord(key, length);
    const committing = this.logged.commit([deleteBlocks, record], 'strict', true);
    record.value.fill(0);
    return committing;
  }

  /** Checks that a power loss now leaves the records up to that one. */
  async assertDurable(last: number): Promise<void> {
    const { logged } = new Owner(this.store.afterPowerLoss(), this.place.onlyFlushed());
    await logged.open();
    await assertRecords(logged, last);
  }

  snapshot(): LoggedSnapshot {
    return new LoggedSnapshot(this.host, () => new ManualStore(this.store.medium), this.place);
  }
}

async function assertRecords(store: Store, last: number): Promise<void> {
  const found = (await store.read('journal')).map(({ key, value }) => [key, value[0]]);
  assert.deepEqual(
    found,
    Array.from({ length: last }, (_, i): Key[] => [i + 1, i + 1]),
  );
}

/** An owner after that many commits. The first mounts, the second writes the mark, and the third is in the log. */
async function ownerAfter(commits: number, options?: Partial<LoggedStoreOptions>): Promise<Owner> {
  const owner = new Owner(new ManualStore(), new PowerLossLog(new Random(1)), options);
  owner.place.logs.put('1-a', new Uint8Array(0));
  await owner.logged.open();
  for (let key = 1; key <= commits; key++) await owner.add(key);
  await setImmediate();
  return owner;
}

for (const log of [true, false]) {
  test(`each strict commit is durable ${log ? 'with' : 'without'} a log`, async () => {
    const owner = await ownerAfter(0, { log });
    for (const [index, length] of [8, 8, 8, DRAIN_SIZE, 8, LOG_SIZE, 8].entries()) {
      await owner.add(index + 1, length);
      await setImmediate();
      await owner.assertDurable(index + 1);
    }
    await owner.remove(8);
    await owner.assertDurable(8);
    Object.assign(owner.place, { reserve });
    await owner.remove(9);
    await owner.assertDurable(9);
    await owner.logged.close();
    await assertRecords(await opened(owner.store.afterPowerLoss()), 9);
  });
}

async function opened(store: Store): Promise<Store> {
  await store.open();
  return store;
}

test('a commit is durable if there is no space to begin a log', async () => {
  const owner = await ownerAfter(1);
  owner.place.fullPercent = 100;
  await owner.add(2);
  await owner.assertDurable(2);
});

test('only a fenced commit begins a log', async () => {
  const { logged, store } = await ownerAfter(1);
  await logged.commit([deleteBlocks], 'strict');
  assert.deepEqual(await store.read('meta'), []);
});

test('a fence that is not the last operation is refused', async () => {
  const { logged } = await ownerAfter(2);
  await assert.rejects(logged.commit([addRecord(3), deleteBlocks], 'strict'), RangeError);
});

test('a store whose log is missing shows no outdated records', async () => {
  const { store } = await ownerAfter(3);
  const next = await opened(new Owner(store, new PowerLossLog(new Random(1))).logged);
  await assert.rejects(next.read('journal'), { code: 'EIO', message: /is missing/ });
});

test('a log is kept if the commit of its mark fails, since the mark may be stored', async (t) => {
  const owner = await ownerAfter(1);
  const commit = owner.store.commit.bind(owner.store);
  const breaking: typeof commit = (...all) =>
    commit(...all).then(() => assert.fail('disconnected'));
  t.mock.method(owner.store, 'commit', breaking, { times: 1 });
  await assert.rejects(owner.add(2), /disconnected/);
  await assertRecords(await opened(new Owner(owner.store, owner.place).logged), 2);
});

test('commits overlap only once they are known to bypass the log', async () => {
  for (const [commits, log, overlaps] of [
    [0, false, false],
    [1, true, false],
    [1, false, true],
  ] as const) {
    const { store, logged } = await ownerAfter(commits, { log });
    store.canOverlap = true;
    assert.equal(logged.canOverlap, overlaps);
  }
});

test('a commit that has to wait for a drain is durable', async () => {
  const owner = await ownerAfter(2);
  owner.store.holds = true;
  await owner.add(3, 50_000);
  const waiting = owner.add(4, 10_000);
  assert.ok(await isPending(waiting));
  await assertRecords(owner.logged, 3);
  await owner.store.end();
  await waiting;
  await owner.assertDurable(4);
});

test('no commit completes during a read', async (t) => {
  const owner = await ownerAfter(2);
  const { promise, resolve } = Promise.withResolvers<Key[]>();
  t.mock.method(owner.store, 'keys', () => promise);
  const reading = owner.logged.keys('journal', wholeJournal);
  const committing = owner.add(3);
  assert.ok(await isPending(committing));
  resolve([1, 2]);
  assert.deepEqual(await reading, [1, 2]);
  await committing;
});

test('a drain without space loses nothing, and only removals are committed after it', async () => {
  const owner = await ownerAfter(2);
  owner.store.fault = 'full';
  await owner.add(3, DRAIN_SIZE);
  await setImmediate();
  await assert.rejects(owner.add(4), { reason: 'full' });
  await owner.remove(4);
  assert.deepEqual(owner.store.commits.at(-1), {
    operations: [deleteBlocks],
    durability: 'strict',
  });
  await owner.assertDurable(4);
  owner.store.fault = undefined;
  await owner.add(5);
  await owner.assertDurable(5);
});

test('a removal that never fits fails', async () => {
  const owner = await ownerAfter(1, { log: false });
  Object.assign(owner.place, { reserve });
  owner.store.fault = 'full';
  const refused = assert.rejects(owner.remove(2), { reason: 'full' });
  await setImmediate();
  await owner.host.advance(60_000, setImmediate);
  await refused;
});

for (const cause of ['a failed drain', 'a lost connection']) {
  test(`${cause} ends all commits, and leaves the log to the next owner`, async (t) => {
    const owner = await ownerAfter(2);
    const { store, place, logged } = owner;
    const lost = (logged.onlost = t.mock.fn<() => void>());
    store.holds = true;
    await owner.add(3, 50_000);
    store.holds = false;
    const refused = assert.rejects(owner.add(4, 10_000), { reason: 'failed' });
    if (cause === 'a lost connection') store.onlost?.(new DiskError('EIO', 'lost'));
    await store.end(cause === 'a failed drain' ? 'failed' : 'full');
    await refused;
    await assert.rejects(owner.add(4), { reason: 'failed' });
    assert.equal(lost.mock.callCount(), 1);
    await assertRecords(await opened(new Owner(store, place).logged), 3);
  });
}

for (const isAbrupt of [false, true]) {
  test(`${isAbrupt ? 'an abrupt' : 'an orderly'} close waits for the drain in flight`, async () => {
    const owner = await ownerAfter(2);
    owner.store.holds = true;
    await owner.add(3, DRAIN_SIZE);
    owner.store.holds = false;
    const closing = owner.logged.close(isAbrupt);
    assert.ok(await isPending(closing));
    await owner.store.end('full');
    await closing;
    await owner.assertDurable(3);
  });
}

test('a drain is fenced by its newest record', async () => {
  const owner = await ownerAfter(4);
  await owner.store.commit([addRecord(4)]);
  await owner.logged.close();
  assert.deepEqual(owner.store.medium.keys('journal', wholeJournal), [1, 2, 4]);
});

test('an owner cannot mount while an earlier one has the log open', async () => {
  const { store, place } = await ownerAfter(3);
  const { logged, host } = new Owner(store, place);
  const refused = assert.rejects(logged.open(), { code: 'EBUSY' });
  await setImmediate();
  await host.advance(6000, setImmediate);
  await refused;
});

test('an owner that has waited for the log reads the mark again', async () => {
  const earlier = await ownerAfter(3);
  const { logged, host } = new Owner(new ManualStore(earlier.store.medium), earlier.place);
  const opening = logged.open();
  assert.ok(await isPending(opening));
  await earlier.logged.close();
  await host.advance(1000, setImmediate);
  await opening;
  await assertRecords(logged, 3);
});

test('a mount conflicts with a log that was begun since the store was opened', async () => {
  const earlier = await ownerAfter(1);
  const next = new Owner(new ManualStore(earlier.store.medium), earlier.place);
  await next.logged.open();
  for (const key of [2, 3]) await earlier.add(key);
  await earlier.logged.close(true);
  await assert.rejects(next.add(4), { reason: 'conflict' });
  await assertRecords(next.logged, 3);
});

test("another disk does not take a killed owner's log", async () => {
  const { logged, place, host } = await ownerAfter(3);
  await logged.close(true);
  assert.notEqual((await takeFile(place, host))?.name, '1-a');
});

test("a killed owner's log is flushed before its deletions reach a full store", async () => {
  const owner = await ownerAfter(2);
  await owner.logged.commit([deleteBlocks, addRecord(3)], 'relaxed');
  await owner.logged.close(true);
  owner.store.fault = 'full';
  await new Owner(owner.store, owner.place).logged.open();
  await owner.assertDurable(3);
});

test("a page's removal on a full disk succeeds only if a worker has written it and all before it", async (t) => {
  const { store, place, logged } = await ownerAfter(3);
  await logged.close(true);
  const open = place.logs.open.bind(place.logs);
  const writeLog = t.mock.fn<LogWriter>(async (name, writes) => {
    const file = (await open(name)) ?? assert.fail();
    for (const { bytes, at } of writes) file.write(bytes, { at });
    file.flush();
    file.close();
    return true;
  });
  t.mock.method(place.logs, 'open', () => Promise.resolve(undefined));
  store.fault = 'full';
  const page = new Owner(store, place, { log: false, writeLog });
  await page.logged.open();
  await assert.rejects(page.remove(4, LOG_SIZE), { reason: 'full' });
  await page.remove(4);
  writeLog.mock.mockImplementationOnce(() => Promise.resolve(false));
  for (const key of [5, 6]) await assert.rejects(page.remove(key), { reason: 'full' });
  await page.assertDurable(4);
});

test('a request for a drain is done when the store has all earlier commits', async () => {
  for (const fault of [undefined, 'full'] as const) {
    const owner = await ownerAfter(2);
    owner.store.holds = true;
    await owner.add(3, DRAIN_SIZE);
    await owner.add(4);
    const request = owner.place.requestDrain(owner.host, 'test');
    await owner.store.end();
    assert.equal(request.isDone, false);
    await owner.store.end(fault);
    assert.equal(request.isDone, fault === undefined);
  }
});

test('a snapshot reports no damage for a log that changes or is freed while it is read', async (t) => {
  const owner = await ownerAfter(3);
  const { logs } = owner.place;
  const read = logs.read.bind(logs);
  const torn = () => read('1-a', HEADER_SIZE);
  const freed = () => owner.logged.close().then(() => read('1-a'));
  for (const reading of [torn, freed]) {
    t.mock.method(logs, 'read', reading, { times: 1 });
    await assertRecords(await opened(owner.snapshot()), 3);
  }
});

test('a commit during the drain of a close is refused, and not freed with the log', async () => {
  const owner = await ownerAfter(3);
  const closing = owner.logged.close();
  await assert.rejects(owner.add(4), /the store is closed/);
  await closing;
  await owner.assertDurable(3);
});
