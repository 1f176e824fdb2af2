/**
 * Copies between the kernel's memory and a program's without a call of JavaScript, which takes longer than
 * most of them. A system call makes a few such copies, and a switch between processes over a hundred.
 */
import { ModuleBuilder } from '../../abi/module-builder.ts';
import { EMPTY_BLOCK, getParams, i32Const, op, valueType } from '../../abi/wasm-encoder.ts';

const MEMORY_COPY = 10;

const copier = { params: [valueType.i32, valueType.i32, valueType.i32] };

// oxlint-disable-next-line eslint-js/no-restricted-syntax -- compiled code, which has no state
let copiersModule: WebAssembly.Module | undefined;
// oxlint-disable-next-line eslint-js/no-restricted-syntax -- compiled code, which has no state
let entryModule: WebAssembly.Module | undefined;

/** A function for each instance and direction. The kernel's memory is instance 0. */
export class DirectCopies {
  /** For instance n, the copy into it is at 2n, and the copy out of it at 2n + 1. */
  readonly #table = new WebAssembly.Table({ element: 'anyfunc', initial: 2 });
  readonly #copiers = (copiersModule ??= compileCopiers());
  readonly #limit: number;

  /** @param limit - the size in bytes from which copies are left to the host */
  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Takes the kernel's import `copy`, and returns one that calls it only for the other copies. */
  wrap(host: WebAssembly.ExportValue): WebAssembly.ExportValue {
    if (this.#copiers === undefined) return host;
    const limit = new WebAssembly.Global({ value: 'i32', mutable: true }, this.#limit);
    const imports = { '': { limit, table: this.#table, host } };
    entryModule ??= compileEntry();
    return new WebAssembly.Instance(entryModule, imports).exports['copy'] ?? host;
  }

  add(instance: number, program: WebAssembly.Memory, kernel: WebAssembly.Memory): void {
    if (this.#copiers === undefined) return;
    const { exports } = new WebAssembly.Instance(this.#copiers, { '': { kernel, program } });
    this.#set(instance, exports['in'], exports['out']);
  }

  /** Lets go of the instance's memory. */
  drop(instance: number): void {
    this.#set(instance, null, null);
  }

  #set(instance: number, into: unknown, outOf: unknown): void {
    this.#table.grow(Math.max(0, 2 * instance + 2 - this.#table.length));
    this.#table.set(2 * instance, into);
    this.#table.set(2 * instance + 1, outOf);
  }
}

/** Undefined in an engine that allows a module only one memory. */
function compileCopiers(): WebAssembly.Module | undefined {
  const copiers = new ModuleBuilder();
  copiers.importMemory('kernel');
  copiers.importMemory('program');
  const copy = [...getParams(copier.params), op.miscPrefix, MEMORY_COPY];
  copiers.define({ ...copier, code: [...copy, 1, 0], exportAs: 'in' });
  copiers.define({ ...copier, code: [...copy, 0, 1], exportAs: 'out' });
  return WebAssembly.validate(copiers.encode()) ? copiers.compile() : undefined;
}

function compileEntry(): WebAssembly.Module {
  const params = Array.from({ length: 5 }, () => valueType.i32);
  const get = (index: number): number[] => [op.localGet, index];
  const [to, toAddress, from, fromAddress, size] = [get(0), get(1), get(2), get(3), get(4)];
  const module = new ModuleBuilder();
  module.importGlobals('limit');
  module.importTables('table');
  const host = module.importFunction('host', { params });
  const isOut = [...to, op.i32Eqz];
  const code = [
    ...[...isOut, ...from, op.i32Eqz, op.i32Ne, ...size, op.globalGet, 0, op.i32LtU, op.i32And],
    ...[op.if, EMPTY_BLOCK, ...toAddress, ...fromAddress, ...size],
    ...[...to, ...from, op.i32Or, ...i32Const(1), op.i32Shl, ...isOut, op.i32Or],
    ...[op.callIndirect, ...module.type(copier), 0],
    ...[op.else, ...getParams(params), op.call, ...host, op.end],
  ];
  module.define({ params, code, exportAs: 'copy' });
  return module.compile();
}
