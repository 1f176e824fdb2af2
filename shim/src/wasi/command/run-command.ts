import { InstantiationError, MalformedError } from '../../abi/core-instances.ts';
import type { Store } from '../../abi/async/store.ts';
import type { Guest } from '../../abi/guest.ts';
import { browserProblem } from '../../abi/browser-problem.ts';
import type { Lower } from '../../abi/trampolines.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import { reportTrap } from '../../abi/trap-report.ts';
import { lowerAll } from '../../generated/lowers.ts';
import type { World } from '../../generated/world.ts';
import { ComponentInstance } from './component-instance.ts';
import { PROC_EXIT } from '../imports.ts';
import { loadLayer } from '../layers.ts';
import type { Outside } from '../outside.ts';
import { ProcessHost } from '../processes/host.ts';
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

/** How a program ended. */
export type Outcome =
  /** `status` is 0 to 255. */
  | { readonly kind: 'exit'; readonly status: number }
  /**
   * `stack` has one line per wasm function, innermost first, with its name if the program has
   * names, and its file and line if it has debug information; imports show as `INTERFACE#FUNCTION`.
   */
  | { readonly kind: 'trap'; readonly message: string; readonly stack: string };

/**
 * Runs a command to its end, in a fresh instance.
 *
 * All handles are dropped when it ends, however it ends, so sockets are closed and streams
 * disposed of; nothing is flushed that the program did not flush.
 *
 * @param program - from `loadProgram`.
 * @param world - objects of this run alone: they may refer to each other's resources.
 * @param trace - shows each call; costs nothing when left out.
 * @param outside - learns which signals a program with processes catches.
 * @returns how it ended; a program that neither returns nor exits never settles.
 * @throws ProgramError when it imports what is not here, Error when the browser lacks JSPI.
 */
export async function runCommand(
  program: Program,
  world: WorldParts,
  trace?: Trace,
  extension?: Extension,
  outside?: Outside,
): Promise<Outcome> {
  const problem = browserProblem();
  if (problem !== undefined) throw new Error(problem);
  const tracer = trace && new ProgramTracer(program, trace);
  return await new Run(world, tracer, extension, outside).run(program);
}

/** One run of one program. */
class Run {
  /** Those of a component's instances, or the one of any other program. */
  #guests: readonly Guest[] = [];
  readonly #world: World;
  readonly #untracedWorld: World;
  readonly #extension: Extension | undefined;
  readonly #outside: Outside | undefined;
  readonly #exited: Promise<Outcome>;
  #reportExit: (outcome: Outcome | Promise<Outcome>) => void = () => undefined;
  /** A component, the only kind of program that has threads. */
  #component: ComponentInstance | undefined;
  /** Takes its place if the component is asynchronous. */
  #store: Store | undefined;
  #modules: ModuleInstance | undefined;
  readonly #instances: CoreInstance[] = [];
  readonly #tracer: ProgramTracer | undefined;

  constructor(
    parts: WorldParts,
    tracer: ProgramTracer | undefined,
    extension?: Extension,
    outside?: Outside,
  ) {
    this.#outside = outside;
    this.#extension = extension;
    this.#tracer = tracer;
    this.#exited = new Promise((resolve) => {
      this.#reportExit = resolve;
    });
    const world = {
      ...completeWorld(parts, (status) => this.#exit(status)),
      ...extension?.interfaces,
    };
    this.#untracedWorld = world;
    const threadName = (): string | undefined => this.#component?.threadName;
    this.#world = tracer?.wrap(world, threadName, extension?.packages) ?? world;
  }

  async run(program: Program): Promise<Outcome> {
    try {
      const main =
        program.kind !== 'component'
          ? await this.#prepareModules(program)
          : program.isAsync
            ? await this.#prepareStore(program)
            : this.#prepareComponent(program);
      return await Promise.race([this.#exited, this.#call(main)]);
    } finally {
      this.#component?.end();
      this.#store?.end();
      this.#tracer?.end();
      this.#modules?.end();
      for (const { handles } of this.#guests) handles.dropAll();
    }
  }

  async #call(main: () => Promise<unknown>): Promise<Outcome> {
    try {
      return { kind: 'exit', status: (await main()) === 0 ? 0 : 1 };
    } catch (error) {
      if (error instanceof ProgramError) throw error;
      if (error instanceof InstantiationError) throw error.cause;
      if (error instanceof MalformedError) throw new ProgramError(error.message);
      return await this.#trapOutcome(error);
    }
  }

  /** @returns what runs the program */
  #prepareComponent(program: ComponentProgram): () => Promise<unknown> {
    const processes = program.firstProcess && this.#hostProcesses(program.firstProcess);
    const component = new ComponentInstance(program, {
      lower: (guest, memory) =>
        new Map([
          ...lowerAll(guest, memory, this.#world),
          ...(this.#extension?.lower(guest, memory, this.#world) ?? []),
          ...(processes?.lowers(guest) ?? []),
          [PROC_EXIT, this.#procExit(guest)],
        ]),
      trap: (error, thread) => {
        this.#reportExit(this.#trapOutcome(error, thread));
        return new Promise(() => undefined);
      },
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
    const p3 = await loadLayer('p3');
    const store = p3.createStore(program, {
      interfaces: {
        ...p3.createInterfaces(this.#untracedWorld),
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
      threads: () => this.#component?.threads,
      setCaught: (signals) => this.#outside?.setCaught(signals),
      endWithTrap: (report) => {
        this.#component?.end();
        this.#reportExit(report.then((trap) => ({ kind: 'trap', ...trap })));
        return new Promise(() => undefined);
      },
    });
  }

  /** @returns what runs the program */
  #prepareModules(program: Exclude<Program, ComponentProgram>): Promise<() => Promise<unknown>> {
    this.#modules = new ModuleInstance({
      world: this.#world,
      procExit: (guest) => this.#procExit(guest),
      instantiated: (instance) => this.#instantiated(instance),
    });
    this.#guests = [this.#modules.guest];
    return this.#modules.prepare(program);
  }

  /** @param thread - the thread that trapped, unless it was the main one */
  async #trapOutcome(error: unknown, thread?: string): Promise<Outcome> {
    // Other threads must not run on while the report is made.
    this.#component?.end();
    const sources = this.#store === undefined ? this.#guests : [this.#store];
    const cause = sources.find(({ trapCause }) => trapCause !== undefined)?.trapCause;
    return { kind: 'trap', ...(await reportTrap({ error, cause, thread }, this.#instances)) };
  }

  #instantiated(instance: CoreInstance, processes?: ProcessHost): void {
    this.#instances.push(instance);
    this.#tracer?.attach(instance.exports, processes);
  }

  /** Ends the program: the guest is suspended and never resumed, so that nothing unwinds. */
  #exit(status: number): Promise<never> {
    this.#component?.end();
    this.#reportExit({ kind: 'exit', status });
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
