import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { testHost } from '../host/testing/hosts.ts';
import { examineProgram, loadProgram, ProgramError } from './program.ts';
import { testProgram } from './testing/run-guest.ts';
import { makeComponent } from './testing/components.ts';
import { watCommand } from './testing/wat.ts';

async function assemble(text: string): Promise<Uint8Array<ArrayBuffer>> {
  return new Uint8Array(await parse(text));
}

function refusal(binary: Uint8Array<ArrayBuffer>): string {
  try {
    examineProgram(binary);
  } catch (error) {
    assert.ok(error instanceof ProgramError, String(error));
    return error.message;
  }
  return assert.fail('the program was accepted');
}

test('what is not WebAssembly is called that', () => {
  const text = new TextEncoder();
  for (const binary of [text.encode(''), text.encode('#!/bin/sh\nexit'), text.encode('\0asm')]) {
    assert.equal(
      refusal(new Uint8Array(binary)),
      'the program is not a WebAssembly binary; check the path, or compile it with backtab cc or c++',
    );
  }
});

test('a truncated binary is not valid, wherever it is cut', () => {
  const binary = testProgram('records');
  for (const length of [9, 100, 10_000, binary.length - 1]) {
    assert.match(refusal(binary.slice(0, length)), /^the program is not (valid WebAssembly|a )/);
  }
});

test('invalid code is blamed on the program', async () => {
  await assert.rejects(
    loadProgram(testHost, await watCommand({ body: 'i64.const 0 i32.eqz drop' })),
    {
      message:
        /^the program is not valid WebAssembly \(.*i32\.eqz.*\); rebuild it from its sources/,
    },
  );
});

test('a core module that is a WASI 0.2 command runs as it is', async () => {
  assert.deepEqual(examineProgram(await watCommand({ body: '' })), { kind: 'module' });
});

test('a preview 1 command runs as it is', async () => {
  const binary = await assemble(`(module
    (import "wasi_snapshot_preview1" "proc_exit" (func (param i32)))
    (memory (export "memory") 1) (func (export "_start")))`);
  assert.deepEqual(examineProgram(binary), { kind: 'preview1' });
  assert.equal((await loadProgram(testHost, binary)).kind, 'preview1');
});

test('of a component that wit-component made, only the main module is instantiated', async () => {
  const component = await makeComponent(await watCommand({ body: '' }), {
    imports: ['wasi:cli/stdout', 'wasi:io/streams'],
    exports: ['wasi:cli/run'],
  });
  assert.deepEqual(examineProgram(component), { kind: 'component' });
  const program = await loadProgram(testHost, component);
  assert.equal(program.kind, 'component');
  assert.deepEqual(
    program.instances.map(({ module }) => module.exports),
    [['memory', 'cabi_realloc', 'wasi:cli/run@0.2.0#run']],
  );
});

test('what a component uses and cannot have is named', async () => {
  const run = `(core module $main (func (export "run") (result i32) (i32.const 0)))
    (core instance $main (instantiate $main))
    (func $run (result (result)) (canon lift (core func $main "run")))
    (instance $command (export "run" (func $run)))
    (export "wasi:cli/run@0.2.0" (instance $command))`;
  const load = async (more: string): Promise<string> => {
    const binary = await assemble(`(component ${run} ${more})`);
    return await loadProgram(testHost, binary).then(
      () => 'loaded',
      (error: unknown) => {
        assert.ok(error instanceof ProgramError, String(error));
        return error.message;
      },
    );
  };
  const callWith = (type: string): string => `
    (core module $other (func (export "f") (param i32)))
    (core instance $other (instantiate $other))
    (type $t ${type})
    (export $named "t" (type $t))
    (func $f (param "x" $named) (canon lift (core func $other "f")))
    (core func (canon lower (func $f)))`;
  assert.equal(await load(''), 'loaded');
  assert.equal(await load(callWith('(flags "a" "b")')), 'loaded');
  assert.equal(await load(callWith('(stream u8)')), 'loaded');
  assert.equal(
    await load(callWith('(list u8 4)')),
    'the program uses a list of fixed length, which backtab does not support; build it as a plain WASI 0.2 command',
  );
  assert.equal(
    await load('(core func (canon thread.available_parallelism))'),
    'the program uses the canonical function 0x42, which backtab does not support; build it as a plain WASI 0.2 command',
  );
});

test('imports that WASI 0.2 does not have are named', async () => {
  const importing = (name: string): Promise<Uint8Array<ArrayBuffer>> =>
    assemble(`(component (import "${name}" (instance)))`);
  assert.equal(
    refusal(
      await assemble('(module (import "wasi:http/types@0.2.3" "[constructor]fields" (func)))'),
    ),
    'the program imports wasi:http/types@0.2.3, but is a core module; make a component of it with "jco new" or "wasm-tools component new"',
  );
  assert.equal(
    refusal(await assemble('(module (import "wasi:cli/stdin@0.3.0" "read-via-stream" (func)))')),
    'the program is a core module that imports wasi:cli/stdin@0.3.0; make it a component with wasm-tools component new',
  );
  assert.equal(
    refusal(await importing('backtab:db/rows')),
    'the program imports backtab:db/rows, which backtab does not provide; rebuild it without that import, or compose it with a component that exports it',
  );
  assert.equal(
    refusal(await assemble('(module (import "env" "invoke" (func)) (func (export "_start")))')),
    'the program imports env.invoke, which is not part of WASI; link the library that defines it',
  );
});

test('a module for another host is refused with the import that tells, and a remedy', async () => {
  for (const [module, name, remedy] of [
    ['gojs', 'runtime.wasmExit', 'GOOS=wasip1'],
    ['wbg', '__wbg_log', 'wasm32-wasip2'],
    ['env', 'emscripten_resize_heap', 'backtab cc'],
    ['wasi', 'thread-spawn', 'a target without them'],
    ['wasix_32v1', 'proc_fork', 'wasm32-wasip2'],
  ] as const) {
    const message = refusal(
      await assemble(
        `(module (import "env" "other" (func)) (import "${module}" "${name}" (func)))`,
      ),
    );
    assert.ok(message.startsWith(`the program imports ${module}.${name}, which `), message);
    assert.ok(message.includes(remedy), message);
  }
});

test('all kinds of imports and types of names are read', async () => {
  assert.equal(
    refusal(
      await assemble(`(component
        (import "a" (func)) (import "b" (type (sub resource))) (import "c" (type (eq 0)))
        (import "d" (core module)) (import "wasi:http/types@0.2.0" (instance))
        (import "backtab:db/last" (instance)))`),
    ),
    'the program imports backtab:db/last, which backtab does not provide; rebuild it without that import, or compose it with a component that exports it',
  );
  assert.equal(
    refusal(
      await assemble(`(module
        (import "wasi:io/poll@0.2.0" "t" (table 1 2 funcref))
        (import "wasi:io/poll@0.2.0" "m" (memory 1 2))
        (import "wasi:io/poll@0.2.0" "g" (global (mut i32)))
        (import "wasi:io/poll@0.2.0" "e" (tag (param i32)))
        (import "last" "f" (func)))`),
    ),
    'the program imports last.f, which is not part of WASI; link the library that defines it',
  );
});

test('what exports nothing to run is not a command', async () => {
  assert.match(refusal(await assemble('(module)')), /does not export wasi:cli\/run/);
  assert.match(refusal(await assemble('(component)')), /does not export wasi:cli\/run/);
  assert.match(
    refusal(await assemble('(module (import "wasi_snapshot_preview1" "sched_yield" (func)))')),
    /does not export _start/,
  );
});
