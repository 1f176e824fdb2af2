/** What reads of file data cost in IndexedDB, and how they are ordered with commits. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import 'fake-indexeddb/auto';
import { testHost } from '../../../host/testing/hosts.ts';
import { testSeeds } from '../../../host/testing/seeds.ts';
import { EXTENT_KEYS } from '../../commit/format.ts';
import { viewDisk } from '../../commit/mount.ts';
import { FaultyStore, findInode, openDisk, readFile, writeFile } from '../../index.ts';
import { chromium, extendNavigator } from '../../testing/navigator.ts';
import { Random } from '../../testing/random.ts';
import type { KeyRange, StoreOperation } from '../store.ts';
import { IndexedDbSnapshot } from './snapshot.ts';
import { IndexedDbStore } from './store.ts';

const BLOCK = 16_384;
const EXTENT = 32 * BLOCK;
const contents = new Random(1).bytes(12 * EXTENT);
let disks = 0;

/** A closed disk with one file. Its extents are Blobs if the test has made this a browser by then. */
async function diskWithFile(): Promise<string> {
  const name = `net/${++disks}`;
  const disk = await openDisk(testHost, new IndexedDbStore({ name }));
  await writeFile(disk, 'file', contents);
  await disk.close();
  return name;
}

/** Mounts it, and counts the reads of values and their bytes. */
async function mount(t: TestContext, name: string) {
  const store = new IndexedDbStore({ name });
  const disk = await openDisk(testHost, store, { writeBackMs: Infinity });
  t.after(() => disk.close());
  const file = await findInode(disk, 'file');
  assert.ok(file.type === 'file');
  const cost = { reads: 0, bytes: 0 };
  const read = store.read.bind(store);
  store.read = async (table, range) => {
    const records = await read(table, range);
    if (records.length !== 0) cost.reads++;
    for (const { value } of records) cost.bytes += value.length;
    return records;
  };
  const check = async (offset: number, length = 4096): Promise<void> => {
    const bytes = await disk.load(file, offset, length);
    assert.equal(Buffer.compare(bytes, contents.subarray(offset, offset + length)), 0);
  };
  return { disk, file, cost, check };
}

async function openStore(t: TestContext, name = `net/${++disks}`): Promise<IndexedDbStore> {
  const store = new IndexedDbStore({ name });
  await store.open();
  t.after(() => store.close());
  return store;
}

const only = (index: number): KeyRange => ({ from: [2, index], to: [2, index] });
const put = (index: number, byte: number, length = 1): StoreOperation => ({
  kind: 'put',
  table: 'blocks',
  key: [2, index],
  value: new Uint8Array(length).fill(byte),
});

test('a random read or partial overwrite fetches only its blocks', async (t) => {
  extendNavigator(t, chromium);
  const { disk, file, cost, check } = await mount(t, await diskWithFile());
  await check(3 * EXTENT + 5 * BLOCK);
  await check(6 * EXTENT - 100);
  await check(2 * EXTENT - 4096);
  await disk.write(file, 9 * EXTENT + BLOCK - 100, new Uint8Array(200));
  assert.equal(cost.bytes, 6 * (BLOCK + 4));
});

test('a flipped bit in a part of an extent makes no zeros', async (t) => {
  extendNavigator(t, chromium);
  const store = new FaultyStore(testHost, new IndexedDbStore({ name: await diskWithFile() }));
  const disk = await openDisk(testHost, store);
  t.after(() => disk.close());
  const file = await findInode(disk, 'file');
  assert.ok(file.type === 'file');
  const at = EXTENT + 5 * BLOCK;
  store.inject({ bitFlip: 1 });
  await assert.rejects(async () => disk.load(file, at, 4), { code: 'EIO' });
  store.inject({});
  assert.deepEqual([...(await disk.load(file, at, 4))], [...contents.subarray(at, at + 4)]);
});

test('a further miss in an extent needs no request', async (t) => {
  extendNavigator(t, chromium);
  const { check } = await mount(t, await diskWithFile());
  await check(EXTENT + 5 * BLOCK);
  const { mock } = t.mock.method(IDBDatabase.prototype, 'transaction');
  await check(EXTENT + 20 * BLOCK);
  assert.equal(mock.callCount(), 0);
});

const blocks = Array.from({ length: contents.length / BLOCK }, (_, index) => index);
const scans = {
  forwards: blocks,
  'from the middle': blocks.slice(37),
  backwards: blocks.toReversed(),
  'of every other block': blocks.filter((index) => index % 2 === 1),
  'at two places': blocks.map((index) => (index >> 1) + ((index % 2) * blocks.length) / 2),
};

for (const [how, indexes] of Object.entries(scans)) {
  for (const hasBlobs of [true, false]) {
    test(`a scan ${how} reads whole extents ${hasBlobs ? 'that are Blobs' : 'of version 3'}`, async (t) => {
      if (hasBlobs) extendNavigator(t, chromium);
      const { cost, check } = await mount(t, await diskWithFile());
      for (const index of indexes) await check(index * BLOCK);
      assert.ok(cost.reads <= 12 * (hasBlobs ? 3 : 1), `${cost.reads} reads`);
      assert.ok(cost.bytes < 1.2 * contents.length, `${cost.bytes} bytes`);
    });
  }
}

test('an extent of zeros stays an array, which Chromium compresses', async (t) => {
  extendNavigator(t, chromium);
  const name = `net/${++disks}`;
  const disk = await openDisk(testHost, new IndexedDbStore({ name }));
  await writeFile(disk, 'file', new Uint8Array(2 * EXTENT));
  await disk.close();
  const store = await openStore(t, name);
  const extents = await store.read('blocks');
  assert.ok(extents.length === 2 && extents.every(({ value }) => value.length > EXTENT));
  const [format] = await store.read('meta', { from: 'format', to: 'format' });
  assert.equal(format?.value[8], 3, 'no Blob has raised the version');
});

test('the first Blob raises the version, and a snapshot reads both kinds of extents', async (t) => {
  const name = await diskWithFile();
  const version = async (): Promise<number | undefined> => {
    const store = await openStore(t, name);
    const [record] = await store.read('meta', { from: 'format', to: 'format' });
    await store.close();
    return record?.value[8];
  };
  extendNavigator(t, chromium);
  for (const [length, expected] of [
    [BLOCK, 3],
    [EXTENT, 4],
  ] as const) {
    const { disk, file } = await mount(t, name);
    await disk.write(file, EXTENT, contents.subarray(EXTENT, EXTENT + length));
    await disk.close();
    assert.equal(await version(), expected);
  }
  // As in a browser, a Blob takes longer than an idle transaction lasts.
  const read: unknown = Reflect.get(Blob.prototype, 'arrayBuffer');
  assert.ok(typeof read === 'function');
  t.mock.method(Blob.prototype, 'arrayBuffer', async function (this: Blob) {
    for (let turn = 0; turn < 20; turn++) await setImmediate();
    const bytes: unknown = await Reflect.apply(read, this, []);
    return bytes;
  });
  const view = await viewDisk(testHost, new IndexedDbSnapshot(name));
  const file = await findInode(view, 'file');
  assert.ok(file.type === 'file');
  await view.load(file, EXTENT + BLOCK, 1);
  assert.equal(Buffer.compare(await readFile(view, 'file'), contents), 0);
  await view.close();
});

test('reads see each write and truncation, with a small cache and commits in flight', async (t) => {
  extendNavigator(t, chromium);
  for (const seed of testSeeds(2)) {
    const random = new Random(seed);
    const options = { extentBlocks: 4, cacheSize: 6 * BLOCK, journalLimit: 0 };
    const disk = await openDisk(testHost, new IndexedDbStore({ name: `net/${++disks}` }), options);
    const file = disk.createFile(disk.root, 'file');
    const model = contents.slice(0, 64 * BLOCK);
    await disk.write(file, 0, model);
    for (let step = 0; step < 600; step++) {
      const length = random.pick([100, BLOCK, 3 * BLOCK, 8 * BLOCK]);
      const offset = random.below(model.length - length);
      const action = random.below(40);
      if (action === 0) {
        await disk.truncate(file, offset);
        await disk.truncate(file, model.fill(0, offset).length);
      } else if (action < 12) {
        model.fill(1 + (step % 255), offset, offset + length);
        await disk.write(file, offset, model.subarray(offset, offset + length));
        void disk.flush();
      } else {
        const found = await disk.load(file, offset, length);
        const expected = model.subarray(offset, offset + length);
        assert.equal(Buffer.compare(found, expected), 0, `seed ${seed}, step ${step}`);
      }
    }
    await disk.close();
  }
});

test('reads share a transaction, but none that is older than a commit', async (t) => {
  const store = await openStore(t);
  await store.commit([put(0, 1)], 'relaxed');
  const { mock } = t.mock.method(IDBDatabase.prototype, 'transaction');
  const byte = async (): Promise<number | undefined> =>
    (await store.read('blocks', only(0)))[0]?.value[0];
  const before = [byte(), byte()];
  assert.equal(mock.callCount(), 1);
  const committed = store.commit([put(0, 2)], 'relaxed');
  assert.deepEqual(await Promise.all([...before, byte()]), [1, 1, 2]);
  await committed;
});

test('kept Blobs and listings follow commits, also those in flight', async (t) => {
  extendNavigator(t, chromium);
  const store = await openStore(t);
  const state = async (): Promise<unknown[]> => {
    const [keys, [extent]] = await Promise.all([
      store.keys('blocks', { from: [2, 0], to: [2, 31] }),
      store.read('blocks', { ...only(EXTENT_KEYS), part: { from: 5, to: 6 } }),
    ]);
    return [keys.length, extent?.value[0]];
  };
  for (const [operations, expected] of [
    [[put(EXTENT_KEYS, 1, EXTENT)], [0, 1]],
    [[put(3, 1)], [1, 1]],
    [
      [{ kind: 'delete', table: 'blocks', range: only(3) }, put(EXTENT_KEYS, 2, EXTENT)],
      [0, 2],
    ],
    [[{ kind: 'delete', table: 'blocks', range: only(EXTENT_KEYS) }], [0, undefined]],
  ] as const) {
    const committed = store.commit(operations, 'relaxed');
    assert.deepEqual(await state(), expected);
    await committed;
    assert.deepEqual(await state(), expected);
  }
});

test('a commit ends only after the Blobs that earlier reads have found', async (t) => {
  extendNavigator(t, chromium);
  const store = await openStore(t);
  await store.commit([put(EXTENT_KEYS, 1, EXTENT)], 'relaxed');
  const loaded = Promise.withResolvers<ArrayBuffer>();
  t.mock.method(Blob.prototype, 'arrayBuffer', () => loaded.promise);
  const ended: string[] = [];
  const both = [
    store.read('blocks', only(EXTENT_KEYS)).then(async () => {
      // The result passes through the other stores before the disk uses it.
      for (let step = 0; step < 100; step++) await Promise.resolve();
      ended.push('read');
    }),
    store.commit([put(0, 2)], 'relaxed').then(() => ended.push('commit')),
  ];
  // This read waits for the commit's transaction.
  await store.read('blocks', only(0));
  await setImmediate();
  loaded.resolve(new ArrayBuffer(EXTENT));
  await Promise.all(both);
  assert.deepEqual(ended, ['read', 'commit']);
});
