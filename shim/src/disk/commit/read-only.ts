import type { Host } from '../../host/host.ts';
import { MemoryStore } from '../store/memory.ts';
import { Damage } from '../tree/damage.ts';
import { Directories } from '../tree/directories.ts';
import { Disk } from '../tree/disk.ts';
import { InodeTable } from '../tree/inode-table.ts';
import type { DirectoryInode, FileInode } from '../tree/inode.ts';
import { PageCache } from '../tree/page-cache.ts';
import type { BlockSource } from '../tree/stored-blocks.ts';
import { Codec, DEFAULT_BLOCK_SIZE, DEFAULT_EXTENT_BLOCKS } from './format.ts';
import { diskParts } from './mount.ts';
import type { Tree } from './read-tree.ts';

/** A file tree that is kept outside a store, such as an archive. */
export interface ReadOnlyTree {
  /** The name for messages. */
  readonly name: string;
  /** The whole tree, with `entries`, `parent`, `nlink`, `size` and the times filled in. */
  readonly root: DirectoryInode;
  /** Bytes of file data to keep in memory. The default is 256 MiB. */
  readonly cacheSize?: number | undefined;
  /** Reads a range that starts at a block and ends within the file. A `DiskError` is passed on. */
  readonly read: (file: FileInode, offset: number, length: number) => Promise<Uint8Array>;
}

/** A read-only disk over a tree, with the page cache of any other disk and read-ahead within files. */
export function openReadOnlyDisk(host: Host, { name, root, cacheSize, read }: ReadOnlyTree): Disk {
  const blockSize = DEFAULT_BLOCK_SIZE;
  const all = [root];
  for (const { entries } of all) {
    for (const inode of entries.values()) {
      if (typeof inode === 'number') continue;
      if (inode.type === 'directory') all.push(inode);
      if (inode.type === 'file') inode.storedBlocks = Math.ceil(inode.size / blockSize);
    }
  }
  const tree = treeWithoutStore(name, root, 0, cacheSize);
  const { cache } = tree.parts;
  const blocks: BlockSource = {
    async read(file, first, end) {
      const offset = first * blockSize;
      const bytes = await read(file, offset, Math.min(end * blockSize, file.size) - offset);
      // The page asked for comes last, so that even a cache smaller than this read keeps it.
      for (let index = end - 1; index >= first; index--) {
        const at = (index - first) * blockSize;
        if (!file.pages.has(index)) cache.addCopy(file, index, bytes.subarray(at, at + blockSize));
      }
    },
    async readFiles(files) {
      for (const file of files) await this.read(file, 0, file.storedBlocks);
    },
    indexes: (file) => Promise.resolve(Array.from({ length: file.storedBlocks }, (_, i) => i)),
  };
  return new Disk(diskParts(host, tree, { readOnly: true }, blocks), tree.directories, root);
}

/** A tree that is wholly in memory, as if it had been read from an empty store. */
export function treeWithoutStore(
  name: string,
  root: DirectoryInode,
  nextIno: number,
  cacheSize?: number,
): Tree {
  const format = { blockSize: DEFAULT_BLOCK_SIZE, extentBlocks: DEFAULT_EXTENT_BLOCKS, diskId: 0 };
  const parts = {
    store: new MemoryStore(undefined, name),
    codec: new Codec(format),
    cache: new PageCache({ blockSize: format.blockSize, limit: cacheSize }),
    damage: new Damage(name),
  };
  const inodes = new InodeTable(parts, nextIno, 0);
  const directories = new Directories(parts, inodes);
  const journal = { nextSequence: 1, mounts: [], records: [], units: [] };
  return { parts, inodes, directories, root, orphans: [], journal };
}
