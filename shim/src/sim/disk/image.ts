import { readPieces, whenLoaded, type Disk, type Inode } from '../../disk/index.ts';
import { Contents, PAGE_SIZE } from './contents.ts';
import { FileNode, newInode } from './node.ts';

/** The files that a simulated disk starts with. Any number of runs share them without copying. */
export class DiskImage {
  /** Above all its inode numbers. */
  readonly nextIno: number;
  readonly #root: FileNode;

  /** @internal */
  constructor(root: FileNode, nextIno: number) {
    this.#root = root;
    this.nextIno = nextIno;
  }

  /** Returns the root of a copy that is wholly durable. */
  copy(): FileNode {
    return durableCopy(this.#root, ({ storedNames }) => storedNames);
  }

  /**
   * Returns the contents of a disk that another node has used before: what that has left, and on top of it the
   * files of this image that the other node was not given.
   */
  over(left: DiskImage, given: DiskImage): DiskImage {
    const root = left.copy();
    let { nextIno } = left;
    const pending: [FileNode, FileNode, FileNode | undefined][] = [[root, this.#root, given.#root]];
    for (const [target, own, other] of pending) {
      for (const [name, node] of own.storedNames) {
        const before = other?.storedNames.get(name);
        const isDirectory = node.inode.type === 'directory';
        if (!isDirectory && before !== undefined && isSame(node, before)) continue;
        let placed = target.storedNames.get(name);
        if (!isDirectory || placed?.inode.type !== 'directory') {
          placed = new FileNode(newInode(node, nextIno++), node.data.contents);
          target.storedNames.set(name, placed);
        }
        if (isDirectory) pending.push([placed, node, before]);
      }
    }
    return new DiskImage(root, nextIno);
  }
}

/** Copies a tree, so that all its names and contents are on the device. */
export function durableCopy(
  original: FileNode,
  namesOf: (directory: FileNode) => ReadonlyMap<string, FileNode>,
): FileNode {
  const copyOf = ({ inode, data }: FileNode): FileNode => new FileNode(inode, data.contents);
  const root = copyOf(original);
  const copies = new Map([[original, root]]);
  // The loop also visits what it adds.
  for (const [node, directory] of copies) {
    for (const [name, child] of namesOf(node)) {
      const copy = copies.get(child) ?? copyOf(child);
      copies.set(child, copy);
      directory.storedNames.set(name, copy);
    }
  }
  return root;
}

function isSame(a: FileNode, b: FileNode): boolean {
  if (a.inode.type === 'symlink' && b.inode.type === 'symlink')
    return a.inode.target === b.inode.target;
  const [first, second] = [a.data.contents, b.data.contents];
  if (a.inode.type !== b.inode.type || first.size !== second.size) return false;
  for (let index = 0; index * PAGE_SIZE < first.size; index++) {
    const page = second.page(index);
    if (first.page(index).some((byte, at) => byte !== page[at])) return false;
  }
  return true;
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
