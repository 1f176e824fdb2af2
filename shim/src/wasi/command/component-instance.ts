import { Representation, type CoreValue, type Side } from '../../abi/canonical.ts';
import { coreType, makeComponentCall } from '../../abi/component-call.ts';
import type { GuestResource, ResourceType } from '../../abi/component-types.ts';
import { InstantiationError } from '../../abi/core-instances.ts';
import { DONE, Guest, type WaitingCall } from '../../abi/guest.ts';
import { GuestMemory, type Realloc } from '../../abi/guest-memory.ts';
import { HandleTable } from '../../abi/handles.ts';
import {
  importOf,
  type CanonicalOptions,
  type CoreDefinition,
  type LiftedFunction,
  type ModuleInstance,
} from '../../abi/link.ts';
import { SharedHandleTable } from '../../abi/shared-handles.ts';
import { START_EXPORT } from '../../abi/start-function.ts';
import { makeTrampolines, type Lower } from '../../abi/trampolines.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import { endingProgram, type SuspendingFunction } from '../../abi/thread-context.ts';
import { Threads } from '../../abi/threads.ts';
import { Turns } from '../../abi/turns.ts';
import { valueType } from '../../abi/wasm-encoder.ts';
import { resourceKinds } from '../../generated/lowers.ts';
import { ProgramError, type ComponentProgram } from '../program.ts';

/** What a component's instances get from the run that they are part of. */
export interface ComponentHost {
  /** The class of the guests, if it is not `Guest` itself. */
  readonly Guest?: typeof Guest;
  /** All functions of the host, by interface, `#` and name. */
  lower(guest: Guest, memory: GuestMemory): ReadonlyMap<string, Lower>;
  /**
   * Ends the program because of what was thrown, and never settles.
   *
   * @param thread - the thread that threw; undefined for the main one
   */
  trap(error: unknown, thread?: string): Promise<never>;
  /** Takes each instance of a core module before any of its code runs. */
  instantiated(instance: CoreInstance): void;
}

/** A call to another component. */
type ComponentCall = Extract<CoreDefinition, { kind: 'call' }>;

/** A core function that may wait. */
type WaitingFunction = (...args: CoreValue[]) => Promise<unknown>;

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
  lowers: ReadonlyMap<string, Lower> | undefined;
}

/** One run of a component: its modules' instances, tied together as it says. */
export class ComponentInstance {
  /** One per component instance: what one holds is out of the others' reach. */
  readonly guests: readonly Guest[];
  readonly #program: ComponentProgram;
  readonly #host: ComponentHost;
  readonly #exports = new Map<ModuleInstance, WebAssembly.Exports>();
  readonly #bindings: Binding[] = [];
  readonly #waiting = new Map<CallableFunction, WaitingFunction>();
  /** What {@link initialize} runs. */
  readonly #initializers: WaitingFunction[] = [];
  readonly #turns = new Turns();
  readonly #over = new WebAssembly.Global({ value: 'i32', mutable: true }, 0);
  /** By component; none in a program without threads. */
  readonly #threads: readonly Threads[];
  /** What threads call the calls between components. */
  readonly #callNames: ReadonlyMap<ComponentCall, string>;

  constructor(program: ComponentProgram, host: ComponentHost) {
    this.#program = program;
    this.#host = host;
    const imports = program.instances.flatMap((instance) =>
      instance.module.imports.map(({ module, name }) => this.#imported(instance, module, name)),
    );
    const calls = imports.flatMap((definition) => (definition.kind === 'call' ? [definition] : []));
    const Table = calls.length > 0 ? SharedHandleTable : HandleTable;
    this.guests = Array.from({ length: program.components }, () => {
      return new (host.Guest ?? Guest)(new Table(resourceKinds));
    });
    // First of all, because a memory serves all functions whose options fit together.
    for (const definition of imports) {
      if ('options' in definition) this.#bind(definition.component, definition.options);
    }
    for (const { callee } of calls) this.#bind(callee.component, callee.options);
    this.#callNames = new Map(calls.map((call, index) => [call, `call ${index}`]));
    const hasThreads = imports.some(({ kind }) => kind === 'thread');
    this.#threads = hasThreads
      ? this.guests.map((guest, component) => this.#makeThreads(guest, component))
      : [];
  }

  /** The threads of a program that is one component. */
  get threads(): Threads | undefined {
    return this.#threads[0];
  }

  /** What the thread that runs is called; undefined for the main one. */
  get threadName(): string | undefined {
    const threads = this.#threads.find(({ current }) => current !== 0);
    return threads?.nameOf(threads.current);
  }

  /** Ends the program: no thread of it runs on, whatever it waited for. */
  end(): void {
    this.#over.value = 1;
  }

  /** Ends the program because of what was thrown, unless it has ended: then it does not matter. */
  #trap(error: unknown, thread?: string): Promise<never> {
    if (this.#over.value === 1) return new Promise(() => undefined);
    this.end();
    return this.#host.trap(error, thread);
  }

  /** Instantiates the modules, and runs the start functions of all but the last. */
  async instantiate(): Promise<void> {
    for (const instance of this.#program.instances) {
      await this.#initializers.pop()?.();
      const compiled = this.#program.modules.get(instance.module);
      if (compiled === undefined) throw new ProgramError('the program lacks a module');
      const { module, bytes } = compiled;
      const { exports } = await WebAssembly.instantiate(module, this.#importsOf(instance)).catch(
        (cause: unknown) => {
          throw new InstantiationError(cause);
        },
      );
      this.#exports.set(instance, exports);
      this.#bindThreads(instance, exports);
      this.#attachMemories();
      this.#host.instantiated({ bytes, exports });
      const start = exports[START_EXPORT];
      if (instance.module.start !== undefined && typeof start === 'function') {
        this.#initializers.push(this.#whenWaiting(start, instance.component));
      }
    }
    for (const [initialize, component] of this.#forgottenInitializers()) {
      this.#initializers.push(this.#whenWaiting(initialize, component));
    }
  }

  /** Runs the last start function and the constructors: once, and again after memory was reset. */
  async initialize(): Promise<void> {
    for (const initialize of this.#initializers) await initialize();
  }

  /**
   * Instantiates and initializes a command.
   *
   * @returns the function that is `wasi:cli/run`.
   */
  async start(): Promise<WaitingFunction> {
    await this.instantiate();
    await this.initialize();
    const { core, component } = this.#program.run;
    const run = this.#function(core);
    const ending = this.#threads.length === 0 ? run : endingProgram(run, this.#over);
    return this.#whenWaiting(ending, component);
  }

  /** Calls an export that has no result, with handles from the table of its component's guest. */
  async call({ core, component, options }: LiftedFunction, handles: number[]): Promise<void> {
    await this.#whenWaiting(this.#function(core), component)(...handles);
    if (options.postReturn)
      await this.#whenWaiting(this.#function(options.postReturn), component)();
  }

  /**
   * The `_initialize` functions that nothing in the component calls. Tools of the first versions of
   * WASI 0.2 left them out, and such libraries would run without their constructors.
   */
  #forgottenInitializers(): [initialize: CallableFunction, component: number][] {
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

  #makeThreads(guest: Guest, component: number): Threads {
    const calls = Array.from(this.#callNames).flatMap(([call, name]): SuspendingFunction[] => {
      if (call.component !== component) return [];
      const { params, results } = coreType(call.callee.type);
      return [
        {
          name,
          params: params.map((type) => valueType[type]),
          results: results.map((type) => valueType[type]),
          suspending: this.#componentCall(call),
        },
      ];
    });
    return new Threads(guest, calls, {
      over: this.#over,
      trap: (error, thread) => void this.#trap(error, thread),
    });
  }

  /** Gives a component's threads what its module exports for them. */
  #bindThreads(instance: ModuleInstance, exports: WebAssembly.Exports): void {
    for (const { module, name } of instance.module.imports) {
      const definition = this.#imported(instance, module, name);
      if (definition.kind !== 'thread' || definition.table?.kind !== 'export') continue;
      const table = exports[definition.table.name];
      if (definition.table.instance === instance && table instanceof WebAssembly.Table) {
        this.#threads[instance.component]?.bind(exports, table);
      }
    }
  }

  #importsOf(instance: ModuleInstance): WebAssembly.Imports {
    const lowers = new Map<string, Lower>();
    const lowered: { module: string; name: string; key: string }[] = [];
    const imports = record<Record<string, WebAssembly.ImportValue>>();
    for (const { module, name } of instance.module.imports) {
      const definition = this.#imported(instance, module, name);
      const values = (imports[module] ??= record());
      if (definition.kind === 'export') {
        values[name] = this.#value(definition);
        continue;
      }
      const ofThreads = this.#threadFunction(definition);
      if (ofThreads !== undefined) {
        values[name] = ofThreads;
      } else if (definition.kind === 'call') {
        values[name] = this.#componentCall(definition);
      } else {
        const [label, lower] = this.#lower(definition, `${module} ${name}`);
        let key = label;
        while (lowers.has(key) && lowers.get(key) !== lower) key += "'";
        lowers.set(key, lower);
        lowered.push({ module, name, key });
      }
    }
    if (lowers.size === 0) return imports;
    const { component } = instance;
    const wait = this.#threads[component]?.functions.get('wait');
    const functions = makeTrampolines(lowers, this.#guest(component), wait);
    for (const { module, name, key } of lowered) {
      const value = functions.get(key);
      if (value !== undefined) (imports[module] ??= record())[name] = value;
    }
    return imports;
  }

  /** An import that a program with threads gets ready made, as it sets stacks aside. */
  #threadFunction(definition: CoreDefinition): WebAssembly.ExportValue | undefined {
    if (definition.kind !== 'thread' && definition.kind !== 'call') return undefined;
    const name = definition.kind === 'thread' ? definition.name : this.#callNames.get(definition);
    return this.#threads[definition.component]?.functions.get(name ?? '');
  }

  /** What a module gets for an import. */
  #imported(instance: ModuleInstance, module: string, name: string): CoreDefinition {
    const { shims } = this.#program;
    const definition = importOf(instance, module, name);
    // Preview 1's adapter knows only success and failure, so the call is taken before it gets there
    // and the whole status survives; unless it is not the host that it would tell.
    const target = shims.follow(definition);
    if (module === PREVIEW_1 && name === 'proc_exit' && target.kind === 'export') {
      const exit = target.instance.module.imports.find(
        (wanted) => wanted.module.startsWith('wasi:cli/exit@') && wanted.name === 'exit',
      );
      const told = exit && shims.follow(importOf(target.instance, exit.module, exit.name));
      if (told?.kind === 'host') return { ...told, name: `${PREVIEW_1}#proc_exit` };
    }
    return shims.bypass(definition);
  }

  #lower(
    definition: Exclude<CoreDefinition, { kind: 'export' | 'call' }>,
    importName: string,
  ): [label: string, lower: Lower] {
    if (definition.kind === 'host') {
      const lower = this.#lowersOf(definition).get(definition.name);
      if (lower !== undefined) return [definition.name, lower];
      throw new ProgramError(
        `the program imports ${importName}, which WASI 0.2 does not have; rebuild it without that import`,
      );
    }
    const { component } = definition;
    if (definition.kind === 'builtin') throw new Error(`${definition.name} needs the layer p3`);
    if (definition.kind === 'thread') {
      const lower = this.#threads[component]?.lowers.get(definition.name);
      if (lower !== undefined) return [`thread.${definition.name}`, lower];
      throw new Error(`threads have no function ${definition.name}`);
    }
    const { kind, resource } = definition;
    if (resource.kind === 'guest') {
      const label = `resource ${resource.id}#${kind}`;
      return [label, this.#lowerResource(kind, resource, component)];
    }
    const suffix = `#[resource-drop]${resource.name}`;
    const options = { memory: undefined, realloc: undefined, postReturn: undefined };
    const lowers = this.#lowersOf({ component, options: { ...options, encoding: undefined } });
    for (const [name, lower] of lowers) if (name.endsWith(suffix)) return [name, lower];
    throw new ProgramError(
      `the program imports ${importName}, which WASI 0.2 does not have; rebuild it without that import`,
    );
  }

  /** A function for the handles of a resource that a component defines. */
  #lowerResource(
    kind: 'new' | 'drop' | 'representation',
    resource: GuestResource,
    component: number,
  ): Lower {
    const guest = this.#guest(component);
    const { handles } = guest;
    const number = kindOf(resource);
    const attempt = (action: () => number, failed: number): number => {
      try {
        return action();
      } catch (error) {
        guest.trap(error);
        return failed;
      }
    };
    switch (kind) {
      case 'new':
        return {
          ...{ params: ['i32'], result: 's32', end: undefined },
          begin: (value: number) =>
            attempt(() => handles.add(new Representation(value), number, 0), NaN),
        };
      case 'representation':
        return {
          ...{ params: ['i32'], result: 's32', end: undefined },
          begin: (handle: number) =>
            attempt(() => (handles.get(handle, number) as Representation).value, NaN),
        };
      case 'drop': {
        const { destructor } = resource;
        const isBorrowed = (handle: number): boolean =>
          handles instanceof SharedHandleTable && handles.isBorrowed(handle);
        return {
          ...{ params: ['i32'], result: 'none' },
          begin: (handle: number) => {
            try {
              if (destructor === undefined || isBorrowed(handle)) {
                handles.drop(handle, number);
                return DONE;
              }
              // cast: what handles of this kind stand for.
              const { value } = handles.take(handle, number) as Representation;
              return guest.waitFor(this.#destroy(value, destructor, component, resource.component));
            } catch (error) {
              return guest.trap(error);
            }
          },
          end: (_handle: number, call: WaitingCall<unknown>) => {
            try {
              call.result();
              return DONE;
            } catch (error) {
              return guest.trap(error);
            }
          },
        };
      }
    }
  }

  async #destroy(
    value: number,
    destructor: CoreDefinition,
    caller: number,
    callee: number,
  ): Promise<void> {
    const turn = this.#turns.enter(caller, callee);
    if (turn !== undefined) await turn;
    await this.#whenWaiting(this.#function(destructor), callee)(value);
    this.#turns.leave(callee);
  }

  #componentCall({ callee, component, options }: ComponentCall): WebAssembly.ImportValue {
    let call: ReturnType<typeof makeComponentCall> | undefined;
    // Made at the first call: the other component may not be whole yet.
    const make = (): ReturnType<typeof makeComponentCall> => {
      // cast: the canonical ABI fixes its type.
      const postReturn =
        callee.options.postReturn &&
        (this.#function(callee.options.postReturn) as (...results: CoreValue[]) => void);
      return makeComponentCall(
        callee.type,
        this.#side(component, options),
        this.#side(callee.component, callee.options),
        {
          call: this.#whenWaiting(this.#function(callee.core), callee.component),
          postReturn:
            (postReturn && this.#threads[callee.component]?.borrowing(postReturn)) ?? postReturn,
        },
      );
    };
    const suspending = new WebAssembly.Suspending(async (...args: CoreValue[]) => {
      try {
        call ??= make();
        const turn = this.#turns.enter(component, callee.component);
        if (turn !== undefined) await turn;
        const result = await call(...args);
        this.#turns.leave(callee.component);
        return result;
      } catch (error) {
        // Thrown on, it would run the destructors and handlers of the caller.
        return await this.#trap(error);
      }
    });
    // cast: TypeScript's library does not know that it is taken for a function.
    return suspending as unknown as WebAssembly.ImportValue;
  }

  #side(component: number, options: CanonicalOptions): Side {
    const { handles } = this.#guest(component);
    if (!(handles instanceof SharedHandleTable)) throw new Error('handles cannot be shared');
    return { memory: this.#memoryOf(this.#bind(component, options)), handles, component, kindOf };
  }

  /** The binding whose options agree with these; what it left open is settled. */
  #bind(component: number, options: CanonicalOptions): Binding {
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
      const binding = {
        component,
        memory,
        realloc,
        encoding,
        guestMemory: undefined,
        lowers: undefined,
      };
      this.#bindings.push(binding);
      return binding;
    }
    known.memory ??= memory;
    known.realloc ??= realloc;
    known.encoding ??= encoding;
    return known;
  }

  #memoryOf(binding: Binding): GuestMemory {
    if (binding.guestMemory === undefined) {
      binding.guestMemory = new GuestMemory(binding.encoding);
      this.#attachMemories();
    }
    return binding.guestMemory;
  }

  #lowersOf(use: { component: number; options: CanonicalOptions }): ReadonlyMap<string, Lower> {
    const binding = this.#bind(use.component, use.options);
    return (binding.lowers ??= this.#host.lower(
      this.#guest(use.component),
      this.#memoryOf(binding),
    ));
  }

  /** Hands out the memories that exist by now. */
  #attachMemories(): void {
    for (const { component, memory, realloc, guestMemory } of this.#bindings) {
      const linear = memory && this.#exported(memory);
      if (guestMemory === undefined || !(linear instanceof WebAssembly.Memory)) continue;
      // cast: the canonical ABI fixes its type.
      const allocate = (realloc && this.#exported(realloc)) as Realloc | undefined;
      const threads = this.#threads[component];
      guestMemory.attach(linear, (allocate && threads?.borrowing(allocate)) ?? allocate);
    }
  }

  #exported(definition: CoreDefinition): WebAssembly.ExportValue | undefined {
    if (definition.kind !== 'export') return undefined;
    return this.#exports.get(definition.instance)?.[definition.name];
  }

  #value(definition: CoreDefinition): WebAssembly.ExportValue {
    const value =
      this.#exported(this.#program.shims.follow(definition)) ?? this.#exported(definition);
    if (value === undefined) throw new ProgramError('the program uses a module before it exists');
    return value;
  }

  #function(definition: CoreDefinition): CallableFunction {
    const value = this.#value(definition);
    if (typeof value !== 'function')
      throw new ProgramError('the program uses an export as a function that is not one');
    return value;
  }

  /**
   * Made once for each: it costs compiling in some engines.
   *
   * @param component - whose function it is
   */
  #whenWaiting(fn: CallableFunction, component: number): WaitingFunction {
    let waiting = this.#waiting.get(fn);
    if (waiting === undefined) {
      // cast: exported functions take any arguments.
      waiting = WebAssembly.promising(fn as (...args: never[]) => unknown);
      waiting = this.#threads[component]?.entrance(waiting) ?? waiting;
      this.#waiting.set(fn, waiting);
    }
    return waiting;
  }

  #guest(component: number): Guest {
    const guest = this.guests[component];
    if (guest === undefined) throw new RangeError(`there is no component ${component}`);
    return guest;
  }
}

const PREVIEW_1 = 'wasi_snapshot_preview1';
const INITIALIZE = '_initialize';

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

/** The number of a resource type in handle tables: after the host's come those of components. */
function kindOf(resource: ResourceType): number {
  if (resource.kind === 'guest') return resourceKinds.length + resource.id;
  return resourceKinds.indexOf(resource.name);
}
