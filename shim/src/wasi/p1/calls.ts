/** What the functions of preview 1 are made of: their core signatures, and the program's memory. */
import { Trap } from '../../abi/errors.ts';
import type { GuestMemory } from '../../abi/guest-memory.ts';
import type { CoreParam } from '../../abi/trampolines.ts';
import { failure } from './errno.ts';

/** A value, or a promise where the disk or a stream makes the program wait. */
export type Eventual<T> = T | Promise<T>;

/**
 * A function that returns an error number: 0 if `run` returns, and otherwise that of what it throws.
 * A preview 1 program has one stack, so its memory stays as it is while `run` waits.
 */
export interface Call {
  readonly params: readonly CoreParam[];
  readonly run: (...args: never[]) => Eventual<void>;
}

/** Functions by name. */
export type Calls = Readonly<Record<string, Call>>;

/** The core types of parameters, one letter each: `i` for i32, `l` for i64, `c` for a count. */
const coreParams: Readonly<Record<string, CoreParam>> = { i: 'i32', l: 'i64', c: 'count' };

/** @param signature - the letters of {@link coreParams} */
export function call(signature: string, run: Call['run']): Call {
  return { params: Array.from(signature, (letter) => coreParams[letter] ?? 'i32'), run };
}

/** Continues with a value, at once unless it is a promise: most calls never wait. */
export function then<T, U>(value: Eventual<T>, next: (value: T) => Eventual<U>): Eventual<U> {
  return value instanceof Promise ? value.then(next) : next(value);
}

/** The most buffers that one call takes, as on Linux. */
const IOV_MAX = 1024;

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** The program's memory. Pointers are taken as they arrive, signed; one that is out of bounds traps. */
export class Memory {
  readonly #memory: GuestMemory;

  constructor(memory: GuestMemory) {
    this.#memory = memory;
  }

  /** A view of some bytes. */
  bytes(pointer: number, length: number): Uint8Array {
    return this.#memory.loadBytes(pointer, length);
  }

  /** A view of `count` structures of `size` bytes. */
  structs(pointer: number, size: number, count = 1): DataView {
    const length = size * (count >>> 0);
    return new DataView(this.#memory.view.buffer, this.#checked(pointer, length), length);
  }

  /** A zeroed structure to fill. */
  blank(pointer: number, size: number): DataView {
    this.bytes(pointer, size).fill(0);
    return this.structs(pointer, size);
  }

  setU32(pointer: number, value: number): void {
    this.#memory.view.setUint32(this.#checked(pointer, 4), value, true);
  }

  setU64(pointer: number, value: number | bigint): void {
    const at = this.#checked(pointer, 8);
    if (typeof value === 'number') this.#memory.storeCount(at, value);
    else this.#memory.view.setBigUint64(at, value, true);
  }

  /** The buffers of an array of `iovec` that are not empty. */
  buffers(pointer: number, count: number): Uint8Array[] {
    if (count >>> 0 > IOV_MAX) throw failure('invalid');
    const { view } = this.#memory;
    const start = this.#checked(pointer, count * 8);
    const buffers = [];
    for (let at = start; at < start + count * 8; at += 8) {
      const length = view.getUint32(at + 4, true);
      if (length > 0) buffers.push(this.bytes(view.getUint32(at, true), length));
    }
    return buffers;
  }

  /** A path. A NUL is refused here, because it would select one of the kernel's extensions. */
  path(pointer: number, length: number): string {
    const bytes = this.bytes(pointer, length);
    if (bytes.includes(0)) throw failure('invalid');
    try {
      return decoder.decode(bytes);
    } catch {
      throw failure('illegal-byte-sequence');
    }
  }

  #checked(pointer: number, size: number): number {
    const at = pointer >>> 0;
    if (at + size > this.#memory.bytes.length) throw new Trap(`pointer ${at} is out of bounds`);
    return at;
  }
}
