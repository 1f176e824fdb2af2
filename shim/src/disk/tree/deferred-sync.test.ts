import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testHost } from '../../host/testing/hosts.ts';
import { MemoryStore, openDisk, readFile, writeFile, type Disk } from '../index.ts';

const DATA = Uint8Array.of(1, 2, 3);

/** Resolves to the file that the next mount finds after a kill, and to the commits before the kill. */
async function afterKill(use: (disk: Disk) => unknown) {
  const store = new MemoryStore();
  let commits = -1;
  const options = { defersSyncs: true, writeBackMs: Infinity, oncommit: () => commits++ };
  const disk = await openDisk(testHost, store, options);
  await writeFile(disk, '/file', DATA);
  await use(disk);
  const before = commits;
  disk.abandon();
  assert.throws(() => disk.createFile(disk.root, 'late'), { code: 'EIO' });
  await disk.close().catch(() => undefined);
  const next = await openDisk(testHost, store);
  const found = await readFile(next, '/file').catch(() => undefined);
  await next.close();
  return { found, commits: before };
}

test('a deferred fsync commits nothing, and its data survives a kill', async () => {
  const result = await afterKill((disk) => assert.equal(disk.sync(), undefined));
  assert.deepEqual(result, { found: DATA, commits: 0 });
});

test('it also survives a kill during an earlier commit', async () => {
  const { found } = await afterKill((disk) => {
    void disk.flush();
    disk.unlink(disk.root, 'file');
    assert.equal(disk.sync(), undefined);
  });
  assert.equal(found, undefined);
});

test('data without an fsync is still lost', async () => {
  assert.deepEqual(await afterKill(() => undefined), { found: undefined, commits: 0 });
});

test('flush is never deferred', async () => {
  assert.deepEqual(await afterKill((disk) => disk.flush()), { found: DATA, commits: 1 });
});
