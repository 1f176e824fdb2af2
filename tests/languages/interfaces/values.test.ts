/** Maps, typed arrays and the payloads of errors, through a component that hands its arguments to its imports. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { runInNewContext } from 'node:vm';
import { ComponentError } from 'backtab';
import { typedArrays } from '../../../shim/src/abi/typed-arrays.ts';
import { copyNumbers } from '../../../shim/src/interfaces/number-lists.ts';
import { fromScript } from '../../../shim/src/interfaces/values.ts';
import type { ScriptType } from '../../../shim/src/wasi/interfaces/calls.ts';
import { echoing, start } from './support.ts';

/** Starts a node whose export `pass0` calls this import, with one argument of the result's type. */
async function echo(t: TestContext, type: string, pass0: unknown, definitions: string[] = []) {
  const program = await echoing(definitions, [[type, type]]);
  const { api } = await start(t, { program, imports: { 'test:mine/page': { pass0 } } }).exports;
  return api.pass0 as (value: unknown) => Promise<unknown>;
}

const pairs = Object.entries({ b: 2, a: 1 });

test('a Map of any realm is a map, as an argument and as the result of an import', async (t) => {
  class Scores extends Map<string, number> {
    override readonly [Symbol.toStringTag] = 'Scores';
  }
  const foreign: unknown = runInNewContext('new Map(pairs)', { pairs });
  for (const map of [new Map(pairs), foreign, new Scores(pairs), pairs]) {
    const received: unknown[] = [];
    const pass = await echo(t, 'map<string, u32>', (given: unknown) => (received.push(given), map));
    assert.deepEqual([await pass(map), received], [pairs, [pairs]]);
  }
});

test('a Map is accepted inside other types, and its pairs pass on to another node', async (t) => {
  const type = 'result<option<list<entry>>, map<u8, bool>>';
  const definitions = ['record entry { rows: map<u64, map<string, u32>> }'];
  const inner = await echo(t, type, (whole: unknown) => whole, definitions);
  const outer = await echo(t, type, inner, definitions);
  const val = [{ rows: new Map([[7n, new Map(pairs)]]) }, { rows: new Map() }];
  assert.deepEqual(await outer({ tag: 'ok', val }), [{ rows: [[7n, pairs]] }, { rows: [] }]);
  await assert.rejects(outer({ tag: 'err', val: new Map([[1, true]]) }), { payload: [[1, true]] });
});

test('a wrong map is refused with the place of the mistake', async (t) => {
  const pass = await echo(t, 'map<string, u32>', (map: unknown) => map);
  await assert.rejects(pass(new Map([['a', -1]])), /\(p0\[0\]\[1\]\) of pass0 must be an integer/);
  for (const wrong of [{ a: 1 }, new Set(pairs), new WeakMap(), { [Symbol.toStringTag]: 'Map' }])
    await assert.rejects(pass(wrong), /must be an array or a Map/);
  await assert.rejects((await echo(t, 'list<u8>', () => []))(new Map()), /an instance of Map/);
});

test('each view is copied whole, with the values and the errors that an array has', () => {
  const edges = [0, 7, 8, 15, 16, 31, 32, 53, 63, 64].flatMap((bits) => {
    const power = 2n ** BigInt(bits);
    return [power - 1n, power, -power, -power - 1n];
  });
  const names = Object.values(typedArrays).map((Typed) => Typed?.name ?? '');
  const sender = { transfer: [], handleOf: () => assert.fail() };
  for (const name of [...names, 'Uint8ClampedArray', 'Float16Array']) {
    const Foreign = runInNewContext(`globalThis.${name}`) as Uint8ArrayConstructor | undefined;
    const items = name.startsWith('Big') ? edges : [...edges.map(Number), -0, 0.1, NaN, Infinity];
    const all = Foreign?.from(items as number[]) ?? [];
    for (const [kind, Typed = assert.fail()] of Object.entries(typedArrays)) {
      const type = { kind: 'list', element: { kind } } as ScriptType;
      const outcome = (list: unknown): unknown => {
        try {
          return Array.from(fromScript(type, list, sender) as Uint8Array);
        } catch (error) {
          return error;
        }
      };
      for (let i = 0; i < all.length; i++) {
        const view = (all as Uint8Array).subarray(i, i + 2);
        const [what, expected] = [`${name} ${view.join()} as ${kind}`, outcome([...view])];
        assert.deepEqual(outcome(view), expected, what);
        assert.equal(copyNumbers(kind, Typed, view) !== undefined, Array.isArray(expected), what);
      }
    }
  }
});

test("a canvas's pixels cross in both directions, and the caller keeps them", async (t) => {
  const pixels = Uint8ClampedArray.from({ length: 100_000 }, (_, i) => i % 251);
  const image = { pixels: pixels.subarray(3) };
  const expected = { pixels: Uint8Array.from(image.pixels) };
  const check = (given: unknown): unknown => (assert.deepEqual(given, expected), image);
  const pass = await echo(t, 'image', check, ['record image { pixels: list<u8> }']);
  assert.deepEqual(await pass(image), expected);
  assert.equal(pixels.length, 100_000);
});

test("an error's message shows its payload", async (t) => {
  const definitions = [
    'enum level { very-high }',
    'record place { line: u32, file: option<string> }',
    'variant failure { gone, code(u32), at(place) }',
  ];
  const cases: [type: string, payload: unknown, text: string][] = [
    ['u32', 0, '0'],
    ['s64', -(2n ** 63n), '-9223372036854775808'],
    ['bool', false, 'false'],
    ['f64', NaN, 'NaN'],
    ['tuple<char, list<u8>>', ['é', Uint8Array.of(1, 2)], '["é", [1, 2]]'],
    ['failure', { tag: 'gone' }, '{ tag: "gone" }'],
    ['failure', { tag: 'code', val: 404 }, '{ tag: "code", val: 404 }'],
    [
      'failure',
      { tag: 'at', val: { line: 1, file: 'a' } },
      '{ tag: "at", val: { line: 1, file: "a" } }',
    ],
    ['list<u8>', new Uint8Array(1_000_000), `[${'0, '.repeat(66)}0…`],
    ['string', 'no such key', 'no such key'],
    ['level', 'very-high', 'very-high'],
  ];
  const signatures = cases.map(([type]) => [`result<_, ${type}>`]);
  const page = Object.fromEntries(
    cases.map(([, payload], i) => [`pass${i}`, () => Promise.reject(new ComponentError(payload))]),
  );
  const program = await echoing(definitions, signatures);
  const { api } = await start(t, { program, imports: { 'test:mine/page': page } }).exports;
  for (const [i, [, payload, text]] of cases.entries()) {
    const message = typeof payload === 'string' ? text : `pass${i} has returned an error: ${text}`;
    await assert.rejects(api[`pass${i}`](), { name: 'ComponentError', message, payload });
    assert.equal(new ComponentError(payload).message, text);
  }
});

test('a given message stays, and any payload makes an error', () => {
  assert.equal(new ComponentError(404, 'not found').message, 'not found');
  const closed = {
    get size() {
      throw new Error('closed');
    },
  };
  for (const payload of [undefined, new Date(), () => 1, closed])
    assert.equal(new ComponentError(payload).message, 'see error.payload');
  const cycle: unknown[] = [];
  cycle.push(cycle);
  assert.equal(new ComponentError(cycle).message, '[[[[…]]]]');
});
