/** The points at which a program offers a switch. sdk/kernel/gate/switch_points.h is the other end. */
import { ModuleBuilder } from '../../abi/module-builder.ts';
import { getParams, op, valueType } from '../../abi/wasm-encoder.ts';

/** The kinds of points. A site has its kind in its lowest bits. */
export const pointKind = {
  ...{ read: 0, write: 1, atomic: 2, libraryCall: 3 },
  ...{ lock: 4, poll: 5, beforeSystemCall: 6, afterSystemCall: 7 },
} as const;

const KIND_BITS = 3;

const pollSite = (number: number): number => (number << KIND_BITS) | pointKind.poll;

/** The sites at which the C library reports on mutexes, condition variables and exits. */
export const librarySite = {
  mutexTaken: pollSite(1),
  mutexReleased: pollSite(2),
  conditionWait: pollSite(3),
  /** A yield here ends the wait without a signal. */
  spuriousWakeUp: pollSite(4),
  /** `exit` has run the destructors, and the process has other threads. */
  exit: pollSite(5),
} as const;

/** The site of a lock is its address, a multiple of 4. This bit marks a thread that holds a mutex already. */
export const NESTED_LOCK = 1 << KIND_BITS;

/** This bit marks a thread that has just released the same mutex, as between a check and an action. */
export const RETAKEN_LOCK = 2 << KIND_BITS;

/** One of {@link pointKind}. */
export const kindOf = (site: number): number => site & ((1 << KIND_BITS) - 1);

/** 32 bits that look random, for a choice that must be the same at each visit to a site. */
export function hashOf(site: number, salt: number): number {
  const mixed = Math.imul(site ^ salt, 0x9e3779b1);
  return Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b) >>> 0;
}

/** Takes a site and the address that it accesses, and returns 1 to make the thread yield. */
export type PointListener = (site: number, address: number) => 0 | 1;

/** A module whose export calls its import, because a table takes no function of JavaScript. */
export function compileAdapter(): WebAssembly.Module {
  const { i32 } = valueType;
  const signature = { params: [i32, i32], results: [i32] };
  const builder = new ModuleBuilder();
  const listener = builder.importFunction('listener', signature);
  const code = [...getParams(signature.params), op.call, ...listener];
  builder.define({ ...signature, code, exportAs: 'listener' });
  return builder.compile();
}

/**
 * Turns on the points of an instance.
 *
 * @param adapter - from {@link compileAdapter}
 * @param salt - varies which of the frequent accesses are reported
 * @returns false for a program without threads, or of an earlier release
 */
export function listenToPoints(
  exports: WebAssembly.Exports,
  adapter: WebAssembly.Module,
  salt: number,
  listener: PointListener,
): boolean {
  const { 'backtab:switch-points': start, __indirect_function_table: table } = exports;
  if (typeof start !== 'function' || !(table instanceof WebAssembly.Table)) return false;
  const instance = new WebAssembly.Instance(adapter, { '': { listener } });
  // cast: the export returns an index in the table.
  table.set((start as (salt: number) => number)(salt), instance.exports.listener);
  return true;
}

/** The name of the system call at a site of that kind. The site is the address of that name. */
export function systemCallAt(site: number, { memory }: WebAssembly.Exports): string {
  if (!(memory instanceof WebAssembly.Memory)) return '';
  const bytes = new Uint8Array(memory.buffer, site >>> KIND_BITS);
  return new TextDecoder().decode(bytes.subarray(0, bytes.indexOf(0))).replace(/_time64$/, '');
}

/** Says where a thread is, as in `before a write`. */
export function describeSite(site: number, exports: WebAssembly.Exports): string {
  if (site === librarySite.conditionWait) return 'before waiting for a condition variable';
  const kind = kindOf(site);
  if (kind < pointKind.beforeSystemCall) return places[kind] ?? '';
  const when = kind === pointKind.beforeSystemCall ? 'before' : 'after';
  return `${when} the system call ${systemCallAt(site, exports)}`;
}

const places = [
  'before a read',
  'before a write',
  'before an atomic operation',
  'before a call of the C library',
  'before taking a lock',
  'before an atomic operation or a poll',
];
