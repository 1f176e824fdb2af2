/** The callee's side of a call: `canon lift`. */
import { liftPassed, lowerArguments, type CoreValue, type Side, type Value } from '../canonical.ts';
import type { FunctionType, ValueType } from '../component-types.ts';
import { Trap } from '../errors.ts';
import type { Loan } from '../shared-handles.ts';
import type { Instance } from './instance.ts';
import type { Thread } from './scheduler.ts';
import { cancelledEvent, noEvent, waitableSetAt, type WaitEvent } from './waitable.ts';

/** A core function on a stack of its own. */
export type StackFunction = (...args: CoreValue[]) => Promise<unknown>;

/** The caller of a function: another component instance, or the host. */
export interface Caller {
  /** Returns the arguments, as a record. Called when the callee is ready for them. */
  start(): Value;
  /** Takes the result; `undefined` if the function has none. */
  resolve(result: Value | undefined): void;
  /** The callee has given up, as it was asked to. */
  cancelled(): void;
  /** Set by a callee that can be asked to give up. A promise means that guest code runs meanwhile. */
  requestCancellation?: () => Promise<void> | undefined;
}

/** Begins a call. A promise means that the caller has to wait until it has control again. */
export type Callee = (caller: Caller) => Promise<void> | undefined;

/** A function that a component instance exports, with its canonical options bound. */
export interface Export {
  readonly instance: Instance;
  readonly type: FunctionType;
  /** The parameters as a record. */
  readonly params: ValueType;
  readonly side: Side;
  /** What `task.return` has to agree with. */
  readonly memory: WebAssembly.Memory | undefined;
  readonly encoding: string;
  /** Whether it has the `async` option, and so returns by `task.return`. */
  readonly isAsync: boolean;
  readonly core: StackFunction;
  readonly callback: StackFunction | undefined;
  readonly postReturn: ((...results: CoreValue[]) => unknown) | undefined;
}

/** What a callback returns, in its lowest four bits. */
const callbackCode = { exit: 0, yield: 1, wait: 2 } as const;

/** Calls an export. Resolves when it has returned or, if its type is `async`, blocked. */
export async function callExport(callee: Export, caller: Caller): Promise<void> {
  const { instance } = callee;
  const task = new Task(callee, caller);
  caller.requestCancellation = () => task.requestCancellation();
  const holder = task.needsLock ? instance.lockHolder : undefined;
  // It may be about to finish, which spares the caller a wait.
  if (holder?.isReady?.() === true) await instance.scheduler.resume(holder);
  await instance.scheduler.resume(task.implicitThread);
  if (callee.type.isAsync === true) return;
  // The caller does not expect that others run, so only threads of the callee can help it return.
  const canHelp = (thread: Thread): boolean =>
    thread.task.instance === instance &&
    !(thread.task.needsLock && thread === thread.task.implicitThread);
  while (!task.isResolved) {
    if (!(await instance.scheduler.resumeOne(canHelp))) {
      throw new Trap('a function whose type is not async blocked before it returned');
    }
  }
}

/** One call of an export, with the threads that it has started. */
export class Task {
  readonly callee: Export;
  readonly instance: Instance;
  /** The thread in which the export itself runs. */
  readonly implicitThread: Thread;
  /** Whether the implicit thread runs only while it holds its instance's lock. */
  readonly needsLock: boolean;
  readonly #caller: Caller;
  readonly #threads = new Set<Thread>();
  #state: 'initial' | 'started' | 'cancel-pending' | 'cancel-delivered' | 'resolved' = 'initial';
  #loans: readonly Loan[] = [];

  constructor(callee: Export, caller: Caller) {
    this.callee = callee;
    this.instance = callee.instance;
    this.#caller = caller;
    this.needsLock =
      callee.type.isAsync === true && (!callee.isAsync || callee.callback !== undefined);
    this.implicitThread = this.instance.scheduler.create(this, (thread) => this.#run(thread));
  }

  get isResolved(): boolean {
    return this.#state === 'resolved';
  }

  /** Makes another thread, which is suspended. */
  spawn(body: () => Promise<unknown>): Thread {
    const spawned = this.instance.scheduler.create(this, async (thread) => {
      // Otherwise it would start on top of the thread that switches to it, and so on without bound.
      await Promise.resolve();
      await body();
      this.#removeThread(thread);
    });
    this.#addThread(spawned);
    return spawned;
  }

  /** Passes the result to the caller. */
  return(result: Value | undefined): void {
    if (this.isResolved) throw new Trap('a task returned after it had returned or was cancelled');
    this.#checkLoans();
    this.#caller.resolve(result);
    this.#state = 'resolved';
  }

  /** Confirms a cancellation. */
  cancel(): void {
    if (this.#state !== 'cancel-delivered') {
      throw new Trap('task.cancel was called without a cancellation to confirm');
    }
    this.#checkLoans();
    this.#caller.cancelled();
    this.#state = 'resolved';
  }

  /** Whether a cancellation was waiting for a cancellable call. It is delivered then. */
  takeCancellation(): boolean {
    if (this.#state !== 'cancel-pending') return false;
    this.#state = 'cancel-delivered';
    return true;
  }

  /** Tells a thread that is blocked cancellably, or else the first that will be. */
  requestCancellation(): Promise<void> | undefined {
    const { implicitThread, instance } = this;
    const told =
      this.#state === 'initial'
        ? implicitThread
        : [...this.#threads].find(
            (thread) =>
              thread.isCancellable &&
              (thread !== implicitThread || !this.needsLock || instance.canLock(thread)),
          );
    this.#state = told === undefined ? 'cancel-pending' : 'cancel-delivered';
    return told && instance.scheduler.resume(told, true);
  }

  async #run(thread: Thread): Promise<void> {
    const { callee, instance } = this;
    if (callee.type.isAsync === true && (instance.waitingToEnter > 0 || !this.#mayEnter(thread))) {
      instance.waitingToEnter++;
      const isCancelled = await instance.scheduler.waitUntil(() => this.#mayEnter(thread), true);
      instance.waitingToEnter--;
      if (isCancelled) {
        this.cancel();
        return;
      }
    }
    if (this.needsLock) instance.lock(thread);
    this.#addThread(thread);
    this.#state = 'started';
    const values = this.#caller.start();
    callee.side.memory.renew();
    const args = lowerArguments(callee.side, callee.params, values);
    this.#loans = instance.handles.takeLoans();

    // cast: the function has the core type that its component type prescribes.
    const returned = (await callee.core(...args)) as CoreValue | undefined;
    if (!callee.isAsync) {
      this.#returnSynchronously(returned);
    } else if (callee.callback !== undefined) {
      for (let next = Number(returned); (next & 0xf) !== callbackCode.exit;) {
        next = Number(await callee.callback(...(await this.#nextEvent(thread, next))));
      }
    }
    this.#removeThread(thread);
    if (this.needsLock) instance.unlock();
  }

  #mayEnter(thread: Thread): boolean {
    return this.instance.admits(thread) && (!this.needsLock || this.instance.canLock(thread));
  }

  #returnSynchronously(returned: CoreValue | undefined): void {
    const { side, type, postReturn } = this.callee;
    const flat = returned === undefined ? [] : [returned];
    side.memory.renew();
    this.return(type.result && liftPassed(side, type.result, flat, 1));
    if (postReturn !== undefined) this.instance.confine(() => postReturn(...flat));
  }

  /** Waits as a callback has asked, without the lock. */
  async #nextEvent(thread: Thread, request: number): Promise<WaitEvent> {
    const { instance } = this;
    const code = request & 0xf;
    if (code > callbackCode.wait) throw new Trap(`${code} is not a valid callback code`);
    const set = code === callbackCode.wait ? waitableSetAt(instance, request >>> 4) : undefined;
    const isReady = (): boolean =>
      (set === undefined || set.hasEvent || this.#state === 'cancel-pending') &&
      instance.canLock(thread);
    instance.unlock();
    set?.waiters.add(thread);
    const isCancelled = await (set === undefined
      ? instance.scheduler.yieldUntil(isReady, true)
      : instance.scheduler.waitUntil(isReady, true));
    set?.waiters.delete(thread);
    instance.lock(thread);
    if (isCancelled || this.takeCancellation()) return cancelledEvent;
    return set?.takeEvent() ?? noEvent;
  }

  #addThread(thread: Thread): void {
    this.#threads.add(thread);
    this.instance.addThread(thread);
  }

  #removeThread(thread: Thread): void {
    this.#threads.delete(thread);
    if (this.#threads.size === 0 && !this.isResolved) {
      throw new Trap('an async function ended without calling task.return');
    }
    this.instance.removeThread(thread);
  }

  #checkLoans(): void {
    if (this.#loans.some(({ isOver }) => !isOver)) {
      throw new Trap('a borrowed resource was not dropped before the call returned');
    }
  }
}
