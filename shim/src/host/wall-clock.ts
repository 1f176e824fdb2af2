/**
 * The wall clock of a node, in microseconds since 1970.
 *
 * The system's clock follows adjustments, but has whole milliseconds. The monotonic clock is finer,
 * but misses suspends and adjustments. So the first gives the millisecond, and the second the position
 * in it.
 */
import type { Host } from './host.ts';
import { perHost } from './per-host.ts';

/** The system's clock was set back if it is this many microseconds behind the last reading. */
const SET_BACK = 2000;

type TimeSources = Pick<Host, 'systemTime' | 'now' | 'timeOrigin' | 'resolution'>;

/** A clock that returns no microsecond twice, unless it or the system's clock is set back. */
export class WallClock {
  /** How far it is ahead of the system's clock. A test sets this for a server. */
  offset = 0;
  readonly #sources: TimeSources;
  /** The time at which the monotonic clock was zero, as far as the system's clock has shown. */
  #origin: number;
  #last = 0;

  constructor(sources: TimeSources) {
    this.#sources = sources;
    this.#origin = Math.floor(sources.timeOrigin * 1000);
  }

  /** The step of the engine's clock, in microseconds. */
  resolution(): number {
    return Math.max(1, Math.round(this.#sources.resolution() * 1000));
  }

  /**
   * Readings within one step of the engine's clock count up by a microsecond. When the step has none
   * left, this waits for the next, because a loop of readings would otherwise outrun real time.
   */
  now(): number {
    for (;;) {
      const time = this.#read();
      if (time > this.#last || this.#wasSetBack(time)) return (this.#last = time) + this.offset;
      if (this.#last + 1 < time + this.resolution()) return ++this.#last + this.offset;
    }
  }

  /**
   * The time for a file: not before an earlier reading, nor after a later one. As on Linux it is
   * coarse, because the monotonic clock would slow every write.
   */
  coarse(): number {
    const time = this.#sources.systemTime() * 1000;
    return (time > this.#last || this.#wasSetBack(time) ? time : this.#last) + this.offset;
  }

  #wasSetBack(time: number): boolean {
    const lead = this.#last - time;
    return lead > SET_BACK && lead > SET_BACK + this.resolution();
  }

  #read(): number {
    const before = this.#elapsed();
    const start = this.#sources.systemTime() * 1000;
    const time = this.#origin + before;
    if (time >= start + 1000) {
      const latest = start + Math.max(0, 1000 - this.resolution());
      this.#origin = latest - before;
      return latest;
    }
    if (time >= start) return time;
    // The thread may only have been interrupted between the two clocks.
    this.#origin = Math.max(this.#origin, start - this.#elapsed());
    return start;
  }

  #elapsed(): number {
    return Math.floor(this.#sources.now() * 1000);
  }
}

/** The clock that the threads, processes and disks of a node share. */
export const wallClockOf = perHost((host) => new WallClock(host));
