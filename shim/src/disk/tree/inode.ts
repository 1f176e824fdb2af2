import type { Page } from './page.ts';

/** The type of a file system entry. */
export type InodeType = 'file' | 'directory' | 'symlink';

/** The bits of a mode that say what an inode is, which only {@link SPARSE} and sockets have. */
const TYPE_BITS = 0o170000;

/** In the mode of a file that may have holes: that it is a regular file, which others leave out. */
export const SPARSE = 0o100000;

/** A point in time: whole seconds since 1970-01-01 UTC and the nanoseconds into that second. */
export class Timestamp {
  seconds = 0;
  /** 0 to 999,999,999. */
  nanoseconds = 0;

  /** Sets the time from milliseconds since 1970. */
  setMilliseconds(milliseconds: number): void {
    this.seconds = Math.floor(milliseconds / 1000);
    this.nanoseconds = Math.floor((milliseconds - this.seconds * 1000) * 1e6);
  }

  set(seconds: number, nanoseconds: number): void {
    this.seconds = seconds;
    this.nanoseconds = nanoseconds;
  }

  /** Negative, zero or positive as this time is before, equal to or after `other`. */
  compare(other: Timestamp): number {
    return this.seconds - other.seconds || this.nanoseconds - other.nanoseconds;
  }
}

/** What files, directories and symbolic links have in common. */
abstract class InodeBase {
  /** Unique on its disk, never reused. */
  readonly ino: number;
  /**
   * Permission bits. Kept, not enforced: everything on a disk belongs to its program. What a program
   * has made a socket has its type too, and a file with holes {@link SPARSE}.
   */
  mode: number;
  uid = 0;
  gid = 0;
  /** Links from directories (for a directory also its own `.` and its subdirectories' `..`). */
  nlink = 0;
  readonly accessed = new Timestamp();
  readonly modified = new Timestamp();
  readonly changed = new Timestamp();

  /** Open handles: an inode without links lives until the last is released. */
  handles = 0;
  /** Changed since the last cut. */
  dirty = false;
  /** A commit has carried this inode, so the store may hold records of it. */
  stored = false;
  /** Neither links nor handles are left. */
  freed = false;

  constructor(ino: number, mode: number) {
    this.ino = ino;
    this.mode = mode;
  }
}

/** Blocks from `first` to before `end` that were or are being read from the store. */
export interface BlockRead {
  readonly first: number;
  readonly end: number;
  readonly done: Promise<void>;
}

/** Blocks of a file that are stored or will be, by index. */
export interface Allocation {
  readonly blocks: Set<number>;
  /** Those in the store are among them. */
  isComplete: boolean;
}

/** A regular file. */
export class FileInode extends InodeBase {
  readonly type = 'file';
  /** Made without a name, so that it can be given one although it has none left. */
  unnamed = false;
  /** Size in bytes. */
  size = 0;
  /** Size in bytes as of the last cut. */
  cutSize = 0;
  /** The cached pages by block index. Bytes of a page at and beyond the file's size are zero. */
  readonly pages = new Map<number, Page>();
  /** The page touched last: most calls stay on it. */
  lastPage: Page | undefined;
  /** No block of the store counts at or beyond this index, so a page missing there is a hole. */
  storedBlocks = 0;
  /** Fewest blocks the file had since the last cut, when a truncation has to be journaled. */
  truncatedTo = Infinity;
  /** The store's blocks from this index on are to be deleted by the next commit. */
  deleteFrom = Infinity;
  /** The range that was read from the store last. */
  lastRead: BlockRead | undefined;
  /** How often it was made shorter, which makes void what is being read. */
  truncations = 0;
  /** Of a file with holes: the blocks that take space. Undefined until somebody asks. */
  allocation: Allocation | undefined;

  /** Whether there may be blocks that were never written. */
  get isSparse(): boolean {
    return (this.mode & TYPE_BITS) === SPARSE;
  }
}

/** A directory. */
export class DirectoryInode extends InodeBase {
  readonly type = 'directory';
  /** The children by name, in order of creation. */
  readonly entries = new Map<string, Inode>();
  /** The directory that holds this one; the root's is itself. */
  parent: DirectoryInode = this;
  /** Names whose binding changed since the last cut. */
  readonly dirtyNames = new Set<string>();
}

/** A symbolic link. */
export class SymlinkInode extends InodeBase {
  readonly type = 'symlink';
  /** The path the link holds. */
  readonly target: string;

  constructor(ino: number, mode: number, target: string) {
    super(ino, mode);
    this.target = target;
  }
}

/** A file, directory or symbolic link. */
export type Inode = FileInode | DirectoryInode | SymlinkInode;
