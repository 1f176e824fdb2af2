import { EXTENT_KEYS } from '../commit/format.ts';
import { DiskError } from '../error.ts';
import type { Key, KeyRange, StoreRecord } from '../store/store.ts';
import { decoded, reading } from './damage.ts';
import type { ReaderParts } from './inode-table.ts';
import type { FileInode } from './inode.ts';
import { applyPatches, noBytes } from './page.ts';

/**
 * Where the blocks of files are read from. A read puts them into the page cache, unless the file has
 * changed meanwhile in a way that outdates them, so the caller checks what is there afterwards.
 */
export interface BlockSource {
  /**
   * Reads the blocks from `first` to before `end`, and maybe others.
   *
   * @throws DiskError EIO if the block `first` cannot be read. Others are left out.
   */
  read(file: FileInode, first: number, end: number): Promise<void>;
  /**
   * Reads blocks from `first` to before `end` without waiting, as far as the source can. It reports no
   * errors: {@link read} does.
   */
  readNow?(file: FileInode, first: number, end: number): void;
  /** Reads whole files without extents. No other file with blocks has a number between theirs. */
  readFiles(files: readonly FileInode[]): Promise<void>;
  /**
   * The indexes of a file's blocks that are not holes.
   *
   * @throws DiskError EIO
   */
  indexes(file: FileInode): Promise<number[]>;
}

/** The `blocks` table: a block is in a record of its own, or else in an extent, or else a hole. */
export class StoredBlocks implements BlockSource {
  readonly #parts: ReaderParts;

  constructor(parts: ReaderParts) {
    this.#parts = parts;
  }

  async read(file: FileInode, first: number, wantedEnd: number): Promise<void> {
    const { extentBlocks } = this.#parts.codec;
    const end = Math.min(wantedEnd, file.storedBlocks);
    if (end <= first) return;
    if (first >= file.extentEnd || end - first >= extentBlocks) {
      return this.#readWhole(file, first, end);
    }
    const next = Math.min(end, first - (first % extentBlocks) + extentBlocks);
    const rest = this.read(file, next, end).catch(() => undefined);
    await this.#readPart(file, first, next, rest);
  }

  readNow(file: FileInode, first: number, end: number): void {
    const { store, codec } = this.#parts;
    const { extentBlocks, stride } = codec;
    // Adding pages evicts others, which the store has as they were.
    for (let index = first; index < end;) {
      const own = file.pages.has(index) ? null : this.#borrowBlock(file, index);
      if (own === undefined) return;
      if (own !== null || file.pages.has(index) || index >= file.extentEnd) {
        if (this.#add(file, index++, own ?? undefined, 'borrowed') !== undefined) return;
        continue;
      }
      // The blocks that follow in the extent are read with it, up to one that is replaced.
      const start = index - (index % extentBlocks);
      const most = Math.min(end, start + extentBlocks, file.extentEnd);
      let runEnd = index + 1;
      while (runEnd < most && !file.pages.has(runEnd) && this.#borrowBlock(file, runEnd) === null) {
        runEnd++;
      }
      const key = [file.ino, EXTENT_KEYS + start / extentBlocks] as const;
      const run = store.borrow?.(
        'blocks',
        key,
        (index - start) * stride,
        (runEnd - start) * stride,
      );
      if (run === undefined) return;
      const values = run === null ? [] : codec.splitExtent(run);
      for (let i = 0; index < runEnd; i++) {
        if (this.#add(file, index++, values[i], 'borrowed') !== undefined) return;
      }
    }
  }

  async readFiles(files: readonly FileInode[]): Promise<void> {
    const { store } = this.#parts;
    const before = files.map(({ truncations, storedBlocks }) => ({ truncations, storedBlocks }));
    const from = [files[0]?.ino ?? 0, 0] as const;
    const to = [files.at(-1)?.ino ?? 0, Infinity] as const;
    // A block under another's key fails its checksum, and is then read by itself.
    const likelyKeys = files.flatMap(({ ino, storedBlocks: length }) =>
      Array.from({ length }, (_, index) => [ino, index] as const),
    );
    const all = await reading(store.name, store.read('blocks', { from, to, likelyKeys }));
    const records = Map.groupBy(all, ({ key }) => (typeof key === 'object' ? key[0] : NaN));
    for (const [i, file] of [...files.entries()].reverse()) {
      const { truncations, storedBlocks = 0 } = before[i] ?? {};
      if (file.truncations !== truncations || file.extentEnd !== 0) continue;
      const values = new Map(records.get(file.ino)?.map(({ key, value }) => [partOf(key), value]));
      for (let index = storedBlocks - 1; index >= 0; index--) {
        this.#add(file, index, values.get(index), 'own');
      }
    }
  }

  async indexes(file: FileInode): Promise<number[]> {
    const { store, codec } = this.#parts;
    const { ino, storedBlocks } = file;
    if (storedBlocks === 0) return [];
    const range = { from: [ino, 0], to: [ino, Infinity] } as const;
    const keys = await reading(store.name, store.keys('blocks', range));
    const indexes = keys.map(partOf).flatMap((part) => {
      if (part < EXTENT_KEYS) return part;
      const start = (part - EXTENT_KEYS) * codec.extentBlocks;
      const length = Math.min(codec.extentBlocks, file.extentEnd - start);
      return Array.from({ length }, (_, i) => start + i);
    });
    return indexes.filter((index) => index < storedBlocks);
  }

  /** Reads a range of blocks, with all of each extent that it touches. */
  async #readWhole(file: FileInode, wanted: number, wantedEnd: number): Promise<void> {
    const { codec } = this.#parts;
    const first = wanted < file.extentEnd ? wanted - (wanted % codec.extentBlocks) : wanted;
    const end = Math.min(codec.alignEnd(file, wantedEnd), file.storedBlocks);
    const extentEnd = Math.min(end, file.extentEnd);
    const state = new ReadState(file, first, end);
    const [blocks, extents] = await Promise.all([
      state.note(this.#records(rangeOf(file, first, end - 1))),
      first < extentEnd
        ? state.note(this.#records(rangeOf(file, this.#keyOf(first), this.#keyOf(extentEnd - 1))))
        : [],
    ]);
    if (state.isOutdated) return;
    const runs = extents.map(({ key, value }) => ({
      first: (partOf(key) - EXTENT_KEYS) * codec.extentBlocks,
      value,
    }));
    this.#addAll(file, wanted, indexesOf(first, end), blocks, runs);
  }

  /**
   * Reads blocks within one extent. The store may then read only that part of the extent.
   *
   * @param other - a read whose pages come first, because in a full cache they would evict these
   */
  async #readPart(
    file: FileInode,
    first: number,
    end: number,
    other: Promise<void>,
  ): Promise<void> {
    const { store, codec } = this.#parts;
    const { extentBlocks, stride } = codec;
    const start = first - (first % extentBlocks);
    const listReplaced = async (): Promise<Set<number>> => {
      const keys = store.keys('blocks', rangeOf(file, start, start + extentBlocks - 1));
      return new Set((await reading(store.name, keys)).map(partOf));
    };
    const state = new ReadState(file, start, start + extentBlocks);
    // The first listing says which records to read, and the second one is from the same state as those.
    const expected = await listReplaced();
    const wanted = indexesOf(first, end);
    const part = { from: (first - start) * stride, to: (end - start) * stride };
    const [replaced, blocks, [extent]] = await Promise.all([
      state.note(listReplaced()),
      wanted.some((index) => expected.has(index))
        ? state.note(this.#records(rangeOf(file, first, end - 1)))
        : [],
      wanted.every((index) => expected.has(index))
        ? []
        : state.note(this.#records({ ...rangeOf(file, this.#keyOf(first)), part })),
      other,
    ]);
    if (state.isOutdated || wanted.some((each) => expected.has(each) !== replaced.has(each)))
      return;
    const isWhole = extent !== undefined && extent.isPart === undefined;
    const indexes = isWhole
      ? indexesOf(start, start + extentBlocks).filter(
          (index) => (index >= first && index < end) || !replaced.has(index),
        )
      : wanted;
    const runs =
      extent === undefined ? [] : [{ first: isWhole ? start : first, value: extent.value }];
    this.#addAll(file, first, indexes, blocks, runs);
  }

  #records(range: KeyRange): Promise<StoreRecord[]> {
    const { store } = this.#parts;
    return reading(store.name, store.read('blocks', range));
  }

  /** The second number of the key of a block's extent. */
  #keyOf(index: number): number {
    return EXTENT_KEYS + Math.floor(index / this.#parts.codec.extentBlocks);
  }

  /**
   * Makes the pages with these indexes from their own records, or else from runs of blocks of extents.
   *
   * @throws DiskError EIO if the block `wanted` is damaged
   */
  #addAll(
    file: FileInode,
    wanted: number,
    indexes: readonly number[],
    blocks: readonly StoreRecord[],
    runs: readonly { first: number; value: Uint8Array }[],
  ): void {
    const { codec, cache, damage } = this.#parts;
    // A page in memory may be newer than its value, also if adding the others evicts it.
    const missing = new Set(indexes.filter((each) => file.isStored(each) && !file.pages.has(each)));
    const values = new Map(blocks.map(({ key, value }) => [partOf(key), value]));
    const shared = new Set<number>();
    for (const { first, value } of runs) {
      const parts = codec.splitExtent(value);
      cache.reserve(parts.length);
      const isUsed = (i: number): boolean => missing.has(first + i) && !values.has(first + i);
      // The cache accounts for a shared buffer only if all of it is in use.
      const shares = parts.every((_, i) => isUsed(i));
      for (const [i, part] of parts.entries()) {
        if (!isUsed(i)) continue;
        values.set(first + i, shares ? part : part.slice());
        if (shares && parts.length > 1) shared.add(first + i);
      }
    }
    const add = (index: number): DiskError | undefined =>
      this.#add(file, index, values.get(index), shared.has(index) ? 'shared' : 'own');
    // The page asked for comes last, so that even a cache smaller than this read keeps it.
    const isMissing = missing.delete(wanted);
    for (const index of [...missing].reverse()) add(index);
    const error = isMissing ? add(wanted) : undefined;
    if (error === undefined) return;
    // No checkpoint can move the journal's newer bytes of this block.
    if (file.unread?.has(wanted) === true) damage.report(error.message);
    throw error;
  }

  /** A block's own record. One that is too long is not cut to a valid length. */
  #borrowBlock({ ino }: FileInode, index: number): Uint8Array | null | undefined {
    const { store, codec } = this.#parts;
    return store.borrow?.('blocks', [ino, index], 0, codec.stride + 1);
  }

  /**
   * Makes the page of a block's value, unless it is in memory, which is newer. Returns its damage.
   *
   * @param buffer - whose the value's buffer is: the page's, all pages' of an extent, or the store's
   */
  #add(
    file: FileInode,
    index: number,
    value: Uint8Array | undefined,
    buffer: 'own' | 'shared' | 'borrowed',
  ): DiskError | undefined {
    if (file.pages.has(index) || (index === 0 && file.packed)) return undefined;
    const { codec, cache } = this.#parts;
    const data = value && decoded(() => codec.decodeBlock(file.ino, index, value));
    if (data instanceof DiskError) return data;
    const patches = file.unread?.get(index)?.patches;
    if (patches !== undefined) cache.add(file, index, applyPatches(data ?? noBytes, patches));
    else if (buffer === 'borrowed') cache.addCopy(file, index, data ?? noBytes);
    else cache.add(file, index, data ?? noBytes).isShared = buffer === 'shared';
    return undefined;
  }
}

/** Tells whether several reads of a file's blocks, which begin together, show its present state. */
class ReadState {
  readonly #file: FileInode;
  readonly #first: number;
  readonly #end: number;
  readonly #truncations: number;
  readonly #extentEnd: number;
  readonly #commits: number[] = [];

  constructor(file: FileInode, first: number, end: number) {
    this.#file = file;
    this.#first = first;
    this.#end = end;
    this.#truncations = file.truncations;
    this.#extentEnd = this.#extentEndInRange;
  }

  get isOutdated(): boolean {
    const { truncations, commits } = this.#file;
    return (
      truncations !== this.#truncations ||
      this.#extentEndInRange !== this.#extentEnd ||
      this.#commits.some((count) => count !== commits)
    );
  }

  /** Waits for one of the reads. */
  async note<T>(read: Promise<T>): Promise<T> {
    const result = await read;
    this.#commits.push(this.#file.commits);
    return result;
  }

  get #extentEndInRange(): number {
    return Math.max(this.#first, Math.min(this.#end, this.#file.extentEnd));
  }
}

function rangeOf({ ino }: FileInode, from: number, to = from): KeyRange {
  return { from: [ino, from], to: [ino, to] };
}

function indexesOf(first: number, end: number): number[] {
  return Array.from({ length: end - first }, (_, i) => first + i);
}

/** Keys of the blocks table are pairs of numbers; anything else matches no block. */
function partOf(key: Key): number {
  return typeof key === 'object' ? Number(key[1]) : NaN;
}
