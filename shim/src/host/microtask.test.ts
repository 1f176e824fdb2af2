import assert from 'node:assert/strict';
import { test } from 'node:test';
import { microtask } from './microtask.ts';

test('callbacks run in order with other microtasks, and what they throw is uncaught', async (t) => {
  const { promise: uncaught, resolve } = Promise.withResolvers();
  process.setUncaughtExceptionCaptureCallback(resolve);
  t.after(() => process.setUncaughtExceptionCaptureCallback(null));
  const order: number[] = [];
  const error = new Error('a defect');
  microtask(() => {
    order.push(1);
    throw error;
  });
  queueMicrotask(() => order.push(2));
  microtask(() => order.push(3));
  assert.equal(await uncaught, error);
  assert.deepEqual(order, [1, 2, 3]);
});
