/**
 * A disk with a log over many lives: power is lost while it is worked on and while it is mounted, the log
 * is used and done without in turn, and sometimes there is no space. What is mounted then is the disk as
 * it was at some instant since the last fsync. `BACKTAB_SEED=n` replays one seed.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkDisk, DiskError, openDisk } from '../../../shim/src/disk/index.ts';
import type { Disk, DiskOptions } from '../../../shim/src/disk/index.ts';
import { LoggedStore } from '../../../shim/src/disk/store/logged/store.ts';
import { MemoryMedium } from '../../../shim/src/disk/store/memory.ts';
import { CommitError } from '../../../shim/src/disk/store/store.ts';
import type { StoreOperation, StoreRecord } from '../../../shim/src/disk/store/store.ts';
import { Workload, describeDisk } from '../../../shim/src/disk/testing/model.ts';
import { PowerLossLog } from '../../../shim/src/disk/testing/power-loss-log.ts';
import { PowerLossDevice, PowerLossStore } from '../../../shim/src/disk/testing/power-loss.ts';
import { Random } from '../../../shim/src/disk/testing/random.ts';
import { testHost } from '../../../shim/src/host/testing/hosts.ts';
import { testSeeds as seeds } from '../../support/random.ts';
import { scaled } from '../../support/settings.ts';

class DeletableStore extends PowerLossStore {
  delete(): Promise<void> {
    return Promise.resolve();
  }
}

/** What outlasts a life: what the store lies on, and the log. */
interface Machine {
  readonly device: PowerLossDevice;
  readonly log: PowerLossLog;
}

/** The machine as one of the power losses that are possible now leaves it. */
function losePower({ device, log }: Machine, random: Random): Machine {
  const { fewest, most } = device.survivors();
  return { device: device.after(fewest + random.below(most - fewest + 1)), log: log.after() };
}

for (const seed of seeds(scaled(4, 15))) {
  test(`power is lost with a log in use, seed ${seed}`, async () => {
    const random = new Random(seed);
    let machine: Machine = { device: new PowerLossDevice(), log: new PowerLossLog(random) };
    let allowed: string[] | undefined;
    let records = 0;

    const open = async (
      onstore?: (store: PowerLossStore) => void,
    ): Promise<[Disk, LoggedStore]> => {
      const store = new DeletableStore(machine.device);
      onstore?.(store);
      const logged = new LoggedStore(machine.log.host, store, machine.log, {
        log: random.below(4) !== 0,
        delayMs: random.pick([0, 2, 1000]),
        maxSize: random.pick([1 << 16, 1 << 20]),
      });
      const options: DiskOptions = {
        journalLimit: random.pick([0, 5000, 100_000]),
        writeBackMs: random.pick([0, Infinity]),
        cacheSize: random.pick([1, 1 << 24]),
      };
      return [await openDisk(testHost, logged, options), logged];
    };

    for (let life = 0; life < 8; life++) {
      machine.log.wait(random.below(100));
      if (random.below(2) === 0) {
        // Power is lost at some instant of mounting, too.
        const left: Machine[] = [losePower(machine, random)];
        const watched = machine;
        const note = (): void => {
          if (random.below(4) === 0) left.push(losePower(watched, random));
        };
        machine.log.oninstant = note;
        const [disk] = await open((store) => (store.oninstant = note));
        machine = random.pick(left);
        await disk.discard();
      }
      let store: PowerLossStore | undefined;
      const [disk, logged] = await open((opened) => (store = opened));
      assert.equal(disk.damage, undefined);
      const found = await describeDisk(disk);
      assert.ok(
        allowed?.includes(found) ?? found === '/',
        `life ${life}: no state since the last fsync`,
      );
      assert.deepEqual(await checkDisk(testHost, logged), []);

      const workload = new Workload(disk, random);
      await workload.adopt(disk);
      allowed = [workload.describe()];
      for (let steps = random.below(80); steps > 0; steps--) {
        await workload.step();
        allowed.push(workload.describe());
        if (store !== undefined) store.fault = random.below(12) === 0 ? 'full' : undefined;
        machine.log.fullPercent = random.below(8) === 0 ? 50 : 0;
        const next = random.below(16);
        if (next < 5) {
          const synced = allowed.length - 1;
          try {
            await disk.sync();
            allowed = allowed.slice(synced);
            records++;
          } catch (error) {
            assert.ok(error instanceof DiskError && error.code === 'ENOSPC', String(error));
          }
        } else if (next < 8) {
          await new Promise((resolve) => setTimeout(resolve, 1));
        }
      }
      const gone = machine;
      machine = losePower(machine, random);
      gone.log.oninstant = undefined;
      if (random.below(4) === 0) {
        // Or it ends as it should.
        if (store !== undefined) store.fault = undefined;
        gone.log.fullPercent = 0;
        const last = workload.describe();
        await disk.close();
        // The store needs no log then.
        const marks = await new PowerLossStore(gone.device).read('meta', {
          from: 'wal',
          to: 'wal',
        });
        assert.deepEqual(marks, []);
        machine = losePower(gone, random);
        allowed = [last];
      } else {
        await disk.discard();
      }
    }
    assert.ok(records > 0);
  });
}

/** A transaction on a few blocks, fenced as a disk's commits are. */
function randomTransaction(random: Random, sequence: number): StoreOperation[] {
  const operations = Array.from({ length: 1 + random.below(3) }, (): StoreOperation => {
    const key = [random.below(4), random.below(4)] as const;
    if (random.below(5) === 0) {
      const to = [key[0] + random.below(2), Infinity] as const;
      return { kind: 'delete', table: 'blocks', range: { from: key, to } };
    }
    const length = random.below(random.below(30) === 0 ? 9000 : 600);
    return { kind: 'put', table: 'blocks', key, value: new Uint8Array(length).fill(sequence) };
  });
  return [...operations, { kind: 'add', table: 'journal', key: sequence, value: Uint8Array.of(1) }];
}

function describeBlocks(records: readonly StoreRecord[]): string {
  return records.map(({ key, value }) => [String(key), value.length, value[0]].join()).join(' ');
}

for (const seed of seeds(scaled(1, 3))) {
  test(`power is lost at every instant of a log that wraps around, seed ${seed}`, async () => {
    const random = new Random(seed);
    const machine = { device: new PowerLossDevice(), log: new PowerLossLog(random) };
    const store = new DeletableStore(machine.device);
    const options = { log: true, delayMs: 2, maxSize: 16 << 10 };
    const logged = new LoggedStore(machine.log.host, store, machine.log, options);
    const model = new MemoryMedium();
    /** The states that may be found: the last durable one, and those of later commits. */
    let allowed = [''];
    const losses: { machine: Machine; allowed: readonly string[] }[] = [];
    machine.log.oninstant = store.oninstant = (): void => {
      for (let count = 0; count < 2; count++) {
        losses.push({ machine: losePower(machine, random), allowed: [...allowed] });
      }
    };

    await logged.open();
    for (let sequence = 1; sequence <= 150; sequence++) {
      const operations = randomTransaction(random, sequence);
      const durability = random.pick(['strict', 'relaxed'] as const);
      const next = new MemoryMedium();
      const blocks = model.read('blocks', undefined);
      next.apply(blocks.map((record) => ({ ...record, kind: 'put', table: 'blocks' })));
      next.apply(operations);
      allowed.push(describeBlocks(next.read('blocks', undefined)));
      if (random.below(8) === 0) store.fault = random.below(4) === 0 ? 'full' : undefined;
      machine.log.fullPercent = random.below(15) === 0 ? 50 : 0;
      try {
        await logged.commit(operations, durability);
        model.apply(operations);
        if (durability === 'strict') allowed = allowed.slice(-1);
      } catch (error) {
        assert.ok(error instanceof CommitError && error.reason === 'full', String(error));
      }
      const expected = describeBlocks(model.read('blocks', undefined));
      assert.equal(describeBlocks(await logged.read('blocks')), expected);
      // A log that has found no space at its start is tried again later.
      if (sequence % 20 === 5) machine.log.wait(60);
      if (random.below(6) === 0) await new Promise((resolve) => setTimeout(resolve, 1));
    }
    await logged.close();

    assert.ok(machine.log.wraps > 0, 'the log has not wrapped around');
    const recoveries = losses.map(async (loss, instant) => {
      const { device, log } = loss.machine;
      const recovered = new LoggedStore(testHost, new DeletableStore(device), log, { log: false });
      await recovered.open();
      const found = describeBlocks(await recovered.read('blocks'));
      assert.ok(loss.allowed.includes(found), `power loss ${instant} of ${losses.length}`);
    });
    await Promise.all(recoveries);
  });
}
