/** The clocks of a server's program, which a test can step. The shim's own timers stay in real time. */
import { runningThreadOf } from '../abi/running-thread.ts';
import { wasmFrames } from '../abi/wasm-stack.ts';
import type { Cancel, Clock } from '../host/clock.ts';
import type { Host } from '../host/host.ts';
import { wallClockOf, type WallClock } from '../host/wall-clock.ts';

/** The monotonic clock must stay below the instants that never come, and memcached counts 136 years. */
const LONGEST_LEAD_MS = 100 * 365.25 * 86_400_000;

/** The system calls that read the wall clock again when their time is up, and wait on if it is early. */
const KERNEL_WAITS = ['__kernel_futex_time64', '__kernel_clock_nanosleep_time64'];

/** A change of a server's clocks. */
export interface ClockStep {
  /** How far the wall clock is ahead of the system's from now on. */
  readonly offsetMs: number;
  /** How far the monotonic clock moves forward. */
  readonly monotonicStepMs: number;
  /** The program's own functions that wait as the kernel's do. */
  readonly waits: readonly string[];
}

/** The program's monotonic clock, and its view of the wall clock. */
export class SteppedClock implements Clock {
  readonly #host: Host;
  readonly #wall: WallClock;
  #leadMs = 0;
  /** Each calls a timer back now. */
  readonly #timers = new Set<() => void>();
  /** Undefined until the wall clock has been set back. */
  #deadlines: OldDeadlines | undefined;

  /** @param offsetMs - How far the wall clock is ahead of the system's. */
  constructor(host: Host, offsetMs: number) {
    this.#host = host;
    this.#wall = wallClockOf(host);
    this.#wall.offset = Math.round(offsetMs * 1000);
  }

  now(): number {
    return this.#host.now() + this.#leadMs;
  }

  /** The wall clock for the running thread, in microseconds. */
  wallTime(): number {
    return this.#wall.now() + (this.#deadlines?.lead(this.#wall.offset) ?? 0);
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

  step({ offsetMs, monotonicStepMs, waits }: ClockStep): void {
    if (this.#leadMs + monotonicStepMs > LONGEST_LEAD_MS)
      throw new Error("the server's clock has gone forward by 100 years in all; restore it first");
    const offset = Math.round(offsetMs * 1000);
    if (offset < this.#wall.offset)
      this.#deadlines ??= new OldDeadlines(this.#host, this.#wall.offset, waits);
    this.#wall.offset = offset;
    this.#leadMs += monotonicStepMs;
    for (const fire of [...this.#timers]) if (this.#timers.has(fire)) fire();
  }
}

/**
 * A thread that waits until a time of day would wait for years longer when the clock is set back. Its
 * deadline stems from its last reading, so its waits go by that clock until it reads the time elsewhere.
 * Only the stack tells the two kinds of readings apart, and is needed about once for each thread and step.
 */
class OldDeadlines {
  readonly #thread: { readonly current: () => number };
  readonly #first: number;
  readonly #waits: ReadonlySet<string>;
  /** The offset at each thread's last reading, if that was not `#first`. */
  readonly #seen = new Map<number, number>();

  constructor(host: Host, offset: number, waits: readonly string[]) {
    this.#thread = runningThreadOf(host);
    this.#first = offset;
    this.#waits = new Set([...KERNEL_WAITS, ...waits]);
  }

  /** How much later the present reading must be, in microseconds. */
  lead(offset: number): number {
    const thread = this.#thread.current();
    const seen = this.#seen.get(thread) ?? this.#first;
    if (seen === offset) return 0;
    if (seen > offset && this.#isWaiting()) return seen - offset;
    this.#seen.set(thread, offset);
    return 0;
  }

  #isWaiting(): boolean {
    // V8 begins a function's name with that of its module.
    return wasmFrames(new Error().stack ?? '').some(({ name }) =>
      this.#waits.has(name.slice(name.lastIndexOf('.') + 1)),
    );
  }
}
