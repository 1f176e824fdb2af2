import type { Host } from '../host/host.ts';

/** A driver in another thread needs about half of this to send its next statement, in milliseconds. */
const WINDOW_MS = 0.3;

/** After polls in vain, at most this many answers are followed by none. */
const MAX_SKIPS = 64;

/**
 * Keeps the event loop turning for a moment after an answer. A thread that sleeps is woken on its client's
 * core, where the two take turns and evict each other's caches.
 *
 * It backs off while clients are slower, or have no core of their own.
 */
export class BusyPoll {
  readonly #host: Pick<Host, 'now' | 'post'>;
  /** Undefined unless a request is being polled for. */
  #deadlineMs: number | undefined;
  #isPosted = false;
  #backoff = 0;
  #skips = 0;

  constructor(host: Pick<Host, 'now' | 'post'>) {
    this.#host = host;
  }

  noteAnswer(): void {
    if (this.#deadlineMs === undefined && this.#skips-- > 0) return;
    this.#deadlineMs = this.#host.now() + WINDOW_MS;
    if (!this.#isPosted) this.#host.post(this.#turn);
    this.#isPosted = true;
  }

  noteRequest(): void {
    if (this.#deadlineMs !== undefined) this.#backoff = 0;
    this.#deadlineMs = undefined;
  }

  readonly #turn = (): void => {
    if (this.#deadlineMs !== undefined && this.#host.now() >= this.#deadlineMs) {
      this.#deadlineMs = undefined;
      this.#skips = this.#backoff;
      this.#backoff = Math.min(2 * this.#backoff + 1, MAX_SKIPS);
    }
    this.#isPosted = this.#deadlineMs !== undefined;
    if (this.#isPosted) this.#host.post(this.#turn);
  };
}
