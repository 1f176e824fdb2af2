import { EXTENT_KEYS } from '../commit/format.ts';
import { DiskError } from '../error.ts';
import type { Key, StoreRecord } from '../store/store.ts';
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

  async read(file: FileInode, wanted: number, wantedEnd: number): Promise<void> {
    const { store, codec, cache } = this.#parts;
    const { extentBlocks } = codec;
    const { ino, truncations } = file;
    // An extent is read whole, so the blocks that replace parts of it are needed too.
    const first = wanted < file.extentEnd ? wanted - (wanted % extentBlocks) : wanted;
    const end = Math.min(codec.alignEnd(file, wantedEnd), file.storedBlocks);
    if (end <= wanted) return;
    const extentEnd = Math.min(end, file.extentEnd);
    const commits: number[] = [];
    const read = async (from: number, to: number): Promise<StoreRecord[]> => {
      const range = { from: [ino, from], to: [ino, to] } as const;
      const records = await reading(store.name, store.read('blocks', range));
      commits.push(file.commits);
      return records;
    };
    const extentOf = (index: number): number => EXTENT_KEYS + Math.floor(index / extentBlocks);
    const [blocks, extents] = await Promise.all([
      read(first, end - 1),
      first < extentEnd ? read(extentOf(first), extentOf(extentEnd - 1)) : [],
    ]);
    const isOutdated =
      file.truncations !== truncations ||
      Math.max(first, Math.min(end, file.extentEnd)) !== Math.max(first, extentEnd) ||
      commits.some((count) => count !== file.commits);
    if (isOutdated) return;

    const values = new Map(blocks.map(({ key, value }) => [partOf(key), value]));
    const shared = new Set<number>();
    for (const { key, value } of extents) {
      cache.reserve(extentBlocks);
      const start = (partOf(key) - EXTENT_KEYS) * extentBlocks;
      const parts = codec.splitExtent(value);
      const isUnused = (i: number): boolean => values.has(start + i) || file.pages.has(start + i);
      // The cache accounts for a shared buffer only if all of it is in use.
      const shares = !parts.some((_, i) => isUnused(i));
      for (const [i, part] of parts.entries()) {
        // A page that is in memory needs its value too: adding the others may evict it.
        if (values.has(start + i)) continue;
        values.set(start + i, shares ? part : part.slice());
        if (shares) shared.add(start + i);
      }
    }
    const add = (index: number): DiskError | undefined =>
      this.#add(file, index, values.get(index), shared.has(index) ? 'shared' : 'own');
    // The page asked for comes last, so that even a cache smaller than this read keeps it.
    for (let index = end - 1; index >= first; index--) {
      if (index !== wanted) add(index);
    }
    const error = add(wanted);
    if (error === undefined) return;
    // No checkpoint can move the journal's newer bytes of this block.
    if (file.unread?.has(wanted) === true) this.#parts.damage.report(error.message);
    throw error;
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

/** Keys of the blocks table are pairs of numbers; anything else matches no block. */
function partOf(key: Key): number {
  return typeof key === 'object' ? Number(key[1]) : NaN;
}
