/**
 * What a power loss leaves of a file's unsynced changes. Each sector has the contents that it had at
 * some moment since it was synced, and so has the size, all independently of each other.
 */
import type { Random } from '../random.ts';
import { forEachUnit, writesByUnit, type Change } from './change.ts';
import { PAGE_SIZE, pageEnd, type Contents } from './contents.ts';
import type { LossRule } from './losses.ts';

/** The device writes this many bytes atomically. */
export const SECTOR_SIZE = 512;

/** For a sector, the index of the first change that has not reached it. */
type Progress = (sector: number) => number;

/** One of the possible outcomes. */
export interface Outcome {
  readonly progress: Progress;
  /** The index of the first change that has not reached the inode, which has the size. */
  readonly sizeProgress: number;
  /** The size, which can include a part of that change. */
  readonly size: number;
}

/** A file after a power loss. */
export interface TornFile {
  readonly contents: Contents;
  /** How many sectors had unsynced writes, and how many of them lack one. */
  readonly sectors: number;
  readonly lostSectors: number;
  /** The rules that allow the loss of a byte, and another size. */
  readonly ruleAt: (offset: number) => LossRule;
  readonly sizeRule: LossRule;
}

/** Chooses what survives of the changes to a file that had this size before them. */
export function chooseOutcome(
  storedSize: number,
  changes: readonly Change[],
  random: Random,
): Outcome {
  if (changes.length === 0) return { progress: () => 0, sizeProgress: 0, size: storedSize };
  const { progress, sizeProgress } = chooseProgress(changes, random);
  let size = changes[sizeProgress - 1]?.size ?? storedSize;
  const next = changes[sizeProgress];
  if (next?.bytes !== undefined && random.chance(0.5)) size = growPartly(size, next.size, random);
  return { progress, sizeProgress, size };
}

/** @param stored - the contents before the changes; not modified */
export function tearFile(
  stored: Contents,
  changes: readonly Change[],
  { progress, sizeProgress, size }: Outcome,
): TornFile {
  const contents = stored.copy();
  const written = new Set<number>();
  const lost = new Set<number>();
  // What is written behind a truncation goes to new blocks, which the old inode does not have.
  let reachable = Infinity;
  for (const [index, change] of changes.entries()) {
    if (change.bytes !== undefined) {
      forEachUnit(change, SECTOR_SIZE, (sector, offset, part) => {
        written.add(sector);
        if (index < progress(sector) && offset < reachable) contents.write(offset, part);
        else lost.add(sector);
      });
    } else if (index < sizeProgress) {
      contents.resize(change.size);
    } else {
      reachable = Math.min(reachable, pageEnd(change.size));
    }
  }
  contents.resize(size);
  for (const sector of written) if (sector * SECTOR_SIZE >= size) lost.add(sector);
  return {
    contents,
    sectors: written.size,
    lostSectors: lost.size,
    ruleAt: () => 'unsynced-data',
    sizeRule: 'unsynced-size',
  };
}

/** A size at which the write-back of an append can stand: the end of a sector. */
function growPartly(from: number, to: number, random: Random): number {
  const first = Math.floor(from / SECTOR_SIZE) + 1;
  const count = Math.ceil(to / SECTOR_SIZE) - first;
  return count > 0 ? (first + random.below(count)) * SECTOR_SIZE : from;
}

/**
 * Independent choices for all sectors would hardly ever keep one file and lose another, or lose a
 * single sector. Those outcomes expose most bugs, so they are chosen directly.
 */
function chooseProgress(changes: readonly Change[], random: Random): Omit<Outcome, 'size'> {
  const all = changes.length;
  // The latest changes are the likeliest to matter.
  const some = all - Math.floor(random.scale(1, all + 1));
  const sizeProgress = random.chance(0.75) ? all : random.below(all + 1);
  const sectors = sectorsOf(changes[some]);
  const style = random.below(12);
  if (style < 2) return { progress: () => all, sizeProgress: all };
  if (style < 4) return { progress: () => 0, sizeProgress: random.chance(0.75) ? 0 : sizeProgress };
  if (style < 5)
    return { progress: stopWithin(some, sectors, random), sizeProgress: some + random.below(2) };
  if (style < 6) return { progress: skip(some, sectors, all), sizeProgress };
  if (style < 9) return { progress: skip(some, oneOf(sectors, random), all), sizeProgress };
  return { progress: scatter(changes, style < 11 ? SECTOR_SIZE : PAGE_SIZE, random), sizeProgress };
}

/** Sectors from `first` to before `end`. */
interface Sectors {
  readonly first: number;
  readonly end: number;
}

function sectorsOf(change: Change | undefined): Sectors {
  if (change?.bytes === undefined) return { first: 0, end: 0 };
  const end = Math.ceil((change.offset + change.bytes.length) / SECTOR_SIZE);
  return { first: Math.floor(change.offset / SECTOR_SIZE), end };
}

function oneOf({ first, end }: Sectors, random: Random): Sectors {
  const sector = first + random.below(end - first);
  return { first: sector, end: Math.min(end, sector + 1) };
}

/** The changes arrive in order, and the one with this index only in its front or back part. */
function stopWithin(index: number, sectors: Sectors, random: Random): Progress {
  const border = oneOf(sectors, random).end;
  const hasFront = random.chance(0.5);
  return (sector) => (sector < border === hasFront ? index + 1 : index);
}

/** Everything arrives, but these sectors stay as they were before the change with this index. */
function skip(index: number, { first, end }: Sectors, all: number): Progress {
  return (sector) => (sector >= first && sector < end ? index : all);
}

/** Each unit is up to date, or else lacks one of its writes and those after it. */
function scatter(changes: readonly Change[], unitSize: number, random: Random): Progress {
  const lossRate = random.pick([0.1, 0.5, 0.5, 0.9]);
  const behind = new Map<number, number>();
  for (const [unit, writes] of writesByUnit(changes, unitSize)) {
    if (random.chance(lossRate)) behind.set(unit, random.pick(writes));
  }
  return (sector) => behind.get(Math.floor((sector * SECTOR_SIZE) / unitSize)) ?? changes.length;
}
