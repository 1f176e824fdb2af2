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

/** State that is meant to end with its migration. It could change the next one's result without an error. */
const LOCAL_STATE = /\b(set\s+(local|constraints)\b|on\s+commit\b|set_config\s*\([^;]*,\s*true\b)/i;

/**
 * The ways to run a group in one transaction: with a reset after each migration that has local state, without any,
 * as in Drizzle, and with one after each migration, as for a visitor who has seen every release.
 */
function variantsOf(group: readonly Migration[]): Migration[][] {
  const resets = [
    (before: Migration) => before.sql.some((text) => LOCAL_STATE.test(text)),
    () => false,
    () => true,
  ].map((isReset) => [false, ...group.slice(0, -1).map(isReset)]);
  return [...new Map(resets.map((flags) => [flags.join(), flags])).values()].map((flags) =>
    group.map((each, index) => (flags[index] ? { ...each, sql: [RESET, ...each.sql] } : each)),
  );
}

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

/** Resolves to `false` if PostgreSQL refuses the transaction. */
async function inOne(group: readonly Migration[], { query, apply }: Migrator): Promise<boolean> {
  const variants = variantsOf(group);
  const errors: unknown[] = [];
  for (const variant of variants) {
    const failure = await attempt(query, () => apply(variant));
    if (failure === undefined) return true;
    if (hasCode(failure.error, REFUSED)) return false;
    errors.push(failure.error);
  }
  // An error that another migration's state has caused would hide the real one.
  const isReset = (each: Migration, index: number): boolean => index === 0 || each !== group[index];
  throw errors[variants.findIndex((variant) => variant.every(isReset))];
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
