/** The core functions by which a program calls its page. */
import {
  liftPassed,
  lower,
  MAX_FLAT_PARAMS,
  storeAt,
  type CoreType,
  type CoreValue,
  type Side,
  type Value,
} from '../../abi/canonical.ts';
import { coreType } from '../../abi/component-call.ts';
import type { FunctionType, HostResource, ValueType } from '../../abi/component-types.ts';
import { DONE, type Guest, type WaitingCall } from '../../abi/guest.ts';
import { ModuleBuilder } from '../../abi/module-builder.ts';
import type { Lower } from '../../abi/trampolines.ts';
import { getParams, op, valueType } from '../../abi/wasm-encoder.ts';
import { OWN_FRAME } from '../../abi/wasm-stack.ts';

/** Makes what a lower throws a trap. An exception would run the program's destructors. */
function trapping<Args extends unknown[]>(
  guest: Guest,
  half: (...args: Args) => number,
): (...args: Args) => number {
  return (...args) => {
    try {
      return half(...args);
    } catch (error) {
      return guest.trap(error);
    }
  };
}

/**
 * An imported function. Its result is lowered on the caller's stack, so that the kernel's allocator
 * knows whom the memory is for.
 *
 * @param call - Takes the arguments, and resolves to the result.
 */
export function lowerImport(
  type: FunctionType,
  side: Side,
  guest: Guest,
  call: (args: readonly Value[]) => Promise<Value | undefined>,
): Lower {
  const { params, results } = coreType(type);
  const record: ValueType = { kind: 'record', fields: type.params };
  const flat: CoreValue[] = [];
  const begin = (...args: CoreValue[]): number => {
    side.memory.renew();
    // cast: a record's value is the list of its fields.
    const values = liftPassed(side, record, args, MAX_FLAT_PARAMS) as Value[];
    // Only another thread could drop a handle from here on, and the page hears of that after the call.
    side.handles.endLending(side.handles.takeLent());
    return guest.waitFor(call(values));
  };
  const end = (...args: unknown[]): number => {
    // casts: a trampoline passes the core arguments, and then the call.
    const value = (args.pop() as WaitingCall<Value>).result();
    side.memory.renew();
    if (type.result === undefined) return DONE;
    if (results.length > 0) lower(side, type.result, value, flat);
    else storeAt(side, type.result, value, args.at(-1) as CoreValue);
    return DONE;
  };
  return {
    ...{ params, result: 'none', begin: trapping(guest, begin), end: trapping(guest, end) },
    ...(results.length > 0 && {
      shortcut: (trampoline) => withResult(trampoline, params, results, () => flat.pop()),
    }),
  };
}

/** A trampoline's own result is its status, so a second call fetches the value. No stack runs in between. */
function withResult(
  trampoline: WebAssembly.ExportValue,
  paramTypes: readonly CoreType[],
  resultTypes: readonly CoreType[],
  take: () => unknown,
): WebAssembly.ExportValue {
  const params = paramTypes.map((type) => valueType[type]);
  const results = resultTypes.map((type) => valueType[type]);
  const module = new ModuleBuilder();
  const code = [
    ...[...getParams(params), op.call, ...module.importFunction('trampoline', { params })],
    ...[op.call, ...module.importFunction('take', { results })],
  ];
  module.define({ params, results, code, exportAs: 'call', frameName: OWN_FRAME });
  const { exports } = new WebAssembly.Instance(module.compile(), { '': { trampoline, take } });
  // cast: the module exports it.
  return exports.call as WebAssembly.ExportValue;
}

/**
 * Drops a handle of one of the page's objects.
 *
 * @param ondropped - Takes the object's number, if the program owned it.
 */
export function lowerDrop(
  resource: HostResource,
  side: Side,
  guest: Guest,
  ondropped: (value: number) => void,
): Lower {
  const kind = side.kindOf(resource);
  const begin = (handle: number): number => {
    // cast: what the page sends for a resource.
    const { value } = side.handles.get(handle, kind) as { value: number };
    const isBorrowed = side.handles.isBorrowed(handle);
    side.handles.drop(handle, kind);
    if (!isBorrowed) ondropped(value);
    return DONE;
  };
  return { params: ['i32'], result: 'none', begin: trapping(guest, begin), end: undefined };
}
