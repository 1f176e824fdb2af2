/** One run of a component that uses the asynchronous ABI: its instances, tied together as it says. */
import { timeSliceOf } from '../../host/time-slice.ts';
import { leavingTrap } from '../builtin-rules.ts';
import type { AsyncValues, CoreValue, Side, Value } from '../canonical.ts';
import type { FunctionType, GuestResource, ResourceType } from '../component-types.ts';
import {
  CoreInstances,
  MalformedError,
  type CoreProgram,
  type OptionsUse,
} from '../core-instances.ts';
import { Trap } from '../errors.ts';
import type { Guest } from '../guest.ts';
import type { GuestMemory } from '../guest-memory.ts';
import {
  importOf,
  P3,
  type CanonicalOptions,
  type CoreDefinition,
  type LiftedFunction,
  type Linked,
  type ModuleInstance,
} from '../link.ts';
import type { Suspensions } from '../suspensions.ts';
import { makeTrampolines, type Lower } from '../trampolines.ts';
import type { CoreInstance } from '../trap-details.ts';
import { makeBuiltin, makeResourceBuiltin, makeThreadBuiltin } from './builtins.ts';
import type { Channel } from './channel.ts';
import { ChannelEnd } from './channel-end.ts';
import { CoreImports, slotAccessors, type CoreImport } from './core-imports.ts';
import { HostCalls, type HostFunction } from './host-calls.ts';
import { conversionOf } from './host-values.ts';
import { Instance } from './instance.ts';
import { Scheduler } from './scheduler.ts';
import { resourceName } from './signature.ts';
import { lowerFunction } from './subtask.ts';
import { callExport, type Callee, type Export, type StackFunction } from './task.ts';

/** A component that is linked and compiled. */
export type AsyncProgram = CoreProgram & Pick<Linked, 'parents' | 'exports'>;

/** What a store gets from the run that it is part of. */
export interface StoreHost {
  /** Ending these stops the program, as {@link Store.end} does. */
  readonly suspensions: Suspensions;
  /** The host function with this name, if it is bound by its type. Those of WASI 0.3 are. */
  hostFunction(name: string, type: FunctionType): HostFunction | undefined;
  /** Returns what a guest calls in place of such a function, for the trace. */
  intercept?(name: string, type: FunctionType, callee: Callee): Callee;
  /** All other functions of the host, by interface, `#` and name. */
  lower(guest: Guest, memory: GuestMemory): ReadonlyMap<string, Lower>;
  /** The names of the resources of those lowers, by their numbers in handle tables. */
  readonly resourceKinds: readonly string[];
  /** Takes each instance of a core module before any of its code runs. */
  instantiated(instance: CoreInstance): void;
}

/** How many stacks can be suspended at once; with 24,000 a tab crashes. */
const MOST_STACKS = 16_000;

const startType: FunctionType = { kind: 'function', params: [], result: undefined };
const destructorType: FunctionType = { ...startType, params: [{ kind: 's32' }] };
const noOptions: CanonicalOptions = {
  ...{ memory: undefined, realloc: undefined, postReturn: undefined, encoding: undefined },
};

/** Runs the tasks of one program. A trap in any of its component instances ends all of them. */
export class Store {
  readonly #program: AsyncProgram;
  readonly #host: StoreHost;
  readonly #scheduler: Scheduler;
  readonly #core: CoreInstances;
  readonly #suspensions: Suspensions;
  readonly #imports: CoreImports;
  readonly #hostCalls: HostCalls;
  readonly #instances: readonly Instance[];
  readonly #kindNames: string[];
  readonly #kinds = new Map<ResourceType, number>();
  readonly #lowers = new Map<GuestMemory, ReadonlyMap<string, Lower>>();
  readonly #exports = new Map<LiftedFunction, Export>();
  readonly #stackFunctions = new Map<CallableFunction, StackFunction>();
  readonly #busyEnds = new Set<ChannelEnd>();
  /** Rejects each call of the host that has no result yet. */
  readonly #calls = new Set<(error: unknown) => void>();
  /** Gives the host the results of the thread that runs, once that has blocked or ended. */
  #deliveries: (() => void)[] = [];
  #whenFinished: (() => void)[] = [];
  #isOver = false;
  #endReason: unknown;
  #trapCause: unknown;

  constructor(program: AsyncProgram, host: StoreHost) {
    this.#program = program;
    this.#host = host;
    this.#suspensions = host.suspensions;
    this.#imports = new CoreImports(this.#suspensions);
    this.#scheduler = new Scheduler(
      {
        fail: (error) => this.end(error),
        stepped: () => this.#deliver(),
        idle: () => this.#idle(),
        checkStacks: () => this.#checkStacks(),
      },
      timeSliceOf(this.#suspensions.host),
    );
    this.#suspensions.onEnd(() => this.#scheduler.stop());
    this.#hostCalls = new HostCalls(this.#scheduler);
    this.#kindNames = [...host.resourceKinds];
    const kinds = {
      waitable: this.#kindNamed('waitable'),
      waitableSet: this.#kindNamed('waitable set'),
      errorContext: this.#kindNamed('error context'),
    };
    this.#instances = program.parents.map(
      () => new Instance(this.#scheduler, this.#suspensions, this.#kindNames, kinds),
    );
    this.#core = new CoreInstances(program, this.#suspensions, (component, realloc) => {
      const instance = this.#instance(component);
      return (...args) =>
        instance.confine(() => this.#scheduler.withFreshContext(() => realloc(...args)));
    });
    for (const definition of program.instances.flatMap((instance) => this.#importsOf(instance))) {
      if ('options' in definition) this.#core.declare(definition);
      if (definition.kind === 'call') this.#core.declare(definition.callee);
    }
    for (const exported of program.exports.values()) this.#core.declare(exported);
  }

  /** What an import threw before it made a stack trap, if one did. */
  get trapCause(): unknown {
    return this.#trapCause;
  }

  /**
   * Instantiates the modules, and runs the start functions of all but the last one.
   *
   * @throws InstantiationError when the engine refuses a module; on a trap, what the stack threw.
   */
  async instantiate(): Promise<void> {
    const { instances } = this.#program;
    for (const instance of instances) {
      const values = this.#link(instance, instance.component, this.#importsOf(instance));
      const instantiated = await this.#core.instantiate(instance, values);
      this.#core.attachMemories();
      this.#host.instantiated(instantiated);
      if (instance !== instances.at(-1)) await this.#runStart(instance);
    }
  }

  /** Runs the last start function, by which toolchains call a program's constructors. */
  async initialize(): Promise<void> {
    const last = this.#program.instances.at(-1);
    if (last !== undefined) await this.#runStart(last);
    for (const [initialize, component] of this.#core.forgottenInitializers()) {
      await this.#callFromHost(this.#bindExport(initialize, startType, component, noOptions), []);
    }
  }

  /**
   * Calls an export, with values as in host-values.ts. Calls may overlap.
   *
   * @param name - as in `Linked.exports`
   * @returns its result, when it has returned; its task may run on. On a trap, rejects with what the stack threw.
   */
  call(name: string, ...args: unknown[]): Promise<unknown> {
    return this.#callFromHost(this.#exportNamed(name), args);
  }

  /** Like {@link Store.call}, but the program ends with the call, whatever else it has begun. */
  callLast(name: string): Promise<unknown> {
    return this.#callFromHost(this.#exportNamed(name), [], () => this.end());
  }

  /** Resolves when no task is left, or those that are left wait forever. Rejects if the program ends. */
  async finished(): Promise<void> {
    if (!this.#isOver) {
      this.#scheduler.check();
      await new Promise<void>((resolve) => this.#whenFinished.push(resolve));
    }
    if (this.#isOver) throw this.#endReason;
  }

  /**
   * Drops all handles of a program that has no task left, so that its memory can be reset.
   *
   * @returns false if the host still has state of it.
   */
  clear(): boolean {
    if (this.#isOver || this.#hasTasks || !this.#hostCalls.isIdle || this.#busyEnds.size > 0)
      return false;
    for (const { handles } of this.#instances) handles.dropAll();
    return this.#instances.every((instance) => !instance.hasBackpressure);
  }

  /**
   * Ends the program: nothing of it runs on, and all that it holds is dropped.
   *
   * @param reason - what calls in flight are rejected with
   */
  end(reason: unknown = new Error('the program has ended')): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#endReason = reason;
    const sources = [this.#imports, ...this.#instances.map(({ guest }) => guest)];
    this.#trapCause = sources.find(({ trapCause }) => trapCause !== undefined)?.trapCause;
    this.#suspensions.end();
    this.#hostCalls.abort();
    for (const reject of this.#calls) reject(reason);
    this.#finish();
    for (const { handles } of this.#instances) handles.dropAll();
  }

  get #hasTasks(): boolean {
    return this.#instances.some(({ threadCount }) => threadCount > 0);
  }

  async #runStart(instance: ModuleInstance): Promise<void> {
    const start = this.#core.startOf(instance);
    if (start === undefined) return;
    await this.#callFromHost(this.#bindExport(start, startType, instance.component, noOptions), []);
  }

  async #callFromHost(callee: Export, args: unknown[], onResult?: () => void): Promise<unknown> {
    if (this.#isOver) throw this.#endReason;
    return await new Promise((resolve, reject) => {
      const deliver = (result: Value | undefined): void => {
        this.#calls.delete(reject);
        resolve(result === undefined ? undefined : conversionOf(callee.type.result).toHost(result));
        onResult?.();
      };
      this.#calls.add(reject);
      this.#scheduler.wake(() =>
        callExport(callee, {
          start: () => conversionOf(callee.params).fromHost(args),
          resolve: (result) => void this.#deliveries.push(() => deliver(result)),
          // The host never asks for it.
          cancelled: () => undefined,
        }),
      );
    });
  }

  #deliver(): void {
    if (this.#deliveries.length === 0) return;
    const deliveries = this.#deliveries;
    this.#deliveries = [];
    for (const deliver of deliveries) deliver();
  }

  /** No thread is ready. */
  #idle(): void {
    if (!this.#hasTasks && this.#calls.size === 0) this.#finish();
    if (!this.#hostCalls.isIdle) return;
    for (const end of this.#busyEnds) if (end.waitsForHost) return;
    if (this.#calls.size === 0) this.#finish();
    else this.end(new Trap('deadlock: every task waits, and nothing is left to wake one'));
  }

  #finish(): void {
    for (const resolve of this.#whenFinished) resolve();
    this.#whenFinished = [];
  }

  #checkStacks(): void {
    if (this.#suspensions.size >= MOST_STACKS) {
      throw new Trap(`more than ${MOST_STACKS} threads and tasks are blocked; use a thread pool`);
    }
  }

  #importsOf(instance: ModuleInstance): CoreDefinition[] {
    return instance.module.imports.map(({ module, name }) =>
      this.#program.shims.bypass(importOf(instance, module, name)),
    );
  }

  /**
   * The values of core definitions, in order.
   *
   * @param owner - the same object for the same definitions, in every run of the program
   */
  #link(
    owner: object,
    component: number,
    definitions: readonly CoreDefinition[],
  ): (WebAssembly.ImportValue | undefined)[] {
    const instance = this.#instance(component);
    const imports = new Map<string, CoreImport>();
    const lowers = new Map<string, Lower>();
    const enter = <T>(functions: Map<string, T>, label: string, fn: T): string => {
      let key = label;
      while (imports.has(key) || lowers.has(key)) key += "'";
      functions.set(key, fn);
      return key;
    };
    const found = definitions.map((definition) => {
      if (definition.kind === 'export') return this.#core.value(definition);
      if (definition.kind === 'builtin' && definition.name.startsWith('context.')) {
        const slot = this.#scheduler.context[definition.slot === 0 ? 0 : 1];
        return slotAccessors(slot)[definition.name.slice('context.'.length)];
      }
      const [label, fn] = this.#coreFunction(definition);
      return { key: 'call' in fn ? enter(imports, label, fn) : enter(lowers, label, fn) };
    });
    const made = new Map<string, WebAssembly.ExportValue>();
    if (imports.size > 0) {
      const exports = this.#imports.link(owner, imports, () => instance.checkMayLeave());
      for (const [key, value] of Object.entries(exports)) made.set(key, value);
    }
    if (lowers.size > 0) {
      for (const [key, value] of makeTrampolines(lowers, instance.guest)) made.set(key, value);
    }
    return found.map((item) =>
      typeof item === 'object' && 'key' in item ? made.get(item.key) : item,
    );
  }

  /** The function behind a definition, and what stacks call it. */
  #coreFunction(
    definition: Exclude<CoreDefinition, { kind: 'export' }>,
  ): [label: string, fn: CoreImport | Lower] {
    const instance = this.#instance(definition.component);
    const lower = (use: OptionsUse, type: FunctionType, callee: Callee): CoreImport =>
      lowerFunction(instance, this.#side(use), type, use.options.isAsync === true, callee);
    switch (definition.kind) {
      case 'host': {
        const { name, type } = definition;
        const fn = this.#host.hostFunction(name, type);
        if (fn === undefined) return [name, this.#lower(definition)];
        const callee = this.#hostCalls.bind(fn, type);
        return [
          name,
          lower(definition, type, this.#host.intercept?.(name, type, callee) ?? callee),
        ];
      }
      case 'call': {
        const { callee, component } = definition;
        const call: Callee = (caller) => {
          if (
            this.#encloses(component, callee.component) ||
            this.#encloses(callee.component, component)
          ) {
            throw new Trap(
              'a component called itself, or a component that it contains or is part of',
            );
          }
          return callExport(this.#export(callee), caller);
        };
        return ['call', lower(definition, callee.type, call)];
      }
      case 'builtin': {
        const memory = (): WebAssembly.Memory | undefined => this.#linearMemory(definition.options);
        const context = {
          instance,
          side: this.#side(definition),
          memory,
          busyEnds: this.#busyEnds,
        };
        return [definition.name, makeBuiltin(definition, context)];
      }
      case 'thread': {
        const table = (): unknown => definition.table && this.#core.value(definition.table);
        return [`thread.${definition.name}`, makeThreadBuiltin(definition, instance, table)];
      }
      default: {
        const { kind, resource } = definition;
        const destroy = resource.kind === 'guest' ? this.#destructorOf(resource) : undefined;
        const builtin = makeResourceBuiltin(kind, instance, this.#kindOf(resource), destroy);
        return [`${resourceName(resource)}#${kind}`, builtin];
      }
    }
  }

  /** A generated lower. While it blocks, its thread stays current, so no other one runs. */
  #lower(definition: Extract<CoreDefinition, { kind: 'host' }>): Lower {
    const instance = this.#instance(definition.component);
    const { guest } = instance;
    const memory = this.#core.memoryOf(definition);
    const lowers = this.#lowers.get(memory) ?? this.#host.lower(guest, memory);
    this.#lowers.set(memory, lowers);
    const lower = lowers.get(definition.name);
    if (lower === undefined)
      throw new MalformedError(
        `the program imports ${definition.name}, which WASI does not have; rebuild it without that import`,
      );
    const refuse = (): number | bigint => {
      const cause = leavingTrap();
      if (lower.result === 'u64') return (guest.trapByFlag(cause), 0n);
      const status = guest.trap(cause);
      return lower.result === 's32' || lower.result === 'count' ? NaN : status;
    };
    const { begin } = lower;
    return {
      ...lower,
      begin: (...args) => (instance.mayLeave ? begin(...args) : refuse()),
    };
  }

  #destructorOf(resource: GuestResource): ((value: number) => Promise<void>) | undefined {
    const { destructor, component } = resource;
    if (destructor === undefined) return undefined;
    let callee: Export | undefined;
    const ignore = (): void => undefined;
    return (value) => {
      callee ??= this.#bindExport(
        this.#core.function(destructor),
        destructorType,
        component,
        noOptions,
      );
      return callExport(callee, { start: () => [value], resolve: ignore, cancelled: ignore });
    };
  }

  #exportNamed(name: string): Export {
    const lifted = this.#program.exports.get(name);
    if (lifted === undefined) throw new RangeError(`the program does not export ${name}`);
    return this.#export(lifted);
  }

  /** Bound at the first call: its component may not be whole before. */
  #export(lifted: LiftedFunction): Export {
    let bound = this.#exports.get(lifted);
    if (bound === undefined) {
      const { core, type, component, options } = lifted;
      const [fn] = this.#link(lifted, component, [core]);
      if (typeof fn !== 'function')
        throw new MalformedError('the program lifts what is not a function');
      bound = this.#bindExport(fn, type, component, options);
      this.#exports.set(lifted, bound);
    }
    return bound;
  }

  #bindExport(
    core: CallableFunction,
    type: FunctionType,
    component: number,
    options: CanonicalOptions,
  ): Export {
    const { callback, postReturn } = options;
    return {
      instance: this.#instance(component),
      type,
      params: { kind: 'record', fields: type.params },
      side: this.#side({ component, options }),
      memory: this.#linearMemory(options),
      encoding: options.encoding ?? 'utf8',
      isAsync: options.isAsync === true,
      core: this.#onOwnStack(core),
      callback: callback && this.#onOwnStack(this.#core.function(callback)),
      // cast: the canonical ABI fixes its type.
      postReturn:
        postReturn &&
        this.#suspensions.guarded(
          this.#core.function(postReturn) as (...results: CoreValue[]) => void,
        ),
    };
  }

  /** Made once for each function: it costs compiling in some engines. */
  #onOwnStack(fn: CallableFunction): StackFunction {
    let promising = this.#stackFunctions.get(fn);
    if (promising === undefined) {
      promising = this.#suspensions.promising(fn);
      this.#stackFunctions.set(fn, promising);
    }
    return promising;
  }

  #linearMemory({ memory }: CanonicalOptions): WebAssembly.Memory | undefined {
    const value = memory && this.#core.value(memory);
    return value instanceof WebAssembly.Memory ? value : undefined;
  }

  #side(use: OptionsUse): Side {
    const instance = this.#instance(use.component);
    const { handles, kinds } = instance;
    const asyncValues: AsyncValues = {
      lift: (type, handle) =>
        type.kind === 'error-context'
          ? handles.get(handle, kinds.errorContext)
          : ChannelEnd.at(instance, handle, type, 'read').transfer(),
      lower: (type, value) =>
        type.kind === 'error-context'
          ? handles.add(value, kinds.errorContext, 0)
          : // cast: the value of a stream or future.
            new ChannelEnd(instance, value as Channel, type, 'read', this.#busyEnds).register(),
    };
    return {
      ...{ memory: this.#core.memoryOf(use), handles, component: use.component, asyncValues },
      kindOf: (resource) => this.#kindOf(resource),
    };
  }

  #kindOf(resource: ResourceType): number {
    let kind = this.#kinds.get(resource);
    if (kind === undefined) {
      const isLowered = resource.kind === 'host' && resource.definedBy?.endsWith(P3) !== true;
      kind = this.#kindNamed(isLowered ? resource.name : resourceName(resource));
      this.#kinds.set(resource, kind);
    }
    return kind;
  }

  #kindNamed(name: string): number {
    const known = this.#kindNames.indexOf(name);
    return known === -1 ? this.#kindNames.push(name) - 1 : known;
  }

  /** Whether a component instance is another one or contains it. */
  #encloses(outer: number, inner: number): boolean {
    for (let at: number | undefined = inner; at !== undefined; at = this.#program.parents[at]) {
      if (at === outer) return true;
    }
    return false;
  }

  #instance(component: number): Instance {
    const instance = this.#instances[component];
    if (instance === undefined) throw new RangeError(`there is no component ${component}`);
    return instance;
  }
}
