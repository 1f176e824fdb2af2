import { JournalWriter, type Codec } from './format.ts';
import type { DirectoryInode, FileInode, Inode } from '../tree/inode.ts';
import type { Page } from '../tree/page.ts';
import type { StoreOperation } from '../store/store.ts';

/** Data that a commit puts into the journal at most; the rest goes to whole blocks at once. */
const INLINE_LIMIT = 256 << 10;

/** Checkpoints begin when the journal pins one page per this many bytes it may hold. */
const JOURNAL_BYTES_PER_PAGE = 4096;

/** What one checkpoint step moves at most: little, since an fsync that comes meanwhile waits for it. */
const CHECKPOINT_STEP_BYTES = 128 << 10;
const CHECKPOINT_STEP_RECORDS = 64;

/**
 * A journal this many times over its limit is checkpointed even while an fsync waits, and takes no
 * more data: it would pin pages faster than checkpoints free them.
 */
const CHECKPOINT_FORCE = 4;

/** A state of the journal, as mounting found it. */
export interface JournalState {
  /** The next sequence number to write. */
  readonly nextSequence: number;
  /** The oldest sequence number whose record has not been checkpointed away. */
  readonly tail: number;
  /** Sequence numbers of the mount records that are kept as fences. */
  readonly mounts: readonly number[];
}

/** What has changed since the last cut; a cut takes it and leaves the sets empty. */
export interface Changes {
  readonly pages: Set<Page>;
  readonly inodes: Set<Inode>;
  readonly directories: Set<DirectoryInode>;
  /** Files that have been cut off. */
  readonly files: Set<FileInode>;
}

/** A binding of a name that the journal knows and the `entries` table does not. */
interface JournaledName {
  readonly directory: DirectoryInode;
  readonly name: string;
  readonly sequence: number;
}

interface CutPage {
  readonly page: Page;
  readonly from: number;
  readonly to: number;
  /** The whole block was written, so that the journal is not needed for it. */
  readonly whole: boolean;
}

interface CutFile {
  readonly file: FileInode;
  readonly truncatedTo: number;
  readonly deleteFrom: number;
}

/** Everything that was dirty at one instant, on its way to the store. */
export class Cut {
  readonly pages: CutPage[] = [];
  /** Those written to the `blocks` table, with what a checkpoint step moves. */
  readonly blocks: Page[] = [];
  readonly inodes: Inode[] = [];
  readonly names: { directory: DirectoryInode; names: string[] }[] = [];
  readonly files: CutFile[] = [];
  /** What a checkpoint step moves along with it. */
  readonly movedPages: Page[] = [];
  readonly movedInodes: Inode[] = [];
  readonly movedNames: string[] = [];
  readonly operations: StoreOperation[] = [];
  firstSequence = 0;
  lastSequence = 0;
  tail = 0;
  journalBytes = 0;
  bytes = 0;
}

/**
 * The journal, and the cuts that bring what has changed into it and, in the steps of a checkpoint, on
 * to the tables.
 */
export class Journal {
  readonly #codec: Codec;
  readonly #writer: JournalWriter;
  readonly #limit: number;

  /** What is in the journal only, each with the sequence number it is there since, oldest first. */
  readonly #pages = new Map<Page, number>();
  readonly #inodes = new Map<Inode, number>();
  readonly #names = new Map<string, JournaledName>();
  /** The entry that says who has mounted the disk, until a commit has carried it. */
  #mount: { readonly seconds: number; readonly owner: string } | undefined;
  readonly #sizes: { sequence: number; bytes: number }[] = [];
  #bytes = 0;
  #nextSequence: number;
  #tail: number;
  readonly #mounts: readonly number[];

  /** @param limit - bytes that it holds when checkpoints begin */
  constructor(codec: Codec, state: JournalState, limit: number) {
    this.#codec = codec;
    this.#writer = new JournalWriter(codec);
    this.#limit = limit;
    this.#nextSequence = state.nextSequence;
    this.#tail = state.tail;
    this.#mounts = [...state.mounts];
  }

  /** Bytes that have not been checkpointed. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Registers a page that mounting has rebuilt from the journal. */
  pageReplayed(page: Page, sequence: number): void {
    page.journaled = true;
    this.#pages.set(page, sequence);
  }

  /** Registers an inode that mounting has found in the journal. */
  inodeReplayed(inode: Inode, sequence: number): void {
    this.#inodes.set(inode, sequence);
  }

  /** Registers a name that mounting has found in the journal. */
  nameReplayed(directory: DirectoryInode, name: string, sequence: number): void {
    this.#names.set(nameKey(directory, name), { directory, name, sequence });
  }

  /** Registers a journal record that mounting has found. */
  recordReplayed(sequence: number, bytes: number): void {
    this.#sizes.push({ sequence, bytes });
    this.#bytes += bytes;
  }

  /** Has the next cut say who has mounted the disk. */
  mount(seconds: number, owner: string): void {
    this.#mount = { seconds, owner };
  }

  /** Whether the journal holds more than that many times its limit, and something to move. */
  exceeds(times: number): boolean {
    const limit = times * this.#limit;
    const { size: pages } = this.#pages;
    if (pages + this.#inodes.size + this.#names.size === 0) return false;
    return this.#bytes > limit || pages * JOURNAL_BYTES_PER_PAGE > limit;
  }

  /**
   * Takes everything that has changed, synchronously, and turns it into the operations of one
   * transaction.
   *
   * @param nextIno - the next inode number
   * @param checkpoint - whether a step of a checkpoint rides on it
   * @param full - whether there was no space for the last commit
   */
  cut(changes: Changes, nextIno: number, checkpoint: boolean, full: boolean): Cut {
    const cut = new Cut();
    const journal = this.#writer;
    const blocks: StoreOperation[] = [];
    cut.firstSequence = this.#nextSequence;
    journal.begin(this.#nextSequence, nextIno);
    if (this.#mount !== undefined) journal.mount(this.#mount.seconds, this.#mount.owner);

    // Where there is no space, a commit has to be as small as it can be.
    const journalFull = !full && this.exceeds(CHECKPOINT_FORCE);
    if (checkpoint || journalFull) this.#chooseMoves(cut, changes.inodes.size);

    for (const inode of changes.inodes) {
      if (inode.freed) journal.removeInode(inode.ino);
      else journal.inode(inode);
      inode.dirty = false;
      inode.stored = true;
      cut.inodes.push(inode);
    }
    changes.inodes.clear();

    for (const directory of changes.directories) {
      const names = [...directory.dirtyNames];
      for (const name of names) {
        const inode = directory.entries.get(name);
        if (inode === undefined) journal.removeEntry(directory.ino, name);
        else journal.entry(directory.ino, name, inode.ino);
      }
      directory.dirtyNames.clear();
      cut.names.push({ directory, names });
    }
    changes.directories.clear();

    for (const file of changes.files) {
      const { truncatedTo, deleteFrom } = file;
      if (truncatedTo !== Infinity && !file.freed) journal.truncate(file.ino, truncatedTo);
      if (deleteFrom !== Infinity) {
        const range = { from: [file.ino, deleteFrom], to: [file.ino, Infinity] } as const;
        blocks.push({ kind: 'delete', table: 'blocks', range });
      }
      file.truncatedTo = Infinity;
      file.deleteFrom = Infinity;
      cut.files.push({ file, truncatedTo, deleteFrom });
    }
    changes.files.clear();

    this.#cutPages(cut, changes.pages, blocks, journalFull ? 0 : INLINE_LIMIT);
    for (const inode of cut.inodes) if (inode.type === 'file') inode.cutSize = inode.size;

    const records = journal.finish();
    cut.lastSequence = cut.firstSequence + records.length - 1;
    cut.operations.push(...blocks);
    this.#cutMoves(cut);
    // The first record is the fence: an owner that has mounted since has taken its number. It comes
    // last, as adds have to; the others are safe behind it.
    for (const { sequence, value } of records.toReversed()) {
      const kind = sequence === cut.firstSequence ? 'add' : 'put';
      cut.operations.push({ kind, table: 'journal', key: sequence, value });
      cut.journalBytes += value.length;
    }
    for (const operation of cut.operations) {
      if (operation.kind !== 'delete') cut.bytes += operation.value.length;
    }
    return cut;
  }

  /** @param inline - bytes of data that may go into the journal. */
  #cutPages(cut: Cut, dirty: Set<Page>, blocks: StoreOperation[], inline: number): void {
    const { blockSize } = this.#codec;
    let run: { ino: number; first: number; count: number } | undefined;
    const put = (page: Page): void => {
      const { inode, index } = page;
      const length = Math.min(blockSize, inode.size - index * blockSize);
      const value = this.#codec.encodeBlock(page, length);
      blocks.push({ kind: 'put', table: 'blocks', key: [inode.ino, index], value });
      cut.blocks.push(page);
    };
    const moved = new Set(cut.movedPages);
    for (const page of dirty) {
      const { dirtyFrom: from, dirtyTo: to } = page;
      const end = (page.index + 1) * blockSize;
      // What appending has filled will hardly change again, and need not wait for a checkpoint.
      const isFilled = page.inode.cutSize < end && page.inode.size >= end;
      const whole = moved.has(page) || isFilled || to - from > Math.min(blockSize / 2, inline);
      if (!whole) {
        inline -= to - from;
        this.#writer.bytes(page, from, to);
      } else if (!moved.has(page)) {
        put(page);
      }
      if (whole) {
        if (run?.ino === page.inode.ino && run.first + run.count === page.index) {
          run.count++;
        } else {
          if (run !== undefined) this.#writer.blocks(run.ino, run.first, run.count);
          run = { ino: page.inode.ino, first: page.index, count: 1 };
        }
      }
      page.dirtyTo = 0;
      page.pins++;
      cut.pages.push({ page, from, to, whole });
    }
    if (run !== undefined) this.#writer.blocks(run.ino, run.first, run.count);
    dirty.clear();
    for (const page of cut.movedPages) {
      page.pins++;
      if (!page.dropped) put(page);
    }
  }

  /**
   * Chooses what a checkpoint step moves from the journal to the tables: the oldest first, since only
   * that frees journal records. All of it is current, as the cut holds everything dirty.
   */
  #chooseMoves(cut: Cut, changedInodes: number): void {
    let room = CHECKPOINT_STEP_BYTES;
    for (const page of this.#pages.keys()) {
      if (room < this.#codec.blockSize) break;
      cut.movedPages.push(page);
      if (!page.dropped) room -= this.#codec.blockSize;
    }
    // At least what this commit adds, or the journal would outgrow its checkpoints.
    const most = Math.max(CHECKPOINT_STEP_RECORDS, 2 * changedInodes);
    let records = most;
    for (const inode of this.#inodes.keys()) {
      if (records-- === 0) break;
      cut.movedInodes.push(inode);
    }
    records = most;
    for (const key of this.#names.keys()) {
      if (records-- === 0) break;
      cut.movedNames.push(key);
    }
  }

  #cutMoves(cut: Cut): void {
    cut.tail = this.#tail;
    if (cut.movedPages.length + cut.movedInodes.length + cut.movedNames.length === 0) return;
    const operations = cut.operations;
    for (const inode of cut.movedInodes) {
      const { ino } = inode;
      if (inode.freed) {
        operations.push({ kind: 'delete', table: 'inodes', range: { from: ino, to: ino } });
      } else {
        const value = this.#codec.encodeInode(inode);
        operations.push({ kind: 'put', table: 'inodes', key: ino, value });
      }
    }
    for (const id of cut.movedNames) {
      const journaled = this.#names.get(id);
      if (journaled === undefined) continue;
      const { directory, name } = journaled;
      const key = [directory.ino, name] as const;
      const inode = directory.entries.get(name);
      if (inode === undefined) {
        operations.push({ kind: 'delete', table: 'entries', range: { from: key, to: key } });
      } else {
        const value = this.#codec.encodeEntry(directory.ino, name, inode.ino);
        operations.push({ kind: 'put', table: 'entries', key, value });
      }
    }
    // Counting this cut's own records as needed, the journal is needed from here on:
    cut.tail = Math.min(
      cut.firstSequence,
      valueAt(this.#pages, cut.movedPages.length) ?? Infinity,
      valueAt(this.#inodes, cut.movedInodes.length) ?? Infinity,
      valueAt(this.#names, cut.movedNames.length)?.sequence ?? Infinity,
    );
    let from = this.#tail;
    for (const fence of [...this.#mounts, cut.tail]) {
      if (fence < from || fence > cut.tail) continue;
      if (fence > from) {
        operations.push({ kind: 'delete', table: 'journal', range: { from, to: fence - 1 } });
      }
      from = fence + 1;
    }
  }

  /** Notes that the store has a cut. */
  stored(cut: Cut): void {
    this.#mount = undefined;
    this.#nextSequence = cut.lastSequence + 1;
    this.#tail = cut.tail;

    for (const page of cut.movedPages) {
      page.pins--;
      this.#pages.delete(page);
      page.journaled = false;
    }
    for (const inode of cut.movedInodes) this.#inodes.delete(inode);
    for (const key of cut.movedNames) this.#names.delete(key);

    for (const { page, whole } of cut.pages) {
      page.pins--;
      if (whole) {
        this.#pages.delete(page);
        page.journaled = false;
      } else if (!page.journaled) {
        page.journaled = true;
        this.#pages.set(page, cut.firstSequence);
      }
    }
    const movedInodes = new Set(cut.movedInodes);
    for (const inode of cut.inodes) {
      if (!movedInodes.has(inode) && !this.#inodes.has(inode)) {
        this.#inodes.set(inode, cut.firstSequence);
      }
    }
    const movedNames = new Set(cut.movedNames);
    for (const { directory, names } of cut.names) {
      for (const name of names) {
        const key = nameKey(directory, name);
        if (movedNames.has(key) || this.#names.has(key)) continue;
        this.#names.set(key, { directory, name, sequence: cut.firstSequence });
      }
    }

    this.#sizes.push({ sequence: cut.lastSequence, bytes: cut.journalBytes });
    this.#bytes += cut.journalBytes;
    while (this.#sizes[0] !== undefined && this.#sizes[0].sequence < this.#tail) {
      this.#bytes -= this.#sizes.shift()?.bytes ?? 0;
    }
  }
}

function nameKey(directory: DirectoryInode, name: string): string {
  return `${directory.ino}/${name}`;
}

/** The value of the map's n-th entry in insertion order. */
function valueAt<V>(map: ReadonlyMap<unknown, V>, n: number): V | undefined {
  let skip = n;
  for (const value of map.values()) if (skip-- === 0) return value;
  return undefined;
}
