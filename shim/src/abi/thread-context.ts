/**
 * The wasm around the threads of one component. A thread's context is what its stack needs beside
 * JavaScript Promise Integration: globals of the program. They are saved in locals around every call
 * that sets the stack aside, and restored by wasm when it goes on, because other threads may run
 * between the moment in which a promise is resolved and that one.
 *
 * The globals exist only after the program has been given its imports. So the functions that it
 * imports are made twice: as forwarders that call through a table, then as what fills the table.
 */
import { trapIfSet } from './suspensions.ts';
import {
  encodeModule,
  encodeSection,
  functionBody,
  functionNames,
  functionType,
  name,
  section,
  signed,
  unsigned,
  valueType,
  vector,
} from './wasm-encoder.ts';
import { OWN_FRAME } from './wasm-stack.ts';

const op = {
  loop: 0x03,
  if: 0x04,
  end: 0x0b,
  br: 0x0c,
  brIf: 0x0d,
  return: 0x0f,
  call: 0x10,
  callIndirect: 0x11,
  drop: 0x1a,
  localGet: 0x20,
  localSet: 0x21,
  localTee: 0x22,
  globalGet: 0x23,
  globalSet: 0x24,
  i32Load: 0x28,
  i32Store: 0x36,
  i32Const: 0x41,
  i32Eqz: 0x45,
  i32Eq: 0x46,
} as const;
const EMPTY_BLOCK = 0x40;
const { i32 } = valueType;

/** The number of the thread in which a component is entered. Number 0 is none. */
export const MAIN = 1;

/** The name of the function that returns the number of the calling thread. */
const THREAD_INDEX = 'index';

/** An import that sets the calling stack aside. */
export interface SuspendingFunction {
  /** What stacks show. */
  readonly name: string;
  /** Core value types. */
  readonly params: readonly number[];
  readonly results: readonly number[];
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

/** Functions of the same types that call through a table; and the one that needs no program for it. */
function makeForwarders(
  functions: readonly SuspendingFunction[],
  table: WebAssembly.Table,
  current: WebAssembly.Global,
): Map<string, WebAssembly.ExportValue> {
  const all = [
    ...functions.map(({ name: key, params, results }, index) => ({
      ...{ key, type: functionType(params, results) },
      code: [
        ...params.flatMap((_, param) => [op.localGet, ...unsigned(param)]),
        ...[op.i32Const, ...signed(index), op.callIndirect, ...unsigned(index), 0],
      ],
    })),
    { key: THREAD_INDEX, type: functionType([], [i32]), code: get(global.current) },
  ];
  const binary = encodeModule([
    encodeSection(section.type, vector(all.map(({ type }) => type))),
    encodeSection(
      section.import,
      vector([imported('current', globalType), imported('table', tableType)]),
    ),
    encodeSection(section.function, vector(all.map((_, index) => unsigned(index)))),
    encodeSection(
      section.export,
      vector(all.map(({ key }, index) => [...name(key), 0x00, ...unsigned(index)])),
    ),
    encodeSection(section.code, vector(all.map(({ code }) => functionBody([], code)))),
  ]);
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(binary), {
    '': { current, table },
  });
  return new Map(Object.entries(exports));
}

const tableType = [0x01, valueType.funcref, 0x00, 0x00];
const memoryType = [0x02, 0x00, 0x00];
const globalType = [0x03, i32, 0x01];

function imported(key: string, type: readonly number[]): number[] {
  return [...name(''), ...name(key), ...type];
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
  const types: number[][] = [];
  const type = (params: readonly number[], results: readonly number[]): number =>
    types.push(functionType(params, results)) - 1;
  const [nothing, mapping] = [type([], []), type([i32], [i32])];
  const [start, running] = [type([i32], []), type([i32, i32], [])];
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
  const imports = [
    ...Object.keys(global).map((key) => imported(key, globalType)),
    ...[imported('forwarding', tableType), imported('table', tableType)],
    ...Object.keys(fixed).map((key) => imported(key, [0x00, mapping])),
  ];
  if (errno !== undefined) {
    importObject.memory = errno.memory;
    imports.push(imported('memory', memoryType));
  }
  const firstCall = Object.keys(fixed).length;
  const wrapped = functions.map((own, index) => {
    const { params, results, getsThread = false, suspending } = own;
    importObject[`call ${index}`] = suspending;
    const given = getsThread ? [i32, ...params] : params;
    imports.push(imported(`call ${index}`, [0x00, ...unsigned(type(given, results))]));
    return {
      type: type(params, results),
      body: savingBody(own, firstCall + index, errno?.address),
    };
  });
  const clearErrno =
    errno === undefined
      ? []
      : [...[op.i32Const, ...signed(errno.address), op.i32Const, 0], op.i32Store, 2, 0];
  const entrances = {
    enter: {
      type: nothing,
      body: functionBody(
        [],
        [
          ...[...get(global.current), op.i32Eqz, op.if, EMPTY_BLOCK, ...toMain, op.end],
          ...[op.i32Const, MAIN, ...set(global.current)],
        ],
      ),
    },
    borrow: {
      type: nothing,
      body: functionBody(
        [],
        [
          ...[...get(global.current), op.i32Eqz, op.if, EMPTY_BLOCK, ...toMain, op.end],
          ...[op.i32Const, 1, ...set(global.hosted)],
        ],
      ),
    },
    giveBack: { type: nothing, body: functionBody([], [op.i32Const, 0, ...set(global.hosted)]) },
    run: { type: running, body: runBody(clearErrno, start) },
  };
  const all = [...wrapped, ...Object.values(entrances)];
  const firstOwn = firstCall + functions.length;
  const exports = Object.keys(entrances).map((key, index) => [
    ...[...name(key), 0x00],
    ...unsigned(firstOwn + wrapped.length + index),
  ]);
  const elements = [
    ...[0x00, op.i32Const, 0, op.end],
    ...vector(wrapped.map((_, index) => unsigned(firstOwn + index))),
  ];
  const binary = encodeModule([
    encodeSection(section.type, vector(types)),
    encodeSection(section.import, vector(imports)),
    encodeSection(section.function, vector(all.map((own) => unsigned(own.type)))),
    encodeSection(section.export, vector(exports)),
    encodeSection(section.element, [1, ...elements]),
    encodeSection(section.code, vector(all.map(({ body }) => body))),
    functionNames(firstOwn + all.length - 1, [OWN_FRAME]),
  ]);
  return new WebAssembly.Instance(new WebAssembly.Module(binary), { '': importObject });
}

const emptyTable = { element: 'anyfunc', initial: 0 } as const;

/** Calls an import that sets the stack aside, and keeps the thread's context meanwhile. */
function savingBody(
  { params, getsThread, isOptional }: SuspendingFunction,
  callee: number,
  errno: number | undefined,
): number[] {
  const local = (offset: number): number[] => unsigned(params.length + offset);
  const [thread, stack, tls, error] = [local(0), local(1), local(2), local(3)];
  return functionBody(
    [{ count: 4, type: i32 }],
    [
      ...(isOptional
        ? [...get(global.hosted), op.if, EMPTY_BLOCK, op.i32Const, 0, op.return, op.end]
        : []),
      ...[...get(global.stack), op.localSet, ...stack, ...get(global.tls), op.localSet, ...tls],
      ...(errno === undefined
        ? []
        : [op.i32Const, ...signed(errno), op.i32Load, 2, 0, op.localSet, ...error]),
      ...[...get(global.current), op.localSet, ...thread, ...isMain],
      ...[op.if, EMPTY_BLOCK, ...keepMain, op.end],
      ...[op.i32Const, 0, ...set(global.current)],
      ...(getsThread ? [op.localGet, ...thread] : []),
      ...params.flatMap((_, index) => [op.localGet, ...unsigned(index)]),
      ...[op.call, ...unsigned(callee), ...passGates, ...keepReturnedMain],
      ...[op.localGet, ...thread, ...set(global.current)],
      ...[op.localGet, ...stack, ...set(global.stack), op.localGet, ...tls, ...set(global.tls)],
      ...(errno === undefined
        ? []
        : [op.i32Const, ...signed(errno), op.localGet, ...error, op.i32Store, 2, 0]),
    ],
  );
}

/** Runs one thread after the other: making a stack is what costs most in starting a thread. */
function runBody(clearErrno: readonly number[], startType: number): number[] {
  const PROGRAM_TABLE = 1;
  const [stack, thread] = [0, 1];
  return functionBody(
    [],
    [
      ...[op.loop, EMPTY_BLOCK, ...passGates, ...keepReturnedMain, ...toMain, ...clearErrno],
      ...[op.localGet, thread, ...set(global.current)],
      ...[op.localGet, thread, op.call, fixed.argumentOf],
      ...[op.localGet, thread, op.call, fixed.functionOf],
      ...[op.callIndirect, ...unsigned(startType), PROGRAM_TABLE],
      ...[op.i32Const, 0, ...set(global.current)],
      ...[op.localGet, stack, op.call, fixed.ended],
      ...[op.localTee, thread, op.brIf, 0, op.end],
    ],
  );
}

/**
 * Makes the function of a command end the program in the moment in which it returns: its destructors
 * have run, and threads that are about to go on would miss what they destroyed.
 */
export function endingProgram(run: CallableFunction, over: WebAssembly.Global): CallableFunction {
  const binary = encodeModule([
    encodeSection(section.type, vector([functionType([], [i32])])),
    encodeSection(
      section.import,
      vector([imported('over', globalType), imported('run', [0x00, 0])]),
    ),
    encodeSection(section.function, vector([[0]])),
    encodeSection(section.export, vector([[...name('run'), 0x00, 1]])),
    encodeSection(
      section.code,
      vector([functionBody([], [op.call, 0, op.i32Const, 1, op.globalSet, 0])]),
    ),
    functionNames(1, [OWN_FRAME]),
  ]);
  // casts: the one is a function of the program, the other of the module that was just made.
  const imports = { '': { over, run: run as WebAssembly.ExportValue } };
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(binary), imports);
  return exports.run as CallableFunction;
}
