import type { Random } from '../random.ts';
import type { PageRange } from './contents.ts';
import { DiskImage, durableCopy } from './image.ts';
import { Names } from './names.ts';
import { buildTree, type FileNode, type InodeTree } from './node.ts';

/** What Linux keeps of a disk while programs come and go: the device and the page cache. */
export class FileSystem {
  readonly root: FileNode;
  readonly names = new Names();
  /** The files that may differ from the device, apart from those that are deleted and closed. */
  readonly changed = new Set<FileNode>();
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
    const files = [...this.changed].filter(({ data }) => data.unsynced !== 0);
    return [
      ...this.names.unsynced,
      ...files.map((file) => `change ${this.pathOf(file)} (${file.data.unsynced} times)`),
    ];
  }

  /** Begins `sync`, and returns the function that completes it. */
  beginSync(): () => void {
    const { mark } = this.names;
    const files = [...this.changed].map((file) => ({ file, mark: file.data.mark }));
    return () => {
      this.names.writeBack(mark);
      for (const each of files) this.writeBack(each.file, each.mark);
    };
  }

  /** Makes a file's changes before a mark durable. */
  writeBack(file: FileNode, mark: number, range?: PageRange): void {
    file.data.writeBack(mark, range);
    if (file.data.isClean) this.changed.delete(file);
  }

  /** Empties the page cache, of which any part may have been written. Returns the losses in words. */
  losePower(random: Random): string[] {
    const losses = this.names.losePower(random).map((text) => `undoes ${text}`);
    this.changed.clear();
    // A deleted file may be back.
    for (const node of this.mount().nodes.values()) {
      const loss = node.data.isClean ? undefined : node.data.losePower(random);
      if (loss !== undefined) losses.push(`${this.pathOf(node)} ${loss}`);
    }
    return losses;
  }
}
