/**
 * The wasm around the threads of one component. A thread's context is what its stack needs beside
 * JavaScript Promise Integration: globals of the program. They are saved in locals around every call
 * that sets the stack aside, and restored by wasm when it goes on, because other threads may run
 * between the moment in which a promise is resolved and that one.
 *
 * The globals exist only after the program has been given its imports. So the functions that it
 * imports are made twice: as forwarders that call through a table, then as what fills the table.
 */
import { generatedModule } from './generated-modules.ts';
import { ModuleBuilder, type Definition, type Signature } from './module-builder.ts';
import {
  EMPTY_BLOCK,
  getParams,
  i32Const,
  op,
  section,
  trapIfSet,
  unsigned,
  valueType,
  vector,
} from './wasm-encoder.ts';
import { OWN_FRAME } from './wasm-stack.ts';

const { i32 } = valueType;

/** The number of the thread in which a component is entered. Number 0 is none. */
export const MAIN = 1;

/** The name of the function that returns the number of the calling thread. */
const THREAD_INDEX = 'index';

/** An import that sets the calling stack aside. */
export interface SuspendingFunction extends Signature {
  /** What stacks show. */
  readonly name: string;
  /** Whether it gets the number of the calling thread before its parameters. */
  readonly getsThread?: boolean;
  /** Whether it does nothing, and returns 0, where the host has called and no stack can be set aside. */
  readonly isOptional?: boolean;
  /** A `WebAssembly.Suspending`. */
  readonly suspending: WebAssembly.ImportValue;
}

/** What the program exports of a thread's context; absent where it has none. */
export interface ProgramContext {
  readonly stackPointer?: WebAssembly.Global | undefined;
  readonly tlsBase?: WebAssembly.Global | undefined;
  /** The memory, and where in it `errno` is. */
  readonly errno?: { readonly memory: WebAssembly.Memory; readonly address: number } | undefined;
  /** The functions in which threads start. */
  readonly table?: WebAssembly.Table | undefined;
}

/** How the stacks of threads learn what to run. */
export interface ThreadStarter {
  /** The index of a new thread's function in the program's table. */
  functionOf(thread: number): number;
  argumentOf(thread: number): number;
  /**
   * Takes the end of the thread on a stack. A `WebAssembly.Suspending`, which resolves with the next
   * thread for the stack, or with 0 to end that.
   */
  readonly ended: WebAssembly.ImportValue;
  /** A `WebAssembly.Suspending` that resolves at once. */
  readonly pause: WebAssembly.ImportValue;
}

/** Globals of the type i32 that keep a stack from going on. */
export interface ThreadGates {
  /** Not 0 once the program has ended: then no stack gets back to it. */
  readonly over: WebAssembly.Global;
  /** Not 0 while another thread, which counts as running, moves to another stack. */
  readonly switching: WebAssembly.Global;
}

/** Runs new threads on the stack that it is called on, one after the other. */
export type StackFunction = (stack: number, thread: number) => unknown;

const number = (value: number): WebAssembly.Global =>
  new WebAssembly.Global({ value: 'i32', mutable: true }, value);

/** Keeps the contexts of a component's threads apart. */
export class ThreadContext {
  /** The functions that set a stack aside, by name, and {@link THREAD_INDEX}: what programs import. */
  readonly functions: ReadonlyMap<string, WebAssembly.ExportValue>;
  readonly #suspending: readonly SuspendingFunction[];
  readonly #starter: ThreadStarter;
  readonly #forwarding = new WebAssembly.Table({ element: 'anyfunc', initial: 0 });
  readonly #current = number(0);
  readonly #gates: ThreadGates;
  #globals: readonly WebAssembly.Global[] = [this.#current];
  #enter: () => void = () => undefined;
  #borrow: () => void = () => undefined;
  #giveBack: () => void = () => undefined;
  #run: StackFunction = () => undefined;

  constructor(
    suspending: readonly SuspendingFunction[],
    starter: ThreadStarter,
    gates: ThreadGates,
  ) {
    this.#suspending = suspending;
    this.#starter = starter;
    this.#gates = gates;
    this.#forwarding.grow(suspending.length);
    this.functions = makeForwarders(suspending, this.#forwarding, this.#current);
    this.bind({});
  }

  /** The number of the thread that runs; 0 while none does. */
  get current(): number {
    return Number(this.#current.value);
  }

  /** Takes the program's part, before any of the program has run. */
  bind(program: ProgramContext): void {
    const { stackPointer, tlsBase } = program;
    this.#globals = [this.#current, stackPointer, tlsBase].filter((global) => global !== undefined);
    const { exports } = makeContext(this.#suspending, program, {
      ...{ current: this.#current, ...this.#gates },
      ...{ forwarding: this.#forwarding, starter: this.#starter },
    });
    // casts: the module made below has them.
    this.#enter = exports.enter as () => void;
    this.#borrow = exports.borrow as () => void;
    this.#giveBack = exports.giveBack as () => void;
    this.#run = exports.run as StackFunction;
  }

  get run(): StackFunction {
    return this.#run;
  }

  /** Makes the function of the program that is called next run as its main thread. */
  enter(): void {
    this.#enter();
  }

  /**
   * Calls a function of the program that does not wait, at any time: while the program's stacks are set
   * aside it runs on the free part of the main thread's.
   */
  borrow<T>(call: () => T): T {
    this.#borrow();
    try {
      return call();
    } finally {
      this.#giveBack();
    }
  }

  /** Calls the program from within a call that its running thread makes, which goes on as before. */
  nest<T>(call: () => T): T {
    const values = this.#globals.map(({ value }): unknown => value);
    try {
      return call();
    } finally {
      for (const [i, global] of this.#globals.entries()) global.value = values[i];
    }
  }

  /** Forgets the thread that ran: it has trapped, and its context may be broken. */
  abandon(): void {
    if (this.#gates.switching.value === 0) this.#current.value = 0;
  }
}

/** All that generated code depends on. */
const shapeOf = (functions: readonly SuspendingFunction[]): string =>
  JSON.stringify(functions.map((own) => ({ ...own, suspending: undefined })));

/** Functions of the same types that call through a table; and the one that needs no program for it. */
function makeForwarders(
  functions: readonly SuspendingFunction[],
  table: WebAssembly.Table,
  current: WebAssembly.Global,
): Map<string, WebAssembly.ExportValue> {
  const key = `forwarders ${shapeOf(functions)}`;
  const module = generatedModule(key, () => encodeForwarders(functions));
  const { exports } = new WebAssembly.Instance(module, { '': { current, table } });
  return new Map(Object.entries(exports));
}

function encodeForwarders(functions: readonly SuspendingFunction[]): Uint8Array<ArrayBuffer> {
  const module = new ModuleBuilder();
  module.importGlobals('current');
  module.importTables('table');
  for (const [index, { name, params, results }] of functions.entries()) {
    const type = module.type({ params, results });
    const code = [...getParams(params), ...i32Const(index), op.callIndirect, ...type, 0];
    module.define({ params, results, code, exportAs: name });
  }
  module.define({ results: [i32], code: get(global.current), exportAs: THREAD_INDEX });
  return module.encode();
}

/** What the module that {@link makeContext} makes shares with the rest. */
interface Shared extends ThreadGates {
  readonly current: WebAssembly.Global;
  readonly forwarding: WebAssembly.Table;
  readonly starter: ThreadStarter;
}

/** The indices of the globals of that module. */
const global = {
  ...{ current: 0, over: 1, stack: 2, tls: 3, mainStack: 4, mainTls: 5 },
  /** Not 0 while the host has called: it stands between the stack and JavaScript Promise Integration. */
  hosted: 6,
  switching: 7,
} as const;
/** The indices of its functions that are no suspending imports. */
const fixed = { functionOf: 0, argumentOf: 1, ended: 2, pause: 3 } as const;

const get = (index: number): number[] => [op.globalGet, index];
const set = (index: number): number[] => [op.globalSet, index];
/** What a stack does first whenever the engine lets it go on. */
const passGates = [
  ...[
    op.loop,
    EMPTY_BLOCK,
    ...trapIfSet(global.over),
    ...get(global.switching),
    op.if,
    EMPTY_BLOCK,
  ],
  ...[op.i32Const, 0, op.call, fixed.pause, op.drop, op.br, 1, op.end, op.end],
];
const keepMain = [
  ...[...get(global.stack), ...set(global.mainStack)],
  ...[...get(global.tls), ...set(global.mainTls)],
];
const toMain = [
  ...[...get(global.mainStack), ...set(global.stack)],
  ...[...get(global.mainTls), ...set(global.tls)],
];
/**
 * For a thread that goes on: the main thread is the current one still only if its function has
 * returned since.
 */
const isMain = [...get(global.current), op.i32Const, MAIN, op.i32Eq];
const keepReturnedMain = [...isMain, op.if, EMPTY_BLOCK, ...keepMain, op.end];

/** Makes the functions behind the forwarders, and those that enter the program. */
function makeContext(
  functions: readonly SuspendingFunction[],
  program: ProgramContext,
  { current, over, switching, forwarding, starter }: Shared,
): WebAssembly.Instance {
  const { errno, stackPointer = number(0), tlsBase = number(0) } = program;
  const importObject: Record<string, WebAssembly.ImportValue> = {
    ...{ current, over, switching, stack: stackPointer, tls: tlsBase },
    mainStack: number(Number(stackPointer.value)),
    mainTls: number(Number(tlsBase.value)),
    hosted: number(0),
    ...{ forwarding, table: program.table ?? new WebAssembly.Table(emptyTable) },
    functionOf: (thread: number) => starter.functionOf(thread),
    argumentOf: (thread: number) => starter.argumentOf(thread),
    ended: starter.ended,
    pause: starter.pause,
  };
  if (errno !== undefined) importObject.memory = errno.memory;
  for (const [index, own] of functions.entries()) importObject[`call ${index}`] = own.suspending;
  const key = `context ${errno?.address} ${shapeOf(functions)}`;
  const module = generatedModule(key, () => encodeContext(functions, errno?.address));
  return new WebAssembly.Instance(module, { '': importObject });
}

function encodeContext(
  functions: readonly SuspendingFunction[],
  errno: number | undefined,
): Uint8Array<ArrayBuffer> {
  const module = new ModuleBuilder();
  module.importGlobals(...Object.keys(global));
  module.importTables('forwarding', 'table');
  for (const key of Object.keys(fixed))
    module.importFunction(key, { params: [i32], results: [i32] });
  if (errno !== undefined) module.importMemory('memory');
  const saving = functions.map((own, index) => {
    const { params, results, getsThread = false } = own;
    const given = getsThread ? [i32, ...params] : params;
    const callee = module.importFunction(`call ${index}`, { params: given, results });
    return savingFunction(own, callee, errno);
  });
  const behindForwarders = saving.map((own) => module.define(own));
  module.add(section.element, [0x00, ...i32Const(0), op.end, ...vector(behindForwarders)]);
  const clearErrno =
    errno === undefined ? [] : [...i32Const(errno), ...i32Const(0), op.i32Store, 2, 0];
  const unlessRunning = [...get(global.current), op.i32Eqz, op.if, EMPTY_BLOCK, ...toMain, op.end];
  const entrances = {
    enter: [...unlessRunning, ...i32Const(MAIN), ...set(global.current)],
    borrow: [...unlessRunning, ...i32Const(1), ...set(global.hosted)],
    giveBack: [...i32Const(0), ...set(global.hosted)],
  };
  for (const [exportAs, code] of Object.entries(entrances)) module.define({ exportAs, code });
  const code = runCode(clearErrno, module.type({ params: [i32] }));
  module.define({ params: [i32, i32], code, exportAs: 'run', frameName: OWN_FRAME });
  return module.encode();
}

const emptyTable = { element: 'anyfunc', initial: 0 } as const;

/** Calls an import that sets the stack aside, and keeps the thread's context meanwhile. */
function savingFunction(
  { params, results, getsThread, isOptional }: SuspendingFunction,
  callee: readonly number[],
  errno: number | undefined,
): Definition {
  const local = (offset: number): number[] => unsigned(params.length + offset);
  const [thread, stack, tls, error] = [local(0), local(1), local(2), local(3)];
  const code = [
    ...(isOptional
      ? [...get(global.hosted), op.if, EMPTY_BLOCK, op.i32Const, 0, op.return, op.end]
      : []),
    ...[...get(global.stack), op.localSet, ...stack, ...get(global.tls), op.localSet, ...tls],
    ...(errno === undefined ? [] : [...i32Const(errno), op.i32Load, 2, 0, op.localSet, ...error]),
    ...[...get(global.current), op.localSet, ...thread, ...isMain],
    ...[op.if, EMPTY_BLOCK, ...keepMain, op.end],
    ...[op.i32Const, 0, ...set(global.current)],
    ...(getsThread ? [op.localGet, ...thread] : []),
    ...getParams(params),
    ...[op.call, ...callee, ...passGates, ...keepReturnedMain],
    ...[op.localGet, ...thread, ...set(global.current)],
    ...[op.localGet, ...stack, ...set(global.stack), op.localGet, ...tls, ...set(global.tls)],
    ...(errno === undefined ? [] : [...i32Const(errno), op.localGet, ...error, op.i32Store, 2, 0]),
  ];
  return { params, results, locals: [i32, i32, i32, i32], code };
}

/** Runs one thread after the other: making a stack is what costs most in starting a thread. */
function runCode(clearErrno: readonly number[], startType: readonly number[]): number[] {
  const PROGRAM_TABLE = 1;
  const [stack, thread] = [0, 1];
  return [
    ...[op.loop, EMPTY_BLOCK, ...passGates, ...keepReturnedMain, ...toMain, ...clearErrno],
    ...[op.localGet, thread, ...set(global.current)],
    ...[op.localGet, thread, op.call, fixed.argumentOf],
    ...[op.localGet, thread, op.call, fixed.functionOf],
    ...[op.callIndirect, ...startType, PROGRAM_TABLE],
    ...[op.i32Const, 0, ...set(global.current)],
    ...[op.localGet, stack, op.call, fixed.ended],
    ...[op.localTee, thread, op.brIf, 0, op.end],
  ];
}

/**
 * Makes the function of a command end the program in the moment in which it returns: its destructors
 * have run, and threads that are about to go on would miss what they destroyed.
 */
export function endingProgram(run: CallableFunction, over: WebAssembly.Global): CallableFunction {
  const module = new ModuleBuilder();
  module.importGlobals('over');
  const results = [i32];
  const code = [op.call, ...module.importFunction('run', { results }), ...i32Const(1), ...set(0)];
  module.define({ results, code, exportAs: 'run', frameName: OWN_FRAME });
  // casts: the one is a function of the program, the other of the module that was just made.
  const imports = { '': { over, run: run as WebAssembly.ExportValue } };
  const { exports } = new WebAssembly.Instance(module.compile(), imports);
  return exports.run as CallableFunction;
}
