import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { testSeeds } from '../../../host/testing/seeds.ts';
import { seededRandom } from '../../../net/testing/random.ts';
import { STATE, withExportedState } from './exported-state.ts';

const assemble = async (code: string, more = ''): Promise<Uint8Array<ArrayBuffer>> =>
  new Uint8Array(
    await parse(`(module
      (import "m" "g" (global (mut i32)))
      (type $t (func)) (tag $e) (memory 1) (memory $m 1) (table 1 funcref) (data "") (elem func 0)
      (global f32 (f32.const 1)) (global (mut i64) (i64.const -1)) ${more}
      (func (local i32 (ref null $t)) ${code}))`),
  );

/** One of each kind of operand. They are full of 0x26, the opcode of table.set; 38 is the same. */
const harmless = [
  'i32.const 38',
  'i64.const 0x26ffffffffffffff',
  'f32.const 0x1.4c4c4cp-51',
  'f64.const 0x1.6262626262626p-413',
  'v128.const i64x2 0x2626262626262626 0x2626262626262626',
  'i32.load offset=38',
  'i64.store32 $m offset=38',
  'v128.load8_lane offset=38 15',
  'v128.load64_zero offset=38',
  'i8x16.extract_lane_s 15',
  'i8x16.relaxed_swizzle',
  'i32.atomic.rmw.add offset=38',
  'atomic.fence',
  'memory.copy',
  'memory.init 0',
  'memory.fill',
  'memory.grow',
  'i32.trunc_sat_f32_s',
  'call_indirect (type $t)',
  'return_call 0',
  'br_table 0 0 0',
  'select (result funcref)',
  'block (result (ref null $t)) unreachable end',
  'try_table (catch $e 0) (catch_all 0) end',
  'ref.null $t',
  'table.get 0',
].map((instruction) => `unreachable ${instruction} unreachable`);

test('memories and mutable globals are exported', async () => {
  const module = new WebAssembly.Module(withExportedState(await assemble(harmless.join('\n'))));
  const kinds = WebAssembly.Module.exports(module).map(({ kind }) => kind);
  assert.deepEqual(kinds, ['memory', 'memory', 'global']);
  assert.equal(WebAssembly.Module.customSections(module, STATE).length, 1);
});

test('a module with any other state is left as it is', async () => {
  const changing = ['table.set 0', 'table.grow 0', 'table.fill 0', 'table.copy', 'table.init 0'];
  const modules = await Promise.all([
    ...harmless.map((code) => assemble(`${code.replace(/ unreachable$/, '')} table.set 0`)),
    ...[...changing, 'elem.drop 0', 'data.drop 0', 'ref.i31'].map((code) => assemble(code)),
    assemble('', '(memory 1 2)'),
    assemble('', '(global (mut v128) (v128.const i64x2 0 0))'),
  ]);
  for (const bytes of modules) assert.equal(withExportedState(bytes), bytes);
});

test('a module whose exports follow its code stays invalid', async () => {
  const noExports = [7, 1, 0];
  const bytes = Uint8Array.from([...(await assemble('')), ...noExports]);
  assert.equal(WebAssembly.validate(withExportedState(bytes)), false);
});

for (const seed of testSeeds(2)) {
  test(`rewriting a damaged module does not change whether it is valid (seed ${seed})`, async () => {
    const random = seededRandom(seed);
    const original = await assemble(harmless.join('\n'));
    for (let round = 0; round < 300; round++) {
      const bytes = original.slice();
      bytes[8 + Math.floor(random() * (bytes.length - 8))] = random() * 256;
      assert.equal(
        WebAssembly.validate(withExportedState(bytes)),
        WebAssembly.validate(bytes),
        `round ${round}`,
      );
    }
  });
}

test('a module with a malformed count of exports stays as it is', () => {
  const module = Uint8Array.from([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, 7, 1, 0x80]);
  assert.equal(withExportedState(module), module);
});
