import type { Clock } from '../../../host/clock.ts';

/** How long the followed keys may lag without progress, at first and at most, in milliseconds. */
const FIRST_STALL_MS = 1500;
const LONGEST_STALL_MS = 6000;

/**
 * How far a node has followed its bucket, and how far the bucket is known to be. A watch stops without
 * an error when its consumer is on a server that is lost; only the gap between the two shows it.
 */
export class Revisions {
  #shown = 0;
  #known = 0;
  #skips = 0;
  /** Since when the gap has been seen without progress. */
  #stalledSince: number | undefined;
  #stallMs = FIRST_STALL_MS;
  readonly #waiting = new Set<() => void>();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The newest revision that the followed keys have shown. */
  get shown(): number {
    return this.#shown;
  }

  /**
   * How often revisions were skipped. A watch omits an entry that has been overwritten, so the key of a
   * skipped revision may be missing until a later one is shown.
   */
  get skips(): number {
    return this.#skips;
  }

  /** The followed keys have shown a revision. */
  show(revision: number): void {
    if (revision > this.#shown + 1) this.#skips++;
    this.#shown = Math.max(this.#shown, revision);
    this.#stalledSince = undefined;
    this.#stallMs = FIRST_STALL_MS;
    for (const check of [...this.#waiting]) check();
  }

  /** The bucket is known to have a revision. */
  expect(revision: number): void {
    this.#known = Math.max(this.#known, revision);
  }

  /** The bucket was replaced by one whose revisions start again. */
  reset(): void {
    this.#shown = 0;
    this.#known = 0;
    this.#skips++;
  }

  /** Whether the followed keys show a revision within the given time. */
  async reached(revision: number, timeoutMs: number): Promise<boolean> {
    if (this.#shown >= revision) return true;
    this.expect(revision);
    return new Promise((resolve) => {
      const finish = (): void => {
        cancel();
        this.#waiting.delete(check);
        resolve(this.#shown >= revision);
      };
      const check = (): void => {
        if (this.#shown >= revision) finish();
      };
      const cancel = this.#clock.after(timeoutMs, finish);
      this.#waiting.add(check);
    });
  }

  /** Whether following must start again. Call it periodically; after each yes it waits longer. */
  isStalled(): boolean {
    if (this.#shown >= this.#known) return false;
    const now = this.#clock.now();
    this.#stalledSince ??= now;
    if (now - this.#stalledSince < this.#stallMs) return false;
    this.#stalledSince = now;
    this.#stallMs = Math.min(2 * this.#stallMs, LONGEST_STALL_MS);
    return true;
  }
}
