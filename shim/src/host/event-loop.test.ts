import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { Yielder, type EventLoop } from './event-loop.ts';

/** An event loop in virtual time. */
class VirtualLoop implements EventLoop {
  time = 0;
  /** Milliseconds in which no task was ready. */
  idle = 0;
  readonly #starvesTimers: boolean;
  readonly #messages: (() => void)[] = [];
  readonly #timers: { readonly due: number; readonly callback: () => void }[] = [];

  /** @param starvesTimers - whether timers fire only while no message is queued, as in WebKit */
  constructor(starvesTimers: boolean) {
    this.#starvesTimers = starvesTimers;
  }

  now(): number {
    return this.time;
  }

  message(): Promise<void> {
    return new Promise((resolve) => this.#messages.push(resolve));
  }

  setTimeout(callback: () => void, delayMs: number): void {
    this.#timers.push({ due: this.time + delayMs, callback });
    this.#timers.sort((a, b) => a.due - b.due);
  }

  /** Runs tasks, each followed by its microtasks, until none is left. */
  async run(): Promise<void> {
    for (;;) {
      await settle();
      const due = this.#timers[0]?.due;
      const isTimerFirst = !this.#starvesTimers && due !== undefined && due <= this.time;
      if (this.#messages.length > 0 && !isTimerFirst) {
        this.#messages.shift()?.();
        continue;
      }
      if (due === undefined) return;
      this.idle += Math.max(0, due - this.time);
      this.time = Math.max(this.time, due);
      while ((this.#timers[0]?.due ?? Infinity) <= this.time) this.#timers.shift()?.callback();
    }
  }
}

/** Runs busy threads for a virtual second beside a repeated 10 ms sleep; returns the longest sleep. */
async function longestSleep(loop: VirtualLoop, threads: number, sliceMs: number): Promise<number> {
  const yielder = new Yielder(loop);
  let longest = 0;
  const sleep = (start: number): void => {
    loop.setTimeout(() => {
      longest = Math.max(longest, loop.time - start);
      if (loop.time < 1000) sleep(loop.time);
    }, 10);
  };
  sleep(0);
  const busy = Array.from({ length: threads }, async () => {
    for (; loop.time < 1000; loop.time += sliceMs) await yielder.nextTask();
  });
  await loop.run();
  await Promise.all(busy);
  return longest;
}

suite('Yielding to the event loop', () => {
  for (const [threads, sliceMs] of [
    [1, 0.25],
    [1, 7],
    [3, 7],
  ] as const) {
    const load = `${threads} threads that yield every ${sliceMs} ms`;

    test(`lets timers fire where messages starve them: ${load}`, async () => {
      const longest = await longestSleep(new VirtualLoop(true), threads, sliceMs);
      assert(longest <= 20 + 2 * threads * sliceMs, `a sleep of 10 ms took ${longest} ms`);
    });

    test(`leaves the loop idle only after the threads have ended: ${load}`, async () => {
      for (const starvesTimers of [false, true]) {
        const loop = new VirtualLoop(starvesTimers);
        await longestSleep(loop, threads, sliceMs);
        assert(loop.idle <= 10, `idle for ${loop.idle} ms`);
      }
    });
  }
});
