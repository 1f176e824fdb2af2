import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { mainModuleOf } from '../wasi/processes/image.ts';
import { withBallast } from './ballast.ts';
import { readOutline } from './component.ts';

const FUNCTIONS = `(import "host" "f" (func)) (func (export "seven") (result i32) i32.const 7)`;

async function ballasted(fields: string) {
  const given = new Uint8Array(
    await parse(`(component (core module) (core module ${fields}) (import "a" (func)))`),
  );
  return { given, result: withBallast(given, mainModuleOf(given) ?? assert.fail(), 'ballast') };
}

test('a module with ballast keeps its functions, and its component the other sections', async () => {
  const { given, result } = await ballasted(FUNCTIONS);
  assert.deepEqual(readOutline(result), readOutline(given));
  const { start, end } = mainModuleOf(result) ?? assert.fail();
  const imports = { host: { f: () => assert.fail() } };
  const { instance } = await WebAssembly.instantiate(result.subarray(start, end), imports);
  const { seven, ballast } = instance.exports as Record<string, (turns?: number) => unknown>;
  assert.equal(seven?.(), 7);
  assert.ok(ballast);
  assert.equal(ballast(3), undefined);
});

test('a module that stubs cannot instantiate gets no ballast', async () => {
  for (const fields of [`(import "host" "m" (memory 1)) ${FUNCTIONS}`, `${FUNCTIONS} (start 0)`]) {
    const { given, result } = await ballasted(fields);
    assert.equal(result, given);
  }
});
