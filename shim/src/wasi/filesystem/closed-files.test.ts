/** How many commits the write-back of closed files costs, and which files it leaves to the timer. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { openDisk, type DiskOptions } from '../../disk/index.ts';
import { isPending, ManualStore } from '../../disk/testing/manual-store.ts';
import { ManualHost } from '../../host/testing/hosts.ts';
import { ClosedFiles } from './closed-files.ts';

const [save, compute] = [{}, {}];

async function open(options: DiskOptions = {}) {
  const [host, store] = [new ManualHost(), new ManualStore()];
  const disk = await openDisk(host, store, { writeBackMs: Infinity, ...options });
  const closedFiles = new ClosedFiles(host);
  let files = 0;
  const close = (): void => {
    disk.createFile(disk.root, String(files++));
    closedFiles.note(disk);
  };
  /** Resolves to the commits of that many calls, each behind a close. */
  const commitsOf = async (calls: number, exported: object): Promise<number> => {
    const before = store.commits.length;
    for (let i = 0; i < calls; i++) {
      close();
      await closedFiles.beforeCall(exported);
    }
    return store.commits.length - before;
  };
  return { host, store, disk, closedFiles, close, commitsOf };
}

test('a stream of closes gets a burst of commits, and then one in 50 ms', async () => {
  const { host, commitsOf } = await open();
  // Each export gets one more commit.
  assert.equal(await commitsOf(1000, save), 101);
  assert.equal(await commitsOf(1000, compute), 1);
  await host.advance(50, setImmediate);
  assert.equal(await commitsOf(1000, save), 1);
  await host.advance(60_000, setImmediate);
  assert.equal(await commitsOf(1000, save), 101);
});

test('a call waits for a commit in flight, and goes on if that fails', async () => {
  const { store, disk, closedFiles, close } = await open();
  assert.equal(closedFiles.beforeCall(save), undefined);
  store.holds = true;
  close();
  void disk.writeBack();
  const waiting = closedFiles.beforeCall(compute);
  assert.ok(await isPending(waiting));
  await store.end('full');
  await waiting;
  close();
  assert.equal(closedFiles.beforeCall(compute), undefined);
});

test('a commit that is held back delays one call, and no other until it ends', async () => {
  const { host, store, closedFiles, close } = await open();
  store.holds = true;
  close();
  const waiting = closedFiles.beforeCall(save);
  await host.advance(2000, setImmediate);
  await waiting;
  close();
  assert.equal(closedFiles.beforeCall(compute), undefined);
  await store.end();
  await setImmediate();
  assert.notEqual(closedFiles.beforeCall(compute), undefined);
});

test('a disk in memory gets no commits', async () => {
  assert.equal(await (await open({ defersSyncs: true })).commitsOf(10, save), 0);
});
