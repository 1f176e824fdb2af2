import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  flatten,
  layoutOf,
  lift,
  load,
  lower,
  store,
  type CoreValue,
  type Side,
  type Value,
} from './canonical.ts';
import { makeComponentCall } from './component-call.ts';
import type { ValueType } from './component-types.ts';
import { Trap } from './errors.ts';
import { GuestMemory } from './guest-memory.ts';
import type { StringEncoding } from './link.ts';
import { SharedHandleTable } from './shared-handles.ts';

/** A component without code: its realloc gives out one address after the other. */
function side(encoding: StringEncoding): Side {
  const memory = new GuestMemory(encoding);
  const linear = new WebAssembly.Memory({ initial: 1 });
  let heap = 1024;
  memory.attach(linear, (_old, _oldSize, alignment, size) => {
    // Every view is detached each time.
    linear.grow(1);
    const pointer = Math.ceil(heap / alignment) * alignment;
    heap = pointer + size;
    return pointer;
  });
  return { memory, handles: new SharedHandleTable(['thing']), component: 0, kindOf: () => 0 };
}

const [u8, u16, s64, f32, f64]: ValueType[] = (['u8', 'u16', 's64', 'f32', 'f64'] as const).map(
  (kind) => ({ kind }),
);
const text: ValueType = { kind: 'string' };
const record = (...fields: (ValueType | undefined)[]): ValueType => ({
  kind: 'record',
  fields: fields.filter((field) => field !== undefined),
});
const variant = (...cases: (ValueType | undefined)[]): ValueType => ({ kind: 'variant', cases });
const list = (element: ValueType): ValueType => ({ kind: 'list', element });

const samples: readonly (readonly [string, ValueType, Value])[] = [
  ['bool', { kind: 'bool' }, 1],
  ['s8', { kind: 's8' }, 0x80],
  ['u32', { kind: 'u32' }, -1],
  ['char', { kind: 'char' }, 0x1f600],
  ['flags', { kind: 'flags', count: 9 }, 0x101],
  ['string', text, 'naïve €😀'],
  ['empty string', text, ''],
  ['list<u8>', list({ kind: 'u8' }), Uint8Array.of(1, 2, 255)],
  [
    'list of records',
    list(record(u8, text, u16)),
    [
      [1, 'a', 2],
      [3, 'é', 65535],
    ],
  ],
  ['record with padding', record(u8, s64, u8, f64), [1, -(2n ** 63n), 2, Math.PI]],
  ['f32 in an i32', variant(f32, { kind: 'u32' }), { index: 0, payload: -1.5 }],
  ['f32 in an i64', variant(f32, s64), { index: 0, payload: 0.25 }],
  ['f64 in an i64', variant(f64, { kind: 's64' }), { index: 0, payload: Math.E }],
  ['string beside an s64', variant(text, s64, undefined), { index: 0, payload: 'beside' }],
  ['s64 beside a string', variant(text, s64, undefined), { index: 1, payload: -5n }],
  ['no payload', variant(text, s64, undefined), { index: 2, payload: undefined }],
  [
    'a case beyond 255',
    variant(...Array.from({ length: 300 }, () => undefined), u8),
    { index: 300, payload: 7 },
  ],
];

for (const encoding of ['utf8', 'utf16', 'latin1+utf16'] as const) {
  test(`values arrive as they were, in core values and in memory, with strings as ${encoding}`, () => {
    for (const [what, type, value] of samples) {
      const to = side(encoding);
      const flat: CoreValue[] = [];
      lower(to, type, value, flat);
      assert.equal(flat.length, flatten(type).length, what);
      to.memory.renew();
      assert.deepEqual(lift(to, type, flat.values()), value, what);
      const { size, alignment } = layoutOf(type);
      const at = to.memory.allocate(alignment, size);
      store(to, type, value, at);
      to.memory.renew();
      assert.deepEqual(load(to, type, at), value, what);
    }
  });
}

test('types lie in memory as the canonical ABI says', () => {
  for (const [type, size, alignment] of [
    [record(u8, s64, u8), 24, 8],
    [record(u8, u16, u8), 6, 2],
    [variant(undefined, u8), 2, 1],
    [variant(undefined, s64), 16, 8],
    [variant(text, u8), 12, 4],
    [{ kind: 'flags', count: 17 }, 4, 4],
  ] as const) {
    const layout = layoutOf(type);
    assert.deepEqual([layout.size, layout.alignment], [size, alignment], JSON.stringify(type));
  }
});

test('what is no value of its type traps', () => {
  const from = side('utf16');
  for (const [type, flat] of [
    [{ kind: 'char' }, [0xd800]],
    [{ kind: 'char' }, [0x110000]],
    [variant(undefined, undefined), [2]],
    [text, [1, 2]],
    [text, [0, 2 ** 30]],
    [list({ kind: 'u32' }), [2, 1]],
    [list({ kind: 'u32' }), [0, -1]],
    [{ kind: 'own', resource: { kind: 'host', name: 'thing' } }, [1]],
  ] as const) {
    assert.throws(() => lift(from, type, flat.values()), Trap, JSON.stringify(type));
  }
});

test('a borrowed handle cannot be given away, and its object survives it', () => {
  const table = new SharedHandleTable(['thing']);
  let disposed = 0;
  const thing = { [Symbol.dispose]: (): void => void (disposed += 1) };
  const handle = table.borrow(thing, 0);
  const [loan] = table.takeLoans();
  assert.deepEqual([loan?.isOver, table.takeLoans()], [false, []]);
  assert.throws(() => table.take(handle, 0), Trap);
  assert.throws(() => table.release(handle, 0), Trap);
  table.drop(handle, 0);
  assert.deepEqual([loan?.isOver, table.isBorrowed(handle)], [true, false]);
  // A later call may be lent something under the same number.
  assert.equal(table.borrow(thing, 0), handle);
  assert.equal(loan?.isOver, true);
  table.dropAll();
  assert.equal(disposed, 0);
  table.drop(table.add(thing, 0, 0), 0);
  assert.equal(disposed, 1);
});

test('a handle that is taken out leaves what depended on it alive', () => {
  const table = new SharedHandleTable(['thing']);
  const parent = table.add({}, 0, 0);
  const child = table.add({}, 0, parent);
  table.take(parent, 0);
  const next = table.add({}, 0, 0);
  table.drop(child, 0);
  table.drop(next, 0);
  assert.equal(table.size, 0);
});

test('parameters and results that are too many for core values go through memory', async () => {
  const [caller, provider] = [side('utf16'), side('utf8')];
  const params: ValueType[] = [
    text,
    ...Array.from({ length: 16 }, () => ({ kind: 'u8' }) as const),
  ];
  const given = ['smörgås', ...Array.from({ length: 16 }, (_, i) => i)];
  const freed: CoreValue[] = [];
  const call = makeComponentCall({ kind: 'function', params, result: text }, caller, provider, {
    enter: () => undefined,
    // The callee: it returns where its first parameter lies.
    call: (...args) => {
      assert.equal(args.length, 1);
      provider.memory.renew();
      assert.deepEqual(load(provider, record(...params), Number(args[0])), given);
      return Promise.resolve(args[0]);
    },
    postReturn: (pointer) => freed.push(pointer),
  });
  const at = caller.memory.allocate(4, 24);
  store(caller, record(...params), given, at);
  const result = caller.memory.allocate(4, 8);
  assert.equal(await call(at, result), undefined);
  caller.memory.renew();
  assert.equal(load(caller, text, result), 'smörgås');
  assert.equal(freed.length, 1);
});
