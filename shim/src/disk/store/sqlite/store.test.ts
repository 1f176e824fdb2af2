import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Random, seeds } from '../../testing/random.ts';
import { compareKeys, MemoryStore } from '../memory.ts';
import type { Key, KeyRange, Store, StoreOperation, Table } from '../store.ts';
import { connect } from './database.ts';
import { sqliteStorage } from './index.ts';
import { SqliteStore } from './store.ts';

const base = mkdtempSync(join(tmpdir(), 'backtab-sqlite-'));
after(() => rmSync(base, { recursive: true }));

/** Its name has the characters that mean something in a URI. */
const freshDirectory = (): string => mkdtempSync(join(base, 'a b?c#%41-'));

const put = (key: number, byte: number): StoreOperation[] => [
  { kind: 'put', table: 'inodes', key, value: Uint8Array.of(byte) },
];

const names = ['', '\0', 'a', 'a\0b', 'b', 'é', '\udc80', '\u{1f600}', '\uffff'];
const numbers = [0, 1, 2, 255, 256, 2 ** 33, 2 ** 53 - 1];
const keysOf: Partial<Record<Table, (random: Random) => Key>> = {
  meta: (random) => random.pick(names),
  journal: (random) => random.pick(numbers),
  entries: (random) => [random.pick(numbers), random.pick(names)],
  blocks: (random) => [random.pick(numbers), random.pick(numbers)],
};

for (const seed of seeds(3)) {
  test(`it stores what the memory store does, seed ${seed}`, async () => {
    const random = new Random(seed);
    const sqlite = sqliteStorage(freshDirectory()).store('net/disk', 'test');
    const memory = new MemoryStore();
    const agree = async (work: (store: Store) => Promise<unknown>): Promise<void> => {
      const outcome = (store: Store): Promise<unknown> =>
        work(store).catch((error: unknown) => (error as { reason: string }).reason);
      assert.deepEqual(await outcome(sqlite), await outcome(memory));
    };
    await Promise.all([sqlite.open(), memory.open()]);
    for (let step = 0; step < 300; step++) {
      const table = random.pick(['meta', 'journal', 'entries', 'blocks'] as const);
      const key = (): Key => keysOf[table]?.(random) ?? 0;
      const range = (): KeyRange => {
        const [from = 0, to = 0] = [key(), key()].sort(compareKeys);
        const isOpen = table === 'blocks' && typeof to === 'object' && random.below(3) === 0;
        return { from, to: isOpen ? [to[0], Infinity] : to };
      };
      const value = (): Uint8Array => random.bytes(random.pick([0, 1, 5000]));
      const operations: StoreOperation[] = [{ kind: 'put', table, key: key(), value: value() }];
      if (random.below(5) === 0) operations.push({ kind: 'delete', table, range: range() });
      if (random.below(3) === 0) {
        // The memory store looks for the key before it applies the other operations.
        const added = key();
        operations.length = 0;
        operations.push(...put(step, 1), { kind: 'add', table, key: added, value: value() });
      }
      await agree((store) => store.commit(operations, 'relaxed'));
      const wanted = range();
      await agree((store) => store.read(table, wanted));
      await agree((store) => store.keys(table, wanted));
      if (step % 100 !== 99) continue;
      await sqlite.close();
      await sqlite.open();
      await agree((store) => store.read(table));
      await agree((store) => store.read('inodes'));
    }
    await sqlite.close();
  });
}

test('a disk has one owner, and the next one waits for it', async () => {
  const directory = freshDirectory();
  const storage = sqliteStorage(directory);
  const first = storage.store('net/disk', 'alice');
  await first.open();
  assert.equal(await storage.ownerOf('net/disk'), 'alice');
  await assert.rejects(
    new SqliteStore('net/disk', join(directory, 'net+disk.sqlite'), 'bob', 0).open(),
    {
      code: 'EBUSY',
      message: /in use by alice/,
    },
  );
  const second = storage.store('net/disk', 'bob');
  const opening = second.open();
  await first.close();
  await opening;
  assert.equal(await storage.ownerOf('net/disk'), 'bob');
  await second.close();
  assert.equal(await storage.ownerOf('net/disk'), undefined);
  assert.deepEqual(readdirSync(directory), ['net+disk.sqlite']);
});

test('a snapshot does not see later commits, and does not block them', async () => {
  const storage = sqliteStorage(freshDirectory());
  const store = storage.store('net/disk', 'test');
  await store.open();
  await store.commit(put(1, 1), 'strict');
  const snapshot = storage.snapshot('net/disk');
  await snapshot.open();
  await store.commit([...put(1, 2), ...put(2, 2)], 'strict');
  assert.deepEqual(await snapshot.read('inodes'), [{ key: 1, value: Uint8Array.of(1) }]);
  await snapshot.close();
  await store.close();
});

test('looking creates no file, and deleting leaves none', async () => {
  const directory = freshDirectory();
  const storage = sqliteStorage(directory);
  await assert.rejects(storage.snapshot('net/disk').open(), { code: 'ENOENT' });
  assert.equal(await storage.ownerOf('net/disk'), undefined);
  assert.deepEqual(await sqliteStorage(join(directory, 'missing')).names(), []);
  assert.deepEqual(readdirSync(directory), []);
  const store = storage.store('net/disk', 'test');
  await store.open();
  assert.deepEqual(await storage.names(), ['net/disk']);
  await store.delete();
  assert.deepEqual(readdirSync(directory), []);
});

test('a file of a newer version, or one that is no database, is refused and left unchanged', async () => {
  const directory = freshDirectory();
  const newer = connect(join(directory, 'net+newer.sqlite'), 'rwc');
  newer.exec('PRAGMA user_version = 2');
  newer.close();
  writeFileSync(join(directory, 'net+text.sqlite'), 'text '.repeat(100));
  const storage = sqliteStorage(directory);
  for (const [name, message] of [
    ['newer', /newer version of backtab/],
    ['text', /not a database/],
  ] as const) {
    const path = join(directory, `net+${name}.sqlite`);
    const before = readFileSync(path);
    await assert.rejects(storage.store(`net/${name}`, 'test').open(), { code: 'EIO', message });
    await assert.rejects(storage.snapshot(`net/${name}`).open(), { code: 'EIO', message });
    assert.deepEqual(readFileSync(path), before);
  }
  assert.equal(readdirSync(directory).length, 2);
});
