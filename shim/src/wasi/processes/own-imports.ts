/** What a shared kernel does for a program's own imports (sdk/kernel/shared/process/imports.cc). */
import {
  importOf,
  type CoreDefinition,
  type ModuleInstance,
  type OwnInterfaces,
} from '../../abi/link.ts';
import type { ResourceType } from '../../abi/component-types.ts';
import { ModuleBuilder } from '../../abi/module-builder.ts';
import type { Shims } from '../../abi/shims.ts';
import { getParams, op, valueType } from '../../abi/wasm-encoder.ts';
import type { ReadinessPollable } from '../io.ts';

/** A function of the page, or the one that drops a handle of its resource. */
export type OwnImport =
  | Extract<CoreDefinition, { kind: 'host' }>
  | { readonly kind: 'drop'; readonly resource: ResourceType };

/** A core module's imports that its page serves, with their names in that module. */
export type OwnImports = readonly (readonly [module: string, name: string, OwnImport])[];

/** The kernel, as the functions of those imports use it. They run on the thread of a process. */
export interface ImportKernel {
  /** The number of the calling process's address space. */
  addressSpace(): number;
  /** Reports each copy of an address space with its parent, and each end of one with the parent 0. */
  watchAddressSpaces(watcher: (space: number, parent: number) => void): void;
  /** The number of the calling thread. */
  thread(): number;
  /** Reports the end of each thread. */
  watchThreads(watcher: (thread: number) => void): void;
  /** Must follow each store to the calling process's memory. */
  noteWrite(address: number, size: number): void;
  /** Gives the kernel a handle. */
  handleOf(pollable: ReadinessPollable): number;
  /** Takes the reason why the calling thread is about to trap. */
  noteTrapCause(cause: unknown): void;
}

/** Finds the imports of an instance that are among its component's own. */
export function ownImportsOf(
  instance: ModuleInstance,
  shims: Shims,
  own: OwnInterfaces,
): OwnImports {
  return instance.module.imports.flatMap(({ module, name }): OwnImports => {
    const definition = shims.follow(importOf(instance, module, name));
    if (definition.kind === 'host' && own.imports.has(definition.name))
      return [[module, name, definition]];
    if (definition.kind !== 'drop' || definition.resource.id === undefined) return [];
    return [[module, name, { kind: 'drop', resource: definition.resource }]];
  });
}

/** The part of an {@link ImportKernel} that a kernel exports. */
export function exportsForImports(
  kernel: WebAssembly.Exports,
): Pick<ImportKernel, 'addressSpace' | 'watchAddressSpaces' | 'noteWrite'> {
  // cast: every kernel that comes with such a program has these.
  const exports = kernel as unknown as {
    'backtab:address-space': ImportKernel['addressSpace'];
    'backtab:note-write': ImportKernel['noteWrite'];
    'backtab:watch-address-spaces': (index: number) => void;
    __indirect_function_table: WebAssembly.Table;
  };
  return {
    addressSpace: exports['backtab:address-space'],
    noteWrite: exports['backtab:note-write'],
    watchAddressSpaces(watcher) {
      // A table takes only functions of WebAssembly.
      const module = new ModuleBuilder();
      const params = [valueType.i32, valueType.i32];
      const code = [...getParams(params), op.call, ...module.importFunction('watcher', { params })];
      module.define({ params, code, exportAs: 'call' });
      const { call } = new WebAssembly.Instance(module.compile(), { '': { watcher } }).exports;
      exports['backtab:watch-address-spaces'](exports.__indirect_function_table.grow(1, call));
    },
  };
}
