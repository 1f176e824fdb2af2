/** What the clients of clients.ts ask for. */
import { Random } from '../../shim/src/disk/testing/random.ts';

/** The operations of judge_history's model. */
export type Operation = 'get' | 'append' | 'put';

/** Clients of one kind. Every write has an id that no other write has. */
export interface Workload {
  readonly clients: number;
  readonly keys: readonly string[];
  /** An operation that is listed twice is chosen twice as often. */
  readonly operations: readonly Operation[];
  /** How long a client waits for a reply, since a node may be stopped or cut off. */
  readonly patienceMs: number;
  /** The errors that the test expects, and which mean that a command was not executed. */
  readonly refusals: RegExp;
  /** The value that the write with this id sends. */
  valueOf(id: string): string;
  /** What the history records for a value that was read. */
  idsOf(value: string): string;
}

const refusals = /^(TRYAGAIN|MISCONF)/;

const namesOf = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}`);

/** Clients that contend for a few keys. The checker's memory is quadratic in the operations on a key. */
export function smallValues(clients = 5, keyCount = 3): Workload {
  return {
    clients,
    keys: namesOf('small', keyCount),
    operations: ['get', 'append', 'append', 'put'],
    patienceMs: 1500,
    refusals,
    valueOf: (id) => id,
    idsOf: (value) => value,
  };
}

export const largeBytes = 100_000;

/** Random text, because a browser's database compresses what it stores. */
const filler = Buffer.from(new Random(1).bytes(2 * largeBytes)).toString('base64');

/** A value of 100 kB that begins with an id, which ends in a space and determines the rest. */
export function largeValue(id: string): string {
  const start = Buffer.from(id).reduce((hash, byte) => (hash * 31 + byte) % largeBytes, 0);
  return id + filler.slice(start, start + largeBytes - id.length);
}

/** Clients that mostly overwrite values of 100 kB, and check every byte of those that they read. */
export function largeValues(clients: number, keyCount: number): Workload {
  return {
    clients,
    keys: namesOf('large', keyCount),
    operations: ['get', ...Array.from({ length: 9 }, () => 'put' as const)],
    // Longer than raftd's request timeout. A client that gave up sooner would add to the load.
    patienceMs: 30_000,
    refusals,
    valueOf: largeValue,
    idsOf(value) {
      // A slice of the value would keep all of it in memory for as long as the history.
      const id = Buffer.from(value.slice(0, value.indexOf(' ') + 1)).toString();
      if (value === largeValue(id)) return id;
      throw new Error(`a value of ${value.length} bytes is corrupt: ${value.slice(0, 40)}`);
    },
  };
}
