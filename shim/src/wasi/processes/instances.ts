/** The instances in which processes run, and the copies between their memories. */
import { isOwnName } from '../../abi/link.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import { isOutOfMemory, memoryLimitError } from '../../host/memory-limit.ts';
import type { DirectCopies } from './direct-copies.ts';
import { ENTER_EXPORT, type Image } from './image.ts';
import type { SignalTap } from './signal-tap.ts';
import { PAGE_SIZE, sparseZeroOf, type SparseZero } from './sparse-zero.ts';

const MEMORY_UNIT = 65_536;

/** From this many bytes on, zeroing leaves alone the pages that may never have been touched. */
const SPARSE_ZEROING = 1 << 18;

/** Beyond this many bytes, so does a copy: programs map large areas and use little of them. */
export const SPARSE_COPY = 4 << 20;

/** The kernel's own memory is instance 0. */
const KERNEL = 0;

/** A linear memory with a view that follows its growth. */
class Memory {
  readonly linear: WebAssembly.Memory;
  #bytes: Uint8Array<ArrayBuffer>;
  #zeroPages: SparseZero | undefined;

  constructor(linear: WebAssembly.Memory) {
    this.linear = linear;
    this.#bytes = new Uint8Array(linear.buffer);
  }

  get bytes(): Uint8Array<ArrayBuffer> {
    if (this.#bytes.length === 0) this.#bytes = new Uint8Array(this.linear.buffer);
    return this.#bytes;
  }

  get zeroPages(): SparseZero {
    return (this.#zeroPages ??= sparseZeroOf(this.linear));
  }
}

/** An instance of a program. */
export interface ProgramInstance extends CoreInstance {
  /** The address of its `ImageLayout` (sdk/kernel/gate/interface.h). */
  readonly layout: number;
}

/** The instances of one kernel, by their numbers. */
export class Instances {
  readonly #call: WebAssembly.ExportValue;
  readonly #tap: SignalTap;
  readonly #copies: DirectCopies;
  readonly #table: WebAssembly.Table;
  /** An instance's entry is at this index in the kernel's table, plus its number. */
  readonly #firstEntry: number;
  readonly #memories: (Memory | undefined)[];
  readonly #programs: (ProgramInstance | undefined)[] = [undefined];
  readonly #free: number[] = [];

  /**
   * @param kernel - the exports of the kernel's core instance
   * @param call - its entry for programs
   */
  constructor(
    kernel: WebAssembly.Exports,
    call: WebAssembly.ExportValue,
    tap: SignalTap,
    copies: DirectCopies,
  ) {
    this.#call = call;
    this.#tap = tap;
    this.#copies = copies;
    this.#table = tableOf(kernel);
    this.#firstEntry = this.#table.grow(1);
    this.#memories = [memoryOf(kernel)];
  }

  /**
   * Returns the number of a new instance, or -1 if the engine has no memory for it.
   *
   * @param fail - Ends the node, if the browser's limit on memories leaves none for its first process.
   */
  create(image: Image, fail: (error: Error) => void): number {
    const instantiate = (): WebAssembly.Exports => {
      const imports = image.imports?.(() => memory.bytes);
      const values = withDormantImports(image.module, imports?.values ?? {});
      const { exports } = new WebAssembly.Instance(image.module, values);
      imports?.attach?.(exports);
      return exports;
    };
    const isFirst = this.#programs.length === 1;
    let exports: WebAssembly.Exports;
    try {
      exports = (isFirst ? image.recycler?.take(instantiate) : undefined) ?? instantiate();
    } catch (error) {
      if (!isOutOfMemory(error)) throw error;
      const explained = isFirst && memoryLimitError(error);
      if (explained) fail(explained);
      return -1;
    }
    const memory: Memory = memoryOf(exports);
    // cast: the export returns an address.
    const layout = (exports['backtab:layout'] as () => number)() >>> 0;
    const slot = new DataView(memory.linear.buffer).getUint32(layout, true);
    tableOf(exports).set(
      slot,
      this.#tap.wrap(this.#call, () => memory.bytes),
    );

    const instance = this.#free.pop() ?? this.#table.grow(1) - this.#firstEntry;
    this.#table.set(this.entryIndex(instance), exports[ENTER_EXPORT]);
    this.#memories[instance] = memory;
    this.#copies.add(instance, memory.linear, this.#memory(KERNEL).linear);
    this.#programs[instance] = {
      // An image may read them only when they are needed.
      get bytes() {
        return image.bytes;
      },
      exports,
      layout,
    };
    return instance;
  }

  drop(instance: number): void {
    this.#table.set(this.entryIndex(instance), null);
    this.#memories[instance] = this.#programs[instance] = undefined;
    this.#copies.drop(instance);
    this.#free.push(instance);
  }

  program(instance: number): ProgramInstance {
    return this.#programs[instance] ?? missing(instance);
  }

  entryIndex(instance: number): number {
    return this.#firstEntry + instance;
  }

  bytes(instance: number): Uint8Array<ArrayBuffer> {
    return this.#memory(instance).bytes;
  }

  get kernelBytes(): Uint8Array<ArrayBuffer> {
    return this.bytes(KERNEL);
  }

  units(instance: number): number {
    return this.bytes(instance).length / MEMORY_UNIT;
  }

  grow(instance: number, units: number): boolean {
    try {
      this.#memory(instance).linear.grow(units);
      return true;
    } catch (error) {
      if (error instanceof RangeError) return false;
      throw error;
    }
  }

  copy(to: number, toAddress: number, from: number, fromAddress: number, size: number): void {
    const target = this.bytes(to);
    if (to === from) {
      target.copyWithin(toAddress, fromAddress, fromAddress + size);
      return;
    }
    const source = this.bytes(from);
    if (size > SPARSE_COPY) {
      for (let done = 0; done < size; done += SPARSE_ZEROING) {
        const part = source
          .subarray(fromAddress + done, fromAddress + size)
          .subarray(0, SPARSE_ZEROING);
        if (isZero(part)) this.zero(to, toAddress + done, part.length);
        else target.set(part, toAddress + done);
      }
    } else {
      target.set(new Uint8Array(source.buffer, fromAddress, size), toAddress);
    }
  }

  zero(instance: number, address: number, size: number): void {
    const bytes = this.bytes(instance);
    const end = address + size;
    if (size < SPARSE_ZEROING) {
      bytes.fill(0, address, end);
      return;
    }
    const firstPage = Math.ceil(address / PAGE_SIZE) * PAGE_SIZE;
    const pagesEnd = end - (end % PAGE_SIZE);
    bytes.fill(0, address, firstPage).fill(0, pagesEnd, end);
    this.#memory(instance).zeroPages(firstPage, pagesEnd);
  }

  #memory(instance: number): Memory {
    return this.#memories[instance] ?? missing(instance);
  }
}

/** May also return false for zeros that are not whole words. */
function isZero({ buffer, byteOffset, length }: Uint8Array): boolean {
  if ((byteOffset | length) % 4 !== 0) return false;
  const words = new Int32Array(buffer, byteOffset, length / 4);
  let word = 0;
  while (word < words.length && words[word] === 0) word++;
  return word === words.length;
}

function missing(instance: number): never {
  throw new Error(`the kernel uses instance ${instance}, which does not exist`);
}

function tableOf({ __indirect_function_table: table }: WebAssembly.Exports): WebAssembly.Table {
  if (table instanceof WebAssembly.Table) return table;
  throw new Error('the program exports no function table');
}

function memoryOf({ memory }: WebAssembly.Exports): Memory {
  if (memory instanceof WebAssembly.Memory) return new Memory(memory);
  throw new Error('the program exports no memory');
}

/** A program that has a kernel of its own imports WASI for it, and leaves that kernel unused. */
function withDormantImports(
  module: WebAssembly.Module,
  given: WebAssembly.Imports,
): WebAssembly.Imports {
  const imports = new Map(Object.entries(given));
  for (const { module: from, name } of WebAssembly.Module.imports(module)) {
    const refuse = (): never => {
      const remedy = isOwnName(from)
        ? "only the node's first program can call imports of its own, so start this one with spawn"
        : 'use the C library instead';
      throw new Error(`a process cannot call ${from} ${name}; ${remedy}`);
    };
    imports.set(from, { [name]: refuse, ...imports.get(from) });
  }
  return Object.fromEntries(imports);
}
