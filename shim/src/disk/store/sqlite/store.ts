import { closeSync, fsyncSync, mkdirSync, openSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DiskError, messageOf } from '../../error.ts';
import { inUse, OWNER_WAIT_MS } from '../ownership.ts';
import {
  checkAdds,
  CommitError,
  type Durability,
  type Key,
  type KeyRange,
  type NamedStore,
  type Snapshot,
  type StoreOperation,
  type StoreRecord,
  type Table,
} from '../store.ts';
import { DiskDatabase, resultCodeOf, resultCodes } from './database.ts';
import { FileLock } from './file-lock.ts';

/** How often a lock that another owner holds is tried, in milliseconds. */
const RETRY_MS = 20;

function lockPathOf(path: string): string {
  return `${path}-lock`;
}

/** Runs `work` now, and reports its outcome as a promise. */
function attempt<T>(work: () => T): Promise<T> {
  return new Promise((resolve) => resolve(work()));
}

/** Who uses the disk in this file: undefined if it is free, and '' if the name is unknown. */
export function ownerOfFile(path: string): string | undefined {
  if (!FileLock.isHeld(lockPathOf(path))) return undefined;
  const database = DiskDatabase.view(path);
  try {
    return database?.owner() ?? '';
  } finally {
    database?.close();
  }
}

/** What stores and snapshots share. */
abstract class SqliteTables {
  readonly name: string;
  /** Never called: nothing takes a file away from an open connection. */
  onlost: ((error: DiskError) => void) | undefined;
  protected readonly path: string;
  protected opened: DiskDatabase | undefined;

  /** @param name - The disk's full name. */
  constructor(name: string, path: string) {
    this.name = name;
    this.path = path;
  }

  read(table: Table, range?: KeyRange): Promise<StoreRecord[]> {
    return attempt(() => this.database.read(table, range));
  }

  keys(table: Table, range: KeyRange): Promise<Key[]> {
    return attempt(() => this.database.keys(table, range));
  }

  protected get database(): DiskDatabase {
    if (this.opened === undefined) throw new CommitError('failed', 'the store is closed');
    return this.opened;
  }

  protected closeDatabase(): void {
    const { opened } = this;
    this.opened = undefined;
    opened?.close();
  }

  protected cannotOpen(cause: unknown): DiskError {
    const code = resultCodeOf(cause) === resultCodes.full ? 'ENOSPC' : 'EIO';
    const message = `disk "${this.name}": ${this.path} cannot be opened (${messageOf(cause)})`;
    return new DiskError(code, message, { cause });
  }
}

/** A store in an SQLite file. Each commit is one transaction, and blocks its thread. */
export class SqliteStore extends SqliteTables implements NamedStore {
  readonly #owner: string;
  readonly #waitMs: number;
  #lock: FileLock | undefined;
  #durability: Durability | undefined;

  /** @param waitMs - How long `open` waits for another owner to end. */
  constructor(name: string, path: string, owner: string, waitMs = OWNER_WAIT_MS) {
    super(name, path);
    this.#owner = owner;
    this.#waitMs = waitMs;
  }

  async open(): Promise<void> {
    const deadline = performance.now() + this.#waitMs;
    try {
      makeDirectoryDurably(dirname(this.path));
      while ((this.#lock = FileLock.take(lockPathOf(this.path))) === undefined) {
        if (performance.now() >= deadline) throw inUse(this.name, ownerOfFile(this.path));
        await sleep(RETRY_MS);
      }
      this.#durability = undefined;
      this.opened = DiskDatabase.own(this.path, this.#owner);
    } catch (error) {
      await this.close();
      throw error instanceof DiskError ? error : this.cannotOpen(error);
    }
  }

  commit(operations: readonly StoreOperation[], durability: Durability): Promise<void> {
    return attempt(() => {
      checkAdds(operations);
      try {
        this.#commit(operations, durability);
      } catch (cause) {
        const code = resultCodeOf(cause);
        const reason =
          code === resultCodes.full
            ? 'full'
            : code === resultCodes.constraint
              ? 'conflict'
              : 'failed';
        throw new CommitError(reason, messageOf(cause), { cause });
      }
    });
  }

  async delete(): Promise<void> {
    try {
      this.closeDatabase();
      // SQLite discards a log without a database, but a database without its log has lost commits.
      for (const suffix of ['', '-wal', '-shm']) rmSync(this.path + suffix, { force: true });
    } finally {
      await this.close();
    }
  }

  close(): Promise<void> {
    return attempt(() => {
      try {
        this.opened?.run('PRAGMA incremental_vacuum');
      } catch {
        // The free pages stay in the file, for later writes.
      }
      try {
        this.closeDatabase();
      } finally {
        this.#lock?.release();
        this.#lock = undefined;
      }
    });
  }

  #commit(operations: readonly StoreOperation[], durability: Durability): void {
    const { database } = this;
    if (durability !== this.#durability) {
      database.run(`PRAGMA synchronous = ${durability === 'strict' ? 'FULL' : 'NORMAL'}`);
      this.#durability = durability;
    }
    database.transact(() => {
      for (const operation of operations) {
        if (operation.kind === 'delete') database.delete(operation.table, operation.range);
        else database[operation.kind](operation.table, operation.key, operation.value);
      }
    });
  }
}

/** A snapshot of an SQLite file: one read transaction, which does not block the owner's commits. */
export class SqliteSnapshot extends SqliteTables implements Snapshot {
  /** @throws DiskError ENOENT if there is no such disk. */
  open(): Promise<void> {
    return attempt(() => {
      try {
        this.opened = DiskDatabase.view(this.path);
      } catch (error) {
        throw this.cannotOpen(error);
      }
      if (this.opened === undefined)
        throw new DiskError('ENOENT', `there is no disk "${this.name}"`);
    });
  }

  commit(): Promise<void> {
    return Promise.reject(new CommitError('failed', 'a snapshot is read-only'));
  }

  close(): Promise<void> {
    return attempt(() => this.closeDatabase());
  }
}

/** SQLite syncs the directory of its files, but not the entry of that directory in its parent. */
function makeDirectoryDurably(directory: string): void {
  const first = mkdirSync(directory, { recursive: true, mode: 0o700 });
  // Windows cannot sync a directory.
  if (first === undefined || process.platform === 'win32') return;
  for (let made = directory; made.length >= first.length; made = dirname(made)) {
    const parent = openSync(dirname(made), 'r');
    try {
      fsyncSync(parent);
    } finally {
      closeSync(parent);
    }
  }
}
