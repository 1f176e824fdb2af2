import { DiskError } from '../error.ts';

/** A larger sequence number in a record is damage: counting on from it would soon be inexact. */
export const MAX_SEQUENCE = 2 ** 52;

const encoder = new TextEncoder();
// A name may begin with U+FEFF, which is no byte-order mark there.
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/**
 * Appends integers, strings and bytes to a growing buffer. Unsigned integers up to 2^53 - 1 are
 * LEB128 varints; signed ones are zigzag-coded first; strings are UTF-8 behind their byte length.
 */
export class ByteWriter {
  #bytes = new Uint8Array(256);
  #length = 0;

  /** The bytes written so far. */
  get length(): number {
    return this.#length;
  }

  /** Forgets what was written, keeping the buffer. */
  clear(): void {
    this.#length = 0;
  }

  uint8(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** Four bytes, little-endian. */
  uint32(value: number): void {
    this.#reserve(4);
    this.#length += 4;
    this.setUint32(this.#length - 4, value);
  }

  /** Overwrites four bytes that were written before. */
  setUint32(at: number, value: number): void {
    this.#bytes[at] = value;
    this.#bytes[at + 1] = value >>> 8;
    this.#bytes[at + 2] = value >>> 16;
    this.#bytes[at + 3] = value >>> 24;
  }

  varint(value: number): void {
    this.#reserve(8);
    let rest = value;
    while (rest >= 0x80) {
      this.#bytes[this.#length++] = (rest % 0x80) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    this.#bytes[this.#length++] = rest;
  }

  signed(value: number): void {
    this.varint(value < 0 ? -2 * value - 1 : 2 * value);
  }

  string(value: string): void {
    const start = this.#length;
    this.varint(value.length);
    this.#reserve(value.length);
    // Most strings are names in ASCII, and a TextEncoder takes 8 µs for one in Chromium.
    for (let i = 0; i < value.length; i++) {
      const unit = value.charCodeAt(i);
      if (unit >= 0x80) {
        this.#length = start;
        const bytes = encoder.encode(value);
        this.varint(bytes.length);
        this.bytes(bytes, 0, bytes.length);
        return;
      }
      this.#bytes[this.#length++] = unit;
    }
  }

  /** Appends `source[from, to)`. */
  bytes(source: Uint8Array, from: number, to: number): void {
    this.#reserve(to - from);
    this.#bytes.set(source.subarray(from, to), this.#length);
    this.#length += to - from;
  }

  /** The buffer itself, for a checksum over what was written; valid until the next write. */
  view(): Uint8Array {
    return this.#bytes;
  }

  /** A copy of what was written, in a buffer of exactly that size. */
  finish(): Uint8Array {
    return this.#bytes.slice(0, this.#length);
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed <= this.#bytes.length) return;
    const larger = new Uint8Array(Math.max(needed, this.#bytes.length * 2));
    larger.set(this.#bytes);
    this.#bytes = larger;
  }
}

/** Reads back what {@link ByteWriter} wrote. Anything that does not fit is EIO, never a wrong value. */
export class ByteReader {
  readonly #bytes: Uint8Array;
  #at: number;
  readonly #end: number;

  constructor(bytes: Uint8Array, start = 0, end = bytes.length) {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
  }

  get done(): boolean {
    return this.#at >= this.#end;
  }

  uint8(): number {
    const value = this.#at < this.#end ? this.#bytes[this.#at] : undefined;
    if (value === undefined) throw damaged();
    this.#at++;
    return value;
  }

  uint32(): number {
    return (this.uint8() | (this.uint8() << 8) | (this.uint8() << 16) | (this.uint8() << 24)) >>> 0;
  }

  varint(): number {
    let value = 0;
    let scale = 1;
    for (;;) {
      const byte = this.uint8();
      value += (byte & 0x7f) * scale;
      if (!Number.isSafeInteger(value)) throw damaged();
      if (byte < 0x80) return value;
      scale *= 0x80;
    }
  }

  signed(): number {
    const value = this.varint();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  string(): string {
    const bytes = this.bytes(this.varint());
    try {
      return decoder.decode(bytes);
    } catch {
      throw damaged();
    }
  }

  /** A copy of the next `length` bytes. */
  bytes(length: number): Uint8Array {
    if (length > this.#end - this.#at) throw damaged();
    const bytes = this.#bytes.slice(this.#at, this.#at + length);
    this.#at += length;
    return bytes;
  }
}

function damaged(): DiskError {
  return new DiskError('EIO', 'a record is shorter than its declared length');
}
