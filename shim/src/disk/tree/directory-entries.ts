/** Removed names that even an empty directory may remember. */
const SPARE_NAMES = 8;

/** A name in the list. A removed one keeps `previous`, by which a cursor finds its way back. */
interface Link<Child> {
  readonly name: string;
  readonly serial: number;
  child: Child;
  previous: Link<Child> | undefined;
  next: Link<Child> | undefined;
  isRemoved: boolean;
}

/** A position among the names that a directory had when the cursor was made. */
export interface EntryCursor<Child> {
  /** The next entries that still exist, at most `count`. The position does not change. */
  peek(count: number): (readonly [name: string, child: Child])[];
  /** Moves behind the next entry. */
  advance(): void;
}

/**
 * A directory's children by name, in order of creation. A `Map` has that order too, but its iterators
 * step over all deleted entries, which makes emptying a directory from the front quadratic.
 */
export class DirectoryEntries<Child> implements Iterable<readonly [string, Child]> {
  /**
   * A removed name stays as undefined for a while. V8 chains each deleted key until it rehashes, so a lock file that
   * comes and goes would otherwise take time in proportion to the directory.
   */
  #links = new Map<string, Link<Child> | undefined>();
  #size = 0;
  #first: Link<Child> | undefined;
  #last: Link<Child> | undefined;
  #nextSerial = 0;

  get size(): number {
    return this.#size;
  }

  has(name: string): boolean {
    return this.#links.get(name) !== undefined;
  }

  get(name: string): Child | undefined {
    return this.#links.get(name)?.child;
  }

  /** A name that exists keeps its place. */
  set(name: string, child: Child): void {
    const existing = this.#links.get(name);
    if (existing !== undefined) {
      existing.child = child;
      return;
    }
    const previous = this.#last;
    const serial = this.#nextSerial++;
    const link = { name, serial, child, previous, next: undefined, isRemoved: false };
    if (previous === undefined) this.#first = link;
    else previous.next = link;
    this.#last = link;
    this.#links.set(name, link);
    this.#size++;
  }

  delete(name: string): void {
    const link = this.#links.get(name);
    if (link === undefined) return;
    this.#links.set(name, undefined);
    this.#size--;
    const { previous, next } = link;
    if (previous === undefined) this.#first = next;
    else previous.next = next;
    if (next === undefined) this.#last = previous;
    else next.previous = previous;
    link.next = undefined;
    link.isRemoved = true;
    if (this.#links.size > 2 * this.#size + SPARE_NAMES) {
      this.#links = new Map();
      for (let at = this.#first; at !== undefined; at = at.next) this.#links.set(at.name, at);
    }
  }

  clear(): void {
    while (this.#first !== undefined) this.delete(this.#first.name);
  }

  *keys(): Iterable<string> {
    for (let at = this.#first; at !== undefined; at = at.next) yield at.name;
  }

  *values(): Iterable<Child> {
    for (let at = this.#first; at !== undefined; at = at.next) yield at.child;
  }

  /** No name may be removed during an iteration; a {@link cursor} allows that. */
  *[Symbol.iterator](): Iterator<readonly [string, Child]> {
    for (let at = this.#first; at !== undefined; at = at.next) yield [at.name, at.child];
  }

  cursor(): EntryCursor<Child> {
    const end = this.#nextSerial;
    let passed: Link<Child> | undefined;
    const next = (): Link<Child> | undefined => {
      while (passed?.isRemoved === true) passed = passed.previous;
      return passed === undefined ? this.#first : passed.next;
    };
    return {
      peek(count) {
        const entries: [string, Child][] = [];
        for (let link = next(); link !== undefined && link.serial < end; link = link.next) {
          if (entries.push([link.name, link.child]) === count) break;
        }
        return entries;
      },
      advance() {
        passed = next() ?? passed;
      },
    };
  }
}
