/** What ext4 leaves of a file's unsynced changes. README.md gives the source of each rule. */
import { forEachUnit, writesByUnit, type Change, type Numbered } from './change.ts';
import { PAGE_SIZE, pageEnd, type Contents } from './contents.ts';
import type { FileMarks } from './journal.ts';
import type { LossRule } from './losses.ts';
import { countBefore } from './order.ts';
import { SECTOR_SIZE, type Outcome, type TornFile } from './torn-file.ts';

/**
 * Returns the state that ext4 allows and that is nearest to an outcome of the strict model.
 *
 * @param stored - the contents before the changes; not modified
 */
export function tearExt4File(
  stored: Contents,
  changes: readonly Numbered<Change>[],
  wanted: Outcome,
  marks: FileMarks,
): TornFile {
  const committed = countBefore(changes, marks.committed);
  const written = countBefore(changes, marks.written);
  const converted = countBefore(changes, marks.converted);
  const { ordered, firstUnwritten } = orderedPages(
    stored,
    changes.slice(0, committed),
    wanted,
    marks,
  );
  const zeroed = zeroedPages(stored.size, changes.slice(0, committed));
  const contents = stored.copy();
  const [sectors, lost, unwritten] = [new Set<number>(), new Set<number>(), new Set<number>()];
  let [size, cachedSize] = [stored.size, stored.size];
  // The blocks behind an uncommitted truncation keep their old contents.
  let truncatedAt = Infinity;
  for (const [index, change] of changes.entries()) {
    if (change.bytes !== undefined) {
      forEachUnit(change, SECTOR_SIZE, (sector, offset, part) => {
        const [page, end] = [Math.floor(offset / PAGE_SIZE), offset + part.length];
        const isOrdered = !change.isZeroing && index < Math.max(written, ordered.get(page) ?? 0);
        const isInPlace = contents.hasBlock(page) && offset < pageEnd(truncatedAt);
        // Write-back gives a block to the file before its data has arrived.
        const isUnwritten =
          page >= firstUnwritten && index >= converted && !contents.hasBlock(page);
        const hasSize =
          index < wanted.sizeProgress || (index === wanted.sizeProgress && end <= wanted.size);
        const isAllocated =
          isOrdered || (isUnwritten && !change.isZeroing && index < committed && hasSize);
        if (isAllocated && isUnwritten) unwritten.add(page);
        if (isAllocated && !isInPlace) size = Math.max(size, Math.min(pageEnd(end), change.size));
        // An append within the last block journals the size at once, and does not wait for the data.
        const isAtEnd = end > cachedSize || end === change.size;
        if (isInPlace && isAtEnd && index < committed) size = Math.max(size, end);
        sectors.add(sector);
        const progress = Math.max(wanted.progress(sector), zeroed.has(page) ? committed : 0);
        if ((isOrdered && !isUnwritten) || (isInPlace && index < progress))
          contents.write(offset, part);
        else lost.add(sector);
      });
    } else if (index < committed) {
      contents.resize((size = change.size));
    } else {
      truncatedAt = Math.min(truncatedAt, change.size);
    }
    cachedSize = change.size;
  }
  contents.resize(size);
  for (const sector of sectors) if (sector * SECTOR_SIZE >= size) lost.add(sector);
  const ruleAt = (offset: number): LossRule => {
    if (offset >= truncatedAt) return 'ext4-journal';
    if (offset < size && unwritten.has(Math.floor(offset / PAGE_SIZE))) return 'ext4-unwritten';
    if (!contents.hasBlock(Math.floor(offset / PAGE_SIZE))) return 'ext4-delayed-allocation';
    if (offset >= size) return 'ext4-journal';
    return offset < stored.size ? 'ext4-overwrite' : 'ext4-last-block';
  };
  const sizeRule = truncatedAt === Infinity ? ruleAt(size) : 'ext4-journal';
  return { contents, sectors: sectors.size, lostSectors: lost.size, ruleAt, sizeRule };
}

/**
 * For each page that the last commit has waited for, the index of the first change that it may lack. One
 * write-back has covered the whole file, and a later one has got to some page. If that page has no data at
 * all in the wanted outcome, the new blocks from there on are unwritten.
 *
 * @param changes - those before the commit
 */
function orderedPages(
  stored: Contents,
  changes: readonly Numbered<Change>[],
  { progress, sizeProgress, size }: Outcome,
  { allocated }: FileMarks,
): { ordered: Map<number, number>; firstUnwritten: number } {
  const leastSize = changes.reduce((least, change) => Math.min(least, change.size), stored.size);
  const isOverwritten = (page: number): boolean =>
    stored.hasBlock(page) && (page + 1) * PAGE_SIZE <= leastSize;
  // The pages that lack a write in the wanted outcome, and those that have one.
  const [lacking, having] = [new Set<number>(), new Set<number>()];
  let whole = Math.min(sizeProgress, changes.length);
  const partial = Math.min(sizeProgress + 1, changes.length);
  for (const [index, change] of changes.slice(0, partial).entries()) {
    if (change.bytes === undefined) continue;
    forEachUnit(change, SECTOR_SIZE, (sector, offset, { length }) => {
      const page = Math.floor(offset / PAGE_SIZE);
      const isKept = index < progress(sector) && (index < sizeProgress || offset + length <= size);
      if (isKept && !change.isZeroing) having.add(page);
      if (isKept || isOverwritten(page)) return;
      lacking.add(page);
      whole = Math.min(whole, index);
    });
  }
  const forced = countBefore(changes, allocated);
  const stop = [...lacking].reduce((least, page) => Math.min(least, page), Infinity);
  const ordered = new Map<number, number>();
  for (const page of writesByUnit(changes, PAGE_SIZE).keys()) {
    const chosen = page < stop ? partial : whole;
    ordered.set(page, isOverwritten(page) ? forced : Math.max(forced, chosen));
  }
  return { ordered, firstUnwritten: having.has(stop) ? Infinity : stop };
}

/** A truncation, or a write behind a gap, zeroes the rest of the last block. The commit waits for that block. */
function zeroedPages(storedSize: number, changes: readonly Change[]): Set<number> {
  const pages = new Set<number>();
  for (const [index, change] of changes.entries()) {
    const end = Math.min(changes[index - 1]?.size ?? storedSize, change.size);
    const zeroes = change.bytes === undefined || change.offset > end;
    if (zeroes && end % PAGE_SIZE !== 0) pages.add(Math.floor(end / PAGE_SIZE));
  }
  return pages;
}
