/** The bytes of a key, in a write-ahead log and in a disk's file. */
import type { ByteReader, ByteWriter } from '../commit/bytes.ts';
import { DiskError } from '../error.ts';
import type { Key } from './store.ts';

/** A key of two parts has another tag for its second part; numbers are whole ones or `Infinity`. */
export function encodeKey(writer: ByteWriter, key: Key): void {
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

/** @throws DiskError EIO */
export function decodeKey(reader: ByteReader): Key {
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

function damaged(): DiskError {
  return new DiskError('EIO', 'the key of a record is damaged');
}
