/**
 * Decides whether the end of a program's run is followed by another run, and when. Stacks, server packages and
 * the simulator differ only in their reasons for a restart, which they express as holds.
 */
import type { Cancel, Clock } from '../host/clock.ts';

/** The pauses before the restarts of a node that keeps failing, in milliseconds. Then it stays down. */
export const restartDelaysMs = [500, 1000, 2000, 4000, 8000];

/** A run of this length makes the next failure a first one, in milliseconds. */
export const HEALTHY_MS = 10_000;

/** Ends a hold. Later calls do nothing. */
export type Release = () => void;

/** A node through all its runs. If a run ends while the node has no hold, the node has ended. */
export class Lifecycle {
  readonly #clock: Clock;
  readonly #onend: () => void;
  /** Each with its timer, if it has one. */
  readonly #holds = new Map<Release, Cancel | undefined>();
  #state: 'down' | 'up' | 'ended' = 'down';
  #isOver = false;

  /** @param onend - Called once, when the node is down and no run will follow. */
  constructor(clock: Clock, onend: () => void) {
    this.#clock = clock;
    this.#onend = onend;
  }

  /** Whether no further run will begin. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /**
   * Makes the node wait for a restart when it is down.
   *
   * @param restart - Called if this is the last hold to be released, and the node is down then.
   * @param ms - Releases the hold after this time.
   */
  hold(restart: () => void, ms?: number): Release {
    if (this.#isOver) return () => undefined;
    const release = (): void => {
      this.#holds.get(release)?.();
      if (this.#holds.delete(release) && this.#holds.size === 0 && this.#state === 'down')
        restart();
    };
    this.#holds.set(release, ms === undefined ? undefined : this.#clock.after(ms, release));
    return release;
  }

  /** Notes that a run begins, which ends all holds. */
  began(): void {
    this.#dropHolds();
    this.#state = 'up';
  }

  /** Notes that the run has ended. */
  exited(): void {
    if (this.#state === 'up') this.#state = 'down';
    if (this.#holds.size === 0) this.close();
  }

  /** Allows no more runs. The node ends now if it is down, and otherwise with its run. */
  close(): void {
    this.#isOver = true;
    this.#dropHolds();
    if (this.#state !== 'down') return;
    this.#state = 'ended';
    this.#onend();
  }

  /** Kills a run that is starting or shutting down, unless the result is called in time, which tells whether it was. */
  deadline(run: { kill(): void }, ms: number): () => boolean {
    let isMet = true;
    const cancel = this.#clock.after(ms, () => {
      isMet = false;
      run.kill();
    });
    return () => {
      cancel();
      return isMet;
    };
  }

  #dropHolds(): void {
    for (const cancel of this.#holds.values()) cancel?.();
    this.#holds.clear();
  }
}
