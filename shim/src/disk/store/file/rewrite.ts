import {
  closeSync,
  fchmodSync,
  fchownSync,
  fdatasyncSync,
  openSync,
  rmSync,
  statSync,
} from 'node:fs';
import type { Host } from '../../../host/host.ts';
import { randomUint32 } from '../../../host/random.ts';
import type { StoreOperation } from '../store.ts';
import { encodeIndex, encodeMagic, encodeSlot, HEADER_SIZE, slotOffset } from './format.ts';
import { grow } from './growth.ts';
import { replaceFile, writeAt } from './io.ts';
import { RecordIndex } from './record-index.ts';
import type { TableRecord } from './records.ts';

/** Small values are collected for one write of up to this many bytes. */
const BATCH_BYTES = 256 << 10;

/** Bytes after which the new file is synced, so that the last sync is short. */
const SYNC_BYTES = 16 << 20;

/** The name of a disk's next file while it is being written. */
export function rewritePathOf(path: string): string {
  return `${path}-new`;
}

/**
 * A new file with only the current records of a disk, written in steps. It creates, migrates and
 * compacts disks. Readers of the old file keep their snapshot when the new one takes its name.
 */
export class Rewrite {
  readonly #host: Host;
  readonly #path: string;
  readonly #source: Iterator<TableRecord, undefined>;
  readonly #index = new RecordIndex();
  #fd: number | undefined;
  readonly #batch = new Uint8Array(BATCH_BYTES);
  /** The ends of what is synced, what is written, and the batch. */
  #synced = HEADER_SIZE;
  #written = HEADER_SIZE;
  #end = HEADER_SIZE;

  /** @param path - The disk's file, which need not exist. */
  constructor(host: Host, path: string, source: Iterator<TableRecord, undefined>) {
    this.#host = host;
    this.#path = path;
    this.#source = source;
    const old = statSync(path, { throwIfNoEntry: false });
    this.#fd = openSync(rewritePathOf(path), 'wx', old?.mode ?? 0o644);
    if (old === undefined) return;
    try {
      fchmodSync(this.#fd, old.mode);
      fchownSync(this.#fd, old.uid, old.gid);
    } catch {
      // Only root can give a file away, and some file systems have no owners.
    }
  }

  /** Copies about that many bytes from the source. Returns whether all are copied. */
  copy(bytes: number): boolean {
    for (const end = this.#end + bytes; this.#end < end;) {
      const record = this.#source.next().value;
      if (record === undefined) return true;
      this.#put(record);
    }
    return false;
  }

  /** Repeats a commit to the old file. Returns the number of its bytes. */
  follow(operations: readonly StoreOperation[]): number {
    const start = this.#end;
    for (const operation of operations) {
      if (operation.kind === 'delete') this.#index.apply(operation);
      else this.#put(operation);
    }
    return this.#end - start;
  }

  /** Copies the rest, and makes the new file complete and durable. */
  finish(): void {
    this.copy(Infinity);
    this.#flush();
    const index = { offset: this.#end, seed: randomUint32(this.#host) };
    const frame = encodeIndex(this.#host, this.#index.all(), index.seed);
    const syncedEnd = index.offset + frame.length;
    const header = new Uint8Array(HEADER_SIZE);
    header.set(encodeMagic());
    for (const generation of [0, 1]) {
      const slot = { generation, epoch: 0, index, syncedEnd, owner: '' };
      header.set(encodeSlot(slot), slotOffset(generation));
    }
    writeAt(this.#file, index.offset, [frame]);
    grow(this.#file, syncedEnd, syncedEnd);
    writeAt(this.#file, 0, [header]);
    fdatasyncSync(this.#file);
    this.#close();
  }

  /** Whether it has as many records and bytes as that index. */
  matches({ count, liveBytes }: RecordIndex): boolean {
    return this.#index.count === count && this.#index.liveBytes === liveBytes;
  }

  /** Gives the finished file the disk's name. The directory is not synced yet. */
  install(): void {
    replaceFile(rewritePathOf(this.#path), this.#path);
  }

  abandon(): void {
    this.#source.return?.();
    this.#close();
    rmSync(rewritePathOf(this.#path), { force: true });
  }

  get #file(): number {
    if (this.#fd === undefined) throw new Error('the new file is closed');
    return this.#fd;
  }

  #put({ table, key, value }: TableRecord): void {
    this.#index.apply({ table, key, offset: this.#end, length: value.length });
    const at = this.#end - this.#written;
    if (at + value.length > BATCH_BYTES) {
      this.#flush(value);
    } else {
      this.#batch.set(value, at);
      this.#end += value.length;
    }
  }

  /** Writes the batch, and a value behind it. */
  #flush(value: Uint8Array = new Uint8Array(0)): void {
    writeAt(this.#file, this.#written, [this.#batch.subarray(0, this.#end - this.#written), value]);
    this.#written = this.#end += value.length;
    if (this.#written - this.#synced < SYNC_BYTES) return;
    fdatasyncSync(this.#file);
    this.#synced = this.#written;
  }

  #close(): void {
    const fd = this.#fd;
    this.#fd = undefined;
    if (fd !== undefined) closeSync(fd);
  }
}
