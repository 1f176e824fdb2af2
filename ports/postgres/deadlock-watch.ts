import { coded, codeOf } from '../shared/client/errors.ts';
import { every } from '../shared/client/timers.ts';
import { QUERY_CANCELED, type PostgresConnection } from './connection.ts';

const PATIENCE_MS = 5000;
const DEADLOCK_DETECTED = '40P01';

/** A waiter for a row may be queued behind another one, so the whole chain counts. */
const CANCEL_IF_BLOCKED = `WITH RECURSIVE blockers(pid) AS (
    SELECT $1::int UNION SELECT unnest(pg_blocking_pids(pid)) FROM blockers
  ) SELECT pg_cancel_backend($1) FROM blockers JOIN pg_stat_activity USING (pid)
  WHERE pid = $2 AND state LIKE 'idle in%' AND state_change < now() - interval '${PATIENCE_MS} ms'`;

/**
 * Ends a deadlock that the server cannot see: a transaction's function awaits `server.query`, which waits for a
 * lock of that transaction.
 */
export class DeadlockWatch {
  readonly #open: () => Promise<PostgresConnection>;
  readonly #sessionPid: () => number | undefined;
  #running: { readonly sinceMs: number; isCanceled?: Promise<boolean> } | undefined;

  constructor(open: () => Promise<PostgresConnection>, sessionPid: () => number | undefined) {
    this.#open = open;
    this.#sessionPid = sessionPid;
  }

  /** Follows a call of `server.query`. */
  async query<T>(result: Promise<T>): Promise<T> {
    this.#running = { sinceMs: performance.now() };
    try {
      return await result;
    } catch (error) {
      if (codeOf(error) !== QUERY_CANCELED || !(await this.#running.isCanceled)) throw error;
      const message =
        "the query was canceled, because it waited for a lock of an idle transaction, which may be a deadlock; inside transaction(), use the transaction's own query";
      throw coded(DEADLOCK_DETECTED, message, error);
    } finally {
      this.#running = undefined;
    }
  }

  /** Follows a transaction on the backend `pid`. */
  transaction<T>(pid: number, result: Promise<T>): Promise<T> {
    const cancel = every(1000, () => {
      const running = this.#running;
      if (running === undefined || performance.now() - running.sinceMs < PATIENCE_MS) return;
      running.isCanceled = Promise.resolve(running.isCanceled)
        .then((already) => already || (running === this.#running && this.#cancelIfBlockedBy(pid)))
        .catch(() => false);
    });
    return result.finally(cancel);
  }

  async #cancelIfBlockedBy(pid: number): Promise<boolean> {
    const connection = await this.#open();
    try {
      return (await connection.run(CANCEL_IF_BLOCKED, [this.#sessionPid(), pid], {})).rowCount > 0;
    } finally {
      connection.close();
    }
  }
}
