import fs, { type Dir, type Dirent } from 'node:fs';
import { basename } from 'node:path';
import type { DirectoryEntry, DirectoryEntryStream } from '../../generated/filesystem.ts';
import { translate } from './errors.ts';
import { escapeBytes, unescapeBytes } from './escapes.ts';
import { isSameFile } from './host-file.ts';
import { typeOf } from './status.ts';
import type { Place } from './walk.ts';

/** A directory with up to so many names is read at once and sorted, a larger one on demand. */
const SORTED_NAMES = 1000;

/** With so many absent names, a listing reads its rest, and needs them no more. */
const MOST_ABSENT_NAMES = 100_000;

/** The `directory-entry-stream` resource for a directory of the host. */
export class HostListing implements DirectoryEntryStream {
  readonly #directory: fs.BigIntStats;
  /** Entries that were read ahead, the next one last. */
  #ahead: Dirent<Buffer>[] = [];
  /** The host's stream, while it has more names. */
  #rest: Dir | undefined;
  /** What ended the host's stream early. Later reads report it, since they would miss names. */
  #failure: Error | undefined;
  readonly #unfinished: Set<HostListing>;
  /** Names that did not exist at some time since the listing began. */
  readonly #absent = new Set<string>();

  /** @param unfinished - has the listing while it keeps the host's stream open */
  constructor({ directory, path }: Place, unfinished: Set<HostListing>) {
    this.#directory = directory.initial;
    this.#unfinished = unfinished;
    // cast: Node.js takes this encoding here as it does in `readdir`.
    const encoding = 'buffer' as BufferEncoding;
    // After an error for one entry, Node.js drops the rest of its buffer.
    this.#rest = fs.opendirSync(unescapeBytes(path), { encoding, bufferSize: 1 });
    unfinished.add(this);
    this.#readAhead(SORTED_NAMES + 1);
    if (this.#ahead.length <= SORTED_NAMES) this.#ahead.sort((a, b) => b.name.compare(a.name));
  }

  readDirectoryEntry(): DirectoryEntry | undefined {
    if (this.#ahead.length === 0) this.#readAhead(1);
    const entry = this.#ahead.pop();
    if (entry !== undefined) return { type: typeOf(entry), name: escapeBytes(entry.name) };
    if (this.#failure !== undefined) throw translate(this.#failure);
    return undefined;
  }

  /** Leaves out a name that the program may be about to add, as a listing of a disk does. */
  noteAbsent({ directory, path }: Place): void {
    if (isSameFile(directory.initial, this.#directory)) this.#absent.add(basename(path));
    if (this.#absent.size >= MOST_ABSENT_NAMES) this.#readAhead(Infinity);
  }

  [Symbol.dispose](): void {
    this.#rest?.closeSync();
    this.#rest = undefined;
    this.#absent.clear();
    this.#unfinished.delete(this);
  }

  #readAhead(count: number): void {
    const entries: Dirent<Buffer>[] = [];
    while (this.#rest !== undefined && entries.length < count) {
      try {
        // cast: the names are buffers, because of the encoding.
        const entry = this.#rest.readSync() as Dirent<Buffer> | null;
        if (entry === null) this[Symbol.dispose]();
        else if (this.#absent.size === 0 || !this.#absent.has(escapeBytes(entry.name)))
          entries.push(entry);
      } catch (error) {
        // cast: what the functions of node:fs throw.
        const failure = error as NodeJS.ErrnoException;
        // Where a file system lists no types, Node.js looks each name up, and this one has gone.
        if (failure.syscall === 'lstat' && failure.code === 'ENOENT') continue;
        this.#failure = failure;
        this[Symbol.dispose]();
      }
    }
    this.#ahead = entries.reverse().concat(this.#ahead);
  }
}
