/**
 * The store: results of builds, by the digest of their inputs. All checkouts of a user share it.
 *
 *     KIND/KEY/files/   an entry. It appears by a rename, never changes, and names no path of the store.
 *     KIND/KEY/size     the weight of those files. Its modification time is the entry's last use.
 *     .drafts/          entries that are being made or removed, and their locks
 */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { join, resolve } from 'node:path';
import { errorCode, ToolError } from './errors.ts';
import { thisPlatform } from './platform.ts';
import { withLock } from './toolchain/lock.ts';

const HOUR_MS = 3_600_000;

/** What a file system needs for a file beside its contents. */
const FILE_BYTES = 4096;

const namesIn = (directory: string): string[] =>
  fs.statSync(directory, { throwIfNoEntry: false })?.isDirectory() ? fs.readdirSync(directory) : [];

function bytesOf(path: string): number {
  const found = fs.lstatSync(path);
  if (!found.isDirectory()) return FILE_BYTES + found.size;
  return namesIn(path).reduce((sum, name) => sum + bytesOf(join(path, name)), FILE_BYTES);
}

/** Another process may remove an entry at any time. */
function unlessMissing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (errorCode(error) === 'ENOENT' || errorCode(error) === 'ENOTDIR') return undefined;
    throw error;
  }
}

/** A directory of results. Any number of processes may use it, and be killed. */
export class Store {
  readonly directory: string;
  readonly limitBytes: number;
  #bytesSinceTrim = Infinity;

  constructor(directory: string, limitBytes: number) {
    this.directory = directory;
    this.limitBytes = limitBytes;
  }

  /** The directory with an entry's files, which is kept for at least an hour and must not be changed. */
  find(kind: string, key: string): string | undefined {
    const entry = join(this.directory, kind, key);
    const [files, size] = [join(entry, 'files'), join(entry, 'size')];
    return unlessMissing(() => {
      // A power loss or an interrupted copy of the store leaves files short or missing.
      if (fs.readFileSync(size, 'utf8') !== String(bytesOf(files))) return undefined;
      try {
        fs.utimesSync(size, new Date(), new Date());
      } catch (error) {
        // Another user's store, or a read-only one, can still be read.
        if (errorCode(error) === 'ENOENT') throw error;
      }
      return files;
    });
  }

  /**
   * Like {@link Store.find}, but a missing entry is made, by one process at a time.
   *
   * @param fill - writes the files into an empty directory. If it fails, nothing is stored.
   * @param signal - ends the wait for another process
   */
  async entry(
    kind: string,
    key: string,
    fill: (directory: string) => unknown,
    signal?: AbortSignal,
  ): Promise<string> {
    const found = this.find(kind, key);
    if (found !== undefined) return found;
    for (const name of ['.drafts', kind])
      fs.mkdirSync(join(this.directory, name), { recursive: true });
    return await withLock(
      this.#draft(`${kind}-${key}.pid`),
      () => this.find(kind, key) ?? this.#add(kind, key, fill),
      signal,
    );
  }

  /** Removes what killed processes have left, and the least recently used entries beyond the limit. */
  trim(): void {
    this.#bytesSinceTrim = 0;
    const ageMs = (path: string): number => Date.now() - fs.statSync(path).mtimeMs;
    for (const path of namesIn(this.#draft('')).map((name) => this.#draft(name))) {
      if (unlessMissing(() => ageMs(path) > 24 * HOUR_MS)) this.#remove(path);
    }
    const entries = namesIn(this.directory)
      .filter((kind) => kind !== '.drafts')
      .flatMap((kind) => namesIn(join(this.directory, kind)).map((key) => join(kind, key)))
      .flatMap((name) => {
        const path = join(this.directory, name);
        const size = join(path, 'size');
        const bytes = (): number => Number(fs.readFileSync(size, 'utf8')) || 0;
        return unlessMissing(() => ({ path, bytes: bytes(), age: ageMs(size) })) ?? [];
      });
    let total = 0;
    for (const { path, bytes, age } of entries.sort((a, b) => a.age - b.age)) {
      total += bytes;
      if (total > this.limitBytes && age > HOUR_MS) this.#remove(path);
    }
  }

  #draft(name: string = randomUUID()): string {
    return join(this.directory, '.drafts', name);
  }

  async #add(kind: string, key: string, fill: (directory: string) => unknown): Promise<string> {
    const [draft, entry] = [this.#draft(), join(this.directory, kind, key)];
    fs.mkdirSync(join(draft, 'files'), { recursive: true });
    try {
      await fill(join(draft, 'files'));
      const bytes = bytesOf(join(draft, 'files'));
      fs.writeFileSync(join(draft, 'size'), String(bytes));
      // Locks do not reach into other containers, one of which may have been faster.
      if (this.find(kind, key) === undefined) {
        this.#remove(entry);
        fs.renameSync(draft, entry);
      }
      this.#bytesSinceTrim += bytes;
    } finally {
      fs.rmSync(draft, { recursive: true, force: true });
    }
    if (this.#bytesSinceTrim > this.limitBytes / 100) this.trim();
    return join(entry, 'files');
  }

  #remove(path: string): void {
    const hidden = this.#draft();
    unlessMissing(() => fs.renameSync(path, hidden));
    fs.rmSync(hidden, { recursive: true, force: true });
  }
}

/** The user's store, as BACKTAB_STORE and BACKTAB_STORE_GB describe it. */
export function openStore(): Store {
  const platform = thisPlatform();
  const limit = platform.variable('BACKTAB_STORE_GB') ?? '10';
  if (!(Number(limit) > 0))
    throw new ToolError(
      `BACKTAB_STORE_GB is "${limit}"; set it to a number of gigabytes, such as 10`,
    );
  const directory = platform.variable('BACKTAB_STORE') ?? join(platform.cacheDirectory, 'store');
  // The last fifth is for ccache, which trims its own folder.
  return new Store(resolve(directory), Number(limit) * 0.8e9);
}
