import { stopOnBrokenInvariant } from '../../invariant.ts';
import type { Host } from '../host.ts';
import { microtask } from '../microtask.ts';
import { RealHost } from '../real-host.ts';

/** A real host on which a broken invariant fails the test, also if the test expects errors. */
class TestHost extends RealHost {
  constructor() {
    super();
    stopOnBrokenInvariant(this, (error) =>
      microtask(() => {
        throw error;
      }),
    );
  }
}

/** The real host, for tests in which it does not matter that nodes share one. */
export const testHost: Host = new TestHost();

/** A real host in which some members are replaced. */
export function hostWith(members: Partial<Host>): Host {
  return Object.assign(new TestHost(), members);
}

/** A host whose clock stands still until a test moves it. */
export class ManualHost extends TestHost {
  #now = 0;
  readonly #timers = new Map<() => void, number>();

  override now(): number {
    return this.#now;
  }

  override after(ms: number, callback: () => void): () => void {
    // A wrapper per call, so that one callback may wait twice.
    const timer = (): void => callback();
    this.#timers.set(timer, this.#now + ms);
    return () => this.#timers.delete(timer);
  }

  /**
   * Moves the clock, and lets everything that is due happen in its order. What that makes others
   * send is delivered before the next timer.
   *
   * @param settle - resolves when nothing is under way any more
   */
  async advance(ms: number, settle: () => Promise<void>): Promise<void> {
    const end = this.#now + ms;
    for (;;) {
      let next: [() => void, number] | undefined;
      for (const timer of this.#timers) {
        if (timer[1] <= end && (next === undefined || timer[1] < next[1])) next = timer;
      }
      if (next === undefined) break;
      this.#timers.delete(next[0]);
      this.#now = Math.max(this.#now, next[1]);
      next[0]();
      await settle();
    }
    this.#now = end;
  }
}
