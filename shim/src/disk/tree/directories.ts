import { groupIndexOf, REMOVED } from '../commit/format.ts';
import { DiskError } from '../error.ts';
import type { StoreRecord } from '../store/store.ts';
import { decoded, reading, READ_ATTEMPTS } from './damage.ts';
import type { InodeTable, ReaderParts } from './inode-table.ts';
import type { DirectoryInode, Inode, InodeGroup } from './inode.ts';
import { NotLoaded } from './loading.ts';

/** How far a read looks for more directories to take along: inode numbers, and names in all. */
const READ_AHEAD_INODES = 1024;
const READ_AHEAD_NAMES = 2048;

/** How many entries ahead a listing reads inodes: at its first miss, and at most. */
const FIRST_LISTED_INODES = 256;
const MOST_LISTED_INODES = 16_384;

/**
 * Returns the next child of a directory, or undefined at its end.
 *
 * @throws NotLoaded
 */
export type Listing = () => readonly [name: string, inode: Inode] | undefined;

/** Looks names up. It reads a directory's names, and the inodes that they refer to, on demand. */
export class Directories {
  readonly #parts: ReaderParts;
  readonly #inodes: InodeTable;

  constructor(parts: ReaderParts, inodes: InodeTable) {
    this.#parts = parts;
    this.#inodes = inodes;
  }

  /**
   * The child of that name.
   *
   * @throws NotLoaded; DiskError EIO if the child is lost to damage, or may be.
   */
  lookup(directory: DirectoryInode, name: string): Inode | undefined {
    const entry = directory.entries.get(name);
    if (typeof entry === 'object') return entry;
    if (entry === undefined) {
      if (!directory.isLoaded) throw new NotLoaded(() => this.load(directory));
      if (!directory.isDamaged) return undefined;
    } else {
      const inode = this.#bind(directory, name, entry);
      if (inode === undefined) throw new NotLoaded(() => this.#inodes.loadAhead(entry));
      if (inode !== null) return inode;
    }
    throw new DiskError('EIO', this.#parts.damage.description ?? `"${name}" is damaged`);
  }

  /**
   * All children, without those that are lost to damage.
   *
   * @throws NotLoaded
   */
  list(directory: DirectoryInode): Map<string, Inode> {
    if (!directory.isLoaded) throw new NotLoaded(() => this.load(directory));
    const children = new Map<string, Inode>();
    const missing = new Set<InodeGroup>();
    for (const [name, entry] of directory.entries) {
      if (typeof entry === 'object') {
        children.set(name, entry);
        continue;
      }
      const inode = this.#bind(directory, name, entry);
      if (inode === undefined) missing.add(this.#inodes.group(groupIndexOf(entry)));
      else if (inode !== null) children.set(name, inode);
    }
    if (missing.size !== 0) throw new NotLoaded(() => this.#inodes.load(missing));
    return children;
  }

  /**
   * Begins to list the children one by one. It leaves out the names that are added or removed
   * meanwhile, and those that are lost to damage.
   *
   * @throws NotLoaded
   */
  listing(directory: DirectoryInode): Listing {
    if (!directory.isLoaded) throw new NotLoaded(() => this.load(directory));
    const cursor = directory.entries.cursor();
    let ahead = FIRST_LISTED_INODES;
    const loadAhead = (): Promise<void> => {
      const numbers = cursor.peek(ahead).flatMap(([, at]) => (typeof at === 'number' ? at : []));
      ahead = Math.min(4 * ahead, MOST_LISTED_INODES);
      const missing = numbers.filter((ino) => this.#inodes.find(ino) === undefined);
      return this.#inodes.load(missing.map((ino) => this.#inodes.group(groupIndexOf(ino))));
    };
    return () => {
      for (;;) {
        const [next] = cursor.peek(1);
        if (next === undefined) return undefined;
        const [name, entry] = next;
        const inode = typeof entry === 'object' ? entry : this.#bind(directory, name, entry);
        if (inode === undefined) throw new NotLoaded(loadAhead);
        cursor.advance();
        if (inode !== null) return [name, inode];
      }
    };
  }

  /**
   * Reads the names of a directory, and of the small ones that were created right after it.
   *
   * @throws DiskError EIO if the store cannot be read.
   */
  async load(directory: DirectoryInode): Promise<void> {
    if (!directory.isLoaded && directory.loading === undefined) {
      const run = this.#runFrom(directory);
      const loading = this.#read(run).finally(() => {
        for (const each of run) each.loading = undefined;
      });
      for (const each of run) each.loading = loading;
    }
    await directory.loading;
  }

  /** Replaces the number in an entry by its inode. The result is as of `InodeTable.find`. */
  #bind(directory: DirectoryInode, name: string, ino: number): Inode | null | undefined {
    const inode = this.#inodes.find(ino);
    if (inode === undefined) return undefined;
    // A directory with two names could contain itself.
    const isTaken = inode?.type === 'directory' && (inode.parent !== inode || inode.isRoot);
    if (inode === null || isTaken) {
      if (!this.#inodes.group(groupIndexOf(ino)).isDamaged) {
        this.#parts.damage.report(`"${name}" refers to the missing inode ${ino}`);
      }
      return null;
    }
    if (inode.type === 'directory') inode.parent = directory;
    directory.entries.set(name, inode);
    return inode;
  }

  /** Directories that one range of keys holds, and no others. */
  #runFrom(first: DirectoryInode): DirectoryInode[] {
    const run = [first];
    const end = Math.min(first.ino + READ_AHEAD_INODES, this.#inodes.nextIno);
    for (let ino = first.ino + 1, names = first.size; ino < end; ino++) {
      const inode = this.#inodes.find(ino);
      if (inode === undefined) break;
      if (inode?.type !== 'directory') continue;
      names += inode.size;
      if (inode.isLoaded || inode.loading !== undefined || names > READ_AHEAD_NAMES) break;
      run.push(inode);
    }
    return run;
  }

  async #read(run: readonly DirectoryInode[], attempt = 1): Promise<void> {
    const { store, damage } = this.#parts;
    // A checkpoint may move these to the store meanwhile; to apply them twice is harmless.
    const journaled = run.map(({ journaledNames }) => journaledNames);
    const from = [run[0]?.ino ?? 0, 0] as const;
    const to = [run.at(-1)?.ino ?? 0, Infinity] as const;
    const all = await reading(store.name, store.read('entries', { from, to }));
    const records = Map.groupBy(all, ({ key }) => (typeof key === 'object' ? key[0] : NaN));
    const failed: DirectoryInode[] = [];
    for (const [i, directory] of run.entries()) {
      const problem = this.#fill(directory, records.get(directory.ino) ?? [], journaled[i] ?? []);
      if (problem !== undefined && attempt < READ_ATTEMPTS) {
        directory.entries.clear();
        failed.push(directory);
        continue;
      }
      directory.isLoaded = true;
      directory.isDamaged = problem !== undefined;
      if (problem !== undefined) damage.report(problem);
    }
    for (const directory of failed) await this.#read([directory], attempt + 1);
  }

  /** Applies a directory's records in order, then its journal. Returns what is damaged, if anything. */
  #fill(
    directory: DirectoryInode,
    records: readonly StoreRecord[],
    journaled: Iterable<readonly [string, number]>,
  ): string | undefined {
    const { entries, ino } = directory;
    const apply = (name: string, child: number): void => {
      if (child === REMOVED) entries.delete(name);
      else entries.set(name, child);
    };
    let problem: string | undefined;
    for (const { key, value } of records) {
      const part = typeof key === 'object' ? Number(key[1]) : NaN;
      const count = decoded(() => this.#parts.codec.decodeNames(ino, part, value, apply));
      if (count instanceof DiskError) problem = count.message;
      else directory.storedNames += count;
      if (part !== 0) directory.storedDeltas++;
    }
    for (const [name, child] of journaled) apply(name, child);
    if (entries.size !== directory.storedSize) problem ??= `names of directory ${ino} are missing`;
    return problem;
  }
}
