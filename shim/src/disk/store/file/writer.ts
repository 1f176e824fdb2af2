import { closeSync, fdatasyncSync, fstatSync, ftruncateSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Host } from '../../../host/host.ts';
import { randomUint32 } from '../../../host/random.ts';
import { Invariants } from '../../../invariant.ts';
import { CommitError, shareToLeave, type Durability, type StoreOperation } from '../store.ts';
import {
  corrupt,
  decodeFrame,
  encodeCommit,
  encodeIndex,
  encodeReceipt,
  encodeSlot,
  FRAME_PREFIX_SIZE,
  HEADER_SIZE,
  indexedSize,
  positionAfter,
  receiptOffset,
  slotOffset,
  type Position,
  type Slot,
} from './format.ts';
import { grow } from './growth.ts';
import { fits, freeBytesAt, isNoSpace, readAt, reopenWriteThrough, writeAt } from './io.ts';
import { FileReader } from './reader.ts';
import { areDisjoint, planRelocation } from './relocate.ts';

/**
 * The most bytes that are kept for the commits that free space on a full device. Such a commit also
 * has all dirty data. Room for that slows large writes, so it is kept only while space is low.
 */
const REMOVAL_RESERVE_BYTES = 256 << 10;
const LARGE_REMOVAL_RESERVE_BYTES = 5 << 20;
const LOW_SPACE_BYTES = 256 << 20;

/** Opening verifies the values behind the slot's synced end. A sync moves that end after this many. */
const UNMARKED_BYTES = 4 << 20;

/** A relaxed commit syncs after this many of those bytes. */
const UNSYNCED_BYTES = 32 << 20;

/** Changes that are replayed in a few milliseconds, and so need no new index frame. */
const QUICK_REPLAY_CHANGES = 2048;

/**
 * A disk's file as its owner has it. Commits are appended as frames. Behind the last one, the file
 * keeps a reserve that is enough to delete data and to compact it when the device is full.
 */
export class FileWriter extends FileReader {
  readonly invariants: Invariants;
  readonly #host: Host;
  /** For assertions: the end of the last frame, as counted from the bytes that were written. */
  #end = 0;
  /** The size of the file. */
  #size: number;
  /** The newest index frame, which the slot names after the next sync. */
  #index: Position;
  /** Whether everything but the receipt is durable. */
  #isSynced = false;
  /** Syncs a frame without the last receipt, whose page would make each sync a quarter slower. */
  readonly #writeThrough: number | undefined;
  /** Some file systems report no links for any file. */
  readonly #hadLinks: boolean;
  readonly #directory: string;
  #isSpaceLow: boolean;

  /** Takes over the descriptor of the file at `path`, unless it throws, and fences off earlier owners. */
  constructor(host: Host, fd: number, path: string, owner: string) {
    super(fd);
    this.#host = host;
    this.invariants = new Invariants(host);
    this.#directory = dirname(path);
    this.#isSpaceLow = freeBytesAt(this.#directory) < LOW_SPACE_BYTES;
    const index = (this.#index = this.start);
    const opened = { size: fstatSync(fd).size, index };
    const claim = (): void =>
      this.#writeSlot({ owner, opened, index, syncedEnd: this.tail.offset });
    this.#sync();
    if (this.isShortCopy) {
      // Before its size changes, neither slot may name the commits that the copy lacks.
      claim();
      this.#sync();
      claim();
      this.#sync();
    } else {
      // A copy-on-write file system needs space even for this. The disk can still be deleted.
      fits(claim);
    }
    // An earlier owner that has lost its lock may have committed until it saw that slot.
    this.replay();
    this.#end = this.tail.offset;
    this.#isSynced = false;
    const { size, nlink } = fstatSync(fd);
    this.#size = size;
    this.#hadLinks = nlink !== 0;
    this.#tryReserve(1);
    this.#writeThrough = reopenWriteThrough(fd, path);
  }

  override close(): void {
    super.close();
    if (this.#writeThrough !== undefined) closeSync(this.#writeThrough);
  }

  /** Bytes that compaction would free. */
  get deadBytes(): number {
    return this.tail.offset - HEADER_SIZE - this.index.liveBytes;
  }

  /** Whether `path` is still a name of this file. */
  isAt(path: string): boolean {
    const named = statSync(path, { bigint: true, throwIfNoEntry: false });
    return named?.ino === fstatSync(this.fd, { bigint: true }).ino;
  }

  /** @throws CommitError `conflict` if another owner has opened the file, or it was overwritten. */
  checkOwned(): void {
    const slot = this.presentSlot();
    const { generation, index } = this.slot;
    // A backup that was made while this owner ran has the same slot, but lacks the last frame.
    const last = readAt(this.fd, this.lastFrameOffset, FRAME_PREFIX_SIZE);
    const hasLast =
      last.length === FRAME_PREFIX_SIZE && positionAfter(last, 0).seed === this.tail.seed;
    if (hasLast && slot?.generation === generation && slot.index.seed === index.seed) return;
    throw new CommitError('conflict', 'another process has written to its file');
  }

  /**
   * Appends a transaction, or nothing. Only after {@link isNoSpace} may another commit follow.
   *
   * @throws CommitError, and the errors of node:fs
   */
  commit(operations: readonly StoreOperation[], durability: Durability, useReserve: boolean): void {
    this.invariants.throwIfBroken();
    const last = operations.at(-1);
    if (last?.kind === 'add' && this.index.get(last.table, last.key) !== undefined) {
      throw new CommitError('conflict', `the key ${String(last.key)} of "${last.table}" is taken`);
    }
    this.checkOwned();
    if (this.replayed > 2 * this.index.count + QUICK_REPLAY_CHANGES) this.#tryIndex();
    const puts = operations.filter((operation) => operation.kind !== 'delete');
    const head = encodeCommit(this.#host, operations, this.tail.seed);
    const frame = decodeFrame(head, this.tail);
    if (frame === undefined) throw corrupt();
    const indexGrowth = puts.reduce((sum, { key }) => sum + indexedSize(key), 0);
    const reserve = this.#reserve(shareToLeave(operations, useReserve)) + 2 * indexGrowth;
    const syncs =
      durability === 'strict' || frame.end.offset - this.slot.syncedEnd > UNSYNCED_BYTES;
    const pieces = [head, ...puts.map(({ value }) => value)];
    this.invariants.assert(
      frame.changes.length === operations.length &&
        frame.end.offset === endOf(this.tail.offset, pieces),
      'a frame describes its whole commit',
    );
    this.#append(pieces, reserve, syncs);
    this.invariants.assert(durability === 'relaxed' || this.#isSynced, 'a strict commit is synced');
    this.apply(frame);
    this.checkOwned();
    if (!syncs) return;
    if (this.#hadLinks && fstatSync(this.fd).nlink === 0) {
      throw new CommitError('failed', 'its file was deleted or replaced');
    }
    const isFar = this.tail.offset - this.slot.syncedEnd > UNMARKED_BYTES;
    if (isFar || this.#index !== this.slot.index) this.#tryMark();
    else this.#tryReceipt();
  }

  /**
   * Compacts the file without using more space. This disturbs readers, so it is a last resort.
   *
   * @returns whether any space was freed
   */
  compactInPlace(): boolean {
    if (this.deadBytes <= this.index.frameBytes) return false;
    if (!areDisjoint(this.index.all(), this.tail.offset)) throw corrupt();
    const { rounds, end } = planRelocation(this.index.all());
    const [reserve, { frameBytes }] = [this.tail.offset, this.index];
    if (end + frameBytes >= reserve) return false;
    this.checkOwned();
    if (!this.#tryReserve(0)) return false;
    // Each index makes the bytes that the next step overwrites unnecessary for recovery. They
    // alternate between the two halves of the reserve.
    this.#switchToIndex(reserve);
    for (const [round, moves] of rounds.entries()) {
      this.invariants.assert(
        areDisjoint([...this.index.all(), ...moves.map(({ to }) => to)], this.#index.offset),
        'compaction moves values only into unused space',
      );
      for (const { from, to } of moves) {
        writeAt(this.fd, to.offset, [this.borrowAt(from.offset, from.length)]);
        this.index.apply(to);
      }
      this.#switchToIndex(reserve + (round % 2 === 0 ? frameBytes : 0));
    }
    this.#switchToIndex(end);
    this.#trim();
    // This also replaces the other slot, whose index is gone.
    this.#tryMark({ opened: { size: this.#size, index: this.#index } });
    return true;
  }

  /** Makes everything durable, and leaves the file quick to open. */
  seal(): void {
    this.checkOwned();
    if (this.replayed > this.index.count + QUICK_REPLAY_CHANGES) this.#tryIndex();
    if (!this.#isSynced) this.#sync();
    this.#tryMark({ opened: undefined });
    this.#trim();
  }

  /** The bytes to keep behind the tail: two index frames for compaction, and room for removals. */
  #reserve(removalShare: number): number {
    const { frameBytes, liveBytes } = this.index;
    const small = Math.min(liveBytes, REMOVAL_RESERVE_BYTES);
    const large = this.#isSpaceLow
      ? Math.min(Math.floor(liveBytes / 2), LARGE_REMOVAL_RESERVE_BYTES)
      : 0;
    return 2 * frameBytes + Math.floor(removalShare * Math.max(small, large));
  }

  #tryReserve(removalShare: number): boolean {
    const [size, needed] = [this.#size, this.tail.offset + this.#reserve(removalShare)];
    if (needed <= size || fits(() => this.#grow(size, needed))) return true;
    this.#resize(size);
    return false;
  }

  #append(pieces: readonly Uint8Array[], reserve: number, syncs: boolean): void {
    const { offset } = this.tail;
    this.invariants.assert(offset === this.#end, 'a frame is written directly behind the last one');
    const end = endOf(offset, pieces);
    const [size, wasSynced] = [this.#size, this.#isSynced];
    const grows = end + reserve > size;
    const writeThrough = syncs && wasSynced && !grows ? this.#writeThrough : undefined;
    try {
      if (grows) this.#grow(Math.max(end, size), end + reserve);
      if (writeThrough === undefined) writeAt(this.fd, offset, pieces);
      this.#isSynced = false;
    } catch (error) {
      // A frame is written from its start, so a partial one fails its check.
      this.#resize(size);
      throw error;
    }
    try {
      if (writeThrough !== undefined) writeAt(writeThrough, offset, pieces);
      else if (syncs) fdatasyncSync(this.fd);
      this.#isSynced = syncs;
      this.#end = end;
    } catch (cause) {
      // A lack of space for erasing the frame must not hide that the sync has failed.
      fits(() => writeAt(this.fd, offset, [new Uint8Array(FRAME_PREFIX_SIZE)]));
      // The system may have dropped all unsynced bytes. Only those of this frame can be written again.
      if (wasSynced && isNoSpace(cause)) {
        this.#resize(size);
        this.#isSynced = true;
        throw cause;
      }
      throw new CommitError('failed', `its file cannot be synced (${String(cause)})`, { cause });
    }
  }

  #grow(from: number, to: number): void {
    this.invariants.assert(
      from >= this.#end && to >= this.#size,
      'growing the file erases no frame',
    );
    this.#isSpaceLow = freeBytesAt(this.#directory) < LOW_SPACE_BYTES;
    // Rounding up must not take the space of a frame that is yet to be written.
    this.#size = grow(this.fd, this.#isSpaceLow ? this.#size : from, to);
    this.#isSynced = false;
  }

  #trim(): void {
    const size = this.tail.offset + this.#reserve(1);
    if (size < this.#size) this.#resize(size);
  }

  #resize(size: number): void {
    this.invariants.assert(size >= this.#end, 'truncating the file cuts off no frame');
    ftruncateSync(this.fd, size);
    this.#size = size;
  }

  /** Appends an index frame if there is space. Without it, opening only takes longer. */
  #tryIndex(): void {
    fits(() => this.#writeIndex(this.tail, this.#reserve(1)));
  }

  #writeIndex(at: Position, reserve: number): void {
    const frame = encodeIndex(this.#host, this.index.all(), at.seed);
    if (at !== this.tail) {
      const span = { offset: at.offset, length: frame.length };
      this.invariants.assert(
        (at.offset >= this.#end || at.offset + frame.length <= this.#index.offset) &&
          areDisjoint([...this.index.all(), span], Infinity),
        'a new index overwrites neither a value nor the last index',
      );
      this.#end = at.offset;
    }
    this.tail = at;
    this.#append([frame], reserve, false);
    this.#index = at;
    this.lastFrameOffset = at.offset;
    this.tail = positionAfter(frame, at.offset);
    this.replayed = this.index.count;
  }

  /** Starts a new chain of frames. Recovery finds it only once it is durable, with its values. */
  #switchToIndex(offset: number): void {
    const at = { offset, seed: randomUint32(this.#host) };
    this.#writeIndex(at, 0);
    this.#sync();
    this.#writeSlot({
      epoch: this.slot.epoch + 1,
      index: at,
      syncedEnd: this.tail.offset,
      opened: undefined,
    });
    this.#sync();
  }

  /** Records in the slot what was just synced, if there is space. */
  #tryMark(changes?: Partial<Slot>): void {
    fits(() => this.#writeSlot({ ...changes, index: this.#index, syncedEnd: this.tail.offset }));
  }

  /** Only something written after a sync can tell later damage to its frames from a torn write. */
  #tryReceipt(): void {
    this.invariants.assert(this.#isSynced, 'a receipt of the file follows a sync');
    const receipt = encodeReceipt(this.slot, this.tail.offset);
    fits(() => writeAt(this.fd, receiptOffset(this.slot.generation), [receipt]));
  }

  /** The other slot must be durable, because a power loss can tear this one. */
  #writeSlot(changes: Partial<Slot>): void {
    this.invariants.assert(this.#isSynced, 'a slot is written only to a synced file');
    const slot = { ...this.slot, ...changes, generation: this.slot.generation + 1 };
    writeAt(this.fd, slotOffset(slot.generation), [encodeSlot(slot)]);
    this.slot = slot;
    this.#isSynced = false;
  }

  #sync(): void {
    fdatasyncSync(this.fd);
    this.#isSynced = true;
  }
}

function endOf(offset: number, pieces: readonly Uint8Array[]): number {
  return pieces.reduce((sum, { length }) => sum + length, offset);
}
