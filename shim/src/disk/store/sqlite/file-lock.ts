import { rmSync, statSync } from 'node:fs';
import type { DatabaseSync } from 'node:sqlite';
import { connect, resultCodeOf, resultCodes } from './database.ts';

/**
 * An exclusive lock between threads and processes, which the system releases when its holder dies.
 * Node.js has no flock, so the lock is an open transaction on an empty SQLite file.
 */
export class FileLock {
  readonly #path: string;
  readonly #connection: DatabaseSync;

  private constructor(path: string, connection: DatabaseSync) {
    this.#path = path;
    this.#connection = connection;
  }

  /** Takes the lock if it is free, and creates its file if necessary. */
  static take(path: string): FileLock | undefined {
    for (;;) {
      const before = inodeOf(path);
      const connection = connect(path, 'rwc');
      if (isBusy(connection, 'PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE')) return undefined;
      // A lock on a file that its last holder has removed excludes nobody.
      if (before !== undefined && inodeOf(path) === before) return new FileLock(path, connection);
      connection.close();
    }
  }

  static isHeld(path: string): boolean {
    let connection;
    try {
      connection = connect(path, 'rw');
    } catch (error) {
      if (resultCodeOf(error) === resultCodes.cannotOpen) return false;
      throw error;
    }
    if (isBusy(connection, 'PRAGMA user_version')) return true;
    connection.close();
    return false;
  }

  /** Releases the lock and removes its file. */
  release(): void {
    try {
      rmSync(this.#path);
    } catch {
      // Windows does not remove an open file. The next holder uses it again.
    }
    this.#connection.close();
  }
}

/** Runs statements. If they fail, the connection is closed. */
function isBusy(connection: DatabaseSync, sql: string): boolean {
  try {
    connection.exec(sql);
    return false;
  } catch (error) {
    connection.close();
    if (resultCodeOf(error) === resultCodes.busy) return true;
    throw error;
  }
}

function inodeOf(path: string): bigint | undefined {
  return statSync(path, { bigint: true, throwIfNoEntry: false })?.ino;
}
