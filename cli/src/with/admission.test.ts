import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { Admission } from './admission.ts';

function setUp(t: TestContext, limit: number, step: number) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const admission = new Admission(limit, step);
  let events = '';
  return {
    admission,
    ask: (name: string, start = () => Promise.resolve(), { signal } = new AbortController()) =>
      void admission.enter(start, 5000, signal).then(
        () => (events += name),
        () => (events += `!${name}`),
      ),
    /** The clients that were admitted, or with `!` refused, after this much more time. */
    after: async (ms: number) => {
      await turn();
      t.mock.timers.tick(ms);
      await turn();
      return events;
    },
  };
}

test('the window grows only when nothing moves, and up to the limit', async (t) => {
  const { admission, ask, after } = setUp(t, 5, 2);
  for (const name of 'abcdefg') ask(name);
  assert.equal(await after(999), 'ab');
  admission.leave();
  assert.equal(await after(999), 'abc');
  ask('h');
  assert.equal(await after(1), 'abcde');
  assert.equal(await after(1000), 'abcdef');
  assert.equal(await after(4999), 'abcdef');
  admission.leave();
  assert.equal(await after(4999), 'abcdefg');
  assert.equal(await after(1), 'abcdefg!h');
});

test('a slow start is no stall, and a failed start or a client that left takes no room', async (t) => {
  const { ask, after } = setUp(t, 5, 1);
  const [start, client] = [Promise.withResolvers<undefined>(), new AbortController()];
  ask('a', () => start.promise);
  ask('b', undefined, client);
  ask('c');
  assert.equal(await after(60_000), '');
  client.abort();
  assert.equal(await after(0), '!b');
  start.reject(new Error('it has failed'));
  assert.equal(await after(0), '!b!ac');
});
