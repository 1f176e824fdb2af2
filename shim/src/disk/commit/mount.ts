import type { Host } from '../../host/host.ts';
import { randomUint32 } from '../../host/random.ts';
import { wallClockOf } from '../../host/wall-clock.ts';
import { Invariants } from '../../invariant.ts';
import { isFirefox } from '../store/firefox.ts';
import { Committer } from './committer.ts';
import { Disk, type DiskOptions } from '../tree/disk.ts';
import { DiskError } from '../error.ts';
import type { Unit } from './cut.ts';
import {
  decodeFormat,
  DEFAULT_BLOCK_SIZE,
  DEFAULT_EXTENT_BLOCKS,
  FIREFOX_EXTENT_BLOCKS,
  encodeFormat,
  FORMAT_VERSION,
  repairFormat,
  type Format,
} from './format.ts';
import type { Damage } from '../tree/damage.ts';
import type { FileDataParts } from '../tree/file-data.ts';
import { InodeGroup } from '../tree/inode.ts';
import { Journal } from './journal.ts';
import { Page } from '../tree/page.ts';
import { readTree, type FoundFormat, type Tree } from './read-tree.ts';
import { CommitError, type Store } from '../store/store.ts';
import { StoredBlocks, type BlockSource } from '../tree/stored-blocks.ts';

/** Other owners that may commit while this one mounts, before mounting gives up. */
const MOUNT_ATTEMPTS = 5;

/**
 * Mounts a disk, making it first if the store is empty: takes ownership, replays the journal,
 * removes what was unlinked while open when the last owner ended, and fences off earlier owners. A
 * disk of version 1 is migrated by the same commit.
 *
 * A disk that is found damaged is mounted read-only, without what is damaged ({@link Disk.damage} tells), and
 * nothing in its store is changed.
 *
 * @throws DiskError EBUSY (another owner has it), ENOSPC (no room for a new disk), EINVAL (a
 * newer format), EIO (not a disk, or nothing can be read of it).
 */
export async function openDisk(host: Host, store: Store, options: DiskOptions = {}): Promise<Disk> {
  await store.open(options.signal);
  try {
    for (let attempt = 1; ; attempt++) {
      try {
        return await mount(host, store, options);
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
 * @throws DiskError as the store's `open` and {@link openDisk}
 */
export async function viewDisk(host: Host, store: Store, skipDamage = false): Promise<Disk> {
  try {
    await store.open();
    return (await mountView(host, store, skipDamage)).disk;
  } catch (error) {
    await store.close();
    throw openingError(store, error);
  }
}

/** The stores' own failures, such as of a database that cannot be read, with the disk's name. */
function openingError(store: Store, error: unknown): DiskError {
  if (error instanceof DiskError) return error;
  const message = `disk "${store.name}" cannot be opened (${String(error)})`;
  return new DiskError('EIO', message, { cause: error });
}

function isConflict(error: unknown): boolean {
  const cause = error instanceof DiskError ? error.cause : error;
  return cause instanceof CommitError && cause.reason === 'conflict';
}

async function mount(host: Host, store: Store, options: DiskOptions): Promise<Disk> {
  const { format, isNew } = await readFormat(host, store, options);
  if (isNew && store.damage === undefined) await storeFormat(store, format);
  const tree = await readTwice(host, store, format, options);
  const parts = diskParts(host, tree, options);
  const disk = new Disk(parts, tree.directories, tree.root);
  const { committer } = parts;
  store.onlost = (error) => committer.fail(error);
  if (tree.parts.damage.exists) return disk;
  if (!tree.root.stored) committer.inodeChanged(tree.root);
  for (const inode of tree.orphans) committer.inodeFreed(inode);
  await committer.mount(Math.floor(host.systemTime() / 1000), options.owner ?? '');
  return disk;
}

/** As {@link viewDisk} for a store that is open, with the list of the damage that reading finds. */
export async function mountView(
  host: Host,
  store: Store,
  skipDamage = false,
): Promise<{ disk: Disk; damage: Damage }> {
  const options = { readOnly: true, cacheSize: 16 << 20, skipDamage };
  const tree = await readTwice(
    host,
    store,
    (await readFormat(host, store, options)).format,
    options,
  );
  const disk = new Disk(diskParts(host, tree, options), tree.directories, tree.root);
  return { disk, damage: tree.parts.damage };
}

/** Builds the parts of a disk around a tree that has been read. */
export function diskParts(
  host: Host,
  tree: Tree,
  options: DiskOptions,
  blocks: BlockSource = new StoredBlocks(tree.parts),
): FileDataParts {
  const { parts, inodes } = tree;
  const { writeBackMs = 80, readOnly = false, journalLimit = 1 << 20 } = options;
  const clock = wallClockOf(host);
  const now = (): number => clock.coarse() / 1000;
  const invariants = new Invariants(host, (cause) =>
    committer.fail(new DiskError('EIO', `disk "${parts.store.name}": ${cause.message}`, { cause })),
  );
  const journal = new Journal(parts.codec, inodes, tree.journal, journalLimit, invariants);
  const load = (units: readonly Unit[]): Promise<unknown> =>
    Promise.all([
      inodes.load(units.filter((unit) => unit instanceof InodeGroup)),
      ...units
        .filter((unit) => unit instanceof Page)
        .map(({ inode, index }) => blocks.read(inode, index, index + 1)),
    ]);
  const committer: Committer = new Committer(
    host,
    { ...parts, inodes, journal, invariants, load },
    {
      durability: options.durability ?? 'strict',
      writeBackMs: Number.isFinite(writeBackMs) ? writeBackMs : undefined,
      defersSyncs: options.defersSyncs,
      oncommit: options.oncommit,
      onfull: options.onfull,
    },
  );
  return { ...parts, committer, inodes, blocks, readOnly, now };
}

/** An earlier owner that still runs may commit between the reads, which looks like damage. */
async function readTwice(...parameters: Parameters<typeof readTree>): Promise<Tree> {
  const tree = await readTree(...parameters);
  return tree.parts.damage.exists ? readTree(...parameters) : tree;
}

/** What the disk was made with; if it has not been made yet, what it will be made with. */
async function readFormat(
  host: Host,
  store: Store,
  {
    extentBlocks = isFirefox() ? FIREFOX_EXTENT_BLOCKS : DEFAULT_EXTENT_BLOCKS,
    skipDamage = false,
  }: DiskOptions,
): Promise<{ format: FoundFormat; isNew: boolean }> {
  const [record] = await store.read('meta', { from: 'format', to: 'format' });
  try {
    if (record !== undefined)
      return { format: decodeFormat(record.value, extentBlocks), isNew: false };
  } catch (error) {
    const repaired = skipDamage ? record && repairFormat(record.value) : undefined;
    if (repaired !== undefined) return { format: { ...repaired, isRepaired: true }, isNew: false };
    // Nothing can be read without this record, but the store's damage can still be reported.
    if (store.damage === undefined) throw error;
  }
  const diskId = randomUint32(host);
  const format = { version: FORMAT_VERSION, blockSize: DEFAULT_BLOCK_SIZE, extentBlocks, diskId };
  return { format, isNew: true };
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
