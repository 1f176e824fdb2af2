/**
 * The cooperative threads of one asynchronous program.
 *
 * Exactly one thread is current at a time. It stays current until it blocks or ends, also while JSPI
 * has its stack suspended for another reason, such as a blocking call of WASI 0.2. Control then
 * returns to what resumed it: another thread, or the loop over the run queue.
 *
 * The code for WASI 0.2 therefore works unchanged, and no other guest code, not even `realloc`,
 * runs during a synchronous call.
 */
import { microtask } from '../../host/microtask.ts';
import type { TimeSlice } from '../../host/time-slice.ts';
import { Trap } from '../errors.ts';
import type { Task } from './task.ts';

/** A thread of a task. It is running, suspended, or waiting for a condition. */
export class Thread {
  readonly task: Task;
  /** Its index in the component instance; 0 until it is registered there. */
  index = 0;
  /** The context slots, while another thread is current. */
  readonly context: [number, number] = [0, 0];
  /** Whether it is blocked in a way that a cancellation ends. */
  isCancellable = false;
  /** What it waits for. Whatever can make this true calls {@link Scheduler.wake}. */
  isReady: (() => boolean) | undefined;
  /** Makes it run; `undefined` while it does. */
  continuation: ((isCancelled: boolean) => void) | undefined;

  constructor(task: Task) {
    this.task = task;
  }

  get isSuspended(): boolean {
    return this.continuation !== undefined && this.isReady === undefined;
  }
}

/** Whether a wait was cancelled; a promise if the thread has blocked. */
export type Waited = boolean | Promise<boolean>;

/** Work of the host that needs to run guest code. It resolves when no thread is current again. */
type Job = () => Promise<void>;

/** What a scheduler reports. */
export interface SchedulerHost {
  /** Ends the program because of what was thrown. */
  fail(error: unknown): void;
  /** A thread or job from the run queue has blocked or ended. */
  stepped(): void;
  /** The run queue is empty. */
  idle(): void;
  /** Throws a trap if there is no room for another stack. */
  checkStacks(): void;
}

const always = (): boolean => true;

/** Switches between the threads of all component instances of a program. */
export class Scheduler {
  /** The current thread's context slots. Guests read and write them without leaving WebAssembly. */
  readonly context = [newSlot(), newSlot()] as const;
  readonly #host: SchedulerHost;
  readonly #timeSlice: TimeSlice;
  #current: Thread | undefined;
  /** Who has resumed the current thread, who has resumed that one, and so on. */
  readonly #resumers: { readonly thread: Thread | undefined; readonly goOn: () => void }[] = [];
  /** Every thread that is ready is here or waits for its instance's lock. Others may be here, too. */
  readonly #queue = new Set<Thread | Job>();
  /** What waits until the current thread's component may be entered again. */
  readonly #deferred = new Set<() => void>();
  #isDraining = false;
  #hasYielded = false;
  #isStopped = false;

  constructor(host: SchedulerHost, timeSlice: TimeSlice) {
    this.#timeSlice = timeSlice;
    this.#host = host;
  }

  get current(): Thread {
    if (this.#current === undefined) throw new Trap('a built-in was called outside of any task');
    return this.#current;
  }

  /** Makes a suspended thread that runs `body` when it is resumed. */
  create(task: Task, body: (thread: Thread) => Promise<void>): Thread {
    const thread = new Thread(task);
    const run = async (): Promise<void> => {
      this.#host.checkStacks();
      await body(thread);
    };
    thread.continuation = () => {
      run().then(
        () => {
          this.runDeferred();
          this.#release();
        },
        (error: unknown) => this.fail(error),
      );
    };
    return thread;
  }

  /** Ends the program because of what was thrown. */
  fail(error: unknown): void {
    this.#host.fail(error);
  }

  /** Runs nothing from now on. */
  stop(): void {
    this.#isStopped = true;
    this.#queue.clear();
    // By then, all that belongs to the program has ended.
    microtask(() => this.runDeferred());
  }

  /**
   * Runs an action that may call a guest's allocator, as soon as no thread can be in the middle of it.
   *
   * @param action - must not throw
   */
  defer(action: () => void): void {
    if (this.#current === undefined || this.#isStopped) action();
    else this.#deferred.add(action);
  }

  /** Runs what was deferred: the current thread blocks, ends, or asks for events. */
  runDeferred(): void {
    for (const action of this.#deferred) {
      this.#deferred.delete(action);
      action();
    }
  }

  /** Queues a job, or a thread whose condition may have become true. */
  wake(runnable: Thread | Job): void {
    if (this.#isStopped) return;
    this.#queue.add(runnable);
    this.check();
  }

  /** Makes sure that the run queue is looked at, and that the host hears if it is empty. */
  check(): void {
    if (this.#isDraining) return;
    this.#isDraining = true;
    Promise.resolve()
      .then(() => this.#drain())
      .catch((error: unknown) => this.fail(error));
  }

  /** Runs a thread that is not running, until it or one that it switches to blocks or ends. */
  resume(thread: Thread, isCancelled = false): Promise<void> {
    return new Promise((goOn) => {
      this.#resumers.push({ thread: this.#current, goOn });
      this.#run(thread, isCancelled);
    });
  }

  /**
   * Runs one ready thread out of turn.
   *
   * @returns false if none is eligible.
   */
  async resumeOne(isEligible: (thread: Thread) => boolean): Promise<boolean> {
    if (this.#isTurnDue()) await this.#timeSlice.yield();
    for (const thread of this.#queue) {
      if (thread instanceof Thread && isEligible(thread) && thread.isReady?.() === true) {
        this.#queue.delete(thread);
        await this.resume(thread);
        return true;
      }
    }
    return false;
  }

  /** Makes a suspended thread ready. */
  resumeLater(thread: Thread): void {
    thread.isReady = always;
    this.wake(thread);
  }

  /** Blocks the current thread until a condition is true, even if it is true already. */
  waitUntil(isReady: () => boolean, isCancellable: boolean): Waited {
    const thread = this.current;
    if (isCancellable && thread.task.takeCancellation()) return true;
    thread.isReady = isReady;
    if (isReady()) this.wake(thread);
    return this.#block(thread, isCancellable, undefined);
  }

  /** Like {@link Scheduler.waitUntil}, for a thread that only lets others run. */
  yieldUntil(isReady: () => boolean, isCancellable: boolean): Waited {
    this.#hasYielded = true;
    return this.waitUntil(isReady, isCancellable);
  }

  /** Leaves the current thread ready, and runs `next` or else whatever is next. */
  yield(isCancellable: boolean, next?: Thread): Waited {
    if (next === undefined) return this.yieldUntil(always, isCancellable);
    const thread = this.current;
    if (isCancellable && thread.task.takeCancellation()) return true;
    this.resumeLater(thread);
    return this.#block(thread, isCancellable, next);
  }

  /** Suspends the current thread, and runs `next` or else whatever is next. */
  suspend(isCancellable: boolean, next?: Thread): Waited {
    const thread = this.current;
    if (isCancellable && thread.task.takeCancellation()) return true;
    return this.#block(thread, isCancellable, next);
  }

  /** Calls a guest function that cannot block, with context slots of its own. */
  withFreshContext<T>(action: () => T): T {
    const [first, second] = this.context;
    const saved = [slotValue(first), slotValue(second)];
    first.value = second.value = 0;
    const result = action();
    [first.value, second.value] = saved;
    return result;
  }

  async #drain(): Promise<void> {
    // The iterator also visits what is added on the way.
    for (const runnable of this.#queue) {
      if (this.#isTurnDue()) await this.#timeSlice.yield();
      if (!this.#queue.delete(runnable)) continue;
      if (!(runnable instanceof Thread)) await runnable();
      else if (runnable.isReady?.() === true) await this.resume(runnable);
      // It may have been woken for the lock, and not have taken it.
      if (runnable instanceof Thread) runnable.task.instance.offerLock();
      this.#host.stepped();
    }
    this.#isDraining = false;
    if (!this.#isStopped) this.#host.idle();
  }

  #isTurnDue(): boolean {
    const isIdle = this.#hasYielded;
    this.#hasYielded = false;
    return isIdle ? this.#timeSlice.isOverWhenIdle() : this.#timeSlice.isOver();
  }

  #block(thread: Thread, isCancellable: boolean, next: Thread | undefined): Promise<boolean> {
    thread.isCancellable = isCancellable;
    const resumed = new Promise<boolean>((resolve) => {
      thread.continuation = resolve;
    });
    this.runDeferred();
    if (next === undefined) this.#release();
    else this.#run(next, false);
    return resumed;
  }

  #run(thread: Thread, isCancelled: boolean): void {
    if (this.#isStopped) return;
    const { continuation } = thread;
    thread.continuation = thread.isReady = undefined;
    thread.isCancellable = false;
    this.#makeCurrent(thread);
    continuation?.(isCancelled);
  }

  /** Returns control to what has resumed the current thread. */
  #release(): void {
    const resumer = this.#resumers.pop();
    if (resumer === undefined || this.#isStopped) return;
    this.#makeCurrent(resumer.thread);
    resumer.goOn();
  }

  #makeCurrent(thread: Thread | undefined): void {
    const [first, second] = this.context;
    const previous = this.#current;
    if (previous !== undefined) {
      previous.context[0] = slotValue(first);
      previous.context[1] = slotValue(second);
    }
    this.#current = thread;
    if (thread !== undefined) [first.value, second.value] = thread.context;
  }
}

function newSlot(): WebAssembly.Global {
  return new WebAssembly.Global({ value: 'i32', mutable: true }, 0);
}

function slotValue(slot: WebAssembly.Global): number {
  return Number(slot.value);
}
