/** Reads what a disk's tables and journal hold, changing nothing. */
import { DiskError } from '../error.ts';
import {
  decodeFormat,
  DEFAULT_BLOCK_SIZE,
  inodeFromRecord,
  ROOT_INO,
  type Codec,
  type Format,
  type InodeRecord,
} from './format.ts';
import { DirectoryInode, type Inode } from '../tree/inode.ts';
import type { Key, Store, StoreRecord } from '../store/store.ts';

/** Inode numbers that are looked for at a time, at first. */
const INODES_PER_READ = 10_000;

/** Told how much of a large disk has been read, from 0 to 1. */
type ReadProgress = ((part: number) => void) | undefined;

/** Bytes written by a journal record, with the record they come from. */
export interface Patch {
  readonly sequence: number;
  readonly offset: number;
  readonly data: Uint8Array;
}

/** A disk's contents as the tables and the journal give them. */
export interface Contents {
  readonly inodes: Map<number, InodeRecord>;
  /** Inode numbers by name, by directory. */
  readonly names: Map<number, Map<string, number>>;
  /** Bytes that are in the journal only, by inode and block, in order. */
  readonly patches: Map<number, Map<number, Patch[]>>;
  /** The first journal record that holds an inode, or a name, that is not in its table. */
  readonly inodeSequences: Map<number, number>;
  readonly nameSequences: { directory: number; name: string; sequence: number }[];
  readonly recordSizes: { sequence: number; bytes: number }[];
  readonly mounts: number[];
  /** What is damaged and left out, as sentences' parts for a message. */
  readonly damages: string[];
  nextIno: number;
  nextSequence: number;
}

/** What the disk was made with; if it has not been made yet, what it will be made with. */
export async function readFormat(store: Store): Promise<{ format: Format; isNew: boolean }> {
  const [record] = await store.read('meta', { from: 'format', to: 'format' });
  if (record !== undefined) return { format: decodeFormat(record.value), isNew: false };
  const [diskId = 0] = crypto.getRandomValues(new Uint32Array(1));
  return { format: { blockSize: DEFAULT_BLOCK_SIZE, diskId }, isNew: true };
}

/** What the tables and the journal hold, and the inodes with their names bound. */
export async function readTree(
  store: Store,
  codec: Codec,
  format: Format,
  onprogress?: ReadProgress,
): Promise<{ contents: Contents; inodes: Map<number, Inode> }> {
  const contents = await readContents(store, codec, onprogress);
  return { contents, inodes: buildTree(contents, format) };
}

/** Runs a step of reading; what is damaged is noted and gives undefined. */
export function tolerate<T>(damages: string[], step: () => T): T | undefined {
  try {
    return step();
  } catch (error) {
    if (!(error instanceof DiskError) || error.code !== 'EIO') throw error;
    damages.push(error.message);
    return undefined;
  }
}

/**
 * Reads the table of inodes, in parts, so that it can be said how far that has come.
 *
 * @param nextIno - all inode numbers are below it
 */
async function readInodes(
  store: Store,
  nextIno: number,
  onprogress: ReadProgress,
): Promise<StoreRecord[]> {
  const parts: StoreRecord[][] = [];
  let from = 0;
  for (let count = INODES_PER_READ; from + count < nextIno;) {
    const part = await store.read('inodes', { from, to: from + count - 1 });
    parts.push(part);
    from += count;
    onprogress?.(from / nextIno);
    // Where many files have gone, their numbers are passed quickly.
    if (part.length < count / 2) count *= 2;
  }
  parts.push(await store.read('inodes', { from, to: Infinity }));
  return parts.flat();
}

/** The next inode number, as the last record of the journal has it; 0 if that cannot be read. */
function nextInoOf(journal: readonly StoreRecord[], codec: Codec): number {
  const last = journal.at(-1);
  if (last === undefined) return 0;
  const { key, value } = last;
  return tolerate([], () => codec.decodeJournal(numberKey(key), value).nextIno) ?? 0;
}

async function readContents(
  store: Store,
  codec: Codec,
  onprogress: ReadProgress,
): Promise<Contents> {
  // The journal comes first: if an earlier owner that still runs commits between the reads, it takes
  // the number that this mount needs. The other way round, a checkpoint could be missed.
  const [journal, nameRecords] = await Promise.all([store.read('journal'), store.read('entries')]);
  const inodeRecords = await readInodes(store, nextInoOf(journal, codec), onprogress);
  const contents: Contents = {
    inodes: new Map(),
    names: new Map(),
    patches: new Map(),
    inodeSequences: new Map(),
    nameSequences: [],
    recordSizes: [],
    mounts: [],
    damages: [],
    nextIno: ROOT_INO + 1,
    nextSequence: 1,
  };
  for (const { key, value } of inodeRecords) {
    tolerate(contents.damages, () => {
      const ino = numberKey(key);
      contents.inodes.set(ino, codec.decodeInode(ino, value));
    });
  }
  for (const { key, value } of nameRecords) {
    const directory = typeof key === 'object' ? key[0] : NaN;
    tolerate(contents.damages, () => {
      const { ino, name } = codec.decodeEntry(directory, value);
      namesOf(contents, directory).set(name, ino);
    });
  }
  // What follows a damaged journal record cannot be applied: it builds on that.
  tolerate(contents.damages, () => replay(journal, codec, contents));
  return contents;
}

function replay(journal: readonly StoreRecord[], codec: Codec, contents: Contents): void {
  const { inodes, patches } = contents;
  const { blockSize } = codec;
  const nameSequences = new Map<string, { directory: number; name: string; sequence: number }>();
  const noteInode = (ino: number, sequence: number): void => {
    if (!contents.inodeSequences.has(ino)) contents.inodeSequences.set(ino, sequence);
  };
  const noteName = (directory: number, name: string, sequence: number): void => {
    const id = `${directory}/${name}`;
    if (!nameSequences.has(id)) nameSequences.set(id, { directory, name, sequence });
  };
  let previous: number | undefined;
  for (const { key, value } of journal) {
    const sequence = numberKey(key);
    const record = codec.decodeJournal(sequence, value);
    // Fences stay when the records around them go, so only records with changes must be in a row.
    const fence = record.entries.length === 1 && record.entries[0]?.kind === 'mount';
    if (!fence || previous !== undefined) {
      if (previous !== undefined && sequence !== previous + 1) {
        throw damaged(`journal record ${previous + 1} is missing`);
      }
      previous = sequence;
    }
    contents.recordSizes.push({ sequence, bytes: value.length });
    contents.nextSequence = sequence + 1;
    contents.nextIno = Math.max(contents.nextIno, record.nextIno);
    for (const entry of record.entries) {
      switch (entry.kind) {
        case 'mount':
          contents.mounts.push(sequence);
          break;
        case 'inode':
          inodes.set(entry.inode.ino, entry.inode);
          noteInode(entry.inode.ino, sequence);
          break;
        case 'removeInode':
          inodes.delete(entry.ino);
          patches.delete(entry.ino);
          noteInode(entry.ino, sequence);
          break;
        case 'entry':
          namesOf(contents, entry.directory).set(entry.name, entry.ino);
          noteName(entry.directory, entry.name, sequence);
          break;
        case 'removeEntry':
          namesOf(contents, entry.directory).delete(entry.name);
          noteName(entry.directory, entry.name, sequence);
          break;
        case 'truncate':
          for (const index of patches.get(entry.ino)?.keys() ?? []) {
            if (index >= entry.blocks) patches.get(entry.ino)?.delete(index);
          }
          break;
        case 'bytes': {
          const index = Math.floor(entry.offset / blockSize);
          const offset = entry.offset - index * blockSize;
          if (offset + entry.data.length > blockSize)
            throw damaged(`journal record ${sequence} is damaged`);
          let blocks = patches.get(entry.ino);
          if (blocks === undefined) patches.set(entry.ino, (blocks = new Map<number, Patch[]>()));
          let list = blocks.get(index);
          if (list === undefined) blocks.set(index, (list = []));
          list.push({ sequence, offset, data: entry.data });
          break;
        }
        case 'blocks':
          for (let index = entry.first; index < entry.first + entry.count; index++) {
            patches.get(entry.ino)?.delete(index);
          }
          break;
      }
    }
  }
  contents.nameSequences.push(...nameSequences.values());
}

/** Makes the inodes and binds their names; checks that the tree is one. */
function buildTree(contents: Contents, format: Format): Map<number, Inode> {
  const inodes = new Map<number, Inode>();
  for (const [ino, record] of contents.inodes) {
    inodes.set(ino, inodeFromRecord(record, format.blockSize));
  }
  for (const [number, names] of contents.names) {
    if (names.size === 0) continue;
    const directory = inodes.get(number);
    if (directory instanceof DirectoryInode) bindNames(directory, names, inodes, contents.damages);
    // Of a missing root it is said later.
    else if (number !== ROOT_INO) contents.damages.push(`directory ${number} is missing`);
  }
  return inodes;
}

/** Gives a directory its children; a name without an inode is a damage. */
export function bindNames(
  directory: DirectoryInode,
  names: ReadonlyMap<string, number> | undefined,
  inodes: ReadonlyMap<number, Inode>,
  damages: string[],
): void {
  for (const [name, ino] of names ?? []) {
    const inode = inodes.get(ino);
    if (inode === undefined) {
      damages.push(`"${name}" refers to the missing inode ${ino}`);
      continue;
    }
    directory.entries.set(name, inode);
    if (inode.type === 'directory') inode.parent = directory;
  }
}

function namesOf(contents: Contents, directory: number): Map<string, number> {
  let names = contents.names.get(directory);
  if (names === undefined) contents.names.set(directory, (names = new Map<string, number>()));
  return names;
}

function numberKey(key: Key): number {
  if (typeof key !== 'number') throw damaged('a key is not a number');
  return key;
}

function damaged(what: string): DiskError {
  return new DiskError('EIO', what);
}
