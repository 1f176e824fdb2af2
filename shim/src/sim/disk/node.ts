import {
  DirectoryInode,
  FileInode,
  SymlinkInode,
  type Inode,
  type Timestamp,
} from '../../disk/index.ts';
import { SPARSE } from '../../disk/tree/inode.ts';
import { CachedFile } from './cached-file.ts';
import { Contents } from './contents.ts';

/** A file, directory or symbolic link of a simulated disk. It outlives the inodes of each mount. */
export class FileNode {
  /** Its inode in the latest mount, which has the number, the type, the mode and the times. */
  inode: Inode;
  /** Empty unless it is a regular file. */
  readonly data: CachedFile;
  /** Of a directory, the names that the device has. */
  readonly storedNames = new Map<string, FileNode>();
  /** Where it was last seen, for messages. */
  place: { readonly directory: FileNode; readonly name: string } | undefined;

  constructor(inode: Inode, contents = new Contents()) {
    this.inode = inode;
    this.data = new CachedFile(contents);
  }

  /** The path on its disk, which is empty for the root. */
  get path(): string {
    if (this.place !== undefined) return `${this.place.directory.path}/${this.place.name}`;
    return this.inode.type === 'directory' ? '' : `/#${this.inode.ino}`;
  }
}

/** The inodes of one mount. */
export interface InodeTree {
  readonly root: DirectoryInode;
  readonly nodes: ReadonlyMap<Inode, FileNode>;
}

/**
 * Builds a tree of new inodes, as mounting does. It changes no node.
 *
 * @param namesOf - the entries of a directory
 */
export function buildTree(
  rootNode: FileNode,
  namesOf: (directory: FileNode) => ReadonlyMap<string, FileNode>,
): InodeTree {
  const root = withAttributes(new DirectoryInode(rootNode.inode.ino, 0), rootNode.inode);
  root.nlink = 2;
  const inodes = new Map<FileNode, Inode>([[rootNode, root]]);
  // The loop also visits what it adds.
  for (const [directory, parent] of inodes) {
    if (parent.type !== 'directory') continue;
    for (const [name, node] of namesOf(directory)) {
      const inode = inodes.get(node) ?? newInode(node);
      inodes.set(node, inode);
      parent.entries.set(name, inode);
      inode.nlink++;
      if (inode.type !== 'directory') continue;
      inode.parent = parent;
      inode.nlink++;
      parent.nlink++;
    }
  }
  return { root, nodes: new Map([...inodes].map(([node, inode]) => [inode, node])) };
}

/** Returns an inode with the type, the attributes and the size of a node. */
export function newInode({ inode: old, data }: FileNode, ino = old.ino): Inode {
  if (old.type === 'directory') return withAttributes(new DirectoryInode(ino, 0), old);
  if (old.type === 'symlink') return withAttributes(new SymlinkInode(ino, 0, old.target), old);
  const file = withAttributes(new FileInode(ino, 0), old);
  file.size = data.contents.size;
  // A simulated disk does not count holes.
  if (old.isSparse) file.mode &= ~SPARSE;
  return file;
}

function withAttributes<Kind extends Inode>(inode: Kind, from: Inode): Kind {
  inode.mode = from.mode;
  inode.uid = from.uid;
  inode.gid = from.gid;
  copyTime(inode.accessed, from.accessed);
  copyTime(inode.modified, from.modified);
  copyTime(inode.changed, from.changed);
  return inode;
}

function copyTime(to: Timestamp, { seconds, nanoseconds }: Timestamp): void {
  to.set(seconds, nanoseconds);
}
