/** Clears memory without writing to the pages that are zero already, which may never have been touched. */
import { generatedModule } from '../../abi/generated-modules.ts';
import { ModuleBuilder } from '../../abi/module-builder.ts';
import { EMPTY_BLOCK, i32Const, op, unsigned, valueType } from '../../abi/wasm-encoder.ts';

/** The size of the machine's pages, or a divisor of it. */
export const PAGE_SIZE = 4096;

const MEMORY_FILL = 11;
const simd = { load: [0xfd, 0x00], or: [0xfd, 0x50], anyTrue: [0xfd, 0x53] } as const;

/** The bytes of a page that are read before a test, which ends the reading of most pages that are in use. */
const STRETCH = 512;

/** Takes the addresses of whole pages. */
export type SparseZero = (begin: number, end: number) => void;

/** A loop in JavaScript would take ten times as long to read the pages. */
export function sparseZeroOf(memory: WebAssembly.Memory): SparseZero {
  const module = generatedModule('sparse zero', encode);
  // cast: the function that is defined below.
  return new WebAssembly.Instance(module, { '': { memory } }).exports['zero'] as SparseZero;
}

/** A page is read without a loop, so the engine's first code for it is already fast. */
function encode(): Uint8Array<ArrayBuffer> {
  const [at, end] = [
    [op.localGet, 0],
    [op.localGet, 1],
  ];
  const load = (offset: number): number[] => [...at, ...simd.load, 4, ...unsigned(offset)];
  const leaveUnlessZero = (start: number): number[] => [
    ...load(start),
    ...Array.from({ length: STRETCH / 16 - 1 }, (_, i) => [
      ...load(start + 16 * (i + 1)),
      ...simd.or,
    ]).flat(),
    ...[...simd.anyTrue, op.brIf, 0],
  ];
  const tests = Array.from({ length: PAGE_SIZE / STRETCH }, (_, i) => leaveUnlessZero(i * STRETCH));
  const code = [
    ...[op.loop, EMPTY_BLOCK, ...at, ...end, op.i32Ne, op.if, EMPTY_BLOCK],
    ...[op.block, EMPTY_BLOCK, op.block, EMPTY_BLOCK, ...tests.flat(), op.br, 1, op.end],
    ...[...at, ...i32Const(0), ...i32Const(PAGE_SIZE), op.miscPrefix, MEMORY_FILL, 0, op.end],
    ...[...at, ...i32Const(PAGE_SIZE), op.i32Add, op.localSet, 0, op.br, 1, op.end, op.end],
  ];
  const module = new ModuleBuilder();
  module.importMemory('memory');
  module.define({ params: [valueType.i32, valueType.i32], code, exportAs: 'zero' });
  return module.encode();
}
