import { generatedModule } from './generated-modules.ts';
import { DONE, WAIT, type Guest } from './guest.ts';
import type {} from './jspi.ts';
import { ModuleBuilder, type Definition } from './module-builder.ts';
import {
  EMPTY_BLOCK,
  i32Const,
  op,
  trapIf,
  trapIfSet,
  unsigned,
  valueType,
} from './wasm-encoder.ts';

/**
 * A parameter of a core function: `i32`, `f32` or `f64`; `i64`, which the lower gets as a bigint; or `count`, an
 * i64 that the lower gets as a number.
 */
export type CoreParam = 'i32' | 'i64' | 'f32' | 'f64' | 'count';

/**
 * The result of a core function and how its lower returns it.
 *
 * - `none`: the lower returns a status.
 * - `i32`: the lower returns the value, which is never negative, or a status other than done.
 * - `s32`: the lower returns a number of either sign; NaN traps.
 * - `count`: the lower returns a number from 0 to 2^64, or `WAIT` before it begins; NaN traps.
 * - `u64`: the lower returns a bigint; it sets the trap flag to trap.
 */
export type CoreResult = 'none' | 'i32' | 's32' | 'count' | 'u64';

/** A lowered host function: what a core module imports, in two halves. */
export interface Lower {
  readonly params: readonly CoreParam[];
  readonly result: CoreResult;
  /** Calls the host. Returns `WAIT` where the program has to wait. */
  readonly begin: (...args: never[]) => number | bigint;
  /**
   * Makes the core result of what the host returned after a wait; called with the same arguments and
   * the `WaitingCall`. Absent for functions to which the host returns nothing after a wait.
   */
  readonly end: ((...args: never[]) => number) | undefined;
  /** Takes the trampoline, and returns a function that serves some calls without it. */
  readonly shortcut?: (trampoline: WebAssembly.ExportValue) => WebAssembly.ExportValue;
}

const coreParamType = { ...valueType, count: valueType.i64 } as const;
const lowerParamType = { ...valueType, count: valueType.f64 } as const;
const coreResultType = {
  none: [],
  i32: [valueType.i32],
  s32: [valueType.i32],
  count: [valueType.i64],
  u64: [valueType.i64],
} as const;
const lowerResultType = {
  none: valueType.i32,
  i32: valueType.i32,
  s32: valueType.f64,
  count: valueType.f64,
  u64: valueType.i64,
} as const;

const I32_TRUNC_SAT_F64_S = 2;
const I64_TRUNC_SAT_F64_U = 7;

/** The indices of the imported globals: `Guest.trapFlag` and `Suspensions.over`. */
const global = { trapped: 0, over: 1 } as const;

/**
 * Joins each lower's halves into one core function, by a few bytes of wasm made on the spot.
 *
 * A Suspending import costs a turn of the microtask queue even when it has nothing to wait for, so
 * it is called only when a lower asks for it. Both halves run on the guest's own stack: between the
 * end of a wait and the guest's next step other stacks of the program may run, and what a call
 * needs to know of itself is in the locals of its trampoline. Traps are raised here, by
 * `unreachable`, because an exception thrown by JavaScript would run the guest's C++ destructors on
 * its way out.
 *
 * @param lowers - by the names under which the functions are returned.
 * @param guest - the program that the lowers were made for.
 * @param waitFunction - sets the stack aside; programs with threads have one of their own.
 * @returns the core functions, by the same names.
 */
export function makeTrampolines(
  lowers: ReadonlyMap<string, Lower>,
  guest: Guest,
  waitFunction = suspendingWait(guest),
): Map<string, WebAssembly.ExportValue> {
  const imports: Record<string, WebAssembly.ImportValue> = {
    trapped: guest.trapFlag,
    over: guest.suspensions.over,
    wait: waitFunction,
  };
  const shapes = [...lowers].map(([key, { params, result, begin, end }], index) => {
    imports[2 * index] = begin;
    if (end !== undefined) imports[2 * index + 1] = end;
    return `${key.length} ${key} ${params.join()} ${result} ${end === undefined}`;
  });
  const module = generatedModule(shapes.join(), () => encodeTrampolines(lowers));
  const { exports } = new WebAssembly.Instance(module, { '': imports });
  return new Map(
    Object.entries(exports).map(([key, made]) => [key, lowers.get(key)?.shortcut?.(made) ?? made]),
  );
}

/** The halves of the nth lower are imported by the names 2n and 2n + 1. */
function encodeTrampolines(lowers: ReadonlyMap<string, Lower>): Uint8Array<ArrayBuffer> {
  const module = new ModuleBuilder();
  module.importGlobals(...Object.keys(global));
  const addImport = (key: string | number, params: number[], result: number): number[] =>
    module.importFunction(String(key), { params, results: [result] });

  const wait = addImport('wait', [], valueType.externref);
  const halves = [...lowers].map(([key, lower], index) => {
    const params = lower.params.map((param) => lowerParamType[param]);
    const begin = addImport(2 * index, params, lowerResultType[lower.result]);
    const end =
      lower.end && addImport(2 * index + 1, [...params, valueType.externref], valueType.i32);
    return { lower, key, begin, end };
  });
  for (const { lower, key, begin, end } of halves) {
    module.define({
      params: lower.params.map((param) => coreParamType[param]),
      results: coreResultType[lower.result],
      ...trampolineBody(lower, { begin, end, wait }),
      exportAs: key,
      // A trap in an import then tells which one.
      frameName: key,
    });
  }
  return module.encode();
}

/** What a trampoline calls to wait, with the program's stack set aside. */
export function suspendingWait(guest: Guest): WebAssembly.ImportValue {
  // The JavaScript API takes a Suspending object where it takes a function, which TypeScript's
  // library does not know yet.
  return new WebAssembly.Suspending(() => guest.wait()) as unknown as WebAssembly.ImportValue;
}

/** The encoded indices of the functions that a trampoline calls. */
interface Callees {
  readonly begin: number[];
  readonly end: number[] | undefined;
  readonly wait: number[];
}

function trampolineBody(lower: Lower, { begin, end, wait }: Callees): Definition {
  const args = lower.params.flatMap((param, index) => [
    op.localGet,
    ...unsigned(index),
    ...(param === 'count' ? [op.f64ConvertI64U] : []),
  ]);
  const result = unsigned(lower.params.length);
  // The program can end during a call: by `exit`, or by a kill that the call sets off.
  const callBegin = [...args, op.call, ...begin, ...trapIfSet(global.over)];

  if (lower.result === 'u64') return { code: [...callBegin, ...trapIfSet(global.trapped)] };
  if (lower.result === 's32') {
    const isNaN = [op.localTee, ...result, op.localGet, ...result, op.f64Ne];
    const convert = [op.localGet, ...result, op.miscPrefix, I32_TRUNC_SAT_F64_S];
    return { locals: [valueType.f64], code: [...callBegin, ...isNaN, ...trapIf, ...convert] };
  }
  if (lower.result === 'count') {
    const f64 = (value: number): number[] => [...i32Const(value), op.f64ConvertI32S];
    const code = [
      ...[op.block, EMPTY_BLOCK, op.loop, EMPTY_BLOCK],
      ...[...callBegin, op.localTee, ...result, ...f64(0), op.f64Ge, op.brIf, 1],
      ...[op.localGet, ...result, ...f64(WAIT), op.f64Ne, ...trapIf],
      ...[op.call, ...wait, op.drop, ...trapIfSet(global.over), op.br, 0],
      ...[op.end, op.end, op.localGet, ...result, op.miscPrefix, I64_TRUNC_SAT_F64_U],
    ];
    return { locals: [valueType.f64], code };
  }

  const call = unsigned(lower.params.length + 1);
  const isStatus = [op.localTee, ...result, ...i32Const(DONE), op.i32LtS];
  const goOn =
    end === undefined
      ? [op.drop, ...callBegin]
      : [
          ...[op.localTee, ...call, op.refIsNull],
          ...[op.if, valueType.i32, ...callBegin],
          ...[op.else, ...args, op.localGet, ...call, op.call, ...end, op.end],
        ];
  // All that is done for a call that waits is out of the way of those that do not.
  const handleStatus = [
    ...[op.loop, EMPTY_BLOCK],
    ...[op.localGet, ...result, ...i32Const(WAIT), op.i32Ne, ...trapIf],
    ...[op.call, ...wait, ...trapIfSet(global.over), ...goOn, ...isStatus, op.brIf, 0],
    op.end,
  ];
  return {
    locals: [valueType.i32, valueType.externref],
    code: [
      ...callBegin,
      ...isStatus,
      ...[op.if, EMPTY_BLOCK, ...handleStatus, op.end],
      ...(lower.result === 'i32' ? [op.localGet, ...result] : []),
    ],
  };
}
