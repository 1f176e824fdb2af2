import type { InodeTable } from '../tree/inode-table.ts';
import { DirectoryInode, InodeGroup, type Inode } from '../tree/inode.ts';
import type { Changes, Cut } from './cut.ts';
import { ORPHANS, packedLength, REMOVED, type Codec } from './format.ts';
import type { JournalWriter } from './journal-format.ts';

/** About the bytes of an encoded inode, without a link's target. */
const INODE_BYTES = 40;

/** About the bytes of a name in the journal, without the name itself. */
const NAME_BYTES = 8;

/** Changes of this many bytes to a group bypass the journal. */
const DIRECT_GROUP_BYTES = 8192;

/**
 * So do this many bytes of a directory's names, and the names of a commit with more directories than
 * this. Mounting reads the inode of each directory that has names in the journal.
 */
const DIRECT_NAME_BYTES = 1024;
const JOURNALED_DIRECTORIES = 8;

/** A directory of up to this many names is always written as one record. */
const SMALL_DIRECTORY = 256;

/** Reading one more record of a directory costs about as much as this many names. */
const NAMES_PER_RECORD = 64;

/** Puts the inodes and names of a cut into the journal, or their whole units into the tables. */
export class TreeWriter {
  readonly #codec: Codec;
  readonly #journal: JournalWriter;
  readonly #inodes: InodeTable;

  constructor(codec: Codec, journal: JournalWriter, inodes: InodeTable) {
    this.#codec = codec;
    this.#journal = journal;
    this.#inodes = inodes;
  }

  /**
   * Takes the dirty inodes and names.
   *
   * @param full - whether there was no space for the last commit
   */
  write(cut: Cut, { inodes, directories }: Changes, full: boolean): void {
    for (const [group, its] of Map.groupBy(inodes, (inode) => inode.group)) {
      if (group !== undefined) this.#takeInodes(cut, group, its, full);
    }
    inodes.clear();
    if (directories.size > JOURNALED_DIRECTORIES) {
      for (const directory of directories) cut.written.add(directory);
    }
    const changedNames = new Map<DirectoryInode, Map<string, number>>();
    for (const directory of directories)
      changedNames.set(directory, this.#takeNames(cut, directory));
    directories.clear();
    for (const unit of cut.written) {
      if (unit instanceof InodeGroup) this.#writeGroup(cut, unit);
      else if (unit instanceof DirectoryInode)
        this.#writeDirectory(cut, unit, changedNames.get(unit));
    }
  }

  #takeInodes(cut: Cut, group: InodeGroup, inodes: readonly Inode[], full: boolean): void {
    let bytes = 0;
    for (const inode of inodes) {
      // Also if the group is written: this entry voids the journal's data and names of the inode.
      if (inode.freed) this.#journal.removeInode(inode.ino);
      else bytes += sizeOf(inode, inode.type === 'file' && cut.packed.has(inode));
      if (inode.type === 'file') inode.cutSize = inode.size;
      inode.dirty = false;
      inode.stored = true;
      cut.inodes.push(inode);
    }
    const isBetterWhole =
      bytes > cut.room ||
      (bytes >= DIRECT_GROUP_BYTES && 2 * bytes >= sizeOfGroup(group)) ||
      // These two free space.
      (bytes === 0 && group.isEmpty) ||
      (full && group.hasDeadData);
    if (isBetterWhole && group.isComplete) cut.written.add(group);
    if (cut.written.has(group)) return;
    cut.room = Math.max(0, cut.room - bytes);
    cut.journaled.push(group);
    for (const inode of inodes) {
      if (inode.freed) continue;
      this.#journal.inode(inode);
      if (inode.type === 'file' && cut.packed.has(inode)) this.#journal.packed(inode);
    }
  }

  /** Returns the changed names with their inode numbers. */
  #takeNames(cut: Cut, directory: DirectoryInode): Map<string, number> {
    const names = new Map<string, number>();
    let bytes = 0;
    for (const name of directory.dirtyNames) {
      const child = directory.entries.get(name) ?? REMOVED;
      names.set(name, typeof child === 'object' ? child.ino : child);
      bytes += NAME_BYTES + name.length;
    }
    directory.dirtyNames.clear();
    cut.names.push({ directory, names: [...names.keys()] });
    if (directory.freed || bytes >= DIRECT_NAME_BYTES || bytes > cut.room)
      cut.written.add(directory);
    if (cut.written.has(directory)) return names;
    cut.room -= bytes;
    cut.journaled.push(directory);
    for (const [name, ino] of names) this.#journal.name(directory.ino, name, ino);
    cut.onstored.push(() => {
      for (const [name, ino] of names) directory.journaledNames.set(name, ino);
    });
    return names;
  }

  /** Flags that say what the store may have are set now, and cleared only when the commit succeeds. */
  #writeGroup(cut: Cut, group: InodeGroup): void {
    const { index, isEmpty } = group;
    const { operations } = cut;
    if (!isEmpty) {
      const value = this.#codec.encodeGroup(group);
      operations.push({ kind: 'put', table: 'inodes', key: index, value });
      group.isStored = true;
    } else if (group.isStored) {
      operations.push({ kind: 'delete', table: 'inodes', range: { from: index, to: index } });
    }
    const key = [ORPHANS, index] as const;
    const hasOrphans = group.slots.some((inode) => inode?.nlink === 0);
    if (hasOrphans) {
      operations.push({ kind: 'put', table: 'entries', key, value: new Uint8Array(1) });
      group.listsOrphans = true;
    } else if (group.listsOrphans) {
      operations.push({ kind: 'delete', table: 'entries', range: { from: key, to: key } });
    }
    this.#journal.group(index);
    cut.onstored.push(() => {
      group.isStored = !isEmpty;
      group.listsOrphans = hasOrphans;
      group.hasDeadData = false;
      this.#inodes.forgetIfEmpty(group);
    });
  }

  /**
   * Adds a record with the names that have changed. It replaces all records by one instead if that is
   * cheap, or if half of what they hold is outdated, so the cost for each name is constant.
   */
  #writeDirectory(cut: Cut, directory: DirectoryInode, changed = new Map<string, number>()): void {
    const { ino, size, storedNames, storedDeltas } = directory;
    const delta = new Map([...directory.journaledNames, ...changed]);
    const stored = storedNames + delta.size + storedDeltas * NAMES_PER_RECORD;
    const isKnown = directory.isLoaded && !directory.isDamaged;
    const replaces = directory.freed || (isKnown && (size <= SMALL_DIRECTORY || stored > 2 * size));
    if (replaces && (size === 0 ? directory.hasRecords : storedDeltas !== 0)) {
      const range = { from: [ino, 0], to: [ino, Infinity] } as const;
      cut.operations.push({ kind: 'delete', table: 'entries', range });
    }
    const [part, names] = replaces ? [0, directory.entries] : [cut.firstSequence, delta];
    const count = names.size;
    if (count !== 0) {
      const value = this.#codec.encodeNames(ino, part, names);
      cut.operations.push({ kind: 'put', table: 'entries', key: [ino, part], value });
    }
    this.#journal.directory(ino);
    cut.onstored.push(() => {
      // A new map: a load in flight still needs the old one.
      directory.journaledNames = new Map();
      directory.hasRecords = !replaces || count !== 0;
      directory.storedDeltas = replaces ? 0 : directory.storedDeltas + 1;
      directory.storedNames = replaces ? count : directory.storedNames + count;
    });
  }
}

/** About the bytes of a group's record. */
export function sizeOfGroup(group: InodeGroup): number {
  return group.slots.reduce((sum, inode) => sum + (inode ? sizeOf(inode, true) : 0), 0);
}

function sizeOf(inode: Inode, withData: boolean): number {
  if (inode.type === 'symlink') return INODE_BYTES + inode.target.length;
  return (
    INODE_BYTES + (withData && inode.type === 'file' && inode.packed ? packedLength(inode) : 0)
  );
}
