import type { Debugger } from '../host/debugger.ts';
import type { Scheduler, Stall } from '../host/scheduler.ts';
import { type TimeSlice, timeSliceOf } from '../host/time-slice.ts';
import { Trap, WitError } from './errors.ts';
import type { HandleTable } from './handles.ts';
import { StackChain } from './stack-chain.ts';
import type { ENDED, Suspensions } from './suspensions.ts';

/** Status of a lower whose work is done. */
export const DONE = 0;
/** Status of a lower that asks its trampoline to wait. */
export const WAIT = -1;
/** Status of a lower that asks its trampoline to trap. */
export const TRAP = -2;

/**
 * A call that waits for the host. Its trampoline takes it from the lower's first half to the second,
 * on the stack that made the call: any number of stacks of one program may be waiting.
 *
 * @typeParam Value - what the host returns
 * @typeParam Sink - where the host puts the bytes of the result, if it has any
 */
export class WaitingCall<Value, Sink = undefined> {
  readonly sink: Sink;
  /** Gets this call when the host has returned or thrown. */
  onsettled: ((call: WaitingCall<unknown, unknown>) => void) | undefined;
  #value: Value | undefined;
  #error: unknown;
  #failed = false;

  constructor(returned: Promise<Value>, sink: Sink) {
    this.sink = sink;
    returned.then(
      (value) => {
        this.#value = value;
        this.onsettled?.(this);
      },
      (error: unknown) => {
        this.#error = error;
        this.#failed = true;
        this.onsettled?.(this);
      },
    );
  }

  /** What the host returned, or throws what it threw. */
  result(): Value {
    if (this.#failed) throw this.#error;
    // cast: it has settled when a lower sees it, and `undefined` may be a value.
    return this.#value as Value;
  }
}

/**
 * What the lowers of one running program share, whichever of its core modules they serve: handles,
 * the reason of a trap, and fairness towards the event loop.
 */
export class Guest {
  /** The program's handles. */
  readonly handles: HandleTable;

  /** Shared by all components of the program. */
  readonly suspensions: Suspensions;

  readonly timeSlice: TimeSlice;

  /** Only a simulated node has one. */
  readonly scheduler: Scheduler | undefined;
  readonly debugger: Debugger | undefined;

  /** The stacks of deep recursions. */
  readonly chain: StackChain;

  /** Why the program traps: what the host or a lower threw. */
  trapCause: unknown;

  /** Whether the program has ever created a thread. */
  hasThreads = false;

  /** Set to 1 by lowers whose results leave no room for a status; see trampolines. */
  readonly trapFlag = new WebAssembly.Global({ value: 'i32', mutable: true }, 0);

  /**
   * The call that is about to wait. It is here only on its way from a lower to {@link Guest.wait},
   * which the trampoline calls at once: no other stack runs between the two.
   */
  #next: WaitingCall<unknown, unknown> | undefined;

  /** What the next {@link Guest.turn} waits for, in place of the event loop. */
  #stall: Stall | undefined;

  /** @param handles - an empty table */
  constructor(handles: HandleTable, suspensions: Suspensions) {
    this.timeSlice = timeSliceOf(suspensions.host);
    this.scheduler = suspensions.host.scheduler;
    this.debugger = suspensions.host.debugger;
    this.suspensions = suspensions;
    this.chain = new StackChain(suspensions);
    this.handles = handles;
  }

  /**
   * Whether the guest has kept the event loop waiting for too long; then a lower returns `WAIT`
   * before it does anything.
   */
  turnDue(): boolean {
    const isStalled = this.scheduler && (this.#stall = this.scheduler.stallAtCall());
    if (!isStalled && !this.timeSlice.isOverAtCall()) return false;
    if (!this.suspensions.canSuspend) {
      this.#stall = undefined;
      return false;
    }
    // A call is left behind where the engine did not let the stack wait.
    this.#willWait(undefined);
    return true;
  }

  /**
   * The same for a reading of a clock, which yields only to the other nodes of a simulation. A program
   * with threads does not expect a switch there, and its kernel yields by itself.
   */
  turnDueAtReading(): boolean {
    if (this.hasThreads || this.suspensions.host.isHoldingUp?.() !== true) return false;
    if (!this.suspensions.canSuspend || this.suspensions.isReporting?.()) return false;
    this.#willWait(undefined);
    return true;
  }

  /** Makes the call that a lower is in wait for what the host returned. */
  waitFor<Value>(returned: Promise<Value>, sink?: unknown): typeof WAIT {
    this.#willWait(new WaitingCall(returned, sink));
    return WAIT;
  }

  #willWait(call: WaitingCall<unknown, unknown> | undefined): void {
    this.debugger?.waits(this.chain.currentThread());
    this.#next = call;
  }

  /**
   * What a trampoline calls, with its stack suspended, when a lower returned `WAIT`.
   *
   * @returns the call for the lower's second half; `null` after a turn of the event loop, when the
   *   call has yet to begin.
   */
  wait(): Promise<WaitingCall<unknown, unknown> | null | typeof ENDED> {
    const call = this.#next;
    this.#next = undefined;
    if (call === undefined) return this.turn();
    return this.suspensions.suspend((resume) => (call.onsettled = resume));
  }

  /** Records why the program traps and returns the status that makes the trampoline trap. */
  trap(cause: unknown): typeof TRAP {
    this.trapCause ??= cause;
    return TRAP;
  }

  /** Like {@link Guest.trap} for lowers that return a bigint. */
  trapByFlag(cause: unknown): void {
    this.trapCause ??= cause;
    this.trapFlag.value = 1;
  }

  /** Suspends the calling stack for a turn of the event loop. */
  turn(): Promise<null | typeof ENDED> {
    const stall = this.#stall;
    this.#stall = undefined;
    return this.suspensions.suspend((resume) => {
      if (stall) stall(() => resume(null));
      else void this.timeSlice.yield().then(() => resume(null));
    });
  }
}

/** A sentence for what a lower recorded as the cause of a trap. */
export function describeTrapCause(cause: unknown): string {
  if (cause instanceof Trap) return cause.reason;
  if (cause instanceof WitError) {
    return `the host failed with ${JSON.stringify(cause.payload)} in a call that cannot return an error`;
  }
  return cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
}
