import { InstantiationError, MalformedError } from '../../abi/core-instances.ts';
import type { Store } from '../../abi/async/store.ts';
import type { Guest } from '../../abi/guest.ts';
import { browserProblem } from '../../abi/browser-problem.ts';
import { Suspensions } from '../../abi/suspensions.ts';
import type { Lower } from '../../abi/trampolines.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import { reportTrap, type Failure, type TrapReport } from '../../abi/trap-report.ts';
import { lowerAll } from '../../generated/lowers.ts';
import type { World } from '../../generated/world.ts';
import type { Host } from '../../host/host.ts';
import { ComponentInstance, type Page } from './component-instance.ts';
import type { ClosedFiles } from '../filesystem/closed-files.ts';
import { PROC_EXIT } from '../imports.ts';
import { loadLayer } from '../layers.ts';
import type { Outside } from '../outside.ts';
import type { SteppedClock } from '../stepped-clock.ts';
import { ProcessHost, signalOf, type NativeRunner } from '../processes/host.ts';
import {
  ProgramError,
  type ComponentProgram,
  type FirstProcess,
  type Program,
} from '../program.ts';
import type { Trace } from '../trace.ts';
import { ProgramTracer } from '../trace/index.ts';
import { ModuleInstance } from './module-instance.ts';
import { completeWorld, type Extension, type WorldParts } from './world.ts';

const FATAL_SIGNAL_EXPORT = 'backtab:fatal-signal';

/** How a program ended. */
export type Outcome =
  /** `status` is 0 to 255. */
  | { readonly kind: 'exit'; readonly status: number }
  /**
   * `stack` has one line per wasm function, innermost first, with its name if the program has
   * names, and its file and line if it has debug information; imports show as `INTERFACE#FUNCTION`.
   */
  | { readonly kind: 'trap'; readonly message: string; readonly stack: string };

/** What a command can be run with. */
export interface RunOptions {
  /** The clocks of a server, which are told which thread reads them. */
  readonly clock?: SteppedClock | undefined;
  /** Shows each call; costs nothing when left out. */
  readonly trace?: Trace | undefined;
  readonly extension?: Extension | undefined;
  /** A component with interfaces of its own needs one. */
  readonly page?: Page | undefined;
  /** Makes closes wait for the disk, unless the program has processes, and so preemption points. */
  readonly closedFiles?: ClosedFiles | undefined;
  /** Learns which signals a program with processes catches. */
  readonly outside?: Outside | undefined;
  /** Kills the program: none of its code runs after the abort. */
  readonly signal?: AbortSignal | undefined;
  /** Makes the extension of a command that a process executes. */
  readonly extensionFor?: (program: Program) => Promise<Extension | undefined>;
  readonly runNative?: NativeRunner | undefined;
  /** Takes each instance of a core module before any of its code runs. */
  readonly instantiated?: (instance: CoreInstance) => void;
}

/**
 * Runs a command to its end, in a fresh instance.
 *
 * However it ends, all its stacks are ended and all handles dropped, so sockets are closed and streams
 * disposed of; nothing is flushed that the program did not flush.
 *
 * @param program - from `loadProgram`.
 * @param world - objects of this run alone: they may refer to each other's resources.
 * @returns how it ended; a program that neither returns nor exits never settles.
 * @throws ProgramError when it imports what is not here, Error when the browser lacks JSPI, and
 *   the signal's reason after a kill.
 */
export async function runCommand(
  host: Host,
  program: Program,
  world: WorldParts,
  options: RunOptions = {},
): Promise<Outcome> {
  const problem = browserProblem();
  if (problem !== undefined) throw new Error(problem);
  options.signal?.throwIfAborted();
  return await new Run(host, program, world, options).run(program, options.signal);
}

/** One run of one program. */
class Run {
  readonly #host: Host;
  readonly #options: RunOptions;
  readonly #parts: WorldParts;
  /** Those of a component's instances, or the one of any other program. */
  #guests: readonly Guest[] = [];
  readonly #world: World;
  readonly #untracedWorld: World;
  readonly #extension: Extension | undefined;
  readonly #outside: Outside | undefined;
  readonly #suspensions: Suspensions;
  /** Undefined once the outcome is decided. */
  #decide: ((outcome: Outcome | Promise<Outcome>) => void) | undefined;
  /** A component, the only kind of program that has threads. */
  #component: ComponentInstance | undefined;
  /** Takes its place if the component is asynchronous. */
  #store: Store | undefined;
  #modules: ModuleInstance | undefined;
  readonly #instances: CoreInstance[] = [];
  readonly #tracer: ProgramTracer | undefined;

  constructor(host: Host, program: Program, parts: WorldParts, options: RunOptions) {
    const { trace, extension, outside, clock } = options;
    if (clock) clock.reader = () => this.#component?.threads?.current ?? 0;
    this.#options = options;
    this.#parts = parts;
    this.#host = host;
    const tracer = trace && new ProgramTracer(program, trace);
    this.#suspensions = new Suspensions(host, tracer?.isReporting);
    this.#outside = outside;
    this.#extension = extension;
    this.#tracer = tracer;
    const world = {
      ...completeWorld(parts, (status) => this.#exit(status)),
      ...extension?.interfaces,
    };
    this.#untracedWorld = world;
    const threadName = (): string | undefined => this.#component?.threadName;
    this.#world = tracer?.wrap(world, threadName, extension?.packages) ?? world;
  }

  async run(program: Program, signal: AbortSignal | undefined): Promise<Outcome> {
    const outcome = new Promise<Outcome>((resolve) => (this.#decide = resolve));
    const kill = (): void => this.#end(() => Promise.reject(signal?.reason as Error));
    signal?.addEventListener('abort', kill);
    void this.#execute(program);
    try {
      return await outcome;
    } finally {
      signal?.removeEventListener('abort', kill);
      this.#store?.end();
      this.#tracer?.end();
      this.#modules?.end();
      for (const { handles } of this.#guests) handles.dropAll();
    }
  }

  /** Stops the program. The first end counts: later ones are the traps of the stacks that it ends. */
  #end(outcome: () => Outcome | Promise<Outcome>): void {
    const decide = this.#decide;
    this.#decide = undefined;
    this.#suspensions.end();
    if (decide) this.#noteFatalSignal();
    decide?.(outcome());
  }

  async #execute(program: Program): Promise<void> {
    let main;
    try {
      main =
        program.kind !== 'component'
          ? await this.#prepareModules(program)
          : program.isAsync
            ? await this.#prepareStore(program)
            : this.#prepareComponent(program);
      const status = (await main()) === 0 ? 0 : 1;
      this.#end(() => ({ kind: 'exit', status }));
    } catch (error) {
      this.#host.onstackend?.(error);
      const hasBegun = main !== undefined;
      this.#end(async () => {
        if (!hasBegun || error instanceof ProgramError) throw error;
        if (error instanceof InstantiationError) throw error.cause;
        if (error instanceof MalformedError) throw new ProgramError(error.message);
        return await this.#trapOutcome(error);
      });
    }
  }

  /** @returns what runs the program */
  #prepareComponent(program: ComponentProgram): () => Promise<unknown> {
    const processes = program.firstProcess && this.#hostProcesses(program.firstProcess);
    const component = new ComponentInstance(program, {
      suspensions: this.#suspensions,
      page: this.#options.page,
      closedFiles: processes ? undefined : this.#options.closedFiles,
      lower: (guest, memory) =>
        new Map([
          ...lowerAll(guest, memory, this.#world),
          ...(this.#extension?.lower(guest, memory, this.#world) ?? []),
          ...(processes?.lowers(guest) ?? []),
          [PROC_EXIT, this.#procExit(guest)],
        ]),
      trap: (error, thread) => this.#end(() => this.#trapOutcome(error, thread)),
      instantiated: (instance) => {
        processes?.attach(instance.exports);
        this.#instantiated(instance, processes);
      },
    });
    this.#guests = component.guests;
    this.#component = component;
    return async () => {
      const main = await component.start();
      return await main();
    };
  }

  /** @returns what runs the program */
  async #prepareStore(program: ComponentProgram): Promise<() => Promise<unknown>> {
    const p3 = await loadLayer(this.#host, 'p3');
    this.#suspensions.throwIfEnded();
    const store = p3.createStore(program, {
      suspensions: this.#suspensions,
      interfaces: {
        ...p3.createInterfaces(this.#host, this.#untracedWorld),
        ...this.#extension?.asyncInterfaces,
      },
      trace: this.#tracer?.wasiTrace,
      lower: (guest, memory) =>
        new Map([
          ...lowerAll(guest, memory, this.#world),
          ...(this.#extension?.lower(guest, memory, this.#world) ?? []),
        ]),
      instantiated: (instance) => this.#instantiated(instance),
    });
    this.#store = store;
    return () => p3.runCommand(store, program);
  }

  #hostProcesses(first: FirstProcess): ProcessHost {
    return new ProcessHost(first, {
      host: this.#host,
      world: this.#parts,
      extensionFor: async (program) => await this.#options.extensionFor?.(program),
      runNative: this.#options.runNative,
      page: this.#options.page,
      threads: () => this.#component?.threads,
      setCaught: (signals) => this.#outside?.setCaught(signals),
      endWithTrap: (report) => this.#end(async () => ({ kind: 'trap', ...(await report) })),
      fail: (error) => this.#end(() => Promise.reject(error)),
    });
  }

  /** @returns what runs the program */
  #prepareModules(program: Exclude<Program, ComponentProgram>): Promise<() => Promise<unknown>> {
    this.#modules = new ModuleInstance({
      world: this.#world,
      suspensions: this.#suspensions,
      closedFiles: this.#options.closedFiles,
      procExit: (guest) => this.#procExit(guest),
      instantiated: (instance) => this.#instantiated(instance),
    });
    this.#guests = [this.#modules.guest];
    return this.#modules.prepare(program);
  }

  /** @param thread - the thread that trapped, unless it was the main one */
  async #trapOutcome(thrown: unknown, thread?: string): Promise<Outcome> {
    const error = this.#guests.reduce((last, { chain }) => chain.originOf(last), thrown);
    if (this.#outside) this.#outside.fatalSignal ??= signalOf(error);
    const sources = this.#store === undefined ? this.#guests : [this.#store];
    const cause = sources.find(({ trapCause }) => trapCause !== undefined)?.trapCause;
    const failure = { error, cause, thread };
    const report = (of: Failure): Promise<TrapReport> =>
      reportTrap(this.#host, of, this.#instances);
    const crash = this.#options.page?.crash;
    return { kind: 'trap', ...(await (crash ? crash.explain(failure, report) : report(failure))) };
  }

  /** WASI has only exit statuses, so the kernel of a C program has an export for its signal. */
  #noteFatalSignal(): void {
    const asked = this.#instances.find(({ exports }) => FATAL_SIGNAL_EXPORT in exports);
    const ask = asked?.exports[FATAL_SIGNAL_EXPORT];
    // cast: the export takes nothing and returns a number.
    const noted = typeof ask === 'function' ? (ask as () => number)() : 0;
    if (this.#outside && noted !== 0) this.#outside.fatalSignal = noted;
  }

  #instantiated(instance: CoreInstance, processes?: ProcessHost): void {
    this.#host.kernelLink?.attach(instance.exports);
    this.#instances.push(instance);
    this.#host.observer?.attach(instance.exports);
    this.#options.page?.crash?.attach(instance.exports);
    this.#host.scheduler?.attach(instance.exports);
    this.#options.instantiated?.(instance);
    this.#host.debugger?.attach(instance);
    this.#tracer?.attach(instance.exports, processes);
  }

  /** Ends the program. The calling stack traps when the call returns, so that nothing unwinds. */
  #exit(status: number): Promise<never> {
    this.#end(() => ({ kind: 'exit', status }));
    return new Promise(() => undefined);
  }

  /**
   * The proc_exit of a component that has preview 1's adapter inside. That knows only success and
   * failure, so the call is taken before it gets there and the whole status survives.
   */
  #procExit(guest: Guest): Lower {
    return {
      params: ['i32'],
      result: 'none',
      begin: (status: number) => guest.waitFor(this.#exit(status & 0xff)),
      end: undefined,
    };
  }
}
