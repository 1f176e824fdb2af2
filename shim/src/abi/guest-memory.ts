import { Trap } from './errors.ts';
import { GuestSink } from './guest-sink.ts';
import type { StringEncoding } from './link.ts';
import { ShortStrings } from './short-strings.ts';
import { allocationSizes, decodeString, encodeString, type SourcedString } from './strings.ts';

/** `cabi_realloc(oldPointer, oldSize, alignment, newSize)`, as the canonical ABI defines it. */
export type Realloc = (
  oldPointer: number,
  oldSize: number,
  alignment: number,
  newSize: number,
) => number;

const UINT32 = 2 ** 32;

/**
 * The memory of one core module as its lowers see it.
 *
 * `bytes` and `view` are detached when the memory grows. Lowers look at `bytes.length` when they
 * start and after every suspension, and every call of `realloc` here looks afterwards, so between
 * those points the views are good.
 */
export class GuestMemory {
  /** All of the memory. */
  bytes = new Uint8Array(0);
  /** All of the memory. */
  view = new DataView(new ArrayBuffer(0));
  readonly encoding: StringEncoding;

  readonly #decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  readonly #encoder = new TextEncoder();
  readonly #shortStrings = new ShortStrings();
  readonly #loaded = new LastView();
  readonly #allocated = new LastView();
  /** For the next call that needs one: most calls are over before another can begin. */
  #sink = new GuestSink(this);
  #memory: WebAssembly.Memory | undefined;
  #realloc: Realloc | undefined;
  readonly #isExpected: boolean;

  /**
   * @param encoding - how the program has its strings
   * @param isExpected - false if the functions pass only numbers, so that no memory will be attached
   */
  constructor(encoding: StringEncoding = 'utf8', isExpected = true) {
    this.#isExpected = isExpected;
    this.encoding = encoding;
  }

  /**
   * Binds the lowers to their instance; until then they must not be called.
   *
   * @param memory - the memory that pointers refer to.
   * @param realloc - `undefined` for a module that needs none; then results that need memory trap.
   */
  attach(memory: WebAssembly.Memory, realloc: Realloc | undefined): void {
    this.#memory = memory;
    this.#realloc = realloc;
    this.refresh();
  }

  /** Keeps a result that arrives after the program's end from calling its allocator. */
  detachAllocator(): void {
    this.#realloc = undefined;
  }

  /** How many bytes there are now. */
  get size(): number {
    return this.#memory?.buffer.byteLength ?? 0;
  }

  /** Renews the views if they are void. A function that needs no memory may have none. */
  renew(): void {
    if (this.#memory !== undefined && this.bytes.length === 0) this.refresh();
  }

  /** Renews the views; needed when `bytes.length` is 0. */
  refresh(): void {
    if (this.#memory === undefined) {
      if (this.#isExpected) throw new Trap('an import was called before instantiation');
      return;
    }
    const buffer = this.#memory.buffer;
    this.bytes = new Uint8Array(buffer);
    this.view = new DataView(buffer);
    this.#loaded.reset(this.bytes);
    this.#allocated.reset(this.bytes);
  }

  /**
   * Checks a pointer.
   *
   * @param pointer - already unsigned.
   * @param alignment - a power of two.
   * @param size - in bytes, at most 2^52.
   * @throws Trap when it is not aligned or reaches beyond the memory.
   */
  check(pointer: number, alignment: number, size: number): void {
    if ((pointer & (alignment - 1)) !== 0) throw new Trap(`pointer ${pointer} is not aligned`);
    if (pointer + size > this.bytes.length) throw new Trap(`pointer ${pointer} is out of bounds`);
  }

  /** Asks the guest for memory; all views of it taken before are void afterwards. */
  allocate(alignment: number, size: number, oldPointer = 0, oldSize = 0): number {
    if (this.#realloc === undefined)
      throw new Trap('the program does not export cabi_realloc; link it with backtab cc or c++');
    if (size >= UINT32) throw new Trap('a result is larger than the 4 GiB address space');
    const pointer = this.#realloc(oldPointer, oldSize, alignment, size) >>> 0;
    if (this.bytes.length === 0) this.refresh();
    this.check(pointer, alignment, size);
    return pointer;
  }

  /** Where the host function that is about to be called puts the bytes of its result. */
  startSink(): GuestSink {
    this.#sink.reset();
    return this.#sink;
  }

  /** Leaves the sink of the call that was just made to it, as it goes on while others begin. */
  keepSink(): GuestSink {
    const sink = this.#sink;
    this.#sink = new GuestSink(this);
    return sink;
  }

  /** The bytes from `start` to `end`, which were allocated for a result. */
  allocatedBytes(start: number, end: number): Uint8Array {
    return this.#allocated.get(start, end);
  }

  /** The bytes at a pointer: a view, for parameters of type list<u8>. */
  loadBytes(pointer: number, length: number): Uint8Array {
    const start = pointer >>> 0;
    const end = start + (length >>> 0);
    if (end > this.bytes.length) throw new Trap(`a list at ${start} is out of bounds`);
    return this.#loaded.get(start, end);
  }

  /** A string parameter; traps unless it is valid in its encoding. */
  loadString(pointer: number, length: number): string {
    if (this.encoding !== 'utf8') {
      return decodeString(this, this.encoding, pointer >>> 0, length >>> 0);
    }
    const short = this.#shortStrings.load(this.bytes, pointer >>> 0, length >>> 0);
    if (short !== undefined) return short;
    const encoded = this.loadBytes(pointer, length);
    try {
      return this.#decoder.decode(encoded);
    } catch {
      throw new Trap(`the string at ${pointer >>> 0} is not valid UTF-8`);
    }
  }

  /** Stores a u64 that the host keeps as a number. */
  storeCount(at: number, value: number): void {
    this.view.setUint32(at, value >>> 0, true);
    this.view.setUint32(at + 4, (value / UINT32) >>> 0, true);
  }

  /** Allocates and stores a string, and its pointer and length at `at`. */
  storeString(at: number, text: string): void {
    if (this.encoding !== 'utf8') {
      const { pointer, length } = this.allocateString(text);
      this.storeList(at, pointer, length);
      return;
    }
    if (!isAscii(text)) {
      this.storeBytes(at, this.#encoder.encode(text));
      return;
    }
    // Most strings are names in ASCII, and a TextEncoder takes 8 µs for one in Chromium.
    const pointer = this.allocate(1, text.length);
    for (let i = 0; i < text.length; i++) this.bytes[pointer + i] = text.charCodeAt(i);
    this.storeList(at, pointer, text.length);
  }

  /** Allocates and stores a string in any encoding; the length is as the canonical ABI has it. */
  allocateString(value: string | SourcedString): {
    readonly pointer: number;
    readonly length: number;
  } {
    const isPlain = typeof value === 'string';
    const { bytes, alignment, length } = encodeString(this.encoding, isPlain ? value : value.text);
    let pointer = 0;
    if (isPlain) {
      pointer = this.allocate(alignment, bytes.length);
    } else {
      const sizes = allocationSizes(value, this.encoding, bytes.length);
      for (const [i, size] of sizes.entries())
        pointer = this.allocate(alignment, size, pointer, sizes[i - 1]);
    }
    this.bytes.set(bytes, pointer);
    return { pointer, length };
  }

  /** Allocates and stores bytes, and their pointer and length at `at`. */
  storeBytes(at: number, contents: Uint8Array): void {
    const pointer = this.allocate(1, contents.length);
    this.bytes.set(contents, pointer);
    this.storeList(at, pointer, contents.length);
  }

  /** Stores a list's pointer and length at `at`. */
  storeList(at: number, pointer: number, length: number): void {
    this.view.setUint32(at, pointer, true);
    this.view.setUint32(at + 4, length, true);
  }
}

function isAscii(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) >= 0x80) return false;
  return true;
}

/**
 * The view of guest memory made last. Making one costs 50 to 170 ns, more than the rest of a call,
 * and programs read and write by way of the same buffer most of the time. Calls may share it: it is
 * nothing but a window on memory.
 */
class LastView {
  #bytes: Uint8Array = new Uint8Array(0);
  #start = 0;
  #end = 0;
  #view: Uint8Array = this.#bytes;

  /** Starts over with new memory. */
  reset(bytes: Uint8Array): void {
    this.#bytes = bytes;
    this.#start = 0;
    this.#end = 0;
    this.#view = bytes.subarray(0, 0);
  }

  get(start: number, end: number): Uint8Array {
    if (start !== this.#start || end !== this.#end) {
      this.#view = this.#bytes.subarray(start, end);
      this.#start = start;
      this.#end = end;
    }
    return this.#view;
  }
}
