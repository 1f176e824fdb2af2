/** The caller's side of a call: `canon lower`. */
import {
  flatten,
  liftPassed,
  lower,
  MAX_FLAT_PARAMS,
  storeAt,
  type CoreValue,
  type Side,
  type Value,
} from '../canonical.ts';
import { coreType } from '../component-call.ts';
import type { FunctionType, ValueType } from '../component-types.ts';
import { Trap } from '../errors.ts';
import type { CoreImport, CoreResult } from './core-imports.ts';
import type { Instance } from './instance.ts';
import type { Thread } from './scheduler.ts';
import type { Callee, Caller } from './task.ts';
import { eventCode, Waitable, type WaitEvent } from './waitable.ts';

const MAX_FLAT_ASYNC_PARAMS = 4;

/** The states of a subtask, as guests see them. From `returned` on it is resolved. */
const state = {
  starting: 0,
  started: 1,
  returned: 2,
  cancelledBeforeStarted: 3,
  cancelledBeforeReturned: 4,
} as const;

/** A function that a component instance imports, with its canonical options bound. */
interface Import {
  readonly instance: Instance;
  readonly side: Side;
  readonly params: ValueType;
  readonly result: ValueType | undefined;
  readonly isAsync: boolean;
}

/** Makes the core function by which a component instance calls another one, or the host. */
export function lowerFunction(
  instance: Instance,
  side: Side,
  type: FunctionType,
  isAsync: boolean,
  callee: Callee,
): CoreImport {
  const params: ValueType = { kind: 'record', fields: type.params };
  const imported: Import = { instance, side, params, result: type.result, isAsync };
  const call = (...args: CoreValue[]): CoreResult => {
    const subtask = new Subtask(imported, args);
    const running = callee(subtask);
    return running === undefined ? subtask.result() : running.then(() => subtask.result());
  };
  if (!isAsync) return { ...coreType(type), call };
  const flat = flatten(params);
  return {
    params: [
      ...(flat.length > MAX_FLAT_ASYNC_PARAMS ? (['i32'] as const) : flat),
      ...(type.result === undefined ? [] : (['i32'] as const)),
    ],
    results: ['i32'],
    call,
  };
}

/** A call in flight. It gets a handle if it is asynchronous and does not return at once. */
export class Subtask extends Waitable implements Caller {
  requestCancellation?: () => Promise<void> | undefined;
  readonly #import: Import;
  readonly #args: readonly CoreValue[];
  #state: number = state.starting;
  #isCancelling = false;
  /** The handles that the callee borrows; `undefined` once the caller knows that the call is over. */
  #lent: readonly number[] | undefined = [];
  #flatResult: CoreValue | undefined;
  /** The thread that is blocked in a synchronous call. */
  #blocked: Thread | undefined;

  constructor(imported: Import, args: readonly CoreValue[]) {
    super(imported.instance);
    this.#import = imported;
    this.#args = args;
  }

  start(): Value {
    const { side, params, isAsync } = this.#import;
    side.memory.renew();
    const maxFlat = isAsync ? MAX_FLAT_ASYNC_PARAMS : MAX_FLAT_PARAMS;
    const values = liftPassed(side, params, this.#args, maxFlat);
    this.#lent = this.instance.handles.takeLent();
    this.#advance(state.started);
    return values;
  }

  resolve(value: Value | undefined): void {
    const { side, result, isAsync } = this.#import;
    if (result !== undefined && value !== undefined) {
      side.memory.renew();
      if (isAsync || flatten(result).length > 1) {
        storeAt(side, result, value, this.#args.at(-1));
      } else {
        const flat: CoreValue[] = [];
        lower(side, result, value, flat);
        [this.#flatResult] = flat;
      }
    }
    this.#advance(state.returned);
  }

  cancelled(): void {
    const hasStarted = this.#state !== state.starting;
    this.#advance(hasStarted ? state.cancelledBeforeReturned : state.cancelledBeforeStarted);
  }

  /** What the core function returns, once the callee has returned or blocked. */
  result(): CoreResult {
    const { isAsync } = this.#import;
    if (!this.#isResolved) return isAsync ? this.#state | (this.register() << 4) : this.#block();
    this.#endLending();
    return isAsync ? state.returned : this.#flatResult;
  }

  /** `subtask.cancel`. */
  cancel(isAsync: boolean): CoreResult {
    if (this.#lent === undefined) throw new Trap('a subtask was cancelled after it had ended');
    if (this.#isCancelling) throw new Trap('a subtask was cancelled twice');
    this.checkWaitable(isAsync);
    if (this.#isResolved) return this.outcome(isAsync);
    this.#isCancelling = true;
    const outcome = (): CoreResult => {
      // That the callee has started is no answer to a cancellation.
      if (!this.#isResolved && this.hasEvent) this.takeEvent();
      return this.outcome(isAsync);
    };
    return this.requestCancellation?.()?.then(outcome) ?? outcome();
  }

  /** `subtask.drop`. */
  drop(): void {
    if (this.#lent !== undefined) throw new Trap('a subtask was dropped before it had ended');
    this.unregister();
  }

  protected override deliver(): WaitEvent {
    if (this.#isResolved) this.#endLending();
    return [eventCode.subtask, this.handle, this.#state];
  }

  get #isResolved(): boolean {
    return this.#state >= state.returned;
  }

  #advance(next: number): void {
    this.#state = next;
    if (this.handle !== 0) this.notify();
    else if (this.#blocked !== undefined) this.instance.scheduler.wake(this.#blocked);
  }

  async #block(): Promise<CoreValue | undefined> {
    const { scheduler } = this.instance;
    this.#blocked = scheduler.current;
    await scheduler.waitUntil(() => this.#isResolved, false);
    this.#endLending();
    return this.#flatResult;
  }

  #endLending(): void {
    this.instance.handles.endLending(this.#lent ?? []);
    this.#lent = undefined;
  }
}
