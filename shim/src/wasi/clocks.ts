/** wasi:clocks over the browser's clocks and timers. */
import type { Readiness } from '../abi/readiness.ts';
import type { ClocksInterfaces, Datetime } from '../generated/clocks.ts';
import { OUTSIDE_DURATION, POLL_SET_DURATION } from './extensions.ts';
import { ReadinessPollable } from './io.ts';
import type { Outside } from './outside.ts';
import { PollSet } from './poll-set.ts';
import { WallClock } from './wall-clock.ts';

const NANOSECONDS_PER_MILLISECOND = 1e6;

/** In a worker of Chromium, each lookup of this global is a call into the browser. */
const clock = performance;

/** Instants from here on, in 146 years, do not come. */
const NEVER = 2 ** 62;

/** The longest delay of a timer, in milliseconds: it is kept in 31 bits. */
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;

let measuredResolution: number | undefined;

/** A worker runs one node, whose threads, processes and disks all have this clock. */
const wallClock = new WallClock({
  system: () => Date.now(),
  monotonic: () => clock.now(),
  origin: clock.timeOrigin,
  resolution: monotonicResolution,
});

/** The time for a file that changes now, in milliseconds since 1970. */
export function fileTime(): number {
  return wallClock.coarse() / 1000;
}

/**
 * Makes the interfaces of wasi:clocks. The monotonic clock counts from the creation of the worker;
 * browsers round it to between 5 µs and 1 ms.
 *
 * @param outside - signals for the program, which subscribes to them by a special duration
 */
export function createClocks(outside?: Outside): ClocksInterfaces {
  return {
    'wasi:clocks/monotonic-clock': {
      now: monotonicNow,
      resolution: monotonicResolution,
      subscribeInstant: (when) => new ReadinessPollable(timer(when)),
      subscribeDuration: (when) => new ReadinessPollable(readinessAfter(when, outside)),
    },
    'wasi:clocks/wall-clock': {
      now: () => toDatetime(wallClock.now()),
      resolution: () => toDatetime(wallClock.resolution()),
    },
    'wasi:clocks/timezone': {
      display(when) {
        const date = toDate(when);
        const utcOffset = offsetInSeconds(date);
        return {
          utcOffset,
          name: zoneName(date),
          inDaylightSavingTime: utcOffset !== standardOffset(date),
        };
      },
      utcOffset: (when) => offsetInSeconds(toDate(when)),
    },
  };
}

/** A timer, unless the duration is one of the kernel's extensions. */
function readinessAfter(duration: number, outside: Outside | undefined): Readiness {
  if (duration === POLL_SET_DURATION) return new PollSet();
  const claims = (duration - OUTSIDE_DURATION) / 2 ** 16;
  if (outside === undefined || claims < 0 || claims >= 2 ** 32) {
    return timer(monotonicNow() + duration);
  }
  outside.claim(claims);
  return outside;
}

/** Nanoseconds since the worker began; an integer. */
function monotonicNow(): number {
  return Math.floor(clock.now() * NANOSECONDS_PER_MILLISECOND);
}

/** Steps of the clock can be seen only by waiting for one, so that is put off until asked for. */
function monotonicResolution(): number {
  return (measuredResolution ??= measureResolution());
}

/** The smallest of a few steps of the clock, in nanoseconds. */
function measureResolution(): number {
  let smallest = Infinity;
  for (let step = 0; step < 5; step++) {
    const start = monotonicNow();
    let end = monotonicNow();
    while (end === start) end = monotonicNow();
    smallest = Math.min(smallest, end - start);
  }
  return smallest;
}

/** For those who wait for something else, such as the end of the pollable itself. */
const never: Readiness = { ready: () => false, watch: () => () => undefined };

function timer(instant: number): Readiness {
  return instant >= NEVER ? never : new Timer(instant);
}

/** Ready from an instant of the monotonic clock on; takes a timer only while it is watched. */
class Timer implements Readiness {
  readonly timed = true;
  readonly #instant: number;

  constructor(instant: number) {
    this.#instant = instant;
  }

  ready(): boolean {
    return monotonicNow() >= this.#instant;
  }

  watch(callback: () => void): () => void {
    let timeout: ReturnType<typeof setTimeout>;
    const wait = (): void => {
      // Timers count in whole milliseconds by a clock of their own, and some fire early.
      const left = (this.#instant - monotonicNow()) / NANOSECONDS_PER_MILLISECOND;
      timeout = setTimeout(
        () => {
          if (this.ready()) callback();
          else wait();
        },
        Math.min(Math.max(Math.ceil(left), 0), LONGEST_TIMEOUT_MS),
      );
    };
    wait();
    return () => clearTimeout(timeout);
  }
}

function toDatetime(microseconds: number): Datetime {
  const seconds = Math.floor(microseconds / 1e6);
  return { seconds: BigInt(seconds), nanoseconds: (microseconds - seconds * 1e6) * 1000 };
}

function toDate(when: Datetime): Date {
  return new Date(Number(when.seconds) * 1000 + when.nanoseconds / NANOSECONDS_PER_MILLISECOND);
}

/** Seconds east of UTC; 0 for dates that JavaScript cannot express. */
function offsetInSeconds(date: Date): number {
  const minutes = date.getTimezoneOffset();
  return Number.isNaN(minutes) ? 0 : -minutes * 60;
}

/** The smaller offset of the year: clocks are put forward for daylight saving time. */
function standardOffset(date: Date): number {
  const year = date.getFullYear();
  if (Number.isNaN(year)) return 0;
  return Math.min(offsetInSeconds(new Date(year, 0, 1)), offsetInSeconds(new Date(year, 6, 1)));
}

function zoneName(date: Date): string {
  if (Number.isNaN(date.getTime())) return 'UTC';
  const parts = new Intl.DateTimeFormat('en', { timeZoneName: 'short' }).formatToParts(date);
  return parts.find((part) => part.type === 'timeZoneName')?.value ?? 'UTC';
}
