import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTask } from 'node:timers/promises';
import { testHost } from '../host/testing/hosts.ts';
import { Batcher, splitBatch } from './outside/batches.ts';

/** A batcher, and the packets of each message that it has sent. */
function batcher() {
  const messages: number[][] = [];
  const batches = new Batcher(testHost, Uint8Array.of(255), (message) => {
    const packets = message[0] === 255 ? splitBatch(message.subarray(1)) : [message];
    messages.push(packets?.flatMap((packet) => [...packet]) ?? []);
  });
  const add = (...packets: number[]) => {
    for (const packet of packets) batches.add(Uint8Array.of(packet));
  };
  return { add, messages };
}

test('a single packet leaves at once, and after a turn with several they leave together', async () => {
  const { add, messages } = batcher();
  add(1, 2, 3);
  assert.deepEqual(messages.splice(0), [[1]]);
  await Promise.resolve();
  add(4, 5);
  await Promise.resolve();
  assert.deepEqual(messages.splice(0), [
    [2, 3],
    [4, 5],
  ]);
  for (let turn = 0; turn < 8; turn++) {
    add(6);
    await Promise.resolve();
  }
  add(7);
  assert.deepEqual(messages.at(-1), [7]);
});

test('with many clients, packets wait for the tasks that are queued', async () => {
  const { add, messages } = batcher();
  add(1, 2, 3, 4, 5, 6, 7, 8);
  await Promise.resolve();
  messages.length = 0;
  setImmediate(() => add(10));
  add(9);
  await nextTask();
  assert.deepEqual(messages, [[9, 10]]);
});

test('a batch whose lengths do not add up is refused', () => {
  for (const bytes of [[1], [2, 0, 0, 0, 7], [0, 0, 0, 0, 1], [255, 255, 255, 255]]) {
    assert.equal(splitBatch(Uint8Array.from(bytes)), undefined);
  }
});
