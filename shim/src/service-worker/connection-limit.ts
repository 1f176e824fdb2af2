import type { Cancel } from '../host/clock.ts';
import type { Host } from '../host/host.ts';

/** How many connections one server gets at a time, as browsers have it. */
const MAX_CONNECTIONS = 6;

/** For how long a group's unanswered requests keep the next ones waiting, in milliseconds. */
const GROUP_MS = 10;

/** Requests that were sent together. */
interface Group {
  readonly deadline: number;
  unanswered: number;
}

/**
 * Makes requests to one server wait while it has too many. As in Nagle's algorithm, they also wait
 * briefly for the answers to the previous ones. Those that wait go on together, after the tasks that are
 * queued, so that one message to the node carries them all.
 */
export class ConnectionLimit {
  readonly #host: Pick<Host, 'post' | 'now' | 'after'>;
  readonly #waiting: ((release: () => void) => void)[] = [];
  #busy = 0;
  #latest: Group = { deadline: 0, unanswered: 0 };
  #isAdmitting = false;
  #cancelTimer: Cancel | undefined;

  constructor(host: Pick<Host, 'post' | 'now' | 'after'>) {
    this.#host = host;
  }

  /** Waits for a turn. Returns a function that ends it, and may be called again. */
  acquire(): Promise<() => void> {
    return new Promise((resolve) => {
      const isFirst = this.#waiting.push(resolve) === 1;
      if (isFirst && this.#busy < MAX_CONNECTIONS && this.#delay() <= 0) this.#admit();
      else this.#schedule();
    });
  }

  /** How long the next group has yet to wait, in milliseconds. */
  #delay(): number {
    return this.#latest.unanswered === 0 ? 0 : this.#latest.deadline - this.#host.now();
  }

  #schedule(): void {
    if (this.#isAdmitting || this.#waiting.length === 0 || this.#busy === MAX_CONNECTIONS) return;
    const delay = this.#delay();
    if (delay > 0) {
      this.#cancelTimer ??= this.#host.after(delay, this.#admit);
    } else {
      this.#isAdmitting = true;
      this.#stopTimer();
      this.#host.post(this.#admit);
    }
  }

  #stopTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  readonly #admit = (): void => {
    this.#isAdmitting = false;
    this.#stopTimer();
    const admitted = this.#waiting.splice(0, MAX_CONNECTIONS - this.#busy);
    const group = { deadline: this.#host.now() + GROUP_MS, unanswered: admitted.length };
    this.#latest = group;
    this.#busy += admitted.length;
    for (const resolve of admitted) {
      let isOver = false;
      resolve(() => {
        if (isOver) return;
        isOver = true;
        this.#busy--;
        group.unanswered--;
        this.#schedule();
      });
    }
  };
}
