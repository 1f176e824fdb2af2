/** A frozen disk: the records of a store in one block of bytes. See docs/internals/snapshot-format.md. */
import { xxh32 } from '../commit/checksum.ts';
import { DiskError } from '../error.ts';
import { tables, type Key, type KeyRange, type Store, type Table } from '../store/store.ts';

/**
 * The bytes of a frozen disk, in a form that another thread receives without a copy: shared memory, or a
 * Blob in a page that has none. They never change.
 */
export type FrozenDisk = Uint8Array | Blob;

const HEADER_SIZE = 8;
const RECORD_SIZE = 24;
const PIECE_SIZE = 16;

/**
 * A value is cut into pieces of a page and a tail. That is a block of a file and its checksum, which
 * depends on the block's place. Equal blocks therefore have equal pages.
 */
const PAGE_SIZE = 16384;
const TAIL_SIZE = 4;
const STRIDE = PAGE_SIZE + TAIL_SIZE;

/** The offset of a page of zeros, which is not stored. */
const ZEROS = -1;

/** A record has at most 256 MiB, so that a small file cannot ask for much memory. */
const MAX_PIECES = 16384;

/** The only record of the table `meta` that is frozen. Others belong to the store, not to the disk. */
export const formatRange = { from: 'format', to: 'format' } as const;

/** Puts bytes of a known total size where threads can share them. */
export async function share(
  size: number,
  parts: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): Promise<FrozenDisk> {
  if (typeof SharedArrayBuffer !== 'function') {
    const all: BlobPart[] = [];
    // cast: none of them is in shared memory, since there is none.
    for await (const part of parts) all.push(part as Uint8Array<ArrayBuffer>);
    return new Blob(all);
  }
  const bytes = new Uint8Array(new SharedArrayBuffer(size));
  let at = 0;
  for await (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}

/** The size of a frozen disk in bytes. */
export function sizeOf(disk: FrozenDisk): number {
  return ArrayBuffer.isView(disk) ? disk.length : disk.size;
}

/** A range of a frozen disk. The caller must not change it. */
export async function readRange(disk: FrozenDisk, from: number, to: number): Promise<Uint8Array> {
  if (ArrayBuffer.isView(disk)) return disk.subarray(from, to);
  return new Uint8Array(await disk.slice(from, to).arrayBuffer());
}

/** Freezes an open store. It must answer reads that start together from one state. */
export async function freeze(store: Store): Promise<FrozenDisk> {
  const all = await Promise.all(
    tables.map((table) => store.read(table, table === 'meta' ? formatRange : undefined)),
  );
  const freezer = new Freezer('own');
  for (const [number, table] of tables.entries())
    for (const { key, value } of all[number] ?? []) freezer.add(table, key, value);
  return await freezer.finish();
}

/** Makes a frozen disk of records, which it gets in the order of their tables and keys. */
export class Freezer {
  readonly #records: { table: Table; key: Key; firstPiece: number }[] = [];
  readonly #pieces: { offset: number; length: number; tail: number }[] = [];
  readonly #pages: Pages;

  /** @param values - A borrowed one is valid only during {@link add}. */
  constructor(values: 'own' | 'borrowed') {
    this.#pages = new Pages(values === 'borrowed');
  }

  add(table: Table, key: Key, value: Uint8Array): void {
    this.#records.push({ table, key, firstPiece: this.#pieces.length });
    for (let start = 0; start < value.length; start += STRIDE) {
      const piece = value.subarray(start, start + STRIDE);
      const size = pageSizeOf(piece.length);
      const offset = this.#pages.add(piece.subarray(0, size));
      const tail = piece.subarray(size).reduceRight((word, byte) => (word << 8) | byte, 0);
      this.#pieces.push({ offset, length: piece.length, tail });
    }
  }

  finish(): Promise<FrozenDisk> {
    const piecesStart = HEADER_SIZE + this.#records.length * RECORD_SIZE;
    const index = new Uint8Array(piecesStart + this.#pieces.length * PIECE_SIZE);
    const view = new DataView(index.buffer);
    view.setUint32(0, this.#records.length, true);
    view.setUint32(4, this.#pieces.length, true);
    for (const [number, { table, key, firstPiece }] of this.#records.entries()) {
      const at = HEADER_SIZE + number * RECORD_SIZE;
      const [first, second] = numbersOf(key);
      view.setFloat64(at, first, true);
      view.setFloat64(at + 8, second, true);
      view.setUint32(at + 16, tables.indexOf(table), true);
      view.setUint32(at + 20, firstPiece, true);
    }
    for (const [number, { offset, length, tail }] of this.#pieces.entries()) {
      const at = piecesStart + number * PIECE_SIZE;
      view.setFloat64(at, offset === ZEROS ? ZEROS : index.length + offset, true);
      view.setUint32(at + 8, length, true);
      view.setInt32(at + 12, tail, true);
    }
    return share(index.length + this.#pages.end, [index, ...this.#pages.stored]);
  }
}

/** The pages of a frozen disk, each stored once. */
class Pages {
  readonly stored: Uint8Array[] = [];
  /** The offset after the last page. */
  end = 0;
  readonly #copies: boolean;
  readonly #byHash = new Map<number, { readonly page: Uint8Array; readonly offset: number }>();

  constructor(copies: boolean) {
    this.#copies = copies;
  }

  /** Returns the page's offset. */
  add(page: Uint8Array): number {
    if (areEqual(page, noData.subarray(0, page.length))) return ZEROS;
    const hash = xxh32(page, 0, page.length, 0);
    const known = this.#byHash.get(hash);
    if (known !== undefined && areEqual(known.page, page)) return known.offset;
    const offset = this.end;
    const kept = this.#copies ? page.slice() : page;
    this.#byHash.set(hash, { page: kept, offset });
    this.stored.push(kept);
    this.end += page.length;
    return offset;
  }
}

const noData = new Uint8Array(PAGE_SIZE);

function areEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  const [x, y] = [new DataView(a.buffer, a.byteOffset), new DataView(b.buffer, b.byteOffset)];
  let at = 0;
  for (; at + 4 <= a.length; at += 4)
    if (x.getInt32(at, true) !== y.getInt32(at, true)) return false;
  for (; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
}

/** A key as two numbers. In a pair, a string sorts after all numbers, as it does in a store. */
function numbersOf(key: Key): readonly [number, number] {
  if (typeof key === 'string') return [0, 0];
  if (typeof key === 'number') return [key, 0];
  return [key[0], typeof key[1] === 'number' ? key[1] : Infinity];
}

/** The records of a frozen disk, by their numbers. Opening it reads no record, and parses no index. */
export class FrozenRecords {
  readonly #disk: FrozenDisk;
  readonly #index: DataView;
  readonly #recordCount: number;
  readonly #pieceCount: number;
  #borrowed = new Uint8Array(0);

  private constructor(disk: FrozenDisk, index: Uint8Array) {
    this.#disk = disk;
    this.#index = new DataView(index.buffer, index.byteOffset, index.length);
    this.#recordCount = this.#index.getUint32(0, true);
    this.#pieceCount = this.#index.getUint32(4, true);
  }

  /** @throws DiskError EIO if the bytes are too short for their index */
  static async open(disk: FrozenDisk): Promise<FrozenRecords> {
    if (sizeOf(disk) < HEADER_SIZE) throw damaged();
    const header = new FrozenRecords(disk, await readRange(disk, 0, HEADER_SIZE));
    const size = header.#pieceAt(header.#pieceCount);
    if (size > sizeOf(disk)) throw damaged();
    return new FrozenRecords(disk, await readRange(disk, 0, size));
  }

  /**
   * Checks the whole index, for bytes that come from a file.
   *
   * @throws DiskError EIO
   */
  check(): void {
    const [index, size] = [this.#index, sizeOf(this.#disk)];
    for (let record = 0; record < this.#recordCount; record++) {
      const [table, first, second] = this.#row(record);
      const pieces = this.#firstPiece(record + 1) - this.#firstPiece(record);
      const isValid =
        table < tables.length &&
        [first, second].every((part) => Number.isSafeInteger(part) && part >= 0) &&
        (record === 0 || this.#compare(record - 1, table, first, second) < 0) &&
        pieces >= 0 &&
        pieces <= MAX_PIECES;
      if (!isValid) throw damaged();
    }
    for (let at = this.#pieceAt(0); at < index.byteLength; at += PIECE_SIZE) {
      const [offset, length] = [index.getFloat64(at, true), index.getUint32(at + 8, true)];
      const isInside = offset >= index.byteLength && offset + pageSizeOf(length) <= size;
      if (length > STRIDE || !(offset === ZEROS || (isInside && Number.isInteger(offset))))
        throw damaged();
    }
  }

  /** The numbers of the records in a range, or in the whole table, in key order. */
  find(name: Table, range?: KeyRange): number[] {
    const table = tables.indexOf(name);
    if (name === 'meta' && range && !(range.from <= 'format' && range.to >= 'format')) return [];
    const from = range ? numbersOf(range.from) : ([0, 0] as const);
    const to = range ? numbersOf(range.to) : ([Infinity, Infinity] as const);
    let [low, high] = [0, this.#recordCount];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#compare(middle, table, ...from) < 0) low = middle + 1;
      else high = middle;
    }
    const found: number[] = [];
    while (low < this.#recordCount && this.#compare(low, table, ...to) <= 0) found.push(low++);
    return found;
  }

  key(record: number): Key {
    const [table, first, second] = this.#row(record);
    const name = tables[table];
    if (name === 'meta') return 'format';
    return name === 'journal' || name === 'inodes' ? first : [first, second];
  }

  /** The values of records, each in a buffer of its own. */
  async values(records: readonly number[]): Promise<Uint8Array[]> {
    const index = this.#index;
    /** Adjacent pages are read together, since each read of a Blob is a message to another process. */
    const runs: { readonly from: number; to: number; readonly targets: Uint8Array[] }[] = [];
    const values = records.map((record) => {
      const start = this.#pieceAt(this.#firstPiece(record));
      const end = this.#pieceAt(this.#firstPiece(record + 1));
      let size = 0;
      for (let at = start; at < end; at += PIECE_SIZE) size += index.getUint32(at + 8, true);
      const value = new Uint8Array(size);
      for (let at = start, done = 0; at < end; at += PIECE_SIZE) {
        const [offset, length] = [index.getFloat64(at, true), index.getUint32(at + 8, true)];
        const page = value.subarray(done, done + pageSizeOf(length));
        for (let i = page.length; i < length; i++)
          value[done + i] = index.getUint8(at + 12 + i - page.length);
        done += length;
        if (offset === ZEROS) continue;
        let run = runs.at(-1);
        if (run?.to !== offset) runs.push((run = { from: offset, to: offset, targets: [] }));
        run.to += page.length;
        run.targets.push(page);
      }
      return value;
    });
    await Promise.all(
      runs.map(async ({ from, to, targets }) => {
        const bytes = await readRange(this.#disk, from, to);
        let at = 0;
        for (const page of targets) page.set(bytes.subarray(at, (at += page.length)));
      }),
    );
    return values;
  }

  /** Bytes `[from, to)` of a value, valid until the next call. Undefined if the disk is a Blob. */
  borrow(record: number, from: number, to: number): Uint8Array | undefined {
    const [disk, index] = [this.#disk, this.#index];
    if (!ArrayBuffer.isView(disk)) return undefined;
    const end = this.#pieceAt(this.#firstPiece(record + 1));
    let [at, start] = [this.#pieceAt(this.#firstPiece(record)), 0];
    const lengthAt = (piece: number): number => index.getUint32(piece + 8, true);
    for (; at < end && start + lengthAt(at) <= from; at += PIECE_SIZE) start += lengthAt(at);
    let done = 0;
    for (; at < end && start + done < to; at += PIECE_SIZE) {
      const [offset, length] = [index.getFloat64(at, true), lengthAt(at)];
      if (done + length > this.#borrowed.length) {
        const larger = new Uint8Array(2 * (done + length));
        larger.set(this.#borrowed.subarray(0, done));
        this.#borrowed = larger;
      }
      const size = pageSizeOf(length);
      if (offset === ZEROS) this.#borrowed.fill(0, done, done + size);
      else this.#borrowed.set(disk.subarray(offset, offset + size), done);
      for (let i = size; i < length; i++)
        this.#borrowed[done + i] = index.getUint8(at + 12 + i - size);
      done += length;
    }
    return this.#borrowed.subarray(Math.min(from - start, done), Math.min(to - start, done));
  }

  #row(record: number): [table: number, first: number, second: number] {
    const [index, at] = [this.#index, HEADER_SIZE + record * RECORD_SIZE];
    return [
      index.getUint32(at + 16, true),
      index.getFloat64(at, true),
      index.getFloat64(at + 8, true),
    ];
  }

  #compare(record: number, table: number, first: number, second: number): number {
    const row = this.#row(record);
    return row[0] - table || row[1] - first || row[2] - second;
  }

  #firstPiece(record: number): number {
    if (record === this.#recordCount) return this.#pieceCount;
    return this.#index.getUint32(HEADER_SIZE + record * RECORD_SIZE + 20, true);
  }

  #pieceAt(piece: number): number {
    return HEADER_SIZE + this.#recordCount * RECORD_SIZE + piece * PIECE_SIZE;
  }
}

function pageSizeOf(pieceSize: number): number {
  return Math.max(0, pieceSize - TAIL_SIZE);
}

function damaged(): DiskError {
  return new DiskError('EIO', 'the index of the frozen disk is damaged');
}
