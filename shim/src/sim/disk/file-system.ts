import type { PageRange } from './contents.ts';
import { DiskImage, durableCopy } from './image.ts';
import type { Journal } from './journal.ts';
import { Names } from './names.ts';
import { buildTree, type FileNode, type InodeTree } from './node.ts';
import { Order } from './order.ts';

/** What Linux keeps of a disk while programs come and go: the device and the page cache. */
export class FileSystem {
  readonly root: FileNode;
  readonly order = new Order();
  readonly names = new Names();
  /** The files that may differ from the device, apart from those that are deleted and closed. */
  readonly changed = new Set<FileNode>();
  /** Present under ext4's rules. */
  journal: Journal | undefined;
  nextIno: number;
  readonly #prefix: string;

  /** @param path - where it is mounted */
  constructor(path: string, image: DiskImage) {
    this.#prefix = path === '/' ? '' : path;
    this.root = image.copy();
    this.nextIno = image.nextIno;
  }

  /** The path by which a program knows a node, or an entry of it. */
  pathOf(node: FileNode, name?: string): string {
    return `${this.#prefix}${node.path}${name === undefined ? '' : `/${name}`}` || '/';
  }

  /** Builds new inodes for what a program would see now. */
  currentTree(): InodeTree {
    return buildTree(this.root, this.names.current());
  }

  /** What a program would see now, as the first contents of another disk. */
  currentImage(): DiskImage {
    return new DiskImage(durableCopy(this.root, this.names.current()), this.nextIno);
  }

  /** Like {@link currentTree}, and makes them the inodes of the nodes. */
  mount(): InodeTree {
    const tree = this.currentTree();
    const namesOf = this.names.current();
    for (const [inode, directory] of tree.nodes) {
      directory.inode = inode;
      for (const [name, child] of namesOf(directory)) child.place = { directory, name };
    }
    return tree;
  }

  /** What a power loss can undo, in words. */
  unsynced(): string[] {
    const committed = this.journal?.committed ?? 0;
    const files = [...this.changed].flatMap((file) => {
      const count = file.data.unsyncedSince(this.journal?.marksOf(file, committed).written ?? 0);
      return count === 0 ? [] : `change ${this.pathOf(file)} (${count} times)`;
    });
    return [...this.names.unsyncedSince(committed), ...files];
  }

  /** Begins `sync`, and returns the function that completes it. */
  beginSync(): () => void {
    const [mark, files] = [this.order.mark, [...this.changed]];
    return () => {
      this.journal?.commit(mark);
      this.names.writeBack(mark);
      for (const file of files) this.writeBack(file, mark);
    };
  }

  /** Makes a file's changes before a mark durable. */
  writeBack(file: FileNode, mark: number, range?: PageRange): void {
    file.data.writeBack(mark, range);
    if (file.data.isClean) this.changed.delete(file);
  }
}
