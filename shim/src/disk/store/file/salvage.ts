/** Finds what a damaged file still holds. See README.md in this folder. */
import { fstatSync } from 'node:fs';
import { ByteReader } from '../../commit/bytes.ts';
import { Codec, EXTENT_KEYS, FORMAT_MAGIC, ORPHANS, repairFormat } from '../../commit/format.ts';
import { decodeJournal } from '../../commit/journal-format.ts';
import { partsOf } from '../record-table.ts';
import {
  decodeChange,
  decodeFrame,
  decodeUnchecked,
  EMPTY_INDEX_SIZE,
  FRAME_PREFIX_SIZE,
  frameSize,
  hasIntactValues,
  HEADER_SIZE,
  mayBeChange,
  type Change,
  type Entry,
  type Frame,
  type Position,
} from './format.ts';
import { readAt, windowOn, type BytesAt } from './io.ts';

const SCAN_BYTES = 64 << 10;

/** The most bytes that are decoded at one offset, which keeps a search linear. */
const PROBE_BYTES = 4096;

const MAX_JOURNAL_RECORD = 64 << 10;
const FORMAT_RECORD_SIZE = 28;

/** Searches a file. Users' data can look like anything, so the disk's own checksums decide. */
export class Salvage {
  readonly #fd: number;
  readonly #size: number;
  readonly #bytesAt: BytesAt;
  #codec: Codec | undefined;
  /** Bytes left for reading what only may be an index or a value, which keeps that linear too. */
  #budget: number;

  constructor(fd: number) {
    this.#fd = fd;
    this.#size = fstatSync(fd).size;
    this.#bytesAt = windowOn(fd, this.#size);
    this.#budget = 8 * this.#size;
  }

  /** Reads the format record, which seeds the disk's checksums. By default it is the first value. */
  useFormat(known?: Entry): Entry | undefined {
    const at = Buffer.from(readAt(this.#fd, HEADER_SIZE, 64)).indexOf(FORMAT_MAGIC);
    const { offset, length } = known ?? { offset: HEADER_SIZE + at, length: FORMAT_RECORD_SIZE };
    const format = repairFormat(readAt(this.#fd, offset, Math.min(length, FORMAT_RECORD_SIZE)));
    this.#codec = format && new Codec(format);
    return format && { table: 'meta', key: 'format', offset, length };
  }

  /**
   * The index that the file was created with. Only a slot has the seed of its checksum, so it is
   * recognized by its shape: it refers to values that end where it starts.
   */
  firstIndex(): { offset: number; frame: Frame; isSound: boolean } | undefined {
    return this.#search(HEADER_SIZE, this.#size, (bytes, at, offset) => {
      // An index has a checksum, but no values.
      if (bytes[at + 16] !== 0 || bytes.readUInt32LE(at + 12) !== 0) return undefined;
      if (bytes.readUInt32LE(at + 4) === 0) return undefined;
      const hasEntry = mayBeChange(bytes, at + EMPTY_INDEX_SIZE, true);
      if (!hasEntry && offset !== HEADER_SIZE) return undefined;
      const head = this.#spend(offset, frameSize(bytes.subarray(at)));
      const frame = head && unlessMalformed(() => decodeUnchecked(head, offset));
      const entries = frame?.changes.filter((each) => 'key' in each) ?? [];
      const end = entries.reduce((a, b) => Math.max(a, b.offset + b.length), HEADER_SIZE);
      if (frame === undefined || end !== offset) return undefined;
      this.useFormat(entries.find(({ table }) => table === 'meta'));
      return { offset, frame, isSound: frame.changes.every((each) => this.#isGenuine(each)) };
    });
  }

  /** The entries that are left of a damaged index. */
  indexEntries(from: number, to: number): Entry[] {
    const entries: Entry[] = [];
    this.#search(from, to, (bytes, at) => {
      if (!mayBeChange(bytes, at, true)) return;
      const entry = unlessMalformed(() => decodeChange(new ByteReader(bytes, at, at + 64), 0));
      if (entry === undefined || 'range' in entry || entry.table === 'meta') return;
      if (entry.offset + entry.length <= from && this.#isGenuine(entry)) entries.push(entry);
    });
    return entries;
  }

  /** Whether intact frames with intact values lead from a position to an offset. */
  isIntact(from: Position, to: number): boolean {
    const frames = this.#chain(from, to);
    const { offset } = frames.at(-1)?.end ?? from;
    return offset >= to && frames.every((frame) => hasIntactValues(frame, this.#bytesAt));
  }

  /** The chains of this disk's frames behind the damaged frame at `from`, up to `to`. */
  chains(from: number, to: number): Frame[][] {
    const chains: Frame[][] = [];
    for (let start = from + 1; ;) {
      const first = this.#search(start, to, (...place) => this.#commitAt(...place));
      if (first === undefined) return chains;
      const chain = [first, ...this.#chain(first.end, to)];
      const last = chain.at(-1) ?? first;
      start = last.end.offset;
      if (start !== to && !hasIntactValues(last, (...range) => this.#spend(...range))) {
        // Nothing confirms its end. A part of a copy would hide the real frames behind it.
        chain.pop();
        start = last.valuesOffset;
      }
      if (chain.length !== 0) chains.push(chain);
    }
  }

  #chain(from: Position, to: number): Frame[] {
    const frames: Frame[] = [];
    for (let at = from; at.offset < to;) {
      const prefix = this.#bytesAt(at.offset, FRAME_PREFIX_SIZE);
      const head = prefix && this.#spend(at.offset, frameSize(prefix));
      const frame = head && decodeFrame(head, at);
      if (frame === undefined || frame.end.offset > this.#size) break;
      frames.push(frame);
      at = frame.end;
    }
    return frames;
  }

  /** The seed of the frame's checksum is lost, but each commit ends with a journal record. */
  #commitAt(bytes: Buffer, at: number, offset: number): Frame | undefined {
    const size = FRAME_PREFIX_SIZE + bytes.readUInt32LE(at);
    if (size <= EMPTY_INDEX_SIZE || size > PROBE_BYTES) return undefined;
    let changes = at + EMPTY_INDEX_SIZE;
    while (changes < at + 24 && (bytes[changes - 1] ?? 0) >= 0x80) changes++;
    if (!mayBeChange(bytes, changes, false)) return undefined;
    const frame = unlessMalformed(() => decodeUnchecked(bytes.subarray(at, at + size), offset));
    const last = frame?.changes.at(-1);
    if (last?.table !== 'journal' || 'range' in last) return undefined;
    const fits = last.offset + last.length === frame?.end.offset;
    return fits && this.#isGenuine(last) ? frame : undefined;
  }

  /** Whether a value has the checksum that this disk gives to its key. */
  #isGenuine(entry: Change): boolean {
    const codec = this.#codec;
    if (codec === undefined || 'range' in entry) return false;
    const { table, key, offset, length } = entry;
    const [a = 0, b = 0] = partsOf(key).map(Number);
    if (table === 'meta') return key === 'format' && length === FORMAT_RECORD_SIZE;
    if (table === 'entries' && a === ORPHANS) return length === 1;
    const isShort = table === 'journal' && length <= MAX_JOURNAL_RECORD;
    const value = isShort ? this.#bytesAt(offset, length) : this.#spend(offset, length);
    if (value === undefined) return false;
    const passes = (check: () => unknown): boolean => unlessMalformed(check) !== undefined;
    if (table === 'journal') return passes(() => decodeJournal(codec, a, value));
    if (table !== 'blocks') return passes(() => codec.open(value, a, b, table));
    const first = b < EXTENT_KEYS ? b : (b - EXTENT_KEYS) * codec.extentBlocks;
    const blocks = codec.splitExtent(value);
    return blocks.some((block, i) => passes(() => codec.decodeBlock(a, first + i, block)));
  }

  #spend(offset: number, length: number): Uint8Array | undefined {
    if (length > PROBE_BYTES) {
      if (length > Math.min(this.#budget, this.#size - offset)) return undefined;
      this.#budget -= length;
    }
    return this.#bytesAt(offset, length);
  }

  /** The first result of `probe`, which gets each offset of the file as a place in a buffer. */
  #search<T>(
    from: number,
    to: number,
    probe: (bytes: Buffer, at: number, offset: number) => T | undefined,
  ): T | undefined {
    const end = Math.min(to, this.#size);
    for (let start = from; start < end; start += SCAN_BYTES) {
      const bytes = Buffer.alloc(SCAN_BYTES + PROBE_BYTES);
      bytes.set(readAt(this.#fd, start, bytes.length));
      for (let at = 0; at < SCAN_BYTES && start + at < end; at++) {
        const found = probe(bytes, at, start + at);
        if (found !== undefined) return found;
      }
    }
    return undefined;
  }
}

/**
 * The frames of the chains that continue a journal. The others are from a copy of the disk's file that
 * is stored on the disk. A chain that ends at `syncedEnd` is no copy, so the rest must fit before it.
 */
export function inSequence(chains: Frame[][], journal: Entry[], syncedEnd: number): Frame[] {
  const sequences = (chain: Frame[]): number[] =>
    chain
      .flatMap(({ changes }) => changes.at(-1) ?? [])
      .flatMap((last) => (last.table === 'journal' && 'key' in last ? Number(last.key) : []));
  const final = chains.find((chain) => chain.at(-1)?.end.offset === syncedEnd);
  const [limit = Infinity] = sequences(final ?? []);
  let previous = Number(journal.at(-1)?.key ?? 0);
  return chains.flatMap((chain) => {
    const numbers = sequences(chain);
    const [first = 0, last = 0] = [numbers[0], numbers.at(-1)];
    if (chain !== final && (first <= previous || last >= limit)) return [];
    previous = last;
    return chain;
  });
}

function unlessMalformed<T>(decode: () => T): T | undefined {
  try {
    return decode();
  } catch {
    return undefined;
  }
}
