/** The records of the tables. docs/internals/disk-format.md describes the format. */
import { ByteReader, ByteWriter } from './bytes.ts';
import { xxh32 } from './checksum.ts';
import { DiskError } from '../error.ts';
import {
  DirectoryInode,
  FileInode,
  GROUP_SIZE,
  SymlinkInode,
  type Inode,
  type InodeGroup,
  type Timestamp,
} from '../tree/inode.ts';
import { noBytes, type Page } from '../tree/page.ts';

/** The version of the format that this code writes. It also reads version 1. */
export const FORMAT_VERSION = 3;

/** The same format in IndexedDB, from the first extent on that is stored as a Blob. */
const BLOBS_VERSION = 4;

/** Bytes of file data in a block of a new disk. */
export const DEFAULT_BLOCK_SIZE = 16384;

/** Blocks in an extent of a new disk. */
export const DEFAULT_EXTENT_BLOCKS = 32;

/** The same for a disk that Firefox creates. Only earlier releases write its extents. */
export const FIREFOX_EXTENT_BLOCKS = 64;

/** The data of a file of up to this many bytes is stored in its inode's group. */
export const PACK_LIMIT = 4096;

/** In the key of an extent, this is added to its index. No block has such an index. */
export const EXTENT_KEYS = 2 ** 32;

/** The inode number that stands for a removed name. */
export const REMOVED = 0;

/** `entries[[ORPHANS, index]]` exists if that group has inodes without links. */
export const ORPHANS = 0;

/** Bytes of a checksum. */
const CHECKSUM = 4;

/** The start of the format record. */
export const FORMAT_MAGIC = 'BACKTABD';

const inodeTypes = ['file', 'directory', 'symlink'] as const;

/** The bits of an inode's type byte. */
const TYPE = 3;
const PACKED = 4;
const EXTENTS = 8;

/** What a disk is made with, once. */
export interface Format {
  /** Bytes of file data per block: a power of two from 4 KiB to 32 KiB. */
  readonly blockSize: number;
  /** Blocks in a full extent. */
  readonly extentBlocks: number;
  /** A random number below 2^32 that seeds the checksums. */
  readonly diskId: number;
}

/** An inode of a group's record, with its data if it is a small file. */
export interface StoredInode {
  readonly inode: Inode;
  readonly data: Uint8Array | undefined;
}

/** The index of the group that an inode belongs to. */
export function groupIndexOf(ino: number): number {
  return Math.floor(ino / GROUP_SIZE);
}

/** The value of `meta['format']`. */
export function encodeFormat(format: Format, version = FORMAT_VERSION): Uint8Array {
  const writer = new ByteWriter();
  for (const char of FORMAT_MAGIC) writer.uint8(char.charCodeAt(0));
  writer.uint32(version);
  writer.uint32(format.blockSize);
  writer.uint32(format.diskId);
  writer.uint32(format.extentBlocks);
  writer.uint32(xxh32(writer.view(), 0, writer.length, 0));
  return writer.finish();
}

/**
 * Reads the format record.
 *
 * @param extentBlocks - what a disk of version 1 gets
 * @throws DiskError EIO for anything but an intact record, EINVAL for a version this code cannot read.
 */
export function decodeFormat(
  bytes: Uint8Array,
  extentBlocks: number,
): Format & { version: number } {
  const reader = new ByteReader(bytes);
  for (const char of FORMAT_MAGIC) {
    if (reader.uint8() !== char.charCodeAt(0))
      throw new DiskError('EIO', 'this is not a backtab disk');
  }
  const stored = reader.uint32();
  const version = stored === BLOBS_VERSION ? FORMAT_VERSION : stored;
  if (version > FORMAT_VERSION) {
    throw new DiskError(
      'EINVAL',
      `the disk has format version ${version} and this backtab reads versions up to ${BLOBS_VERSION}: use a newer backtab`,
    );
  }
  const format = {
    version,
    blockSize: reader.uint32(),
    diskId: reader.uint32(),
    extentBlocks: version === FORMAT_VERSION ? reader.uint32() : extentBlocks,
  };
  const isIntact = reader.uint32() === xxh32(bytes, 0, bytes.length - CHECKSUM, 0) && reader.done;
  // A store turns version 2 into 1 when it has replayed the write-ahead log.
  const isUsable = format.blockSize >= PACK_LIMIT && format.extentBlocks > 0;
  if (!isIntact || !isUsable || (version !== 1 && version !== FORMAT_VERSION)) {
    throw new DiskError('EIO', 'the format record is damaged: restore the disk from a copy');
  }
  return format;
}

/** The format record of the same disk with Blobs. Undefined unless this one is intact and current. */
export function markBlobs(bytes: Uint8Array): Uint8Array | undefined {
  try {
    const format = decodeFormat(bytes, DEFAULT_EXTENT_BLOCKS);
    return format.version === FORMAT_VERSION ? encodeFormat(format, BLOBS_VERSION) : undefined;
  } catch {
    // The next mount reports the damage.
    return undefined;
  }
}

/** Reads a format record in which one bit may be flipped. Nothing can be salvaged without it. */
export function repairFormat(bytes: Uint8Array): ReturnType<typeof decodeFormat> | undefined {
  for (let bit = -1; bit < 8 * bytes.length; bit++) {
    const repaired = bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
    try {
      return decodeFormat(repaired, DEFAULT_EXTENT_BLOCKS);
    } catch {
      // It is another bit.
    }
  }
  return undefined;
}

function encodeTime(writer: ByteWriter, time: Timestamp): void {
  writer.signed(time.seconds);
  writer.varint(time.nanoseconds);
}

function decodeTime(reader: ByteReader, time: Timestamp): void {
  time.set(reader.signed(), reader.varint());
}

/** Writes an inode as groups and the journal hold it. */
export function encodeInode(writer: ByteWriter, inode: Inode): void {
  const file = inode.type === 'file' ? inode : undefined;
  const extentEnd = file?.extentEnd ?? 0;
  writer.varint(inode.ino);
  writer.uint8(
    inodeTypes.indexOf(inode.type) | (file?.packed ? PACKED : 0) | (extentEnd === 0 ? 0 : EXTENTS),
  );
  writer.varint(inode.mode);
  writer.varint(inode.uid);
  writer.varint(inode.gid);
  writer.varint(inode.nlink);
  writer.varint(inode.type === 'symlink' ? 0 : inode.size);
  encodeTime(writer, inode.accessed);
  encodeTime(writer, inode.modified);
  encodeTime(writer, inode.changed);
  if (inode.type === 'symlink') writer.string(inode.target);
  if (extentEnd !== 0) writer.varint(extentEnd);
}

/** Reads what {@link encodeInode} wrote. A directory is not loaded yet. */
export function decodeInode(reader: ByteReader, blockSize: number): Inode {
  const ino = reader.varint();
  const bits = reader.uint8();
  const type = inodeTypes[bits & TYPE];
  if (type === undefined || bits > (type === 'file' ? PACKED | EXTENTS : TYPE)) {
    throw damaged(`inode ${ino}`);
  }
  const mode = reader.varint();
  const inode =
    type === 'file'
      ? new FileInode(ino, mode)
      : type === 'directory'
        ? new DirectoryInode(ino, mode)
        : new SymlinkInode(ino, mode, '');
  inode.uid = reader.varint();
  inode.gid = reader.varint();
  inode.nlink = reader.varint();
  const size = reader.varint();
  decodeTime(reader, inode.accessed);
  decodeTime(reader, inode.modified);
  decodeTime(reader, inode.changed);
  inode.stored = true;
  if (inode.type === 'symlink') {
    inode.target = reader.string();
  } else if (inode.type === 'directory') {
    inode.isLoaded = false;
    inode.hasRecords = true;
    inode.storedSize = size;
  } else {
    inode.size = size;
    inode.cutSize = size;
    inode.packed = (bits & PACKED) !== 0;
    inode.storedBlocks = inode.packed && size <= blockSize ? 0 : Math.ceil(size / blockSize);
    if ((bits & EXTENTS) !== 0) inode.extentEnd = reader.varint();
  }
  return inode;
}

/** The bytes of a small file that are stored; any others are zeros. */
export function packedLength(file: FileInode): number {
  return Math.min(file.size, file.pages.get(0)?.bytes.length ?? 0, PACK_LIMIT);
}

/** Writes the data of a small file, which is in memory. */
export function encodePacked(writer: ByteWriter, file: FileInode): void {
  const length = packedLength(file);
  writer.varint(length);
  writer.bytes(file.pages.get(0)?.bytes ?? noBytes, 0, length);
}

/** Reads what {@link encodePacked} wrote. */
export function decodePacked(reader: ByteReader): Uint8Array {
  const length = reader.varint();
  if (length > PACK_LIMIT) throw damaged('the data of a small file');
  return reader.bytes(length);
}

/** Encodes and checks the records of one disk. */
export class Codec {
  readonly blockSize: number;
  readonly extentBlocks: number;
  /** Bytes of a whole block with its checksum. */
  readonly stride: number;
  readonly #seed: number;
  readonly #writer = new ByteWriter();

  constructor(format: Format) {
    this.blockSize = format.blockSize;
    this.extentBlocks = format.extentBlocks;
    this.stride = format.blockSize + CHECKSUM;
    this.#seed = format.diskId;
  }

  /** The value of `inodes[index]`, for a group that is complete. */
  encodeGroup(group: InodeGroup): Uint8Array {
    const writer = this.#begin();
    for (const inode of group.slots) {
      if (!inode) continue;
      encodeInode(writer, inode);
      if (inode.type === 'file' && inode.packed) encodePacked(writer, inode);
    }
    return this.#seal(group.index, 0);
  }

  decodeGroup(index: number, bytes: Uint8Array): StoredInode[] {
    const what = `inode group ${index}`;
    const reader = this.open(bytes, index, 0, what);
    const stored: StoredInode[] = [];
    while (!reader.done) {
      const inode = decodeInode(reader, this.blockSize);
      if (groupIndexOf(inode.ino) !== index) throw damaged(what);
      const isPacked = inode.type === 'file' && inode.packed;
      stored.push({ inode, data: isPacked ? decodePacked(reader) : undefined });
    }
    return stored;
  }

  /** The value of `entries[[directory, part]]`: at least one name, with its inode or {@link REMOVED}. */
  encodeNames(
    directory: number,
    part: number,
    names: { keys(): Iterable<string>; values(): Iterable<Inode | number> },
  ): Uint8Array {
    const writer = this.#begin();
    // One string decodes many times faster than one for each name.
    writer.string([...names.keys()].join('/'));
    for (const child of names.values())
      writer.varint(typeof child === 'object' ? child.ino : child);
    return this.#seal(directory, part);
  }

  /** Calls `each` for the names of a record, and returns their number. */
  decodeNames(
    directory: number,
    part: number,
    bytes: Uint8Array,
    each: (name: string, ino: number) => void,
  ): number {
    const what = `a record of directory ${directory}`;
    const reader = this.open(bytes, directory, part, what);
    const names = reader.string().split('/');
    for (const name of names) each(name, reader.varint());
    if (!reader.done) throw damaged(what);
    return names.length;
  }

  /** Bytes of the value of consecutive pages: one block, or an extent. */
  sizeOfBlocks({ inode, index }: Page, count: number): number {
    return Math.min(count * this.blockSize, inode.size - index * this.blockSize) + count * CHECKSUM;
  }

  /** Fills a buffer of {@link sizeOfBlocks} with each page's data and checksum. */
  encodeBlocks(pages: readonly Page[], value: Uint8Array): Uint8Array {
    const view = new DataView(value.buffer, value.byteOffset);
    let at = 0;
    for (const page of pages) {
      const end = Math.min(at + this.blockSize, value.length - CHECKSUM);
      page.copy(0, value.subarray(at, end));
      view.setUint32(end, xxh32(value, at, end, this.seed(page.inode.ino, page.index)), true);
      at = end + CHECKSUM;
    }
    return value;
  }

  /** The value of a block or an extent that has only zeros: its first block, without data. */
  encodeZeros(first: Page): Uint8Array {
    return this.encodeBlocks([first], new Uint8Array(CHECKSUM));
  }

  /** The data of a block, as a view of its value. */
  decodeBlock(ino: number, index: number, value: Uint8Array): Uint8Array {
    const length = value.length - CHECKSUM;
    if (
      length < 0 ||
      length > this.blockSize ||
      new ByteReader(value, length).uint32() !== xxh32(value, 0, length, this.seed(ino, index))
    ) {
      throw damaged(`block ${index} of inode ${ino}`);
    }
    return value.subarray(0, length);
  }

  /** The values of an extent's blocks, as views of it. */
  splitExtent(value: Uint8Array): Uint8Array[] {
    const { stride } = this;
    const length = Math.min(Math.ceil(value.length / stride), this.extentBlocks);
    return Array.from({ length }, (_, i) => value.subarray(i * stride, (i + 1) * stride));
  }

  /** The end of a range of blocks, moved to the end of the extent that it may lie in. */
  alignEnd(file: FileInode, end: number): number {
    const aligned = Math.ceil(end / this.extentBlocks) * this.extentBlocks;
    return Math.max(end, Math.min(aligned, file.extentEnd));
  }

  /** The seed of a record's checksum, from the one or two numbers of its key. */
  seed(first: number, second: number): number {
    return (this.#seed + Math.imul(first | 0, 0x9e3779b1) + Math.imul(second | 0, 0x85ebca77)) | 0;
  }

  /** A reader of what follows the checksum at the start of a record. */
  open(bytes: Uint8Array, first: number, second: number, what: string): ByteReader {
    if (
      bytes.length < CHECKSUM ||
      new ByteReader(bytes).uint32() !==
        xxh32(bytes, CHECKSUM, bytes.length, this.seed(first, second))
    ) {
      throw damaged(what);
    }
    return new ByteReader(bytes, CHECKSUM);
  }

  #begin(): ByteWriter {
    this.#writer.clear();
    this.#writer.uint32(0);
    return this.#writer;
  }

  #seal(first: number, second: number): Uint8Array {
    const writer = this.#writer;
    writer.setUint32(0, xxh32(writer.view(), CHECKSUM, writer.length, this.seed(first, second)));
    return writer.finish();
  }
}

/** The error for a record that fails its check. */
export function damaged(what: string): DiskError {
  return new DiskError('EIO', `${what} is damaged`);
}
