/**
 * The few bytes of WebAssembly between an asynchronous program and the functions that it imports.
 * As with the trampolines of WASI 0.2, a stack is suspended only if a call has to wait, and a trap is
 * `unreachable`, because an exception would run the guest's destructors.
 */
import { type TimeSlice, timeSliceOf } from '../../host/time-slice.ts';
import type { CoreType, CoreValue } from '../canonical.ts';
import type {} from '../jspi.ts';
import { ENDED, type Suspensions } from '../suspensions.ts';
import {
  encodeModule,
  encodeSection,
  functionBody,
  functionNames,
  functionType,
  name,
  section,
  unsigned,
  valueType,
  vector,
} from '../wasm-encoder.ts';

/** The result of a core function; a promise if its stack has to be suspended. */
export type CoreResult = CoreValue | undefined | Promise<CoreValue | undefined>;

/** A core function that is implemented in JavaScript. It traps by throwing. */
export interface CoreImport {
  readonly params: readonly CoreType[];
  /** At most one. */
  readonly results: readonly CoreType[];
  readonly call: (...args: never[]) => CoreResult;
  /** Whether `realloc` and `post-return` may call it. It must not suspend then. */
  readonly staysInside?: boolean;
}

/** What an import tells its trampoline beside its result. */
const status = { done: 0, wait: 1, trap: 2 } as const;

const op = {
  unreachable: 0x00,
  if: 0x04,
  end: 0x0b,
  return: 0x0f,
  call: 0x10,
  callRef: 0x14,
  localGet: 0x20,
  globalGet: 0x23,
  globalSet: 0x24,
  i32Const: 0x41,
  i32Eq: 0x46,
  gc: 0xfb,
} as const;
const REF_TEST = 0x14;
const REF_CAST = 0x16;
const EMPTY_BLOCK = 0x40;
const { i32, funcref } = valueType;

/** Compiled trampolines, for programs that are instantiated many times. */
const compiled = new WeakMap<object, WebAssembly.Module>();

/** The imports of one program. */
export class CoreImports {
  /** Why the program traps, if an import has thrown. */
  trapCause: unknown;
  readonly #status = new WebAssembly.Global({ value: 'i32', mutable: true }, status.done);
  /** What the call that is about to wait has returned. Its trampoline asks for it at once. */
  #waiting: Promise<CoreValue | undefined> = Promise.resolve(undefined);
  readonly #suspensions: Suspensions;
  readonly #timeSlice: TimeSlice;

  constructor(suspensions: Suspensions) {
    this.#suspensions = suspensions;
    this.#timeSlice = timeSliceOf(suspensions.host);
    suspensions.onEnd(() => (this.#status.value = status.trap));
  }

  /**
   * Makes the functions that one core module imports.
   *
   * @param key - the same for each call with the same names and types
   * @param checkMayLeave - throws if the module must not call out of its component instance now
   */
  link(
    key: object,
    imports: ReadonlyMap<string, CoreImport>,
    checkMayLeave: () => void,
  ): WebAssembly.Exports {
    let module = compiled.get(key);
    if (module === undefined) {
      module = new WebAssembly.Module(encodeTrampolines(imports));
      compiled.set(key, module);
    }
    // cast: TypeScript's library does not know that it is taken for a function.
    const wait = new WebAssembly.Suspending(() =>
      this.#wait(),
    ) as unknown as WebAssembly.ImportValue;
    const values: WebAssembly.ModuleImports = { status: this.#status };
    for (const [index, imported] of [...imports.values()].entries()) {
      values[`begin${index}`] = this.#begin(imported, checkMayLeave);
      values[`wait${index}`] = wait;
    }
    return new WebAssembly.Instance(module, { '': values }).exports;
  }

  #begin(
    { call, results, staysInside = false }: CoreImport,
    checkMayLeave: () => void,
  ): (...args: never[]) => CoreValue | undefined {
    const placeholder = results[0] === 'i64' ? 0n : 0;
    const afterTurn = async (args: never[]): Promise<CoreValue | undefined> => {
      await this.#timeSlice.yield();
      return this.#suspensions.isEnded ? undefined : await call(...args);
    };
    return (...args) => {
      if (this.#suspensions.isEnded) return placeholder;
      try {
        if (!staysInside) checkMayLeave();
        const result =
          !staysInside && this.#timeSlice.isOverAtCall() ? afterTurn(args) : call(...args);
        if (!(result instanceof Promise)) return result;
        this.#waiting = result;
        this.#setStatus(status.wait);
      } catch (error) {
        this.#trap(error);
      }
      return placeholder;
    };
  }

  #wait(): Promise<unknown> {
    this.#setStatus(status.done);
    return this.#suspensions.suspend((resume) => {
      this.#waiting.then(resume, (error: unknown) => {
        this.#trap(error);
        resume(ENDED);
      });
    });
  }

  #trap(cause: unknown): void {
    if (!this.#suspensions.isEnded) this.trapCause ??= cause;
    this.#status.value = status.trap;
  }

  #setStatus(value: number): void {
    if (!this.#suspensions.isEnded) this.#status.value = value;
  }
}

function encodeTrampolines(imports: ReadonlyMap<string, CoreImport>): Uint8Array<ArrayBuffer> {
  const all = [...imports.values()];
  const codes = (types: readonly CoreType[]): number[] => types.map((type) => valueType[type]);
  const trapIf = [op.if, EMPTY_BLOCK, op.unreachable, op.end];
  const getStatus = [op.globalGet, 0];
  // Import number n has the types and the imported functions 2n (begin) and 2n + 1 (wait).
  const types = all.flatMap(({ params, results }) => [
    functionType(codes(params), codes(results)),
    functionType([], codes(results)),
  ]);
  const imported = all.flatMap((_, n) => [
    [...name(''), ...name(`begin${n}`), 0x00, ...unsigned(2 * n)],
    [...name(''), ...name(`wait${n}`), 0x00, ...unsigned(2 * n + 1)],
  ]);
  const bodies = all.map(({ params }, n) =>
    functionBody(
      [],
      [
        ...params.flatMap((_, index) => [op.localGet, ...unsigned(index)]),
        ...[op.call, ...unsigned(2 * n)],
        ...[...getStatus, op.if, EMPTY_BLOCK],
        ...[...getStatus, op.i32Const, status.trap, op.i32Eq, ...trapIf],
        ...[op.call, ...unsigned(2 * n + 1), ...getStatus, ...trapIf, op.return],
        op.end,
      ],
    ),
  );
  const first = imported.length;
  const exports = [...imports.keys()].map((key, n) => [...name(key), 0x00, ...unsigned(first + n)]);
  return encodeModule([
    encodeSection(section.type, vector(types)),
    encodeSection(section.import, vector([...imported, globalImport('status')])),
    encodeSection(section.function, vector(all.map((_, n) => unsigned(2 * n)))),
    encodeSection(section.export, vector(exports)),
    encodeSection(section.code, vector(bodies)),
    functionNames(first, imports.keys()),
  ]);
}

function globalImport(key: string): number[] {
  return [...name(''), ...name(key), 0x03, i32, 0x01];
}

// oxlint-disable-next-line eslint-js/no-restricted-syntax -- compiled code, which has no state
let slotModule: WebAssembly.Module | undefined;

/**
 * Makes `get` and `set` for a context slot. They stay in WebAssembly, because wasi-libc keeps its
 * stack pointer there and calls them in almost every function.
 */
export function slotAccessors(slot: WebAssembly.Global): WebAssembly.Exports {
  slotModule ??= smallModule(
    [globalImport('slot')],
    ['get', functionType([], [i32]), [op.globalGet, 0]],
    ['set', functionType([i32], []), [op.localGet, 0, op.globalSet, 0]],
  );
  return new WebAssembly.Instance(slotModule, { '': { slot } }).exports;
}

// oxlint-disable-next-line eslint-js/no-restricted-syntax -- compiled code, which has no state
let starter:
  | {
      readonly test: (fn: unknown) => number;
      readonly start: (...args: unknown[]) => Promise<unknown>;
    }
  | undefined;

/**
 * Makes what calls a function from a table on a new stack.
 *
 * @returns `undefined` unless the function takes one i32 and returns nothing.
 */
export function threadStart(fn: unknown, argument: number): (() => Promise<unknown>) | undefined {
  if (starter === undefined) {
    // JavaScript cannot see the type of a function. The wanted one is type 0, that of `model`.
    const cast = [op.localGet, 0, op.gc, REF_CAST, 0];
    const { test, start } = new WebAssembly.Instance(
      smallModule(
        [],
        ['model', functionType([i32], []), []],
        ['test', functionType([funcref], [i32]), [op.localGet, 0, op.gc, REF_TEST, 0]],
        ['start', functionType([funcref, i32], []), [op.localGet, 1, ...cast, op.callRef, 0]],
      ),
      // cast: as just defined.
    ).exports as Record<'test' | 'start', (fn: unknown) => number>;
    // Made once, since it costs a compilation in Firefox.
    starter = { test, start: WebAssembly.promising(start) };
  }
  const { test, start } = starter;
  return typeof fn === 'function' && test(fn) === 1 ? () => start(fn, argument) : undefined;
}

type FunctionParts = readonly [exported: string, type: number[], code: number[]];

function smallModule(imports: number[][], ...functions: FunctionParts[]): WebAssembly.Module {
  const items = (encode: (parts: FunctionParts, index: number) => number[]): number[] =>
    vector(functions.map(encode));
  return new WebAssembly.Module(
    encodeModule([
      encodeSection(
        section.type,
        items(([, type]) => type),
      ),
      encodeSection(section.import, vector(imports)),
      encodeSection(
        section.function,
        items((_, index) => [index]),
      ),
      encodeSection(
        section.export,
        items(([key], index) => [...name(key), 0x00, index]),
      ),
      encodeSection(
        section.code,
        items(([, , code]) => functionBody([], code)),
      ),
    ]),
  );
}
