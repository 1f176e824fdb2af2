import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hostWith } from './testing/hosts.ts';
import { TimeSlice } from './time-slice.ts';

test('messages renew the time slice only where each is a task', () => {
  const receive = (hasTaskPerMessage: boolean) => {
    let [now, posted] = [0, 0];
    const slice = new TimeSlice(
      hostWith({ hasTaskPerMessage, now: () => now, post: () => posted++ }),
    );
    let wasOver = false;
    for (; now < 20; now++) {
      slice.messageArrived();
      wasOver ||= slice.isOver();
    }
    return { wasOver, posted };
  };
  assert.deepEqual(receive(true), { wasOver: false, posted: 0 });
  assert.deepEqual(receive(false), { wasOver: true, posted: 1 });
});
