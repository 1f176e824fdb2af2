import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Host } from '../../host/host.ts';
import { hostWith, ManualHost, testHost } from '../../host/testing/hosts.ts';
import {
  DiskError,
  MemoryMedium,
  MemoryStore,
  listTree,
  openDisk,
  readFile,
  writeFile,
  writeFiles,
  type CommitInfo,
  type Disk,
  type DiskOptions,
} from '../index.ts';
import { byteLength, MAX_LINKS } from './disk.ts';
import { PowerLossDevice, PowerLossStore } from '../testing/power-loss.ts';
import { settle } from '../testing/records.ts';
import type { StoreRecord } from '../store/store.ts';

const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const quiet: DiskOptions = { writeBackMs: Infinity };

/** A host in which only the test lets time pass. */
function stopTime(): [Host, (milliseconds: number) => Promise<void>] {
  const host = new ManualHost();
  const settle = async (): Promise<void> => {
    for (let i = 0; i < 20; i++) await Promise.resolve();
  };
  return [host, (milliseconds) => host.advance(milliseconds, settle).then(settle)];
}

async function rejects(operation: () => unknown, code: string): Promise<void> {
  await assert.rejects(
    Promise.resolve().then(operation),
    (error) => error instanceof DiskError && error.code === code,
    code,
  );
}

/** A record of the medium, to be tampered with. */
function only(medium: MemoryMedium, table: 'blocks' | 'journal' | 'meta'): StoreRecord {
  const record = medium.read(table, undefined).at(-1);
  assert.ok(record !== undefined);
  return record;
}

test('files are written with their parents, replaced, listed and read', async () => {
  const disk = await openDisk(testHost, new MemoryStore(), quiet);
  await writeFiles(disk, {
    '/etc/app/config': text('one'),
    'data/': new Uint8Array(),
    '/top': text('top'),
  });
  await writeFile(disk, '/etc/app/config', text('2'));
  assert.deepEqual(await readFile(disk, 'etc/app/config'), text('2'));
  assert.deepEqual(
    (await listTree(disk, '/')).map(({ path, inode }) => `${path}:${inode.type}`),
    [
      ':directory',
      'etc:directory',
      'data:directory',
      'top:file',
      'etc/app:directory',
      'etc/app/config:file',
    ],
  );
  assert.deepEqual(
    (await listTree(disk, '/etc/app')).map(({ path }) => path),
    ['', 'config'],
  );
  await rejects(() => readFile(disk, '/none'), 'ENOENT');
  await rejects(() => readFile(disk, '/etc'), 'EISDIR');
  await rejects(() => writeFile(disk, '/etc', text('x')), 'EISDIR');
  await rejects(() => writeFile(disk, '/top/x', text('x')), 'ENOTDIR');
  await rejects(() => writeFile(disk, '/../x', text('x')), 'EPERM');
  await disk.close();
});

test('names: length in bytes, NUL, slash', async () => {
  const disk = await openDisk(testHost, new MemoryStore(), quiet);
  disk.createFile(disk.root, 'ß'.repeat(127));
  await rejects(() => disk.createFile(disk.root, 'ß'.repeat(128)), 'ENAMETOOLONG');
  await rejects(() => disk.createFile(disk.root, 'a/b'), 'EINVAL');
  await rejects(() => disk.createFile(disk.root, 'a\0b'), 'EINVAL');
  for (const sample of ['', 'abc', 'é', '€', '😀', 'a😀€é']) {
    assert.equal(byteLength(sample), text(sample).length, sample);
  }
});

test('the number of links is limited', async () => {
  const disk = await openDisk(testHost, new MemoryStore(), quiet);
  const file = disk.createFile(disk.root, 'f');
  file.nlink = MAX_LINKS;
  await rejects(() => disk.link(file, disk.root, 'g'), 'EMLINK');
});

test('ENOSPC keeps everything in memory, and the next fsync tries again', async () => {
  const store = new PowerLossStore(new PowerLossDevice());
  const disk = await openDisk(testHost, store, quiet);
  await writeFile(disk, 'f', text('kept'));
  store.fault = 'full';
  await rejects(() => disk.flush(), 'ENOSPC');
  await rejects(() => disk.flush(), 'ENOSPC');
  assert.deepEqual(await readFile(disk, 'f'), text('kept'));
  disk.createFile(disk.root, 'changes are still taken');
  store.fault = undefined;
  await disk.flush();
  assert.equal(disk.sync(), undefined, 'nothing is left to do');
  await disk.close();
});

test('writing goes on until the dirty limit when the store is full, then fails with ENOSPC', async () => {
  const store = new PowerLossStore(new PowerLossDevice());
  const disk = await openDisk(testHost, store, quiet);
  const file = disk.createFile(disk.root, 'f');
  await disk.flush();
  store.fault = 'full';
  const chunk = new Uint8Array(1 << 20);
  let written = 0;
  await rejects(async () => {
    for (; written < 32; written++) await disk.append(file, chunk);
  }, 'ENOSPC');
  // Two commits may be in flight when the first fails.
  assert.ok(written >= 4 && written <= 13, `${written} MiB`);
  store.fault = undefined;
  await disk.truncate(file, 0);
  await disk.append(file, text('there is room again'));
  await disk.close();
});

test('a full disk can be mounted, read and left; its owner is known once there is space', async () => {
  const device = new PowerLossDevice();
  const store = new PowerLossStore(device);
  const first = await openDisk(testHost, store, { ...quiet, owner: 'first' });
  await writeFile(first, 'f', text('kept'));
  // Left behind for the next owner to remove, which takes space, too.
  const temporary = first.createFile(first.root, 'temporary');
  first.acquire(temporary);
  await first.append(temporary, new Uint8Array(100_000));
  first.unlink(first.root, 'temporary');
  await first.close();
  store.fault = 'full';
  const reader = await openDisk(testHost, store, quiet);
  assert.deepEqual(await readFile(reader, 'f'), text('kept'));
  await reader.close();

  const writer = await openDisk(testHost, store, { ...quiet, owner: 'writer' });
  await writeFile(writer, 'g', text('new'));
  await rejects(() => writer.flush(), 'ENOSPC');
  store.fault = undefined;
  await writer.flush();
  const journal = new TextDecoder('latin1').decode(
    Buffer.concat((await store.read('journal')).map(({ value }) => value)),
  );
  assert.match(journal, /first[^]*writer/);
  await writer.close();
  const again = await openDisk(testHost, store, quiet);
  assert.deepEqual(await readFile(again, 'g'), text('new'));
  await again.close();
  await rejects(async () => {
    const empty = new PowerLossStore(new PowerLossDevice());
    empty.fault = 'full';
    await openDisk(testHost, empty, quiet);
  }, 'ENOSPC');
});

test('changes are written back within 100 ms of the first, without an fsync', async () => {
  const [host, pass] = stopTime();
  const medium = new MemoryMedium();
  const commits: CommitInfo[] = [];
  const disk = await openDisk(host, new MemoryStore(medium), {
    oncommit: (info) => commits.push(info),
  });
  commits.length = 0;
  // Changes that go on must not put it off.
  const file = disk.createFile(disk.root, 'f');
  for (let elapsed = 0; elapsed < 99; elapsed += 9) {
    await disk.append(file, text('x'));
    await pass(9);
  }
  assert.deepEqual(
    commits.map(({ durability }) => durability),
    ['relaxed'],
  );
  await pass(100);
  assert.equal(commits.length, 2, 'the changes since then');
  await pass(10_000);
  assert.equal(commits.length, 2, 'nothing is left to do');
  // As after a kill: nothing more is written back.
  medium.owned = false;
  const again = await openDisk(testHost, new MemoryStore(medium), quiet);
  assert.equal((await readFile(again, 'f')).length, 11);
});

test('what an fsync will soon take along is not written back before', async () => {
  const [host, pass] = stopTime();
  const commits: CommitInfo[] = [];
  const disk = await openDisk(host, new MemoryStore(), {
    oncommit: (info) => commits.push(info),
  });
  const file = disk.createFile(disk.root, 'f');
  commits.length = 0;
  for (let elapsed = 0; elapsed < 1000; elapsed += 10) {
    await disk.append(file, text('synced'));
    await disk.flush();
    await disk.append(file, text('not synced'));
    await pass(10);
  }
  assert.equal(commits.length, 100);
  assert.ok(commits.every(({ durability }) => durability === 'strict'));
  await pass(90);
  assert.equal(commits.at(-1)?.durability, 'relaxed', 'within 100 ms of the last fsync');
  assert.equal(commits.length, 101);
});

test('EIO is final until the disk is opened again', async () => {
  const device = new PowerLossDevice();
  const store = new PowerLossStore(device);
  const disk = await openDisk(testHost, store, quiet);
  await writeFile(disk, 'f', text('durable'));
  await disk.flush();
  await writeFile(disk, 'f', text('lost'));
  store.fault = 'failed';
  await rejects(() => disk.flush(), 'EIO');
  store.fault = undefined;
  await rejects(() => disk.flush(), 'EIO');
  await rejects(() => disk.createFile(disk.root, 'g'), 'EIO');
  await rejects(() => writeFile(disk, 'f', text('x')), 'EIO');
  assert.deepEqual(await readFile(disk, 'f'), text('lost'), 'what is in memory can be read');
  await rejects(() => disk.close(), 'EIO');
  const again = await openDisk(testHost, new PowerLossStore(device), quiet);
  assert.deepEqual(await readFile(again, 'f'), text('durable'));
});

test('close reports what it could not write, and gives the disk up all the same', async () => {
  const medium = new MemoryMedium();
  const disk = await openDisk(testHost, new MemoryStore(medium), quiet);
  await disk.close();
  await disk.close();
  await rejects(() => disk.createFile(disk.root, 'late'), 'EIO');
  const again = await openDisk(testHost, new MemoryStore(medium), quiet);
  await rejects(() => openDisk(testHost, new MemoryStore(medium)), 'EBUSY');
  await again.close();
});

test('a small append is one journal record that holds the bytes and the inode', async () => {
  const commits: CommitInfo[] = [];
  const disk = await openDisk(testHost, new MemoryStore(), {
    ...quiet,
    oncommit: (c) => commits.push(c),
  });
  const file = disk.createFile(disk.root, 'log');
  // The data of a smaller file is journaled whole.
  await disk.append(file, new Uint8Array(5000));
  await disk.flush();
  for (let i = 0; i < 50; i++) {
    await disk.append(file, new Uint8Array(100));
    await disk.flush();
    assert.equal(commits.at(-1)?.operations, 1);
    assert.ok((commits.at(-1)?.bytes ?? Infinity) < 180);
  }
});

test('a commit of many changes is still one transaction with records under 64 KiB', async () => {
  const medium = new MemoryMedium();
  const commits: CommitInfo[] = [];
  const options = { ...quiet, oncommit: (info: CommitInfo) => commits.push(info) };
  const disk = await openDisk(testHost, new MemoryStore(medium), options);
  const before = commits.length;
  for (let i = 0; i < 3000; i++) disk.createFile(disk.root, `file-${i}`);
  await disk.flush();
  assert.equal(commits.length, before + 1);
  for (const { value } of medium.read('journal', undefined)) assert.ok(value.length < 65_000);
  await disk.close();
  const again = await openDisk(testHost, new MemoryStore(medium), quiet);
  assert.equal((await listTree(again, '')).length, 3001);
  await again.close();
});

test('checkpoints bound the journal and keep the data', async () => {
  const medium = new MemoryMedium();
  let steps = 0;
  const options: DiskOptions = {
    ...quiet,
    journalLimit: 10_000,
    oncommit: ({ durability }) => durability === 'relaxed' && steps++,
  };
  const disk = await openDisk(testHost, new MemoryStore(medium), options);
  const journalBytes = (): number =>
    medium.read('journal', undefined).reduce((sum, { value }) => sum + value.length, 0);
  const file = disk.createFile(disk.root, 'log');
  let largest = 0;
  for (let i = 0; i < 400; i++) {
    await disk.append(file, new Uint8Array(1000).fill(i));
    await disk.flush();
    largest = Math.max(largest, journalBytes());
  }
  assert.ok(largest < 60_000, `${largest} bytes without a pause`);
  while (journalBytes() > 10_000) await new Promise((resolve) => setTimeout(resolve, 1));
  assert.ok(steps > 1);
  await disk.close();
  const again = await openDisk(testHost, new MemoryStore(medium), quiet);
  const bytes = await readFile(again, 'log');
  for (let i = 0; i < 400; i++) assert.equal(bytes[i * 1000 + 999], i & 255);
  await again.close();
});

test('a block that appending has filled needs no checkpoint, a change at its end does', async () => {
  const medium = new MemoryMedium();
  const disk = await openDisk(testHost, new MemoryStore(medium), quiet);
  const file = disk.createFile(disk.root, 'log');
  const blocks = (): number => medium.read('blocks', undefined).length;
  for (let i = 0; i < 40; i++) {
    await disk.append(file, new Uint8Array(1024));
    await disk.flush();
    assert.equal(blocks(), Math.floor((i + 1) / 16));
  }
  const stored = only(medium, 'blocks').value;
  await disk.write(file, 2 * 16_384 - 100, new Uint8Array(100).fill(1));
  await disk.flush();
  assert.deepEqual(only(medium, 'blocks').value, stored);
  await disk.close();
});

test('small files need no blocks', async () => {
  const reads: string[] = [];
  class CountingStore extends MemoryStore {
    override readonly borrow = undefined;

    override read(...args: Parameters<MemoryStore['read']>): ReturnType<MemoryStore['read']> {
      reads.push(args[0]);
      return super.read(...args);
    }
  }
  const medium = new MemoryMedium();
  const disk = await openDisk(testHost, new MemoryStore(medium), quiet);
  const names = Array.from({ length: 300 }, (_, i) => `${i}`);
  for (const name of names) await writeFile(disk, name, text(`file ${name}`));
  await disk.flush();
  const log = disk.createFile(disk.root, 'log');
  for (const name of names) {
    await disk.append(log, text(name));
    await disk.flush();
  }
  await disk.close();

  const again = await openDisk(testHost, new CountingStore(medium), quiet);
  for (const name of names) assert.deepEqual(await readFile(again, name), text(`file ${name}`));
  assert.deepEqual(await readFile(again, 'log'), text(names.join('')));
  assert.ok(!reads.includes('blocks'));
  await again.close();
});

test('inode numbers are not used twice, whatever was removed', async () => {
  const medium = new MemoryMedium();
  const seen = new Set<number>();
  for (let mount = 0; mount < 5; mount++) {
    const disk = await openDisk(testHost, new MemoryStore(medium), { ...quiet, journalLimit: 0 });
    for (let i = 0; i < 3; i++) {
      const { ino } = disk.createFile(disk.root, 'f');
      assert.ok(!seen.has(ino));
      seen.add(ino);
      await disk.flush();
      disk.unlink(disk.root, 'f');
      await disk.flush();
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    await disk.close();
  }
});

test('what was unlinked while open is removed by the next mount', async () => {
  const device = new PowerLossDevice();
  const disk = await openDisk(testHost, new PowerLossStore(device), quiet);
  await writeFile(disk, 'f', new Uint8Array(100_000));
  const inode = disk.lookup(disk.root, 'f');
  assert.ok(inode !== undefined);
  disk.acquire(inode);
  disk.unlink(disk.root, 'f');
  await disk.flush();
  assert.notEqual(device.read('blocks', undefined).length, 0);
  const later = device.after(device.begun);
  const again = await openDisk(testHost, new PowerLossStore(later), quiet);
  assert.equal(later.read('blocks', undefined).length, 0);
  await again.close();
});

test('the times of a file follow Linux: mtime and ctime on writing, relatime on reading', async () => {
  let now = 1_700_000_000_000;
  const disk = await openDisk(hostWith({ systemTime: () => now }), new MemoryStore(), quiet);
  const file = disk.createFile(disk.root, 'f');
  now += 1500;
  await disk.append(file, text('x'));
  assert.deepEqual(
    [file.modified.seconds, file.modified.nanoseconds],
    [1_700_000_001, 500_000_000],
  );
  assert.equal(file.changed.compare(file.modified), 0);
  assert.equal(file.accessed.seconds, 1_700_000_000);
  now += 1000;
  disk.read(file, 0, new Uint8Array(1));
  assert.equal(file.accessed.seconds, 1_700_000_002);
  now += 1000;
  disk.read(file, 0, new Uint8Array(1));
  assert.equal(file.accessed.seconds, 1_700_000_002, 'read since the last change');
});

/** A disk with one file, closed. */
async function closedDisk(): Promise<MemoryMedium> {
  const medium = new MemoryMedium();
  // A fixed time, since a record's length depends on it.
  const host = hostWith({ systemTime: () => 1_700_000_000_000 });
  const disk = await openDisk(host, new MemoryStore(medium), quiet);
  await writeFile(disk, 'f', new Uint8Array(50_000).fill(9));
  await disk.close();
  return medium;
}

function flip(medium: MemoryMedium, table: 'blocks' | 'journal' | 'meta', at: number): void {
  const { key, value } = only(medium, table);
  value[at] = (value[at] ?? 0) ^ 1;
  medium.apply([{ kind: 'put', table, key, value }]);
}

test('a flipped bit anywhere in a record is found', async () => {
  for (let at = 0; at < only(await closedDisk(), 'meta').value.length; at++) {
    const medium = await closedDisk();
    flip(medium, 'meta', at);
    await assert.rejects(
      openDisk(testHost, new MemoryStore(medium), quiet),
      DiskError,
      `meta ${at}`,
    );
    assert.equal(medium.owned, false, 'a failed mount gives the store back');
  }
  for (let at = 0; at < only(await closedDisk(), 'journal').value.length; at++) {
    const medium = await closedDisk();
    flip(medium, 'journal', at);
    const damaged = await openDisk(testHost, new MemoryStore(medium), quiet);
    assert.match(
      damaged.damage ?? '',
      /^disk "memory" is damaged \(.+\) and read-only; save /,
      `${at}`,
    );
    await damaged.close();
  }
  const medium = await closedDisk();
  flip(medium, 'blocks', 123);
  const disk = await openDisk(testHost, new MemoryStore(medium), quiet);
  await rejects(() => readFile(disk, 'f'), 'EIO');
});

test('a missing journal record is damage; a newer format is refused', async () => {
  const missing = await closedDisk();
  const disk: Disk = await openDisk(testHost, new MemoryStore(missing), quiet);
  for (const name of ['a', 'b', 'c']) {
    disk.createFile(disk.root, name);
    await disk.flush();
  }
  await disk.close();
  const keys = missing.read('journal', undefined).map(({ key }) => key);
  const hole = keys.at(-2);
  assert.ok(hole !== undefined);
  missing.apply([{ kind: 'delete', table: 'journal', range: { from: hole, to: hole } }]);
  const damaged = await openDisk(testHost, new MemoryStore(missing), quiet);
  assert.match(damaged.damage ?? '', /journal record \d+ is missing/);
  await damaged.close();

  const newer = await closedDisk();
  const { key, value } = only(newer, 'meta');
  value[8] = 5;
  newer.apply([{ kind: 'put', table: 'meta', key, value }]);
  await assert.rejects(
    openDisk(testHost, new MemoryStore(newer), quiet),
    /format version 5.*newer backtab/,
  );
});

test('damage to the tree makes the disk read-only when it is found, and leaves the rest', async () => {
  const medium = new MemoryMedium();
  const disk = await openDisk(testHost, new MemoryStore(medium), { ...quiet, journalLimit: 0 });
  for (let i = 0; i < 120; i++) await writeFile(disk, `${Math.floor(i / 40)}/${i}`, text(`${i}`));
  await settle(disk);
  await disk.close();
  const all = (): StoreRecord[] =>
    (['inodes', 'entries', 'blocks'] as const).flatMap((table) => medium.read(table, undefined));
  for (const table of ['inodes', 'entries'] as const) {
    for (const { key, value } of medium.read(table, undefined)) {
      const broken = value.slice();
      broken[5] = (broken[5] ?? 0) ^ 8;
      for (const operation of [
        { kind: 'put', table, key, value: broken },
        { kind: 'delete', table, range: { from: key, to: key } },
      ] as const) {
        const what = `${operation.kind} ${table} ${String(key)}`;
        medium.apply([operation]);
        const before = all();
        const damaged = await openDisk(testHost, new MemoryStore(medium), quiet);
        let reports = 0;
        damaged.watchDamage(() => reports++);
        const left = (await listTree(damaged, '')).filter(({ inode }) => inode.type === 'file');
        assert.ok(damaged.readOnly && damaged.damage !== undefined && reports === 1, what);
        await rejects(() => damaged.createUnnamedFile(), 'EROFS');
        const paths = new Set(left.map(({ path }) => path));
        // Only the names of the root directory lead to everything.
        assert.ok(paths.size >= 40 || String(key) === '1,0', `${paths.size} files left: ${what}`);
        for (let i = 0; i < 120; i++) {
          const path = `${Math.floor(i / 40)}/${i}`;
          if (paths.has(path)) assert.deepEqual(await readFile(damaged, path), text(`${i}`));
          else await rejects(() => readFile(damaged, path), 'EIO');
        }
        await damaged.close();
        assert.deepEqual(all(), before);
        medium.apply([{ kind: 'put', table, key, value }]);
      }
    }
  }
  const whole = await openDisk(testHost, new MemoryStore(medium), quiet);
  assert.equal((await listTree(whole, '')).length, 124);
  assert.equal(whole.damage, undefined);
  await whole.close();
});

test('a damaged block with newer bytes in the journal makes the disk read-only', async () => {
  const medium = await closedDisk();
  const disk = await openDisk(testHost, new MemoryStore(medium), quiet);
  const file = disk.lookup(disk.root, 'f');
  assert.ok(file?.type === 'file');
  await disk.write(file, 49_000, text('newer'));
  await disk.close();
  flip(medium, 'blocks', 123);
  const damaged = await openDisk(testHost, new MemoryStore(medium), quiet);
  await rejects(() => readFile(damaged, 'f'), 'EIO');
  assert.match(damaged.damage ?? '', /block 2 of inode 2 is damaged/);
  await rejects(() => writeFile(damaged, 'new', text('x')), 'EROFS');
  await damaged.close();
});

test('a damaged disk gives a file again and again whose links it has lost count of', async () => {
  const disk = await openDisk(testHost, new MemoryStore(await closedDisk()), {
    ...quiet,
    readOnly: true,
  });
  (disk.lookup(disk.root, 'f') ?? assert.fail()).nlink = 0;
  for (let i = 0; i < 2; i++) assert.ok(Buffer.alloc(50_000, 9).equals(await readFile(disk, 'f')));
  await disk.close();
});

test('a store that cannot be read is EIO with its reason', async () => {
  class BrokenStore extends MemoryStore {
    override read(): ReturnType<MemoryStore['read']> {
      return Promise.reject(new DOMException('the disk is on fire', 'UnknownError'));
    }
  }
  const medium = new MemoryMedium();
  await assert.rejects(openDisk(testHost, new BrokenStore(medium), quiet), {
    code: 'EIO',
    message: 'disk "memory" cannot be opened (UnknownError: the disk is on fire)',
  });
  assert.equal(medium.owned, false);
});
