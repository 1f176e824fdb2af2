/** Records that are wrong although their checksums are right. The host fails a test if an invariant breaks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testHost } from '../../host/testing/hosts.ts';
import { testSeeds } from '../../host/testing/seeds.ts';
import {
  DiskError,
  FaultyStore,
  MemoryMedium,
  MemoryStore,
  openDisk,
  type Disk,
} from '../index.ts';
import type { StoreOperation, StoreRecord } from '../store/store.ts';
import { Workload } from '../testing/model.ts';
import { Random } from '../testing/random.ts';
import type { Inode } from '../tree/inode.ts';
import { whenLoaded } from '../tree/loading.ts';
import { xxh32 } from './checksum.ts';
import { Codec, decodeFormat, encodeFormat } from './format.ts';
import { JournalWriter } from './journal-format.ts';

const options = { writeBackMs: Infinity, extentBlocks: 2 };

function codecOf(medium: MemoryMedium): Codec {
  const [format = assert.fail()] = medium.read('meta', undefined);
  return new Codec(decodeFormat(format.value, options.extentBlocks));
}

function copyOf(medium: MemoryMedium): MemoryMedium {
  const copy = new MemoryMedium();
  for (const table of ['meta', 'journal', 'inodes', 'entries', 'blocks'] as const)
    copy.apply(medium.read(table, undefined).map((each) => ({ kind: 'put', table, ...each })));
  return copy;
}

/** Changes a byte of a record, and corrects its checksum. */
function alterByte(medium: MemoryMedium, random: Random): StoreOperation[] {
  const table = random.pick(['journal', 'inodes', 'entries'] as const);
  const records = medium.read(table, undefined);
  if (records.length === 0) return [];
  const { key, value }: StoreRecord = random.pick(records);
  const start = table === 'journal' ? 8 : 4;
  if (value.length <= start) return [];
  value[start + random.below(Math.min(value.length - start, 200))] = random.below(
    random.pick([12, 256]),
  );
  const [first, second] = typeof key === 'object' ? key : [key, 0];
  const checksum = xxh32(
    value,
    start,
    value.length,
    codecOf(medium).seed(Number(first), Number(second)),
  );
  new DataView(value.buffer).setUint32(start - 4, checksum, true);
  return [{ kind: 'put', table, key, value }];
}

/** Appends well-formed journal entries that contradict the rest of the disk. */
function contradict(
  medium: MemoryMedium,
  random: Random,
  inodes: readonly Inode[],
): StoreOperation[] {
  const writer = new JournalWriter(codecOf(medium));
  writer.begin(Number(medium.keys('journal', undefined).at(-1)) + 1, 0);
  const files = inodes.filter((inode) => inode.type === 'file');
  for (let count = 1 + random.below(4); count > 0 && files.length > 0; count--) {
    const file = random.pick(files);
    const [page] = file.pages.values();
    file.packed = random.below(2) === 0;
    file.size = random.pick([0, 1, 5000, 20_000, 200_000]);
    file.extentEnd = random.below(6);
    file.nlink = random.below(3);
    if (random.below(4) !== 0) writer.inode(file);
    if (random.below(2) === 0) writer.packed(file);
    if (random.below(2) === 0 && page) writer.bytes(page, 0, page.bytes.length);
    if (random.below(8) === 0) writer.name(1, 'a', random.pick(inodes).ino);
    if (random.below(16) === 0) writer.removeInode(random.pick(inodes).ino);
  }
  return writer
    .finish()
    .map(({ sequence: key, value }) => ({ kind: 'put', table: 'journal', key, value }));
}

/** Changes all that can be reached. Each step may fail, but only with an errno. */
async function use(disk: Disk, store: FaultyStore, random: Random): Promise<void> {
  const directories = new Set([disk.root]);
  for (const directory of directories) {
    const entries = await attempt(() => disk.entries(directory));
    for (const [name, inode] of entries ?? []) {
      if (inode.type === 'directory') directories.add(inode);
      if (inode.type !== 'file') continue;
      const offset = (): number => random.below(random.pick([100, 6000, 100_000]));
      const steps: (() => unknown)[] = [
        () => disk.write(inode, offset(), random.bytes(1 + offset())),
        () => disk.truncate(inode, offset()),
        () => disk.load(inode, 0, Math.min(inode.size, 100_000)),
        () => disk.createFile(directory, `new ${random.below(9)}`),
        () => disk.flush(),
        () => store.inject(random.below(2) === 0 ? {} : { capacity: 0 }),
      ];
      for (let count = 8; count > 0; count--) await attempt(random.pick(steps));
      if (random.below(4) === 0) await attempt(() => disk.unlink(directory, name));
    }
  }
  store.inject({});
}

async function attempt<T>(step: () => T): Promise<Awaited<T> | undefined> {
  try {
    return await whenLoaded(step);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    return undefined;
  }
}

for (const seed of testSeeds(6)) {
  test(`forged records cause errors, and break no invariant, seed ${seed}`, async () => {
    const random = new Random(seed);
    const original = new MemoryMedium();
    const disk = await openDisk(testHost, new MemoryStore(original), {
      ...options,
      journalLimit: random.pick([20_000, 1 << 20]),
    });
    const workload = new Workload(disk, random);
    for (let step = 0; step < 200; step++) {
      await workload.step();
      if (random.below(10) === 0) await disk.flush();
    }
    const inodes = await disk.allInodes();
    await disk.close();
    for (let round = 0; round < 40; round++) {
      const medium = copyOf(original);
      medium.apply(
        round % 2 === 0 ? alterByte(medium, random) : contradict(medium, random, inodes),
      );
      const store = new FaultyStore(testHost, new MemoryStore(medium), seed);
      const limits = {
        journalLimit: random.pick([0, 1 << 20]),
        cacheSize: random.pick([1 << 14, 1 << 26]),
      };
      const forged = await attempt(() => openDisk(testHost, store, { ...options, ...limits }));
      if (forged === undefined) continue;
      await use(forged, store, random);
      await attempt(() => forged.close());
    }
  });
}

test('a journal record with an impossible key is damage', async () => {
  for (const key of [Number.MAX_SAFE_INTEGER, '7']) {
    const medium = new MemoryMedium();
    await (await openDisk(testHost, new MemoryStore(medium))).close();
    const writer = new JournalWriter(codecOf(medium));
    writer.begin(Number(key), 2);
    writer.mount(0, '');
    const [{ value } = assert.fail()] = writer.finish();
    medium.apply([
      { kind: 'delete', table: 'journal', range: { from: 2, to: Infinity } },
      { kind: 'put', table: 'journal', key, value },
    ]);
    const disk = await openDisk(testHost, new MemoryStore(medium));
    assert.match(disk.problems ?? '', /a key of the journal is damaged/);
    await disk.close();
  }
});

test('a format record with impossible sizes is damage', () => {
  for (const wrong of [{ blockSize: 0 }, { extentBlocks: 0 }]) {
    const record = encodeFormat({ blockSize: 4096, extentBlocks: 2, diskId: 1, ...wrong });
    assert.throws(() => decodeFormat(record, 2), { code: 'EIO' });
  }
});
