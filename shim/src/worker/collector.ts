/**
 * Makes the browser collect an ended node, and checks that it has. Chromium never collects an idle worker's
 * garbage by itself, so the node's memories and disks would stay resident.
 */
import type { Clock } from '../host/clock.ts';
import { applyPressure } from '../memory-pressure.ts';

/** The time before each attempt, in ms. Nodes in quick succession share one collection. */
const PAUSE_MS = 100;

/**
 * A node that has lived so long, in ms, may be large. The next node waits for some quick attempts, because it
 * might compute for hours without letting a timer run.
 */
const LONG_LIFE_MS = 100;
const QUICK_ATTEMPTS = 15;

/**
 * Each quick attempt waits this much longer than the last. Chromium may keep an ended node for 50 ms, or twice
 * that on a busy machine, however often it collects meanwhile.
 */
const QUICK_STEP_MS = 2;

/** V8 usually needs one or two. */
const ATTEMPTS = 10;

/** An allocation of this size starts a collection. Its pages are never touched. */
const PRESSURE_BYTES = 256 << 20;

/** Watches the ended nodes of one worker. */
export class Collector {
  readonly #clock: Clock;
  readonly #onleak: () => void;
  /** Unlike a look at a `WeakRef`, a registry does not keep its target through a running collection. */
  readonly #registry = new FinalizationRegistry<symbol>((token) => {
    this.#remaining.delete(token);
    this.#stopWaitingFor(token);
  });
  readonly #remaining = new Set<symbol>();
  /** The node in its quick attempts, and what waits for them. */
  #awaited: { readonly token: symbol; readonly callbacks: (() => void)[] } | undefined;

  /** @param onleak - Called for each node that survives all attempts. */
  constructor(clock: Clock, onleak: () => void) {
    this.#clock = clock;
    this.#onleak = onleak;
  }

  /** @param host - Every part of a node refers to its host, so the host is collected only with all of them. */
  collect(host: Clock): void {
    const token = Symbol();
    this.#remaining.add(token);
    this.#registry.register(host, token);
    const isLong = host.now() > LONG_LIFE_MS;
    if (isLong) this.#awaited = { token, callbacks: [] };
    this.#attempt(token, ATTEMPTS + (isLong ? QUICK_ATTEMPTS : 0));
  }

  /** Calls back, in order, when the worker is ready for another node. */
  whenReady(callback: () => void): void {
    if (this.#awaited === undefined) callback();
    else this.#awaited.callbacks.push(callback);
  }

  #attempt(token: symbol, left: number): void {
    const isQuick = left > ATTEMPTS;
    if (!isQuick) this.#stopWaitingFor(token);
    const step = ATTEMPTS + QUICK_ATTEMPTS - left + 1;
    this.#clock.after(isQuick ? step * QUICK_STEP_MS : PAUSE_MS, () => {
      if (!this.#remaining.has(token)) return;
      if (left > 0 && applyPressure(PRESSURE_BYTES) !== undefined) {
        this.#attempt(token, left - 1);
        return;
      }
      this.#onleak();
      this.#stopWaitingFor(token);
    });
  }

  #stopWaitingFor(token: symbol): void {
    if (this.#awaited?.token !== token) return;
    const { callbacks } = this.#awaited;
    this.#awaited = undefined;
    for (const callback of callbacks) callback();
  }
}
