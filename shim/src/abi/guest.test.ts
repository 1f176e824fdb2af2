import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { setImmediate as nextTask } from 'node:timers/promises';
import { hostWith } from '../host/testing/hosts.ts';
import { Guest } from './guest.ts';
import { HandleTable } from './handles.ts';
import { Suspensions } from './suspensions.ts';

function guestAt(now: () => number): Guest {
  return new Guest(new HandleTable([]), new Suspensions(hostWith({ now })));
}

/** A guest, and what lets it compute for a while: whether the event loop was due a turn in that time. */
function computingGuest(): (milliseconds: number) => boolean {
  let now = 0;
  const guest = guestAt(() => now);
  return (milliseconds) => {
    let isDue = false;
    for (const end = now + milliseconds; now < end; now += 0.5) {
      for (let call = 0; call < 300; call++) isDue ||= guest.turnDue();
    }
    return isDue;
  };
}

suite('The event loop', () => {
  test('gets a turn from a guest that computes', () => {
    const compute = computingGuest();
    assert.equal(compute(10), true);
  });

  test('gets a turn soon from a guest whose calls take long', () => {
    let now = 0;
    const guest = guestAt(() => now++);
    let calls = 1;
    for (; !guest.turnDue(); now++) calls++;
    assert.ok(calls < 400, `${calls} calls`);
  });

  test('gets a turn from a guest that is always resumed at once', async () => {
    const compute = computingGuest();
    let isDue = false;
    for (let round = 0; round < 20; round++) {
      isDue ||= compute(1);
      await Promise.resolve();
    }
    assert.equal(isDue, true);
  });

  test('has its turns while a guest waits for messages', async () => {
    const compute = computingGuest();
    for (let round = 0; round < 20; round++) {
      assert.equal(compute(2), false);
      await nextTask();
    }
  });
});
