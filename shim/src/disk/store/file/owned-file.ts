import { rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Cancel } from '../../../host/clock.ts';
import type { Host } from '../../../host/host.ts';
import { CommitError, type Durability, type StoreOperation } from '../store.ts';
import { freeBytesAt, isNoSpace, syncDirectory } from './io.ts';
import { openRecords } from './open.ts';
import type { Records } from './records.ts';
import { Rewrite, rewritePathOf } from './rewrite.ts';
import { sqliteCompanionsOf } from './sqlite.ts';
import { FileWriter } from './writer.ts';

/** The sizes of compaction. Tests make them smaller. */
export interface CompactionSizes {
  /** A file is compacted when it has more dead bytes than live ones, and at least this many. */
  readonly deadBytes: number;
  readonly deadBytesAtClose: number;
  /** Bytes that are copied at the start, and then at each interval. */
  readonly stepBytes: number;
}

export const compactionSizes: CompactionSizes = {
  deadBytes: 32 << 20,
  deadBytesAtClose: 256 << 10,
  stepBytes: 1 << 20,
};

/** A compaction copies this many bytes for each byte that is committed meanwhile, so it ends. */
const COPY_RATIO = 4;

/** The interval at which a compaction continues without commits. */
const STEP_MS = 10;

/** Creates, migrates, changes and compacts the file of a disk whose lock the caller holds. */
export class OwnedFile {
  readonly #host: Host;
  readonly #path: string;
  readonly #owner: string;
  readonly #sizes: CompactionSizes;
  readonly #onerror: (error: unknown) => void;
  /** A writer, unless the file has version 1. Undefined after the file was closed. */
  #records: Records | undefined;
  #rewrite: Rewrite | undefined;
  #cancelStep: Cancel | undefined;
  /** Dead bytes that the last compaction could not free. */
  #stuckBytes = 0;

  /** @param onerror - Called when a compaction between commits has made the file unusable. */
  constructor(
    host: Host,
    path: string,
    owner: string,
    sizes: CompactionSizes,
    onerror: (error: unknown) => void,
  ) {
    this.#host = host;
    this.#path = path;
    this.#owner = owner;
    this.#sizes = sizes;
    this.#onerror = onerror;
    rmSync(rewritePathOf(path), { force: true });
    try {
      this.#open();
      if (this.#records === undefined) this.#convert();
    } catch (error) {
      this.discard();
      throw error;
    }
  }

  get records(): Records {
    if (this.#records === undefined) throw new Error('the file is closed');
    return this.#records;
  }

  /** See {@link FileWriter.commit}. */
  commit(operations: readonly StoreOperation[], durability: Durability, useReserve = false): void {
    if (!(this.records instanceof FileWriter)) this.#migrate();
    try {
      this.#writer.commit(operations, durability, useReserve);
    } catch (error) {
      if (!isNoSpace(error)) throw error;
      const wasRewriting = this.#rewrite !== undefined;
      this.#abandon();
      if (!this.#compactInPlace() && !wasRewriting) throw error;
      this.#writer.commit(operations, durability, useReserve);
    }
    try {
      if (this.#rewrite !== undefined) {
        this.#advance((rewrite) => rewrite.copy(COPY_RATIO * rewrite.follow(operations)));
      } else if (this.#isWasteful(this.#sizes.deadBytes)) {
        this.#advance((rewrite) => rewrite.copy(this.#sizes.stepBytes));
      }
    } catch (error) {
      // The commit is stored.
      this.#onerror(error);
    }
  }

  /** Makes everything durable, and closes the file. */
  close(): void {
    try {
      if (!(this.#records instanceof FileWriter)) return;
      this.#stuckBytes = 0;
      if (this.#rewrite !== undefined || this.#isWasteful(this.#sizes.deadBytesAtClose)) {
        this.#advance(() => true);
        if (this.#writer.deadBytes > freeBytesAt(dirname(this.#path))) this.#compactInPlace();
      }
      this.#writer.seal();
    } finally {
      this.discard();
    }
  }

  /** Closes the file as it is. */
  discard(): void {
    this.#abandon();
    this.#closeRecords();
  }

  get #writer(): FileWriter {
    const { records } = this;
    if (!(records instanceof FileWriter)) throw new Error('the file was replaced by an older one');
    return records;
  }

  #open(): void {
    this.#records = openRecords(this.#path, 'r+', (fd) => {
      // The file may have just got its name, from this process or from one that was killed.
      syncDirectory(dirname(this.#path));
      return new FileWriter(this.#host, fd, this.#path, this.#owner);
    });
    if (!(this.#records instanceof FileWriter)) return;
    for (const path of sqliteCompanionsOf(this.#path)) rmSync(path, { force: true });
  }

  #closeRecords(): void {
    const records = this.#records;
    this.#records = undefined;
    records?.close();
  }

  #migrate(): void {
    const { size } = statSync(this.#path);
    try {
      if (freeBytesAt(dirname(this.#path)) > size) {
        this.#convert();
        return;
      }
    } catch (error) {
      if (!isNoSpace(error)) throw error;
    }
    const advice = `its file is of an earlier release, and migrating it needs ${Math.ceil(size / 2 ** 20)} MiB; free that much in ${dirname(this.#path)}`;
    throw new CommitError('full', advice, { advice });
  }

  /** Replaces a missing file, or one of version 1. */
  #convert(): void {
    const rewrite = new Rewrite(this.#host, this.#path, this.#records?.unchanged() ?? [].values());
    try {
      rewrite.finish();
      this.#install(rewrite);
    } catch (error) {
      rewrite.abandon();
      throw error;
    }
  }

  #install(rewrite: Rewrite): void {
    // Windows cannot replace an open file.
    this.#closeRecords();
    try {
      rewrite.install();
    } finally {
      this.#open();
    }
  }

  #isWasteful(leastBytes: number): boolean {
    const { deadBytes, index } = this.#writer;
    const neededBytes = index.liveBytes + index.frameBytes;
    return deadBytes - this.#stuckBytes > Math.max(neededBytes, leastBytes);
  }

  /** Begins or continues a compaction, and ends it if `step` returns true. */
  #advance(step: (rewrite: Rewrite) => boolean): void {
    const writer = this.#writer;
    try {
      if (this.#rewrite === undefined && this.#hasSpaceFor(writer)) {
        this.#rewrite = new Rewrite(this.#host, this.#path, writer.unchanged());
      }
      const rewrite = this.#rewrite;
      if (rewrite !== undefined && !step(rewrite)) {
        this.#cancelStep ??= this.#host.after(STEP_MS, () => this.#stepInBackground());
        return;
      }
      if (rewrite !== undefined && writer.isAt(this.#path)) {
        rewrite.finish();
        writer.checkOwned();
        writer.invariants.assert(rewrite.matches(writer.index), 'a compacted file has all records');
        this.#install(rewrite);
        this.#stuckBytes = 0;
        this.#abandon();
        return;
      }
    } catch (error) {
      // Otherwise the old file is open and intact.
      if (this.#records === undefined) throw error;
    }
    // Compacting in place disturbs readers, so it waits until the space is needed.
    this.#abandon();
    this.#stuckBytes = this.#writer.deadBytes;
  }

  #stepInBackground(): void {
    this.#cancelStep = undefined;
    try {
      this.#advance((rewrite) => rewrite.copy(this.#sizes.stepBytes));
    } catch (error) {
      this.#onerror(error);
    }
  }

  /** A copy must not fill the device that other programs use. */
  #hasSpaceFor({ index }: FileWriter): boolean {
    return freeBytesAt(dirname(this.#path)) > 1.25 * index.liveBytes + index.frameBytes;
  }

  #compactInPlace(): boolean {
    try {
      return this.#writer.compactInPlace();
    } catch (cause) {
      if (cause instanceof CommitError) throw cause;
      // The file is consistent, but the writer may no longer agree with it.
      throw new Error(`its file cannot be compacted (${String(cause)})`, { cause });
    }
  }

  #abandon(): void {
    this.#cancelStep?.();
    this.#cancelStep = undefined;
    const rewrite = this.#rewrite;
    this.#rewrite = undefined;
    rewrite?.abandon();
  }
}
