import { readPieces, whenLoaded, type Disk, type Inode } from '../../disk/index.ts';
import { Contents } from './contents.ts';
import { FileNode } from './node.ts';

/** The files that a simulated disk starts with. Any number of runs share them without copying. */
export class DiskImage {
  /** Above all its inode numbers. */
  readonly nextIno: number;
  readonly #root: FileNode;

  /** @internal Use {@link readDiskImage}. */
  constructor(root: FileNode, nextIno: number) {
    this.#root = root;
    this.nextIno = nextIno;
  }

  /** Returns the root of a copy that is wholly durable. */
  copy(): FileNode {
    const copyOf = ({ inode, data }: FileNode): FileNode => new FileNode(inode, data.contents);
    const root = copyOf(this.#root);
    const copies = new Map([[this.#root, root]]);
    // The loop also visits what it adds.
    for (const [original, directory] of copies) {
      for (const [name, child] of original.storedNames) {
        const copy = copies.get(child) ?? copyOf(child);
        copies.set(child, copy);
        directory.storedNames.set(name, copy);
      }
    }
    return root;
  }
}

/** Reads all of a disk, which can be closed afterwards. */
export async function readDiskImage(disk: Disk): Promise<DiskImage> {
  const root = new FileNode(disk.root);
  const nodes = new Map<Inode, FileNode>([[disk.root, root]]);
  let nextIno = 0;
  for (const [inode, directory] of nodes) {
    nextIno = Math.max(nextIno, inode.ino + 1);
    if (inode.type !== 'directory') continue;
    for (const [name, child] of await whenLoaded(() => disk.entries(inode))) {
      const node = nodes.get(child) ?? new FileNode(child, await readContents(disk, child));
      nodes.set(child, node);
      directory.storedNames.set(name, node);
    }
  }
  return new DiskImage(root, nextIno);
}

async function readContents(disk: Disk, inode: Inode): Promise<Contents> {
  const contents = new Contents();
  if (inode.type !== 'file') return contents;
  for await (const piece of readPieces(disk, inode)) contents.write(contents.size, piece);
  return contents;
}
