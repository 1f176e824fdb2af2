/** Where file data is stored, and what a commit costs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testHost } from '../../host/testing/hosts.ts';
import {
  MemoryMedium,
  MemoryStore,
  openDisk,
  readFile,
  type CommitInfo,
  type Disk,
  type FileInode,
} from '../index.ts';
import { pattern } from '../testing/kept-disk.ts';
import { extendNavigator, firefox } from '../testing/navigator.ts';

interface Opened {
  readonly disk: Disk;
  readonly file: FileInode;
  /** Syncs, and returns what that commit held. */
  readonly sync: () => Promise<CommitInfo>;
}

async function open(medium: MemoryMedium): Promise<Opened> {
  let last: CommitInfo | undefined;
  const oncommit = (info: CommitInfo): void => void (last = info);
  const disk = await openDisk(testHost, new MemoryStore(medium), {
    writeBackMs: Infinity,
    oncommit,
  });
  const file = disk.lookup(disk.root, 'f') ?? disk.createFile(disk.root, 'f');
  assert.equal(file.type, 'file');
  return { disk, file, sync: () => disk.flush().then(() => last ?? assert.fail()) };
}

async function diskWith(bytes: Uint8Array): Promise<MemoryMedium> {
  const medium = new MemoryMedium();
  const { disk, file } = await open(medium);
  await disk.write(file, 0, bytes);
  await disk.close();
  return medium;
}

async function assertHolds(medium: MemoryMedium, expected: Uint8Array): Promise<void> {
  const { disk } = await open(medium);
  assert.equal(Buffer.compare(await readFile(disk, 'f'), expected), 0);
  await disk.close();
}

function storedBytes(medium: MemoryMedium): number {
  return medium.read('blocks', undefined).reduce((sum, { value }) => sum + value.length, 0);
}

test('a large file is stored in extents, and a small update rewrites none', async () => {
  const bytes = pattern(2 << 20, 1);
  const medium = await diskWith(bytes);
  assert.equal(medium.read('blocks', undefined).length, 4);
  const { disk, file, sync } = await open(medium);
  for (const [offset, length] of [
    [600_000, 4096],
    [1 << 20, 16_384],
  ] as const) {
    bytes.set(pattern(length, 7), offset);
    await disk.write(file, offset, pattern(length, 7));
    assert.ok((await sync()).bytes < length + 200);
  }
  await disk.close();
  await assertHolds(medium, bytes);
});

test('overwriting an extent deletes the blocks that replaced parts of it', async () => {
  const medium = await diskWith(pattern(1 << 20, 1));
  const { disk, file, sync } = await open(medium);
  await disk.write(file, 16_384, pattern(16_384, 2));
  await sync();
  await disk.write(file, 0, pattern(1 << 20, 3));
  await disk.close();
  assert.equal(medium.read('blocks', undefined).length, 2);
  await assertHolds(medium, pattern(1 << 20, 3));
});

test('Firefox writes blocks, which replace the extents of an earlier release', async (t) => {
  const bytes = pattern(2 << 20, 1);
  const medium = await diskWith(bytes.subarray(0, 1 << 20));
  extendNavigator(t, firefox);
  const { disk, file } = await open(medium);
  await disk.prefetch(file, 0, file.size);
  await disk.write(file, 600_000, bytes.fill(7, 600_000).subarray(600_000));
  await disk.close();
  // The first extent is left.
  assert.equal(medium.read('blocks', undefined).length, 1 + 96);
  await assertHolds(medium, bytes);
});

test('what is cut off an extent is freed, and does not come back', async () => {
  const bytes = pattern(2 << 20, 1);
  const medium = await diskWith(bytes);
  const { disk, file } = await open(medium);
  await disk.truncate(file, 600_001);
  await disk.truncate(file, bytes.length);
  await disk.close();
  assert.ok(storedBytes(medium) < 620_000);
  await assertHolds(medium, bytes.fill(0, 600_001));
});

test('a page that is written again costs only the bytes that differ, in one record', async () => {
  const expected = new Uint8Array(1 << 20);
  const medium = await diskWith(expected);
  const { disk, file, sync } = await open(medium);
  // As PostgreSQL writes its log: the pages of 8 KiB that the new record lies in.
  for (let at = 0; at < 40_000; at += 150) {
    expected.set(pattern(150, at), at);
    const from = at - (at % 8192);
    await disk.write(file, from, expected.slice(from, Math.ceil((at + 150) / 8192) * 8192));
    const { operations, bytes } = await sync();
    assert.ok(operations === 1 && bytes < 250, `${operations} operations, ${bytes} bytes at ${at}`);
  }
  await disk.close();
  await assertHolds(medium, expected);
});

test('a short-lived file, such as a rollback journal, costs one record for each commit', async () => {
  const { disk, sync } = await open(new MemoryMedium());
  for (let i = 0; i < 40; i++) {
    const file = disk.createFile(disk.root, 'journal');
    await disk.write(file, 0, pattern(12_824, i));
    assert.equal((await sync()).operations, 1);
    await disk.write(file, 0, pattern(12, i + 1));
    assert.equal((await sync()).operations, 1);
    disk.unlink(disk.root, 'journal');
    assert.equal((await sync()).operations, 1);
  }
  await disk.close();
});

test('a scan that changes a few bytes of every page writes extents, and journals none', async () => {
  const bytes = pattern(2 << 20, 1);
  const medium = await diskWith(bytes);
  const { disk, file, sync } = await open(medium);
  await disk.prefetch(file, 0, bytes.length);
  const before = disk.journalBytes;
  for (let at = 0; at < bytes.length; at += 8192) {
    await disk.write(file, at, bytes.fill(0, at, at + 100).subarray(at, at + 8192));
  }
  await sync();
  assert.ok(disk.journalBytes - before < 200, `${disk.journalBytes - before} bytes`);
  await disk.close();
  await assertHolds(medium, bytes);
});

test('zeros that come with other data take little space, and replace what was there', async () => {
  const bytes = pattern(4 << 20, 1);
  const medium = await diskWith(bytes);
  const { disk, file, sync } = await open(medium);
  await disk.write(file, 0, bytes.subarray(0, 2 << 20));
  await sync();
  // Three extents, and single blocks of a fourth.
  const [from, to] = [2 << 20, (7 << 19) + 3 * disk.blockSize];
  await disk.write(file, from, bytes.fill(0, from, to).subarray(from, to));
  assert.ok((await sync()).bytes < 1000);
  await disk.close();
  await assertHolds(medium, bytes);

  const again = await open(medium);
  assert.equal(await again.disk.allocatedSize(again.file), bytes.length);
  bytes.set(pattern(100, 2), from + 50_000);
  await again.disk.write(again.file, from + 50_000, pattern(100, 2));
  await again.disk.close();
  await assertHolds(medium, bytes);
});

test('a block whose last byte alone is not zero is stored', async () => {
  const bytes = pattern(2 << 20, 1).fill(0, 1 << 20);
  for (let end = bytes.length; end > 1 << 20; end -= 1 << 19) bytes[end - 1] = 1;
  await assertHolds(await diskWith(bytes), bytes);
});

test('zeros alone take their space, so that a program can fill a disk with them', async () => {
  assert.ok(storedBytes(await diskWith(new Uint8Array(2 << 20))) >= 2 << 20);
});
