/**
 * References to files of the host. Node.js has no `openat`. On Linux, `/proc/self/fd/N/NAME` replaces
 * it: that path reaches the open directory whatever has been renamed meanwhile. Elsewhere a reference
 * is a real path, which is checked before each use.
 */
import fs, { type BigIntStats } from 'node:fs';
import { sep } from 'node:path';
import { O_PATH } from '../../common/held-files.ts';
import { failWith } from '../../wasi/filesystem/error.ts';
import { directOpener, type Opener } from '../keeper/opener.ts';
import { escapeBytes, unescapeBytes } from './escapes.ts';

// On Windows these are undefined, which counts as 0 in a bitwise or. The last two protect against a
// file that has just been replaced by a FIFO or a terminal.
const { O_NOFOLLOW, O_NONBLOCK, O_NOCTTY } = fs.constants;

/** The open files of one mount. */
export class FileTable {
  /** Whether paths go through `/proc/self/fd`. */
  readonly hasProc: boolean;
  readonly files = new Set<HostFile>();
  readonly #opener: Opener;

  constructor(hasProc: boolean, opener: Opener) {
    this.hasProc = hasProc;
    this.#opener = opener;
  }

  /**
   * Refers to a file without opening it for reading or writing.
   *
   * @param path - Its last name is not followed, and must not be a symbolic link.
   */
  pin(path: string): HostFile {
    const fd = this.hasProc ? fs.openSync(unescapeBytes(path), O_PATH | O_NOFOLLOW) : undefined;
    return this.#add(path, fd, false, (stats) => !stats.isSymbolicLink());
  }

  /** Opens a regular file as {@link Opener.open} does. The path is as for {@link pin}. */
  open(path: string, flags: number): HostFile {
    const fd = this.#opener.open(unescapeBytes(path), flags | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);
    return this.#add(path, fd, true, (stats) => stats.isFile());
  }

  /** Opens a regular file or a directory again, with the flags of open(2). */
  reopen(file: HostFile, flags: number): HostFile {
    const { path } = file;
    const fd = this.#opener.open(unescapeBytes(path), flags | O_NONBLOCK);
    return this.#add(path, fd, true, (stats) => isSameFile(stats, file.initial));
  }

  /** Removes a name. A file that is not closed yet would keep its space, and on NFS a hidden name. */
  unlink(path: string): void {
    this.#opener.flush();
    fs.unlinkSync(unescapeBytes(path));
  }

  /** Renames a file, and keeps the references to it and to the files below it valid. */
  rename(from: string, to: string): void {
    const before = this.hasProc || this.files.size === 0 ? undefined : realPathOfName(from);
    this.#opener.flush();
    fs.renameSync(unescapeBytes(from), unescapeBytes(to));
    const after = before === undefined ? undefined : realPathOfName(to);
    if (before === undefined || after === undefined) return;
    for (const file of this.files) file.moved(before, after);
  }

  /** Closes all files, also those that are still referred to. */
  close(): void {
    for (const file of this.files) file.close();
    this.#opener.flush();
  }

  /** Closes a {@link HostFile.fd}. Closing one with `O_PATH` ends no locks. */
  closeDescriptor(fd: number, isOpen: boolean): void {
    (isOpen ? this.#opener : directOpener).close(fd);
  }

  #add(
    path: string,
    fd: number | undefined,
    isOpen: boolean,
    isExpected: (stats: BigIntStats) => boolean,
  ): HostFile {
    try {
      const stats = fd === undefined ? lstat(path) : fs.fstatSync(fd, { bigint: true });
      // Another process has replaced the file since it was looked up.
      if (stats === undefined || !isExpected(stats)) throw failWith('no-entry');
      return new HostFile(this, stats, fd, isOpen, this.hasProc ? undefined : realPath(path));
    } catch (error) {
      if (fd !== undefined) this.closeDescriptor(fd, isOpen);
      throw error;
    }
  }
}

/** A counted reference to a file or directory. It is never a symbolic link. */
export class HostFile {
  /** The status when the reference was made. Its type and identity do not change. */
  readonly initial: BigIntStats;
  /** Whether {@link fd} is open for reading or writing. */
  readonly isOpen: boolean;
  readonly #table: FileTable;
  readonly #fd: number | undefined;
  /** Undefined with `/proc`. */
  #realPath: string | undefined;
  #references = 1;

  constructor(
    table: FileTable,
    initial: BigIntStats,
    fd: number | undefined,
    isOpen: boolean,
    path: string | undefined,
  ) {
    this.initial = initial;
    this.isOpen = isOpen;
    this.#table = table;
    this.#fd = fd;
    this.#realPath = path;
    table.files.add(this);
  }

  /** The host's descriptor. After closing, its number may belong to any file of the process. */
  get fd(): number {
    if (this.#fd === undefined || this.#references === 0) throw failWith('bad-descriptor');
    return this.#fd;
  }

  /** A path that reaches this file now. */
  get path(): string {
    const path = this.#realPath;
    if (path === undefined) return `/proc/self/fd/${this.fd}`;
    if (this.#references === 0) throw failWith('bad-descriptor');
    const stats = realPath(path) === path ? lstat(path) : undefined;
    if (stats === undefined || !isSameFile(stats, this.initial)) throw failWith('no-entry');
    return path;
  }

  /** The path that other processes know the file by. It may be out of date at once. */
  get visiblePath(): string {
    return this.#realPath ?? escapeBytes(fs.readlinkSync(this.path, 'buffer'));
  }

  stat(): BigIntStats {
    return this.#fd === undefined
      ? fs.statSync(unescapeBytes(this.path), { bigint: true })
      : fs.fstatSync(this.fd, { bigint: true });
  }

  /** Notes that the file or directory at the real path `from` is now at `to`. */
  moved(from: string, to: string): void {
    const path = this.#realPath ?? '';
    if (path === from || path.startsWith(from + sep)) this.#realPath = to + path.slice(from.length);
  }

  retain(): this {
    if (this.#references === 0) throw failWith('bad-descriptor');
    this.#references++;
    return this;
  }

  release(): void {
    if (this.#references > 1) this.#references--;
    else this.close();
  }

  /** Closes the file, whatever still refers to it. */
  close(): void {
    if (!this.#table.files.delete(this)) return;
    this.#references = 0;
    if (this.#fd !== undefined) this.#table.closeDescriptor(this.#fd, this.isOpen);
  }
}

/** Undefined if there is no such file. */
export function lstat(path: string): BigIntStats | undefined {
  return fs.lstatSync(unescapeBytes(path), { bigint: true, throwIfNoEntry: false });
}

/** Whether two statuses are of one file. */
export function isSameFile(a: BigIntStats, b: BigIntStats): boolean {
  return a.dev === b.dev && a.ino === b.ino;
}

/** The absolute path without symbolic links, in the file system's own spelling. */
export function realPath(path: string): string {
  return escapeBytes(fs.realpathSync.native(unescapeBytes(path), 'buffer'));
}

/** Undefined for a symbolic link, to which nothing refers. */
function realPathOfName(path: string): string | undefined {
  return lstat(path)?.isSymbolicLink() === false ? realPath(path) : undefined;
}
