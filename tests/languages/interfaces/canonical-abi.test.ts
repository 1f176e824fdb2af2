/** The canonical ABI's rules for handles and alignment, towards the page and between components. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { component, start } from './support.ts';

const LENT = /handle 1 was dropped or given away while a call borrows it/;

test("a handle of the page's resource is used again, and cannot be lent and given in one call", async (t) => {
  const program = await component(
    `package test:mine;
    interface page { resource thing { constructor(); } pass: func(lent: list<borrow<thing>>, given: thing); }
    world w { import page; export make: func() -> u32; export pass: func(lent: u32, given: u32); }`,
    `(module (import "test:mine/page" "[constructor]thing" (func $new (result i32)))
      (import "test:mine/page" "pass" (func $pass (param i32 i32 i32)))
      (memory (export "memory") 1) (export "make" (func $new))
      (func (export "pass") (param i32 i32)
        (i32.store (i32.const 0) (local.get 0)) (i32.store (i32.const 4) (local.get 0))
        (call $pass (i32.const 0) (i32.const 2) (local.get 1))))`,
  );
  let passes = 0;
  const imports = { 'test:mine/page': { Thing: Object, pass: () => passes++ } };
  const { make, pass } = await start(t, { program, imports }).exports;
  assert.deepEqual([await make(), await make(), await make()], [1, 2, 3]);
  await pass(1, 2);
  await pass(3, 1);
  assert.deepEqual([await make(), await make(), await make()], [1, 2, 4]);
  await assert.rejects(pass(1, 1), LENT);
  assert.equal(passes, 2);
});

/** The outer component makes handle 1, lends it to an inner one, which calls `back`, and then drops it. */
function lending(back: string, call = '(call $look (i32.const 1))'): Promise<Uint8Array> {
  return parse(`(component
    (type $thing (resource (rep i32)))
    (core func $new (canon resource.new $thing)) (core func $drop (canon resource.drop $thing))
    (core module $back (import "" "drop" (func $drop (param i32))) (func (export "back") ${back}))
    (core instance $back (instantiate $back (with "" (instance (export "drop" (func $drop))))))
    (func $back (canon lift (core func $back "back")))
    (component $inner
      (import "thing" (type $thing (sub resource))) (import "back" (func $back))
      (core func $drop (canon resource.drop $thing)) (core func $back (canon lower (func $back)))
      (core module $m (import "" "drop" (func $drop (param i32))) (import "" "back" (func $back))
        (func (export "look") (param i32)
          (if (i32.ne (local.get 0) (i32.const 1)) (then unreachable))
          (call $back) (call $drop (local.get 0)))
        (func (export "both") (param i32 i32) (call $drop (local.get 0))))
      (core instance $i (instantiate $m (with "" (instance (export "drop" (func $drop)) (export "back" (func $back))))))
      (func (export "look") (param "a" (borrow $thing)) (canon lift (core func $i "look")))
      (func (export "both") (param "a" (borrow $thing)) (param "b" (own $thing)) (canon lift (core func $i "both"))))
    (instance $inner (instantiate $inner (with "thing" (type $thing)) (with "back" (func $back))))
    (core func $look (canon lower (func $inner "look"))) (core func $both (canon lower (func $inner "both")))
    (core module $m
      (import "" "new" (func $new (param i32) (result i32))) (import "" "drop" (func $drop (param i32)))
      (import "" "look" (func $look (param i32))) (import "" "both" (func $both (param i32 i32)))
      (func (export "run") (drop (call $new (i32.const 9))) ${call} (call $drop (i32.const 1))))
    (core instance $i (instantiate $m (with "" (instance (export "new" (func $new)) (export "drop" (func $drop))
      (export "look" (func $look)) (export "both" (func $both))))))
    (func (export "run") (canon lift (core func $i "run"))))`);
}

test('a handle that is lent to a component stays until that call has returned', async (t) => {
  const { run } = await start(t, { program: await lending('') }).exports;
  await run();
  await run();
  for (const program of [
    await lending('(call $drop (i32.const 1))'),
    await lending('', '(call $both (i32.const 1) (i32.const 1))'),
  ]) {
    await assert.rejects((await start(t, { program }).exports).run(), LENT);
  }
});

test('a component can call a function that it has lifted itself, also with overlapping lists', async (t) => {
  const options = '(memory (core memory $i "memory")) (realloc (core func $i "realloc"))';
  const program = await parse(`(component
    (core module $m (memory (export "memory") 1) (data (i32.const 16) "\\01\\02\\03\\04")
      (func (export "realloc") (param i32 i32 i32 i32) (result i32)
        (drop (memory.grow (i32.const 1))) i32.const 18)
      (func (export "load") (param i32 i32) (result i32) (i32.load (local.get 0))))
    (core instance $i (instantiate $m))
    (func $load (param "bytes" (list u8)) (result u32) (canon lift (core func $i "load") ${options}))
    (core func $load (canon lower (func $load) ${options}))
    (core module $caller (import "" "load" (func $load (param i32 i32) (result i32)))
      (func (export "run") (result i32) (call $load (i32.const 16) (i32.const 4))))
    (core instance $caller (instantiate $caller (with "" (instance (export "load" (func $load))))))
    (func (export "run") (result u32) (canon lift (core func $caller "run"))))`);
  const { run } = await start(t, { program }).exports;
  assert.equal(await run(), 0x04030201);
});

interface Passing {
  /** The parameters and the result. */
  readonly type: string;
  readonly encodings?: readonly [caller: string, callee: string];
  /** The caller's core arguments, and its memory from address 0. */
  readonly args: readonly number[];
  readonly data?: Uint8Array;
  /** The callee's core function. */
  readonly callee?: string;
  /** Which call of the callee's `realloc`, counted from 1, returns an odd address. */
  readonly oddCall?: number;
}

/** `run` calls from one component to another. `sizes` returns those that the callee's `realloc` was asked for. */
function passing({
  type,
  encodings = ['utf8', 'utf8'],
  args,
  data,
  callee,
  oddCall = 0,
}: Passing): Promise<Uint8Array> {
  const options = (encoding: string): string =>
    `string-encoding=${encoding} (memory (core memory $i "memory")) (realloc (core func $i "realloc"))`;
  const bytes = Array.from(data ?? [], (byte) => `\\${byte.toString(16).padStart(2, '0')}`);
  return parse(`(component
    (component $callee
      (core module $m (memory (export "memory") 1) (data (i32.const 0) "\\08")
        (func (export "realloc") (param $old i32) (param $had i32) (param i32) (param $size i32) (result i32)
          (local $calls i32)
          (local.set $calls (i32.load (i32.const 4)))
          (if (i32.ne (local.get $old) (i32.shl (local.get $calls) (i32.const 8))) (then unreachable))
          (if (i32.ne (local.get $had) (i32.load8_u offset=7 (local.get $calls))) (then unreachable))
          (i32.store8 offset=8 (local.get $calls) (local.get $size))
          (i32.store (i32.const 4) (local.tee $calls (i32.add (local.get $calls) (i32.const 1))))
          (i32.add (i32.shl (local.get $calls) (i32.const 8)) (i32.eq (local.get $calls) (i32.const ${oddCall}))))
        (func (export "sizes") (result i32) i32.const 0)
        (func (export "f") ${callee ?? '(param i32 i32)'}))
      (core instance $i (instantiate $m))
      (func (export "sizes") (result (list u8)) (canon lift (core func $i "sizes") (memory (core memory $i "memory"))))
      (func (export "f") ${type} (canon lift (core func $i "f") ${options(encodings[1])})))
    (component $caller
      (import "f" (func $f ${type}))
      (core module $libc (memory (export "memory") 1) (data (i32.const 0) "${bytes.join('')}")
        (func (export "realloc") (param i32 i32 i32 i32) (result i32) unreachable))
      (core instance $i (instantiate $libc))
      (core func $f (canon lower (func $f) ${options(encodings[0])}))
      (core module $m (import "" "f" (func $f (param ${'i32 '.repeat(args.length)})))
        (func (export "run") ${args.map((arg) => `i32.const ${arg}`).join(' ')} call $f))
      (core instance $m (instantiate $m (with "" (instance (export "f" (func $f))))))
      (func (export "run") (canon lift (core func $m "run"))))
    (instance $callee (instantiate $callee))
    (instance $caller (instantiate $caller (with "f" (func $callee "f"))))
    (export "run" (func $caller "run")) (export "sizes" (func $callee "sizes")))`);
}

const [COMPACT, TAG] = ['latin1+utf16', 2 ** 31];
const string = '(param "text" string)';

test('every pointer must be aligned, also that of an empty list or string', async (t) => {
  const list = '(param "items" (list u32))';
  const many = { type: `(param "many" (tuple ${'u32 '.repeat(17)}))`, callee: '(param i32)' };
  const pair = '(result (tuple u32 u32))';
  const cases: Passing[] = [
    { type: list, args: [2, 0] },
    { type: list, args: [0, 0], oddCall: 1 },
    { ...many, args: [2] },
    { ...many, args: [0], oddCall: 1 },
    { type: pair, args: [2], callee: '(result i32) i32.const 0' },
    { type: pair, args: [0], callee: '(result i32) i32.const 2' },
    { type: string, encodings: ['utf16', 'utf8'], args: [1, 0] },
    { type: string, encodings: [COMPACT, 'utf8'], args: [1, 0] },
    { type: string, encodings: ['utf8', COMPACT], args: [0, 0], oddCall: 1 },
  ];
  for (const each of cases) {
    const { run } = await start(t, { program: await passing(each) }).exports;
    await assert.rejects(run(), /is not aligned/, JSON.stringify(each));
  }
});

test('transcoding calls realloc as specified, and checks each result', async (t) => {
  const cases: [source: string, target: string, text: string, sizes: number[]][] = [
    ['utf8', 'utf8', 'aé', [3]],
    ['utf16', 'utf8', 'ab', [2]],
    ['utf16', 'utf8', 'aé', [2, 6, 3]],
    ['latin1', 'utf8', 'éé', [2, 4]],
    ['utf8', 'utf16', 'aé', [6, 4]],
    ['latin1', 'utf16', 'aé', [4]],
    ['utf8', COMPACT, 'aé', [3, 2]],
    ['utf8', COMPACT, 'a€', [4, 8, 4]],
    ['utf16', COMPACT, 'a€', [2, 4]],
    ['tagged', COMPACT, 'ab', [4, 2]],
    ['tagged', COMPACT, 'a€', [4]],
  ];
  for (const [source, target, text, expected] of cases) {
    const data = Buffer.from(text, source === 'utf8' || source === 'latin1' ? source : 'utf16le');
    const length = source === 'utf8' ? data.length : text.length + (source === 'tagged' ? TAG : 0);
    const encodings = [source.startsWith('utf') ? source : COMPACT, target] as const;
    const call = { type: string, encodings, args: [0, length], data };
    const { run, sizes } = await start(t, { program: await passing(call) }).exports;
    await run();
    assert.deepEqual([...(await sizes())], expected, `${text} from ${source} to ${target}`);
    if (target === 'utf8' || expected.length === 1) continue;
    const program = await passing({ ...call, oddCall: 2 });
    await assert.rejects((await start(t, { program }).exports).run(), /513 is not aligned/);
  }
});

test("preview 1's adapter, whose realloc cannot grow a block, gets a transcoded string in one", async (t) => {
  const program = await parse(`(component
    (component $provider
      (core module $m (memory (export "memory") 1) (data (i32.const 0) "\\08\\00\\00\\00\\02\\00\\00\\00a\\00\\e9\\00")
        (func (export "f") (result i32) i32.const 0))
      (core instance $i (instantiate $m))
      (func (export "f") (result string) (canon lift (core func $i "f") string-encoding=utf16 (memory (core memory $i "memory")))))
    (component $adapted
      (import "f" (func $f (result string)))
      (core module $libc (memory (export "memory") 1)
        (func (export "cabi_import_realloc") (param $old i32) (param i32 i32 i32) (result i32)
          (if (local.get $old) (then unreachable)) i32.const 64))
      (core instance $i (instantiate $libc))
      (core func $f (canon lower (func $f) (memory (core memory $i "memory")) (realloc (core func $i "cabi_import_realloc"))))
      (core module $m (import "" "f" (func $f (param i32)))
        (func (export "run") (result i32) (call $f (i32.const 8)) i32.const 8))
      (core instance $m (instantiate $m (with "" (instance (export "f" (func $f))))))
      (func (export "run") (result string) (canon lift (core func $m "run") (memory (core memory $i "memory")))))
    (instance $provider (instantiate $provider))
    (instance $adapted (instantiate $adapted (with "f" (func $provider "f"))))
    (export "run" (func $adapted "run")))`);
  const { run } = await start(t, { program }).exports;
  assert.equal(await run(), 'aé');
});
