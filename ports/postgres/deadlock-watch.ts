import { coded, codeOf } from '../shared/client/errors.ts';
import { every, now } from '../shared/client/timers.ts';
import { QUERY_CANCELED, type PostgresConnection } from './connection.ts';

const PATIENCE_MS = 5000;
const DEADLOCK_DETECTED = '40P01';

/**
 * A waiter for a row may be queued behind another one, so the whole chain counts. Another waiter for a table in the
 * chain wants to lock all of it, as a migration does.
 */
const CANCEL_IF_BLOCKED = `WITH RECURSIVE blockers(pid) AS (
    SELECT $1::int UNION SELECT unnest(pg_blocking_pids(pid)) FROM blockers
  ) SELECT EXISTS (
    SELECT FROM blockers JOIN pg_locks USING (pid) WHERE pid <> $1 AND locktype = 'relation' AND NOT granted
  ) AS queued, pg_cancel_backend($1) FROM blockers JOIN pg_stat_activity USING (pid)
  WHERE pid = $2 AND state LIKE 'idle in%' AND state_change < now() - interval '${PATIENCE_MS} ms'`;

const BLOCKED =
  "the query was canceled, because it waited for a lock of an idle transaction, which may be a deadlock; inside transaction(), use the transaction's own query";
const QUEUED =
  "the query was canceled, because it waited behind a change to a table, such as another tab's migration, which waits for an idle transaction of this client; end that transaction, and run the query again";

/**
 * Ends a deadlock that the server cannot see: a transaction's function awaits `server.query`, which waits for a
 * lock of that transaction.
 */
export class DeadlockWatch {
  readonly #open: () => Promise<PostgresConnection>;
  readonly #sessionPid: () => number | undefined;
  /** The current query. `reason` resolves to a message if the query has been canceled. */
  #running: { readonly sinceMs: number; reason?: Promise<string | undefined> } | undefined;

  constructor(open: () => Promise<PostgresConnection>, sessionPid: () => number | undefined) {
    this.#open = open;
    this.#sessionPid = sessionPid;
  }

  /** Follows a call of `server.query`. */
  async query<T>(result: Promise<T>): Promise<T> {
    this.#running = { sinceMs: now() };
    try {
      return await result;
    } catch (error) {
      const reason = codeOf(error) === QUERY_CANCELED ? await this.#running.reason : undefined;
      throw reason === undefined ? error : coded(DEADLOCK_DETECTED, reason, error);
    } finally {
      this.#running = undefined;
    }
  }

  /** Follows a transaction on the backend `pid`. */
  transaction<T>(pid: number, result: Promise<T>): Promise<T> {
    const cancel = every(1000, () => {
      const running = this.#running;
      if (running === undefined || now() - running.sinceMs < PATIENCE_MS) return;
      running.reason = Promise.resolve(running.reason)
        .then(
          (earlier) =>
            earlier ?? (running === this.#running ? this.#cancelIfBlockedBy(pid) : undefined),
        )
        .catch(() => undefined);
    });
    return result.finally(cancel);
  }

  async #cancelIfBlockedBy(pid: number): Promise<string | undefined> {
    const connection = await this.#open();
    try {
      const { rows } = await connection.run(CANCEL_IF_BLOCKED, [this.#sessionPid(), pid], {});
      return rows.map(({ queued }: { queued: boolean }) => (queued ? QUEUED : BLOCKED))[0];
    } finally {
      connection.close();
    }
  }
}
