/** What the drivers for Drizzle share. */
import {
  createTableRelationsHelpers,
  DefaultLogger,
  extractTablesRelationalConfig,
  sql,
  type DrizzleConfig,
  type Logger,
  type RelationalSchemaConfig,
  type SQL,
  type TablesRelationalConfig,
} from 'drizzle-orm';
import type { PoolOptions } from './types.ts';

export type Schema = Record<string, unknown>;

/** The arguments of Drizzle's sessions. */
export interface Settings {
  readonly schema: RelationalSchemaConfig<TablesRelationalConfig> | undefined;
  readonly options: { logger?: Logger } & Pick<DrizzleConfig, 'cache'>;
}

/** @throws TypeError if `server` is none. */
export function settingsOf(
  server: unknown,
  { schema, logger, cache }: DrizzleConfig<Schema>,
): Settings {
  if (!('pool' in Object(server)))
    throw new TypeError('drizzle takes a running server, as in drizzle(await start(), { schema })');
  const options = {
    ...(logger && { logger: logger === true ? new DefaultLogger() : logger }),
    ...(cache && { cache }),
  };
  if (schema === undefined) return { schema, options };
  const { tables, tableNamesMap } = extractTablesRelationalConfig(
    schema,
    createTableRelationsHelpers,
  );
  return { schema: { fullSchema: schema, schema: tables, tableNamesMap }, options };
}

/** The members that a driver adds to its database. */
export function membersOf(server: unknown, { options: { cache } }: Settings): object {
  return { $client: server, ...(cache && { $cache: { invalidate: cache.onMutate.bind(cache) } }) };
}

/** Returns a function that makes a pool at its first call, and again only if that has failed. */
export function poolOnDemand<Pool>(
  server: { pool(options: PoolOptions): Promise<Pool> },
  { max = 10 }: PoolOptions,
): () => Promise<Pool> {
  let pool: Promise<Pool> | undefined;
  return () =>
    (pool ??= server.pool({ max }).catch((error: unknown) => {
      pool = undefined;
      throw error;
    }));
}

let savepoints = 0;

/** Runs a nested transaction. */
export async function inSavepoint<Outer extends { execute(query: SQL): Promise<unknown> }, T>(
  outer: Outer,
  work: (transaction: Outer) => Promise<T>,
): Promise<T> {
  const savepoint = sql.raw(`savepoint backtab_${++savepoints}`);
  await outer.execute(savepoint);
  try {
    const result = await work(outer);
    await outer.execute(sql`release ${savepoint}`);
    return result;
  } catch (error) {
    // If this fails, the outer transaction is gone too, and its commit will say so.
    await outer.execute(sql`rollback to ${savepoint}`).catch(() => undefined);
    throw error;
  }
}
