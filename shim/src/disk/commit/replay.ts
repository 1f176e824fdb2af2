/** Reads the journal into what it changes in the tables, without reading those. */
import type { StoreRecord } from '../store/store.ts';
import type { Damage } from '../tree/damage.ts';
import { ROOT_INO, type Inode } from '../tree/inode.ts';
import type { Patch } from '../tree/page.ts';
import { MAX_SEQUENCE } from './bytes.ts';
import { damaged, groupIndexOf, type Codec } from './format.ts';
import { decodeJournal, type JournalEntry } from './journal-format.ts';

/** The changes to one unit, and the first journal record that has one of them. */
export interface Since<T> {
  readonly sequence: number;
  readonly changes: T;
}

/** The changes to a group: inodes by number (null if removed), and the data of small files. */
export interface GroupChanges {
  readonly inodes: Map<number, Inode | null>;
  readonly packed: Map<number, Uint8Array>;
}

/** Everything that the journal has and the tables lack. */
export class Replay {
  /** By index. */
  readonly groups = new Map<number, Since<GroupChanges>>();
  /** Inode numbers by name, by directory. */
  readonly names = new Map<number, Since<Map<string, number>>>();
  /** By inode number and block index. */
  readonly patches = new Map<number, Map<number, Since<Patch[]>>>();
  readonly records: { sequence: number; bytes: number }[] = [];
  /** The sequence numbers of mount records. */
  readonly mounts: number[] = [];
  nextIno = ROOT_INO + 1;
  nextSequence = 1;
  readonly #codec: Codec;

  constructor(codec: Codec) {
    this.#codec = codec;
  }

  /**
   * Applies the journal's records in order. Later ones build on one that is damaged or missing, so it
   * stops there unless `skipDamage` is set.
   */
  applyJournal(journal: readonly StoreRecord[], damage: Damage, skipDamage: boolean): void {
    let previous: number | undefined;
    for (const { key, value } of journal) {
      const sequence = Number(key);
      const record = damage.tolerate(() => {
        if (sequence !== key || sequence > MAX_SEQUENCE) throw damaged('a key of the journal');
        return decodeJournal(this.#codec, sequence, value);
      });
      if (record === undefined) {
        if (!skipDamage) return;
        previous = undefined;
        continue;
      }
      const { entries, nextIno } = record;
      // Fences stay when the records around them go, so only records with changes must be in a row.
      const isFence = entries.length === 1 && entries[0]?.kind === 'mount';
      if (previous !== undefined && sequence !== previous + 1) {
        damage.report(`journal record ${previous + 1} is missing`);
        if (!skipDamage) return;
      }
      if (!isFence || previous !== undefined) previous = sequence;
      this.records.push({ sequence, bytes: value.length });
      this.nextSequence = sequence + 1;
      this.nextIno = Math.max(this.nextIno, nextIno);
      for (const entry of entries) this.apply(entry, sequence);
    }
  }

  /** Applies one entry of the record with that sequence number. */
  apply(entry: JournalEntry, sequence: number): void {
    switch (entry.kind) {
      case 'mount':
        this.mounts.push(sequence);
        break;
      case 'inode':
        this.#group(entry.inode.ino, sequence).inodes.set(entry.inode.ino, entry.inode);
        break;
      case 'removeInode':
        this.#group(entry.ino, sequence).inodes.set(entry.ino, null);
        this.patches.delete(entry.ino);
        this.names.delete(entry.ino);
        break;
      case 'packed':
        this.#group(entry.ino, sequence).packed.set(entry.ino, entry.data);
        break;
      case 'group':
        this.groups.delete(entry.index);
        break;
      case 'name':
        changesOf(this.names, entry.directory, sequence, () => new Map()).set(
          entry.name,
          entry.ino,
        );
        break;
      case 'directory':
        this.names.delete(entry.ino);
        break;
      case 'bytes': {
        const index = Math.floor(entry.offset / this.#codec.blockSize);
        const offset = entry.offset - index * this.#codec.blockSize;
        const blocks = this.patches.get(entry.ino) ?? new Map<number, Since<Patch[]>>();
        this.patches.set(entry.ino, blocks);
        changesOf(blocks, index, sequence, () => []).push({ offset, data: entry.data });
        break;
      }
      case 'truncate':
        this.#voidPatches(entry.ino, entry.blocks, Infinity);
        break;
      case 'blocks':
        this.#voidPatches(entry.ino, entry.first, entry.first + entry.count);
        break;
    }
  }

  #group(ino: number, sequence: number): GroupChanges {
    return changesOf(this.groups, groupIndexOf(ino), sequence, () => ({
      inodes: new Map(),
      packed: new Map(),
    }));
  }

  #voidPatches(ino: number, first: number, end: number): void {
    const blocks = this.patches.get(ino);
    if (blocks === undefined) return;
    if (end - first < blocks.size) {
      for (let index = first; index < end; index++) blocks.delete(index);
    } else {
      for (const index of blocks.keys()) if (index >= first && index < end) blocks.delete(index);
    }
    if (blocks.size === 0) this.patches.delete(ino);
  }
}

function changesOf<T>(
  units: Map<number, Since<T>>,
  key: number,
  sequence: number,
  make: () => T,
): T {
  let unit = units.get(key);
  if (unit === undefined) units.set(key, (unit = { sequence, changes: make() }));
  return unit.changes;
}
