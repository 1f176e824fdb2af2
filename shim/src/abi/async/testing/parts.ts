/** Components in the text format for tests of the asynchronous ABI, and a store to run them in. */
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { testHost } from '../../../host/testing/hosts.ts';
import { describeTrapCause } from '../../guest.ts';
import { linkComponent } from '../../link.ts';
import { Shims } from '../../shims.ts';
import { withExportedStart } from '../../start-function.ts';
import { Suspensions } from '../../suspensions.ts';
import type { HostFunction } from '../host-calls.ts';
import { Store } from '../store.ts';

/** A core function that a part imports: how it is made, and its core type. */
export type CoreFunction = readonly [canon: string, type: string];

/** One component with one module. Its functions call any of {@link builtins} as `$NAME`. */
export interface Part {
  /** Imports and types. `$bytes` is `stream<u8>` and `$number` is `future<u32>`. */
  readonly declarations?: string;
  /** Further core functions, by name. `MEMORY` stands for the options `memory` and `realloc`. */
  readonly functions?: Readonly<Record<string, CoreFunction>>;
  /** The module's definitions. It has a memory, a table `$table`, and the helpers below. */
  readonly code: string;
  /** Definitions after the module's instance `$main`. */
  readonly exports: string;
}

/** The core type with so many i32 as parameters, and an i32 as its result. */
export const returning = (count: number): string => `${taking(count)} (result i32)`;

/** The core type with so many i32 as parameters, and no result. */
export const taking = (count: number): string => `(param${' i32'.repeat(count)})`;

const builtins: Readonly<Record<string, CoreFunction>> = {
  'task.return': ['task.return (result u32)', taking(1)],
  'task.cancel': ['task.cancel', taking(0)],
  'subtask.cancel': ['subtask.cancel', returning(1)],
  'subtask.cancel-async': ['subtask.cancel async', returning(1)],
  'subtask.drop': ['subtask.drop', taking(1)],
  'context.get': ['context.get i32 0', returning(0)],
  'context.set': ['context.set i32 0', taking(1)],
  'backpressure.inc': ['backpressure.inc', taking(0)],
  'backpressure.dec': ['backpressure.dec', taking(0)],
  'waitable-set.new': ['waitable-set.new', returning(0)],
  'waitable-set.wait': ['waitable-set.wait (memory (core memory $libc "memory"))', returning(2)],
  'waitable-set.poll': ['waitable-set.poll (memory (core memory $libc "memory"))', returning(2)],
  'waitable-set.drop': ['waitable-set.drop', taking(1)],
  'waitable.join': ['waitable.join', taking(2)],
  'thread.index': ['thread.index', returning(0)],
  'thread.new': ['thread.new-indirect $start (core table $table)', returning(2)],
  'thread.resume-later': ['thread.resume-later', taking(1)],
  'thread.suspend': ['thread.suspend', returning(0)],
  'thread.yield': ['thread.yield', returning(0)],
  'thread.suspend-then-resume': ['thread.suspend-then-resume', returning(1)],
  'thread.yield-then-resume': ['thread.yield-then-resume', returning(1)],
  'thread.suspend-then-promote': ['thread.suspend-then-promote', returning(1)],
  ...channelBuiltins('stream', '$bytes', 3),
  ...channelBuiltins('future', '$number', 2),
};

function channelBuiltins(kind: string, type: string, count: number): Record<string, CoreFunction> {
  const rows: [string, CoreFunction][] = [[`${kind}.new`, [`${kind}.new ${type}`, '(result i64)']]];
  for (const [copy, end] of [
    ['read', 'readable'],
    ['write', 'writable'],
  ]) {
    rows.push(
      [`${kind}.${copy}`, [`${kind}.${copy} ${type} async MEMORY`, returning(count)]],
      [`${kind}.${copy}-sync`, [`${kind}.${copy} ${type} MEMORY`, returning(count)]],
      [`${kind}.cancel-${copy}`, [`${kind}.cancel-${copy} ${type}`, returning(1)]],
      [`${kind}.drop-${end}`, [`${kind}.drop-${end} ${type}`, taking(1)]],
    );
  }
  return Object.fromEntries(rows);
}

/** Helpers of every module. An event's handle is stored at 0, and its payload at 4. */
const HELPERS = `
  (global $readable (mut i32) (i32.const 0))
  (global $writable (mut i32) (i32.const 0))
  (func $expect (param i32 i32) (if (i32.ne (local.get 0) (local.get 1)) (then unreachable)))
  (func $keep-ends (param i64)
    (global.set $readable (i32.wrap_i64 (local.get 0)))
    (global.set $writable (i32.wrap_i64 (i64.shr_u (local.get 0) (i64.const 32)))))
  (func $handle-of (param $status i32) (result i32) (i32.shr_u (local.get 0) (i32.const 4)))
  (func $set-of (param $waitable i32) (result i32) (local $set i32)
    (call $waitable.join (local.get 0) (local.tee $set (call $waitable-set.new)))
    (local.get $set))
  (func $await (param $waitable i32) (result i32) (local $set i32)
    (drop (call $waitable-set.wait (local.tee $set (call $set-of (local.get 0))) (i32.const 0)))
    (call $waitable.join (local.get 0) (i32.const 0))
    (call $waitable-set.drop (local.get $set))
    (i32.load (i32.const 4)))
  (func $wait-code (param $set i32) (result i32)
    (i32.or (i32.const 2) (i32.shl (local.get 0) (i32.const 4))))`;

/** The definitions of a part's component. */
export function partText({ declarations = '', functions, code, exports }: Part): string {
  const used = Object.entries({ ...builtins, ...functions }).filter(([name]) =>
    (HELPERS + code).includes(`$${name}`),
  );
  return `(type $bytes (stream u8)) (type $number (future u32))
    ${declarations}
    (core module $libc
      (memory (export "memory") 20)
      (table (export "table") 4 funcref)
      (global $next (mut i32) (i32.const 0x100000))
      (func (export "realloc") (param i32 i32 i32 i32) (result i32)
        (drop (memory.grow (i32.const 1)))
        (global.get $next)
        (global.set $next
          (i32.and (i32.add (global.get $next) (i32.add (local.get 3) (i32.const 7))) (i32.const -8)))))
    (core instance $libc (instantiate $libc))
    (core type $start (func (param i32)))
    (alias core export $libc "table" (core table $table))
    ${used.map(([name, [canon]]) => `(core func $${name} (canon ${canon}))`).join('\n')}
    (core module $main
      (import "libc" "memory" (memory 1))
      (import "libc" "table" (table $table 4 funcref))
      ${used.map(([name, [, type]]) => `(import "" "${name}" (func $${name} ${type}))`).join('\n')}
      ${HELPERS}
      ${code})
    (core instance $main (instantiate $main
      (with "libc" (instance $libc))
      (with "" (instance ${used.map(([name]) => `(export "${name}" (func $${name}))`).join(' ')}))))
    ${exports}`.replaceAll(
    'MEMORY',
    '(memory (core memory $libc "memory")) (realloc (core func $libc "realloc"))',
  );
}

/** Exports the core function of a name as `async func() -> u32`. */
export function lifted(name: string, how: 'sync' | 'stackful' | 'callback' = 'sync'): string {
  const options = {
    sync: '',
    stackful: 'async',
    callback: `async (callback (core func $main "${name}-callback"))`,
  };
  return `(func (export "${name}") async (result u32)
    (canon lift (core func $main "${name}") ${options[how]}))`;
}

/** A part that exports `run`, which may block, with these instructions. */
export function running(body: string, rest: Partial<Part> = {}): Part {
  return {
    ...rest,
    code: `${rest.code ?? ''} (func (export "run") (result i32) ${body})`,
    exports: `${rest.exports ?? ''} ${lifted('run')}`,
  };
}

/** A component in which `caller` imports `callee` as the instance `callee`, and which exports its `run`. */
export function composed(callee: Part, caller: Part): string {
  return `(component $callee ${partText(callee)}) (component $caller ${partText(caller)})
    (instance $callee (instantiate $callee))
    (instance $caller (instantiate $caller (with "callee" (instance $callee))))
    (export "run" (func $caller "run"))`;
}

/** Assembles a component from its definitions. */
export async function assemble(definitions: Part | string): Promise<Uint8Array<ArrayBuffer>> {
  const text = typeof definitions === 'string' ? definitions : partText(definitions);
  return new Uint8Array(await parse(`(component ${text})`));
}

/** Instantiates a component. Its host functions are found by their names without the interface. */
export async function instantiate(
  binary: Uint8Array<ArrayBuffer>,
  host: Readonly<Record<string, (...args: never[]) => unknown>> = {},
): Promise<Store> {
  const linked = linkComponent(binary);
  const modules = Array.from(linked.binaries, ([outline, original]) => {
    const bytes = withExportedStart(outline, original);
    return [outline, { module: new WebAssembly.Module(bytes), bytes }] as const;
  });
  const store = new Store(
    { ...linked, shims: new Shims(linked.instances), modules: new Map(modules) },
    {
      suspensions: new Suspensions(testHost),
      hostFunction: (name) => host[name.replace(/.*#/, '')] as HostFunction | undefined,
      ...{ lower: () => new Map(), resourceKinds: [], instantiated: () => undefined },
    },
  );
  await store.instantiate();
  await store.initialize();
  return store;
}

/** Calls a component's `run`. Returns its result, or `trap: REASON`. */
export async function run(
  definitions: Part | string | Uint8Array<ArrayBuffer>,
  host?: Readonly<Record<string, (...args: never[]) => unknown>>,
): Promise<unknown> {
  const binary = definitions instanceof Uint8Array ? definitions : await assemble(definitions);
  const store = await instantiate(binary, host);
  return await store
    .callLast('run')
    .catch((error: unknown) => `trap: ${describeTrapCause(store.trapCause ?? error)}`);
}
