import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ConnectionLimit } from './connection-limit.ts';

/** A limit whose time passes only in `advance`. `admitted` gets what ends each turn. */
function setUp() {
  let now = 0;
  const timers = new Map<() => void, number>();
  const limit = new ConnectionLimit({
    now: () => now,
    post: (callback) => queueMicrotask(callback),
    after(ms, callback) {
      timers.set(callback, now + ms);
      return () => timers.delete(callback);
    },
  });
  const admitted: (() => void)[] = [];
  const advance = async (ms: number): Promise<number> => {
    now += ms;
    for (const [callback, due] of timers) if (due <= now && timers.delete(callback)) callback();
    await setImmediate();
    return admitted.length;
  };
  const ask = (count: number): void => {
    for (let i = 0; i < count; i++) void limit.acquire().then((end) => admitted.push(end));
  };
  return { ask, advance, admitted };
}

test('requests go on together when the previous ones are answered', async () => {
  const { ask, advance, admitted } = setUp();
  ask(10);
  assert.equal(await advance(0), 1);
  admitted[0]?.();
  assert.equal(await advance(0), 7);
  for (const end of admitted.slice(0, 6)) end();
  assert.equal(await advance(0), 7);
  admitted[6]?.();
  assert.equal(await advance(0), 10);
});

test('a slow request delays the others once, by 10 ms', async () => {
  const { ask, advance, admitted } = setUp();
  ask(2);
  assert.equal(await advance(9), 1);
  assert.equal(await advance(1), 2);
  admitted[1]?.();
  ask(1);
  assert.equal(await advance(0), 3);
});
