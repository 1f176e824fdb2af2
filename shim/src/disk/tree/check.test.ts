import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testHost } from '../../host/testing/hosts.ts';
import { MemoryMedium, MemoryStore, checkDisk, openDisk } from '../index.ts';
import type { Table } from '../store/store.ts';
import { makeKeptDisk } from '../testing/kept-disk.ts';

async function check(medium: MemoryMedium): Promise<string[]> {
  const store = new MemoryStore(medium);
  await store.open();
  const damages = await checkDisk(testHost, store);
  await store.close();
  return damages;
}

/** Checks the kept disk after one byte of its n-th record of a table has changed. */
async function checkAltered(table: Table, n: number): Promise<string[]> {
  const medium = new MemoryMedium();
  await makeKeptDisk(medium);
  const record = medium.read(table, undefined)[n];
  assert.ok(record !== undefined);
  const { key, value } = record;
  value[value.length - 5] = (value.at(-5) ?? 0) ^ 1;
  medium.apply([{ kind: 'put', table, key, value }]);
  return check(medium);
}

test('a whole disk has no damage, whoever ended how', async () => {
  const medium = new MemoryMedium();
  await makeKeptDisk(medium);
  assert.deepEqual(await check(medium), []);
  await (await openDisk(testHost, new MemoryStore(medium))).close();
  assert.deepEqual(await check(medium), []);
});

test('damaged data is told by file and bytes', async () => {
  // The first records are this file's extents.
  assert.deepEqual(await checkAltered('blocks', 0), [
    // The journal has newer bytes of it, so the disk is read-only too.
    'block 1 of inode 3 is damaged',
    '/large.bin: bytes 16384 to 32767 are damaged',
  ]);
});

test('damaged records are told', async () => {
  assert.match((await checkAltered('inodes', 0)).join('\n'), /^inode group 0 is damaged$/m);
  assert.match(
    (await checkAltered('entries', 0)).join('\n'),
    /^a record of directory 1 is damaged$/m,
  );
  assert.match((await checkAltered('journal', 4)).join('\n'), /^journal record \d+ is damaged$/m);
});
