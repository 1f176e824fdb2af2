/** Applies Drizzle's migrations in one transaction, or in one each where PostgreSQL refuses that. */
import { boundariesOf } from '../shared/client/boundaries.ts';
import type { Migration } from '../shared/client/drizzle-migrations.ts';
import type { Query } from './client-types.ts';
import { saveSequences } from './sequences.ts';

/**
 * The errors that a commit between two migrations can prevent: the use of an enum's new value, a change to a table
 * with pending trigger events, and too many locks. A statement that allows no transaction would fail again.
 */
const REFUSED = /^(55P04|55006|53200)$/;

/** Whether an error has such a code. Drizzle wraps the error of a statement. */
export function hasCode(error: unknown, codes: RegExp): boolean {
  const { code, cause } = Object(error) as { code?: unknown; cause?: unknown };
  return codes.test(String(code)) || (cause !== undefined && hasCode(cause, codes));
}

/** Whether a migration commits and begins again. A later rollback would undo its record, but not all its work. */
function beginsAgain({ sql }: Migration): boolean {
  const boundaries = sql.flatMap(boundariesOf).filter(Boolean);
  return boundaries.includes('commit') && boundaries.at(-1) === 'begin';
}

/** Cuts a list after some of its migrations. */
function cut(
  migrations: readonly Migration[],
  isLast: (each: Migration, index: number) => boolean,
): Migration[][] {
  const groups: Migration[][] = [[]];
  for (const [index, migration] of migrations.entries()) {
    groups.at(-1)?.push(migration);
    if (index < migrations.length - 1 && isLast(migration, index)) groups.push([]);
  }
  return groups;
}

/**
 * Cuts a group into single migrations, except where the next start would misread the record of a part. Migrations
 * that `baseline` has emptied would run then. Drizzle 0 would skip one whose time is not after the latest record, so
 * that one is cut off only if nothing else can be.
 */
function stepsOf(group: readonly Migration[]): Migration[][] {
  const times = group.map(({ folderMillis }) => folderMillis);
  const hasStatements = ({ sql }: Migration): boolean => sql.length > 0;
  const isInOrder = (at: number): boolean =>
    Math.max(...times.slice(0, at)) < Math.min(...times.slice(at));
  const steps = cut(group, (each, index) => hasStatements(each) && isInOrder(index + 1));
  return steps.length > 1 ? steps : cut(group, hasStatements);
}

/**
 * @param query - A connection that holds the migration lock, and is in no transaction.
 * @param apply - Applies and records migrations on that connection.
 */
export async function inTransactions(
  query: Query,
  pending: readonly Migration[],
  apply: (group: Migration[]) => Promise<unknown>,
): Promise<void> {
  const run = async (group: Migration[]): Promise<void> => {
    const steps = stepsOf(group);
    const rewindSequences = steps.length > 1 ? await saveSequences(query) : undefined;
    const { rows } = await query<{ id: string }>(
      'BEGIN ISOLATION LEVEL READ COMMITTED; SELECT pg_catalog.pg_current_xact_id() AS id',
    );
    try {
      await apply(group);
      await query('COMMIT');
    } catch (error) {
      await query('ROLLBACK').catch(() => undefined);
      if (!rewindSequences || !hasCode(error, REFUSED)) throw error;
      // After a migration's own COMMIT, its statements must not run again.
      const undone = "SELECT WHERE pg_catalog.pg_xact_status($1) = 'aborted'";
      if ((await query(undone, [rows[0]?.id])).rowCount === 0) throw error;
      // A rollback keeps prepared statements.
      await query('DEALLOCATE ALL');
      await rewindSequences();
      for (const step of steps) await run(step);
    }
  };
  for (const group of cut(pending, beginsAgain)) await run(group);
}
