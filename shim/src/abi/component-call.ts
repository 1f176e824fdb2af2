/** Calls from one component to another: values are lifted from the caller and lowered to the callee. */
import {
  flatten,
  liftPassed,
  lower,
  lowerArguments,
  MAX_FLAT_PARAMS,
  storeAt,
  type CoreType,
  type CoreValue,
  type Side,
} from './canonical.ts';
import type { FunctionType, ValueType } from './component-types.ts';
import { Trap } from './errors.ts';

/** The core type of a function that a component imports. */
export function coreType({ params, result }: FunctionType): {
  readonly params: readonly CoreType[];
  readonly results: readonly CoreType[];
} {
  const flat = params.flatMap(flatten);
  const results = result === undefined ? [] : flatten(result);
  return {
    params: [
      ...(flat.length > MAX_FLAT_PARAMS ? (['i32'] as const) : flat),
      ...(results.length > 1 ? (['i32'] as const) : []),
    ],
    results: results.length > 1 ? [] : results,
  };
}

/** The component that is called. */
export interface Callee {
  /** Returns what to wait for if the component is busy with another call. */
  readonly enter: () => Promise<void> | undefined;
  /** The function itself, which may wait. */
  readonly call: (...args: CoreValue[]) => Promise<unknown>;
  /** Frees what the result took up. */
  readonly postReturn: ((...results: CoreValue[]) => unknown) | undefined;
}

/** Where a caller cannot take the canonical ABI's rules. */
export interface CallerTraits {
  /**
   * A caller with threads lends handles only while the arguments are lifted, because the kernel's threads
   * drop pollables that another thread is polling.
   */
  readonly hasThreads?: () => boolean;
  /** The `realloc` of preview 1's adapter cannot grow a block, so each string gets one of its exact size. */
  readonly isAdapter?: boolean;
}

/**
 * Makes the function that a component imports to call another.
 *
 * @param caller - the component that calls, with the memory of the import's options.
 * @param provider - the one that is called, with the memory of the function's options.
 */
export function makeComponentCall(
  type: FunctionType,
  caller: Side,
  provider: Side,
  { enter, call, postReturn }: Callee,
  { hasThreads, isAdapter = false }: CallerTraits = {},
): (...args: CoreValue[]) => Promise<CoreValue | undefined> {
  const params: ValueType = { kind: 'record', fields: type.params };
  const { result } = type;
  const resultInMemory = result !== undefined && flatten(result).length > 1;
  const keepsEncoding = caller.memory.encoding !== 'utf8' || provider.memory.encoding !== 'utf8';
  const fromCaller = keepsEncoding ? { ...caller, keepsEncoding } : caller;
  const fromProvider = keepsEncoding && !isAdapter ? { ...provider, keepsEncoding } : provider;

  return async (...args) => {
    caller.memory.renew();
    const values = liftPassed(fromCaller, params, args, MAX_FLAT_PARAMS);
    const lent = caller.handles.takeLent();
    const endsEarly = lent.length > 0 && hasThreads?.() === true;
    if (endsEarly) caller.handles.endLending(lent);
    // The arguments are lifted first, because other threads can reuse their handles during the wait.
    const turn = enter();
    if (turn !== undefined) await turn;
    provider.memory.renew();
    const lowered = lowerArguments(provider, params, values);
    const loans = provider.handles.takeLoans();
    // cast: the function has the core type that its component type prescribes.
    const returned = (await call(...lowered)) as CoreValue | undefined;
    if (!endsEarly) caller.handles.endLending(lent);
    if (loans.some(({ isOver }) => !isOver)) {
      throw new Trap('a borrowed resource was not dropped before the call returned');
    }
    caller.memory.renew();
    provider.memory.renew();
    if (result === undefined) {
      postReturn?.();
      return undefined;
    }
    const flatResult = returned ?? 0;
    const value = liftPassed(fromProvider, result, [flatResult], 1);
    postReturn?.(flatResult);
    if (!resultInMemory) {
      const flat: CoreValue[] = [];
      lower(caller, result, value, flat);
      return flat[0];
    }
    storeAt(caller, result, value, args.at(-1));
    return undefined;
  };
}
