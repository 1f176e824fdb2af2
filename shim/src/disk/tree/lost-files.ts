import type { Disk } from './disk.ts';
import { listTree } from './files.ts';
import type { Inode } from './inode.ts';
import { whenLoaded } from './loading.ts';

/** The inodes that damage has cut off from the root: all, and those that no directory has. */
export async function findLost(disk: Disk): Promise<{ all: Inode[]; unnamed: Inode[] }> {
  const reached = new Set((await listTree(disk, '/')).map(({ inode }) => inode));
  const all = (await disk.allInodes()).filter((inode) => inode.nlink !== 0 && !reached.has(inode));
  const unnamed = new Set(all);
  for (const inode of all) {
    if (inode.type !== 'directory') continue;
    for (const [, child] of await whenLoaded(() => disk.entries(inode))) unnamed.delete(child);
  }
  return { all, unnamed: [...unnamed] };
}
