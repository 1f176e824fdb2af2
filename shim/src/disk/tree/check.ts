import { DiskError } from '../error.ts';
import { Codec, ROOT_INO } from '../commit/format.ts';
import type { FileInode, Inode } from './inode.ts';
import { readFormat, readTree } from '../commit/read-tree.ts';
import type { Store } from '../store/store.ts';

/** Blocks read at a time. */
const BLOCKS_PER_READ = 64;

/**
 * Reads every record and every block of a disk and checks them against their checksums and each
 * other. Nothing is changed.
 *
 * @param store - opened, and quiet meanwhile: owned by the caller, or a snapshot
 * @returns what is damaged, each as a few words that name the file where there is one
 * @throws DiskError EIO when it cannot be read at all
 */
export async function checkDisk(store: Store): Promise<string[]> {
  const { format } = await readFormat(store);
  const codec = new Codec(format);
  const { contents, inodes } = await readTree(store, codec, format);
  const damages = [...contents.damages];
  const root = inodes.get(ROOT_INO);
  if (root?.type !== 'directory') {
    if (inodes.size !== 0 || damages.length !== 0) damages.push('the root directory is missing');
  }
  const paths = namesOf(root);
  for (const inode of inodes.values()) {
    const names = paths.get(inode) ?? [];
    // Without names: unlinked and still open, or lost with a damaged directory, which is said above.
    const [path = `inode ${inode.ino}`] = names;
    if (names.length !== 0 && inode.nlink !== linksOf(inode, names)) {
      damages.push(`${path}: ${inode.nlink} links are recorded and ${linksOf(inode, names)} exist`);
    }
    if (inode.type === 'file') {
      for await (const index of damagedBlocks(store, codec, inode)) {
        const from = index * codec.blockSize;
        const to = Math.min(from + codec.blockSize, inode.size);
        damages.push(`${path}: bytes ${from} to ${to - 1} are damaged`);
      }
    }
  }
  return damages;
}

/** Every inode's paths, with a leading slash. */
function namesOf(root: Inode | undefined): Map<Inode, string[]> {
  const paths = new Map<Inode, string[]>();
  if (root === undefined) return paths;
  paths.set(root, ['/']);
  for (const [inode, [path = '']] of paths) {
    if (inode.type !== 'directory') continue;
    // The map grows while it is walked.
    for (const [name, child] of inode.entries) {
      const names = paths.get(child);
      const own = `${path === '/' ? '' : path}/${name}`;
      if (names === undefined) paths.set(child, [own]);
      else names.push(own);
    }
  }
  return paths;
}

/** The links that an inode should have recorded. */
function linksOf(inode: Inode, names: readonly string[]): number {
  if (inode.type !== 'directory') return names.length;
  const directories = [...inode.entries.values()].filter(({ type }) => type === 'directory');
  return 2 + directories.length;
}

/** The indexes of a file's blocks that fail their checksums. */
async function* damagedBlocks(store: Store, codec: Codec, file: FileInode): AsyncGenerator<number> {
  const { ino, storedBlocks } = file;
  for (let first = 0; first < storedBlocks; first += BLOCKS_PER_READ) {
    const last = Math.min(first + BLOCKS_PER_READ, storedBlocks) - 1;
    for (const { key, value } of await store.read('blocks', {
      from: [ino, first],
      to: [ino, last],
    })) {
      const index = typeof key === 'object' ? Number(key[1]) : NaN;
      try {
        codec.decodeBlock(value, file, index);
      } catch (error) {
        if (!(error instanceof DiskError)) throw error;
        yield index;
      }
    }
  }
}
