import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTask } from 'node:timers/promises';
import { testHost } from '../host/testing/hosts.ts';
import { Batcher, splitBatch } from './outside/batches.ts';
import { Pacer } from './pacer.ts';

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
  await Promise.resolve();
  await nextTask();
  assert.deepEqual(messages, [[9, 10]]);
});

test('frames leave in two groups of the active connections, without a task', async () => {
  const tasks: (() => void)[] = [];
  let messages: number[] = [];
  let waiting = 0;
  const pacer = new Pacer({ post: (task) => tasks.push(task) }, () => {
    if (waiting > 0) messages.push(waiting);
    waiting = 0;
  });
  const connections = Array.from({ length: 40 }, () => ({}));
  /** Runs turns with a frame of so many connections each, and returns what the last one has cost. */
  const turns = async (count: number, active: number) => {
    let posted = 0;
    for (let turn = 0; turn < count; turn++) {
      messages = [];
      for (const connection of connections.slice(0, active)) {
        waiting++;
        pacer.count(connection);
      }
      await Promise.resolve();
      posted = tasks.length;
      tasks.pop()?.();
    }
    return { messages, posted };
  };
  assert.deepEqual(await turns(20, 40), { messages: [20, 20], posted: 0 });
  // The rest of a group still leaves.
  assert.deepEqual(await turns(1, 23), { messages: [20, 3], posted: 1 });
  assert.deepEqual(await turns(60, 20), { messages: [10, 10], posted: 0 });
  assert.deepEqual(await turns(110, 10), { messages: [10], posted: 1 });
});

test('a batch whose lengths do not add up is refused', () => {
  for (const bytes of [[1], [2, 0, 0, 0, 7], [0, 0, 0, 0, 1], [255, 255, 255, 255]]) {
    assert.equal(splitBatch(Uint8Array.from(bytes)), undefined);
  }
});
