import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BusyPoll } from './busy-poll.ts';

test('it polls for a fast client, seldom for a slow one, and never without end', () => {
  const tasks: (() => void)[] = [];
  let now = 0;
  const poll = new BusyPoll({ now: () => now, post: (task) => void tasks.push(task) });
  /** Returns how many of the answers were followed by a poll. */
  const converse = (answers: number, thinkMs: number): number => {
    let polled = 0;
    for (let count = 0; count < answers; count++) {
      poll.noteAnswer();
      polled += tasks.length;
      for (const end = now + thinkMs; now < end; now += 0.05) tasks.shift()?.();
      if (thinkMs > 1) assert.equal(tasks.length, 0);
      poll.noteRequest();
      tasks.shift()?.();
      assert.equal(tasks.length, 0);
    }
    return polled;
  };
  assert.equal(converse(100, 0.1), 100);
  assert.ok(converse(1000, 2) < 25);
  converse(65, 0.1);
  assert.equal(converse(100, 0.1), 100);
});
