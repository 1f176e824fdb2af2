/** The bytes of a disk's file. See docs/internals/disk-file.md. */
import { crc32 } from 'node:zlib';
import type { Host } from '../../../host/host.ts';
import { randomUint32 } from '../../../host/random.ts';
import { ByteReader, ByteWriter } from '../../commit/bytes.ts';
import { decodeKey, encodeKey } from '../key-format.ts';
import type { Key, KeyRange, StoreOperation, Table } from '../store.ts';
import type { BytesAt } from './io.ts';

const MAGIC = 'BACKTABF';
/** Version 1 is an SQLite database. */
const VERSION = 2;

/** Each slot has a page of its own, so that a torn write harms nothing else. */
const PAGE_SIZE = 4096;
const SLOT_SIZE = 512;
const RECEIPT_SIZE = 16;
/** The most UTF-16 code units of an owner's name that always fit into a slot. */
const OWNER_LENGTH = 140;

/** The bytes before the first frame or value: the magic number's page and two slots. */
export const HEADER_SIZE = 3 * PAGE_SIZE;

/** The bytes of a frame's length and checksum. */
export const FRAME_PREFIX_SIZE = 8;

/** The most bytes that are held in memory to verify a frame's values. */
const VERIFY_SIZE = 1 << 20;

// Frames contain indexes into these lists.
const kinds = ['put', 'delete', 'refer'] as const;
const tables: readonly Table[] = ['meta', 'journal', 'inodes', 'entries', 'blocks'];

/** A place between two frames. */
export interface Position {
  readonly offset: number;
  /** The seed of the next frame's checksum, which is the previous frame's checksum. */
  readonly seed: number;
}

/** Where to start reading a file. Of its two slots, the intact one with the higher generation counts. */
export interface Slot {
  readonly generation: number;
  /** Changes before bytes that a reader may still need are overwritten. */
  readonly epoch: number;
  /** The newest index frame that is known to be durable. */
  readonly index: Position;
  /** Everything before this offset was durable when the slot was written. */
  readonly syncedEnd: number;
  /** The last owner's name, for messages. */
  readonly owner: string;
  /** The file as its owner found it, or compacted it in place. Undefined once it is closed. */
  readonly opened?: { readonly size: number; readonly index: Position } | undefined;
}

/** Where a record's value is in the file. */
export interface Entry {
  readonly table: Table;
  readonly key: Key;
  readonly offset: number;
  readonly length: number;
}

/** A change of the index. */
export type Change = Entry | { readonly table: Table; readonly range: KeyRange };

/** A frame without its values. */
export interface Frame {
  readonly changes: readonly Change[];
  readonly valuesOffset: number;
  readonly valuesChecksum: number;
  readonly end: Position;
}

/** The first bytes of a file. */
export function encodeMagic(): Uint8Array {
  const bytes = Buffer.alloc(MAGIC.length + 4, MAGIC);
  bytes.writeUInt32LE(VERSION, MAGIC.length);
  return bytes;
}

/** Whether a file starts as one of this version does. */
export function hasMagic(header: Uint8Array): boolean {
  return encodeMagic().every((byte, at) => header[at] === byte);
}

/**
 * Whether a file is of version 1, given its header. Otherwise it is of this version, or what damage
 * has left of one.
 *
 * @throws Error if it is neither.
 */
export function isSqlite(header: Uint8Array): boolean {
  const start = String.fromCharCode(...header.subarray(0, 16));
  // SQLite leaves an empty file if it is killed while it creates a database.
  if (start === '' || start === 'SQLite format 3\0') return true;
  const isCutOff = encodeMagic().every((byte, at) => (header[at] ?? byte) === byte);
  if (isCutOff || newestSlot(header) !== undefined || !header.some(Boolean)) return false;
  if (start.startsWith(MAGIC)) throw newerVersion();
  throw new Error('it is not the file of a disk; move it away, or restore the disk from a copy');
}

/** The file has lost synced data. The message says which. */
export class DamagedFile extends Error {}

export function newerVersion(): Error {
  return new Error('a newer version of backtab has written it; update backtab');
}

export function corrupt(): Error {
  return new Error('it is corrupt or incomplete; restore the disk from a copy');
}

/** The offset of the slot that a generation is written to. */
export function slotOffset(generation: number): number {
  return (1 + (generation % 2)) * PAGE_SIZE;
}

export function encodeSlot({
  generation,
  epoch,
  index,
  syncedEnd,
  owner,
  opened,
}: Slot): Uint8Array {
  const writer = new ByteWriter();
  writer.uint32(0);
  for (const number of [generation, epoch, index.offset, syncedEnd]) writer.varint(number);
  writer.uint32(index.seed);
  writer.string(owner.slice(0, OWNER_LENGTH));
  if (opened !== undefined) {
    writer.varint(opened.size);
    writer.varint(opened.index.offset);
    writer.uint32(opened.index.seed);
  }
  while (writer.length < SLOT_SIZE) writer.uint8(0);
  writer.setUint32(0, crc32(writer.view().subarray(4, SLOT_SIZE)));
  return writer.finish();
}

/** The slot that counts in a file's header, or undefined if neither is intact. */
export function newestSlot(header: Uint8Array): Slot | undefined {
  const [even, odd] = [0, 1].map((generation) => decodeSlot(header, slotOffset(generation)));
  return even !== undefined && even.generation > (odd?.generation ?? -1) ? even : odd;
}

function decodeSlot(header: Uint8Array, at: number): Slot | undefined {
  if (header.length < at + SLOT_SIZE) return undefined;
  const reader = new ByteReader(header, at, at + SLOT_SIZE);
  if (reader.uint32() !== crc32(header.subarray(at + 4, at + SLOT_SIZE))) return undefined;
  const generation = reader.varint();
  const epoch = reader.varint();
  const offset = reader.varint();
  const syncedEnd = reader.varint();
  const index = { offset, seed: reader.uint32() };
  const owner = reader.string();
  const size = reader.varint();
  const opened =
    size === 0 ? undefined : { size, index: { offset: reader.varint(), seed: reader.uint32() } };
  return { generation, epoch, index, syncedEnd, owner, opened };
}

/** Whether two headers have the same slots. */
export function haveSameSlots(a: Uint8Array, b: Uint8Array): boolean {
  return [slotOffset(0), slotOffset(1)].every(
    (at) => Buffer.compare(a.subarray(at, at + SLOT_SIZE), b.subarray(at, at + SLOT_SIZE)) === 0,
  );
}

/** A receipt is on the page of the next slot, so that only one slot's page is ever unsynced. */
export function receiptOffset(generation: number): number {
  return slotOffset(generation + 1) + SLOT_SIZE;
}

/** Encodes a receipt, which says that a sync up to `syncedEnd` has completed since a slot. */
export function encodeReceipt({ generation, epoch }: Slot, syncedEnd: number): Uint8Array {
  const bytes = Buffer.alloc(RECEIPT_SIZE);
  bytes.writeUIntLE(generation, 4, 6);
  bytes.writeUIntLE(syncedEnd, 10, 6);
  bytes.writeUInt32LE(crc32(bytes.subarray(4), epoch));
  return bytes;
}

/** The offset up to which a slot and the receipts since then say that the file was synced. */
export function syncedEndOf(header: Uint8Array, { generation, epoch, syncedEnd }: Slot): number {
  const ends = [receiptOffset(0), receiptOffset(1)].map((at) => {
    const bytes = Buffer.from(header.subarray(at, at + RECEIPT_SIZE));
    const isIntact =
      bytes.length === RECEIPT_SIZE && bytes.readUInt32LE() === crc32(bytes.subarray(4), epoch);
    return isIntact && bytes.readUIntLE(4, 6) >= generation ? bytes.readUIntLE(10, 6) : 0;
  });
  return Math.max(syncedEnd, ...ends);
}

/** Encodes a transaction as the frame that follows `seed`. Its values follow these bytes. */
export function encodeCommit(
  host: Host,
  operations: readonly StoreOperation[],
  seed: number,
): Uint8Array {
  let [length, checksum] = [0, 0];
  for (const operation of operations) {
    // zlib resets the checksum for an empty buffer, which has no address.
    if (operation.kind === 'delete' || operation.value.length === 0) continue;
    length += operation.value.length;
    checksum = crc32(operation.value, checksum);
  }
  const writer = beginFrame(host, length, checksum);
  for (const operation of operations) {
    if (operation.kind === 'delete') {
      encodeTarget(writer, 'delete', operation.table, operation.range.from);
      encodeKey(writer, operation.range.to);
    } else {
      encodeTarget(writer, 'put', operation.table, operation.key);
      writer.varint(operation.value.length);
    }
  }
  return endFrame(writer, seed);
}

/** Encodes a frame that refers to all values of a disk. */
export function encodeIndex(host: Host, entries: readonly Entry[], seed: number): Uint8Array {
  const writer = beginFrame(host, 0, 0);
  for (const { table, key, offset, length } of entries) {
    encodeTarget(writer, 'refer', table, key);
    writer.varint(length);
    writer.varint(offset);
  }
  return endFrame(writer, seed);
}

/** The most bytes of an index frame without entries. */
export const EMPTY_INDEX_SIZE = FRAME_PREFIX_SIZE + 9;

/** The most bytes that an entry with this key adds to an index frame. */
export function indexedSize(key: Key): number {
  const text = typeof key === 'object' ? key[1] : key;
  return 36 + (typeof text === 'string' ? 3 * text.length : 0);
}

/** The size of the frame that starts with these bytes, without its values. */
export function frameSize(prefix: Uint8Array): number {
  return FRAME_PREFIX_SIZE + new ByteReader(prefix).uint32();
}

/** The position behind a frame without values, which was just encoded for `offset`. */
export function positionAfter(frame: Uint8Array, offset: number): Position {
  return { offset: offset + frame.length, seed: new ByteReader(frame, 4).uint32() };
}

/** Decodes the {@link frameSize} bytes at a position. Returns undefined unless they follow from it. */
export function decodeFrame(bytes: Uint8Array, at: Position): Frame | undefined {
  if (bytes.length < EMPTY_INDEX_SIZE) return undefined;
  const checksum = crc32(bytes.subarray(FRAME_PREFIX_SIZE), at.seed);
  return checksum === positionAfter(bytes, 0).seed ? decodeUnchecked(bytes, at.offset) : undefined;
}

/** Decodes the frame at `start` without verifying its checksum. It throws if the frame is malformed. */
export function decodeUnchecked(bytes: Uint8Array, start: number): Frame {
  const { offset: valuesOffset, seed } = positionAfter(bytes, start);
  const reader = new ByteReader(bytes, FRAME_PREFIX_SIZE + 4);
  const valuesChecksum = reader.uint32();
  const end = { offset: valuesOffset + reader.varint(), seed };
  const changes: Change[] = [];
  for (let offset = valuesOffset; !reader.done;) {
    const change = decodeChange(reader, offset);
    changes.push(change);
    // An index refers only to values elsewhere.
    if ('offset' in change && change.offset === offset) offset += change.length;
  }
  return { changes, valuesOffset, valuesChecksum, end };
}

/** Decodes a change, whose value is at `offset` if it is a put. It throws if that is malformed. */
export function decodeChange(reader: ByteReader, offset: number): Change {
  const tag = reader.uint8();
  const kind = kinds[Math.floor(tag / tables.length)];
  const table = tables[tag % tables.length];
  if (kind === undefined || table === undefined) throw corrupt();
  const key = decodeKey(reader);
  if (kind === 'delete') return { table, range: { from: key, to: decodeKey(reader) } };
  const length = reader.varint();
  return { table, key, offset: kind === 'put' ? offset : reader.varint(), length };
}

/** A quick test of whether bytes start as a change of an index, or else of a commit, does. */
export function mayBeChange(bytes: Buffer, at: number, ofIndex: boolean): boolean {
  const tag = bytes.readUInt8(at);
  const kind = kinds[Math.floor(tag / tables.length)];
  if (kind === undefined || (kind === 'refer') !== ofIndex) return false;
  const table = tables[tag % tables.length];
  const parts = table === 'entries' || table === 'blocks' ? 2 : 1;
  return bytes[at + 1] === parts && bytes[at + 2] === (table === 'meta' ? 2 : 0);
}

/** Whether a frame's values match their checksum. */
export function hasIntactValues(
  { valuesOffset, valuesChecksum, end }: Frame,
  bytesAt: BytesAt,
): boolean {
  let checksum = 0;
  for (let offset = valuesOffset; offset < end.offset; offset += VERIFY_SIZE) {
    const bytes = bytesAt(offset, Math.min(VERIFY_SIZE, end.offset - offset));
    if (bytes === undefined) return false;
    checksum = crc32(bytes, checksum);
  }
  return checksum === valuesChecksum;
}

function beginFrame(host: Host, valuesLength: number, valuesChecksum: number): ByteWriter {
  const writer = new ByteWriter();
  writer.uint32(0);
  writer.uint32(0);
  // Otherwise, repeating a commit that a crash has torn would revive the frames behind it.
  writer.uint32(randomUint32(host));
  writer.uint32(valuesChecksum);
  writer.varint(valuesLength);
  return writer;
}

function encodeTarget(
  writer: ByteWriter,
  kind: (typeof kinds)[number],
  table: Table,
  key: Key,
): void {
  writer.uint8(kinds.indexOf(kind) * tables.length + tables.indexOf(table));
  encodeKey(writer, key);
}

function endFrame(writer: ByteWriter, seed: number): Uint8Array {
  writer.setUint32(0, writer.length - FRAME_PREFIX_SIZE);
  writer.setUint32(4, crc32(writer.view().subarray(FRAME_PREFIX_SIZE, writer.length), seed));
  return writer.finish();
}
