/** How a log is written: docs/internals/disk-format.md has the whole of it. */
import { ByteReader, ByteWriter } from '../../commit/bytes.ts';
import { xxh32 } from '../../commit/checksum.ts';
import { DiskError } from '../../error.ts';
import { tables, type Key, type StoreOperation } from '../store.ts';

/** Bytes that the header has for itself, before the first area. */
export const HEADER_SIZE = 4096;

/**
 * Bytes of each of the two areas. One takes what is written while what the other has goes on to the
 * store.
 */
export const AREA_SIZE = 8 << 20;

/** Bytes before what a record holds: its length and its checksum. */
export const RECORD_HEADER = 8;

const HEADER_MAGIC = 'BACKTABL';
const HEADER_VERSION = 1;

const kinds = ['put', 'add', 'delete'] as const;

/**
 * From where on a log has what its store lacks: the mark of a disk that has one in use. It changes in
 * one transaction with what the store takes over.
 */
export interface LogMark {
  /** Random, chosen when the disk begins to use its log: what an earlier use has left is not valid. */
  readonly epoch: number;
  /** Counts the areas as they are begun. All before this one are in the store. */
  readonly generation: number;
  /** Of the first record that the store may lack. */
  readonly sequence: number;
}

export function encodeMark({ epoch, generation, sequence }: LogMark): Uint8Array {
  const writer = new ByteWriter();
  writer.uint32(epoch);
  writer.varint(generation);
  writer.varint(sequence);
  writer.uint32(xxh32(writer.view(), 0, writer.length, 0));
  return writer.finish();
}

export function decodeMark(bytes: Uint8Array): LogMark {
  const reader = new ByteReader(bytes);
  const mark = { epoch: reader.uint32(), generation: reader.varint(), sequence: reader.varint() };
  if (reader.uint32() !== xxh32(bytes, 0, bytes.length - 4, 0) || !reader.done) {
    throw new DiskError(
      'EIO',
      'the write-ahead log position is damaged: restore the disk from a copy',
    );
  }
  return mark;
}

/** @param made - when the file was made, in seconds since 1970 */
export function encodeHeader(made: number): Uint8Array {
  const writer = new ByteWriter();
  for (const char of HEADER_MAGIC) writer.uint8(char.charCodeAt(0));
  writer.uint32(HEADER_VERSION);
  writer.varint(made);
  writer.uint32(xxh32(writer.view(), 0, writer.length, 0));
  return writer.finish();
}

/** When the file was made; undefined for a file without an intact header of this version. */
export function decodeHeader(bytes: Uint8Array): number | undefined {
  try {
    const reader = new ByteReader(bytes);
    for (const char of HEADER_MAGIC) if (reader.uint8() !== char.charCodeAt(0)) return undefined;
    if (reader.uint32() !== HEADER_VERSION) return undefined;
    const made = reader.varint();
    const { length } = encodeHeader(made);
    return reader.uint32() === xxh32(bytes, 0, length - 4, 0) ? made : undefined;
  } catch {
    return undefined;
  }
}

/** Where the area of a generation begins in the file. */
export function areaOf(generation: number): number {
  return HEADER_SIZE + (generation % 2) * AREA_SIZE;
}

/**
 * Writes one transaction as a record into `writer`, which is empty.
 *
 * @param at - where in the file the record will lie
 */
export function encodeRecord(
  writer: ByteWriter,
  mark: LogMark,
  at: number,
  operations: readonly StoreOperation[],
): void {
  writer.uint32(0);
  writer.uint32(0);
  writer.varint(mark.sequence);
  writer.varint(operations.length);
  for (const operation of operations) {
    writer.uint8(kinds.indexOf(operation.kind) * tables.length + tables.indexOf(operation.table));
    if (operation.kind === 'delete') {
      encodeKey(writer, operation.range.from);
      encodeKey(writer, operation.range.to);
    } else {
      encodeKey(writer, operation.key);
      writer.varint(operation.value.length);
      writer.bytes(operation.value, 0, operation.value.length);
    }
  }
  writer.setUint32(0, writer.length - RECORD_HEADER);
  writer.setUint32(4, xxh32(writer.view(), RECORD_HEADER, writer.length, seedOf(mark, at)));
}

/**
 * What a log has that its store lacks: the transactions from the mark on, in their order, up to the
 * first record that is not whole. A power loss leaves such a one only behind all that was flushed.
 *
 * @param file - all of the log
 */
export function readLog(file: Uint8Array, mark: LogMark): StoreOperation[] {
  const found: StoreOperation[] = [];
  let { generation, sequence } = mark;
  for (let begun = true; begun; generation++) {
    begun = false;
    let at = areaOf(generation);
    const end = Math.min(at + AREA_SIZE, file.length);
    for (;;) {
      const size = at + RECORD_HEADER <= end ? new ByteReader(file, at, end).uint32() : 0;
      const next = at + RECORD_HEADER + size;
      if (size === 0 || next > end) break;
      const seed = seedOf({ ...mark, generation }, at);
      const checksum = new ByteReader(file, at + 4, end).uint32();
      if (checksum !== xxh32(file, at + RECORD_HEADER, next, seed)) break;
      const reader = new ByteReader(file, at + RECORD_HEADER, next);
      if (reader.varint() !== sequence) break;
      for (let rest = reader.varint(); rest > 0; rest--) found.push(decodeOperation(reader));
      sequence++;
      begun = true;
      at = next;
    }
  }
  return found;
}

function decodeOperation(reader: ByteReader): StoreOperation {
  const tag = reader.uint8();
  const kind = kinds[Math.floor(tag / tables.length)];
  const table = tables[tag % tables.length];
  if (kind === undefined || table === undefined) throw damaged();
  const key = decodeKey(reader);
  if (kind === 'delete') return { kind, table, range: { from: key, to: decodeKey(reader) } };
  return { kind, table, key, value: reader.bytes(reader.varint()) };
}

/** A key of two parts has another tag for its second part; numbers are whole ones or `Infinity`. */
function encodeKey(writer: ByteWriter, key: Key): void {
  const parts = typeof key === 'object' ? key : [key];
  writer.uint8(parts.length);
  for (const part of parts) {
    if (typeof part === 'string') {
      writer.uint8(2);
      writer.string(part);
    } else if (part === Infinity) {
      writer.uint8(1);
    } else {
      writer.uint8(0);
      writer.varint(part);
    }
  }
}

function decodeKey(reader: ByteReader): Key {
  const count = reader.uint8();
  const first = decodePart(reader);
  if (count === 1) return first;
  if (typeof first !== 'number') throw damaged();
  return [first, decodePart(reader)];
}

function decodePart(reader: ByteReader): number | string {
  switch (reader.uint8()) {
    case 0:
      return reader.varint();
    case 1:
      return Infinity;
    case 2:
      return reader.string();
    default:
      throw damaged();
  }
}

/** A record counts only in its place: of an earlier round of its area it fails its check. */
function seedOf({ epoch, generation }: LogMark, at: number): number {
  return (epoch + Math.imul(generation, 0x9e3779b1) + Math.imul(at, 0x85ebca77)) >>> 0;
}

function damaged(): DiskError {
  return new DiskError('EIO', 'a record of the write-ahead log is damaged');
}
