import { closeSync, fstatSync } from 'node:fs';
import { crc32 } from 'node:zlib';
import type { Key, KeyRange, StoreRecord, Table } from '../store.ts';
import {
  corrupt,
  decodeFrame,
  FRAME_PREFIX_SIZE,
  frameSize,
  HEADER_SIZE,
  newestSlot,
  type Frame,
  type Position,
  type Slot,
} from './format.ts';
import { readAt, readInto } from './io.ts';
import { RecordIndex } from './record-index.ts';
import type { Records, TableRecord } from './records.ts';

/** Bytes that one call reads while frames are replayed. */
const WINDOW_SIZE = 32 << 10;

/** The most bytes that are held in memory to verify a frame's values. */
const VERIFY_SIZE = 1 << 20;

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
  protected slot: Slot;
  /** The end of the last frame. */
  protected tail: Position;
  /** The start of the last frame. */
  protected lastFrameOffset = 0;
  /** Changes in the frames from the newest index frame on. Opening the file replays them. */
  protected replayed = 0;
  #buffer = new Uint8Array(0);
  readonly #header = new Uint8Array(HEADER_SIZE);
  #decoded: { readonly header: Uint8Array; readonly slot: Slot | undefined } | undefined;

  /** Takes over the descriptor, unless it throws. */
  constructor(fd: number) {
    this.fd = fd;
    const slot = readSlot(fd);
    if (slot === undefined) throw corrupt();
    this.slot = slot;
    this.tail = slot.index;
    this.#unlessRelocated(() => this.replay());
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
    if (this.#decoded === undefined || Buffer.compare(header, this.#decoded.header) !== 0) {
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

  /** Applies the frames behind the tail, up to the first one that is not intact. */
  protected replay(): void {
    const { size } = fstatSync(this.fd);
    let window = { offset: 0, bytes: readAt(this.fd, 0, 0) };
    const bytesAt = (offset: number, length: number): Uint8Array | undefined => {
      if (offset + length > size) return undefined;
      if (offset + length > window.offset + window.bytes.length) {
        window = { offset, bytes: readAt(this.fd, offset, Math.max(length, WINDOW_SIZE)) };
      }
      const bytes = window.bytes.subarray(offset - window.offset).subarray(0, length);
      return bytes.length === length ? bytes : undefined;
    };
    for (;;) {
      const prefix = bytesAt(this.tail.offset, FRAME_PREFIX_SIZE);
      const bytes = prefix && bytesAt(this.tail.offset, frameSize(prefix));
      const frame = bytes && decodeFrame(bytes, this.tail);
      if (frame === undefined || frame.end.offset > size) break;
      // Synced values are not torn, and the disk's own checksums find other damage.
      if (frame.end.offset > this.slot.syncedEnd && !hasIntactValues(frame, bytesAt)) break;
      this.apply(frame);
    }
    if (this.tail.offset < this.slot.syncedEnd) throw corrupt();
  }

  protected apply({ changes, end }: Frame): void {
    for (const change of changes) this.index.apply(change);
    this.replayed += changes.length + 1;
    this.lastFrameOffset = this.tail.offset;
    this.tail = end;
  }

  #fill(bytes: Uint8Array, offset: number): Uint8Array {
    if (readInto(this.fd, offset, bytes) !== bytes) throw corrupt();
    return bytes;
  }

  #unlessRelocated<T>(read: () => T): T {
    const check = (): void => {
      if (this.presentSlot()?.epoch === this.slot.epoch) return;
      throw new Error('it was compacted or overwritten while it was read; try again');
    };
    try {
      return read();
    } finally {
      check();
    }
  }
}

function hasIntactValues(
  { valuesOffset, valuesChecksum, end }: Frame,
  bytesAt: (offset: number, length: number) => Uint8Array | undefined,
): boolean {
  let checksum = 0;
  for (let offset = valuesOffset; offset < end.offset; offset += VERIFY_SIZE) {
    const bytes = bytesAt(offset, Math.min(VERIFY_SIZE, end.offset - offset));
    if (bytes === undefined) return false;
    checksum = crc32(bytes, checksum);
  }
  return checksum === valuesChecksum;
}
