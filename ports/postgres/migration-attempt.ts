/** Runs migrations in a transaction that can be tried again in another way. */
import type { Migration } from '../shared/client/drizzle-migrations.ts';
import type { Query } from './client-types.ts';
import type { Progress } from './migration-progress.ts';
import { saveSequences } from './sequences.ts';

/** A connection that holds the migration lock, and is in no transaction. */
export interface Migrator {
  readonly query: Query;
  readonly progress: Progress;
  /** Runs a statement, and reports its error as Drizzle does. */
  readonly execute: (statement: string) => Promise<unknown>;
  /** Runs migrations, and records them in Drizzle's table, which it creates if necessary. */
  readonly apply: (migrations: Migration[]) => Promise<unknown>;
}

/**
 * The errors that only a transaction causes: the use of an enum's new value, a change to a table with pending
 * trigger events, too many locks, a statement that allows no transaction, and a routine that commits.
 */
export const REFUSED = /^(55P04|55006|53200|25001|2D000)$/;

/** The server's errors, except deadlocks, timeouts, cancellations, and a lack of resources other than locks. */
const OF_STATEMENT = /^(?!40|55P03|53(?!200)|5[78])[\dP][\dA-Z]{4}$/;

/** Whether an error has such a code. Drizzle wraps the error of a statement. */
export function hasCode(error: unknown, codes: RegExp): boolean {
  const { code, cause } = Object(error) as { code?: unknown; cause?: unknown };
  return codes.test(String(code)) || (cause !== undefined && hasCode(cause, codes));
}

/** Runs `work` in a transaction, and gives it that transaction's ID. */
export async function atomically(
  query: Query,
  work: (id: unknown) => Promise<unknown>,
): Promise<void> {
  const { rows } = await query(
    'BEGIN ISOLATION LEVEL READ COMMITTED; SELECT pg_catalog.pg_current_xact_id() AS id',
  );
  try {
    await work(rows[0]?.['id']);
    await query('COMMIT');
  } catch (error) {
    await query('ROLLBACK').catch(() => undefined);
    throw error;
  }
}

/** Resolves to a statement's error if all of `work` is undone, and rejects after any other failure. */
export async function attempt(
  query: Query,
  work: () => Promise<unknown>,
): Promise<{ error: unknown } | undefined> {
  const rewindSequences = await saveSequences(query);
  let id: unknown;
  try {
    await atomically(query, (its) => {
      id = its;
      return work();
    });
    return undefined;
  } catch (error) {
    if (!hasCode(error, OF_STATEMENT)) throw error;
    // After a migration's own COMMIT, its statements must not run again.
    const undone = "SELECT WHERE pg_catalog.pg_xact_status($1) = 'aborted'";
    if ((await query(undone, [id])).rowCount === 0) throw error;
    // A rollback keeps prepared statements.
    await query('DEALLOCATE ALL');
    await rewindSequences();
    return { error };
  }
}
