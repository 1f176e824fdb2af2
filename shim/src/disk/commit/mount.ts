import { Committer } from './committer.ts';
import { Disk, type DiskOptions } from '../tree/disk.ts';
import { DiskError, messageOf } from '../error.ts';
import { Codec, encodeFormat, inodeFromRecord, ROOT_INO, type Format } from './format.ts';
import { DirectoryInode, type FileInode, type Inode } from '../tree/inode.ts';
import { Journal } from './journal.ts';
import { PageCache } from '../tree/page-cache.ts';
import type { Page } from '../tree/page.ts';
import {
  bindNames,
  readFormat,
  readTree,
  tolerate,
  type Contents,
  type Patch,
} from './read-tree.ts';
import { CommitError, type Store } from '../store/store.ts';

/** Mount records kept as fences against earlier owners that may still be running. */
const KEPT_MOUNTS = 64;

/** Other owners that may commit while this one mounts, before mounting gives up. */
const MOUNT_ATTEMPTS = 5;

/**
 * Mounts a disk, making it first if the store is empty: takes ownership, reads the tables, replays
 * the journal, removes what was unlinked while open when the last owner ended, and fences off
 * earlier owners.
 *
 * A damaged disk is mounted read-only, without what is damaged ({@link Disk.damage} tells), and
 * nothing in its store is changed.
 *
 * @throws DiskError EBUSY (another owner has it), ENOSPC (no room for a new disk), EINVAL (a
 * newer format), EIO (not a disk, or nothing can be read of it).
 */
export async function openDisk(store: Store, options: DiskOptions = {}): Promise<Disk> {
  await store.open();
  try {
    for (let attempt = 1; ; attempt++) {
      try {
        return await mount(store, options);
      } catch (error) {
        if (!isConflict(error) || attempt === MOUNT_ATTEMPTS) throw error;
        // An owner that is on its way out has committed since the journal was read: read it again.
      }
    }
  } catch (error) {
    await store.close();
    throw openingError(store, error);
  }
}

/**
 * A disk as its tables are now, to be looked at only: it takes no ownership and changes nothing. The
 * store has to keep still meanwhile, as a snapshot does. One whose making was cut short is empty.
 *
 * @param what - whether data of files will be read, too, and not only the tree
 * @throws DiskError as the store's `open` and {@link openDisk}
 */
export async function viewDisk(store: Store, what: 'tree' | 'data'): Promise<Disk> {
  try {
    await store.open();
    return await mount(store, { readOnly: true, cacheSize: 8 << 20 }, what);
  } catch (error) {
    await store.close();
    throw openingError(store, error);
  }
}

/** The stores' own failures, such as of a database that cannot be read, with the disk's name. */
function openingError(store: Store, error: unknown): DiskError {
  if (error instanceof DiskError) return error;
  const message = `disk "${store.name}" cannot be opened (${messageOf(error)})`;
  return new DiskError('EIO', message, { cause: error });
}

function isConflict(error: unknown): boolean {
  const cause = error instanceof DiskError ? error.cause : error;
  return cause instanceof CommitError && cause.reason === 'conflict';
}

async function mount(store: Store, options: DiskOptions, view?: 'tree' | 'data'): Promise<Disk> {
  const now = options.now ?? Date.now;
  const { format, isNew } = await readFormat(store);
  if (isNew && view === undefined) await storeFormat(store, format);
  const codec = new Codec(format);
  let { contents, inodes } = await readTree(store, codec, format, options.onprogress);
  if (contents.damages.length !== 0) {
    // An earlier owner that still runs may have committed between the reads: look again.
    ({ contents, inodes } = await readTree(store, codec, format));
  }
  const { damages } = contents;
  let root = inodes.get(ROOT_INO);
  const made = inodes.size === 0 && damages.length === 0;
  if (!made && !(root instanceof DirectoryInode)) damages.push('the root directory is missing');
  if (!(root instanceof DirectoryInode)) {
    root = makeRoot(now());
    inodes.set(ROOT_INO, root);
    bindNames(root, contents.names.get(ROOT_INO), inodes, damages);
  }

  const writeBackMs = options.writeBackMs ?? 80;
  const journal = new Journal(
    codec,
    {
      nextSequence: contents.nextSequence,
      tail: contents.recordSizes[0]?.sequence ?? contents.nextSequence,
      mounts: [...contents.mounts.slice(1 - KEPT_MOUNTS), contents.nextSequence],
    },
    options.journalLimit ?? 1 << 20,
  );
  const committer = new Committer(store, journal, format.blockSize, contents.nextIno, {
    durability: options.durability ?? 'strict',
    writeBackMs: Number.isFinite(writeBackMs) ? writeBackMs : undefined,
    oncommit: options.oncommit,
  });
  const cacheSize = options.cacheSize ?? 256 << 20;
  const cache = new PageCache(Math.floor(cacheSize / format.blockSize));
  store.onlost = (error) => committer.fail(error);

  for (const { sequence, bytes } of contents.recordSizes) journal.recordReplayed(sequence, bytes);
  if (view !== 'tree') await replayPages(store, codec, contents, inodes, journal, cache);
  for (const [ino, sequence] of contents.inodeSequences) {
    const inode = inodes.get(ino) ?? removedInode(ino, format);
    journal.inodeReplayed(inode, sequence);
  }
  for (const { directory, name, sequence } of contents.nameSequences) {
    const inode = inodes.get(directory);
    const holder = inode instanceof DirectoryInode ? inode : new DirectoryInode(directory, 0);
    journal.nameReplayed(holder, name, sequence);
  }
  // Only now all damage is known.
  const readOnly = options.readOnly ?? false;
  const disk = new Disk({ store, codec, committer, cache, readOnly, damages, now }, root);
  if (damages.length !== 0 || view !== undefined) return disk;
  if (made) committer.inodeChanged(root);
  for (const inode of inodes.values()) {
    if (inode.nlink === 0) committer.inodeFreed(inode);
  }
  await committer.mount(Math.floor(now() / 1000), options.owner ?? '');
  return disk;
}

async function storeFormat(store: Store, format: Format): Promise<void> {
  const value = encodeFormat(format);
  try {
    await store.commit([{ kind: 'add', table: 'meta', key: 'format', value }], 'relaxed');
  } catch (error) {
    if (!(error instanceof CommitError) || error.reason !== 'full') throw error;
    throw new DiskError(
      'ENOSPC',
      `disk "${store.name}" cannot be created: no space left for this origin; delete other disks or free space on the device`,
      { cause: error },
    );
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

/** Brings the blocks whose newest bytes are in the journal into memory. */
async function replayPages(
  store: Store,
  codec: Codec,
  contents: Contents,
  inodes: ReadonlyMap<number, Inode>,
  journal: Journal,
  cache: PageCache,
): Promise<void> {
  const pages: { page: Page; sequence: number }[] = [];
  for (const [ino, blocks] of contents.patches) {
    const file = inodes.get(ino);
    if (file?.type !== 'file') {
      if (blocks.size !== 0) contents.damages.push(`file ${ino} in the journal is missing`);
      continue;
    }
    const indexes = [...blocks.keys()].filter((index) => index < file.storedBlocks);
    const partial = indexes.filter((index) => {
      const length = Math.min(codec.blockSize, file.size - index * codec.blockSize);
      return coveredLength(blocks.get(index) ?? []) < length;
    });
    const stored = await readBlocks(store, file, partial);
    for (const index of indexes) {
      const patches = blocks.get(index) ?? [];
      const value = stored.get(index);
      const page = tolerate(contents.damages, () =>
        value === undefined ? codec.emptyPage(file, index) : codec.decodeBlock(value, file, index),
      );
      // Left out, so that reading it reports the block.
      if (page === undefined) continue;
      for (const { offset, data } of patches) page.bytes.set(data, offset);
      // A file that has shrunk may have patches beyond its end: those bytes are zeros by rule.
      page.bytes.fill(0, Math.min(codec.blockSize, file.size - index * codec.blockSize));
      pages.push({ page, sequence: patches[0]?.sequence ?? 0 });
    }
  }
  pages.sort((a, b) => a.sequence - b.sequence);
  for (const { page, sequence } of pages) {
    journal.pageReplayed(page, sequence);
    cache.insert(page);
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

/** The stored values of the given blocks, read in runs. */
async function readBlocks(
  store: Store,
  file: FileInode,
  indexes: readonly number[],
): Promise<Map<number, Uint8Array>> {
  const runs: { from: number; to: number }[] = [];
  for (const index of indexes.toSorted((a, b) => a - b)) {
    const run = runs.at(-1);
    if (run?.to === index - 1) run.to = index;
    else runs.push({ from: index, to: index });
  }
  const values = new Map<number, Uint8Array>();
  const reads = runs.map(({ from, to }) =>
    store.read('blocks', { from: [file.ino, from], to: [file.ino, to] }),
  );
  for (const { key, value } of (await Promise.all(reads)).flat()) {
    if (typeof key === 'object') values.set(Number(key[1]), value);
  }
  return values;
}

/** Stands for an inode that the journal removes and the table may still hold. */
function removedInode(ino: number, format: Format): Inode {
  const time = { seconds: 0, nanoseconds: 0 };
  const inode = inodeFromRecord(
    {
      ino,
      type: 'file',
      mode: 0,
      uid: 0,
      gid: 0,
      nlink: 0,
      size: 0,
      accessed: time,
      modified: time,
      changed: time,
      target: '',
    },
    format.blockSize,
  );
  inode.freed = true;
  return inode;
}
