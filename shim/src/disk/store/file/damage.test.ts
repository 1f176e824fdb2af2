/** Tells damage to a disk's file from what a crash or a copier leaves. */
import assert from 'node:assert/strict';
import {
  existsSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { testHost } from '../../../host/testing/hosts.ts';
import type { Durability } from '../store.ts';
import { DamagedFile, HEADER_SIZE, newestSlot, slotOffset } from './format.ts';
import { openRecords } from './open.ts';
import { compactionSizes, OwnedFile } from './owned-file.ts';
import { FileReader } from './reader.ts';
import { FileWriter } from './writer.ts';

const directory = mkdtempSync(join(tmpdir(), 'backtab-damage-'));
after(() => rmSync(directory, { recursive: true }));
const [live, copy] = [join(directory, 'live'), join(directory, 'copy')];

const own = (path: string): OwnedFile =>
  new OwnedFile(testHost, path, 'test', compactionSizes, assert.ifError);

function put(file: OwnedFile, key: number, length = 8, durability: Durability = 'strict'): void {
  file.commit(
    [{ kind: 'put', table: 'inodes', key, value: new Uint8Array(length).fill(key) }],
    durability,
  );
}

/** The file of an owner that was killed after `work`. */
function killedAfter(work: (file: OwnedFile) => void): Buffer {
  rmSync(live, { force: true });
  const file = own(live);
  work(file);
  file.discard();
  return readFileSync(live);
}

/** Three commits, up to the last one's end. */
function threeCommits(durability: Durability = 'strict'): Buffer {
  const bytes = killedAfter((file) => {
    put(file, 1);
    for (const key of [2, 3]) put(file, key, 8, durability);
  });
  return bytes.subarray(0, valueAt(bytes, 3) + 8);
}

function keysOf(bytes: Uint8Array, salvage = false): unknown {
  rmSync(copy, { force: true });
  writeFileSync(copy, bytes);
  const records = openRecords(copy, 'r', (fd) => new FileReader(fd, salvage));
  records?.close();
  assert.equal(records?.damage !== undefined, salvage);
  return records?.keys('inodes', { from: 0, to: 255 });
}

const valueAt = (bytes: Buffer, key: number): number => bytes.indexOf(Buffer.alloc(8, key));
const flipped = (bytes: Buffer, at: number): Uint8Array =>
  bytes.with(at, bytes.readUInt8(at) ^ (1 << (at % 8)));
const zeroed = (bytes: Buffer, from: number, to?: number): Buffer =>
  Buffer.from(bytes).fill(0, from, to);

test('a flipped bit, zeros or a cut anywhere in synced frames is refused after a kill', () => {
  const bytes = threeCommits();
  for (let at = HEADER_SIZE; at < bytes.length; at++) {
    for (const damaged of [flipped(bytes, at), zeroed(bytes, at), bytes.subarray(0, at)]) {
      assert.throws(() => keysOf(damaged), DamagedFile, `byte ${at}`);
    }
  }
  for (const size of [5, 4096, 8192])
    assert.throws(() => keysOf(bytes.subarray(0, size)), DamagedFile);
});

test('an empty file, which a crash of version 1 can leave, becomes a new disk', () => {
  assert.equal(keysOf(new Uint8Array(0)), undefined);
  own(copy).close();
  assert.deepEqual(keysOf(readFileSync(copy)), []);
});

test("a refused file keeps SQLite's log, since it may be of version 1", () => {
  const path = join(directory, 'old');
  for (const each of [path, `${path}-wal`]) writeFileSync(each, new Uint8Array(4096));
  assert.throws(() => own(path), DamagedFile);
  assert.ok(existsSync(`${path}-wal`));
});

test('a commit leaves the page of the newest slot alone, so no power loss tears both slots', () => {
  killedAfter((file) => {
    // The large commit writes a slot.
    for (const length of [8, 5 << 20, 8]) {
      const before = readFileSync(live);
      const at = slotOffset(newestSlot(before)?.generation ?? assert.fail());
      put(file, 1, length);
      assert.ok(
        readFileSync(live)
          .subarray(at, at + 4096)
          .equals(before.subarray(at, at + 4096)),
      );
    }
  });
});

test('an unsynced frame may be torn, even before an intact one', () => {
  const bytes = threeCommits('relaxed');
  assert.deepEqual(keysOf(flipped(bytes, valueAt(bytes, 2))), [1]);
});

test('one damaged slot loses nothing, and hides no other damage', () => {
  for (const generation of [0, 1]) {
    const bytes = Buffer.from(flipped(threeCommits(), slotOffset(generation) + 5));
    assert.deepEqual(keysOf(bytes), [1, 2, 3]);
    assert.throws(() => keysOf(flipped(bytes, bytes.length - 1)), DamagedFile);
  }
});

test('salvage gets past a damaged header or value, and leaves out a damaged frame', () => {
  const bytes = threeCommits();
  const whole = [0, 8, HEADER_SIZE + 9, valueAt(bytes, 1)].map((at) => flipped(bytes, at));
  for (const damaged of [...whole, zeroed(bytes, 0, HEADER_SIZE)]) {
    assert.throws(() => keysOf(damaged), DamagedFile);
    assert.deepEqual(keysOf(damaged, true), [1, 2, 3]);
  }
  assert.deepEqual(keysOf(flipped(bytes, valueAt(bytes, 3) - 1), true), [1, 2]);
});

test('a copy whose size is older than its header opens, but a truncated one does not', () => {
  let size = 0;
  const bytes = killedAfter((file) => {
    put(file, 1, 300_000);
    size = statSync(live).size;
    put(file, 2, 1 << 20);
    // Enough for a new index, which the copy lacks.
    for (let count = 0; count < 1100; count++) put(file, 3, 8, 'relaxed');
    put(file, 4);
  });
  for (const cut of [size - 1, size + 1, 1 << 19])
    assert.throws(() => keysOf(bytes.subarray(0, cut)), DamagedFile);
  const short = bytes.subarray(0, size);
  assert.throws(() => keysOf(zeroed(short, valueAt(short, 1) - 4)), DamagedFile);
  assert.deepEqual(keysOf(short), [1]);
  const restored = own(copy);
  put(restored, 5, 2 << 20, 'relaxed');
  restored.discard();
  assert.deepEqual(keysOf(readFileSync(copy)), [1, 5]);

  own(live).close();
  assert.throws(() => keysOf(readFileSync(live).subarray(0, size)), DamagedFile);
});

test('a file whose index has overlapping values is not compacted in place', (t) => {
  killedAfter((file) => [1, 1, 2].forEach((key) => put(file, key, 5000)));
  const writer = new FileWriter(testHost, openSync(live, 'r+'), live, 'test');
  t.after(() => writer.close());
  const entry = writer.index.get('inodes', 1) ?? assert.fail();
  writer.index.apply({ ...entry, key: 3, length: 10 });
  const before = readFileSync(live);
  assert.throws(() => writer.compactInPlace(), /corrupt/);
  assert.deepEqual(readFileSync(live), before);
});
