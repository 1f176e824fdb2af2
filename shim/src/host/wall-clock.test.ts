import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WallClock } from './wall-clock.ts';

/** An engine whose monotonic clock has this step. Times are in microseconds, and a call takes 0.05. */
function engine(step: number) {
  const machine = { start: 1_800_000_000_000_437, elapsed: 0 };
  const clock = new WallClock({
    systemTime: () => Math.floor((machine.start + Math.floor((machine.elapsed += 0.05))) / 1000),
    now: () => (Math.floor((machine.elapsed += 0.05) / step) * step) / 1000,
    timeOrigin: machine.start / 1000,
    resolution: () => step / 1000,
  });
  const error = (time: number): number => Math.abs(time - machine.start - machine.elapsed);
  return { machine, clock, error };
}

for (const step of [0.05, 5, 100, 1000]) {
  test(`with steps of ${step} µs, a loop of readings rises and stays with real time`, () => {
    const { clock, error } = engine(step);
    assert.equal(clock.resolution(), Math.max(1, step));
    for (let read = 0, last = 0; read < 20_000; read++) {
      const time = clock.now();
      assert.ok(time > last && error(time) <= 2 * step + 2, `${time} after ${last}`);
      last = time;
    }
  });

  test(`with steps of ${step} µs, the clock follows a suspend and adjustments`, () => {
    const { machine, clock, error } = engine(step);
    for (const jump of [0, 3600e6 + 123, -60e6 - 456, 700]) {
      machine.start += jump;
      assert.ok(error(clock.coarse()) <= 2000);
      assert.ok(error(clock.now()) <= 1000 + step);
      // The position in the millisecond is found again.
      for (let read = 0; read < 3000; read++) clock.now();
      machine.elapsed += 10_300;
      assert.ok(error(clock.now()) <= 2 * step + 2);
    }
  });
}

test('a small step back repeats no reading', () => {
  const { machine, clock } = engine(0.05);
  const before = clock.now();
  machine.start -= 1200;
  assert.ok(clock.now() > before);
});

test('the time of a file lies between the readings around it', () => {
  const { machine, clock } = engine(100);
  for (let round = 0; round < 1000; round++) {
    const before = clock.now();
    machine.elapsed += round % 7 === 0 ? round : 0;
    const time = clock.coarse();
    assert.ok(before <= time && time <= clock.now());
  }
});
