import { DirectoryEntries } from './directory-entries.ts';
import type { Page } from './page.ts';

/** The type of a file system entry. */
export type InodeType = 'file' | 'directory' | 'symlink';

/** The bits of a mode that say what an inode is, which only {@link SPARSE} and sockets have. */
const TYPE_BITS = 0o170000;

/** In the mode of a file that may have holes: that it is a regular file, which others leave out. */
export const SPARSE = 0o100000;

/** The root directory's inode number. */
export const ROOT_INO = 1;

/** Inode numbers in an {@link InodeGroup}. */
export const GROUP_SIZE = 32;

/** A point in time: whole seconds since 1970-01-01 UTC and the nanoseconds into that second. */
export class Timestamp {
  seconds = 0;
  /** 0 to 999,999,999. */
  nanoseconds = 0;

  /** Sets the time from milliseconds since 1970. */
  setMilliseconds(milliseconds: number): void {
    this.seconds = Math.floor(milliseconds / 1000);
    // Such a number has room for microseconds, but not exactly.
    this.nanoseconds = Math.round((milliseconds - this.seconds * 1000) * 1000) * 1000;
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
  /** Undefined in a tree that is kept outside a store. */
  group: InodeGroup | undefined;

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
  /** Block 0 is stored in the inode's group, not with the other blocks. */
  packed = false;
  /** No extent has a block at or beyond this index. */
  extentEnd = 0;
  /** Pages that the journal has patches for and that have not been read since mounting. */
  unread: Map<number, Page> | undefined;
  /** Counts the blocks that commits have stored, which tells whether two reads saw the same state. */
  commits = 0;
  /** Fewest blocks the file had since the last cut, when a truncation has to be journaled. */
  truncatedTo = Infinity;
  /** The store's blocks from this index on are to be deleted by the next commit. */
  deleteFrom = Infinity;
  /** The range that was read from the store last. */
  lastRead: BlockRead | undefined;
  /** For an adaptive page cache: when each range of blocks last lost a page. */
  evictions: number[] | undefined;
  /** How often it was made shorter, which makes void what is being read. */
  truncations = 0;
  /** Of a file with holes: the blocks that take space. Undefined until somebody asks. */
  allocation: Allocation | undefined;

  /** Whether there may be blocks that were never written. */
  get isSparse(): boolean {
    return (this.mode & TYPE_BITS) === SPARSE;
  }

  /** Whether a page that is not in memory has to be read. Otherwise it is a hole. */
  isStored(index: number): boolean {
    return index < this.storedBlocks || (index === 0 && this.packed);
  }
}

/** A directory. */
export class DirectoryInode extends InodeBase {
  readonly type = 'directory';
  /**
   * The children by name, in order of creation. A child that has not been looked up yet is its inode
   * number. Empty until {@link isLoaded}.
   */
  readonly entries = new DirectoryEntries<Inode | number>();
  isLoaded = true;
  loading: Promise<void> | undefined;
  /** Some of its names are lost. */
  isDamaged = false;
  /** The directory that holds this one; itself for the root, and until it has been looked up. */
  parent: DirectoryInode = this;
  /** Names whose binding changed since the last cut. */
  readonly dirtyNames = new Set<string>();
  /** Bindings that are in the journal only: inode numbers by name. */
  journaledNames = new Map<string, number>();
  journaled = false;
  /** The number of names as the stored inode has it. */
  storedSize = 0;
  /** Whether the store may have records of its names, how many are deltas, and the names in all. */
  hasRecords = false;
  storedDeltas = 0;
  storedNames = 0;

  /** The number of names. It is known without loading them. */
  get size(): number {
    return this.isLoaded && !this.isDamaged ? this.entries.size : this.storedSize;
  }

  get isRoot(): boolean {
    return this.ino === ROOT_INO;
  }
}

/** A symbolic link. */
export class SymlinkInode extends InodeBase {
  readonly type = 'symlink';
  /** The path the link holds. Only decoding sets it later. */
  target: string;

  constructor(ino: number, mode: number, target: string) {
    super(ino, mode);
    this.target = target;
  }
}

/** A file, directory or symbolic link. */
export type Inode = FileInode | DirectoryInode | SymlinkInode;

/** Inodes with consecutive numbers. They are stored as one record, with the data of small files. */
export class InodeGroup {
  /** Its first inode number, divided by {@link GROUP_SIZE}. */
  readonly index: number;
  /** The inodes. Null is one that was removed, and undefined one that only the record may have. */
  readonly slots: (Inode | null | undefined)[] = new Array<undefined>(GROUP_SIZE).fill(undefined);
  /** The inodes of its record are in {@link slots}. */
  isLoaded: boolean;
  loading: Promise<void> | undefined;
  /** Its record failed the check when it was read last. */
  isDamaged = false;
  /** Whether the store may have its record, and the mark that it has inodes without links. */
  isStored = false;
  listsOrphans = false;
  /** A small file's data was removed since the record was written. */
  hasDeadData = false;
  /** Some of its changes are in the journal only. */
  journaled = false;

  constructor(index: number, isLoaded: boolean) {
    this.index = index;
    this.isLoaded = isLoaded;
  }

  /** Whether everything that its record is written from is in memory. */
  get isComplete(): boolean {
    return (
      this.isLoaded &&
      this.slots.every((inode) => inode?.type !== 'file' || !inode.packed || inode.pages.has(0))
    );
  }

  /** Whether it has no inodes in memory. */
  get isEmpty(): boolean {
    return !this.slots.some(Boolean);
  }
}
