/** Says what `migrate` waits for. The wait may be legitimate, so nothing fails. */
import { every } from './timers.ts';
import type { PoolOptions } from './types.ts';

const PATIENCE_MS = 5000;

/** The wait for the lock that `migrate` takes itself. */
export const OTHER_MIGRATION =
  'the migrations of another tab or process, which holds the migration lock; if they do not end, see its console, or close it';

/** The remedy for any other lock. */
export const END_TRANSACTION = 'end that transaction, or close the tab that has it open';

/** The beginning of a statement, on one line. */
export const excerptOf = (sql: string): string =>
  sql
    .trim()
    .replaceAll(/\s+/g, ' ')
    .replace(/(?<=^.{100}).+/, '…');

/**
 * Warns once of each wait during `work`.
 *
 * @param describe - Resolves to what the migration waits for, if anything. Its pool has a connection of its own.
 */
export async function watchingLocks<Pool extends { end(): Promise<void> }>(
  server: { pool(options: PoolOptions): Promise<Pool> },
  describe: (pool: Pool) => Promise<string | undefined>,
  work: () => Promise<void>,
): Promise<void> {
  const pool = await server.pool({ max: 1 });
  const warned = new Set<string>();
  let hasEnded = false;
  const check = async (): Promise<void> => {
    const wait = await describe(pool);
    if (hasEnded || wait === undefined || warned.has(wait)) return;
    warned.add(wait);
    console.warn(`backtab: migrate is waiting for ${wait}`);
  };
  // The migration reports a lost server itself.
  const stop = every(PATIENCE_MS, () => void check().catch(() => undefined));
  try {
    await work();
  } finally {
    hasEnded = true;
    stop();
    await pool.end();
  }
}
