/**
 * Seeded randomness that is the same in every engine. It uses only integer operations and exactly
 * rounded arithmetic, because `Math.log`, `Math.exp` and `**` differ between engines.
 */
import { Hash } from './hash.ts';

/** A stream of pseudorandom numbers (sfc32). */
export class Random {
  #a: number;
  #b: number;
  #c: number;
  #counter = 1;

  /** Streams whose keys differ in any way are independent. */
  constructor(...keys: readonly (string | number)[]) {
    const hash = new Hash();
    for (const key of keys) hash.text(String(key));
    [this.#a, this.#b] = hash.words();
    [this.#c] = hash.text('').words();
    for (let round = 0; round < 12; round++) this.uint32();
  }

  /** An independent stream for each key and each state of this one, which does not advance. */
  fork(key: number): Random {
    return new Random(this.#a, this.#b, this.#c, key);
  }

  /** 32 random bits. */
  uint32(): number {
    const result = (this.#a + this.#b + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + result) | 0;
    return result >>> 0;
  }

  /** A number from 0 (inclusive) to 1 (exclusive). */
  fraction(): number {
    return this.uint32() / 0x1_0000_0000;
  }

  /** An integer from 0 (inclusive) to `count` (exclusive). */
  below(count: number): number {
    return Math.floor(this.fraction() * count);
  }

  /** True with this probability. */
  chance(probability: number): boolean {
    return this.fraction() < probability;
  }

  /** One of the choices, which must not be empty. */
  pick<Choice>(choices: readonly Choice[]): Choice {
    if (choices.length === 0) throw new RangeError('there is nothing to pick from');
    // cast: the index is within the array.
    return choices[this.below(choices.length)] as Choice;
  }

  /** A number from `least` (above 0) to `most`, about as often in each power of two. */
  scale(least: number, most: number): number {
    let octaves = 1;
    for (let top = least * 2; top < most; top *= 2) octaves++;
    let low = least;
    for (let octave = this.below(octaves); octave > 0; octave--) low *= 2;
    return low + this.fraction() * (Math.min(low * 2, most) - low);
  }

  /** Fills a buffer, and returns it. */
  fill(bytes: Uint8Array): Uint8Array {
    for (let index = 0, word = 0; index < bytes.length; index++, word >>>= 8) {
      if (index % 4 === 0) word = this.uint32();
      bytes[index] = word;
    }
    return bytes;
  }
}
