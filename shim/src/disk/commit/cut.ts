import type { StoreOperation } from '../store/store.ts';
import type { DirectoryInode, FileInode, Inode, InodeGroup } from '../tree/inode.ts';
import type { Page } from '../tree/page.ts';

/** What has changed since the last cut; a cut takes it and leaves the sets empty. */
export interface Changes {
  readonly pages: Set<Page>;
  readonly inodes: Set<Inode>;
  readonly directories: Set<DirectoryInode>;
  /** Files that have been cut off. */
  readonly files: Set<FileInode>;
}

/** What is written to the tables as a whole: a block, a group of inodes, or a directory's names. */
export type Unit = Page | InodeGroup | DirectoryInode;

/** Everything that was dirty at one instant, on its way to the store. */
export class Cut {
  /** The sequence numbers of its first and last journal record. */
  readonly firstSequence: number;
  lastSequence = 0;
  /** The oldest journal record that is needed after it. */
  tail = 0;
  /** Bytes that may still go into the journal. Beyond that, units are written to the tables. */
  room: number;
  readonly operations: StoreOperation[] = [];

  /** The units that it writes to the tables, which need the journal no longer. */
  readonly written: Set<Unit>;
  /** The units whose changes it writes to the journal. */
  readonly journaled: Unit[] = [];
  /** The pages that it writes to the `blocks` table. */
  readonly blocks: Page[] = [];
  /** The small files whose data has changed. */
  readonly packed = new Set<FileInode>();
  /** The number of dirty pages that have the same bytes as before. */
  unchangedPages = 0;
  /** What to do when the store has it. */
  readonly onstored: (() => void)[] = [];

  /** What was dirty, and is dirty again if the commit fails. The pages are pinned until then. */
  readonly pages: { page: Page; from: number; to: number }[] = [];
  readonly inodes: Inode[] = [];
  readonly names: { directory: DirectoryInode; names: string[] }[] = [];
  readonly files: { file: FileInode; truncatedTo: number; deleteFrom: number }[] = [];

  /** Bytes of its journal records, and of all its values. */
  journalBytes = 0;
  bytes = 0;

  /** What the commit that is still in flight before it writes to the tables, if there is one. */
  readonly inFlight: ReadonlySet<Unit> | undefined;

  /**
   * @param moved - what a checkpoint step moves from the journal to the tables with it
   * @param behind - the cut in flight before it
   */
  constructor(firstSequence: number, room: number, moved: Iterable<Unit>, behind: Cut | undefined) {
    this.inFlight = behind?.written;
    this.firstSequence = firstSequence;
    this.room = room;
    this.written = new Set(moved);
  }
}
