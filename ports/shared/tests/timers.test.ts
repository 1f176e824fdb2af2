import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { sleep } from 'backtab/server';
import { watchingLocks } from '../client/lock-watch.ts';
import { every, now } from '../client/timers.ts';

const fakes: Record<string, (t: TestContext) => void> = {
  "node:test's": (t) => t.mock.timers.enable(),
  "Sinon's"(t) {
    const clock = { _setInterval: setInterval, _clearInterval: clearInterval };
    const fake = Object.assign(() => undefined, { clock });
    Object.assign(globalThis, { setInterval: fake, clearInterval: fake });
    t.after(() =>
      Object.assign(globalThis, {
        setInterval: clock._setInterval,
        clearInterval: clock._clearInterval,
      }),
    );
  },
};

for (const [name, install] of Object.entries(fakes)) {
  test(`an interval repeats and ends under ${name} fake timers`, async (t) => {
    install(t);
    let ticks = 0;
    const stop = every(1, () => {
      if (++ticks === 3) stop();
    });
    for (let waits = 0; waits < 100 && ticks < 3; waits++) await sleep(20);
    await sleep(20);
    assert.equal(ticks, 3);
  });
}

test('the time passes if a fake hides the method of the original performance', async (t) => {
  t.mock.method(performance, 'now', () => 0);
  const start = now();
  await sleep(5);
  assert.ok(now() > start);
});

test('migrate warns of a lock under fake timers', { timeout: 60_000 }, async (t) => {
  t.mock.timers.enable();
  const { mock } = t.mock.method(console, 'warn', () => undefined);
  await watchingLocks(
    { pool: () => Promise.resolve({ end: () => Promise.resolve() }) },
    () => Promise.resolve('a lock'),
    async () => {
      while (mock.callCount() === 0 && !t.signal.aborted) await sleep(20);
    },
  );
  assert.deepEqual(mock.calls[0]?.arguments, ['backtab: migrate is waiting for a lock']);
});
