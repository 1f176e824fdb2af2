/**
 * A driver for Drizzle. Its driver for `pg` imports modules of Node.js, and its proxy driver has no transactions,
 * so this one adds them to the latter.
 */
import type { DrizzleConfig, SQL, TablesRelationalConfig } from 'drizzle-orm';
import {
  PgDatabase,
  PgDialect,
  type PgQueryResultHKT,
  type PgTransactionConfig,
} from 'drizzle-orm/pg-core';
import { PgProxyTransaction, PgRemoteSession, type RemoteCallback } from 'drizzle-orm/pg-proxy';
import {
  inSavepoint,
  membersOf,
  poolOnDemand,
  settingsOf,
  type Schema,
  type Settings,
} from '../shared/client/drizzle.ts';
import type { Pool, PoolOptions, PostgresClient, Query, QueryResult } from './client-types.ts';

/** Tells Drizzle that `execute` resolves to a {@link QueryResult}. */
export interface ResultKind extends PgQueryResultHKT {
  readonly type: QueryResult<this['row']>;
}

/** Drizzle's database. */
export type Database<Tables extends Schema = Record<string, never>> = PgDatabase<
  ResultKind,
  Tables
>;

class Transaction extends PgProxyTransaction<Schema, TablesRelationalConfig> {
  override transaction<T>(work: (transaction: Transaction) => Promise<T>): Promise<T> {
    return inSavepoint(this, work);
  }
}

class Session extends PgRemoteSession<Schema, TablesRelationalConfig> {
  readonly #pool: () => Promise<Pool>;
  readonly #settings: Settings;

  /** @param own - The `query` of its transaction, if it has one. */
  constructor(pool: () => Promise<Pool>, dialect: PgDialect, settings: Settings, own?: Query) {
    const run: RemoteCallback = async (text, params, method) => {
      const query = own ?? (await pool()).query;
      // Drizzle's columns parse dates themselves.
      if (method === 'all') return await query(text, params, { dates: 'text', rowMode: 'array' });
      // cast: the caller gets this member as it is.
      return { rows: (await query(text, params, { dates: 'text' })) as never };
    };
    super(run, dialect, settings.schema, settings.options);
    this.#pool = pool;
    this.#settings = settings;
  }

  override async all<Row>(query: SQL): Promise<Row[]> {
    return (await this.execute<QueryResult<Row>>(query)).rows;
  }

  override async count(query: SQL): Promise<number> {
    return Number((await this.all<{ count: unknown }>(query))[0]?.count);
  }

  override async transaction<T>(
    work: (transaction: Transaction) => Promise<T>,
    config: PgTransactionConfig = {},
  ): Promise<T> {
    const pool = await this.#pool();
    return await pool.transaction(async ({ query }) => {
      const session = new Session(this.#pool, this.dialect, this.#settings, query);
      const transaction = new Transaction(this.dialect, session, this.#settings.schema);
      if ((config.isolationLevel ?? config.accessMode ?? config.deferrable) !== undefined)
        await transaction.setTransaction(config);
      return await work(transaction);
    });
  }
}

/**
 * Returns Drizzle's database on a new pool of the server, in a page or in Node.js.
 *
 * @param config - Drizzle's options, such as `schema`, and the pool's `max`.
 */
export function drizzle<Tables extends Schema = Record<string, never>>(
  server: PostgresClient,
  config: DrizzleConfig<Tables> & PoolOptions = {},
): Database<Tables> & { $client: PostgresClient } {
  const settings = settingsOf(server, config);
  const dialect = new PgDialect(config);
  const session = new Session(poolOnDemand(server, config), dialect, settings);
  const database = new PgDatabase(dialect, session, settings.schema);
  // cast: the session's results and the schema have these types.
  return Object.assign(database, membersOf(server, settings)) as never;
}
