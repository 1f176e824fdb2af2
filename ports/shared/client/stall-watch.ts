import { every, now } from './timers.ts';
import type { Wire } from './wire.ts';

const PATIENCE_MS = 5000;

/**
 * Warns of a deadlock that the server cannot see: a transaction's function awaits a query on another connection,
 * which waits for that transaction. A legitimate wait looks the same, as does one behind a migration that waits for
 * the transaction, so nothing fails.
 */
export class StallWatch {
  /** Since when each connection has been idle in a transaction, by `now()`. */
  readonly #idle = new Map<Wire, number>();
  readonly #waits = new Set<{ readonly sinceMs: number }>();
  #stop: (() => void) | undefined;

  /** Follows a statement, or a request for a pool's connection. */
  async follow<T>(result: Promise<T>): Promise<T> {
    const wait = { sinceMs: now() };
    this.#waits.add(wait);
    try {
      return await result;
    } finally {
      this.#waits.delete(wait);
    }
  }

  setIdleInTransaction(wire: Wire, isIdle: boolean): void {
    if (!isIdle) {
      this.#idle.delete(wire);
      return;
    }
    this.#idle.set(wire, now());
    this.#stop ??= every(PATIENCE_MS / 10, () => this.#check());
  }

  #check(): void {
    const limitMs = now() - PATIENCE_MS;
    for (const wire of this.#idle.keys()) if (!wire.isOpen) this.#idle.delete(wire);
    const stalled = [...this.#idle].filter(([, sinceMs]) => sinceMs <= limitMs);
    if (stalled.length > 0 && [...this.#waits].some(({ sinceMs }) => sinceMs <= limitMs)) {
      for (const [wire] of stalled) this.#idle.delete(wire);
      console.warn(
        "backtab: a query has waited for five seconds while a transaction is idle, perhaps for that transaction, or behind another tab's migration that waits for it; end the transaction, or, if the transaction awaits this query, use its own object, such as Drizzle's tx or Kysely's trx, instead of db",
      );
    }
    if (this.#idle.size > 0) return;
    this.#stop?.();
    this.#stop = undefined;
  }
}
