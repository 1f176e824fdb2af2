import { readLeb128 } from '../leb128.ts';

const utf8 = new TextDecoder();

/** The bytes of a 128-bit constant in LEB128. */
const LONGEST_NUMBER = 19;

/** Reads the little-endian values of a DWARF section. Reading past its end throws a RangeError. */
export class Cursor {
  offset: number;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array, offset = 0) {
    this.#bytes = bytes;
    this.offset = offset;
  }

  atEnd(): boolean {
    return this.offset >= this.#bytes.length;
  }

  byte(): number {
    const byte = this.#bytes[this.offset++];
    if (byte === undefined) throw new RangeError('the debug information is truncated');
    return byte;
  }

  /** An unsigned number of `size` bytes. */
  fixed(size: number): number {
    let value = 0;
    for (let i = 0; i < size; i++) value += this.byte() * 256 ** i;
    return value;
  }

  /** An unsigned LEB128 number. */
  unsigned(): number {
    return readLeb128(this, LONGEST_NUMBER);
  }

  /** A signed LEB128 number. */
  signed(): number {
    return readLeb128(this, LONGEST_NUMBER, true);
  }

  /** A string that ends in a null byte. */
  text(): string {
    const start = this.offset;
    while (this.byte() !== 0);
    return utf8.decode(this.#bytes.subarray(start, this.offset - 1));
  }

  /** Reads the length that a unit begins with, and returns where the unit ends. */
  unitEnd(): number {
    const end = this.fixed(4) + this.offset;
    if (end > this.#bytes.length) throw new RangeError('a unit is longer than its section');
    return end;
  }
}

/** The contents of a section, by its name without `.debug_`; empty if there is none. */
export type Sections = (name: string) => Uint8Array;
