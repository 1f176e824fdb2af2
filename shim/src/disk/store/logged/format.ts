/** The bytes of a write-ahead log and its mark. See docs/internals/write-ahead-log.md. */
import { ByteReader, ByteWriter, MAX_SEQUENCE } from '../../commit/bytes.ts';
import { xxh32 } from '../../commit/checksum.ts';
import { DiskError } from '../../error.ts';
import { decodeKey, encodeKey } from '../key-format.ts';
import type { StoreOperation, Table } from '../store.ts';

/** The bytes reserved for the header. Records start behind them. */
export const HEADER_SIZE = 4096;

/** Where the header has its receipt, in a sector of its own. */
export const RECEIPT_OFFSET = HEADER_SIZE - 512;

/** The bytes of a record's length and checksum. */
const RECORD_HEADER = 8;

const HEADER_MAGIC = 'BACKTABL';
const HEADER_VERSION = 2;

// Records contain indexes into these lists.
const kinds = ['put', 'add', 'delete'] as const;
const tables: readonly Table[] = ['meta', 'journal', 'inodes', 'entries', 'blocks'];

/** A place between two records. */
export interface Position {
  /** The end of the previous record. The next one is there, or directly behind the header. */
  readonly offset: number;
  /** The sequence number of the next record. */
  readonly sequence: number;
  /** The seed of the next record's checksum, which is the previous record's checksum. */
  readonly seed: number;
}

/** The record in a store that says which log has newer commits, and where they start. */
export interface Mark extends Position {
  /** The name of the log's file. */
  readonly file: string;
}

/** Encodes a mark. */
export function encodeMark({ file, offset, sequence, seed }: Mark): Uint8Array {
  const writer = new ByteWriter();
  writer.string(file);
  writer.varint(offset);
  writer.varint(sequence);
  writer.uint32(seed);
  writer.uint32(xxh32(writer.view(), 0, writer.length, 0));
  return writer.finish();
}

/** @throws DiskError EIO */
export function decodeMark(bytes: Uint8Array): Mark {
  const reader = checkedMark(bytes);
  const mark = {
    file: reader.string(),
    offset: reader.varint(),
    sequence: reader.varint(),
    seed: reader.uint32(),
  };
  if (mark.offset < HEADER_SIZE || mark.sequence > MAX_SEQUENCE) throw damagedMark();
  return mark;
}

/**
 * Verifies the checksum that ends a mark of any version, and returns a reader for the rest.
 *
 * @throws DiskError EIO
 */
export function checkedMark(bytes: Uint8Array): ByteReader {
  const end = bytes.length - 4;
  if (end < 0 || new ByteReader(bytes, end).uint32() !== xxh32(bytes, 0, end, 0)) {
    throw damagedMark();
  }
  return new ByteReader(bytes, 0, end);
}

/** @param disk - the full name of the disk that uses the log */
export function encodeHeader(disk: string): Uint8Array {
  const writer = new ByteWriter();
  for (const char of HEADER_MAGIC) writer.uint8(char.charCodeAt(0));
  writer.uint32(HEADER_VERSION);
  writer.string(disk);
  writer.uint32(xxh32(writer.view(), 0, writer.length, 0));
  return writer.finish();
}

/** Whether a file starts with the header of that disk's log. */
export function belongsTo(file: Uint8Array, disk: string): boolean {
  return encodeHeader(disk).every((byte, index) => file[index] === byte);
}

/** Encodes a receipt, which says that the records before this sequence number were flushed. */
export function encodeReceipt(sequence: number): Uint8Array {
  const bytes = new Uint8Array(12);
  const view = new DataView(bytes.buffer);
  view.setBigUint64(0, BigInt(sequence), true);
  view.setUint32(8, xxh32(bytes, 0, 8, 0), true);
  return bytes;
}

/** The sequence number in a whole header's receipt, or 0 if it has no intact one. */
export function readReceipt(file: Uint8Array): number {
  const view = new DataView(file.buffer, file.byteOffset + RECEIPT_OFFSET);
  const isIntact = view.getUint32(8, true) === xxh32(file, RECEIPT_OFFSET, RECEIPT_OFFSET + 8, 0);
  return isIntact ? Number(view.getBigUint64(0, true)) : 0;
}

/**
 * Writes one transaction as a record into `writer`, which is empty.
 *
 * @returns the record's checksum
 */
export function encodeRecord(
  writer: ByteWriter,
  { sequence, seed }: Position,
  operations: readonly StoreOperation[],
): number {
  writer.uint32(0);
  writer.uint32(0);
  writer.varint(sequence);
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
  const checksum = xxh32(writer.view(), RECORD_HEADER, writer.length, seed);
  writer.setUint32(0, writer.length - RECORD_HEADER);
  writer.setUint32(4, checksum);
  return checksum;
}

/**
 * Reads the record at exactly `position.offset`, and adds its operations to `into`.
 *
 * @returns the position behind it, or undefined unless it is intact and the expected one
 */
export function readRecord(
  file: Uint8Array,
  { offset, sequence, seed }: Position,
  into: StoreOperation[],
): Position | undefined {
  const start = offset + RECORD_HEADER;
  if (start > file.length) return undefined;
  const header = new ByteReader(file, offset, start);
  const end = start + header.uint32();
  const checksum = header.uint32();
  if (end === start || end > file.length) return undefined;
  if (checksum !== xxh32(file, start, end, seed)) return undefined;
  const reader = new ByteReader(file, start, end);
  if (reader.varint() !== sequence) return undefined;
  for (let rest = reader.varint(); rest > 0; rest--) into.push(decodeOperation(reader));
  return { offset: end, sequence: sequence + 1, seed: checksum };
}

/** What a log has from a position on. */
export interface Replay {
  readonly operations: StoreOperation[];
  /** The position behind the last record. */
  readonly end: Position;
  /** Whether the records continue at the start of the file. */
  readonly isWrapped: boolean;
}

/**
 * Reads a log up to the first record that is not intact. A power loss tears only records behind
 * the last flush.
 */
export function readLog(file: Uint8Array, from: Position): Replay {
  const operations: StoreOperation[] = [];
  let isWrapped = false;
  for (let end = from; ;) {
    let next = readRecord(file, end, operations);
    if (next === undefined) {
      next = readRecord(file, { ...end, offset: HEADER_SIZE }, operations);
      if (next === undefined) return { operations, end, isWrapped };
      isWrapped = true;
    }
    end = next;
  }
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

function damagedMark(): DiskError {
  return new DiskError(
    'EIO',
    'the write-ahead log position is damaged: restore the disk from a copy',
  );
}

function damaged(): DiskError {
  return new DiskError('EIO', 'a record of the write-ahead log is damaged');
}
