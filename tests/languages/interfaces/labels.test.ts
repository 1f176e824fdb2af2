/** Imports and exports whose names have attributes, such as `import primary: store;`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { component, start } from './support.ts';

const store = 'interface store { resource bucket { constructor(); size: func() -> u32; } }';

test('two labels of one interface are two imports, each with its own resources', async (t) => {
  const importing = (label: string): string =>
    `(import "${label}" "[constructor]bucket" (func $new-${label} (result i32)))
    (import "${label}" "[method]bucket.size" (func $size-${label} (param i32) (result i32)))`;
  const program = await component(
    `package test:mine@1.0.0; ${store}
    world w { import main-store: store; import spare: store; export sum: func() -> u32; export mix: func() -> u32; }`,
    `(module ${importing('main-store')} ${importing('spare')}
      (func (export "sum") (result i32)
        (i32.add (call $size-main-store (call $new-main-store)) (call $size-spare (call $new-spare))))
      (func (export "mix") (result i32) (call $size-spare (call $new-main-store))))`,
  );
  const storeOf = (size: number): object => ({
    Bucket: class {
      size = (): number => size;
    },
  });
  const imports = { 'main-store': storeOf(40), spare: storeOf(2) };
  const { sum, mix } = await start(t, { program, imports }).exports;
  assert.equal(await sum(), 42);
  await assert.rejects(mix(), /handle 3 is of kind/);
  const lacking = start(t, { program, imports: { 'main-store': storeOf(1) } });
  await assert.rejects(lacking.exports, /pass imports: \{ 'spare': \{ Bucket/);
});

test('labeled exports are in camel case, each with its own classes', async (t) => {
  const exporting = (label: string, size: number): string =>
    `(func (export "${label}#[constructor]bucket") (result i32) (call $new-${label} (i32.const ${size})))
    (func (export "${label}#[method]bucket.size") (param i32) (result i32) (local.get 0))`;
  const importing = (label: string): string =>
    `(import "[export]${label}" "[resource-new]bucket" (func $new-${label} (param i32) (result i32)))`;
  const program = await component(
    `package test:mine; ${store} world w { export main-store: store; export spare: store; }`,
    `(module ${importing('main-store')} ${importing('spare')}
      ${exporting('main-store', 40)} ${exporting('spare', 2)})`,
  );
  const { mainStore, spare } = await start(t, { program }).exports;
  const [large, small] = [await new mainStore.Bucket(), await new spare.Bucket()];
  assert.deepEqual([await large.size(), await small.size()], [40, 2]);
  await assert.rejects(large.size.call(small), TypeError);
});

/** A library whose `read` returns what `now` of an imported interface does. */
function reading(name: string): Promise<Uint8Array> {
  return parse(`(component
    (import ${name} (instance $clock (export "now" (func (result u64)))))
    (core func $now (canon lower (func $clock "now")))
    (core module $m (import "" "now" (func $now (result i64))) (export "read" (func $now)))
    (core instance $i (instantiate $m (with "" (instance (export "now" (func $now))))))
    (func (export "read") (result u64) (canon lift (core func $i "read"))))`);
}

test('the page supplies a labeled interface of WASI, as in jco', async (t) => {
  const program = await reading(
    '"fake" (implements "wasi:clocks/monotonic-clock@0.2.0") (external-id "//fake")',
  );
  const { read } = await start(t, { program, imports: { fake: { now: () => 7n } } }).exports;
  assert.equal(await read(), 7n);
});

test("a version's suffix belongs to the name", async (t) => {
  const program = await reading('"wasi:clocks/monotonic-clock@0.2" (version-suffix ".6")');
  const { read } = await start(t, { program }).exports;
  assert.equal(typeof (await read()), 'bigint');
});

test("the suffix of an implemented interface's version does not belong to the label", async (t) => {
  const program = await reading(
    '"fake" (implements "wasi:clocks/monotonic-clock@0.2") (version-suffix ".6")',
  );
  const { read } = await start(t, { program, imports: { fake: { now: () => 7n } } }).exports;
  assert.equal(await read(), 7n);
});
