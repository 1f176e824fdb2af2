/**
 * The asynchronous built-ins in a synchronous program. Toolchains import them whether or not the world
 * needs them. Context slots and backpressure work, since they need no scheduler. The others trap.
 */
import { changedBackpressure, leavingTrap } from './builtin-rules.ts';
import { coreType } from './component-call.ts';
import { Trap } from './errors.ts';
import type { Guest } from './guest.ts';
import { importOf, type Builtin, type CoreDefinition, type ModuleInstance } from './link.ts';
import { ModuleBuilder } from './module-builder.ts';
import type { Shims } from './shims.ts';
import { MAIN } from './thread-context.ts';
import { makeTrampolines, type Lower } from './trampolines.ts';
import { EMPTY_BLOCK, getParams, op, valueType } from './wasm-encoder.ts';
import { OWN_FRAME } from './wasm-stack.ts';

type Fn<Args extends unknown[], Result> = (...args: Args) => Result;

/** The imports that leave a component instance. */
type Leaving = Exclude<CoreDefinition, { kind: 'export' | 'builtin' }>;

/** The built-ins of one component instance. */
export class SyncBuiltins {
  readonly #guest: Guest;
  /** Calls an action, and makes what it throws a trap, which no handler of the program can catch. */
  readonly #trapping: (action: () => void) => void;
  /** Not 0 during `realloc` and `post-return`. */
  readonly #confined = new WebAssembly.Global({ value: 'i32', mutable: true }, 0);
  /** The allocator of `backtab cc` calls imports, so confinement must not stop it. */
  readonly #hasKernel: boolean;
  #slots = [0, 0];
  /** The slots of the call that has returned last, for its `post-return`. */
  #returnedSlots = [0, 0];
  #backpressure = 0;

  /** @param instances - those of the whole program */
  constructor(guest: Guest, component: number, instances: readonly ModuleInstance[]) {
    this.#guest = guest;
    this.#hasKernel = instances.some(
      (each) =>
        each.component === component &&
        each.module.exports.some((name) => name.startsWith('backtab:')),
    );
    let cause: unknown;
    const lower: Lower = {
      params: [],
      result: 'none',
      begin: () => guest.trap(cause),
      end: undefined,
    };
    // cast: a trampoline is a function.
    const trap = makeTrampolines(new Map([['built-in', lower]]), guest).get(
      'built-in',
    ) as () => void;
    this.#trapping = (action) => {
      try {
        action();
      } catch (error) {
        cause = error;
        trap();
      }
    };
  }

  /** Fills in the built-ins among the values of a module's imports, and guards those that leave. */
  complete(
    instance: ModuleInstance,
    shims: Shims,
    values: (WebAssembly.ImportValue | undefined)[],
  ): void {
    for (const [index, { module, name }] of instance.module.imports.entries()) {
      const definition = shims.bypass(importOf(instance, module, name));
      if (definition.kind === 'builtin') values[index] = this.#make(definition);
      else if (
        definition.kind !== 'export' &&
        definition.kind !== 'representation' &&
        !this.#hasKernel
      )
        values[index] = this.#guard(definition, values[index]);
    }
  }

  /** Gives each call of a function fresh context slots. */
  asTask<Args extends unknown[], Result>(fn: Fn<Args, Promise<Result>>): typeof fn {
    return async (...args) => {
      if (this.#confined.value !== 0) return await fn(...args);
      const outer = this.#slots;
      this.#slots = [0, 0];
      const result = await fn(...args);
      this.#returnedSlots = this.#slots;
      this.#slots = outer;
      return result;
    };
  }

  asRealloc<Args extends unknown[], Result>(fn: Fn<Args, Result>): typeof fn {
    return (...args) => this.#confine([0, 0], () => fn(...args));
  }

  asPostReturn<Args extends unknown[], Result>(fn: Fn<Args, Result>): typeof fn {
    return (...args) => this.#confine(this.#returnedSlots, () => fn(...args));
  }

  #confine<Result>(slots: number[], action: () => Result): Result {
    const outer = this.#slots;
    this.#slots = slots;
    this.#confined.value = 1;
    const result = action();
    this.#confined.value = 0;
    this.#slots = outer;
    return result;
  }

  /** A JavaScript function, because that fits an import of any type. */
  #make({ name, slot }: Builtin): (value: number) => unknown {
    const refuse = (where: string): void =>
      this.#trapping(() => {
        throw new Trap(
          `the program called the asynchronous built-in ${name}${where}; use only synchronous functions in a component with interfaces of its own, or with threads of backtab cc`,
        );
      });
    switch (name) {
      case 'context.get':
      case 'context.set':
        return (value) => {
          if (this.#guest.chain.currentThread() > MAIN) refuse(' on a second thread');
          return name === 'context.get' ? this.#slots[slot] : (this.#slots[slot] = value);
        };
      case 'backpressure.inc':
      case 'backpressure.dec': {
        // Backpressure blocks only calls of `async` functions, and there are none.
        const by = name === 'backpressure.inc' ? 1 : -1;
        return () =>
          this.#trapping(() => (this.#backpressure = changedBackpressure(this.#backpressure, by)));
      }
      default:
        return () => refuse('');
    }
  }

  /** The guard is WebAssembly, because an import cannot suspend across JavaScript. */
  #guard(
    definition: Leaving,
    imported: WebAssembly.ImportValue | undefined,
  ): WebAssembly.ImportValue | undefined {
    if (imported === undefined) return undefined;
    const core = coreTypeOf(definition);
    const params = core.params.map((type) => valueType[type]);
    const results = core.results.map((type) => valueType[type]);
    const module = new ModuleBuilder();
    module.importGlobals('confined');
    const code = [
      ...[
        op.globalGet,
        0,
        op.if,
        EMPTY_BLOCK,
        op.call,
        ...module.importFunction('refuse', {}),
        op.end,
      ],
      ...[...getParams(params), op.call, ...module.importFunction('imported', { params, results })],
    ];
    module.define({ params, results, code, exportAs: 'call', frameName: OWN_FRAME });
    const refuse = (): void =>
      this.#trapping(() => {
        throw leavingTrap();
      });
    const imports = { '': { confined: this.#confined, refuse, imported } };
    return new WebAssembly.Instance(module.compile(), imports).exports.call;
  }
}

function coreTypeOf(definition: Leaving): ReturnType<typeof coreType> {
  if (definition.kind === 'host') return coreType(definition.type);
  if (definition.kind === 'call') return coreType(definition.callee.type);
  const name = definition.kind === 'thread' ? definition.name : definition.kind;
  if (name === 'drop' || name === 'resume-later') return { params: ['i32'], results: [] };
  if (name === 'new-indirect') return { params: ['i32', 'i32'], results: ['i32'] };
  return { params: name === 'new' ? ['i32'] : [], results: ['i32'] };
}
