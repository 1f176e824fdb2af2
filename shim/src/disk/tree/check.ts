import type { Host } from '../../host/host.ts';
import { mountView } from '../commit/mount.ts';
import type { Store } from '../store/store.ts';
import { listTree, readPieces } from './files.ts';
import type { Inode } from './inode.ts';

/**
 * Reads the journal, the whole tree and every block of a disk, and checks them against their
 * checksums and each other. Nothing is changed.
 *
 * @param store - opened, and quiet meanwhile: owned by the caller, or a snapshot
 * @returns what is damaged, each as a few words that name the file where there is one
 * @throws DiskError EIO when it cannot be read at all
 */
export async function checkDisk(host: Host, store: Store): Promise<string[]> {
  const { disk, damage } = await mountView(host, store, true);
  const problems: string[] = [];
  for (const [inode, names] of Map.groupBy(await listTree(disk, '/'), (entry) => entry.inode)) {
    const path = `/${names[0]?.path ?? ''}`;
    const links = linksOf(inode, names.length);
    if (inode.nlink !== links) {
      problems.push(`${path}: ${inode.nlink} links are recorded and ${links} exist`);
    }
    if (inode.type !== 'file') continue;
    const pieces = readPieces(disk, inode, (from) => {
      const to = Math.min(from + disk.blockSize, inode.size);
      problems.push(`${path}: bytes ${from} to ${to - 1} are damaged`);
    });
    while ((await pieces.next()).done !== true);
  }
  return [...damage.found, ...problems];
}

/** The links that an inode with that many names should have recorded. */
function linksOf(inode: Inode, names: number): number {
  if (inode.type !== 'directory') return names;
  const children = [...inode.entries.values()];
  return (
    2 + children.filter((each) => typeof each === 'object' && each.type === 'directory').length
  );
}
