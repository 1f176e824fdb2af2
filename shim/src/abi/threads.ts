/**
 * The threads of one component, by the component model's built-in functions for them. Each is a stack
 * of its own on the component's one instance, and all run in one worker: a thread goes on until it
 * calls an import that sets its stack aside.
 */
import { microtask } from '../host/microtask.ts';
import { Trap } from './errors.ts';
import { DONE, type Guest } from './guest.ts';
import type {} from './jspi.ts';
import { MAIN, ThreadContext, type SuspendingFunction } from './thread-context.ts';
import { ThreadNames, type Question } from './thread-names.ts';
import { suspendingWait, type Lower } from './trampolines.ts';
import { valueType } from './wasm-encoder.ts';

/** How many stacks of ended threads are kept for new ones. */
const SPARE_STACKS = 64;

/** How many threads there can be at once; with 24,000 stacks a tab crashes. */
const MOST_THREADS = 16_000;

/** The built-in functions, by the names that the component model gives them. */
export type ThreadFunction = 'index' | 'new-indirect' | 'suspend' | 'resume-later' | 'yield';

/** What a component's threads need of the program that they are part of. */
export interface ThreadHost {
  /** Ends the program because of what a thread threw; its name is undefined for the main thread. */
  trap(error: unknown, thread?: string): void;
}

/** The threads of one component instance. */
export class Threads {
  /** What the component imports as it is: `index`, `suspend`, `yield`, the calls, and `wait`, for trampolines. */
  readonly functions: ReadonlyMap<string, WebAssembly.ExportValue>;
  /** What it imports by way of trampolines. */
  readonly lowers: ReadonlyMap<string, Lower>;
  readonly #guest: Guest;
  readonly #host: ThreadHost;
  readonly #context: ThreadContext;
  // By the number of a thread, which is used again after its end.
  readonly #functions = [0, 0];
  readonly #arguments = [0, 0];
  /** How each thread that is suspended goes on. */
  readonly #resumptions: (((result: number) => void) | undefined)[] = [undefined, undefined];
  readonly #free: number[] = [];
  /** Which thread each stack serves, and what gives the next one to a stack that has none. */
  readonly #served: number[] = [];
  readonly #endedStacks: number[] = [];
  readonly #spare: ((thread: number) => void)[] = [];
  /** How many threads neither are suspended nor have ended: they run, or wait for the host. */
  #awake = 0;
  /** How many calls of the host are in the component. */
  #entered = 0;
  /** The threads whose next trap starts them again, and what each has trapped with last. */
  readonly #catching = new Set<number>();
  readonly #caught = new Map<number, unknown>();
  /** The turn of the event loop that yielding threads wait for. */
  #turn: Promise<null> | undefined;
  #names = new ThreadNames({});
  #onend: ((thread: number) => void) | undefined;
  #newStack: ((stack: number, thread: number) => Promise<unknown>) | undefined;

  /** @param calls - the calls to other components, which set stacks aside, too */
  constructor(guest: Guest, calls: readonly SuspendingFunction[], host: ThreadHost) {
    this.#guest = guest;
    this.#host = host;
    const { i32, externref } = valueType;
    const suspending = (fn: (given: number) => Promise<unknown>): WebAssembly.ImportValue =>
      // cast: TypeScript's library does not know that it is taken for a function.
      new WebAssembly.Suspending(fn) as unknown as WebAssembly.ImportValue;
    const ofThread = { params: [], results: [i32], getsThread: true };
    this.#context = new ThreadContext(
      [
        { name: 'wait', params: [], results: [externref], suspending: suspendingWait(guest) },
        { name: 'suspend', ...ofThread, suspending: suspending((thread) => this.#suspend(thread)) },
        {
          ...{ name: 'yield', ...ofThread, isOptional: true },
          suspending: suspending((thread) => this.#yield(thread)),
        },
        ...calls,
      ],
      {
        functionOf: (thread) => this.#functions[thread] ?? 0,
        argumentOf: (thread) => this.#arguments[thread] ?? 0,
        ended: suspending((stack) => this.#ended(stack)),
        pause: suspending(() => NOW),
      },
      { over: guest.suspensions.over, switching: guest.chain.switching },
    );
    guest.chain.currentThread = () => this.current;
    // These waits are not `guest.suspensions.suspend`, which would slow down every switch.
    guest.suspensions.onEnd(() => {
      for (const resume of [...this.#spare.splice(0), ...this.#resumptions.splice(0)]) resume?.(0);
    });
    this.functions = this.#context.functions;
    this.lowers = new Map<ThreadFunction, Lower>([
      [
        'new-indirect',
        {
          ...{ params: ['i32', 'i32'], result: 'i32', end: undefined },
          begin: (fn: number, argument: number) => this.#create(fn, argument),
        },
      ],
      [
        'resume-later',
        {
          ...{ params: ['i32'], result: 'none', end: undefined },
          begin: (thread: number) => this.#resumeLater(thread),
        },
      ],
    ]);
  }

  /** The number of the thread that runs; 0 while none does. */
  get current(): number {
    return this.#context.current;
  }

  /** Whether the program has a second thread or process. A kernel has a poller, and perhaps init. */
  get isConcurrent(): boolean {
    return this.#functions.length - 1 - this.#free.length > (this.#names.tellsTitles ? 3 : 2);
  }

  /** What the running thread trapped with before it was started again. */
  get caught(): unknown {
    return this.#caught.get(this.current);
  }

  /** Reports the end of each thread, before its number is used again. */
  watchEnds(watcher: (thread: number) => void): void {
    this.#onend = watcher;
  }

  /** Makes the running thread's next trap start it again, on a new stack. */
  catchNextTrap(): void {
    this.#catching.add(this.current);
  }

  /**
   * Takes what the program's module exports for its threads, before any of the program has run.
   *
   * @param table - has the functions in which threads start
   */
  bind(exports: WebAssembly.Exports, table: WebAssembly.Table): void {
    const { __stack_pointer: stackPointer, __tls_base: tlsBase, memory } = exports;
    const errno = exports['backtab:errno'];
    const address: unknown = errno instanceof WebAssembly.Global ? errno.value : callIfAny(errno);
    this.#context.bind({
      table,
      stackPointer: stackPointer instanceof WebAssembly.Global ? stackPointer : undefined,
      tlsBase: tlsBase instanceof WebAssembly.Global ? tlsBase : undefined,
      errno:
        typeof address === 'number' && memory instanceof WebAssembly.Memory
          ? { memory, address }
          : undefined,
    });
    this.#newStack = undefined;
    this.#names = new ThreadNames(exports);
    this.#guest.scheduler?.watch(this);
    this.#guest.debugger?.watch?.(this);
  }

  /**
   * Makes a function that may wait one that runs as the main thread; or, where a thread's own call has
   * led back to it, on the stack of that thread, which waits for it.
   */
  entrance<Args extends unknown[], Result>(
    fn: (...args: Args) => Promise<Result>,
  ): (...args: Args) => Promise<Result> {
    return async (...args) => {
      // The main thread is the current one, too, after it has returned.
      if (this.current > MAIN || (this.current === MAIN && this.#entered > 0)) {
        return await this.#context.nest(() => fn(...args));
      }
      if (this.#entered > 0) {
        throw new Trap('a component with threads was called while it waits for another component');
      }
      this.#context.enter();
      this.#awake++;
      this.#entered++;
      try {
        return await fn(...args);
      } finally {
        this.#awake--;
        this.#entered--;
      }
    };
  }

  /** Makes a function that does not wait one that the host can call at any time. */
  borrowing<Args extends unknown[], Result>(
    fn: (...args: Args) => Result,
  ): (...args: Args) => Result {
    return (...args) => this.#context.borrow(() => fn(...args));
  }

  /** What a thread is called; undefined for the main thread. */
  nameOf(thread: number): string | undefined {
    if (thread === MAIN) return undefined;
    if (this.#names.tellsTitles) return this.#ask('title', thread) || 'the kernel';
    const name = this.#ask('name', thread);
    return name === '' ? `thread ${thread}` : `thread ${thread} (${name})`;
  }

  #ask(what: Question, thread: number): string {
    try {
      return this.#context.borrow(() => this.#names.ask(what, thread));
    } catch {
      // It may have trapped because its memory is broken.
      return '';
    }
  }

  /** Makes a thread, which is suspended at first. */
  #create(fn: number, argument: number): number {
    const thread = this.#free.pop() ?? this.#functions.length;
    if (thread > MOST_THREADS) {
      return this.#guest.trap(
        new Trap(`the program has more than ${MOST_THREADS} threads; use a thread pool`),
      );
    }
    this.#functions[thread] = fn;
    this.#arguments[thread] = argument;
    this.#resumptions[thread] = () => this.#start(thread);
    this.#guest.hasThreads = true;
    this.#guest.scheduler?.created(thread);
    return thread;
  }

  #resumeLater(thread: number): number {
    const resume = this.#resumptions[thread];
    if (resume === undefined) {
      return this.#guest.trap(new Trap(`thread ${thread} is resumed but not suspended`));
    }
    this.#resumptions[thread] = undefined;
    this.#awake++;
    // Threads that resume each other would never let the event loop have a turn.
    if (this.#guest.turnDue()) void this.#guest.turn().then(() => resume(0));
    else resume(0);
    return DONE;
  }

  #suspend(thread: number): Promise<number> {
    this.#guest.debugger?.waits(thread);
    const resumed = new Promise<number>((resolve) => {
      this.#resumptions[thread] = resolve;
    });
    this.#sleepOne();
    return resumed;
  }

  #yield(thread: number): Promise<unknown> {
    this.#guest.debugger?.waits(thread);
    const stall = this.#guest.scheduler?.stallAtYield(thread);
    if (stall) return this.#guest.suspensions.suspend((resume) => stall(() => resume(0)));
    // A thread that spins must not keep out one that has only yielded to the event loop.
    if (this.#turn === undefined && this.#guest.timeSlice.isOverWhenIdle()) {
      this.#turn = this.#guest.turn().then(() => {
        this.#turn = undefined;
        return null;
      });
    }
    return this.#turn ?? NOW;
  }

  #start(thread: number): void {
    if (this.#guest.suspensions.isEnded) return;
    const spare = this.#spare.pop();
    if (spare !== undefined) {
      spare(thread);
      return;
    }
    const stack = this.#endedStacks.pop() ?? this.#served.length;
    this.#served[stack] = thread;
    // cast: exported functions take any arguments.
    this.#newStack ??= WebAssembly.promising(this.#context.run);
    const run = this.#newStack;
    microtask(() => {
      run(stack, thread).catch((thrown: unknown) => {
        this.#context.abandon();
        // `main` sets this as it returns, before the host hears of it.
        const { over, host } = this.#guest.suspensions;
        const trapped = this.#served[stack] ?? thread;
        if (over.value !== 0) return host.onstackend?.(thrown, this.nameOf(trapped));
        const error = this.#guest.chain.originOf(thrown, trapped);
        if (this.#catching.delete(trapped)) {
          this.#caught.set(trapped, error);
          host.observer?.unwound(error, trapped, this.nameOf(trapped) ?? '');
          this.#endedStacks.push(stack);
          this.#start(trapped);
        } else {
          this.#host.trap(error, this.nameOf(trapped));
        }
      });
    });
  }

  /** Takes one thread less that can wake others; without any, the program would wait for ever. */
  #sleepOne(): void {
    this.#awake--;
    if (this.#awake > 0 || this.#entered === 0) return;
    const waiting = this.#resumptions.flatMap((resumption, thread) => {
      if (resumption === undefined) return [];
      const name = this.nameOf(thread);
      const clause = this.#ask('wait', thread);
      // A program says nothing of the threads that its C library has for itself.
      const isOwn = name !== undefined || this.#names.tellsTitles;
      if (isOwn && clause === '' && this.#names.tellsWaits) return [];
      return [`    ${name ?? 'the main thread'} ${clause || 'is suspended'}`];
    });
    const reason = [
      'deadlock: every thread waits, and nothing is left to wake one',
      ...waiting,
    ].join('\n');
    this.#host.trap(new Trap(reason));
  }

  #ended(stack: number): Promise<number> {
    const thread = this.#served[stack];
    if (thread !== undefined) {
      this.#free.push(thread);
      this.#guest.debugger?.waits(thread);
      // The error refers to the instances on its stack.
      this.#caught.delete(thread);
      this.#catching.delete(thread);
      this.#onend?.(thread);
    }
    this.#sleepOne();
    if (this.#spare.length >= SPARE_STACKS || this.#guest.suspensions.isEnded) {
      this.#endedStacks.push(stack);
      return NOW;
    }
    return new Promise((resolve) => {
      this.#spare.push((next) => {
        this.#served[stack] = next;
        resolve(next);
      });
    });
  }
}

const NOW = Promise.resolve(0);

function callIfAny(value: WebAssembly.ExportValue | undefined): unknown {
  return typeof value === 'function' ? (value as () => unknown)() : undefined;
}
