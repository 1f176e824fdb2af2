/** The core instances of one run of a component, and the memories of its canonical options. */
import type { ModuleOutline } from './component.ts';
import { GuestMemory, type Realloc } from './guest-memory.ts';
import {
  importOf,
  type CanonicalOptions,
  type CoreDefinition,
  type ModuleInstance,
} from './link.ts';
import type { Shims } from './shims.ts';
import { START_EXPORT } from './start-function.ts';
import type { Suspensions } from './suspensions.ts';
import type { CoreInstance } from './trap-details.ts';

/** A component that is linked and compiled. */
export interface CoreProgram {
  /** What is to be instantiated, in order. */
  readonly instances: readonly ModuleInstance[];
  readonly shims: Shims;
  readonly modules: ReadonlyMap<
    ModuleOutline,
    { readonly module: WebAssembly.Module; readonly bytes: Uint8Array<ArrayBuffer> }
  >;
}

/** A module cannot be instantiated, which is no trap: nothing of it has run. */
export class InstantiationError extends Error {
  override readonly name = 'InstantiationError';

  /** @param cause - what the engine threw */
  constructor(cause: unknown) {
    super('a module cannot be instantiated', { cause });
  }
}

/**
 * The memory of functions that agree in their canonical options. An option that a function does not
 * need is open: most programs so get along with one set of lowers.
 */
interface Binding {
  readonly component: number;
  memory: CoreDefinition | undefined;
  realloc: CoreDefinition | undefined;
  encoding: CanonicalOptions['encoding'];
  guestMemory: GuestMemory | undefined;
}

/** Something that has canonical options. */
export interface OptionsUse {
  readonly component: number;
  readonly options: CanonicalOptions;
}

const INITIALIZE = '_initialize';

/** Instantiates a component's core modules, and finds what its definitions stand for. */
export class CoreInstances {
  readonly #program: CoreProgram;
  readonly #suspensions: Suspensions;
  readonly #wrapRealloc: (component: number, realloc: Realloc) => Realloc;
  readonly #exports = new Map<ModuleInstance, WebAssembly.Exports>();
  readonly #bindings: Binding[] = [];

  /** @param wrapRealloc - makes an allocator one that the host can call at any time */
  constructor(
    program: CoreProgram,
    suspensions: Suspensions,
    wrapRealloc: (component: number, realloc: Realloc) => Realloc,
  ) {
    this.#program = program;
    this.#suspensions = suspensions;
    this.#wrapRealloc = wrapRealloc;
    suspensions.onEnd(() => {
      for (const { guestMemory } of this.#bindings) guestMemory?.detachAllocator();
    });
  }

  /** Notes canonical options. All must be noted before the first {@link CoreInstances.memoryOf}. */
  declare(use: OptionsUse): void {
    this.#bind(use);
  }

  /** The memory for canonical options. It becomes usable when its module has been instantiated. */
  memoryOf(use: OptionsUse): GuestMemory {
    const binding = this.#bind(use);
    if (binding.guestMemory === undefined) {
      binding.guestMemory = new GuestMemory(binding.encoding, binding.memory !== undefined);
      this.attachMemories();
    }
    return binding.guestMemory;
  }

  /**
   * Instantiates a module without running its start function.
   *
   * @param values - those of its imports, in order
   * @throws InstantiationError when the engine refuses it.
   */
  async instantiate(
    instance: ModuleInstance,
    values: readonly (WebAssembly.ImportValue | undefined)[],
  ): Promise<CoreInstance> {
    const compiled = this.#program.modules.get(instance.module);
    if (compiled === undefined) throw malformed('lacks a module');
    const imports = record<Record<string, WebAssembly.ImportValue>>();
    for (const [index, { module, name }] of instance.module.imports.entries()) {
      const value = values[index];
      if (value !== undefined) (imports[module] ??= record())[name] = value;
    }
    const { exports } = await this.#suspensions.host
      .instantiate(compiled.module, imports)
      .catch((cause: unknown) => {
        throw new InstantiationError(cause);
      });
    this.#suspensions.throwIfEnded();
    this.#exports.set(instance, exports);
    return { bytes: compiled.bytes, exports };
  }

  /** Hands out the memories that exist by now. */
  attachMemories(): void {
    for (const { component, memory, realloc, guestMemory } of this.#bindings) {
      const linear = memory && this.#exported(memory);
      if (guestMemory === undefined || !(linear instanceof WebAssembly.Memory)) continue;
      // cast: the canonical ABI fixes its type.
      const allocate = (realloc && this.#exported(realloc)) as Realloc | undefined;
      guestMemory.attach(linear, allocate && this.#wrapRealloc(component, allocate));
    }
  }

  /** The start function of an instance, if its module has one. */
  startOf(instance: ModuleInstance): CallableFunction | undefined {
    const start = this.#exports.get(instance)?.[START_EXPORT];
    return instance.module.start !== undefined && typeof start === 'function' ? start : undefined;
  }

  /**
   * The `_initialize` functions that nothing in the component calls. Tools of the first versions of
   * WASI 0.2 left them out, and such libraries would run without their constructors.
   */
  forgottenInitializers(): [initialize: CallableFunction, component: number][] {
    const { instances, shims } = this.#program;
    const called = new Set<ModuleInstance>();
    for (const instance of instances) {
      for (const { module, name } of instance.module.imports) {
        const definition = shims.follow(importOf(instance, module, name));
        if (definition.kind === 'export' && definition.name === INITIALIZE) {
          called.add(definition.instance);
        }
      }
    }
    return instances.flatMap((instance) => {
      const initialize = this.#exports.get(instance)?.[INITIALIZE];
      return typeof initialize === 'function' && !called.has(instance)
        ? [[initialize, instance.component]]
        : [];
    });
  }

  /** What an export of a module stands for. */
  value(definition: CoreDefinition): WebAssembly.ExportValue {
    const value =
      this.#exported(this.#program.shims.follow(definition)) ?? this.#exported(definition);
    if (value === undefined) throw malformed('uses a module before it exists');
    return value;
  }

  /** Like {@link CoreInstances.value} for a function. */
  function(definition: CoreDefinition): CallableFunction {
    const value = this.value(definition);
    if (typeof value !== 'function')
      throw malformed('uses an export as a function that is not one');
    return value;
  }

  /** The binding whose options agree with these; what it left open is settled. */
  #bind({ component, options }: OptionsUse): Binding {
    const { shims } = this.#program;
    const memory = options.memory && shims.follow(options.memory);
    const realloc = options.realloc && shims.follow(options.realloc);
    const { encoding } = options;
    const known = this.#bindings.find(
      (binding) =>
        binding.component === component &&
        agree(binding.memory, memory) &&
        agree(binding.realloc, realloc) &&
        (binding.encoding ?? encoding) === (encoding ?? binding.encoding),
    );
    if (known === undefined) {
      const binding = { component, memory, realloc, encoding, guestMemory: undefined };
      this.#bindings.push(binding);
      return binding;
    }
    known.memory ??= memory;
    known.realloc ??= realloc;
    known.encoding ??= encoding;
    return known;
  }

  #exported(definition: CoreDefinition): WebAssembly.ExportValue | undefined {
    if (definition.kind !== 'export') return undefined;
    return this.#exports.get(definition.instance)?.[definition.name];
  }
}

/** A component is invalid in a way that shows only when it is instantiated. */
export class MalformedError extends Error {
  override readonly name = 'MalformedError';
}

function malformed(clause: string): MalformedError {
  return new MalformedError(`the program ${clause}`);
}

/** An object that takes any name that a program chooses, `__proto__` too. */
function record<T>(): Record<string, T> {
  // cast: it has no properties yet.
  return Object.create(null) as Record<string, T>;
}

/** Whether two options are the same, or one of them is open. */
function agree(a: CoreDefinition | undefined, b: CoreDefinition | undefined): boolean {
  if (a === undefined || b === undefined || a === b) return true;
  return (
    a.kind === 'export' && b.kind === 'export' && a.instance === b.instance && a.name === b.name
  );
}
