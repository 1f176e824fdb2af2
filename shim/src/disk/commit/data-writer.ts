import { free } from '../free.ts';
import { isFirefox } from '../store/firefox.ts';
import type { FileInode } from '../tree/inode.ts';
import { Page } from '../tree/page.ts';
import type { Changes, Cut } from './cut.ts';
import { EXTENT_KEYS, PACK_LIMIT, type Codec } from './format.ts';
import type { JournalWriter } from './journal-format.ts';
import { changedRanges, type PageImages } from './page-images.ts';

/** A commit of up to this many pages journals a new file of up to this many blocks whole. */
const SMALL_COMMIT_PAGES = 8;
const YOUNG_FILE_BLOCKS = 2;

/** In a commit of more pages, comparing the few that have images costs more than it saves. */
const BULK_COMMIT_PAGES = 64;

/**
 * Databases extend their files with zeros, and soon overwrite them, so such blocks are stored without
 * their data. But a program that writes only zeros must still be able to fill a disk. Zeros are therefore
 * left out only against a credit: storing 1 MiB of other data earns 2 MiB, and at most 64 MiB are saved up.
 */
const ZEROS_PER_BYTE = 2;
const MAX_ZERO_CREDIT = 64 << 20;

/** Puts the file data of a cut where it belongs: in a group, the journal, a block or an extent. */
export class DataWriter {
  readonly #codec: Codec;
  readonly #journal: JournalWriter;
  readonly #images: PageImages;
  /** Buffers for full extents. The store copies values, so each commit can use them again. */
  readonly #buffers: Uint8Array[] = [];
  #buffersInUse = 0;
  /** The other large values of the last cut. They are freed once its commit has ended. */
  readonly #used: Uint8Array[] = [];
  /** Bytes of zeros that may still be left out. */
  #zeroCredit = 0;
  /** Firefox cannot read a part of an extent, and its database copes with any number of blocks. */
  readonly #writesExtents = !isFirefox();

  constructor(codec: Codec, journal: JournalWriter, images: PageImages) {
    this.#codec = codec;
    this.#journal = journal;
    this.#images = images;
  }

  /** Takes the truncations and dirty pages. It changes inodes, so it comes before they are written. */
  write(cut: Cut, { files, pages }: Changes): void {
    this.#buffersInUse = 0;
    for (const buffer of this.#used.splice(0)) if (cut.inFlight === undefined) free(buffer);
    for (const file of files) this.#truncate(cut, file);
    const whole = new Set<Page>();
    for (const unit of cut.written) if (unit instanceof Page && !unit.dropped) whole.add(unit);
    for (const { inode } of pages)
      if (inode.packed && inode.size > PACK_LIMIT) this.#unpack(inode, pages);
    const isSmallCommit = pages.size <= SMALL_COMMIT_PAGES;
    const isBulk = pages.size > BULK_COMMIT_PAGES;
    for (const page of pages) {
      if (isBulk) this.#images.release(page);
      if (fitsIntoGroup(page)) {
        page.inode.packed = true;
        cut.packed.add(page.inode);
      } else if (!whole.has(page) && !this.#journalChanges(cut, page, isSmallCommit)) {
        whole.add(page);
      }
      cut.pages.push({ page, from: page.dirtyFrom, to: page.dirtyTo });
      page.dirtyTo = 0;
      page.pins++;
      this.#images.release(page);
    }
    pages.clear();
    for (const [file, its] of Map.groupBy(whole, ({ inode }) => inode)) {
      // Each further truncation would have to write a new extent at the end again.
      const mayUseExtents = !files.has(file) || file.truncatedTo === 0;
      this.#writeBlocks(cut, its, mayUseExtents);
    }
    for (const file of files) file.truncatedTo = file.deleteFrom = Infinity;
    files.clear();
  }

  #truncate(cut: Cut, file: FileInode): void {
    const { ino, truncatedTo, deleteFrom } = file;
    cut.files.push({ file, truncatedTo, deleteFrom });
    if (truncatedTo !== Infinity && !file.freed) this.#journal.truncate(ino, truncatedTo);
    if (deleteFrom === Infinity) return;
    if (file.extentEnd === 0) {
      deleteBlocks(cut, ino, deleteFrom, Infinity);
    } else {
      // No extent is ever split, see `FileData.truncate`.
      const extent = Math.ceil(deleteFrom / this.#codec.extentBlocks);
      deleteBlocks(cut, ino, deleteFrom, EXTENT_KEYS - 1);
      deleteBlocks(cut, ino, EXTENT_KEYS + extent, Infinity);
    }
  }

  /** Takes the first block of a file that has grown out of its group, if that is in memory. */
  #unpack(file: FileInode, dirty: Set<Page>): void {
    const page = file.pages.get(0);
    if (page === undefined) return;
    file.packed = false;
    this.#images.release(page);
    page.dirtyFrom = 0;
    page.dirtyTo = Math.min(page.bytes.length, file.size);
    dirty.add(page);
  }

  /** Journals what has changed in a page. Returns false if it is better to write the whole block. */
  #journalChanges(cut: Cut, page: Page, isSmallCommit: boolean): boolean {
    const { blockSize } = this.#codec;
    const { cutSize, size } = page.inode;
    // Such a file, as a database's rollback journal, is often removed before the next checkpoint.
    const isYoung = isSmallCommit && cutSize === 0 && size <= YOUNG_FILE_BLOCKS * blockSize;
    // What appending has filled will hardly change again, and need not wait for a checkpoint.
    const end = (page.index + 1) * blockSize;
    if (!isYoung && cutSize < end && size >= end) return false;
    // The end of a file that is written in one go is as final.
    if (!isSmallCommit && cutSize === 0 && page.dirtyFrom === 0 && !page.inode.isSparse)
      return false;
    const ranges = changedRanges(page);
    const bytes = ranges.reduce((sum, [from, to]) => sum + to - from, 0);
    if (bytes > Math.min(isYoung ? blockSize : blockSize / 2, cut.room)) return false;
    cut.room -= bytes;
    for (const [from, to] of ranges) this.#journal.bytes(page, from, to);
    if (bytes !== 0) cut.journaled.push(page);
    else cut.unchangedPages++;
    return true;
  }

  /** Writes pages of one file to the `blocks` table. */
  #writeBlocks(cut: Cut, pages: readonly Page[], mayUseExtents: boolean): void {
    const { extentBlocks } = this.#codec;
    const byExtent = Map.groupBy(pages, ({ index }) => Math.floor(index / extentBlocks));
    for (const [extent, its] of byExtent) {
      const all = mayUseExtents ? this.#pagesOfExtent(its) : undefined;
      if (all === undefined) {
        for (const page of its) this.#put(cut, [page], page.index);
        continue;
      }
      const [{ inode: file, index: first }] = all;
      if (!this.#writesExtents) {
        // An extent of an earlier release goes when most of it is replaced.
        const replaces = first < file.extentEnd;
        if (replaces) deleteBlocks(cut, file.ino, EXTENT_KEYS + extent, EXTENT_KEYS + extent);
        for (const page of replaces ? all : its) this.#put(cut, [page], page.index);
        continue;
      }
      // Blocks of their own would hide those of the extent.
      if (first < file.storedBlocks || all.some((page) => cut.inFlight?.has(page))) {
        deleteBlocks(cut, file.ino, first, first + all.length - 1);
      }
      file.extentEnd = Math.max(file.extentEnd, first + all.length);
      this.#put(cut, all, EXTENT_KEYS + extent);
    }
  }

  /**
   * All pages of the extent that these belong to, or undefined if they are to be written as separate
   * blocks. Suppose that a commit has to write 20 of an extent's 32 blocks. One value is then cheaper
   * than 20, although it repeats the other 12. With fewer than half of the blocks, too much would be
   * repeated. The other blocks must be in memory, because a cut cannot wait for a read.
   */
  #pagesOfExtent(pages: readonly Page[]): readonly [Page, ...Page[]] | undefined {
    const { extentBlocks, blockSize } = this.#codec;
    const [some] = pages;
    if (some === undefined || 2 * pages.length < extentBlocks) return undefined;
    const { inode: file, index } = some;
    const first = index - (index % extentBlocks);
    const end = Math.min(first + extentBlocks, Math.ceil(file.size / blockSize));
    // The inode records where the extents end, and this commit has it only if it is dirty.
    if (end > file.extentEnd && !file.dirty) return undefined;
    if (file.isSparse) {
      // The keys and `extentEnd` tell which blocks take space, so no extent but the last is short.
      const passesShortOne = file.extentEnd % extentBlocks !== 0 && first > file.extentEnd;
      if (pages.length !== extentBlocks || passesShortOne) return undefined;
    }
    const head = file.pages.get(first);
    if (head === undefined || (first === 0 && file.packed)) return undefined;
    const all: [Page, ...Page[]] = [head];
    for (let next = first + 1; next < end; next++) {
      const page = file.pages.get(next);
      if (page === undefined) return undefined;
      all.push(page);
    }
    return all;
  }

  #put(cut: Cut, pages: readonly [Page, ...Page[]], part: number): void {
    const [first] = pages;
    const { ino } = first.inode;
    const isZeros = pages.every(({ isZero }) => isZero);
    const value = this.#encode(pages, isZeros);
    cut.operations.push({ kind: 'put', table: 'blocks', key: [ino, part], value, isZeros });
    this.#journal.blocks(ino, first.index, pages.length);
    for (const page of pages) {
      page.pins++;
      cut.blocks.push(page);
      cut.written.add(page);
    }
  }

  #encode(pages: readonly [Page, ...Page[]], isZeros: boolean): Uint8Array {
    const [first] = pages;
    const { extentBlocks, stride } = this.#codec;
    const size = this.#codec.sizeOfBlocks(first, pages.length);
    if (!isZeros) {
      this.#zeroCredit = Math.min(this.#zeroCredit + ZEROS_PER_BYTE * size, MAX_ZERO_CREDIT);
    } else if (size <= this.#zeroCredit) {
      this.#zeroCredit -= size;
      return this.#codec.encodeZeros(first);
    }
    const isFull = size === extentBlocks * stride;
    const buffer = isFull
      ? (this.#buffers[this.#buffersInUse++] ??= new Uint8Array(size))
      : new Uint8Array(size);
    if (!isFull && size >= stride) this.#used.push(buffer);
    return this.#codec.encodeBlocks(pages, buffer);
  }
}

/** A file whose first block is in the tables or the journal stays there until it is emptied. */
function fitsIntoGroup({ inode: file, index, journaled }: Page): boolean {
  if (index !== 0 || file.size > PACK_LIMIT) return false;
  return file.packed || (file.storedBlocks === 0 && !journaled);
}

function deleteBlocks(cut: Cut, ino: number, from: number, to: number): void {
  const range = { from: [ino, from], to: [ino, to] } as const;
  cut.operations.push({ kind: 'delete', table: 'blocks', range });
}
