import { changedBackpressure, leavingTrap } from '../builtin-rules.ts';
import { Guest } from '../guest.ts';
import { HandleTable } from '../handles.ts';
import { SharedHandleTable } from '../shared-handles.ts';
import type { Suspensions } from '../suspensions.ts';
import type { Scheduler, Thread } from './scheduler.ts';

/** The numbers of the kinds of handles that are not resources. */
export interface AsyncKinds {
  readonly waitable: number;
  readonly waitableSet: number;
  readonly errorContext: number;
}

/** The run-time state of one component instance: its handles, its threads, and who may enter it. */
export class Instance {
  readonly scheduler: Scheduler;
  readonly handles: SharedHandleTable;
  /** For the lowers of WASI 0.2. */
  readonly guest: Guest;
  readonly kinds: AsyncKinds;
  /** False during `realloc` and `post-return`, which must not call out of the instance. */
  mayLeave = true;
  /** How many calls wait to enter. New calls queue behind them. */
  waitingToEnter = 0;
  readonly #threads = new HandleTable(['thread']);
  #backpressure = 0;
  readonly #backpressureWaiters = new Set<Thread>();
  /** Code that is lifted synchronously or with a callback has one stack in memory, so it takes turns. */
  #lockHolder: Thread | undefined;
  readonly #lockWaiters = new Set<Thread>();

  /** @param kindNames - the name of each kind of handle, by its number */
  constructor(
    scheduler: Scheduler,
    suspensions: Suspensions,
    kindNames: readonly string[],
    kinds: AsyncKinds,
  ) {
    this.scheduler = scheduler;
    this.handles = new SharedHandleTable(kindNames);
    this.guest = new Guest(this.handles, suspensions);
    this.kinds = kinds;
  }

  get threadCount(): number {
    return this.#threads.size;
  }

  get hasBackpressure(): boolean {
    return this.#backpressure > 0;
  }

  get lockHolder(): Thread | undefined {
    return this.#lockHolder;
  }

  addThread(thread: Thread): void {
    thread.index = this.#threads.add(thread, 0, 0);
  }

  removeThread(thread: Thread): void {
    this.#threads.take(thread.index, 0);
  }

  /** @throws Trap when there is no such thread. */
  thread(index: number): Thread {
    // cast: the table holds nothing else.
    return this.#threads.get(index, 0) as Thread;
  }

  /** Calls a guest function that must not call out of the instance. */
  confine<T>(action: () => T): T {
    this.mayLeave = false;
    const result = action();
    this.mayLeave = true;
    return result;
  }

  checkMayLeave(): void {
    if (!this.mayLeave) throw leavingTrap();
  }

  changeBackpressure(by: 1 | -1): void {
    this.#backpressure = changedBackpressure(this.#backpressure, by);
    if (this.#backpressure > 0) return;
    for (const thread of this.#backpressureWaiters) this.scheduler.wake(thread);
    this.#backpressureWaiters.clear();
  }

  /** Whether there is no backpressure. If there is, the thread is woken when it ends. */
  admits(thread: Thread): boolean {
    if (this.#backpressure > 0) this.#backpressureWaiters.add(thread);
    return this.#backpressure === 0;
  }

  /** Whether no other thread holds the lock. If one does, this thread is woken in its turn. */
  canLock(thread: Thread): boolean {
    if (this.#lockHolder === undefined || this.#lockHolder === thread) return true;
    this.#lockWaiters.add(thread);
    return false;
  }

  lock(thread: Thread): void {
    this.#lockHolder = thread;
  }

  unlock(): void {
    this.#lockHolder = undefined;
    this.offerLock();
  }

  /** Wakes the thread that has waited longest for the lock, if that is free. */
  offerLock(): void {
    if (this.#lockHolder !== undefined || this.#lockWaiters.size === 0) return;
    const [first] = this.#lockWaiters;
    if (first === undefined) return;
    this.#lockWaiters.delete(first);
    this.scheduler.wake(first);
  }
}
