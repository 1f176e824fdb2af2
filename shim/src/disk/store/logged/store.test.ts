import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFile, writeFile } from '../../tree/files.ts';
import { openDisk, viewDisk } from '../../commit/mount.ts';
import { PowerLossLog } from '../../testing/power-loss-log.ts';
import { Random } from '../../testing/random.ts';
import { FaultyStore } from '../faulty.ts';
import { MemoryMedium, MemoryStore } from '../memory.ts';
import {
  CommitError,
  type Durability,
  type KeyRange,
  type Snapshot,
  type StoreOperation,
  type StoreRecord,
  type Table,
} from '../store.ts';
import { LoggedSnapshot } from './snapshot.ts';
import { LoggedStore } from './store.ts';

class TestStore extends FaultyStore {
  readonly medium: MemoryMedium;
  /** While set, reads that have been made are answered only when it resolves. */
  held: Promise<unknown> | undefined;
  deleted = false;
  /** Bytes that commits may write; what they delete is free only after them, as in browsers. */
  free = Infinity;

  constructor(medium: MemoryMedium) {
    super(new MemoryStore(medium, 'test'));
    this.medium = medium;
  }

  override async read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    const found = await super.read(table, range);
    await this.held;
    return found;
  }

  override async commit(
    operations: readonly StoreOperation[],
    durability: Durability,
  ): Promise<void> {
    if (operations.length === 0)
      throw new CommitError('failed', 'IndexedDB takes no empty commits');
    const size = operations.reduce(
      (sum, each) => sum + (each.kind === 'delete' ? 0 : each.value.length),
      0,
    );
    if (size > this.free) throw new CommitError('full', 'no space');
    const before = await this.used();
    await super.commit(operations, durability);
    this.free -= (await this.used()) - before;
  }

  delete(): Promise<void> {
    this.deleted = true;
    return this.close();
  }
}

const text = new TextEncoder();
const random = new Random(1);
/** A time at which a log that was made at once is relied on, and every later one. */
let minutes = 0;
const now = (): number => 1_700_000_000_000 + minutes * 60_000;

/** A disk with its log in use, which passes nothing on by itself. */
async function openLogged(
  medium = new MemoryMedium(),
  place = new PowerLossLog(random),
  options: { readonly log?: boolean } = {},
  journalLimit = 0,
) {
  (await place.open())?.close();
  const store = new TestStore(medium);
  const logged = new LoggedStore(store, place, { log: true, delayMs: 1e8, now, ...options });
  const disk = await openDisk(logged, { writeBackMs: Infinity, journalLimit, cacheSize: 1 });
  minutes++;
  return { medium, place, store, logged, disk };
}

/** What another process finds after the worker was killed: its locks are free. */
function killed({ medium, place }: { medium: MemoryMedium; place: PowerLossLog }) {
  medium.owned = false;
  return [medium, place.afterKill()] as const;
}

test('a program may write on while a commit waits for a read', async () => {
  const opened = await openLogged();
  const { disk, store } = opened;
  const { blockSize } = disk;
  await writeFile(disk, '/other', new Uint8Array(3 * blockSize).fill(1));
  const file = disk.createFile(disk.root, 'file');
  await disk.write(file, 0, new Uint8Array(blockSize).fill(1));
  await disk.sync();
  for (const log of [false, true]) {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    store.held = promise;
    const reading = readFile(disk, '/other');
    await disk.write(file, 0, new Uint8Array(blockSize).fill(2));
    const syncing = disk.sync();
    await disk.write(file, 0, new Uint8Array(blockSize).fill(3));
    store.held = undefined;
    resolve(undefined);
    await Promise.all([reading, syncing]);
    assert.equal(disk.damage, undefined, String(log));
  }
  const again = await openLogged(...killed(opened));
  assert.equal(again.disk.damage, undefined);
  assert.equal((await readFile(again.disk, '/file'))[0], 2);
  await again.disk.close();
  await opened.disk.discard();
});

test('a full disk can be emptied, and used again', async () => {
  const { disk, store, medium } = await openLogged();
  await writeFile(disk, '/large', new Uint8Array(1 << 20).fill(1));
  await disk.sync();
  await disk.sync();
  await writeFile(disk, '/small', text.encode('a'));
  await disk.sync();
  // The log takes what the store has no space for, until it is to be passed on.
  store.free = 500_000;
  await writeFile(disk, '/kept', new Uint8Array(1 << 20).fill(2));
  await disk.sync();
  await assert.rejects(
    async () => {
      for (;;) {
        await writeFile(disk, '/more', new Uint8Array(1 << 20).fill(3));
        await disk.sync();
      }
    },
    { code: 'ENOSPC' },
  );
  disk.unlink(disk.root, 'more');
  disk.unlink(disk.root, 'large');
  await disk.sync();
  await writeFile(disk, '/new', text.encode('b'));
  await disk.sync();
  await disk.close();
  const again = await openDisk(new MemoryStore(medium));
  assert.deepEqual([...again.root.entries.keys()].sort(), ['kept', 'new', 'small']);
  assert.deepEqual(await readFile(again, '/kept'), new Uint8Array(1 << 20).fill(2));
});

test('a disk that is full after a kill can be mounted', async () => {
  const opened = await openLogged();
  await writeFile(opened.disk, '/a', text.encode('first'));
  await opened.disk.sync();
  await writeFile(opened.disk, '/a', text.encode('second'));
  await opened.disk.sync();
  const [medium, place] = killed(opened);
  const store = new TestStore(medium);
  store.free = 0;
  const disk = await openDisk(new LoggedStore(store, place, { log: false }));
  assert.deepEqual(await readFile(disk, '/a'), text.encode('second'));
  store.free = Infinity;
  await writeFile(disk, '/b', text.encode('third'));
  await disk.close();
  const plain = await openDisk(new MemoryStore(medium));
  assert.deepEqual(await readFile(plain, '/a'), text.encode('second'));
  assert.deepEqual(await readFile(plain, '/b'), text.encode('third'));
  await opened.disk.discard();
});

test('a disk that is full after a kill can be mounted where its log deletes nothing', async () => {
  const opened = await openLogged(new MemoryMedium(), new PowerLossLog(random), {}, 1 << 20);
  for (const word of ['first', 'second']) {
    await writeFile(opened.disk, '/a', text.encode(word));
    await opened.disk.sync();
    opened.disk.createFile(opened.disk.root, word);
    await opened.disk.sync();
  }
  const [medium, place] = killed(opened);
  const store = new TestStore(medium);
  store.free = 0;
  const disk = await openDisk(new LoggedStore(store, place, { log: false }));
  assert.deepEqual([...disk.root.entries.keys()].sort(), ['a', 'first', 'second']);
  await disk.discard();
  await opened.disk.discard();
});

test('what was removed before a kill makes room for the rest', async () => {
  const opened = await openLogged();
  await writeFile(opened.disk, '/large', new Uint8Array(1 << 20).fill(1));
  await opened.disk.sync();
  await opened.disk.sync();
  await writeFile(opened.disk, '/kept', new Uint8Array(300_000).fill(2));
  await opened.disk.sync();
  opened.disk.unlink(opened.disk.root, 'large');
  await opened.disk.sync();
  const [medium, place] = killed(opened);
  const store = new TestStore(medium);
  store.free = 100_000;
  const disk = await openDisk(new LoggedStore(store, place, { log: false }));
  await disk.close();
  const plain = await openDisk(new MemoryStore(medium));
  assert.deepEqual([...plain.root.entries.keys()], ['kept']);
  assert.deepEqual(await readFile(plain, '/kept'), new Uint8Array(300_000).fill(2));
  await opened.disk.discard();
});

test('who looks at a disk sees what its log has', async () => {
  const { disk, medium, place } = await openLogged();
  for (const word of ['first', 'second']) {
    await writeFile(disk, '/a', text.encode(word));
    await disk.sync();
    medium.owned = false;
    const take = (): Snapshot =>
      Object.assign(new MemoryStore(medium), { count: () => Promise.resolve(0) });
    const view = await viewDisk(new LoggedSnapshot(take, place), 'data');
    assert.deepEqual(await readFile(view, '/a'), text.encode(word));
    await view.close();
  }
  medium.owned = true;
  await disk.close();
});

test('a disk whose log is missing says so, and can be deleted', async () => {
  const opened = await openLogged();
  for (const word of ['first', 'second']) {
    await writeFile(opened.disk, '/a', text.encode(word));
    await opened.disk.sync();
  }
  const [medium, place] = killed(opened);
  await place.remove();
  const store = new TestStore(medium);
  const logged = new LoggedStore(store, place, { log: true });
  await assert.rejects(openDisk(logged), { code: 'EIO', message: /log .* is missing/ });
  await logged.open();
  await logged.delete();
  assert.ok(store.deleted);
  await opened.disk.discard();
});

test('a disk that cannot be read says so as ever, and can be deleted', async () => {
  const store = new TestStore(new MemoryMedium());
  store.inject({ readError: 1 });
  const logged = new LoggedStore(store, new PowerLossLog(random), { log: false });
  await assert.rejects(openDisk(logged), { code: 'EIO', message: /an injected read error/ });
  await logged.open();
  await logged.delete();
  assert.ok(store.deleted);
});
