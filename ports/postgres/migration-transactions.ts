/** Applies Drizzle's migrations in one transaction, or in one each where PostgreSQL refuses that. */
import { boundariesOf } from '../shared/client/boundaries.ts';
import type { Migration } from '../shared/client/drizzle-migrations.ts';
import { atomically, attempt, hasCode, REFUSED, type Migrator } from './migration-attempt.ts';
import { inParts, needsParts } from './migration-parts.ts';

/**
 * Gives a migration the state of a new session, also inside a transaction. No statement restores the constraints'
 * initial modes, so this checks what is pending, as a commit would, and then sets each mode.
 */
const RESET = `RESET SESSION AUTHORIZATION; RESET ROLE; RESET ALL; CLOSE ALL; DEALLOCATE ALL;
  SET CONSTRAINTS ALL IMMEDIATE; DISCARD TEMP; SET CONSTRAINTS ALL DEFERRED;
  DO $$ DECLARE one text; BEGIN
    FOR one IN SELECT connamespace::regnamespace || '.' || quote_ident(conname) FROM pg_catalog.pg_constraint
      WHERE condeferrable AND NOT condeferred AND NOT pg_is_other_temp_schema(connamespace)
        AND has_schema_privilege(connamespace, 'USAGE')
    LOOP EXECUTE 'SET CONSTRAINTS ' || one || ' IMMEDIATE'; END LOOP;
  END $$`;

/** Whether a migration commits. A later rollback would not undo all its work, and could undo its record. */
const commits = ({ sql }: Migration): boolean => sql.flatMap(boundariesOf).includes('commit');

/** Cuts a list between some of its migrations. */
function cut(
  migrations: readonly Migration[],
  isCut: (before: Migration, after: Migration) => boolean,
): Migration[][] {
  const groups: Migration[][] = [[]];
  for (const [index, migration] of migrations.entries()) {
    const before = migrations[index - 1];
    if (before && isCut(before, migration)) groups.push([]);
    groups.at(-1)?.push(migration);
  }
  return groups;
}

/**
 * Runs a group in one transaction, as Drizzle does. If that fails, the cause may be a migration's temporary table
 * or setting, so it tries again with a reset between the migrations, as for a visitor who has seen every release.
 *
 * @returns `false` if PostgreSQL refuses the transaction
 */
async function inOne(group: Migration[], { query, apply }: Migrator): Promise<boolean> {
  let failure = await attempt(query, () => apply(group));
  if (failure !== undefined && !hasCode(failure.error, REFUSED) && group.length > 1) {
    const withResets = group.map((each, index) =>
      index === 0 ? each : { ...each, sql: [RESET, ...each.sql] },
    );
    failure = await attempt(query, () => apply(withResets));
  }
  if (failure === undefined) return true;
  if (hasCode(failure.error, REFUSED)) return false;
  throw failure.error;
}

export async function inTransactions(
  pending: readonly Migration[],
  migrator: Migrator,
): Promise<void> {
  const { query, progress, apply } = migrator;
  // Most calls end here. Drizzle may still have to create or upgrade its table.
  if (pending.length === 0) {
    await atomically(query, () => apply([]));
    return;
  }
  const apart = new Set(pending.filter((each) => needsParts(each, migrator)));
  const run = async (group: Migration[]): Promise<void> => {
    if (!group.some((each) => apart.has(each)) && (await inOne(group, migrator))) return;
    // The migrations that `baseline` has emptied stay together. After a part of them, the next call would run the rest.
    const steps = cut(group, (...pair) => pair.some(({ sql }) => sql.length > 0));
    for (const step of steps) {
      if (steps.length > 1) await run(step);
      else for (const migration of step) await inParts(migration, migrator);
      await query(RESET);
    }
  };
  // Once a migration with a later time has committed, Drizzle 0 would skip these.
  let latest = -Infinity;
  for (const migration of pending) {
    if (migration.folderMillis <= latest) await progress.add(migration);
    latest = Math.max(latest, migration.folderMillis);
  }
  const groups = cut(
    pending,
    (before, after) => commits(before) || apart.has(before) || apart.has(after),
  );
  for (const group of groups) await run(group);
}
