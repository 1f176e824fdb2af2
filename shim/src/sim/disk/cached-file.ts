import type { Random } from '../random.ts';
import {
  forEachUnit,
  partOf,
  writesByUnit,
  type Change,
  type Numbered,
  type Write,
} from './change.ts';
import { PAGE_SIZE, pageEnd, type Contents, type PageRange } from './contents.ts';
import { tearExt4File } from './ext4-file.ts';
import type { FileMarks } from './journal.ts';
import { explainFile, type Loss, type LossRule } from './losses.ts';
import { countBefore, type Order } from './order.ts';
import { chooseOutcome, tearFile, type Outcome } from './torn-file.ts';

/** Beyond these, the older half of a file's changes is written back, which bounds the memory. */
const MAX_CHANGES = 1 << 14;
const MAX_CHANGED_BYTES = 32 << 20;

/** A regular file: what the page cache shows, what the device has, and the changes between them. */
export class CachedFile {
  /** The number of write-backs that have failed. */
  errors = 0;
  /** The pages of the latest write. */
  lastWrite: PageRange | undefined;
  /** The mark before which changes have been written back to bound the memory. */
  spilled = 0;
  #cached: Contents;
  #stored: Contents;
  #changes: Numbered<Change>[] = [];
  #changedBytes = 0;
  /** Pages that count as clean although their write-back has failed. */
  readonly #forgotten = new Set<number>();

  constructor(contents: Contents) {
    this.#cached = contents.copy();
    this.#stored = contents.copy();
  }

  /** What a program reads. It must not be modified. */
  get contents(): Contents {
    return this.#cached;
  }

  /** Whether the device has what the cache has. */
  get isClean(): boolean {
    return this.#changes.length === 0 && this.#forgotten.size === 0;
  }

  /** The number of unsynced changes from a mark on. */
  unsyncedSince(mark: number): number {
    return this.#changes.length - countBefore(this.#changes, mark);
  }

  /**
   * The mark behind the last unsynced change of the size or of the set of blocks, or 0 without one.
   *
   * @param outcome - limits it to the changes that reach the inode
   */
  metadataMark(outcome?: Outcome): number {
    const { sizeProgress = Infinity, size = 0 } = outcome ?? {};
    const last = this.#changes.findLast((change, index) => {
      const before = this.#changes[index - 1]?.size ?? this.#stored.size;
      if (index >= sizeProgress) return index === sizeProgress && size > before;
      if (change.bytes === undefined || change.size !== before) return true;
      const end = change.offset + change.bytes.length;
      for (let page = Math.floor(change.offset / PAGE_SIZE); page * PAGE_SIZE < end; page++) {
        if (!this.#stored.hasBlock(page)) return true;
      }
      return false;
    });
    return last === undefined ? 0 : last.number + 1;
  }

  /** Keeps `bytes`, which must not change afterwards. */
  write(order: Order, offset: number, bytes: Uint8Array, isZeroing = false): void {
    const size = Math.max(this.#cached.size, offset + bytes.length);
    const write = { offset, bytes, size, isZeroing };
    if (this.#forgotten.size !== 0)
      forEachUnit(write, PAGE_SIZE, (page) => this.#dirtyAgain(order, page));
    this.#cached.write(offset, bytes);
    this.#add(order, write);
    this.lastWrite = { begin: offset - (offset % PAGE_SIZE), end: pageEnd(offset + bytes.length) };
  }

  resize(order: Order, size: number): void {
    const before = this.#cached.size;
    if (size === before) return;
    // Linux zeroes the rest of the last page, which is written back like other data.
    const rest = Math.min(before, pageEnd(size)) - size;
    if (rest > 0) this.write(order, size, new Uint8Array(rest), true);
    for (const page of this.#forgotten) if (page * PAGE_SIZE >= size) this.#forgotten.delete(page);
    this.#cached.resize(size);
    this.#add(order, { size });
  }

  /**
   * Makes the changes before a mark durable, apart from those of the pages that fail.
   *
   * @param range - limits it to these pages, the size that they need, and truncations
   */
  writeBack(mark: number, range?: PageRange, failing?: ReadonlySet<number>): void {
    const { begin = 0, end = Infinity } = range ?? {};
    let kept: Numbered<Write>[] = [];
    for (const change of this.#changes.splice(0, countBefore(this.#changes, mark))) {
      const { size } = change;
      if (change.bytes === undefined) {
        this.#stored.resize(size);
        kept = kept.flatMap((write) => partOf({ ...write, size }, 0, size));
        continue;
      }
      this.#changedBytes -= change.bytes.length;
      this.#stored.resize(Math.max(this.#stored.size, Math.min(size, end)));
      if (change.offset >= end || change.offset + change.bytes.length <= begin) {
        kept.push(change);
        continue;
      }
      kept.push(...partOf(change, 0, begin), ...partOf(change, end, Infinity));
      forEachUnit(change, PAGE_SIZE, (page, offset, part) => {
        if (offset < begin || offset >= end) return;
        if (failing?.has(page) === true) this.#forgotten.add(page);
        else if (!change.isZeroing || this.#stored.hasBlock(page)) this.#stored.write(offset, part);
      });
    }
    for (const write of kept) {
      write.size = Math.max(write.size, this.#stored.size);
      this.#changedBytes += write.bytes.length;
    }
    this.#changes.unshift(...kept);
  }

  /**
   * Like {@link writeBack}, but some pages do not reach the device. Linux marks them clean, so that a
   * second fsync succeeds without writing them.
   *
   * @returns the number of those pages
   */
  failWriteBack(mark: number, range: PageRange | undefined, random: Random): number {
    const covered = countBefore(this.#changes, mark);
    const later = this.#changes.slice(covered);
    // A page that has been cut off or written since then is not forgotten.
    const end = later.reduce(
      (least, { size }) => Math.min(least, size),
      this.#changes[covered - 1]?.size ?? 0,
    );
    const pages = [...writesByUnit(this.#changes, PAGE_SIZE)]
      .filter(([page, writes]) => page * PAGE_SIZE < end && writes.every((at) => at < covered))
      .map(([page]) => page)
      .filter(
        (page) => !range || (page * PAGE_SIZE >= range.begin && page * PAGE_SIZE < range.end),
      );
    const failing = new Set(
      pages.length === 0 || random.chance(0.5) ? pages : [random.pick(pages)],
    );
    this.writeBack(mark, range, failing);
    return failing.size;
  }

  /** Evicts the forgotten pages from the cache, so that reads show what the device has. */
  evict(): void {
    const { size } = this.#cached;
    for (const page of this.#forgotten) {
      const offset = page * PAGE_SIZE;
      this.#cached.write(offset, this.#stored.read(offset, new Uint8Array(PAGE_SIZE)));
    }
    this.#cached.resize(size);
    this.#forgotten.clear();
  }

  /** Chooses what a power loss leaves under the strict model. */
  chooseOutcome(random: Random): Outcome {
    return chooseOutcome(this.#stored.size, this.#changes, random);
  }

  /**
   * Empties the cache. Returns undefined if nothing is lost.
   *
   * @param marks - present on ext4
   */
  losePower(path: string, outcome: Outcome, marks?: FileMarks): Loss | undefined {
    const [before, forgotten] = [this.#cached, new Set(this.#forgotten)];
    const torn = marks
      ? tearExt4File(this.#stored, this.#changes, outcome, marks)
      : tearFile(this.#stored, this.#changes, outcome);
    const { contents, sectors, lostSectors } = torn;
    const losses: string[] = [];
    if (lostSectors !== 0) losses.push(`loses ${lostSectors} of ${sectors} unsynced sectors`);
    if (this.#changes.length !== 0 && contents.size !== before.size)
      losses.push(`has ${contents.size} bytes instead of ${before.size}`);
    if (forgotten.size !== 0) losses.push('loses what a failed fsync has forgotten');
    this.#stored = contents.copy();
    this.#cached = contents.copy();
    this.#changes = [];
    this.#changedBytes = 0;
    this.#forgotten.clear();
    if (losses.length === 0) return undefined;
    const ruleAt = (offset: number): LossRule =>
      forgotten.has(Math.floor(offset / PAGE_SIZE)) ? 'failed-sync' : torn.ruleAt(offset);
    return {
      text: `${path} ${losses.join(' and ')}`,
      explain: () => explainFile(path, before, { ...torn, ruleAt }),
    };
  }

  /** A write to any part of a forgotten page makes all of it dirty. */
  #dirtyAgain(order: Order, page: number): void {
    if (!this.#forgotten.delete(page)) return;
    this.#add(order, {
      offset: page * PAGE_SIZE,
      bytes: this.#cached.page(page),
      size: this.#cached.size,
      isZeroing: false,
    });
  }

  #add(order: Order, change: Change): void {
    const count = this.#changes.push({ number: order.next(), ...change });
    this.#changedBytes += change.bytes?.length ?? 0;
    if (count > MAX_CHANGES || this.#changedBytes > MAX_CHANGED_BYTES) {
      this.spilled = this.#changes[count >> 1]?.number ?? 0;
      this.writeBack(this.spilled);
    }
  }
}
