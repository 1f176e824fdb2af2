/** What a guest waits for: subtasks and the ends of streams and futures, alone or in sets. */
import { Trap } from '../errors.ts';
import type { Instance } from './instance.ts';
import type { Thread } from './scheduler.ts';

/** The kinds of events. */
export const eventCode = {
  none: 0,
  subtask: 1,
  streamRead: 2,
  streamWrite: 3,
  futureRead: 4,
  futureWrite: 5,
  taskCancelled: 6,
} as const;

/** What has happened, to which waitable, and with which outcome. */
export type WaitEvent = readonly [code: number, handle: number, payload: number];

export const noEvent: WaitEvent = [eventCode.none, 0, 0];
export const cancelledEvent: WaitEvent = [eventCode.taskCancelled, 0, 0];

/** What a built-in with the `async` option returns where it would block. */
export const BLOCKED = -1;

/** Something with a handle that has at most one event waiting for its component instance. */
export abstract class Waitable {
  readonly instance: Instance;
  /** 0 until it has one. */
  handle = 0;
  #set: WaitableSet | undefined;
  /** The thread that waits for it in a built-in without the `async` option. */
  #waiter: Thread | undefined;
  #hasEvent = false;

  constructor(instance: Instance) {
    this.instance = instance;
  }

  get hasEvent(): boolean {
    return this.#hasEvent;
  }

  get isInSet(): boolean {
    return this.#set !== undefined;
  }

  get hasWaiter(): boolean {
    return this.#waiter !== undefined;
  }

  /** Enters it in its instance's table, and returns the handle. */
  register(): number {
    const { handles, kinds } = this.instance;
    return (this.handle = handles.add(this, kinds.waitable, 0));
  }

  /** Takes it out of its set and its instance's table. */
  unregister(): void {
    this.join(undefined);
    this.instance.handles.take(this.handle, this.instance.kinds.waitable);
  }

  /** Moves it into a set, or out of any. */
  join(set: WaitableSet | undefined): void {
    if (this.hasWaiter) throw mixedWaits();
    this.#set?.remove(this);
    this.#set = set;
    set?.add(this);
  }

  /** @throws Trap when a set could take the event that a synchronous built-in is to wait for. */
  checkWaitable(isAsync: boolean): void {
    if (!isAsync && this.isInSet) throw mixedWaits();
  }

  /** The payload of its event. Without one yet, the thread blocks or gets {@link BLOCKED}. */
  outcome(isAsync: boolean): number | Promise<number> {
    if (this.#hasEvent) return this.takeEvent()[2];
    return isAsync ? BLOCKED : this.#awaitOutcome();
  }

  /** Hands its event to the guest. */
  takeEvent(): WaitEvent {
    this.#hasEvent = false;
    this.#set?.taken(this);
    return this.deliver();
  }

  /** Makes the event, and changes state as the guest learns of it. */
  protected abstract deliver(): WaitEvent;

  /** Notes that it has an event. */
  protected notify(): void {
    this.#hasEvent = true;
    this.#set?.signal(this);
    if (this.#waiter !== undefined) this.instance.scheduler.wake(this.#waiter);
  }

  async #awaitOutcome(): Promise<number> {
    const { scheduler } = this.instance;
    this.#waiter = scheduler.current;
    await scheduler.waitUntil(() => this.#hasEvent, false);
    this.#waiter = undefined;
    return this.takeEvent()[2];
  }
}

/** A set of waitables. Events are delivered in the order of their arrival. */
export class WaitableSet {
  /** The threads that wait for an event. */
  readonly waiters = new Set<Thread>();
  readonly #signalled = new Set<Waitable>();
  #size = 0;

  get hasEvent(): boolean {
    return this.#signalled.size > 0;
  }

  /** The oldest event, or {@link noEvent}. */
  takeEvent(): WaitEvent {
    const [first] = this.#signalled;
    return first?.takeEvent() ?? noEvent;
  }

  /** @throws Trap when it is in use. */
  checkDroppable(): void {
    if (this.#size > 0) throw new Trap('a waitable set was dropped while it has members');
    if (this.waiters.size > 0)
      throw new Trap('a waitable set was dropped while a task waits for it');
  }

  // For its members.

  add(member: Waitable): void {
    this.#size++;
    if (member.hasEvent) this.signal(member);
  }

  remove(member: Waitable): void {
    this.#size--;
    this.#signalled.delete(member);
  }

  signal(member: Waitable): void {
    this.#signalled.add(member);
    for (const thread of this.waiters) member.instance.scheduler.wake(thread);
  }

  taken(member: Waitable): void {
    this.#signalled.delete(member);
  }
}

/** @throws Trap when the handle stands for something else. */
export function waitableAt({ handles, kinds }: Instance, handle: number): Waitable {
  // cast: what handles of this kind stand for.
  return handles.get(handle, kinds.waitable) as Waitable;
}

/** @throws Trap when the handle stands for something else. */
export function waitableSetAt({ handles, kinds }: Instance, handle: number): WaitableSet {
  // cast: what handles of this kind stand for.
  return handles.get(handle, kinds.waitableSet) as WaitableSet;
}

function mixedWaits(): Trap {
  return new Trap('a waitable cannot be in a waitable set and be waited for synchronously');
}
