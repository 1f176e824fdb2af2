/**
 * A condition that can be asked for and waited for. Structural on purpose: other layers declare the
 * same shape, so that none imports another.
 */
export interface Readiness {
  /** Whether the operation would not block now. */
  ready(): boolean;
  /**
   * Calls `callback` once, when `ready()` may have become true. Returns a function that withdraws
   * the callback.
   */
  watch(callback: () => void): () => void;
}

interface Watcher {
  /** Undefined once it is withdrawn. */
  callback: (() => void) | undefined;
}

/** Something that changed, and those who wait for it. */
export class Signal {
  /** The first watcher: mostly there is one, and a set for each wait would be costly. */
  #first: Watcher | undefined;
  #others: Set<Watcher> | undefined;

  /** Calls `callback` at the next `fire`, once. Returns a function that withdraws it. */
  watch(callback: () => void): () => void {
    const watcher: Watcher = { callback };
    if (this.#first === undefined && this.#others === undefined) this.#first = watcher;
    else (this.#others ??= new Set()).add(watcher);
    return () => {
      watcher.callback = undefined;
      if (this.#first === watcher) this.#first = undefined;
      else this.#others?.delete(watcher);
    };
  }

  /** Calls every watcher once and forgets them. */
  fire(): void {
    const first = this.#first;
    const others = this.#others;
    this.#first = this.#others = undefined;
    first?.callback?.();
    if (others !== undefined) for (const watcher of others) watcher.callback?.();
  }
}

/** A Readiness out of a test and the signals that can make it true. */
export function condition(ready: () => boolean, ...signals: Signal[]): Readiness {
  const [only] = signals;
  if (only !== undefined && signals.length === 1) {
    return { ready, watch: (callback) => only.watch(callback) };
  }
  return {
    ready,
    watch(callback) {
      let fired = false;
      const once = (): void => {
        if (fired) return;
        fired = true;
        for (const cancel of cancels) cancel();
        callback();
      };
      const cancels = signals.map((signal) => signal.watch(once));
      return () => {
        fired = true;
        for (const cancel of cancels) cancel();
      };
    },
  };
}

/** Resolves when `readiness` is ready. */
export async function untilReady(readiness: Readiness): Promise<void> {
  while (!readiness.ready()) {
    await new Promise<void>((resolve) => {
      readiness.watch(resolve);
    });
  }
}
