import { type Clock, sleep } from '../../host/clock.ts';
import { Turns } from '../../turns.ts';
import { DiskError } from '../error.ts';
import { copyOperations } from './memory.ts';
import { compareKeys } from './record-table.ts';
import {
  CommitError,
  tables,
  type Durability,
  type Key,
  type KeyRange,
  type Store,
  type StoreOperation,
  type StoreRecord,
  type Table,
} from './store.ts';

/**
 * The faults to inject into a disk. A change applies from the next operation on, and a fault that
 * is left out does not occur. Probabilities range from 0 to 1.
 */
export interface StoreFaults {
  /** Extra latency of each commit and each uncached read, in milliseconds. */
  latency?: number | undefined;
  /** The probability that an uncached read fails with `EIO`. */
  readError?: number | undefined;
  /** The probability that a commit fails permanently, which the disk reports as `EIO`. */
  commitError?: number | undefined;
  /** The capacity in bytes. A commit that would exceed it fails with `ENOSPC`. */
  capacity?: number | undefined;
  /** The probability that a record is read with one bit flipped. */
  bitFlip?: number | undefined;
  /** While this is true, commits neither complete nor fail. */
  hang?: boolean | undefined;
}

/** The largest value of each fault that is a number. */
const limits: Readonly<Record<string, number>> = {
  latency: 3_600_000,
  readError: 1,
  commitError: 1,
  capacity: Infinity,
  bitFlip: 1,
} satisfies Record<Exclude<keyof StoreFaults, 'hang'>, number>;

/**
 * Checks what is said to be the faults of a disk.
 *
 * @throws TypeError that names the value that is wrong and the form it must have
 */
export function checkStoreFaults(value: unknown): asserts value is StoreFaults {
  if (typeof value !== 'object' || value === null) {
    throw new TypeError(`the faults of a disk must be an object, not ${String(value)}`);
  }
  for (const [name, given] of Object.entries(value)) {
    if (given === undefined || (name === 'hang' && typeof given === 'boolean')) continue;
    if (name === 'hang') throw new TypeError('the fault "hang" of a disk must be true or false');
    const limit = limits[name];
    if (limit === undefined)
      throw new TypeError(
        `a disk has no fault "${name}"; use one of ${[...Object.keys(limits), 'hang'].join(', ')}`,
      );
    if (typeof given !== 'number' || !(given >= 0 && given <= limit)) {
      throw new TypeError(
        `the fault "${name}" of a disk must be a number from 0 to ${limit}, not ${String(given)}`,
      );
    }
  }
}

/** How often a {@link FaultyStore} has done what. */
export interface StoreFaultCounts {
  readErrors: number;
  commitErrors: number;
  refusedCommits: number;
  bitFlips: number;
  hungCommits: number;
}

/** A record in the store, as counted. */
interface Held {
  readonly table: Table;
  readonly key: Key;
  readonly size: number;
}

/**
 * A store that passes everything on to another one and fails as it is told: for tests, and for
 * showing what a program does on a bad disk. With the same seed and the same operations, the same
 * ones fail.
 */
export class FaultyStore implements Store {
  /** What has gone wrong so far. */
  readonly counts: StoreFaultCounts = {
    readErrors: 0,
    commitErrors: 0,
    refusedCommits: 0,
    bitFlips: 0,
    hungCommits: 0,
  };
  readonly #clock: Clock;
  readonly #store: Store;
  /** The records in the store, once they have been counted. */
  #held: Map<string, Held> | undefined;
  #used = 0;
  #faults: StoreFaults = {};
  #random: number;
  #resumed = Promise.withResolvers<undefined>();
  /** Commits stay in order, however long each is held up. */
  readonly #turns = new Turns();

  /**
   * @param store - where the records are.
   * @param seed - a number other than 0, of which the low 32 bits count.
   */
  constructor(clock: Clock, store: Store, seed = 1) {
    this.#clock = clock;
    this.#store = store;
    this.#random = seed >>> 0 || 1;
  }

  get name(): string {
    return this.#store.name;
  }

  get onlost(): ((error: DiskError) => void) | undefined {
    return this.#store.onlost;
  }

  set onlost(callback: ((error: DiskError) => void) | undefined) {
    this.#store.onlost = callback;
  }

  /** Bytes of values in the store after the commits so far. Reads the whole store the first time. */
  async used(): Promise<number> {
    await this.#turns.take(() => this.#count());
    return this.#used;
  }

  /** Replaces the faults; `{}` ends them all. Commits that hang go on unless `hang` is set again. */
  inject(faults: StoreFaults): void {
    this.#faults = { ...faults };
    if (faults.hang === true) return;
    this.#resumed.resolve(undefined);
    this.#resumed = Promise.withResolvers<undefined>();
  }

  open(signal?: AbortSignal): Promise<void> {
    return this.#store.open(signal);
  }

  async read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    await this.#beginReading();
    const records = await this.#store.read(table, range);
    return records.map((record) => this.#flip(record));
  }

  async keys(table: Table, range: KeyRange): Promise<Key[]> {
    await this.#beginReading();
    return this.#store.keys(table, range);
  }

  commit(
    operations: readonly StoreOperation[],
    durability: Durability,
    useReserve = false,
  ): Promise<void> {
    // The caller may change its buffers as soon as this returns.
    const copies = copyOperations(operations);
    const delay = this.#delay();
    return this.#turns.take(() => this.#commit(copies, durability, useReserve, delay));
  }

  close(isAbrupt?: boolean): Promise<void> {
    return this.#store.close(isAbrupt);
  }

  async #beginReading(): Promise<void> {
    await this.#delay();
    if (!this.#happens(this.#faults.readError)) return;
    this.counts.readErrors++;
    throw new DiskError('EIO', `disk "${this.name}": an injected read error`);
  }

  async #commit(
    operations: readonly StoreOperation[],
    durability: Durability,
    useReserve: boolean,
    delay: Promise<void>,
  ): Promise<void> {
    await delay;
    if (this.#faults.hang === true) this.counts.hungCommits++;
    while (this.#faults.hang === true) await this.#resumed.promise;
    if (this.#happens(this.#faults.commitError)) {
      this.counts.commitErrors++;
      throw new CommitError('failed', 'an injected error');
    }
    const { capacity } = this.#faults;
    const held = capacity === undefined ? this.#held : await this.#count();
    if (held === undefined) {
      await this.#store.commit(operations, durability, useReserve);
      return;
    }
    const { changes, growth } = changesBy(held, operations);
    const used = this.#used + growth;
    if (capacity !== undefined && used > capacity && growth > 0) {
      this.counts.refusedCommits++;
      throw new CommitError('full', `the store is limited to ${capacity} bytes`);
    }
    await this.#store.commit(operations, durability, useReserve);
    for (const [id, record] of changes) {
      if (record === undefined) held.delete(id);
      else held.set(id, record);
    }
    this.#used = used;
  }

  /** The records in the store; called while no commit is under way. */
  async #count(): Promise<Map<string, Held>> {
    if (this.#held !== undefined) return this.#held;
    const held = new Map<string, Held>();
    for (const table of tables) {
      for (const { key, value } of await this.#store.read(table)) {
        held.set(idOf(table, key), { table, key, size: value.length });
        this.#used += value.length;
      }
    }
    return (this.#held = held);
  }

  #flip(record: StoreRecord): StoreRecord {
    if (!this.#happens(this.#faults.bitFlip) || record.value.length === 0) return record;
    this.counts.bitFlips++;
    const value = record.value.slice();
    const at = Math.floor(this.#next() * value.length);
    value[at] = (value[at] ?? 0) ^ (1 << Math.floor(this.#next() * 8));
    return { ...record, value };
  }

  async #delay(): Promise<void> {
    const { latency = 0 } = this.#faults;
    if (latency > 0) await sleep(this.#clock, latency);
  }

  #happens(probability: number | undefined): boolean {
    return probability !== undefined && probability > 0 && this.#next() < probability;
  }

  /** xorshift32: from 0 up to 1. */
  #next(): number {
    let x = this.#random;
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    this.#random = x >>> 0;
    return this.#random / 2 ** 32;
  }
}

function idOf(table: Table, key: Key): string {
  return JSON.stringify([table, key]);
}

/** What the operations change in the records held, and by how much those grow together. */
function changesBy(
  held: ReadonlyMap<string, Held>,
  operations: readonly StoreOperation[],
): { changes: Map<string, Held | undefined>; growth: number } {
  const changes = new Map<string, Held | undefined>();
  let growth = 0;
  const set = (id: string, after: Held | undefined): void => {
    const before = changes.has(id) ? changes.get(id) : held.get(id);
    growth += (after?.size ?? 0) - (before?.size ?? 0);
    changes.set(id, after);
  };
  for (const operation of operations) {
    const { table } = operation;
    if (operation.kind !== 'delete') {
      const { key } = operation;
      set(idOf(table, key), { table, key, size: operation.value.length });
      continue;
    }
    const { from, to } = operation.range;
    for (const [id, record] of [...held, ...changes]) {
      if (record?.table !== table) continue;
      if (compareKeys(record.key, from) >= 0 && compareKeys(record.key, to) <= 0) {
        set(id, undefined);
      }
    }
  }
  return { changes, growth };
}
