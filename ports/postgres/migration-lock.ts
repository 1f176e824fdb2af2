/** Lets one tab at a time migrate, and says what it waits for. */
import {
  END_TRANSACTION,
  excerptOf,
  OTHER_MIGRATION,
  watchingLocks,
} from '../shared/client/lock-watch.ts';
import type { Pool, PostgresClient, Query } from './client-types.ts';

/** "drizzle" in ASCII. */
const LOCK = "x'6472697a7a6c65'::int8";

/**
 * The session holds the lock, since migrations may take several transactions. A statement that waited for it would
 * deadlock with the holder's `CREATE INDEX CONCURRENTLY`.
 */
const TRY_LOCK = `SELECT pg_backend_pid() AS pid WHERE pg_try_advisory_lock(${LOCK})`;

/** The server waits, because a test's fake timers would stop a timer here. */
const PAUSE = 'SELECT pg_sleep(0.05)';

/** A waiter for a row waits for a transaction, and holds a lock on the tuple meanwhile. */
const FIND_WAIT = `SELECT pid, state, query, (
    SELECT relation::regclass::text FROM pg_locks WHERE pid = $1 AND (NOT granted OR locktype = 'tuple')
    ORDER BY relation LIMIT 1
  ) AS relation FROM pg_stat_activity WHERE pid = ANY (pg_blocking_pids($1)) ORDER BY xact_start LIMIT 1`;

interface Blocker {
  readonly pid: number;
  readonly state: string | null;
  readonly query: string;
  readonly relation: string | null;
}

/** What the backend `pid` waits for. */
async function waitOf({ query }: Pool, pid: number): Promise<string | undefined> {
  const [blocker] = (await query<Blocker>(FIND_WAIT, [pid])).rows;
  if (blocker === undefined) return undefined;
  const lock = blocker.relation === null ? 'a lock' : `a lock on ${blocker.relation}`;
  const activity = blocker.state?.startsWith('idle')
    ? `, ${blocker.state} after "${excerptOf(blocker.query)}"`
    : '';
  return `${lock}, which another transaction holds (pid ${blocker.pid}${activity}); ${END_TRANSACTION}`;
}

/** Runs `work` on a new connection, so that a migration's `SET` does not reach the application's connections. */
export async function withMigrationLock(
  server: PostgresClient,
  work: (query: Query) => Promise<void>,
): Promise<void> {
  const pool = await server.pool({ max: 1 });
  const connection = await pool.connect();
  const query: Query = connection.query;
  let pid: number | undefined;
  try {
    await watchingLocks(
      server,
      async (other: Pool) => (pid === undefined ? OTHER_MIGRATION : await waitOf(other, pid)),
      async () => {
        while ((pid = (await query<{ pid: number }>(TRY_LOCK)).rows[0]?.pid) === undefined)
          await query(PAUSE);
        await work(query);
      },
    );
  } finally {
    // The end of the connection also releases the lock, but only after this call has returned.
    if (pid !== undefined) await query(`SELECT pg_advisory_unlock(${LOCK})`).catch(() => undefined);
    connection.release(true);
    await pool.end();
  }
}
