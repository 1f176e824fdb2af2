/** Wrong arguments, missing imports, and the places that cannot run a component with its own interfaces. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { simulation } from 'backtab/sim';
import { root, run } from '../../support/sdk.ts';
import { component, directory, start } from './support.ts';

const world = (body: string): string => `package test:mine; world w { ${body} }`;

const answers = await component(
  world('import now-ms: func() -> u32; export then: func() -> u32;'),
  `(module (import "$root" "now-ms" (func $now (result i32))) (export "then" (func $now)))`,
);

test("a function of the world itself is found in jco's form and in the plain one", async (t) => {
  for (const imports of [{ 'now-ms': { default: () => 4 } }, { nowMs: () => 4 }]) {
    const exports = await start(t, { program: answers, imports }).exports;
    assert.equal(await exports.then(), 4);
  }
});

test('an imported method that is named then is refused', async (t) => {
  const program = await component(
    world('import page: interface { resource step { then: func(); } } export go: func();'),
  );
  await assert.rejects(start(t, { program }).exports, /Step.then, .* rename that method/);
});

test('a wrong argument is a TypeError that names its place, and the node lives on', async (t) => {
  const program = await component(
    world(`enum level { low, very-high } flags mode { read-only }
      variant event { none, count(u8) } record item { sizes: list<u16>, level: level }
      export put: func(items: list<item>, mode: mode, event: event, pair: tuple<char, s64>);`),
    `(module (memory (export "memory") 1) (func (export "put") (param i32 i32 i32 i32 i32 i32 i64))
      (func (export "cabi_realloc") (param i32 i32 i32 i32) (result i32) i32.const 8))`,
  );
  const { put } = await start(t, { program }).exports;
  const item = { sizes: [1], level: 'low' };
  const good = [[item], {}, { tag: 'none' }, ['😀', 1]];
  const cases: [number, unknown, string][] = [
    [0, undefined, '(items) of put must be an array, not undefined'],
    [0, [item, { ...item, sizes: [0, 65_536] }], '(items[1].sizes[1]) of put must be an integer'],
    [0, [{ ...item, sizes: new Float32Array([0.5]) }], 'from 0 to 65535 (u16), not 0.5'],
    [0, [{ ...item, sizes: '12' }], 'an array or a Uint16Array, not "12"'],
    [0, [{ ...item, level: 'veryHigh' }], 'one of "low", "very-high", not "veryHigh"'],
    [0, [Promise.resolve(item)], 'an object, not an instance of Promise'],
    [1, { readonly: true }, '(mode) of put must be flags among readOnly, not "readonly"'],
    [1, { readOnly: 'no' }, '(mode.readOnly) of put must be a boolean'],
    [2, { tag: 'count', val: -1 }, '(event.val) of put'],
    [2, 'none', '(event) of put must be an object'],
    [3, ['ab', 1], '(pair[0]) of put must be one Unicode character'],
    [3, ['\ud800', 1], 'one Unicode character'],
    [3, ['a', 2 ** 53], '(pair[1]) of put must be a bigint'],
    [3, ['a'], 'an array of 2, not an array of 1'],
  ];
  for (const [index, value, expected] of cases) {
    await assert.rejects(put(...good.with(index, value as never)), (error: Error) => {
      assert.ok(error instanceof TypeError);
      assert.ok(error.message.startsWith(`argument ${index + 1} `), error.message);
      assert.ok(error.message.includes(expected), error.message);
      return true;
    });
  }
  assert.equal(await put(...good), undefined);
});

test('all missing imports are named before any code runs', async (t) => {
  const program = await parse(`(component
    (import "a:b/c@1.0.0" (instance $c (export "to-string" (func)) (export "g" (func))))
    (core func $f (canon lower (func $c "to-string")))
    (core func $g (canon lower (func $c "g")))
    (core module $m (import "" "f" (func)) (import "" "g" (func))
      (func $start (export "f") unreachable) (start $start))
    (core instance $i (instantiate $m (with "" (instance (export "f" (func $f)) (export "g" (func $g))))))
    (func (export "f") (canon lift (core func $i "f"))))`);
  const node = start(t, { program, imports: { 'a:b/c': { g: 5 } } });
  const message =
    /imports toString of a:b\/c@1.0.0, g of .*; pass imports: \{ 'a:b\/c': \{ toString/;
  await assert.rejects(node.exports, message);
  await assert.rejects(node.started, message);
  assert.equal((await node.exited).status, 125);
});

const command = await parse(`(component
  (import "status" (func $status (result u32)))
  (core func $f (canon lower (func $status)))
  (core module $m (import "" "f" (func $f (result i32))) (func (export "run") (result i32) call $f))
  (core instance $i (instantiate $m (with "" (instance (export "f" (func $f))))))
  (func $run (result (result)) (canon lift (core func $i "run")))
  (instance $cli (export "run" (func $run)))
  (export "wasi:cli/run@0.2.0" (instance $cli)))`);

test('a command can have imports, and its exports reject while it runs', async (t) => {
  const status = Promise.withResolvers<number>();
  const node = start(t, { program: command, imports: { status: () => status.promise } });
  await assert.rejects(node.exports, /is a command/);
  status.resolve(1);
  assert.equal((await node.exited).status, 1);
});

test('shared, the tool and the simulator refuse such components with one sentence', async (t) => {
  for (const [name, program] of Object.entries({ answers, command })) {
    const sentence = /the program [^.\n]*only JavaScript can [^.\n]*; start it with spawn[^.\n]*$/m;
    const node = start(t, { program, name, shared: true, imports: { nowMs: () => 1 } });
    assert.match((await node.exited).message ?? '', sentence);
    await assert.rejects(node.exports, /without the option shared/);
    await assert.rejects(simulation({ nodes: [{ name, program }] }), sentence);
    const path = join(directory, `${name}.wasm`);
    writeFileSync(path, program);
    const { status, stderr } = await run(join(root, 'backtab'), ['run', '--runtime=node', path]);
    assert.equal(status, 125);
    assert.match(stderr, sentence);
  }
});

test("WASI 0.3 and WASI's resources are refused in a component's own interfaces", async (t) => {
  const asynchronous = await component(world('export f: func(bytes: stream<u8>);'));
  await assert.rejects(start(t, { program: asynchronous }).exports, /WASI 0.3 cannot have/);
  const polling = await component(`package test:mine;
    world w { use wasi:io/poll@0.2.0.{pollable}; export f: func(p: pollable); }
    package wasi:io@0.2.0 { interface poll { resource pollable; } }`);
  await assert.rejects(start(t, { program: polling }).exports, /f has WASI's resource pollable/);
});

test('a 64-bit memory is refused before the start, if values pass through it', async (t) => {
  const options = '(memory (core memory $i "memory")) (realloc (core func $i "realloc"))';
  const withMemory64 = (definitions: string): Promise<Uint8Array> =>
    parse(`(component
      (core module $owner (memory (export "memory") i64 1))
      (core module $m (import "" "memory" (memory i64 1))
        (memory (export "small") 1) (export "memory" (memory 0))
        (func (export "realloc") (param i64 i64 i64 i64) (result i64) unreachable)
        (func (export "pointer") (param i64)) (func (export "list") (param i64 i64))
        (func (export "result") (result i64) unreachable) (func (export "zero") (result i32) i32.const 0))
      (core instance $owner (instantiate $owner))
      (core instance $i (instantiate $m (with "" (instance $owner))))
      (func (export "zero") (result u32) (canon lift (core func $i "zero") ${options}))
      ${definitions})`);
  const exporting = (type: string, core: string): string =>
    `(func (export "f") ${type} (canon lift (core func $i "${core}") ${options}))`;
  const importing = (from: string, name: string): string =>
    `(import "${from}" (instance $host (export "${name}" (func (result (tuple u64 u64))))))
    (core func $f (canon lower (func $host "${name}") (memory (core memory $owner "memory"))))
    (core module $user (import "" "f" (func (param i64))))
    (core instance (instantiate $user (with "" (instance (export "f" (func $f))))))`;
  for (const definitions of [
    exporting('(param "text" string)', 'list'),
    exporting('(param "lists" (tuple (list u8)))', 'list'),
    exporting(`(param "many" (tuple ${'u8 '.repeat(17)}))`, 'pointer'),
    exporting('(result (tuple u8 u8))', 'result'),
    importing('test:mine/page', 'pair'),
    importing('wasi:random/insecure-seed@0.2.0', 'insecure-seed'),
  ]) {
    const node = start(t, { program: await withMemory64(definitions) });
    await assert.rejects(
      node.exports,
      /uses a 64-bit memory \(wasm64\) to pass values/,
      definitions,
    );
    assert.equal((await node.exited).status, 125);
  }
  const numbersOnly = await withMemory64(`
    (func (param "text" string) (canon lift (core func $i "list") ${options}))
    (func (export "text") (result string) (canon lift (core func $i "zero") (memory (core memory $i "small"))))`);
  const { zero, text } = await start(t, { program: numbersOnly }).exports;
  assert.deepEqual([await zero(), await text()], [0, '']);
});
