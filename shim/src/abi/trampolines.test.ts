import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from '@bytecodealliance/jco-transpile/wasm-tools';
import { hostWith, testHost } from '../host/testing/hosts.ts';
import { DONE, Guest, TRAP, WAIT, type WaitingCall } from './guest.ts';
import { HandleTable } from './handles.ts';
import { Suspensions } from './suspensions.ts';
import { makeTrampolines, type Lower } from './trampolines.ts';

/** Makes one trampoline and a promising function that calls it. */
function only(
  lower: Lower,
  guest = new Guest(new HandleTable([]), new Suspensions(testHost)),
): {
  direct: (...args: unknown[]) => unknown;
  promising: (...args: unknown[]) => Promise<unknown>;
} {
  const fn = makeTrampolines(new Map([['f', lower]]), guest).get('f');
  assert.ok(typeof fn === 'function');
  // An exported function: it takes any arguments and returns anything.
  const direct = fn as (...args: unknown[]) => unknown;
  return { direct, promising: WebAssembly.promising(direct) };
}

test('a call that is done at once does not reach the second half', () => {
  const calls: unknown[] = [];
  const { direct } = only({
    params: ['i32', 'count', 'i64'],
    result: 'none',
    begin: (...args: number[]) => {
      calls.push(args);
      return DONE;
    },
    end: () => assert.fail('reached'),
  });
  assert.equal(direct(7, 2n ** 53n - 1n, 5n), undefined);
  assert.deepEqual(calls, [[7, 2 ** 53 - 1, 5n]]);
});

test('counts beyond 2^53 arrive rounded but not below it', () => {
  const seen: number[] = [];
  const { direct } = only({
    params: ['count'],
    result: 'none',
    begin: (count: number) => {
      seen.push(count);
      return 0;
    },
    end: undefined,
  });
  for (const count of [0n, 2n ** 53n + 1n, 2n ** 64n - 1n]) direct(BigInt.asIntN(64, count));
  assert.deepEqual(seen, [0, 2 ** 53, 2 ** 64]);
});

test('a call that waits ends in the second half, with the same arguments', async () => {
  const guest = new Guest(new HandleTable([]), new Suspensions(testHost));
  const later = new Promise<number>((resolve) => {
    setImmediate(() => resolve(1));
  });
  const { promising } = only(
    {
      params: ['i32', 'count'],
      result: 'i32',
      begin: () => guest.waitFor(later),
      end: (...[value, count, call]: [number, number, WaitingCall<number>]) =>
        value + count + call.result(),
    },
    guest,
  );
  assert.equal(await promising(40, 1n), 42);
});

test('a call that gives way to the event loop begins anew after its turn', async () => {
  const events: string[] = [];
  for (const end of [undefined, () => assert.fail('reached')]) {
    const { promising } = only({
      params: ['i32'],
      result: 'i32',
      begin: (value: number) => {
        events.push('begin');
        return events.length === 1 ? WAIT : value;
      },
      end,
    });
    setImmediate(() => events.push('turn'));
    assert.equal(await promising(42), 42);
    assert.deepEqual(events.splice(0), ['begin', 'turn', 'begin']);
  }
});

test('calls that wait at the same time end with what is theirs, in any order', async () => {
  const guest = new Guest(new HandleTable([]), new Suspensions(testHost));
  const waiting = new Map<number, { resolve(value: number): void; reject(error: unknown): void }>();
  const { promising } = only(
    {
      params: ['i32'],
      result: 'i32',
      begin: (key: number) =>
        guest.waitFor(
          new Promise<number>((resolve, reject) => {
            waiting.set(key, { resolve, reject });
          }),
        ),
      end: (...[key, call]: [number, WaitingCall<number>]) => {
        try {
          return 10 * key + call.result();
        } catch (error) {
          return Number(error);
        }
      },
    },
    guest,
  );
  const results = [1, 2, 3].map((key) => promising(key));
  waiting.get(3)?.resolve(3);
  waiting.get(1)?.reject(99);
  waiting.get(2)?.resolve(2);
  assert.deepEqual(await Promise.all(results), [99, 22, 33]);
});

test('a call that could not wait leaves nothing to the next', async () => {
  let now = 0;
  const host = hostWith({ now: () => (now += 1000) });
  const guest = new Guest(new HandleTable([]), new Suspensions(host));
  let first = true;
  const { direct, promising } = only(
    {
      params: [],
      result: 'i32',
      begin: () => {
        if (first) return guest.waitFor(Promise.resolve(1));
        return guest.turnDue() ? WAIT : 2;
      },
      end: (call: WaitingCall<number>) => call.result(),
    },
    guest,
  );
  // Only what runs on a stack of its own can wait.
  assert.throws(() => direct(), { name: 'SuspendError' });
  first = false;
  for (let calls = 0; calls < 1000; calls++) assert.equal(await promising(), 2);
});

test('values come back as they are', () => {
  const values = (result: Lower['result'], value: number | bigint): unknown =>
    only({ params: [], result, begin: () => value, end: undefined }).direct();
  assert.equal(values('i32', 2 ** 28 - 1), 2 ** 28 - 1);
  assert.equal(values('s32', -3600), -3600);
  assert.equal(values('count', 2 ** 53 - 1), 2n ** 53n - 1n);
  assert.equal(values('u64', -1n), -1n);
});

test('each kind of result can trap', async () => {
  const guest = new Guest(new HandleTable([]), new Suspensions(testHost));
  const raise = (lower: Lower): (() => unknown) => only(lower, guest).direct;
  const trap = { name: 'RuntimeError' };
  assert.throws(raise({ params: [], result: 'none', begin: () => TRAP, end: undefined }), trap);
  assert.throws(raise({ params: [], result: 'i32', begin: () => TRAP, end: undefined }), trap);
  assert.throws(raise({ params: [], result: 's32', begin: () => NaN, end: undefined }), trap);
  assert.throws(raise({ params: [], result: 'count', begin: () => NaN, end: undefined }), trap);
  const viaFlag = (): bigint => {
    guest.trapFlag.value = 1;
    return 0n;
  };
  assert.throws(raise({ params: [], result: 'u64', begin: viaFlag, end: undefined }), trap);
  const begin = (): number => guest.waitFor(Promise.resolve());
  for (const result of ['none', 'i32'] as const) {
    const { promising } = only({ params: [], result, begin, end: () => TRAP }, guest);
    await assert.rejects(promising(), trap);
  }
});

test('a trap passes by the cleanup code that an exception would run', async () => {
  const binary = new Uint8Array(
    await parse(`(module
      (import "" "f" (func $f))
      (global $cleaned (export "cleaned") (mut i32) (i32.const 0))
      (func (export "run")
        (block $caught (try_table (catch_all $caught) (call $f)))
        (global.set $cleaned (i32.const 1))))`),
  );
  const run = (f: WebAssembly.ImportValue): unknown => {
    const instance = new WebAssembly.Instance(new WebAssembly.Module(binary), { '': { f } });
    const { run: start, cleaned } = instance.exports;
    assert.ok(typeof start === 'function' && cleaned instanceof WebAssembly.Global);
    try {
      // An exported function without parameters.
      (start as () => void)();
    } catch (error) {
      assert.ok(error instanceof WebAssembly.RuntimeError);
    }
    return cleaned.value;
  };
  const { direct } = only({ params: [], result: 'none', begin: () => TRAP, end: undefined });
  assert.equal(run(direct), 0);
  // The control: what the lowers must never do.
  assert.equal(
    run(() => {
      throw new Error('thrown through the guest');
    }),
    1,
  );
});
