import type { Invariants } from '../../invariant.ts';
import type { StoreOperation } from '../store/store.ts';
import type { InodeTable } from '../tree/inode-table.ts';
import { InodeGroup } from '../tree/inode.ts';
import { Page } from '../tree/page.ts';
import { checkCut } from './check-cut.ts';
import { Cut, type Changes, type Unit } from './cut.ts';
import { DataWriter } from './data-writer.ts';
import { PACK_LIMIT, type Codec } from './format.ts';
import { JournalWriter } from './journal-format.ts';
import { PageImages } from './page-images.ts';
import { sizeOfGroup, TreeWriter } from './tree-writer.ts';

/** Bytes that a commit puts into the journal at most; the rest goes to the tables at once. */
const INLINE_LIMIT = 256 << 10;

/** Checkpoints begin when the journal has one unit per this many bytes it may hold. */
const JOURNAL_BYTES_PER_UNIT = 4096;

/** What a record counts beside its bytes, since mounting pays for each record. */
const RECORD_COST = 256;

/** What one checkpoint step moves at most: little, since an fsync that comes meanwhile waits for it. */
export const CHECKPOINT_STEP_BYTES = 128 << 10;

/** What a unit counts in a checkpoint step at least. */
const MIN_UNIT_BYTES = 2048;

/**
 * A journal this many times over its limit is checkpointed even while an fsync waits, and takes no
 * more data: it would pin pages faster than checkpoints free them.
 */
const CHECKPOINT_FORCE = 4;

/** A state of the journal, as mounting found it. */
export interface JournalState {
  /** The next sequence number to write. */
  readonly nextSequence: number;
  /** Sequence numbers of the mount records that are kept as fences. */
  readonly mounts: readonly number[];
  /** The records, oldest first. */
  readonly records: readonly { sequence: number; bytes: number }[];
  /** The units with changes that the tables lack, each with the first record that has one. */
  readonly units: readonly (readonly [Unit, number])[];
  /** For a disk of an earlier version: what the commit that writes all units begins with. */
  readonly migration?: readonly StoreOperation[] | undefined;
}

/**
 * The journal, and the cuts that bring what has changed into it and, in the steps of a checkpoint, on
 * to the tables.
 */
export class Journal {
  readonly images: PageImages;
  readonly #codec: Codec;
  readonly #inodes: InodeTable;
  readonly #writer: JournalWriter;
  readonly #data: DataWriter;
  readonly #tree: TreeWriter;
  readonly #limit: number;
  readonly #invariants: Invariants;

  /** What is in the journal only, each with the sequence number it is there since, oldest first. */
  readonly #units: Map<Unit, number>;
  /** The entry that says who has mounted the disk, until a commit has carried it. */
  #mount: { readonly seconds: number; readonly owner: string } | undefined;
  #migration: readonly StoreOperation[] | undefined;
  readonly #sizes: { sequence: number; bytes: number }[];
  #bytes: number;
  #nextSequence: number;
  /** The oldest sequence number whose record has not been checkpointed away. */
  #tail: number;
  readonly #mounts: readonly number[];

  /** @param limit - bytes that it holds when checkpoints begin */
  constructor(
    codec: Codec,
    inodes: InodeTable,
    state: JournalState,
    limit: number,
    invariants: Invariants,
  ) {
    this.#invariants = invariants;
    this.images = new PageImages(codec.blockSize);
    this.#codec = codec;
    this.#inodes = inodes;
    this.#writer = new JournalWriter(codec);
    this.#data = new DataWriter(codec, this.#writer, this.images);
    this.#tree = new TreeWriter(codec, this.#writer, inodes);
    this.#limit = limit;
    this.#units = new Map(state.units.toSorted(([, a], [, b]) => a - b));
    this.#migration = state.migration;
    this.#sizes = [...state.records];
    this.#bytes = state.records.reduce((sum, { bytes }) => sum + bytes, 0);
    this.#nextSequence = state.nextSequence;
    this.#tail = state.records[0]?.sequence ?? state.nextSequence;
    this.#mounts = state.mounts;
  }

  /** Bytes that have not been checkpointed. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Whether it has changes that the tables lack. */
  get hasUnits(): boolean {
    return this.#units.size !== 0;
  }

  /** Has the next cut say who has mounted the disk. */
  mount(seconds: number, owner: string): void {
    this.#mount = { seconds, owner };
  }

  /** Whether the journal holds more than that many times its limit, and a checkpoint can shorten it. */
  exceeds(times: number): boolean {
    const limit = times * this.#limit;
    const units = this.#units.size;
    const records = this.#sizes.length;
    if (units === 0 && records <= 1) return false;
    return this.#bytes + records * RECORD_COST > limit || units * JOURNAL_BYTES_PER_UNIT > limit;
  }

  /** The units of the next checkpoint step that have to be read from the store before it. */
  unreadUnits(): Unit[] {
    return this.#nextStep().filter((unit) => !isInMemory(unit));
  }

  /**
   * Whether these changes can be cut while another cut is in flight. That holds for writes to large
   * files. Where anything else goes depends on what the store has by then.
   */
  canOverlap({ inodes, directories, files }: Changes): boolean {
    if (directories.size + files.size !== 0 || this.#mount !== undefined) return false;
    for (const inode of inodes) {
      if (inode.type !== 'file' || inode.freed || inode.packed || inode.size <= PACK_LIMIT)
        return false;
    }
    return !this.exceeds(CHECKPOINT_FORCE);
  }

  /**
   * Takes everything that has changed, synchronously, and turns it into the operations of one
   * transaction. What a checkpoint step moves is current, as the cut holds everything dirty.
   *
   * @param checkpoint - whether a step of a checkpoint rides on it
   * @param full - whether there was no space for the last commit
   * @param behind - a cut that is still in flight, if {@link canOverlap} allows that
   */
  cut(changes: Changes, checkpoint: boolean, full: boolean, behind?: Cut): Cut {
    // Where there is no space, a commit has to be as small as it can be.
    const journalFull = !full && this.exceeds(CHECKPOINT_FORCE);
    const isStep = checkpoint || journalFull || this.#migration !== undefined;
    const moved = isStep ? this.#nextStep().filter(isInMemory) : [];
    const sequence = behind === undefined ? this.#nextSequence : behind.lastSequence + 1;
    const cut = new Cut(sequence, journalFull ? 0 : INLINE_LIMIT, moved, behind);
    cut.operations.push(...(this.#migration ?? []));

    this.#writer.begin(sequence, this.#inodes.nextIno);
    if (this.#mount !== undefined) this.#writer.mount(this.#mount.seconds, this.#mount.owner);
    this.#data.write(cut, changes);
    this.#tree.write(cut, changes, full);
    const records = this.#writer.finish();
    cut.lastSequence = cut.firstSequence + records.length - 1;
    cut.tail = behind?.tail ?? this.#tail;
    if (isStep) this.#trim(cut);

    // The first record is the fence: an owner that has mounted since has taken its number. It comes
    // last, as adds have to; the others are safe behind it.
    for (const { sequence: key, value } of records.toReversed()) {
      cut.operations.push({ kind: key === sequence ? 'add' : 'put', table: 'journal', key, value });
      cut.journalBytes += value.length;
    }
    for (const operation of cut.operations) {
      if (operation.kind !== 'delete') cut.bytes += operation.value.length;
    }
    this.#checkPosition(cut, behind);
    checkCut(this.#invariants, cut, changes, this.#codec.blockSize);
    return cut;
  }

  /** Whether the store may complete this cut next. */
  isNext({ firstSequence }: Cut): boolean {
    return firstSequence === (this.#sizes.at(-1)?.sequence ?? 0) + 1;
  }

  /** Notes that the store has a cut. */
  stored(cut: Cut): void {
    this.#mount = undefined;
    this.#migration = undefined;
    this.#nextSequence = cut.lastSequence + 1;
    this.#tail = cut.tail;
    for (const unit of cut.journaled) {
      if (!unit.journaled) this.#units.set(unit, cut.firstSequence);
      unit.journaled = true;
    }
    // Second: an extent also has the pages whose changes the same commit has journaled.
    for (const unit of cut.written) {
      if (unit.journaled) this.#units.delete(unit);
      unit.journaled = false;
    }
    for (const callback of cut.onstored) callback();

    this.#sizes.push({ sequence: cut.lastSequence, bytes: cut.journalBytes });
    this.#bytes += cut.journalBytes;
    const needed = this.#sizes.findIndex(({ sequence }) => sequence >= this.#tail);
    for (const { bytes } of this.#sizes.splice(0, needed)) this.#bytes -= bytes;
  }

  /** Replay stops at a gap, and finds a unit's changes only in the records from its first one on. */
  #checkPosition(cut: Cut, behind: Cut | undefined): void {
    const invariants = this.#invariants;
    invariants.assert(
      behind === undefined ? this.isNext(cut) : cut.firstSequence === behind.lastSequence + 1,
      'a commit continues the sequence numbers of the journal',
    );
    for (const operation of cut.operations) {
      if (operation.kind !== 'delete' || operation.table !== 'journal') continue;
      const [from, to] = [Number(operation.range.from), Number(operation.range.to)];
      let isUnneeded = behind === undefined && to < cut.firstSequence;
      this.#units.forEach((sequence, unit) => {
        if (sequence <= to && !cut.written.has(unit)) isUnneeded = false;
      });
      invariants.assert(isUnneeded, 'a checkpoint deletes only records that the tables have');
      invariants.assert(
        !this.#mounts.some((fence) => from <= fence && fence <= to),
        'a checkpoint keeps the mount records',
      );
    }
  }

  /** What a checkpoint step moves to the tables: the oldest, since only that frees journal records. */
  #nextStep(): Unit[] {
    if (this.#migration !== undefined) {
      return [...this.#units.keys()].filter((unit) => !(unit instanceof Page));
    }
    const step: Unit[] = [];
    let room = CHECKPOINT_STEP_BYTES;
    for (const unit of this.#units.keys()) {
      if (room <= 0) break;
      step.push(unit);
      if (unit instanceof Page) room -= unit.dropped ? 0 : this.#codec.blockSize;
      else room -= Math.max(MIN_UNIT_BYTES, unit instanceof InodeGroup ? sizeOfGroup(unit) : 0);
    }
    return step;
  }

  /** Deletes the records before the oldest one that is needed after the cut, except for fences. */
  #trim(cut: Cut): void {
    cut.tail = cut.firstSequence;
    for (const [unit, sequence] of this.#units) {
      if (cut.written.has(unit)) continue;
      cut.tail = sequence;
      break;
    }
    let from = this.#tail;
    for (const fence of [...this.#mounts, cut.tail]) {
      if (fence < from || fence > cut.tail) continue;
      if (fence > from) {
        cut.operations.push({ kind: 'delete', table: 'journal', range: { from, to: fence - 1 } });
      }
      from = fence + 1;
    }
  }
}

/** Whether a unit can be written to the tables without reading anything. */
function isInMemory(unit: Unit): boolean {
  if (unit instanceof Page) return unit.dropped || unit.patches === undefined;
  return !(unit instanceof InodeGroup) || unit.isComplete;
}
