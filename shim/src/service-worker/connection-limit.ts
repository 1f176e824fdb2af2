import type { Host } from '../host/host.ts';

/** How many connections one server gets at a time, as browsers have it. */
const MAX_CONNECTIONS = 6;

/**
 * Makes requests to one server wait while it has too many. Those that wait go on together, after the
 * tasks that are queued, so that one message to the node carries them all.
 */
export class ConnectionLimit {
  readonly #host: Pick<Host, 'post'>;
  readonly #waiting: (() => void)[] = [];
  #busy = 0;
  #isAdmitting = false;

  constructor(host: Pick<Host, 'post'>) {
    this.#host = host;
  }

  /** Waits for a turn. Returns a function that ends it, and may be called again. */
  async acquire(): Promise<() => void> {
    if (this.#busy < MAX_CONNECTIONS && this.#waiting.length === 0) this.#busy++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    let isOver = false;
    return () => {
      if (isOver) return;
      isOver = true;
      this.#busy--;
      if (this.#isAdmitting || this.#waiting.length === 0) return;
      this.#isAdmitting = true;
      this.#host.post(this.#admit);
    };
  }

  readonly #admit = (): void => {
    this.#isAdmitting = false;
    for (const resume of this.#waiting.splice(0, MAX_CONNECTIONS - this.#busy)) {
      this.#busy++;
      resume();
    }
  };
}
