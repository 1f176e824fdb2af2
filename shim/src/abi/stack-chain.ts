/** New stacks for a deep recursion (docs/internals/recursion.md). */
import { Trap } from './errors.ts';
import { generatedModule } from './generated-modules.ts';
import type {} from './jspi.ts';
import { ModuleBuilder } from './module-builder.ts';
import type { StackFunction, Suspensions } from './suspensions.ts';
import { EMPTY_BLOCK, op, section, trapIf, trapIfSet, valueType } from './wasm-encoder.ts';
import { OWN_FRAME } from './wasm-stack.ts';

/** A function that returns the index in the program's table of what begins on a new stack. */
const BASE_EXPORT = 'backtab:stack-base';

/** The name of the outermost frame on a new stack. */
const BASE_FRAME = 'backtab:stack';

/** How many stacks the recursions of all threads can have; with 24,000 stacks a tab crashes. */
const MOST_STACKS = 12_000;

/** What the programs' tables had at first, since an instance can serve several nodes in turn. */
const bases = new WeakMap<WebAssembly.Table, WebAssembly.ExportValue>();

/**
 * Lets the functions of a program continue on a new stack, and suspends their own meanwhile.
 *
 * The program must not notice that. Each way takes a few microtasks, in which its other threads have
 * to wait: see {@link StackChain.switching}.
 */
export class StackChain {
  /** An i32 that is not 0 while the running thread is on its way from one stack to another. */
  readonly switching = new WebAssembly.Global({ value: 'i32', mutable: true }, 0);
  /** Returns the number of the running thread. */
  currentThread = (): number => 1;
  readonly #suspensions: Suspensions;
  /** By thread: what the innermost stack has trapped with, while the others are being ended. */
  readonly #traps = new Map<number, unknown>();
  #stacks = 0;

  constructor(suspensions: Suspensions) {
    this.#suspensions = suspensions;
  }

  /** Takes the exports of a core instance before it runs. Most do not ask for new stacks. */
  attach(exports: WebAssembly.Exports): void {
    const { [BASE_EXPORT]: indexOfBase, __indirect_function_table: table } = exports;
    if (typeof indexOfBase !== 'function' || !(table instanceof WebAssembly.Table)) return;
    // casts: the export returns an index, and the table has a function there.
    const index = (indexOfBase as () => number)();
    const base = bases.get(table) ?? (table.get(index) as WebAssembly.ExportValue);
    bases.set(table, base);
    // Made when it is first needed, because some engines compile code for it.
    let start: StackFunction | undefined;
    const suspend = new WebAssembly.Suspending((call: number) =>
      // cast: the module exports it.
      this.#call((start ??= this.#suspensions.promising(glue.run as CallableFunction)), call),
    );
    const module = generatedModule('stack chain', encodeGlue);
    const glue: WebAssembly.Exports = new WebAssembly.Instance(module, {
      '': {
        ...{ switching: this.switching, over: this.#suspensions.over, base },
        // cast: TypeScript's library does not know that it is taken for a function.
        suspend: suspend as WebAssembly.ImportValue,
      },
    }).exports;
    table.set(index, glue.switch);
  }

  /** Takes what a thread's first stack has thrown, and returns the trap that has caused it. */
  originOf(error: unknown, thread = 1): unknown {
    const origin = this.#traps.has(thread) ? this.#traps.get(thread) : error;
    this.#traps.delete(thread);
    addCallers(origin, error);
    return origin;
  }

  /** @returns 1 if the calling stack has to trap */
  async #call(start: StackFunction, call: number): Promise<number> {
    const thread = this.currentThread();
    this.#stacks++;
    try {
      // From the import itself, each stack would also take room on the engine's main one.
      await Promise.resolve();
      this.switching.value = 0;
      if (this.#stacks > MOST_STACKS) {
        throw new Trap(
          `a recursion needs more than ${MOST_STACKS} of the browser's stacks; limit its depth`,
        );
      }
      await start(call);
      return 0;
    } catch (error) {
      this.#traps.set(thread, this.originOf(error, thread));
      return 1;
    } finally {
      this.#stacks--;
    }
  }
}

/** Continues a stack trace that ends at the base of its stack with that of the calling stack. */
function addCallers(inner: unknown, outer: unknown): void {
  if (inner === outer || !(inner instanceof Error && outer instanceof Error)) return;
  const lines = inner.stack?.split('\n') ?? [];
  const last = lines.findLast((line) => line.includes('wasm-function'));
  if (lines.length < Error.stackTraceLimit && last?.includes(BASE_FRAME)) {
    inner.stack = [...lines, outer.stack].join('\n');
  }
}

const CATCH_ALL_REF = 0x03;

/**
 * `switch` takes the place of the program's `base`, and `run` calls that on the new stack. Exceptions
 * go back through a global, so a promise is rejected only for a trap.
 */
function encodeGlue(): Uint8Array<ArrayBuffer> {
  const global = { switching: 0, over: 1, exception: 2 };
  const { i32, exnref } = valueType;
  const module = new ModuleBuilder();
  module.importGlobals('switching', 'over');
  module.add(section.global, [exnref, 1, op.refNull, exnref, op.end]);
  const params = [i32];
  const base = module.importFunction('base', { params });
  const suspend = module.importFunction('suspend', { params, results: [i32] });
  const setSwitching = (to: number): number[] => [op.i32Const, to, op.globalSet, global.switching];
  const switchCode = [
    ...setSwitching(1),
    ...[op.localGet, 0, op.call, ...suspend, ...trapIf],
    ...[...trapIfSet(global.over), ...setSwitching(0)],
    ...[op.globalGet, global.exception, op.refIsNull, op.i32Eqz, op.if, EMPTY_BLOCK],
    ...[op.globalGet, global.exception, op.refNull, exnref, op.globalSet, global.exception],
    ...[op.throwRef, op.end],
  ];
  const runCode = [
    ...[op.block, exnref, op.tryTable, EMPTY_BLOCK, 1, CATCH_ALL_REF, 0],
    ...[op.localGet, 0, op.call, ...base, op.end, op.refNull, exnref, op.end],
    ...[op.globalSet, global.exception, ...setSwitching(1)],
  ];
  module.define({ params, code: switchCode, exportAs: 'switch', frameName: OWN_FRAME });
  module.define({ params, code: runCode, exportAs: 'run', frameName: BASE_FRAME });
  return module.encode();
}
