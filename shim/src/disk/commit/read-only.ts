import { MemoryStore } from '../store/memory.ts';
import { Disk } from '../tree/disk.ts';
import type { DirectoryInode, FileInode } from '../tree/inode.ts';
import { PageCache } from '../tree/page-cache.ts';
import { Committer } from './committer.ts';
import { Codec, DEFAULT_BLOCK_SIZE } from './format.ts';
import { Journal } from './journal.ts';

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

/** A read-only disk over a tree, with the page cache and read-ahead of any other disk. */
export function openReadOnlyDisk({ name, root, cacheSize, read }: ReadOnlyTree): Disk {
  const blockSize = DEFAULT_BLOCK_SIZE;
  const directories = [root];
  for (const { entries } of directories) {
    for (const inode of entries.values()) {
      if (inode.type === 'directory') directories.push(inode);
      if (inode.type === 'file') inode.storedBlocks = Math.ceil(inode.size / blockSize);
    }
  }
  const store = new MemoryStore(undefined, name);
  const codec = new Codec({ blockSize, diskId: 0 });
  const journal = new Journal(codec, { nextSequence: 1, tail: 1, mounts: [] }, Infinity);
  const options = { durability: 'relaxed', writeBackMs: undefined, oncommit: undefined } as const;
  const committer = new Committer(store, journal, blockSize, 0, options);
  const cache = new PageCache(Math.floor((cacheSize ?? 256 << 20) / blockSize));
  const parts = { store, codec, committer, cache, readOnly: true, damages: [], now: Date.now };
  return new Disk({ ...parts, source: read }, root);
}
