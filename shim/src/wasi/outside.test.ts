import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualHost } from '../host/testing/hosts.ts';
import { Outside } from './outside.ts';

test('a program that keeps changing its signals does not flood the host', async () => {
  const clock = new ManualHost();
  const claimed: number[] = [];
  const caught: number[] = [];
  const outside = new Outside(
    clock,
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
  await clock.advance(100, () => Promise.resolve());
  assert.equal(caught.at(-1), 1);
});
