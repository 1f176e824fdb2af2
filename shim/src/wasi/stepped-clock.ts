/** The clocks of a server's program, which a test can step. The shim's own timers stay in real time. */
import type { Cancel, Clock } from '../host/clock.ts';
import type { Host } from '../host/host.ts';
import { wallClockOf, type WallClock } from '../host/wall-clock.ts';

/** A change of a server's clocks. */
export interface ClockStep {
  /** How far the wall clock is ahead of the system's from now on. */
  readonly offsetMs: number;
  /** How far the monotonic clock moves forward. */
  readonly monotonicStepMs: number;
}

/** The program's monotonic clock, and its view of the wall clock. */
export class SteppedClock implements Clock {
  /** Returns what to add to the present reading of the wall clock, given its offset, in microseconds. */
  correction: ((offset: number) => number) | undefined;
  /** Returns the number of the program's thread that is reading a clock. */
  reader = (): number => 0;
  readonly #host: Host;
  readonly #wall: WallClock;
  #leadMs = 0;
  /** Each calls a timer back now. */
  readonly #timers = new Set<() => void>();

  /** @param offsetMs - How far the wall clock is ahead of the system's. */
  constructor(host: Host, offsetMs: number) {
    this.#host = host;
    this.#wall = wallClockOf(host);
    this.#wall.offset = Math.round(offsetMs * 1000);
  }

  /** How far the wall clock is ahead of the system's, in microseconds. */
  get offset(): number {
    return this.#wall.offset;
  }

  now(): number {
    return this.#host.now() + this.#leadMs;
  }

  /** The wall clock for the running thread, in microseconds. */
  wallTime(): number {
    return this.#wall.now() + (this.correction?.(this.#wall.offset) ?? 0);
  }

  /** Also calls back at a step, so the caller must check the time. */
  after(ms: number, callback: () => void): Cancel {
    const cancel = (): void => {
      this.#timers.delete(fire);
      stop();
    };
    const fire = (): void => {
      cancel();
      callback();
    };
    const stop = this.#host.after(ms, fire);
    this.#timers.add(fire);
    return cancel;
  }

  step({ offsetMs, monotonicStepMs }: ClockStep): void {
    this.#wall.offset = Math.round(offsetMs * 1000);
    this.#leadMs += monotonicStepMs;
    for (const fire of [...this.#timers]) if (this.#timers.has(fire)) fire();
  }
}
