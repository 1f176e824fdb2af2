/** Asynchronous built-ins in components for WASI 0.2. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { builtins } from '../../../shim/src/abi/builtin-codes.ts';
import { start } from './support.ts';

const MEMORY = '(memory (core memory $libc "memory"))';

/** A component whose module has `code`, and imports core functions by name, definition and type. */
function assemble(functions: string[][], code: string, rest: string): Promise<Uint8Array> {
  const each = (line: (row: string[]) => string): string => functions.map(line).join('\n');
  return parse(`(component
    (import "ping" (func $ping))
    (type $stream (stream u8)) (type $future (future u8)) (type $thing (resource (rep i32)))
    (core module $libc (memory (export "memory") 1)
      (func (export "realloc") (param i32 i32 i32 i32) (result i32) unreachable))
    (core instance $libc (instantiate $libc))
    ${each(([name, canon]) => `(core func $${name} (canon ${canon}))`)}
    (core module $m ${each(([name, , type = '']) => `(import "" "${name}" (func $${name} ${type}))`)} ${code})
    (core instance $i (instantiate $m (with "" (instance ${each(([name]) => `(export "${name}" (func $${name}))`)}))))
    ${rest})`);
}

const lift = (name: string, options = ''): string =>
  `(func (export "${name}") (result u32) (canon lift (core func $i "${name}") ${options}))`;

/** The core types of the built-ins, by a pattern of their names. */
const coreTypes: [RegExp, number, string][] = [
  [/^(stream|future)\.new/, 0, 'i64'],
  [/^stream\.(read|write)/, 3, 'i32'],
  [/^future\.(read|write)|\.wait$|\.poll|error-context\.new/, 2, 'i32'],
  [/\.cancel-|subtask\.cancel|^thread/, 1, 'i32'],
  [/\.get|\.new/, 0, 'i32'],
  [/\.join|\.debug/, 2, ''],
  [/\.drop|\.set/, 1, ''],
];

const all = builtins.map(([, name, ...immediates]) => {
  const texts: Record<string, string> = {
    ...{ type: `$${name.split('.')[0]}`, slot: 'i32 0', memory: MEMORY },
    options: name === 'task.return' ? '' : `${MEMORY} (realloc (core func $libc "realloc"))`,
  };
  const [, count = 0, result = ''] = coreTypes.find(([pattern]) => pattern.test(name)) ?? [];
  const canon = [name, ...immediates.map((immediate) => texts[immediate] ?? '')].join(' ');
  return [name, canon, `(param ${'i32 '.repeat(count)}) (result ${result})`];
});

test('a library runs with every built-in imported, and the call of one traps past its handlers', async (t) => {
  const program = await assemble(
    all,
    `(func (export "answer") (result i32) i32.const 42)
    (func (export "open") (result i32)
      (block $caught (try_table (catch_all $caught) (drop (call $stream.new)))) i32.const 0)`,
    lift('answer') + lift('open'),
  );
  const { answer, open } = await start(t, { program }).exports;
  assert.equal(await answer(), 42);
  await assert.rejects(open(), /called the asynchronous built-in stream\.new; use only/);
});

test('each call has fresh context slots, which its post-return sees', async (t) => {
  const program = await assemble(
    all,
    `(global $seen (mut i32) (i32.const 0))
    (func (export "swap") (result i32) (call $context.get) (call $context.set (i32.const 5)))
    (func (export "after") (param i32)
      (call $backpressure.inc) (call $backpressure.dec) (global.set $seen (call $context.get)))
    (func (export "seen") (result i32) (global.get $seen))
    (func (export "relieve") (result i32) (call $backpressure.dec) i32.const 0)`,
    lift('swap', '(post-return (core func $i "after"))') + lift('seen') + lift('relieve'),
  );
  const { swap, seen, relieve } = await start(t, { program }).exports;
  assert.deepEqual([await swap(), await swap(), await seen()], [0, 0, 5]);
  await assert.rejects(relieve(), /backpressure counter/);
});

test('post-return may call imports only without built-ins, or with the kernel', async (t) => {
  const leaving = [
    ['ping', 'lower (func $ping)'],
    ['new', 'resource.new $thing', '(param i32) (result i32)'],
    ['yield', 'thread.yield', '(result i32)'],
  ];
  for (const call of ['(call $ping)', '(drop (call $new (i32.const 1)))', '(drop (call $yield))']) {
    const run = async (functions: string[][], code = ''): Promise<unknown> => {
      const program = await assemble(
        [...leaving, ...functions],
        `${code} (func (export "f") (result i32) ${call} i32.const 1) (func (export "after") (param i32) ${call})`,
        lift('f', '(post-return (core func $i "after"))'),
      );
      const { f } = await start(t, { program, imports: { ping: () => undefined } }).exports;
      return await f();
    };
    assert.equal(await run([]), 1);
    assert.equal(await run(all, '(func (export "backtab:between-calls"))'), 1);
    await assert.rejects(run(all), /called during realloc or post-return/, call);
  }
});

const command = `(func $run (result (result)) (canon lift (core func $i "run")))
  (instance $cli (export "run" (func $run))) (export "wasi:cli/run@0.2.0" (instance $cli))`;

test('a command can call every built-in, unless it has imports of its own', async (t) => {
  const code = '(func (export "run") (result i32) (drop (call $stream.new)) i32.const 0)';
  const plain = start(t, { program: await assemble(all, code, command) });
  assert.equal((await plain.exited).status, 0);
  const program = await assemble([...all, ['ping', 'lower (func $ping)']], code, command);
  const importing = start(t, { program, imports: { ping: () => undefined } });
  assert.match((await importing.exited).message ?? '', /built-in stream\.new/);
});

test('a command with the threads of backtab cc can have unused built-ins', async (t) => {
  const program = await assemble(
    all.filter(([name]) => name === 'stream.new'),
    '(func (export "run") (result i32) i32.const 0)',
    `(component $kernel
      (core module $shim (table (export "$imports") 1 1 funcref) (func (export "0") (param i32 i32) (result i32) unreachable))
      (core instance $shim (instantiate $shim))
      (core module $m (import "" "0" (func (param i32 i32) (result i32)))
        (global (export "__stack_pointer") (mut i32) (i32.const 0)) (table (export "table") 1 funcref))
      (core instance $m (instantiate $m (with "" (instance $shim))))
      (core type $start (func (param i32))) (alias core export $m "table" (core table $table))
      (core func $new (canon thread.new-indirect $start $table))
      (core module $fixup (import "" "0" (func (param i32 i32) (result i32))) (import "" "$imports" (table 1 1 funcref)))
      (core instance (instantiate $fixup
        (with "" (instance (export "0" (func $new)) (export "$imports" (table $shim "$imports")))))))
    (instance (instantiate $kernel)) ${command}`,
  );
  assert.equal((await start(t, { program }).exited).status, 0);
});
