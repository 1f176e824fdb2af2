import type { Host } from '../../../host/host.ts';
import { randomUint32 } from '../../../host/random.ts';
import type { Invariants } from '../../../invariant.ts';
import { ByteWriter } from '../../commit/bytes.ts';
import { shareToLeave, type StoreOperation } from '../store.ts';
import {
  encodeHeader,
  encodeReceipt,
  encodeRecord,
  HEADER_SIZE,
  RECEIPT_OFFSET,
  type Mark,
} from './format.ts';
import type { LogFile } from './log-place.ts';
import type { Backlog } from './marks.ts';
import { freeFile } from './pool.ts';

/**
 * The largest size of a log in bytes. It is drained in quarters: the longer data stays, the more of
 * it is overwritten or deleted before the store has to take it.
 */
export const MAX_LOG_SIZE = 64 << 20;

/** The other sizes of a log, as shares of its largest size. */
const shares = {
  /** Bytes that start a drain. */
  drain: 1 / 4,
  /** The least free space at the start of the file that is worth going back to. */
  lap: 1 / 32,
  /** The file grows in steps of this size. */
  growth: 1 / 64,
  /** Space that is kept for removals in a full store, whose commit can have 4 MiB of dirty data. */
  reserve: 5 / 64,
  /** A larger file is cut back when little is written. */
  kept: 1 / 4,
  /** Bytes that are filled with zeros ahead of small records. */
  zeros: 1 / 256,
};

/** A place in the log, with the number of times that the log had gone back to its start. */
export interface Cursor extends Mark {
  readonly lap: number;
}

/**
 * A write-ahead log, as its owner writes it: a ring of records from the tail, which the store's mark
 * refers to, to the head. The file grows only as far as the rate of writes needs.
 */
export class Log {
  readonly #file: LogFile;
  readonly #maxSize: number;
  readonly #invariants: Invariants;
  readonly #writer = new ByteWriter();
  #tail: Cursor;
  #head: Cursor;
  #size: number;
  /** The file has no holes before this offset. */
  #written = 0;
  /** Bytes appended since the last drain began, and the bytes of that drain. */
  #undrained = 0;
  #lastDrain = 0;
  /** A failed append may have left an intact record at the head, which the next one must replace. */
  #hasFailed = false;
  /** The file has grown large since it was last cut back. */
  #isLarge = false;
  #isFlushed = true;

  private constructor(
    file: LogFile,
    maxSize: number,
    invariants: Invariants,
    tail: Cursor,
    head: Cursor,
  ) {
    this.#invariants = invariants;
    this.#file = file;
    this.#maxSize = maxSize;
    this.#tail = tail;
    this.#head = head;
    this.#size = file.getSize();
  }

  /**
   * Makes an empty file a disk's log.
   *
   * @returns undefined if there is no space
   */
  static create(
    host: Host,
    file: LogFile,
    name: string,
    disk: string,
    maxSize: number,
    invariants: Invariants,
  ): Log | undefined {
    const start = startOf(host, name, 0);
    const log = new Log(file, maxSize, invariants, start, start);
    const header = encodeHeader(disk);
    try {
      if (file.write(header, { at: 0 }) !== header.length) return undefined;
      if (!log.#grow(HEADER_SIZE + shares.reserve * maxSize)) return undefined;
      file.flush();
      return log;
    } catch {
      return undefined;
    }
  }

  /** Continues an earlier owner's log. */
  static resume(
    file: LogFile,
    extent: NonNullable<Backlog['extent']>,
    maxSize: number,
    invariants: Invariants,
  ): Log {
    const { mark, end, isWrapped } = extent;
    const head = { ...mark, ...end, lap: isWrapped ? 1 : 0 };
    const log = new Log(file, maxSize, invariants, { ...mark, lap: 0 }, head);
    log.#written = log.#size;
    return log;
  }

  /** Where the next record goes. */
  get head(): Cursor {
    return this.#head;
  }

  /** The number of records that the store's mark has not passed. */
  get records(): number {
    return this.#head.sequence - this.#tail.sequence;
  }

  /** Whether the last record survives a power loss. */
  get isFlushed(): boolean {
    return this.#isFlushed;
  }

  /** Whether a drain has to start now, so that appends need not wait for it. */
  get needsDrain(): boolean {
    if (this.#undrained >= shares.drain * this.#maxSize) return true;
    return (
      this.#isWrapped &&
      this.#undrained >= this.#tail.offset - this.#head.offset - this.#reserveBytes
    );
  }

  /** Whether a drain would give space back, even if there is nothing to drain. */
  get canShrink(): boolean {
    return this.#isLarge && !this.#hasFailed;
  }

  /** About how many bytes can be appended before the drain in flight has to end. */
  get room(): number {
    const [head, tail] = [this.#head.offset, this.#tail.offset];
    const free = this.#isWrapped ? tail - head : Math.max(this.#maxSize - head, tail - HEADER_SIZE);
    return free - this.#reserveBytes;
  }

  get #reserveBytes(): number {
    return shares.reserve * this.#maxSize;
  }

  get #isWrapped(): boolean {
    return this.#head.lap > this.#tail.lap;
  }

  /**
   * Writes a transaction.
   *
   * @param options.flush - whether it survives a power loss when this returns
   * @param options.useReserve - whether it may take the space that is kept for deletions
   * @returns whether there was room in the log and on the device
   */
  append(
    operations: readonly StoreOperation[],
    { flush, useReserve }: { readonly flush: boolean; readonly useReserve: boolean },
  ): boolean {
    const writer = this.#writer;
    writer.clear();
    const seed = encodeRecord(writer, this.#head, operations);
    const { length } = writer;
    const at = this.#findRoom(
      length + Math.floor(shareToLeave(operations, useReserve) * this.#reserveBytes),
    );
    if (at === undefined) return false;
    const { file, offset, sequence, lap } = this.#head;
    const nextLap = at === offset ? lap : lap + 1;
    this.#invariants.assert(
      at === offset || (at === HEADER_SIZE && !this.#hasFailed),
      'a log record goes where recovery looks for it',
    );
    this.#assertFree(nextLap, at, at + length);
    try {
      this.#hasFailed = true;
      this.#head = { file, offset: at, sequence, seed: this.#head.seed, lap: nextLap };
      this.#writeZerosAhead(at + length, length);
      this.#isFlushed = false;
      if (this.#file.write(writer.view().subarray(0, length), { at }) !== length) return false;
      if (flush) this.#flush();
    } catch {
      return false;
    }
    this.#hasFailed = false;
    this.#head = { file, offset: at + length, sequence: sequence + 1, seed, lap: nextLap };
    this.#undrained += length;
    if (flush) this.#writeReceipt();
    return true;
  }

  /** Takes a log that holds no records back to the start of the file, as its next record could. */
  rewind(): void {
    // Until the next drain has ended, only what is before the tail can take a removal.
    if (this.#tail.offset - HEADER_SIZE < this.#reserveBytes) return;
    if (!this.#invariants.holds(this.records === 0, 'only an empty log is rewound')) return;
    this.#head = { ...this.#head, offset: HEADER_SIZE, lap: this.#tail.lap + 1 };
  }

  /** Notes that everything before the head is on its way to the store, and returns the head. */
  beginDrain(): Cursor {
    this.#lastDrain = this.#undrained;
    this.#undrained = 0;
    return this.#head;
  }

  /** Frees the records before a cursor, which the store's mark durably refers to. */
  endDrain(cursor: Cursor): void {
    this.#invariants.assert(
      this.#tail.sequence <= cursor.sequence && cursor.sequence <= this.#head.sequence,
      'the tail of the log moves toward its head',
    );
    this.#tail = cursor;
    const isQuiet = this.#lastDrain + this.#undrained < shares.lap * this.#maxSize;
    const size = this.#inSteps(this.#head.offset + this.#reserveBytes);
    if (!this.canShrink || !isQuiet || this.#isWrapped || size > shares.kept * this.#maxSize)
      return;
    this.#isLarge = false;
    if (size < this.#size) this.#resize(size);
  }

  /** A start that no record in the file follows, for {@link restart}. */
  newStart(host: Host): Cursor {
    return startOf(host, this.#head.file, this.#head.sequence + 1);
  }

  /**
   * Discards all records, once the store's mark durably refers to `start`.
   *
   * @param shrink - whether to give the file's space back to the origin
   */
  restart(start: Cursor, shrink: boolean): void {
    this.#tail = this.#head = start;
    this.#undrained = 0;
    this.#hasFailed = false;
    const least = Math.max(HEADER_SIZE, shares.growth * this.#maxSize) + this.#reserveBytes;
    if (shrink) this.#resize(Math.min(this.#size, least));
  }

  /** Closes the file, and keeps its records for the next owner. */
  close(): void {
    this.#file.close();
  }

  /** Gives the file back to the pool, once the store has no mark. */
  free(): void {
    freeFile(this.#file);
  }

  #flush(): void {
    this.#file.flush();
    this.#isFlushed = true;
  }

  /** Asserts that bytes which are written in that lap replace neither the header nor a record. */
  #assertFree(lap: number, from: number, to: number): void {
    const [head, tail] = [this.#head, this.#tail];
    const isBehindHead = from >= (lap === head.lap ? head.offset : HEADER_SIZE);
    const isBeforeTail = lap === tail.lap || (lap === tail.lap + 1 && to <= tail.offset);
    this.#invariants.assert(
      isBehindHead && isBeforeTail,
      'the log overwrites no record that the store lacks',
    );
  }

  /** Only something written after the flush can tell later damage to a record from a torn write. */
  #writeReceipt(): void {
    this.#invariants.assert(this.#isFlushed, 'a receipt of the log follows a flush');
    try {
      this.#file.write(encodeReceipt(this.#head.sequence), { at: RECEIPT_OFFSET });
    } catch {
      // The record is durable all the same.
    }
  }

  /** The offset at which that many bytes are free and allocated. */
  #findRoom(length: number): number | undefined {
    const head = this.#head.offset;
    const tail = this.#tail.offset;
    if (this.#isWrapped) return head + length <= tail ? head : undefined;
    const free = tail - HEADER_SIZE;
    const canWrap = length <= free && !this.#hasFailed;
    // A lap has to hold the next drain, and what is appended while that runs.
    const lap = Math.max(shares.lap * this.#maxSize, 2 * this.#lastDrain);
    if (canWrap && free >= lap + this.#reserveBytes) return HEADER_SIZE;
    if (this.#grow(head + length)) return head;
    return canWrap ? HEADER_SIZE : undefined;
  }

  /** Takes the space from the origin's quota. */
  #grow(size: number): boolean {
    if (size <= this.#size) return true;
    this.#isLarge ||= size > shares.kept * this.#maxSize;
    return size <= this.#maxSize && this.#resize(this.#inSteps(size));
  }

  #inSteps(size: number): number {
    const step = shares.growth * this.#maxSize;
    return Math.ceil(size / step) * step;
  }

  #resize(size: number): boolean {
    this.#invariants.assert(
      size >= this.#size || (!this.#isWrapped && size >= this.#head.offset),
      'shrinking the log cuts off no record',
    );
    try {
      this.#file.truncate(size);
      // Some browsers report a lack of space only this way.
      this.#size = this.#file.getSize();
    } catch {
      return false;
    }
    this.#written = Math.min(this.#written, this.#size);
    return this.#size === size;
  }

  /**
   * A write into a hole allocates blocks, so its flush must also commit the file system's journal.
   * Small records share that cost.
   */
  #writeZerosAhead(end: number, length: number): void {
    if (end <= this.#written) return;
    const most = shares.zeros * this.#maxSize;
    const count = length < most / 8 ? Math.min(most, this.#size - end) : 0;
    this.#assertFree(this.#head.lap, end, end + count);
    if (count > 0) this.#file.write(new Uint8Array(count), { at: end });
    this.#written = end + count;
  }
}

function startOf(host: Host, file: string, sequence: number): Cursor {
  return { file, offset: HEADER_SIZE, sequence, seed: randomUint32(host), lap: 0 };
}
