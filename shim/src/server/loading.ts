/** Limits what precedes a run of the program: reading a snapshot and the package's files, and the recipe. */
import { specifierOf } from '../common/package-name.ts';
import { abortable } from '../host/abortable.ts';
import type { Cancel, Clock } from '../host/clock.ts';
import { hasFileSystem } from '../stack/sources.ts';
import type { Assets } from './assets.ts';
import { withDownloads } from './downloads.ts';
import { withCode } from './errors.ts';
import { DEFAULT_TIMEOUT_MS } from './options.ts';
import { realClock } from './timers.ts';

/**
 * Work that is abandoned when its time is up. That never happens while it uses a disk, and it cannot use one
 * afterwards, so it does not disturb the next start.
 */
export class Loading {
  readonly #clock: Clock;
  readonly #late: () => Error;
  readonly #abandoned = new AbortController();
  #leftMs: number;
  #pauses = 0;
  #stopTimer: Cancel | undefined;
  #signal: AbortSignal | undefined;

  /** @param options - They need not have been validated. */
  constructor({ name }: Pick<Assets, 'name'>, options: object, clock = realClock) {
    const timeoutMs = 'timeoutMs' in options && options.timeoutMs;
    // A visitor's network may be slow, and the browser ends a download that is dead.
    const defaultMs = hasFileSystem() ? DEFAULT_TIMEOUT_MS : Infinity;
    const ms = typeof timeoutMs === 'number' && timeoutMs >= 1 ? timeoutMs : defaultMs;
    const message = `${specifierOf(name)} could not load its files within ${ms} ms; check their paths and URLs, and the option timeoutMs`;
    this.#clock = clock;
    this.#leftMs = ms;
    this.#late = () => withCode('ETIMEDOUT', new Error(message));
  }

  /** Does the work. It rejects with the code `ETIMEDOUT`, or with the signal's reason. Call it once. */
  async run<T>(work: (loading: Loading) => Promise<T>, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    const update = (): void => this.#addPauses(0);
    this.#signal = signal;
    signal?.addEventListener('abort', update);
    update();
    try {
      return await withDownloads(() => abortable(work(this), this.#abandoned.signal));
    } finally {
      signal?.removeEventListener('abort', update);
      this.#addPauses(1);
    }
  }

  /** Runs a step that ends by itself, and whose time does not count. It fails if the work was abandoned. */
  async uninterrupted<T>(step: () => Promise<T>): Promise<T> {
    this.#abandoned.signal.throwIfAborted();
    this.#addPauses(1);
    try {
      return await step();
    } finally {
      this.#addPauses(-1);
    }
  }

  #addPauses(count: number): void {
    this.#stopTimer?.();
    this.#stopTimer = undefined;
    if ((this.#pauses += count) > 0) return;
    if (this.#signal?.aborted === true) this.#abandoned.abort(this.#signal.reason);
    if (this.#leftMs === Infinity) return;
    const began = this.#clock.now();
    const cancel = this.#clock.after(this.#leftMs, () => this.#abandoned.abort(this.#late()));
    this.#stopTimer = () => {
      cancel();
      this.#leftMs = Math.max(0, this.#leftMs - (this.#clock.now() - began));
    };
  }
}
