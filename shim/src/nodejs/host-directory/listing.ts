import fs, { type Dir, type Dirent } from 'node:fs';
import { basename } from 'node:path';
import type { DirectoryEntry, DirectoryEntryStream } from '../../generated/filesystem.ts';
import { attempt } from './errors.ts';
import { escapeBytes, unescapeBytes } from './escapes.ts';
import { isSameFile } from './host-file.ts';
import { typeOf } from './status.ts';
import type { Place } from './walk.ts';

/** A directory with up to so many names is read at once and sorted, a larger one on demand. */
const SORTED_NAMES = 1000;

/** The `directory-entry-stream` resource for a directory of the host. */
export class HostListing implements DirectoryEntryStream {
  readonly #directory: fs.BigIntStats;
  readonly #first: Iterator<Dirent<Buffer>, undefined>;
  /** The host's stream, while it has more names. */
  #rest: Dir | undefined;
  readonly #unfinished: Set<HostListing>;
  /** Names that did not exist at some time since the listing began. */
  readonly #absent = new Set<string>();

  /** @param unfinished - has the listing while it keeps the host's stream open */
  constructor({ directory, path }: Place, unfinished: Set<HostListing>) {
    this.#directory = directory.initial;
    this.#unfinished = unfinished;
    // cast: Node.js takes this encoding here as it does in `readdir`.
    const encoding = 'buffer' as BufferEncoding;
    this.#rest = fs.opendirSync(unescapeBytes(path), { encoding, bufferSize: 128 });
    unfinished.add(this);
    const first: Dirent<Buffer>[] = [];
    try {
      while (first.length <= SORTED_NAMES) {
        const entry = this.#read();
        if (entry === undefined) break;
        first.push(entry);
      }
    } catch (error) {
      this[Symbol.dispose]();
      throw error;
    }
    if (first.length <= SORTED_NAMES) first.sort((a, b) => a.name.compare(b.name));
    this.#first = first.values();
  }

  readDirectoryEntry(): DirectoryEntry | undefined {
    const early = this.#first.next().value;
    if (early !== undefined) return { type: typeOf(early), name: escapeBytes(early.name) };
    for (;;) {
      const entry = attempt(() => this.#read());
      if (entry === undefined) return undefined;
      const name = escapeBytes(entry.name);
      if (!this.#absent.has(name)) return { type: typeOf(entry), name };
    }
  }

  /** Leaves out a name that the program may be about to add, as a listing of a disk does. */
  noteAbsent({ directory, path }: Place): void {
    if (isSameFile(directory.initial, this.#directory)) this.#absent.add(basename(path));
  }

  [Symbol.dispose](): void {
    this.#rest?.closeSync();
    this.#rest = undefined;
    this.#unfinished.delete(this);
  }

  #read(): Dirent<Buffer> | undefined {
    // cast: the names are buffers, because of the encoding.
    const entry = this.#rest?.readSync() as Dirent<Buffer> | null | undefined;
    if (entry === null) this[Symbol.dispose]();
    return entry ?? undefined;
  }
}
