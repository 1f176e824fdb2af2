/** Lets a program read its own call stack. sdk/rust/backtrace has the other end, and the formats. */
import { CoreModule } from './core-module.ts';
import { generatedModule } from './generated-modules.ts';
import { ModuleBuilder } from './module-builder.ts';
import { behindWrapper, TrapDetails, type CoreInstance } from './trap-details.ts';
import { getParams, op, valueType } from './wasm-encoder.ts';
import { OWN_FRAME, wasmFrames } from './wasm-stack.ts';

/** The stack of one instance. An address is an offset in its module. */
class Backtraces {
  readonly #module: CoreModule;
  readonly #details: TrapDetails;
  readonly #names: ReadonlyMap<number, string>;
  /** Function pointers, by the function's index. */
  readonly #pointers = new Map<number, number>();
  /** By address. Some libraries capture a stack for each error. */
  readonly #functions = new Map<number, number | undefined>();
  readonly #symbols = new Map<number, Uint8Array>();

  constructor(instance: CoreInstance) {
    this.#module = new CoreModule(instance.bytes);
    this.#details = new TrapDetails([instance]);
    this.#names = new Map(this.#module.functionNames());
    for (const [pointer, index] of this.#module.table())
      this.#pointers.set(behindWrapper(index, this.#names.get(index)), pointer);
  }

  capture(capacity: number): number[][] {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = Infinity;
    const { stack = '' } = new Error();
    Error.stackTraceLimit = stackTraceLimit;
    // Frames of a shared kernel are in another module.
    return wasmFrames(stack)
      .filter(({ index, offset = 0 }) => this.#functionAt(offset) === index)
      .slice(0, capacity)
      .map(({ index, offset = 0 }) => [offset + 1, this.#pointers.get(index) ?? 0]);
  }

  symbolize(offset: number): Uint8Array {
    const text = this.#symbols.get(offset) ?? new TextEncoder().encode(this.#describe(offset));
    this.#symbols.set(offset, text);
    return text;
  }

  #describe(offset: number): string {
    // AddressSanitizer knows the owner of a stack variable by a function pointer, which it negates.
    for (const [index, pointer] of offset < 0 ? this.#pointers : [])
      if (pointer === -offset) return `${this.#names.get(index) ?? ''}\0\0\0\0`;
    const index = this.#functionAt(offset) ?? -1;
    const name = this.#names.get(index) ?? '';
    const sources = this.#details.sources({ name, index, offset });
    // The linker's name is the one that Rust prints natively.
    const own = { file: '', line: 0, column: 0, ...sources.pop(), name };
    return [...sources, own]
      .map((each) => [each.name, each.file, each.line || '', each.column || '', ''].join('\0'))
      .join('');
  }

  #functionAt(offset: number): number | undefined {
    if (!this.#functions.has(offset)) this.#functions.set(offset, this.#module.functionAt(offset));
    return this.#functions.get(offset);
  }
}

/** A table takes only functions of WebAssembly. */
function toWasm(call: (...args: number[]) => number): unknown {
  const adapter = generatedModule(`slot of ${call.length}`, () => {
    const params = Array.from({ length: call.length }, () => valueType.i32);
    const signature = { params, results: [valueType.i32] };
    const module = new ModuleBuilder();
    const code = [...getParams(params), op.call, ...module.importFunction('call', signature)];
    module.define({ ...signature, code, exportAs: 'call', frameName: OWN_FRAME });
    return module.encode();
  });
  return new WebAssembly.Instance(adapter, { '': { call } }).exports.call;
}

/** Puts a function into an instance's table, if it has an export of that name to tell where. */
export function replaceSlot(
  exports: WebAssembly.Exports,
  name: string,
  call: (...args: number[]) => number,
): void {
  const { [name]: slot, __indirect_function_table: table } = exports;
  if (typeof slot !== 'function' || !(table instanceof WebAssembly.Table)) return;
  // cast: the export returns an index.
  table.set((slot as () => number)(), toWasm(call));
}

/** Takes a core instance before it runs. Only Rust and the sanitizers ask for backtraces. */
export function attachBacktraces(instance: CoreInstance): void {
  const { exports } = instance;
  const { memory } = exports;
  if (!(memory instanceof WebAssembly.Memory)) return;
  let made: Backtraces | undefined;
  const backtraces = (): Backtraces => (made ??= new Backtraces(instance));
  replaceSlot(exports, 'backtab:capture-stack', (address, capacity) => {
    const frames = backtraces().capture(capacity);
    new Uint32Array(memory.buffer, address >>> 0).set(frames.flat());
    return frames.length;
  });
  replaceSlot(exports, 'backtab:symbolize', (offset, address, capacity) => {
    const text = backtraces().symbolize(offset);
    if (text.length <= capacity) new Uint8Array(memory.buffer).set(text, address >>> 0);
    return text.length;
  });
}
