import { attachBacktraces } from '../../abi/backtraces.ts';
import { Representation, type CoreValue, type Side } from '../../abi/canonical.ts';
import { coreType, makeComponentCall } from '../../abi/component-call.ts';
import type {
  FunctionType,
  GuestResource,
  HostResource,
  ResourceType,
} from '../../abi/component-types.ts';
import { CoreInstances, type OptionsUse } from '../../abi/core-instances.ts';
import { DONE, Guest, type WaitingCall } from '../../abi/guest.ts';
import type { GuestMemory } from '../../abi/guest-memory.ts';
import { HandleTable } from '../../abi/handles.ts';
import {
  importOf,
  noOptions,
  type CanonicalOptions,
  type CoreDefinition,
  type LiftedFunction,
  type ModuleInstance,
} from '../../abi/link.ts';
import { SharedHandleTable } from '../../abi/shared-handles.ts';
import { ENDED, type Suspensions } from '../../abi/suspensions.ts';
import { SyncBuiltins } from '../../abi/sync-builtins.ts';
import { makeTrampolines, type Lower } from '../../abi/trampolines.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import { endingProgram, MAIN, type SuspendingFunction } from '../../abi/thread-context.ts';
import { Threads } from '../../abi/threads.ts';
import { Turns } from '../../abi/turns.ts';
import { valueType } from '../../abi/wasm-encoder.ts';
import { resourceKinds } from '../../generated/lowers.ts';
import type { ClosedFiles } from '../filesystem/closed-files.ts';
import { attachHoles } from '../filesystem/holes.ts';
import { PREVIEW_1, PROC_EXIT } from '../imports.ts';
import type { InstanceImports } from '../processes/image.ts';
import type { ImportKernel, OwnImports } from '../processes/own-imports.ts';
import type { LibraryCrash } from '../interfaces/crash.ts';
import { ProgramError, type ComponentProgram } from '../program.ts';

/** What a component's instances get from the run that they are part of. */
export interface ComponentHost {
  /** Ending these stops all components. */
  readonly suspensions: Suspensions;
  /** All functions of the host, by interface, `#` and name. */
  lower(guest: Guest, memory: GuestMemory): ReadonlyMap<string, Lower>;
  /**
   * Takes what was thrown on a stack other than the caller's. The program has been stopped.
   *
   * @param thread - the thread that threw; undefined for the main one
   */
  trap(error: unknown, thread?: string): void;
  /** Takes each instance of a core module before any of its code runs. */
  instantiated(instance: CoreInstance): void;
  /** Present if the component has interfaces of its own. */
  readonly page?: Page | undefined;
  readonly closedFiles?: ClosedFiles | undefined;
}

/** The other side of a component's own interfaces. */
export interface Page {
  /** Only a library has this. */
  readonly crash: LibraryCrash | undefined;
  lowerImport(name: string, type: FunctionType, side: Side, guest: Guest): Lower;
  lowerDrop(resource: HostResource, side: Side, guest: Guest): Lower;
  /** Returns what makes the imports of each instance of a program with processes. */
  serveProcesses(imports: OwnImports, kernel: ImportKernel): () => InstanceImports;
  /** Calls a library's exports for the page, until one throws. */
  serve(component: ComponentInstance): Promise<never>;
}

/** A call to another component. */
type ComponentCall = Extract<CoreDefinition, { kind: 'call' }>;

/** A core function that may wait. */
type WaitingFunction = (...args: CoreValue[]) => Promise<unknown>;

/** One run of a component: its modules' instances, tied together as it says. */
export class ComponentInstance {
  /** One per component instance: what one holds is out of the others' reach. */
  readonly guests: readonly Guest[];
  readonly #program: ComponentProgram;
  readonly #host: ComponentHost;
  readonly #core: CoreInstances;
  readonly #lowers = new Map<GuestMemory, ReadonlyMap<string, Lower>>();
  readonly #waiting = new Map<CallableFunction, WaitingFunction>();
  /** What {@link initialize} runs. */
  readonly #initializers: WaitingFunction[] = [];
  readonly #turns = new Turns();
  /** By component; none in a program without threads. */
  readonly #threads: readonly Threads[];
  /** By component, if it imports asynchronous built-ins. */
  readonly #builtins: readonly (SyncBuiltins | undefined)[];
  /** What threads call the calls between components. */
  readonly #callNames: ReadonlyMap<ComponentCall, string>;
  /** What lets a library's kernels write back their mappings, and take their signals. */
  readonly betweenCalls: WaitingFunction[] = [];
  /** By component: what calls `std::terminate` in a C++ library whose exception is in flight. */
  readonly #terminators = new Map<number, WaitingFunction>();

  constructor(program: ComponentProgram, host: ComponentHost) {
    this.#program = program;
    this.#host = host;
    this.#core = new CoreInstances(program, host.suspensions, (component, plain) => {
      const realloc = this.#builtins[component]?.asRealloc(plain) ?? plain;
      return this.#onHostStack(realloc, component);
    });
    const imports = program.instances.flatMap((instance) =>
      instance.module.imports.map(({ module, name }) => this.#imported(instance, module, name)),
    );
    const calls = imports.flatMap((definition) => (definition.kind === 'call' ? [definition] : []));
    const Table = calls.length > 0 || host.page ? SharedHandleTable : HandleTable;
    this.guests = Array.from(
      { length: program.components },
      () => new Guest(new Table(resourceKinds), host.suspensions),
    );
    this.#builtins = this.guests.map((guest, component) =>
      imports.some((each) => each.kind === 'builtin' && each.component === component)
        ? new SyncBuiltins(guest, component, program.instances)
        : undefined,
    );
    // First of all, because a memory serves all functions whose options fit together.
    for (const definition of imports) {
      if ('options' in definition) this.#core.declare(definition);
    }
    for (const { callee } of calls) this.#core.declare(callee);
    for (const exported of program.own.exports.values()) this.#core.declare(exported);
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

  /** Whether a thread other than the main one is running. */
  get isOnOtherThread(): boolean {
    return this.#threads.some(({ current }) => current > MAIN);
  }

  /** Ends the program because of what was thrown, unless it has ended: then it does not matter. */
  #trap(error: unknown, thread?: string): void {
    const { suspensions } = this.#host;
    if (suspensions.over.value !== 0) return;
    suspensions.end();
    this.#host.trap(error, thread);
  }

  /** Instantiates the modules, and runs the start functions of all but the last. */
  async instantiate(): Promise<void> {
    for (const instance of this.#program.instances) {
      await this.#initializers.pop()?.();
      const values = this.#importsOf(instance);
      this.#builtins[instance.component]?.complete(instance, this.#program.shims, values);
      const instantiated = await this.#core.instantiate(instance, values);
      this.#bindThreads(instance, instantiated.exports);
      this.#guest(instance.component).chain.attach(instantiated.exports);
      attachBacktraces(instantiated);
      attachHoles(instantiated.exports, this.#guest(instance.component).handles);
      this.#core.attachMemories();
      this.#host.instantiated(instantiated);
      const catchUp = instantiated.exports['backtab:between-calls'];
      if (typeof catchUp === 'function')
        this.betweenCalls.push(this.#whenWaiting(catchUp, instance.component));
      const terminate = instantiated.exports['backtab:uncaught'];
      if (typeof terminate === 'function')
        this.#terminators.set(instance.component, this.#whenWaiting(terminate, instance.component));
      const start = this.#core.startOf(instance);
      if (start !== undefined)
        this.#initializers.push(this.#whenWaiting(start, instance.component));
    }
    for (const [initialize, component] of this.#core.forgottenInitializers()) {
      this.#initializers.push(this.#whenWaiting(initialize, component));
    }
  }

  /** Runs the last start function and the constructors: once, and again after memory was reset. */
  async initialize(): Promise<void> {
    for (const initialize of this.#initializers) await initialize();
  }

  /**
   * Instantiates and initializes a command or a library.
   *
   * @returns the function that is `wasi:cli/run`, or that serves the library's page.
   */
  async start(): Promise<WaitingFunction> {
    await this.instantiate();
    await this.initialize();
    if (this.#program.run === undefined) {
      return async () =>
        await this.#host.page?.serve(this).catch(async (error: unknown) => {
          throw await this.#terminate(error, this.#terminators.keys());
        });
    }
    const { core, component } = this.#program.run;
    const run = this.#core.function(core);
    const ending =
      this.#threads.length === 0 ? run : endingProgram(run, this.#host.suspensions.over);
    return this.#whenWaiting(ending, component);
  }

  /** Calls an export that has no result, with handles from the table of its component's guest. */
  async call({ core, component, options }: LiftedFunction, handles: number[]): Promise<void> {
    await this.#whenWaiting(this.#core.function(core), component)(...handles);
    if (options.postReturn)
      await this.#whenWaiting(this.#core.function(options.postReturn), component)();
  }

  /** What it takes to call an export with any values. */
  entrancesOf({ core, component, options }: LiftedFunction): {
    side: Side;
    call: WaitingFunction;
    postReturn: WaitingFunction | undefined;
  } {
    const enter = (fn: CoreDefinition): WaitingFunction =>
      this.#whenWaiting(this.#core.function(fn), component);
    const postReturn =
      options.postReturn && this.#asPostReturn(enter(options.postReturn), component);
    return { side: this.#side(component, options), call: enter(core), postReturn };
  }

  /**
   * Lets the C++ runtime report an exception that has left an export of one of these components.
   *
   * @returns the trap in which that ends; otherwise what was thrown
   */
  async #terminate(thrown: unknown, components: Iterable<number>): Promise<unknown> {
    try {
      if (thrown instanceof WebAssembly.Exception)
        for (const component of components) await this.#terminators.get(component)?.();
      return thrown;
    } catch (trap) {
      return trap;
    }
  }

  #makeThreads(guest: Guest, component: number): Threads {
    const calls = Array.from(this.#callNames).flatMap(([call, name]): SuspendingFunction[] => {
      if (call.component !== component) return [];
      return [{ name, ...codesOf(call), suspending: this.#componentCall(call) }];
    });
    return new Threads(guest, calls, { trap: (error, thread) => this.#trap(error, thread) });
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

  /** The values of a module's imports, in order. */
  #importsOf(instance: ModuleInstance): (WebAssembly.ImportValue | undefined)[] {
    const lowers = new Map<string, Lower>();
    const keys = new Map<number, string>();
    const values = instance.module.imports.map(({ module, name }, index) => {
      const definition = this.#imported(instance, module, name);
      if (definition.kind === 'export') return this.#core.value(definition);
      if (definition.kind === 'builtin') return undefined;
      const ofThreads = this.#threadFunction(definition);
      if (ofThreads !== undefined) return ofThreads;
      if (definition.kind === 'call') {
        const { params, results } = codesOf(definition);
        return this.#host.suspensions.trapping(this.#componentCall(definition), params, results);
      }
      const [label, lower] = this.#lower(definition, `${module} ${name}`);
      let key = label;
      while (lowers.has(key) && lowers.get(key) !== lower) key += "'";
      lowers.set(key, lower);
      keys.set(index, key);
      return undefined;
    });
    if (lowers.size === 0) return values;
    const { component } = instance;
    const wait = this.#threads[component]?.functions.get('wait');
    this.#host.closedFiles?.wrap(lowers, this.#guest(component));
    const functions = makeTrampolines(lowers, this.#guest(component), wait);
    for (const [index, key] of keys) values[index] = functions.get(key);
    return values;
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
      if (told?.kind === 'host') return { ...told, name: PROC_EXIT };
    }
    return shims.bypass(definition);
  }

  #lower(
    definition: Exclude<CoreDefinition, { kind: 'export' | 'call' | 'builtin' }>,
    importName: string,
  ): [label: string, lower: Lower] {
    const { page } = this.#host;
    if (page && definition.kind === 'host' && this.#program.own.imports.has(definition.name)) {
      const { name, type, component, options } = definition;
      const side = this.#side(component, options);
      return [name, page.lowerImport(name, type, side, this.#guest(component))];
    }
    if (definition.kind === 'host') {
      const lower = this.#lowersOf(definition).get(definition.name);
      if (lower !== undefined) return [definition.name, lower];
      throw new ProgramError(
        `the program imports ${importName}, which WASI 0.2 does not have; rebuild it without that import`,
      );
    }
    const { component } = definition;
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
    if (page && resource.id !== undefined) {
      const side = this.#side(component, noOptions);
      return [suffix, page.lowerDrop(resource, side, this.#guest(component))];
    }
    const lowers = this.#lowersOf({ component, options: noOptions });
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
    await this.#whenWaiting(this.#core.function(destructor), callee)(value);
    this.#turns.leave(callee);
  }

  #componentCall({ callee, component, options }: ComponentCall): WebAssembly.ImportValue {
    const { suspensions } = this.#host;
    let call: ReturnType<typeof makeComponentCall> | undefined;
    // Made at the first call: the other component may not be whole yet.
    const make = (): ReturnType<typeof makeComponentCall> => {
      // cast: the canonical ABI fixes its type.
      const postReturn =
        callee.options.postReturn &&
        suspensions.guarded(
          this.#asPostReturn(
            this.#core.function(callee.options.postReturn) as (...results: CoreValue[]) => void,
            callee.component,
          ),
        );
      return makeComponentCall(
        callee.type,
        this.#side(component, options),
        this.#side(callee.component, callee.options),
        {
          enter: () => this.#turns.enter(component, callee.component),
          call: this.#whenWaiting(this.#core.function(callee.core), callee.component),
          postReturn: postReturn && this.#onHostStack(postReturn, callee.component),
        },
        {
          hasThreads: () => this.#guest(component).hasThreads,
          isAdapter:
            options.realloc?.kind === 'export' && options.realloc.name === 'cabi_import_realloc',
        },
      );
    };
    const run = async (args: CoreValue[], resume: (result: unknown) => void): Promise<void> => {
      try {
        call ??= make();
        const result = await call(...args);
        this.#turns.leave(callee.component);
        resume(result);
      } catch (error) {
        // Thrown on, it would run the destructors and handlers of the caller.
        const isException = error instanceof WebAssembly.Exception;
        this.#trap(isException ? await this.#terminate(error, [callee.component]) : error);
        resume(ENDED);
      }
    };
    const suspending = new WebAssembly.Suspending((...args: CoreValue[]) =>
      suspensions.suspend((resume) => void run(args, resume)),
    );
    // cast: TypeScript's library does not know that it is taken for a function.
    return suspending as unknown as WebAssembly.ImportValue;
  }

  #side(component: number, options: CanonicalOptions): Side {
    const { handles } = this.#guest(component);
    if (!(handles instanceof SharedHandleTable)) throw new Error('handles cannot be shared');
    return { memory: this.#core.memoryOf({ component, options }), handles, component, kindOf };
  }

  #lowersOf(use: OptionsUse): ReadonlyMap<string, Lower> {
    const memory = this.#core.memoryOf(use);
    const lowers = this.#lowers.get(memory) ?? this.#host.lower(this.#guest(use.component), memory);
    this.#lowers.set(memory, lowers);
    return lowers;
  }

  /**
   * Made once for each: it costs compiling in some engines.
   *
   * @param component - whose function it is
   */
  #whenWaiting(fn: CallableFunction, component: number): WaitingFunction {
    let waiting = this.#waiting.get(fn);
    if (waiting === undefined) {
      waiting = this.#host.suspensions.promising(fn);
      waiting = this.#threads[component]?.entrance(waiting) ?? waiting;
      waiting = this.#builtins[component]?.asTask(waiting) ?? waiting;
      this.#waiting.set(fn, waiting);
    }
    return waiting;
  }

  /** Makes a function that cannot wait one that the host can call at any time. */
  #onHostStack<Args extends unknown[], Result>(
    fn: (...args: Args) => Result,
    component: number,
  ): typeof fn {
    return this.#host.suspensions.onHostStack(this.#threads[component]?.borrowing(fn) ?? fn);
  }

  #asPostReturn<Result>(fn: (...args: CoreValue[]) => Result, component: number): typeof fn {
    return this.#builtins[component]?.asPostReturn(fn) ?? fn;
  }

  #guest(component: number): Guest {
    const guest = this.guests[component];
    if (guest === undefined) throw new RangeError(`there is no component ${component}`);
    return guest;
  }
}

/** The core type of a call, in the codes of the binary format. */
function codesOf({ callee }: ComponentCall): Pick<SuspendingFunction, 'params' | 'results'> {
  const { params, results } = coreType(callee.type);
  return {
    params: params.map((type) => valueType[type]),
    results: results.map((type) => valueType[type]),
  };
}

/** The number of a resource type in handle tables: after WASI's come those of components and the page. */
function kindOf(resource: ResourceType): number {
  if (resource.kind === 'host' && resource.id === undefined)
    return resourceKinds.indexOf(resource.name);
  return resourceKinds.length + (resource.id ?? 0);
}
