import { layoutOf, loadItems, store, type Side, type Value } from '../canonical.ts';
import type { ValueType } from '../component-types.ts';
import { Trap } from '../errors.ts';
import { conversionOf } from './host-values.ts';

const MAX_LENGTH = 2 ** 28 - 1;

/** Items on their way: bytes as an array of bytes, anything else as a list of values. */
export type Chunk = Uint8Array | readonly unknown[];

/** Whether a type is a number, which is copied as it lies in memory. */
export function isNumber({ kind }: ValueType): boolean {
  return /^[suf]\d/.test(kind);
}

/** The memory that a guest has given to one read or write of a stream or future. */
export class GuestBuffer {
  /** In items. */
  readonly length: number;
  /** How many items have been copied. */
  progress = 0;
  readonly #side: Side;
  readonly #element: ValueType | undefined;
  readonly #pointer: number;
  readonly #itemSize: number;

  /** @throws Trap when it is not all in memory, or not aligned. */
  constructor(side: Side, element: ValueType | undefined, pointer: number, length: number) {
    if (length > MAX_LENGTH)
      throw new Trap(`a stream was given ${length} items, more than ${MAX_LENGTH}`);
    this.length = length;
    this.#side = side;
    this.#element = element;
    this.#pointer = pointer;
    this.#itemSize = element === undefined ? 0 : layoutOf(element).size;
    if (element !== undefined && length > 0) {
      side.memory.renew();
      side.memory.check(pointer, layoutOf(element).alignment, length * this.#itemSize);
    }
  }

  get remaining(): number {
    return this.length - this.progress;
  }

  /** Copies the next items to another guest's buffer. */
  moveTo(target: GuestBuffer, count: number): void {
    if (this.#element === undefined) target.progress += count;
    else if (isNumber(this.#element)) target.allocate(count).set(this.#bytes(count));
    else target.#store(this.#load(count));
    this.progress += count;
  }

  /** The next items as values of the host, without counting them. Bytes are a view of memory. */
  peek(count: number, asBytes: boolean): Chunk {
    if (asBytes && this.#element?.kind === 'u8') return this.#bytes(count);
    return this.#load(count).map(conversionOf(this.#element).toHost);
  }

  /** Counts the next items as written, and returns their bytes to be filled at once. */
  allocate(count: number): Uint8Array {
    const bytes = this.#bytes(count);
    this.progress += count;
    return bytes;
  }

  /** Writes values of the host. */
  put(chunk: Chunk): void {
    if (chunk instanceof Uint8Array) this.allocate(chunk.length).set(chunk);
    else this.#store(chunk.map(conversionOf(this.#element).fromHost));
  }

  #bytes(count: number): Uint8Array {
    const { memory } = this.#side;
    memory.renew();
    return memory.loadBytes(this.#address(0), count * this.#itemSize);
  }

  #load(count: number): Value[] {
    const element = this.#element;
    if (element === undefined) return new Array<Value>(count).fill([]);
    this.#side.memory.renew();
    return loadItems(this.#side, element, this.#address(0), count);
  }

  #store(items: readonly Value[]): void {
    const element = this.#element;
    this.#side.memory.renew();
    if (element !== undefined) {
      for (const [i, item] of items.entries()) store(this.#side, element, item, this.#address(i));
    }
    this.progress += items.length;
  }

  #address(index: number): number {
    return this.#pointer + (this.progress + index) * this.#itemSize;
  }
}
