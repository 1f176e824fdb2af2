/**
 * Applies a migration that PostgreSQL refuses in one transaction, in as few parts as it allows. Each part commits
 * with a note of its statements, so the next call continues after it.
 */
import { boundariesOf } from '../shared/client/boundaries.ts';
import type { Migration } from '../shared/client/drizzle-migrations.ts';
import { statementsOf } from '../shared/client/postgres-tokens.ts';
import { atomically, attempt, hasCode, REFUSED, type Migrator } from './migration-attempt.ts';

/** These statements run again in the next call, which has a new session. */
const SETTING = /^(set|reset|select\s+(pg_catalog\.)?set_config)\b/i;

/**
 * An interrupted `CONCURRENTLY` would leave an invalid index, at which each later call fails. A local setting must
 * reach all parts.
 */
const adapted = (statement: string): string =>
  statement
    .replace(/^((?:create(?:\s+unique)?|drop)\s+index)\s+concurrently\b/i, '$1')
    .replace(/^set\s+local\b/i, 'SET')
    .replace(/^(select\s+(?:pg_catalog\.)?set_config\s*\(.*,\s*)true\s*\)$/is, '$1false)');

/** Texts are compared, because a later release may have corrected a statement that failed. */
function remainderOf({ sql }: Migration, committed: readonly string[]): string[] {
  const unmatched = [...committed];
  return sql
    .flatMap(statementsOf)
    .map(adapted)
    .filter((statement) => {
      const index = unmatched.indexOf(statement);
      if (index >= 0) unmatched.splice(index, 1);
      return index < 0 || SETTING.test(statement);
    });
}

const isCommit = (statement: string): boolean => boundariesOf(statement)[0] === 'commit';

const MUST_BE_ALONE = /^(vacuum|(create(\s+unique)?|drop)\s+index\s+concurrently)\b/i;

/** Whether a migration cannot be tried as a whole: it has begun, or would be refused only after its own `COMMIT`. */
export function needsParts(migration: Migration, { progress }: Migrator): boolean {
  const chunks = migration.sql.map(statementsOf);
  const isRefused = (chunk: string[]): boolean =>
    chunk.length > 1 && chunk.some((statement) => MUST_BE_ALONE.test(statement));
  return (
    progress.committedOf(migration).length > 0 ||
    (chunks.some(isRefused) && chunks.flat().some(isCommit))
  );
}

export async function inParts(migration: Migration, migrator: Migrator): Promise<void> {
  const { query, progress, execute, apply } = migrator;
  const rest = remainderOf(migration, progress.committedOf(migration));
  /** Runs at most `limit` statements, and resolves to their number. */
  const runPart = async (limit: number): Promise<number> => {
    const part = rest.slice(0, limit);
    let count = 0;
    const failure = await attempt(query, async () => {
      for (const statement of part) {
        // A migration's own BEGIN and COMMIT only mark parts.
        if (!/^(begin|commit)$/.test(boundariesOf(statement).join())) await execute(statement);
        count++;
      }
      await progress.append(migration, part);
    });
    if (failure === undefined) return limit;
    if (!hasCode(failure.error, REFUSED)) throw failure.error;
    if (count > 0 && limit > 1) return await runPart(Math.min(count, limit - 1));
    await execute(part[0] ?? '');
    await atomically(query, () => progress.append(migration, part.slice(0, 1)));
    return 1;
  };
  // Without Drizzle's table, the next call would take a part's tables for those of `init`.
  await atomically(query, () => apply([]));
  await progress.add(migration);
  while (rest.length > 0)
    rest.splice(0, await runPart(rest.findIndex(isCommit) + 1 || rest.length));
  await atomically(query, () => apply([{ ...migration, sql: [] }]));
}
