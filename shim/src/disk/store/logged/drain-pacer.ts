import type { Clock } from '../../../host/clock.ts';

/** A shorter drain blocks no writer for long. */
const SHORT_DRAIN_MS = 200;

/**
 * Slows a writer that would fill the log before a long drain ends, so that it waits a little many
 * times rather than for seconds once.
 */
export class DrainPacer {
  readonly #clock: Clock;
  readonly #largeBytes: number;
  /** The speed of the last large drain, and how long the one in flight takes at that speed. */
  #msPerByte = 0;
  #expectedMs = 0;
  /** When that drain began, and when the last commit was appended. */
  #beganMs = 0;
  #appendedMs = 0;

  constructor(clock: Clock, maxLogSize: number) {
    this.#clock = clock;
    this.#largeBytes = maxLogSize / 16;
  }

  drainBegan(bytes: number): void {
    this.#beganMs = this.#clock.now();
    this.#expectedMs = bytes * this.#msPerByte;
  }

  drainEnded(bytes: number): void {
    // The time of a small drain is mostly that of any transaction.
    if (bytes >= this.#largeBytes) this.#msPerByte = (this.#clock.now() - this.#beganMs) / bytes;
  }

  appended(): void {
    this.#appendedMs = this.#clock.now();
  }

  /**
   * The milliseconds that a commit should wait during a drain. The log's free space has to last for
   * the rest of the drain, which may be slower than the last one, and may take as long again as it
   * has taken so far.
   */
  delayFor(bytes: number, freeBytes: number): number {
    const nowMs = this.#clock.now();
    const elapsedMs = nowMs - this.#beganMs;
    if (Math.max(elapsedMs, this.#expectedMs) < SHORT_DRAIN_MS) return 0;
    const restMs = Math.max(1.5 * this.#expectedMs - elapsedMs, elapsedMs);
    return this.#appendedMs + (bytes / Math.max(freeBytes, 1)) * restMs - nowMs;
  }
}
