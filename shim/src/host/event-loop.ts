/** How a guest yields to the event loop of its worker. */

/** The delay of the timer that shows whether timers fire, in milliseconds. */
const PROBE_DELAY_MS = 10;

/** The time after which a probe that has not fired means that timers are starved, in milliseconds. */
const STARVED_AFTER_MS = 20;

/** The parts of a browser's event loop that {@link Yielder} uses. Tests inject their own. */
export interface EventLoop {
  /** Monotonic time in milliseconds. */
  now(): number;
  /** Resolves in the task of a newly posted message. */
  message(): Promise<void>;
  setTimeout(callback: () => void, delayMs: number): void;
}

/**
 * Yields by posting a message, the only task without the minimum delay of nested timers (4 ms).
 *
 * WebKit fires a worker's timers only while no message is queued, so a guest that keeps yielding would
 * starve them. A probe timer detects that, and the guest then waits for the probe. Where timers fire
 * between messages, the guest never waits.
 */
export class Yielder {
  readonly #loop: EventLoop;
  #probe: { readonly setAt: number; readonly fired: Promise<void> } | undefined;

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  /** Resolves in a later task, a separate one for each caller. */
  nextTask(): Promise<void> {
    const now = this.#loop.now();
    const { setAt, fired } = (this.#probe ??= { setAt: now, fired: this.#setProbe() });
    if (now - setAt < STARVED_AFTER_MS) return this.#loop.message();
    return fired.then(() => this.#loop.message());
  }

  #setProbe(): Promise<void> {
    return new Promise((resolve) => {
      this.#loop.setTimeout(() => {
        this.#probe = undefined;
        resolve();
      }, PROBE_DELAY_MS);
    });
  }
}
