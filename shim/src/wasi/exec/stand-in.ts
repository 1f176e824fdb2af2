/**
 * The program that the kernel runs in place of a WASI command. It makes the system calls that the host
 * tells it to, so the kernel sees an ordinary process.
 */
import { externalKind, ModuleBuilder } from '../../abi/module-builder.ts';
import {
  EMPTY_BLOCK,
  i32Const,
  name,
  op,
  section,
  unsigned,
  valueType,
} from '../../abi/wasm-encoder.ts';
import { ENTER_EXPORT } from '../processes/image.ts';

/** The most bytes that one call reads or writes. */
export const TRANSFER_SIZE = 1 << 17;

const PAGES = 3;
const MEMORY_SIZE = PAGES * 65_536;

/** What lies where in its memory. */
export const address = { layout: 16, stack: 4096, arguments: 8192, data: 8192 + 32 } as const;

/** The room for the strings and buffers of one call. */
export const DATA_SIZE = MEMORY_SIZE - address.data;

/** What the program imports. One instance may run several processes. */
export interface StandInHost {
  /** Begins a process, and returns a number for it. */
  begin(): number;
  /** Takes the result of the last call, stores the arguments of the next, and returns its number. */
  next(process: number, result: number): number;
}

/** Encodes the module. It has the exports that sdk/runtime/crt1.c and sdk/kernel/gate give a program. */
export function encodeStandIn(): Uint8Array<ArrayBuffer> {
  const { i32, i64, funcref } = valueType;
  const words = (count: number): number[] => Array.from({ length: count }, () => i32);
  const module = new ModuleBuilder('host');
  const begin = module.importFunction('begin', { results: [i32] });
  const next = module.importFunction('next', { params: words(2), results: [i32] });
  const kernel = module.type({ params: words(8), results: [i64] });
  const [PROCESS, RESULT, NUMBER] = [0, 1, 2];
  const SLOT = 0;
  const enter = [
    ...[op.call, ...begin, op.localSet, PROCESS, op.loop, EMPTY_BLOCK],
    ...[op.localGet, PROCESS, op.localGet, RESULT, op.call, ...next, op.localSet, NUMBER],
    ...words(6).flatMap((_, index) => [...i32Const(address.arguments), op.i32Load, 2, 4 * index]),
    ...[op.localGet, NUMBER, ...i32Const(address.arguments), ...i32Const(SLOT)],
    ...[op.callIndirect, ...kernel, 0, op.i32WrapI64, op.localSet, RESULT, op.br, 0, op.end],
  ];
  module.define({ exportAs: ENTER_EXPORT, params: words(4), code: enter });
  module.define({ exportAs: 'backtab:layout', results: [i32], code: i32Const(address.layout) });
  module.add(section.table, [funcref, 0, 1]);
  module.add(section.export, [...name('__indirect_function_table'), externalKind.table, 0]);
  module.add(section.memory, [0, PAGES]);
  module.add(section.export, [...name('memory'), externalKind.memory, 0]);
  // struct ImageLayout of sdk/kernel/gate/interface.h
  const layout = Uint32Array.of(SLOT, 0, address.arguments, 0, address.stack, 0, 0, MEMORY_SIZE);
  const data = [0, ...i32Const(address.layout), op.end, ...unsigned(layout.byteLength)];
  module.add(section.data, [...data, ...new Uint8Array(layout.buffer)]);
  return module.encode();
}
