const float = new DataView(new ArrayBuffer(8));

/**
 * A running 64-bit hash that tells runs apart. It is not cryptographic. It takes a word in a few
 * nanoseconds and never waits, which `crypto.subtle` cannot offer.
 */
export class Hash {
  #low = 0x243f6a88;
  #high = 0x13198a2e;

  /** Adds the low 32 bits of an integer. */
  word(value: number): this {
    const low = Math.imul(this.#low ^ value, 0x9e3779b1);
    const high = Math.imul(this.#high + (low ^ (low >>> 15)), 0x85ebca77);
    this.#high = (high << 13) | (high >>> 19);
    this.#low = (((low << 17) | (low >>> 15)) + this.#high) | 0;
    return this;
  }

  /** Adds all bits of a number that is not NaN. */
  number(value: number): this {
    float.setFloat64(0, value);
    return this.word(float.getInt32(0)).word(float.getInt32(4));
  }

  /** Adds a string and its length. */
  text(value: string): this {
    for (let index = 0; index < value.length; index++) this.word(value.charCodeAt(index));
    return this.word(value.length);
  }

  /** Adds bytes and their count. */
  bytes(value: Uint8Array): this {
    // Most are so short that creating a `DataView` would take longer than all else.
    const at = (index: number): number => value[index] ?? 0;
    let index = 0;
    for (; index + 4 <= value.length; index += 4) {
      this.word(at(index) | (at(index + 1) << 8) | (at(index + 2) << 16) | (at(index + 3) << 24));
    }
    for (; index < value.length; index++) this.word(at(index));
    return this.word(value.length);
  }

  /** The hash of what was added so far, as two unsigned words. */
  words(): [number, number] {
    const last = new Hash().word(this.#low).word(this.#high).word(this.#low).word(0).word(0);
    return [last.#high >>> 0, last.#low >>> 0];
  }

  /** The hash of what was added so far, as 16 hexadecimal digits. */
  toString(): string {
    return this.words()
      .map((word) => word.toString(16).padStart(8, '0'))
      .join('');
  }
}
