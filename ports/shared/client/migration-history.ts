/** Compares migrations with Drizzle's record of those that a database has. */
import type { Migration } from './drizzle-migrations.ts';

/** A row of Drizzle's table. Version 1 adds the names when it first meets the table. */
export interface HistoryRow {
  readonly hash: string;
  readonly created_at: unknown;
  readonly name?: string | null;
}

type Match = (row: HistoryRow, migration: Migration) => boolean;

const hasHash: Match = (row, { hash }) => row.hash === hash;
/** The names of version 1's folders have no milliseconds. */
const hasSecond: Match = (row, { folderMillis }) =>
  Math.floor(Number(row.created_at) / 1000) * 1000 === folderMillis;
const hasTime: Match = (row, { folderMillis }) => Number(row.created_at) === folderMillis;

/** From the best evidence to the worst. Files get edited, and two may have the same time or text. */
const MATCHES: readonly Match[] = [
  (row, { name }) => row.name === name,
  (row, each) => hasHash(row, each) && (hasTime(row, each) || hasSecond(row, each)),
  hasTime,
  hasSecond,
  hasHash,
];

/** Returns the migrations that have no row. Each row stands for one migration. */
function unrecorded(migrations: readonly Migration[], history: readonly HistoryRow[]): Migration[] {
  const rows = [...history];
  let left = [...migrations];
  for (const match of MATCHES) {
    left = left.filter((migration) => {
      const index = rows.findIndex((row) => match(row, migration));
      if (index >= 0) rows.splice(index, 1);
      return index < 0;
    });
  }
  return left;
}

/** Whether version 1 keeps the table. */
export const hasNames = (history: readonly HistoryRow[]): boolean =>
  history.some((row) => 'name' in row);

/**
 * Returns the migrations that Drizzle would apply, and warns of those that version 0 would skip forever.
 *
 * @param isDue - Whether an earlier call, which did not finish, was going to apply a migration.
 */
export function pendingOf(
  migrations: readonly Migration[],
  history: readonly HistoryRow[],
  isVersion1: boolean,
  isDue: (migration: Migration) => boolean = () => false,
): Migration[] {
  if (isVersion1 && hasNames(history))
    return migrations.filter(({ name }) => !history.some((row) => row.name === name));
  const missing = unrecorded(migrations, history);
  if (isVersion1) return missing;
  const latest = Math.max(...history.map((row) => Number(row.created_at)));
  const skipped = missing.filter((each) => each.folderMillis <= latest && !isDue(each));
  if (skipped.length > 0) {
    console.warn(
      `backtab: migrate skips ${skipped.map(({ name }) => name).join(', ')}, because this database has a migration with the same or a later time, and Drizzle 0 applies no earlier one; to apply it and end this warning, make it also work where its changes exist, and set its "when" in meta/_journal.json to the current time`,
    );
  }
  return migrations.filter(
    (each) => each.folderMillis > latest || (isDue(each) && missing.includes(each)),
  );
}
