/**
 * The few bytes of WebAssembly between an asynchronous program and the functions that it imports.
 * As with the trampolines of WASI 0.2, a stack is suspended only if a call has to wait, and a trap is
 * `unreachable`, because an exception would run the guest's destructors.
 */
import { type TimeSlice, timeSliceOf } from '../../host/time-slice.ts';
import type { CoreType, CoreValue } from '../canonical.ts';
import type {} from '../jspi.ts';
import { ModuleBuilder } from '../module-builder.ts';
import { ENDED, type Suspensions } from '../suspensions.ts';
import { EMPTY_BLOCK, getParams, op, trapIf, trapIfSet, valueType } from '../wasm-encoder.ts';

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

const REF_TEST = 0x14;
const REF_CAST = 0x16;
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
      module = compileTrampolines(imports);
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

function compileTrampolines(imports: ReadonlyMap<string, CoreImport>): WebAssembly.Module {
  const module = new ModuleBuilder();
  module.importGlobals('status');
  const codes = (types: readonly CoreType[]): number[] => types.map((type) => valueType[type]);
  const getStatus = [op.globalGet, 0];
  const trampolines = [...imports].map(([key, imported], n) => {
    const [params, results] = [codes(imported.params), codes(imported.results)];
    const begin = module.importFunction(`begin${n}`, { params, results });
    const wait = module.importFunction(`wait${n}`, { results });
    const code = [
      ...[...getParams(params), op.call, ...begin],
      ...[...getStatus, op.if, EMPTY_BLOCK],
      ...[...getStatus, op.i32Const, status.trap, op.i32Eq, ...trapIf],
      ...[op.call, ...wait, ...trapIfSet(0), op.return],
      op.end,
    ];
    return { params, results, code, exportAs: key, frameName: key };
  });
  for (const trampoline of trampolines) module.define(trampoline);
  return module.compile();
}

// oxlint-disable-next-line eslint-js/no-restricted-syntax -- compiled code, which has no state
let slotModule: WebAssembly.Module | undefined;

/**
 * Makes `get` and `set` for a context slot. They stay in WebAssembly, because wasi-libc keeps its
 * stack pointer there and calls them in almost every function.
 */
export function slotAccessors(slot: WebAssembly.Global): WebAssembly.Exports {
  if (slotModule === undefined) {
    const module = new ModuleBuilder();
    module.importGlobals('slot');
    module.define({ exportAs: 'get', results: [i32], code: [op.globalGet, 0] });
    module.define({ exportAs: 'set', params: [i32], code: [op.localGet, 0, op.globalSet, 0] });
    slotModule = module.compile();
  }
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
    const module = new ModuleBuilder();
    // JavaScript cannot see the type of a function.
    const type = module.type({ params: [i32] });
    const check = (how: number): number[] => [op.localGet, 0, op.gcPrefix, how, ...type];
    const call = [op.localGet, 1, ...check(REF_CAST), op.callRef, ...type];
    module.define({ exportAs: 'test', params: [funcref], results: [i32], code: check(REF_TEST) });
    module.define({ exportAs: 'start', params: [funcref, i32], code: call });
    const { exports } = new WebAssembly.Instance(module.compile());
    // cast: as just defined.
    const { test, start } = exports as Record<'test' | 'start', (fn: unknown) => number>;
    // Made once, since it costs a compilation in Firefox.
    starter = { test, start: WebAssembly.promising(start) };
  }
  const { test, start } = starter;
  return typeof fn === 'function' && test(fn) === 1 ? () => start(fn, argument) : undefined;
}
