/**
 * An exit ends the other threads wherever they are. If `main` returns without joining them, they have
 * usually not even begun, so it takes a stall before the exit to see any of their races.
 */
import type { ScheduledThreads } from '../../host/scheduler.ts';
import type { Random } from '../random.ts';
import { kindOf, librarySite, pointKind, systemCallAt } from './points.ts';
import { LONGEST_STALL_MS, type StallLimits } from './strategy.ts';

/** The chance of that stall. The other seeds find the work that an early exit loses. */
export const EXIT_STALL_CHANCE = 3 / 4;

/** It outlasts the other stalls, but does not wait long for a thread that never ends. */
export const exitLimits: StallLimits = {
  ms: 0,
  points: Infinity,
  yields: 8,
  priority: 0,
  canEndFirst: true,
  endsLast: true,
};

/** Some stalls have a timer instead, for threads that sleep or wait for I/O. */
export function pickExitLimits(random: Random): StallLimits {
  return { ...exitLimits, ms: random.chance(1 / 4) ? random.scale(8, LONGEST_STALL_MS) : 0 };
}

/**
 * Recognizes the exits that can end other threads. That of a child with one thread is not among them,
 * because stalling it would hide the races of a child that ends early.
 */
export class Exits {
  /** The names of system calls, by site. */
  readonly #calls = new Map<number, string>();
  /** The last thread that the C library has reported. */
  #exiting: number | undefined;

  /** Notes a point of the running thread, and returns whether it precedes such an exit. */
  note(site: number, threads: ScheduledThreads, exports: WebAssembly.Exports): boolean {
    const thread = threads.current;
    if (site === librarySite.exit) {
      this.#exiting = thread;
      return true;
    }
    // The main thread can also call `_exit`, or leave child processes behind.
    if (kindOf(site) !== pointKind.beforeSystemCall || thread === this.#exiting) return false;
    let call = this.#calls.get(site);
    if (call === undefined) this.#calls.set(site, (call = systemCallAt(site, exports)));
    return call === 'exit_group' && threads.nameOf(thread) === undefined;
  }
}
