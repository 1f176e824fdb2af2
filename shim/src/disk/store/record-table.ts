import type { Key, KeyRange } from './store.ts';

/** One of the two parts of a key. */
export type Part = number | string;

/** Anything that has a key, in memory, for lookups by key and by range. */
export class RecordTable<T extends { readonly key: Key }> {
  /** By the first part of the key, then by the second. */
  readonly #groups = new Map<Part, Map<Part, T>>();

  get(key: Key): T | undefined {
    const [first, second] = partsOf(key);
    return this.#groups.get(first)?.get(second);
  }

  set(record: T): void {
    const [first, second] = partsOf(record.key);
    let group = this.#groups.get(first);
    if (group === undefined) this.#groups.set(first, (group = new Map<Part, T>()));
    group.set(second, record);
  }

  /** Removes the records of a range, and returns them. */
  delete(range: KeyRange): T[] {
    const removed = this.unordered(range);
    for (const { key } of removed) {
      const [first, second] = partsOf(key);
      const group = this.#groups.get(first);
      group?.delete(second);
      if (group?.size === 0) this.#groups.delete(first);
    }
    return removed;
  }

  /** The records of a range, or all of them, in the order of their keys. */
  ordered(range?: KeyRange): T[] {
    return this.unordered(range).sort((a, b) => compareKeys(a.key, b.key));
  }

  /** The records of a range, or all of them. */
  unordered(range?: KeyRange): T[] {
    if (range === undefined) return [...this.#groups.values()].flatMap((all) => [...all.values()]);
    const [first, from] = partsOf(range.from);
    const [last, to] = partsOf(range.to);
    return candidates(this.#groups, first, last)
      .flatMap((group) => (first === last ? candidates(group, from, to) : [...group.values()]))
      .filter(({ key }) => isWithin(key, range));
  }
}

/** The values whose keys are from `from` to `to`. Numbers are integers. */
function candidates<T>(map: ReadonlyMap<Part, T>, from: Part, to: Part): T[] {
  const found: (T | undefined)[] = [];
  if (from === to) {
    found.push(map.get(from));
  } else if (typeof from === 'number' && typeof to === 'number' && to - from < map.size) {
    for (let key = from; key <= to; key++) found.push(map.get(key));
  } else {
    for (const [key, value] of map) {
      if (order(key, from) >= 0 && order(key, to) <= 0) found.push(value);
    }
  }
  return found.filter((value) => value !== undefined);
}

/** The two parts of a key. The second is '' for a key of one part. */
export function partsOf(key: Key): readonly [Part, Part] {
  return typeof key === 'object' ? key : [key, ''];
}

export function isWithin(key: Key, { from, to }: KeyRange): boolean {
  return compareKeys(key, from) >= 0 && compareKeys(key, to) <= 0;
}

/** Negative, zero or positive as `a` orders before, with or after `b`. */
export function compareKeys(a: Key, b: Key): number {
  const [a0, a1] = partsOf(a);
  const [b0, b1] = partsOf(b);
  return order(a0, b0) || order(a1, b1);
}

/** Numbers before strings, as in IndexedDB. */
function order(a: Part, b: Part): number {
  if (typeof a !== typeof b) return typeof a === 'number' ? -1 : 1;
  return a < b ? -1 : a > b ? 1 : 0;
}
