import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { sleep } from '../../../host/clock.ts';
import { ManualHost } from '../../../host/testing/hosts.ts';
import { openDisk } from '../../commit/mount.ts';
import { PowerLossLog } from '../../testing/power-loss-log.ts';
import { Random } from '../../testing/random.ts';
import { readFile, writeFile } from '../../tree/files.ts';
import { MemoryMedium, MemoryStore } from '../memory.ts';
import type { StoreOperation } from '../store.ts';
import { LoggedStore } from './store.ts';

const MAX_SIZE = 4 << 20;
const PIECE = 32 << 10;

/** A disk with its log in use, on a store that takes a second for each MiB of the host's time. */
async function openSlow(medium = new MemoryMedium(), place = new PowerLossLog(new Random(1))) {
  const host = Object.assign(new ManualHost(), { systemTime: () => place.host.systemTime() });
  class SlowStore extends MemoryStore {
    override async commit(operations: readonly StoreOperation[]) {
      const bytes = operations.reduce(
        (sum, each) => sum + ('value' in each ? each.value.length : 0),
        0,
      );
      if (bytes > PIECE) await sleep(host, bytes / 1024);
      await super.commit(operations);
    }
    delete = () => this.close();
  }
  const store = Object.assign(new SlowStore(medium, 'test'), { name: 'test' });
  const logged = new LoggedStore(host, store, place, { log: true, maxSize: MAX_SIZE });
  const pass = (ms: number) => host.advance(ms, () => setImmediate());
  const finish = async <T>(work: Promise<T>): Promise<T> => {
    const running = Symbol('running');
    while ((await Promise.race([work, setImmediate(running)])) === running) await pass(5);
    return await work;
  };
  const disk = await finish(openDisk(host, logged, { writeBackMs: Infinity }));
  await setImmediate();
  place.wait(60);
  /** Writes a file and syncs it, and returns the host's milliseconds that this took. */
  const write = async (name: string, bytes: Uint8Array): Promise<number> => {
    const began = host.now();
    await finish(writeFile(disk, name, bytes).then(() => disk.sync()));
    await pass(8);
    return host.now() - began;
  };
  return { disk, medium, place, pass, write, finish };
}

/** Writes much faster than the store takes it, and returns the longest wait. */
async function flood({ write }: Awaited<ReturnType<typeof openSlow>>): Promise<number> {
  let longest = 0;
  for (let index = 0; index < 300; index++) {
    longest = Math.max(longest, await write(`/${index}`, new Uint8Array(PIECE).fill(index)));
  }
  return longest;
}

test('a writer that is faster than the store never waits for a whole drain', async () => {
  const opened = await openSlow();
  const longest = await flood(opened);
  assert.ok(longest < 1000, `${longest} simulated ms`);
});

for (const goesOn of [false, true]) {
  test(`a large log is cut back when ${goesOn ? 'little' : 'nothing'} is written`, async () => {
    const opened = await openSlow();
    const { medium, place, pass, write } = opened;
    await flood(opened);
    assert.ok(place.usedBytes > MAX_SIZE / 2);
    for (let second = 0; second < 30; second++) {
      await pass(1000);
      if (goesOn) await write('/small', Uint8Array.of(second));
    }
    assert.ok(place.usedBytes <= MAX_SIZE / 4, String(place.usedBytes));
    await write('/last', Uint8Array.of(7));
    medium.owned = false;
    const { disk, finish } = await openSlow(medium, place.onlyFlushed());
    assert.deepEqual(await finish(readFile(disk, '/last')), Uint8Array.of(7));
    assert.equal((await finish(readFile(disk, '/255')))[0], 255);
  });
}
