import { closeSync, fstatSync } from 'node:fs';
import type { Key, KeyRange, SalvageMode, StoreRecord, Table } from '../store.ts';
import {
  corrupt,
  DamagedFile,
  decodeFrame,
  FRAME_PREFIX_SIZE,
  frameSize,
  hasIntactValues,
  hasMagic,
  haveSameSlots,
  HEADER_SIZE,
  newestSlot,
  syncedEndOf,
  type Frame,
  type Position,
  type Slot,
} from './format.ts';
import { isFormerSize } from './growth.ts';
import { readAt, readInto, windowOn } from './io.ts';
import { RecordIndex } from './record-index.ts';
import type { Records, TableRecord } from './records.ts';
import { inSequence, Salvage } from './salvage.ts';

/** Opening also verifies this much before the slot's synced end. Older values are checked when read. */
const RECENT_BYTES = 1 << 20;

/** Stands for the slots of a file that has lost both. */
const noSlot: Slot = {
  generation: 0,
  epoch: 0,
  index: { offset: HEADER_SIZE, seed: 0 },
  syncedEnd: 0,
  owner: '',
};

/** The longest value that is read into a buffer that is kept. All extents fit. */
const MAX_BORROWED_SIZE = 2 << 20;

/** The slot that counts in an open file, or undefined if it has none. */
export function readSlot(fd: number): Slot | undefined {
  return newestSlot(readAt(fd, 0, HEADER_SIZE));
}

/**
 * Reads a disk's file as of one commit. It needs no lock and writes nothing, because an owner only
 * appends to the file or replaces it. The exception is relocate.ts, which the slot's epoch reveals.
 */
export class FileReader implements Records {
  readonly fd: number;
  readonly index = new RecordIndex();
  /** What is wrong with a file that was opened for salvage. */
  readonly damage: string | undefined;
  protected slot: Slot;
  /** The index frame that reading began with. */
  protected readonly start: Position;
  /** Whether this is a copy of a file in use, whose header is newer than its size. */
  protected readonly isShortCopy: boolean;
  readonly #salvage: SalvageMode;
  readonly #syncedEnd: number;
  readonly #problems: string[] = [];
  /** The end of the last frame. */
  protected tail: Position;
  /** The start of the last frame. */
  protected lastFrameOffset = 0;
  /** Changes in the frames from the newest index frame on. Opening the file replays them. */
  protected replayed = 0;
  #buffer = new Uint8Array(0);
  readonly #header = new Uint8Array(HEADER_SIZE);
  #decoded: { readonly header: Uint8Array; readonly slot: Slot | undefined } | undefined;

  /**
   * Takes over the descriptor, unless it throws.
   *
   * @throws DamagedFile if synced data is lost, unless `salvage` asks for the rest.
   */
  constructor(fd: number, salvage: SalvageMode = false) {
    this.#salvage = salvage;
    this.fd = fd;
    const header = readAt(fd, 0, HEADER_SIZE);
    const { size } = fstatSync(fd);
    this.slot = newestSlot(header) ?? noSlot;
    this.#syncedEnd = syncedEndOf(header, this.slot);
    const { index, opened } = this.slot;
    this.isShortCopy =
      size < this.#syncedEnd && opened !== undefined && isFormerSize(size, opened.size);
    this.tail = this.start = (this.isShortCopy ? opened?.index : undefined) ?? index;
    if (this.slot === noSlot) {
      this.#problems.push('the header is missing, so any number of commits may be lost');
    } else if (!hasMagic(header)) {
      this.#problems.push('the first bytes are damaged, or those of a newer version of backtab');
    }
    this.#unlessRelocated(() => this.#load(size));
    const [problem] = this.#problems;
    if (problem === undefined) return;
    this.damage = `the file is corrupt or incomplete: ${problem}`;
    if (salvage === false) throw new DamagedFile(this.damage);
  }

  read(table: Table, range: KeyRange | undefined): StoreRecord[] {
    return this.#unlessRelocated(() =>
      this.index.range(table, range).map(({ key, offset, length }) => ({
        key,
        value: this.#fill(new Uint8Array(length), offset),
      })),
    );
  }

  keys(table: Table, range: KeyRange): Key[] {
    return this.index.range(table, range).map(({ key }) => key);
  }

  borrow(table: Table, key: Key, from: number, to: number): Uint8Array | null {
    const entry = this.index.get(table, key);
    if (entry === undefined) return null;
    const length = Math.max(0, Math.min(to, entry.length) - from);
    if (length === 0) return this.#buffer.subarray(0, 0);
    return this.#unlessRelocated(() => this.borrowAt(entry.offset + from, length));
  }

  *unchanged(): Iterator<TableRecord, undefined> {
    for (const entry of this.index.all()) {
      const { table, key, offset, length } = entry;
      if (this.index.get(table, key) !== entry) continue;
      yield { table, key, value: this.borrowAt(offset, length) };
    }
  }

  close(): void {
    closeSync(this.fd);
  }

  /** As {@link readSlot}. Each commit and read checks the slots, which seldom change. */
  protected presentSlot(): Slot | undefined {
    const header = readInto(this.fd, 0, this.#header);
    if (this.#decoded === undefined || !haveSameSlots(header, this.#decoded.header)) {
      this.#decoded = { header: header.slice(), slot: newestSlot(header) };
    }
    return this.#decoded.slot;
  }

  /** Bytes of the file, in a buffer that the next call uses again. */
  protected borrowAt(offset: number, length: number): Uint8Array {
    if (length > MAX_BORROWED_SIZE) return this.#fill(new Uint8Array(length), offset);
    if (length > this.#buffer.length) this.#buffer = new Uint8Array(2 * length);
    return this.#fill(this.#buffer.subarray(0, length), offset);
  }

  /**
   * Applies the frames behind the tail, up to the first one that is torn or cannot be decoded.
   *
   * @returns where that one claims to end
   */
  protected replay(): number {
    const { size } = fstatSync(this.fd);
    const bytesAt = windowOn(this.fd, size);
    const isStrict = this.#salvage === 'consistent';
    for (;;) {
      const prefix = bytesAt(this.tail.offset, FRAME_PREFIX_SIZE);
      if (prefix === undefined) return this.tail.offset + FRAME_PREFIX_SIZE;
      const bytes = bytesAt(this.tail.offset, frameSize(prefix));
      const frame = bytes && decodeFrame(bytes, this.tail);
      if (frame === undefined) return this.tail.offset + frameSize(prefix);
      const end = frame.end.offset;
      if (end > size) return end;
      const verifies = isStrict || end > this.slot.syncedEnd - RECENT_BYTES;
      if (verifies && !hasIntactValues(frame, bytesAt)) {
        if (isStrict || end > this.#syncedEnd) return end;
        // Salvage goes on, since the disk's own checksums tell which of the values it is.
        this.#problems.push(`the synced commit at byte ${this.tail.offset} fails its checksum`);
      }
      this.apply(frame);
    }
  }

  protected apply({ changes, end }: Frame): void {
    for (const change of changes) this.index.apply(change);
    this.replayed += changes.length + 1;
    this.lastFrameOffset = this.tail.offset;
    this.tail = end;
  }

  #load(size: number): void {
    if (this.#salvage === 'consistent') this.#startBeforeDamage();
    const nextEnd = this.replay();
    const hasIndex = this.replayed !== 0;
    if (this.isShortCopy && hasIndex && nextEnd > size && nextEnd <= this.#syncedEnd) return;
    if (this.#salvage !== false && !hasIndex) this.#replayFromEarlierIndex();
    const { offset } = this.tail;
    const lost = this.#syncedEnd - offset;
    const isCutShort = lost > 0 || this.slot === noSlot;
    if (this.#salvage === true && isCutShort && this.#skipDamage(size)) {
      this.#problems.unshift(`synced commits are damaged, the first at byte ${offset}`);
    } else if (lost > 0) {
      this.#problems.unshift(`${lost} bytes of synced commits are lost from byte ${offset} on`);
    } else if (!hasIndex) {
      this.#problems.push('the index is damaged');
    }
  }

  /** The newest index may refer to the values of a damaged commit before it. */
  #startBeforeDamage(): void {
    // Compaction in place overwrites the earlier frames.
    if (this.slot.epoch !== 0) return;
    const salvage = new Salvage(this.fd);
    const first = salvage.firstIndex();
    if (first?.isSound !== true || salvage.isIntact(first.frame.end, this.start.offset)) return;
    this.apply(first.frame);
  }

  #replayFromEarlierIndex(): void {
    this.tail = this.slot.opened?.index ?? this.tail;
    this.replay();
    if (this.replayed !== 0) return;
    const first = new Salvage(this.fd).firstIndex();
    if (first === undefined) return;
    this.tail = { offset: first.offset, seed: 0 };
    if (!first.isSound) return;
    this.apply(first.frame);
    this.replay();
  }

  /** Applies what is intact behind the damaged frame at the tail. Returns whether there is any. */
  #skipDamage(size: number): boolean {
    const salvage = new Salvage(this.fd);
    const format = salvage.useFormat(this.index.get('meta', 'format'));
    if (format === undefined) return false;
    this.index.apply(format);
    const [from, to] = [this.tail.offset, this.slot === noSlot ? size : this.#syncedEnd];
    const chains = salvage.chains(from, to);
    const indexEnd = chains[0]?.[0]?.valuesOffset ?? to;
    const entries = this.replayed === 0 ? salvage.indexEntries(from, indexEnd) : [];
    for (const entry of entries) this.index.apply(entry);
    const frames = inSequence(chains, this.index.range('journal'), to);
    for (const frame of frames) this.apply(frame);
    this.replay();
    return entries.length + frames.length !== 0;
  }

  #fill(bytes: Uint8Array, offset: number): Uint8Array {
    if (readInto(this.fd, offset, bytes) !== bytes) throw corrupt();
    return bytes;
  }

  #unlessRelocated<T>(read: () => T): T {
    const check = (): void => {
      if ((this.presentSlot() ?? noSlot).epoch === this.slot.epoch) return;
      throw new Error('it was compacted or overwritten while it was read; try again');
    };
    try {
      return read();
    } finally {
      check();
    }
  }
}
