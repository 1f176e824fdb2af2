/** The records of the journal. docs/internals/disk-format.md describes the format. */
import type { FileInode, Inode } from '../tree/inode.ts';
import type { Page } from '../tree/page.ts';
import { ByteReader, ByteWriter } from './bytes.ts';
import { xxh32 } from './checksum.ts';
import {
  damaged,
  decodeInode,
  decodePacked,
  encodeInode,
  encodePacked,
  REMOVED,
  type Codec,
} from './format.ts';

/** A journal record stays below this size: browsers store values from 64 KiB on more slowly. */
const RECORD_LIMIT = 57_344;

/** Longest piece of data in one journal entry. */
const PIECE_LIMIT = 8192 - 64;

const RECORD_MAGIC = 0x314a5442;
const RECORD_HEADER = 8;

const tag = {
  mount: 1,
  inode: 2,
  removeInode: 3,
  entry: 4,
  removeEntry: 5,
  truncate: 6,
  bytes: 7,
  blocks: 8,
  packed: 9,
  group: 10,
  directory: 11,
} as const;

/** An entry of a journal record. */
export type JournalEntry =
  | { readonly kind: 'mount'; readonly seconds: number; readonly owner: string }
  | { readonly kind: 'inode'; readonly inode: Inode }
  | { readonly kind: 'removeInode'; readonly ino: number }
  | {
      readonly kind: 'name';
      readonly directory: number;
      readonly ino: number;
      readonly name: string;
    }
  | { readonly kind: 'truncate'; readonly ino: number; readonly blocks: number }
  | {
      readonly kind: 'bytes';
      readonly ino: number;
      readonly offset: number;
      readonly data: Uint8Array;
    }
  | {
      readonly kind: 'blocks';
      readonly ino: number;
      readonly first: number;
      readonly count: number;
    }
  | { readonly kind: 'packed'; readonly ino: number; readonly data: Uint8Array }
  | { readonly kind: 'group'; readonly index: number }
  | { readonly kind: 'directory'; readonly ino: number };

/** A journal record read back. */
export interface JournalRecord {
  /** The next inode number to give out. */
  readonly nextIno: number;
  readonly entries: readonly JournalEntry[];
}

/** Reads `journal[sequence]`. */
export function decodeJournal(codec: Codec, sequence: number, bytes: Uint8Array): JournalRecord {
  const what = `journal record ${sequence}`;
  const reader = new ByteReader(bytes);
  if (
    reader.uint32() !== RECORD_MAGIC ||
    reader.uint32() !== xxh32(bytes, RECORD_HEADER, bytes.length, codec.seed(sequence, 0)) ||
    reader.varint() !== sequence
  ) {
    throw damaged(what);
  }
  const nextIno = reader.varint();
  const entries: JournalEntry[] = [];
  while (!reader.done) entries.push(decodeEntry(reader, codec.blockSize, what));
  return { nextIno, entries };
}

function decodeEntry(reader: ByteReader, blockSize: number, what: string): JournalEntry {
  switch (reader.uint8()) {
    case tag.mount:
      return { kind: 'mount', seconds: reader.varint(), owner: reader.string() };
    case tag.inode:
      return { kind: 'inode', inode: decodeInode(reader, blockSize) };
    case tag.removeInode:
      return { kind: 'removeInode', ino: reader.varint() };
    case tag.entry:
      return {
        kind: 'name',
        directory: reader.varint(),
        ino: reader.varint(),
        name: reader.string(),
      };
    case tag.removeEntry:
      return { kind: 'name', directory: reader.varint(), ino: REMOVED, name: reader.string() };
    case tag.truncate:
      return { kind: 'truncate', ino: reader.varint(), blocks: reader.varint() };
    case tag.bytes: {
      const ino = reader.varint();
      const offset = reader.varint();
      const data = reader.bytes(reader.varint());
      if ((offset % blockSize) + data.length > blockSize) throw damaged(what);
      return { kind: 'bytes', ino, offset, data };
    }
    case tag.blocks:
      return {
        kind: 'blocks',
        ino: reader.varint(),
        first: reader.varint(),
        count: reader.varint(),
      };
    case tag.packed:
      return { kind: 'packed', ino: reader.varint(), data: decodePacked(reader) };
    case tag.group:
      return { kind: 'group', index: reader.varint() };
    case tag.directory:
      return { kind: 'directory', ino: reader.varint() };
    default:
      throw damaged(what);
  }
}

/** Fills the journal records of one commit: as many as its entries need, usually one. */
export class JournalWriter {
  readonly #codec: Codec;
  readonly #writer = new ByteWriter();
  #records: { sequence: number; value: Uint8Array }[] = [];
  #sequence = 0;
  #nextIno = 0;
  /** The open record takes no more entries. */
  #sealed = false;

  constructor(codec: Codec) {
    this.#codec = codec;
  }

  /** Starts a commit whose first record has this sequence number. */
  begin(sequence: number, nextIno: number): void {
    this.#records = [];
    this.#sequence = sequence;
    this.#nextIno = nextIno;
    this.#open();
  }

  /** The mount entry has a record of its own, which stays when the records around it go. */
  mount(seconds: number, owner: string): void {
    const writer = this.#entry(tag.mount);
    writer.varint(seconds);
    writer.string(owner);
    this.#sealed = true;
  }

  inode(inode: Inode): void {
    encodeInode(this.#entry(tag.inode), inode);
  }

  removeInode(ino: number): void {
    this.#entry(tag.removeInode).varint(ino);
  }

  /** The data of a small file. */
  packed(file: FileInode): void {
    const writer = this.#entry(tag.packed);
    writer.varint(file.ino);
    encodePacked(writer, file);
  }

  /** @param ino - {@link REMOVED} for a name that is gone */
  name(directory: number, name: string, ino: number): void {
    const writer = this.#entry(ino === REMOVED ? tag.removeEntry : tag.entry);
    writer.varint(directory);
    if (ino !== REMOVED) writer.varint(ino);
    writer.string(name);
  }

  /** The commit writes this group to its table. */
  group(index: number): void {
    this.#entry(tag.group).varint(index);
  }

  /** The commit writes the names of this directory to their table. */
  directory(ino: number): void {
    this.#entry(tag.directory).varint(ino);
  }

  truncate(ino: number, blocks: number): void {
    const writer = this.#entry(tag.truncate);
    writer.varint(ino);
    writer.varint(blocks);
  }

  /** The page's bytes `[from, to)`, in pieces that fit into a record. */
  bytes(page: Page, from: number, to: number): void {
    for (let at = from; at < to; at += PIECE_LIMIT) {
      const end = Math.min(to, at + PIECE_LIMIT);
      const writer = this.#entry(tag.bytes);
      writer.varint(page.inode.ino);
      writer.varint(page.index * this.#codec.blockSize + at);
      writer.varint(end - at);
      writer.bytes(page.bytes, at, end);
    }
  }

  blocks(ino: number, first: number, count: number): void {
    const writer = this.#entry(tag.blocks);
    writer.varint(ino);
    writer.varint(first);
    writer.varint(count);
  }

  /** Ends the commit: its records in order, with consecutive sequence numbers. */
  finish(): readonly { sequence: number; value: Uint8Array }[] {
    this.#close();
    return this.#records;
  }

  #open(): void {
    this.#writer.clear();
    this.#writer.uint32(RECORD_MAGIC);
    this.#writer.uint32(0);
    this.#writer.varint(this.#sequence);
    this.#writer.varint(this.#nextIno);
  }

  #close(): void {
    const writer = this.#writer;
    const seed = this.#codec.seed(this.#sequence, 0);
    writer.setUint32(4, xxh32(writer.view(), RECORD_HEADER, writer.length, seed));
    this.#records.push({ sequence: this.#sequence, value: writer.finish() });
    this.#sequence++;
    this.#sealed = false;
  }

  #entry(kind: number): ByteWriter {
    // The longest entry (a piece of data, or a link's target of 4 KiB) still fits behind the limit.
    if (this.#sealed || this.#writer.length >= RECORD_LIMIT - PIECE_LIMIT) {
      this.#close();
      this.#open();
    }
    this.#writer.uint8(kind);
    return this.#writer;
  }
}
