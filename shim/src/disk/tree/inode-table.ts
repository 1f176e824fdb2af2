import { groupIndexOf, type Codec, type StoredInode } from '../commit/format.ts';
import { DiskError } from '../error.ts';
import type { Store } from '../store/store.ts';
import { decoded, reading, READ_ATTEMPTS, type Damage } from './damage.ts';
import { GROUP_SIZE, InodeGroup, type FileInode, type Inode } from './inode.ts';
import type { PageCache } from './page-cache.ts';

/** Groups that one read fetches at most. */
const MAX_READ_AHEAD = 32;

/** Groups that are in flight at a time, which bounds the memory for a very large directory. */
const BATCH = 256;

/** What the parts of a mounted disk that read from its store share. */
export interface ReaderParts {
  readonly store: Store;
  readonly codec: Codec;
  readonly cache: PageCache;
  readonly damage: Damage;
}

/**
 * The inodes by number. They are read from the store in groups, with the data of small files, and
 * then stay in memory. That data is in the page cache, and is read again if it was evicted.
 */
export class InodeTable {
  /** The next inode number. */
  nextIno: number;
  readonly #parts: ReaderParts;
  readonly #groups = new Map<number, InodeGroup>();
  /** The store had no group at or beyond this index when the disk was mounted. */
  readonly #firstNew: number;
  /** The groups that the last miss has read. */
  #lastRead = { end: -Infinity, count: 0 };

  /** @param storedEnd - the store has no group with an inode of this number or a higher one */
  constructor(parts: ReaderParts, nextIno: number, storedEnd: number) {
    this.#parts = parts;
    this.nextIno = nextIno;
    this.#firstNew = Math.ceil(storedEnd / GROUP_SIZE);
  }

  /** The group with that index, loaded or not. */
  group(index: number): InodeGroup {
    let group = this.#groups.get(index);
    if (group === undefined) {
      group = new InodeGroup(index, index >= this.#firstNew);
      this.#groups.set(index, group);
    }
    return group;
  }

  /** The inode, null if there is none of that number, or undefined if its group has to be loaded. */
  find(ino: number): Inode | null | undefined {
    const group = this.group(groupIndexOf(ino));
    const inode = group.slots[ino % GROUP_SIZE];
    return inode === undefined && (group.isLoaded || group.isDamaged) ? null : inode;
  }

  /** Reads all inodes that are intact. */
  async all(): Promise<Inode[]> {
    const keys = await this.#parts.store.keys('inodes', { from: 0, to: Infinity });
    await this.load(keys.map((key) => this.group(Number(key))));
    return [...this.#groups.values()].flatMap(({ slots }) => slots.flatMap((inode) => inode ?? []));
  }

  /** Adds a new inode, or one that the journal has. */
  add(inode: Inode): void {
    inode.group = this.group(groupIndexOf(inode.ino));
    inode.group.slots[inode.ino % GROUP_SIZE] = inode;
  }

  /** Notes that there is no inode of that number any more. */
  remove(group: InodeGroup, ino: number): void {
    group.slots[ino % GROUP_SIZE] = null;
    this.forgetIfEmpty(group);
  }

  /** Frees the memory of a group that has no inodes, no record and no numbers left to give out. */
  forgetIfEmpty(group: InodeGroup): void {
    const isUsedUp = (group.index + 1) * GROUP_SIZE <= this.nextIno;
    if (isUsedUp && group.isLoaded && !group.isStored && group.isEmpty) {
      this.#groups.delete(group.index);
    }
  }

  /**
   * Reads the groups that are not complete. One that is damaged is marked.
   *
   * @throws DiskError EIO if the store cannot be read.
   */
  async load(groups: Iterable<InodeGroup>): Promise<void> {
    const sorted = [...new Set(groups)].sort((a, b) => a.index - b.index);
    for (let at = 0; at < sorted.length; at += BATCH) {
      const batch = sorted.slice(at, at + BATCH).filter(({ isComplete }) => !isComplete);
      const runs: InodeGroup[][] = [];
      for (const group of batch) {
        if (group.loading !== undefined) continue;
        const run = runs.at(-1);
        if (run?.at(-1)?.index === group.index - 1 && run.length < MAX_READ_AHEAD) run.push(group);
        else runs.push([group]);
      }
      for (const run of runs) {
        const loading = this.#read(run).finally(() => {
          for (const group of run) group.loading = undefined;
        });
        for (const group of run) group.loading = loading;
      }
      await Promise.all(new Set(batch.flatMap(({ loading }) => loading ?? [])));
    }
  }

  /**
   * Reads an inode's group. While misses follow the order in which the files were created, it reads
   * ever more of the next groups too. Fails as {@link load}.
   */
  loadAhead(ino: number): Promise<void> {
    const first = groupIndexOf(ino);
    const { loading } = this.group(first);
    if (loading !== undefined) return loading;
    const { end, count: last } = this.#lastRead;
    const isSequential = first >= end && first <= end + 2;
    const count = isSequential ? Math.min(2 * last, MAX_READ_AHEAD) : 1;
    this.#lastRead = { end: first + count, count };
    const groups = [this.group(first)];
    for (let index = first + 1; index < first + count; index++) {
      if (index * GROUP_SIZE < this.nextIno) groups.push(this.group(index));
    }
    return this.load(groups);
  }

  /**
   * Reads the data of a small file again.
   *
   * @throws DiskError EIO, also if it is damaged.
   */
  async loadPacked(file: FileInode): Promise<void> {
    await this.loadAhead(file.ino);
    if (file.packed && !file.pages.has(0) && file.group?.isDamaged === true) {
      throw new DiskError('EIO', `the data of inode ${file.ino} is damaged`);
    }
  }

  /** @param run - groups with consecutive indexes */
  async #read(run: readonly InodeGroup[], attempt = 1): Promise<void> {
    const { store, codec, damage } = this.#parts;
    const from = run[0]?.index ?? 0;
    const range = { from, to: from + run.length - 1 };
    const records = await reading(store.name, store.read('inodes', range));
    const values = new Map(records.map(({ key, value }) => [key, value]));
    const failed: InodeGroup[] = [];
    for (const group of run) {
      const value = values.get(group.index);
      const error = decoded(() => {
        this.#fill(group, value === undefined ? [] : codec.decodeGroup(group.index, value));
      });
      if (error === undefined) {
        group.isDamaged = false;
      } else if (attempt < READ_ATTEMPTS) {
        failed.push(group);
      } else {
        group.isDamaged = true;
        // Otherwise only file data is lost, which fails its reads and blocks no checkpoint.
        if (!group.isLoaded || group.journaled) damage.report(error.message);
      }
    }
    for (const group of failed) await this.#read([group], attempt + 1);
  }

  /** Adds what is not in memory: that is newer than the record. */
  #fill(group: InodeGroup, stored: readonly StoredInode[]): void {
    const { slots } = group;
    for (const { inode, data } of stored) {
      const slot = inode.ino % GROUP_SIZE;
      if (!group.isLoaded) {
        group.isStored = true;
        if (inode.nlink === 0) group.listsOrphans = true;
        if (slots[slot] === undefined) this.add(inode);
      }
      const file = slots[slot];
      if (data !== undefined && file?.type === 'file' && file.packed && !file.pages.has(0)) {
        this.#parts.cache.add(file, 0, data);
      }
    }
    group.isLoaded = true;
    if (!group.isComplete) {
      throw new DiskError('EIO', `the data of a file in inode group ${group.index} is missing`);
    }
  }
}
