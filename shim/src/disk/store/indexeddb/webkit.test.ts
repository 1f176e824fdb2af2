import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import 'fake-indexeddb/auto';
import { nameInOrigin } from '../names.ts';
import { ownerOf } from '../ownership.ts';
import type { Key, StoreOperation, Table } from '../store.ts';
import { request } from './records.ts';
import { diskNames, IndexedDbStore } from './store.ts';
import { DELETION_PATIENCE_MS } from './webkit.ts';

mock.getter(navigator, 'userAgent', () => 'Mozilla/5.0 AppleWebKit/605.1.15 Safari/605.1.15');

async function opened(name: string): Promise<IndexedDbStore> {
  const store = new IndexedDbStore({ name });
  await store.open();
  return store;
}

const put = (table: Table, key: Key, value: Uint8Array): StoreOperation[] => [
  { kind: 'put', table, key, value },
];

test('WebKit gets one transaction at a time, in the order of the calls, and no early commit', async (t) => {
  const store = await opened('net/queue');
  const begin = Reflect.get(IDBDatabase.prototype, 'transaction');
  const openCounts: number[] = [];
  let open = 0;
  t.mock.method(
    IDBDatabase.prototype,
    'transaction',
    function (this: IDBDatabase, ...args: Parameters<typeof begin>) {
      openCounts.push(++open);
      const transaction = begin.apply(this, args);
      transaction.addEventListener('complete', () => open--);
      return transaction;
    },
  );
  const commit = t.mock.method(IDBTransaction.prototype, 'commit');

  const value = Uint8Array.of(1);
  const before = store.read('blocks');
  const committing = store.commit(put('blocks', [1, 0], value), 'strict');
  value.fill(2);
  const later = [store.read('blocks'), store.keys('meta', { from: 0, to: 9 })];
  await Promise.all([committing, store.close()]);

  assert.deepEqual(await before, []);
  assert.deepEqual(await Promise.all(later), [[{ key: [1, 0], value: Uint8Array.of(1) }], []]);
  assert.deepEqual(openCounts, [1, 1, 1, 1]);
  assert.equal(commit.mock.callCount(), 0);
});

test('in WebKit, a deletion that a leaked connection blocks fails, and keeps the disk owned', async (t) => {
  const name = 'net/leaked';
  const store = await opened(name);
  const leaked = await request(indexedDB.open(nameInOrigin(name)));
  t.mock.timers.enable({ apis: ['setTimeout'] });

  const deleting = store.delete();
  t.mock.timers.tick(DELETION_PATIENCE_MS);

  await assert.rejects(deleting, { code: 'EBUSY', message: /restart the browser/ });
  assert.notEqual(await ownerOf(name), undefined);
  t.mock.timers.reset();
  leaked.close();
  await (await opened(name)).delete();
  assert.ok(!(await diskNames()).includes(name));
});
