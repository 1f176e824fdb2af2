import { InstantiationError, MalformedError } from '../../abi/core-instances.ts';
import type { Store } from '../../abi/async/store.ts';
import { Guest } from '../../abi/guest.ts';
import { GuestMemory, type Realloc } from '../../abi/guest-memory.ts';
import { HandleTable } from '../../abi/handles.ts';
import { browserProblem } from '../../abi/browser-problem.ts';
import { withoutVersion, type StringEncoding } from '../../abi/link.ts';
import { START_EXPORT } from '../../abi/start-function.ts';
import { makeTrampolines, type Lower } from '../../abi/trampolines.ts';
import type { CoreInstance } from '../../abi/trap-details.ts';
import { reportTrap } from '../../abi/trap-report.ts';
import type { WitPackages } from '../../abi/wit.ts';
import { lowerAll, resourceKinds } from '../../generated/lowers.ts';
import type { World } from '../../generated/world.ts';
import { ComponentInstance } from './component-instance.ts';
import { explainImport, isPreview1, PREVIEW_1 } from '../imports.ts';
import { createIo } from '../io.ts';
import { loadLayer } from '../layers.ts';
import type { Outside } from '../outside.ts';
import type { Preview1 } from '../p1/index.ts';
import { ProcessHost } from '../processes/host.ts';
import {
  ProgramError,
  type ComponentProgram,
  type FirstProcess,
  type Program,
} from '../program.ts';
import type { Trace } from '../trace.ts';
import { ProgramTracer } from '../trace/index.ts';
import { absentFilesystem, absentSockets } from './absent.ts';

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
 * The interfaces a program gets: what `createCli`, `createClocks`, `createRandom`,
 * `createFilesystem` and `createSockets` return, spread into one record. Without a filesystem
 * there are no preopens; without sockets every one is `not-supported`.
 */
export type WorldParts = Omit<
  World,
  'wasi:cli/exit' | 'wasi:io/poll' | `wasi:filesystem/${string}` | `wasi:sockets/${string}`
> &
  Partial<
    Pick<World, Extract<keyof World, `wasi:filesystem/${string}` | `wasi:sockets/${string}`>>
  >;

/** Interfaces that a component may import beyond those of a command. */
export interface Extension<Interfaces extends object = object> {
  /** By name without version. */
  readonly interfaces: Interfaces;
  /** Those of WASI 0.3, which are bound by their types. */
  readonly asyncInterfaces?: Readonly<Record<string, object>>;
  /** The description of `interfaces`, for the trace. */
  readonly packages: WitPackages;
  lower(guest: Guest, memory: GuestMemory, interfaces: Interfaces): [string, Lower][];
}

type CoreImports = Record<string, Record<string, WebAssembly.ImportValue>>;

const RUN_EXPORT = /^wasi:cli\/run@0\.2\.\d+#run$/;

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

/** Adds to the parts what is missing, and what belongs to one instance of a program. */
export function completeWorld(parts: WorldParts, exit: (status: number) => Promise<never>): World {
  return {
    ...absentFilesystem,
    ...absentSockets,
    ...createIo(),
    ...parts,
    'wasi:cli/exit': { exit: (status) => exit(status.tag === 'ok' ? 0 : 1), exitWithCode: exit },
  };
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
  #preview1: Preview1 | undefined;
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
      this.#preview1?.close();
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
  async #prepareModules(
    program: Exclude<Program, ComponentProgram>,
  ): Promise<() => Promise<unknown>> {
    const guest = new Guest(new HandleTable(resourceKinds));
    this.#guests = [guest];
    if (program.kind === 'preview1') {
      this.#preview1 = new (await loadLayer('p1')).Preview1(this.#world);
    }
    const instances =
      program.kind === 'adapted'
        ? await this.#instantiateAdapted(guest, program)
        : [await this.#instantiate(guest, program.module, {}, program.encoding)];
    if (program.kind !== 'adapted') {
      for (const { exports } of instances) this.#instantiated({ bytes: program.bytes, exports });
    }
    const isPreview1Command = program.kind === 'preview1';
    const main = instances.flatMap((instance) =>
      Object.entries(instance.exports).filter(([name]) =>
        isPreview1Command ? name === '_start' : RUN_EXPORT.test(name),
      ),
    )[0]?.[1];
    if (typeof main !== 'function')
      throw new ProgramError(
        'the program does not export wasi:cli/run; build it as a command with a main function',
      );
    return async () => {
      for (const { exports } of instances) {
        for (const name of isPreview1Command ? [START_EXPORT] : [START_EXPORT, '_initialize']) {
          const initialize = exports[name];
          if (typeof initialize === 'function') await promising(initialize)();
        }
      }
      const result = await promising(main)();
      return isPreview1Command ? 0 : result;
    };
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

  /** Instantiates a program of an earlier version of `adapt`, by the JavaScript that came with it. */
  async #instantiateAdapted(
    guest: Guest,
    program: Extract<Program, { kind: 'adapted' }>,
  ): Promise<readonly WebAssembly.Instance[]> {
    const instances: WebAssembly.Instance[] = [];
    // The glue is jco's, made for asynchronous instantiation: this is what it exports.
    const glue = (await import(program.glue).catch(refused)) as {
      instantiate(
        getCoreModule: (name: string) => WebAssembly.Module,
        imports: unknown,
        instantiateCore: (
          module: WebAssembly.Module,
          imports?: CoreImports,
        ) => Promise<WebAssembly.Instance>,
      ): Promise<unknown>;
    };
    await glue.instantiate(
      (name) => {
        const module = program.modules.get(name);
        if (module === undefined) throw new Error(`the adapted program has no module ${name}`);
        return module;
      },
      unusedImports,
      async (module, imports = {}) => {
        const instance = await this.#instantiate(guest, module, imports, 'utf8');
        instances.push(instance);
        return instance;
      },
    );
    return instances;
  }

  /** Instantiates a core module with the WASI imports replaced by ours. */
  async #instantiate(
    guest: Guest,
    module: WebAssembly.Module,
    others: CoreImports,
    encoding: StringEncoding,
  ): Promise<WebAssembly.Instance> {
    const memory = new GuestMemory(encoding);
    const wanted = this.#wantedLowers(guest, module, memory);
    const functions = makeTrampolines(wanted, guest);
    const imports: CoreImports = {};
    for (const { module: from, name } of WebAssembly.Module.imports(module)) {
      const value = functions.get(importKey(from, name)) ?? others[from]?.[name];
      if (value === undefined) throw new ProgramError(explainImport(from, name));
      (imports[from] ??= {})[name] = value;
    }
    const instance = await WebAssembly.instantiate(module, imports).catch((error: unknown) => {
      if (!(error instanceof WebAssembly.LinkError)) throw error;
      throw new ProgramError(
        `an import of the program has another type than in WASI (${error.message}); rebuild it with a current toolchain`,
      );
    });
    const { exports } = instance;
    const linear = others.env?.memory ?? exports.memory;
    const realloc = exports.cabi_import_realloc ?? exports.cabi_realloc;
    if (linear instanceof WebAssembly.Memory) {
      // The canonical ABI fixes the type of an export of this name.
      memory.attach(linear, typeof realloc === 'function' ? (realloc as Realloc) : undefined);
    }
    return instance;
  }

  /** The lowers that a core module imports, by {@link importKey}. */
  #wantedLowers(guest: Guest, module: WebAssembly.Module, memory: GuestMemory): Map<string, Lower> {
    const wanted = new Map<string, Lower>();
    let lowers: Map<string, Lower> | undefined;
    const ofPreview1 = new Map(
      this.#preview1?.lowers(guest, memory) ?? [[PROC_EXIT, this.#procExit(guest)]],
    );
    for (const { module: from, name } of WebAssembly.Module.imports(module)) {
      const key = importKey(from, name);
      if (isPreview1(from)) {
        const lower = ofPreview1.get(key);
        if (lower !== undefined) wanted.set(key, lower);
      } else if (from.startsWith('wasi:')) {
        lowers ??= lowerAll(guest, memory, this.#world);
        const lower = lowers.get(key);
        if (lower === undefined) {
          throw new ProgramError(
            `the program imports ${from} ${name}, which WASI 0.2 does not have; rebuild it without that import`,
          );
        }
        wanted.set(key, lower);
      }
    }
    return wanted;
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

/** The key of a core import among the lowers: its version does not matter. */
function importKey(module: string, name: string): string {
  return `${withoutVersion(module)}#${name}`;
}

/** The key of preview 1's proc_exit among the lowers. */
export const PROC_EXIT = `${PREVIEW_1}#proc_exit`;

function promising(fn: CallableFunction): (...args: unknown[]) => Promise<unknown> {
  // Exported functions take any arguments; this narrows only the static type.
  return WebAssembly.promising(fn as (...args: never[]) => unknown);
}

/**
 * The imports that jco's glue asks for: it takes functions and resource classes out of them, but
 * every core import that would call them is replaced, so that none is ever called.
 */
const unusedImports: unknown = new Proxy(calledThroughGlue, {
  get: (_, property) => (property === 'prototype' ? {} : unusedImports),
});

function refused(error: unknown): never {
  // What cannot be parsed is a SyntaxError; what may not be loaded, in every browser, this.
  if (!(error instanceof TypeError)) throw error;
  throw new ProgramError(
    'the browser refuses to load the JavaScript that came with this adapted program: adapt it ' +
      "again, or allow data: in the script-src of the worker's Content-Security-Policy",
  );
}

function calledThroughGlue(): never {
  throw new Error('a WASI function was called through the glue');
}
