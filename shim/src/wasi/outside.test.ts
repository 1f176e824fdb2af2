import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Outside } from './outside.ts';

test('a program that keeps changing its signals does not flood the host', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const claimed: number[] = [];
  const caught: number[] = [];
  const outside = new Outside(
    ({ signals }) => claimed.push(signals),
    (signals) => caught.push(signals),
  );
  for (let round = 0; round < 10_000; round++) {
    outside.claim(3);
    assert.equal(caught.at(-1), 3);
    outside.claim(1);
  }
  assert.deepEqual([claimed, outside.catches(1), outside.catches(2)], [[3], true, false]);
  assert.ok(caught.length < 100);
  t.mock.timers.tick(100);
  assert.equal(caught.at(-1), 1);
});
