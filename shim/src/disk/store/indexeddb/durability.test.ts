/** What the store asks of each browser so that no commit is lost, and how it takes their failures. */
import assert from 'node:assert/strict';
import { after, test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import 'fake-indexeddb/auto';
import { chromium, extendNavigator, firefox } from '../../testing/navigator.ts';
import { recordIndexedDb } from '../../testing/recording-indexeddb.ts';
import { addRecord, deleteBlocks, wholeJournal } from '../../testing/records.ts';
import { nameInOrigin } from '../names.ts';
import type { StoreOperation } from '../store.ts';
import { addToCatalog } from './catalog.ts';
import { request } from './records.ts';
import { IndexedDbSnapshot } from './snapshot.ts';
import { diskNames, IndexedDbStore } from './store.ts';

const recording = recordIndexedDb();
after(() => recording.stop());
const lastTransaction = () => recording.transactions.at(-1) ?? assert.fail();

const putBlock = (length: number): StoreOperation => ({
  kind: 'put',
  table: 'blocks',
  key: [2, 0],
  value: new Uint8Array(length),
});

let disks = 0;

/** A new store, its connection, and the databases that it has opened, in order. */
async function openStore(t: TestContext) {
  const { mock } = t.mock.method(indexedDB, 'open');
  const store = new IndexedDbStore({ name: `net/${++disks}` });
  await store.open();
  t.after(() => store.close());
  const database =
    mock.calls.findLast((call) => call.arguments[0] === nameInOrigin(store.name))?.result?.result ??
    assert.fail();
  return { store, database, opened: mock.calls.map((call) => call.arguments[0]) };
}

/** Aborts the next transactions of a connection with an error of that name. */
function abortNext(t: TestContext, database: IDBDatabase, name: string, times = 1): void {
  const begin = database.transaction.bind(database);
  const abort: typeof begin = (...parameters) => {
    const transaction = begin(...parameters);
    transaction.commit = () => {
      transaction.onerror = null;
      transaction.abort();
      Object.assign(transaction, { error: new DOMException('refused', name) });
    };
    return transaction;
  };
  t.mock.method(database, 'transaction', abort, { times });
}

test('a relaxed commit is strict if Chromium stores one of its values as a file', async (t) => {
  const { store } = await openStore(t);
  // Chromium's limit of 64 KiB includes the bytes that serialization adds.
  const large = 63 << 10;
  for (const [operations, durability] of [
    [[putBlock(large - 1), addRecord(1, large - 1)], 'relaxed'],
    [[deleteBlocks, putBlock(large), addRecord(2)], 'strict'],
    [[putBlock(1), addRecord(3, large)], 'strict'],
    [[putBlock(1 << 20)], 'strict'],
  ] as const) {
    await store.commit(operations, 'relaxed');
    assert.equal(lastTransaction().durability, durability);
  }
});

test('in Firefox, a transaction whose requests may fail one by one is not committed early', async (t) => {
  extendNavigator(t, firefox);
  const { store } = await openStore(t);
  for (const [operations, isEarly] of [
    [[addRecord(1)], true],
    [[putBlock(32 << 10), addRecord(2, 32 << 10)], false],
    [[deleteBlocks, addRecord(3)], false],
  ] as const) {
    await store.commit(operations, 'strict');
    assert.equal(lastTransaction().committed, isEarly);
  }
});

test('a transaction with an invalid key or a misplaced fence stores nothing', async (t) => {
  const { store } = await openStore(t);
  await assert.rejects(store.commit([addRecord(1), putBlock(1)], 'strict'), RangeError);
  await assert.rejects(store.commit([putBlock(1), addRecord(NaN)], 'strict'), { reason: 'failed' });
  assert.deepEqual(await store.read('blocks'), []);
});

test('a commit without space can be repeated, after the transaction that Firefox restricts', async (t) => {
  const { store, database } = await openStore(t);
  abortNext(t, database, 'QuotaExceededError');
  await assert.rejects(store.commit([addRecord(1)], 'strict'), { reason: 'full' });
  assert.deepEqual(lastTransaction().requests, []);
  await store.commit([addRecord(1)], 'strict');
});

test("Firefox's AbortError is a conflict only if the fence is taken", async (t) => {
  const { store, database } = await openStore(t);
  await store.commit([addRecord(1)], 'strict');
  for (const [key, reason] of [
    [1, 'conflict'],
    [2, 'failed'],
  ] as const) {
    abortNext(t, database, 'AbortError');
    await assert.rejects(store.commit([addRecord(key)], 'strict'), { reason });
  }
});

test('a commit waits for the outcome of the one before, however late that is reported', async (t) => {
  const { store, database } = await openStore(t);
  const { mock } = t.mock.method(database, 'transaction');
  const first = store.commit([addRecord(1)], 'relaxed');
  const transaction = mock.calls[0]?.result ?? assert.fail();
  const { oncomplete } = transaction;
  const completed = new Promise<Event>((resolve) => (transaction.oncomplete = resolve));
  const second = store.commit([addRecord(2)], 'strict');
  const event = await completed;
  const behind = lastTransaction();
  while (!behind.succeeded && behind.outcome === undefined) await setImmediate();
  const { committed } = behind;
  oncomplete?.call(transaction, event);
  await Promise.all([first, second]);
  assert.equal(committed, false);
});

test('a database that the browser closes is lost, and its commits in flight fail', async (t) => {
  const { store, database } = await openStore(t);
  const lost = (store.onlost = t.mock.fn<() => void>());
  const committing = store.commit([addRecord(1)], 'strict');
  database.onclose?.(new Event('close'));
  await assert.rejects(committing, { reason: 'failed', message: /has closed its database/ });
  assert.equal(lost.mock.callCount(), 1);
});

test('a store whose lock is stolen commits nothing more', async (t) => {
  const { store } = await openStore(t);
  const lost = (store.onlost = t.mock.fn<() => void>());
  await navigator.locks.request(nameInOrigin(store.name), { steal: true }, () => setImmediate());
  await assert.rejects(store.commit([addRecord(1)], 'strict'), { reason: 'failed' });
  assert.equal(lost.mock.callCount(), 1);
});

test('a database of a newer layout is refused, and its lock released', async () => {
  (await request(indexedDB.open(nameInOrigin('net/newer'), 2))).close();
  for (let attempt = 0; attempt < 2; attempt++) {
    await assert.rejects(new IndexedDbStore({ name: 'net/newer' }).open(), { code: 'EIO' });
  }
});

test('in Chromium, a database is created and deleted first, which replaces a torn log', async (t) => {
  extendNavigator(t, chromium);
  const { mock } = t.mock.method(indexedDB, 'deleteDatabase');
  const { store, opened } = await openStore(t);
  assert.deepEqual(opened.slice(0, 2), [mock.calls[0]?.arguments[0], nameInOrigin(store.name)]);
  await store.close();
  assert.equal(mock.callCount(), 3);
});

test('in Chromium, reclaiming space starts a compaction, and leaves no record', async (t) => {
  const { store, database } = await openStore(t);
  extendNavigator(t, chromium);
  const { mock } = t.mock.method(indexedDB, 'deleteDatabase');
  abortNext(t, database, 'QuotaExceededError', 2);
  assert.equal(await store.reclaim(), true);
  assert.equal(mock.callCount(), 1);
  assert.deepEqual(await store.read('meta'), []);
});

test('in Firefox, the catalog durably has a name before its database is created', async (t) => {
  extendNavigator(t, firefox);
  const { store, opened } = await openStore(t);
  assert.deepEqual(opened, ['backtab/1/catalog', nameInOrigin(store.name)]);
  await addToCatalog(indexedDB, 'another');
  assert.partialDeepStrictEqual(lastTransaction(), {
    durability: 'strict',
    requests: ['put names'],
    outcome: 'complete',
  });
});

test("in Firefox, a failed listing opens the catalog's databases, and creates none", async (t) => {
  extendNavigator(t, firefox);
  const before = await diskNames();
  const torn = nameInOrigin('net/torn');
  await addToCatalog(indexedDB, torn);
  t.mock.method(indexedDB, 'databases', () => Promise.reject(new Error('torn')), { times: 1 });
  const { mock } = t.mock.method(indexedDB, 'open');
  assert.deepEqual(await diskNames(), before);
  assert.ok(mock.calls.some((call) => call.arguments[0] === torn));
});

test('records keep their keys in a range with holes, and foreign ones are refused', async (t) => {
  const { store, database } = await openStore(t);
  await store.commit([addRecord(2)], 'strict');
  assert.equal((await store.read('journal', { from: 1, to: 3 }))[0]?.key, 2);
  const blocks = database.transaction('blocks', 'readwrite').objectStore('blocks');
  await request(blocks.put('text', [1, 2, 3]));
  await assert.rejects(store.read('blocks'), { code: 'EIO' });
  await assert.rejects(store.keys('blocks', { from: [0, 0], to: [9, 0] }), { code: 'EIO' });
});

test('a snapshot does not see a commit between its reads', async (t) => {
  const { store } = await openStore(t);
  const snapshot = new IndexedDbSnapshot(store.name);
  await snapshot.open();
  await snapshot.read('meta');
  const committing = store.commit([addRecord(1)], 'strict');
  assert.deepEqual(await snapshot.keys('journal', wholeJournal), []);
  await Promise.all([snapshot.close(), committing]);
});

test('a snapshot of a disk that was just deleted leaves no database without tables', async (t) => {
  const listed = [{ name: nameInOrigin('net/gone'), version: 1 }];
  t.mock.method(indexedDB, 'databases', () => Promise.resolve(listed));
  await assert.rejects(new IndexedDbSnapshot('net/gone').open(), { code: 'ENOENT' });
});

// This comes last: for some seconds after a deletion, no store of the thread overlaps its commits.
test('a commit without space is repeated by itself if a deleted Blob may hold the space', async (t) => {
  extendNavigator(t, chromium);
  const { store, database } = await openStore(t);
  await store.commit([putBlock(1 << 19)], 'strict');
  await store.read('blocks');
  await store.commit([deleteBlocks], 'strict');
  abortNext(t, database, 'QuotaExceededError');
  const first = addRecord(1);
  const commits = [store.commit([first], 'strict'), store.commit([addRecord(2)], 'strict')];
  first.value.fill(0);
  await Promise.all(commits);
  const stored = (await store.read('journal')).map(({ value }) => value[0]);
  assert.deepEqual(stored, [1, 2]);
});
