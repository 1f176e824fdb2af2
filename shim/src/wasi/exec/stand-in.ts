/**
 * The program that the kernel runs in place of a WASI command. It makes the system calls that the host
 * tells it to, so the kernel sees an ordinary process.
 */
import {
  encodeModule,
  encodeSection,
  functionBody,
  functionType,
  name,
  section,
  signed,
  unsigned,
  valueType,
  vector,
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
  const op = {
    ...{ loop: 0x03, end: 0x0b, br: 0x0c, call: 0x10, callIndirect: 0x11, get: 0x20, set: 0x21 },
    ...{ load: 0x28, constant: 0x41, wrap: 0xa7 },
  };
  const { i32, i64, funcref } = valueType;
  const words = (count: number): number[] => Array.from({ length: count }, () => i32);
  const constant = (value: number): number[] => [op.constant, ...signed(value)];
  const type = { begin: 0, next: 1, enter: 2, kernel: 3 };
  const types = [
    ...[functionType([], [i32]), functionType(words(2), [i32])],
    ...[functionType(words(4), []), functionType(words(8), [i64])],
  ];
  const [BEGIN, NEXT, ENTER, LAYOUT] = [0, 1, 2, 3];
  const [PROCESS, RESULT, NUMBER] = [0, 1, 2];
  const [SLOT, EMPTY_BLOCK] = [0, 0x40];
  const enter = [
    ...[op.call, BEGIN, op.set, PROCESS, op.loop, EMPTY_BLOCK],
    ...[op.get, PROCESS, op.get, RESULT, op.call, NEXT, op.set, NUMBER],
    ...words(6).flatMap((_, index) => [...constant(address.arguments), op.load, 2, 4 * index]),
    ...[op.get, NUMBER, ...constant(address.arguments), ...constant(SLOT)],
    ...[op.callIndirect, type.kernel, 0, op.wrap, op.set, RESULT, op.br, 0, op.end],
  ];
  // struct ImageLayout of sdk/kernel/gate/interface.h
  const layout = Uint32Array.of(SLOT, 0, address.arguments, 0, address.stack, 0, 0, MEMORY_SIZE);
  const data = [0, ...constant(address.layout), op.end, ...unsigned(layout.byteLength)];
  return encodeModule([
    encodeSection(section.type, vector(types)),
    encodeSection(
      section.import,
      vector(
        (['begin', 'next'] as const).map((key) => [...name('host'), ...name(key), 0, type[key]]),
      ),
    ),
    encodeSection(section.function, vector([[type.enter], [type.begin]])),
    encodeSection(section.table, vector([[funcref, 0, 1]])),
    encodeSection(section.memory, vector([[0, PAGES]])),
    encodeSection(
      section.export,
      vector([
        [...name(ENTER_EXPORT), 0, ENTER],
        [...name('backtab:layout'), 0, LAYOUT],
        [...name('__indirect_function_table'), 1, 0],
        [...name('memory'), 2, 0],
      ]),
    ),
    encodeSection(
      section.code,
      vector([functionBody([], enter), functionBody([], constant(address.layout))]),
    ),
    encodeSection(section.data, vector([[...data, ...new Uint8Array(layout.buffer)]])),
  ]);
}
