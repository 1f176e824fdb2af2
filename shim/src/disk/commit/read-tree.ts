/** Reads what mounting needs of a disk, changing nothing: the journal, and what that refers to. */
import type { Host } from '../../host/host.ts';
import type { Store } from '../store/store.ts';
import { Damage } from '../tree/damage.ts';
import { Directories } from '../tree/directories.ts';
import type { DiskOptions } from '../tree/disk.ts';
import { InodeTable, type ReaderParts } from '../tree/inode-table.ts';
import { DirectoryInode, ROOT_INO, type FileInode, type Inode } from '../tree/inode.ts';
import { PageCache } from '../tree/page-cache.ts';
import { applyPatches, noBytes, Page, type Patch } from '../tree/page.ts';
import type { Unit } from './cut.ts';
import { Codec, FORMAT_VERSION, groupIndexOf, ORPHANS, REMOVED, type Format } from './format.ts';
import type { JournalState } from './journal.ts';
import { Replay } from './replay.ts';
import { migration, readVersion1 } from './version-1.ts';

/** Mount records kept as fences against earlier owners that may still be running. */
const KEPT_MOUNTS = 64;

/** A root directory of up to this many names is loaded by mounting: nearly every program needs it. */
const SMALL_ROOT = 4096;

/** A format record as mounting has found it. */
export type FoundFormat = Format & { readonly version: number; readonly isRepaired?: boolean };

/** A disk as mounting has found it. */
export interface Tree {
  readonly parts: ReaderParts;
  readonly inodes: InodeTable;
  readonly directories: Directories;
  /** Not `stored` if the disk is new, or has lost it. */
  readonly root: DirectoryInode;
  /** Inodes without links: they were open, or unnamed, when the last owner ended. */
  readonly orphans: readonly Inode[];
  readonly journal: JournalState;
}

/** Reads a disk. What is damaged is left out, and reported to `parts.damage`. */
export async function readTree(
  host: Host,
  store: Store,
  format: FoundFormat,
  options: DiskOptions,
): Promise<Tree> {
  const codec = new Codec(format);
  const damage = new Damage(store.name);
  if (store.damage !== undefined) damage.report(store.damage);
  if (format.isRepaired === true) damage.report('the format record is damaged');
  const cache = new PageCache({
    blockSize: format.blockSize,
    limit: options.cacheSize,
    isAdaptive: store.borrow !== undefined,
  });
  const parts = { store, codec, damage, cache };
  const isCurrent = format.version === FORMAT_VERSION;
  // The journal comes first: if an earlier owner that still runs commits between the reads, it takes
  // the number that this mount needs. The other way round, a checkpoint could be missed.
  const [records, orphanKeys] = await Promise.all([
    store.read('journal'),
    isCurrent ? store.keys('entries', { from: [ORPHANS, 0], to: [ORPHANS, Infinity] }) : [],
  ]);
  const replay = new Replay(codec);
  if (!isCurrent) await readVersion1(parts, records, replay, options.onprogress);
  replay.applyJournal(records, damage, options.skipDamage === true);

  // The lost part of a damaged journal may have given out more inode numbers.
  const storedEnd = damage.exists ? Infinity : replay.nextIno;
  const inodes = new InodeTable(parts, replay.nextIno, isCurrent ? storedEnd : 0);
  const units: [Unit, number][] = [];
  const journaled = restoreGroups(replay, inodes, parts, units);
  const orphanGroups = orphanKeys.map((key) =>
    inodes.group(typeof key === 'object' ? Number(key[1]) : 0),
  );
  const needed = [...replay.names.keys(), ...replay.patches.keys()]
    .filter((ino) => inodes.find(ino) === undefined)
    .map((ino) => inodes.group(groupIndexOf(ino)));
  await inodes.load([inodes.group(groupIndexOf(ROOT_INO)), ...orphanGroups, ...needed]);

  let root = inodes.find(ROOT_INO);
  if (root?.type !== 'directory') {
    const isNew = replay.nextIno === ROOT_INO + 1 && journaled.length === 0 && !damage.exists;
    if (!isNew) damage.report('the root directory is missing');
    root = makeRoot(host.systemTime());
    root.isLoaded = isNew;
    inodes.add(root);
  }
  restoreNames(replay, inodes, damage, units);
  restorePages(replay, inodes, parts, units);
  const directories = new Directories(parts, inodes);
  if (!isCurrent) fillDirectories([root, ...journaled], directories);
  else if (root.size <= SMALL_ROOT) await directories.load(root);

  const known = new Set([...journaled, ...orphanGroups.flatMap(({ slots }) => slots)]);
  const { nextSequence } = replay;
  return {
    parts,
    inodes,
    directories,
    root,
    orphans: [...known].flatMap((inode) => (inode?.nlink === 0 ? inode : [])),
    journal: {
      nextSequence,
      mounts: [...replay.mounts.slice(1 - KEPT_MOUNTS), nextSequence],
      records: replay.records,
      units,
      migration: isCurrent ? undefined : migration(format, replay.nextIno),
    },
  };
}

/** Puts the journal's inodes and small files into their groups, and returns those inodes. */
function restoreGroups(
  replay: Replay,
  inodes: InodeTable,
  { cache }: ReaderParts,
  units: [Unit, number][],
): Inode[] {
  const restored: Inode[] = [];
  for (const [index, { sequence, changes }] of replay.groups) {
    const group = inodes.group(index);
    group.journaled = true;
    units.push([group, sequence]);
    for (const [ino, inode] of changes.inodes) {
      if (inode === null) continue;
      inodes.add(inode);
      restored.push(inode);
      const data = changes.packed.get(ino);
      if (data !== undefined && inode.type === 'file' && inode.packed) cache.add(inode, 0, data);
    }
    // Last, since a group that has become empty is forgotten.
    for (const [ino, inode] of changes.inodes) if (inode === null) inodes.remove(group, ino);
  }
  return restored;
}

function restoreNames(
  replay: Replay,
  inodes: InodeTable,
  damage: Damage,
  units: [Unit, number][],
): void {
  for (const [ino, { sequence, changes }] of replay.names) {
    const directory = inodes.find(ino);
    if (directory?.type === 'directory') {
      directory.journaledNames = changes;
      directory.journaled = true;
      units.push([directory, sequence]);
    } else if ([...changes.values()].some((child) => child !== REMOVED)) {
      // Version 1 journals the removal of names after that of their directory.
      damage.report(`directory ${ino} is missing`);
    }
  }
}

/** Makes the pages whose newest bytes are in the journal. Their blocks are read on demand. */
function restorePages(
  replay: Replay,
  inodes: InodeTable,
  { codec: { blockSize }, cache, damage }: ReaderParts,
  units: [Unit, number][],
): void {
  const restore = (file: FileInode, index: number, patches: Patch[]): Page => {
    const length = Math.min(blockSize, file.size - index * blockSize);
    // A file that has shrunk may have patches beyond its end: those bytes are zeros by rule.
    if (patches.some(({ offset, data }) => offset + data.length > length)) {
      patches.push({ offset: length, data: new Uint8Array(blockSize - length) });
    }
    if (coveredLength(patches) >= length) {
      return cache.add(file, index, applyPatches(noBytes, patches));
    }
    const page = new Page(file, index);
    page.patches = patches;
    (file.unread ??= new Map()).set(index, page);
    return page;
  };
  for (const [ino, blocks] of replay.patches) {
    const file = inodes.find(ino);
    if (file?.type !== 'file') {
      damage.report(`file ${ino} in the journal is missing`);
      continue;
    }
    for (const [index, { sequence, changes }] of blocks) {
      if (index >= file.storedBlocks) continue;
      if (file.pages.has(index)) {
        damage.report(`the journal has the data of file ${ino} twice`);
        continue;
      }
      const page = restore(file, index, changes);
      page.journaled = true;
      units.push([page, sequence]);
    }
  }
}

/**
 * How many bytes from the block's start on the patches replace, as far as they follow each other: a
 * file written from its start, as most are, need not be read before the journal is applied to it.
 */
function coveredLength(patches: readonly Patch[]): number {
  let covered = 0;
  for (const { offset, data } of patches) {
    if (offset <= covered) covered = Math.max(covered, offset + data.length);
  }
  return covered;
}

/**
 * Completes the directories of a version 1 disk, all of whose names count as journaled. It looks them
 * up too, so that all damage is known and such a disk is left as it is.
 */
function fillDirectories(all: readonly Inode[], directories: Directories): void {
  for (const inode of new Set(all)) {
    if (inode.type !== 'directory') continue;
    for (const [name, ino] of inode.journaledNames)
      if (ino !== REMOVED) inode.entries.set(name, ino);
    inode.isLoaded = true;
    inode.hasRecords = false;
    directories.list(inode);
  }
}

function makeRoot(now: number): DirectoryInode {
  const root = new DirectoryInode(ROOT_INO, 0o755);
  root.nlink = 2;
  root.accessed.setMilliseconds(now);
  root.modified.setMilliseconds(now);
  root.changed.setMilliseconds(now);
  return root;
}
