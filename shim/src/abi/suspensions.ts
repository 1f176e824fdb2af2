/** How a program is stopped without ending its thread. */
import type { Host } from '../host/host.ts';
import type {} from './jspi.ts';
import { ModuleBuilder, type Signature } from './module-builder.ts';
import { getParams, op, trapIfSet } from './wasm-encoder.ts';
import { OWN_FRAME } from './wasm-stack.ts';

/** A function that runs on a new stack. */
export type StackFunction = (...args: unknown[]) => Promise<unknown>;

/** What an ended wait resolves with. JavaScript converts it to any core type, even to an i64. */
export const ENDED = false;

/**
 * The suspended stacks of one program. V8 never collects such a stack, nor the memories that it refers
 * to, so {@link Suspensions.end} resumes each into a trap. Unlike an exception, a trap runs no
 * destructors and no handlers.
 *
 * The trap must come from WebAssembly that looks at {@link Suspensions.over} behind the import: the
 * program can end after a wait has resolved, and before the engine resumes its stack.
 */
export class Suspensions {
  /** The host of the node in which the program runs. */
  readonly host: Host;
  /** Whether the present call serves only a trace. It must not suspend, which would change the run. */
  readonly isReporting: (() => boolean) | undefined;
  /** An i32 that is not 0 once the program has ended. */
  readonly over = new WebAssembly.Global({ value: 'i32', mutable: true }, 0);
  /** What resumes each waiting stack. A free slot is undefined. */
  readonly #resumers: (((value: typeof ENDED) => void) | undefined)[] = [];
  readonly #freeSlots: number[] = [];
  readonly #listeners: (() => void)[] = [];
  /** The modules of {@link Suspensions.trapping}, by type. */
  readonly #modules = new Map<string, WebAssembly.Module>();
  #isEnded = false;
  /** How many functions of {@link Suspensions.onHostStack} are running. */
  #hostStackCalls = 0;

  constructor(host: Host, isReporting?: () => boolean) {
    this.isReporting = isReporting;
    this.host = host;
  }

  /** Whether {@link Suspensions.end} was called. */
  get isEnded(): boolean {
    return this.#isEnded;
  }

  /** Whether the running stack can be suspended. If not, a call skips the waits that it does not need. */
  get canSuspend(): boolean {
    return this.#hostStackCalls === 0;
  }

  /** How many waits are pending. */
  get size(): number {
    return this.#resumers.length - this.#freeSlots.length;
  }

  /**
   * Makes the promise for a Suspending import.
   *
   * @param begin - starts the wait, and calls `resume` at most once
   */
  suspend<Value>(begin: (resume: (value: Value) => void) => void): Promise<Value | typeof ENDED> {
    return new Promise((resolve) => {
      const slot = this.#freeSlots.pop() ?? this.#resumers.length;
      this.#resumers[slot] = resolve;
      begin((value) => {
        this.#resumers[slot] = undefined;
        this.#freeSlots.push(slot);
        resolve(value);
      });
      if (this.#isEnded) resolve(ENDED);
    });
  }

  /**
   * Wraps a Suspending import that the program would otherwise call directly, so that it traps after the
   * end. Trampolines and the functions of threads do that themselves.
   */
  trapping(
    suspending: WebAssembly.ImportValue,
    params: readonly number[],
    results: readonly number[],
  ): WebAssembly.ImportValue {
    const type = `${params.join()} ${results.join()}`;
    const module = this.#modules.get(type) ?? compileTrapping({ params, results });
    this.#modules.set(type, module);
    const { exports } = new WebAssembly.Instance(module, { '': { over: this.over, suspending } });
    // cast: the module exports it.
    return exports.call as WebAssembly.ExportValue;
  }

  /** Like `WebAssembly.promising`, but the result throws after the end. */
  promising(fn: CallableFunction): StackFunction {
    // cast: exported functions take any arguments.
    return this.guarded(WebAssembly.promising(fn as (...args: never[]) => unknown));
  }

  /** Makes a function of the program throw after the end, instead of running. */
  guarded<Args extends unknown[], Result>(
    fn: (...args: Args) => Result,
  ): (...args: Args) => Result {
    return (...args) => {
      this.throwIfEnded();
      return fn(...args);
    };
  }

  /** Wraps a function of the program that the host calls without a new stack, such as `realloc`. */
  onHostStack<Args extends unknown[], Result>(
    fn: (...args: Args) => Result,
  ): (...args: Args) => Result {
    return (...args) => {
      this.#hostStackCalls++;
      try {
        return fn(...args);
      } finally {
        this.#hostStackCalls--;
      }
    };
  }

  /** Call it before entering the program from a callback. */
  throwIfEnded(): void {
    if (this.#isEnded) throw new Error('the program has ended');
  }

  /** Calls back during {@link Suspensions.end}. */
  onEnd(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Ends the program. If one of its stacks is in a call to the host, it traps when that returns. */
  end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.over.value = 1;
    for (const listener of this.#listeners) listener();
    for (const resume of this.#resumers) resume?.(ENDED);
  }
}

function compileTrapping(signature: Signature): WebAssembly.Module {
  const module = new ModuleBuilder();
  module.importGlobals('over');
  const suspending = module.importFunction('suspending', signature);
  const code = [...getParams(signature.params), op.call, ...suspending, ...trapIfSet(0)];
  module.define({ ...signature, code, exportAs: 'call', frameName: OWN_FRAME });
  return module.compile();
}
