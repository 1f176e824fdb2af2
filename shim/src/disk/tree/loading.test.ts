/** What is read from the store, and when. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testHost } from '../../host/testing/hosts.ts';
import { testSeeds } from '../../host/testing/seeds.ts';
import {
  checkDisk,
  findInode,
  listTree,
  makeDirectories,
  MemoryMedium,
  MemoryStore,
  openDisk,
  readFile,
  removeTree,
  whenLoaded,
  writeFile,
  type Disk,
  type DiskOptions,
} from '../index.ts';
import type { Table } from '../store/store.ts';
import { pattern } from '../testing/kept-disk.ts';
import { Random } from '../testing/random.ts';
import { settle } from '../testing/records.ts';

const quiet: DiskOptions = { writeBackMs: Infinity };

class CountingStore extends MemoryStore {
  readonly reads: Table[] = [];
  override readonly borrow = undefined;
  bytes = 0;

  override async read(...args: Parameters<MemoryStore['read']>): ReturnType<MemoryStore['read']> {
    this.reads.push(args[0]);
    const records = await super.read(...args);
    for (const { value } of records) this.bytes += value.length;
    return records;
  }
}

/** A closed disk with the files `<i / perDirectory>/<i>`. */
async function diskOfFiles(
  count: number,
  size: number,
  perDirectory: number,
): Promise<MemoryMedium> {
  const medium = new MemoryMedium();
  const disk = await openDisk(testHost, new MemoryStore(medium), { ...quiet, journalLimit: 0 });
  for (let i = 0; i < count; i++) {
    await writeFile(disk, `${Math.floor(i / perDirectory)}/${i}`, pattern(size, i));
  }
  await settle(disk);
  await disk.close();
  return medium;
}

async function reopen(
  medium: MemoryMedium,
  options: DiskOptions = {},
): Promise<[Disk, CountingStore]> {
  const store = new CountingStore(medium);
  return [await openDisk(testHost, store, { ...quiet, ...options }), store];
}

test('small files share records, and mounting reads few of them', async () => {
  const medium = await diskOfFiles(3200, 300, 100);
  assert.equal(medium.read('blocks', undefined).length, 0);
  assert.ok(medium.read('inodes', undefined).length <= 102);
  assert.equal(medium.read('entries', undefined).length, 33);
  const [disk, store] = await reopen(medium);
  assert.ok(store.bytes < 20_000, `${store.bytes} bytes`);
  store.bytes = 0;
  assert.deepEqual(await readFile(disk, '20/2050'), pattern(300, 2050));
  assert.ok(store.bytes < 50_000, `${store.bytes} bytes`);
  await disk.close();
});

test('a listing reads the inodes of its first names only, and the others in a few steps', async () => {
  const [disk, store] = await reopen(await diskOfFiles(6400, 300, 6400));
  const directory = await findInode(disk, '0');
  assert.equal(directory.type, 'directory');
  const next = await whenLoaded(() => disk.listing(directory));
  store.bytes = 0;
  assert.equal((await whenLoaded(next))?.[0], '0');
  assert.equal((await whenLoaded(next))?.[0], '1');
  let waits = 0;
  for (let i = 2; i < 6400; i++) {
    if (i === 100) assert.ok(store.bytes < 150_000, `${store.bytes} bytes`);
    const entry = whenLoaded(next);
    if (entry instanceof Promise) waits++;
    assert.equal((await entry)?.[0], String(i));
  }
  assert.equal(next(), undefined);
  assert.ok(waits <= 4, `${waits} waits`);
  await disk.close();
});

test('a read across extents finishes while the end of its file is dirty', async (t) => {
  const store = new MemoryStore(new MemoryMedium());
  const disk = await openDisk(testHost, store, { cacheSize: 1 << 20, defersSyncs: true });
  const file = disk.createFile(disk.root, 'file');
  const contents = new Random(1).bytes(9 << 20);
  await disk.write(file, 0, contents);
  const read = store.read.bind(store);
  let left = 10_000;
  t.mock.method(store, 'read', (...args: Parameters<typeof read>) =>
    left-- > 0 ? read(...args) : Promise.reject(new Error('the read makes no progress')),
  );
  assert.equal(Buffer.compare(await disk.load(file, 0, contents.length), contents), 0);
  await disk.discard();
});

for (const seed of testSeeds(3)) {
  test(`reads finish in a cache that dirty pages have filled, seed ${seed}`, async (t) => {
    const random = new Random(seed);
    const contents = random.bytes(9 << 20);
    for (const cacheSize of [1 << 16, 1 << 20, 3 << 20]) {
      const [disk, store] = await reopen(new MemoryMedium(), { cacheSize });
      const file = disk.createFile(disk.root, 'file');
      await disk.write(file, 0, contents);
      await disk.flush();
      await disk.write(disk.createFile(disk.root, 'dirty'), 0, contents.subarray(0, 7 << 19));
      // A read that evicts its own page would repeat for ever, without a turn of the event loop.
      const read = store.read.bind(store);
      let left = 0;
      t.mock.method(store, 'read', (...args: Parameters<typeof read>) =>
        left-- > 0 ? read(...args) : Promise.reject(new Error('the read makes no progress')),
      );
      for (let round = 0; round < 40; round++) {
        const offset = round === 0 ? 31 << 14 : random.below(8 << 20);
        const length = round === 0 ? 1 << 15 : 1 + random.below(1 << random.below(21));
        left = 30 * (2 + (length >> 14));
        const bytes = await disk.load(file, offset, length);
        assert.equal(Buffer.compare(bytes, contents.subarray(offset, offset + length)), 0);
      }
      await disk.discard();
    }
  });
}

test('mounting reads little after a tree was unpacked and no checkpoint has run', async () => {
  const medium = new MemoryMedium();
  const [disk] = await reopen(medium);
  for (let i = 0; i < 2000; i++)
    await writeFile(disk, `${Math.floor(i / 40)}/${i}`, pattern(300, i));
  await disk.close();
  const [again, store] = await reopen(medium);
  assert.ok(store.reads.length <= 5, store.reads.join());
  assert.equal((await listTree(again, '')).length, 2051);
  await again.close();
});

test('one lookup in a large directory reads its names, but not all its files', async () => {
  const [disk, store] = await reopen(await diskOfFiles(3200, 1000, Infinity));
  assert.deepEqual(await readFile(disk, '0/2050'), pattern(1000, 2050));
  assert.ok(store.bytes < 120_000, `${store.bytes} bytes`);
  await disk.close();
});

for (const size of [300, 9000]) {
  test(`files of ${size} bytes that are read in order are read ahead`, async () => {
    const [disk, store] = await reopen(await diskOfFiles(1000, size, 10));
    for (let i = 0; i < 1000; i++) {
      const bytes = await readFile(disk, `${Math.floor(i / 10)}/${i}`);
      assert.equal(Buffer.compare(bytes, pattern(size, i)), 0);
    }
    assert.ok(store.reads.length < (size < 4096 ? 80 : 160), `${store.reads.length} reads`);
    await disk.close();
  });
}

test('the data of small files is evicted, and read again for a checkpoint', async () => {
  const medium = await diskOfFiles(640, 2000, 64);
  const [disk] = await reopen(medium, { cacheSize: 100_000, journalLimit: 0 });
  const files = (await listTree(disk, '/')).flatMap(({ inode }) =>
    inode.type === 'file' ? inode : [],
  );
  for (const file of files) await disk.load(file, 0, 1);
  const cached = files.filter(({ pages }) => pages.size !== 0).length;
  assert.ok(cached < 200, `${cached} files are in memory`);
  for (const file of files) disk.setPermissions(file, 0o600, 0, 0);
  await settle(disk);
  await disk.close();
  const [again] = await reopen(medium);
  for (let i = 0; i < 640; i++) {
    const path = `${Math.floor(i / 64)}/${i}`;
    assert.equal((await findInode(again, path)).mode, 0o600);
    assert.equal(Buffer.compare(await readFile(again, path), pattern(2000, i)), 0);
  }
  await again.close();
});

test('removing a tree frees all its records', async () => {
  const medium = await diskOfFiles(600, 300, 300);
  const [disk] = await reopen(medium, { journalLimit: 0 });
  for (const name of ['0', '1']) await removeTree(disk, name, true);
  await settle(disk);
  await disk.close();
  assert.equal(medium.read('inodes', undefined).length, 1);
  assert.deepEqual(medium.read('entries', undefined), []);
});

test('files without links are found by the next mount, also after a checkpoint', async () => {
  const medium = await diskOfFiles(100, 300, 100);
  const [disk] = await reopen(medium, { journalLimit: 0 });
  await disk.append(disk.createUnnamedFile(), new Uint8Array(100_000));
  await settle(disk);
  await disk.discard();
  assert.notDeepEqual(medium.read('blocks', undefined), []);
  const [again] = await reopen(medium, { journalLimit: 0 });
  await settle(again);
  assert.equal(medium.read('blocks', undefined).length, 0);
  assert.equal(medium.read('entries', undefined).length, 2);
  await again.close();
});

for (const seed of testSeeds(3)) {
  test(`a large directory keeps its names in few records while it changes, seed ${seed}`, async () => {
    const random = new Random(seed);
    const medium = await diskOfFiles(1000, 0, Infinity);
    const names = new Set(Array.from({ length: 1000 }, (_, i) => String(i)));
    for (let life = 0; life < 20; life++) {
      const [disk, store] = await reopen(medium, { journalLimit: random.pick([0, 1 << 20]) });
      // A checkpoint of the last life's names may come before the directory is loaded, or during that.
      if (random.below(2) === 0) await new Promise((resolve) => setTimeout(resolve, 2));
      const directory = await makeDirectories(disk, '0');
      for (let step = random.pick([0, 10, 1000]); step > 0; step--) {
        const name = String(random.below(2000));
        await whenLoaded(() => {
          if (names.has(name)) disk.unlink(directory, name);
          else disk.createFile(directory, name);
        });
        if (!names.delete(name)) names.add(name);
        if (random.below(300) === 0) await disk.flush();
      }
      await disk.flush();
      assert.deepEqual(await checkDisk(testHost, store), []);
      await disk.close();
      const records = medium.read('entries', undefined);
      assert.ok(records.reduce((sum, { value }) => sum + value.length, 0) < 20_000);
    }
    const [disk] = await reopen(medium);
    assert.deepEqual(new Set((await listTree(disk, '0')).slice(1).map(({ path }) => path)), names);
    await disk.close();
  });
}
