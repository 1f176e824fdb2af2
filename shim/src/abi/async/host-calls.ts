/**
 * Calls from a guest to functions of the host, bound by the types that the guest imports.
 *
 * A host function returns a `Pending` for a wait that the guest can cancel, and a promise for one
 * that it cannot.
 */
import type { FunctionType } from '../component-types.ts';
import { WitError } from '../errors.ts';
import { conversionOf } from './host-values.ts';
import { disposeOf, Pending } from './pending.ts';
import type { Scheduler } from './scheduler.ts';
import type { Callee, Caller } from './task.ts';

/**
 * A function of the host, with values as in host-values.ts. If its result type is a `result`, it
 * returns the `ok` value or throws a `WitError`. It may return a promise, and if its type is `async`,
 * a {@link Pending}. The promise of a function that is not `async` stops the whole program meanwhile.
 */
export type HostFunction = (...args: unknown[]) => unknown;

/** The calls of one program to the host. */
export class HostCalls {
  readonly #scheduler: Scheduler;
  /** The `async` calls in flight, each with what cancels it. */
  readonly #inFlight = new Map<Caller, (() => void) | undefined>();
  #isAborted = false;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  get isIdle(): boolean {
    return this.#inFlight.size === 0;
  }

  /** Makes a host function one that guests can call. */
  bind(fn: HostFunction, type: FunctionType): Callee {
    const params = conversionOf({ kind: 'record', fields: type.params });
    const result = conversionOf(type.result);
    const isResult = type.result?.kind === 'variant' && type.result.form === 'result';
    const succeed = (caller: Caller, val: unknown): void => {
      if (this.#isAborted) disposeOf(val);
      else caller.resolve(result.fromHost(isResult ? { tag: 'ok', val } : val));
    };
    const fail = (caller: Caller, error: unknown): void => {
      if (this.#isAborted) return;
      if (!isResult || !(error instanceof WitError)) throw error;
      caller.resolve(result.fromHost({ tag: 'err', val: error.payload as unknown }));
    };

    const settle = (caller: Caller, outcome: () => unknown): Promise<void> | undefined => {
      let returned: unknown;
      try {
        returned = outcome();
      } catch (error) {
        fail(caller, error);
        return undefined;
      }
      if (returned instanceof Pending) {
        const cancel = returned.start((next) => {
          // What is ready now may not be so later.
          const outcome = evaluated(next);
          this.#complete(caller, () => void settle(caller, outcome));
        });
        this.#inFlight.set(caller, cancel);
        caller.requestCancellation = () => {
          this.#inFlight.delete(caller);
          cancel();
          caller.cancelled();
          return undefined;
        };
      } else if (!(returned instanceof Promise)) {
        succeed(caller, returned);
      } else if (type.isAsync === true) {
        this.#inFlight.set(caller, undefined);
        returned.then(
          (value) => this.#complete(caller, () => succeed(caller, value)),
          (error: unknown) => this.#complete(caller, () => fail(caller, error)),
        );
      } else {
        return returned.then(
          (value) => succeed(caller, value),
          (error: unknown) => fail(caller, error),
        );
      }
      return undefined;
    };
    return (caller) => {
      // cast: a tuple is an array.
      const args = params.toHost(caller.start()) as unknown[];
      return settle(caller, () => fn(...args));
    };
  }

  /** Cancels all calls, for the end of the program. */
  abort(): void {
    this.#isAborted = true;
    for (const cancel of this.#inFlight.values()) cancel?.();
    this.#inFlight.clear();
  }

  #complete(caller: Caller, deliver: () => void): void {
    this.#inFlight.delete(caller);
    // A guest that cancels meanwhile gets the result.
    caller.requestCancellation = () => {
      this.#scheduler.runDeferred();
      return caller.requestCancellation?.();
    };
    this.#scheduler.defer(() => {
      // The outcome may be another wait, which sets its own.
      delete caller.requestCancellation;
      try {
        deliver();
      } catch (error) {
        this.#scheduler.fail(error);
      }
      // If nothing waits for this call, the program may be deadlocked now.
      this.#scheduler.check();
    });
  }
}

/** Calls a function now. Returns one that returns or throws the same. */
function evaluated(outcome: () => unknown): () => unknown {
  try {
    const value = outcome();
    return () => value;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}
