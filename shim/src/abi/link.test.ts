/** Small components that would take a linker without limits for ever, or overflow its stack. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { linkComponent } from './link.ts';
import { Shims } from './shims.ts';

async function link(definitions: string): Promise<ReturnType<typeof linkComponent>> {
  return linkComponent(new Uint8Array(await parse(`(component $root ${definitions})`)));
}

function chain(length: number, define: (index: number) => string): string {
  return Array.from({ length }, (_, index) => define(index)).join(' ');
}

test('a type that doubles at each level, or is nested too deeply, is refused', async () => {
  const doubling = (levels: number) =>
    link(`(type u8) ${chain(levels, (i) => `(type (tuple ${i} ${i}))`)}`);
  await doubling(18);
  await assert.rejects(doubling(60), /a type of more than a million parts/);
  await assert.rejects(link(`(type u8) ${chain(300, (i) => `(type (list ${i}))`)}`), /nested/);
});

test('components that instantiate too many others, or themselves, are refused', async () => {
  const twice = (index: number): string =>
    `(component (alias outer $root ${index} (component)) ${chain(2, () => '(instance (instantiate 0))')})`;
  await assert.rejects(
    link(`(component) ${chain(60, twice)} (instance (instantiate 60))`),
    /more than 10000/,
  );
  await assert.rejects(
    link(`${twice(0)} (instance (instantiate 0))`),
    /components that are nested/,
  );
});

test('a shim whose slot leads back to itself is not bypassed', async () => {
  const { instances } = await link(`
    (core module $shim (table (export "$imports") 1 funcref) (func (export "0")))
    (core module $fixup (import "" "0" (func)) (import "" "$imports" (table 1 funcref)))
    (core instance $shim (instantiate $shim))
    (core instance (instantiate $fixup (with "" (instance $shim))))`);
  const shims = new Shims(instances);
  assert.deepEqual(
    instances.map((instance) => shims.isIdle(instance)),
    [false, false],
  );
});
