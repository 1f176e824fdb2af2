/**
 * A driver for Drizzle. Its driver for mysql2 imports modules of Node.js, and its proxy driver has no
 * transactions, so this one adds them to the latter.
 */
import { is, type DrizzleConfig, type SQL, type TablesRelationalConfig } from 'drizzle-orm';
import {
  MySqlBinary,
  MySqlDatabase,
  MySqlDialect,
  MySqlVarBinary,
  type MySqlPreparedQueryConfig,
  type MySqlQueryResultHKT,
  type PreparedQueryHKTBase,
} from 'drizzle-orm/mysql-core';
import {
  MySqlProxyTransaction,
  MySqlRemoteSession,
  type RemoteCallback,
} from 'drizzle-orm/mysql-proxy';
import {
  inSavepoint,
  membersOf,
  poolOnDemand,
  settingsOf,
  type Schema,
  type Settings,
} from '../shared/client/drizzle.ts';
import type {
  MariaDBClient,
  Pool,
  PoolOptions,
  Query,
  QueryResult,
  TransactionOptions,
} from './client-types.ts';

/** Tells Drizzle what `execute` resolves to. As with mysql2, the first element is the rows if there are columns. */
export interface ResultKind extends MySqlQueryResultHKT {
  readonly type: [
    { insertId: number; affectedRows: number; changedRows: number },
    QueryResult['fields'],
  ];
}

/** Drizzle's database. */
export type Database<Tables extends Schema = Record<string, never>> = MySqlDatabase<
  ResultKind,
  PreparedQueryHKTBase,
  Tables
>;

/** MariaDB has no `LATERAL`, which the other mode uses. */
const MODE = 'planetscale';

class Transaction extends MySqlProxyTransaction<Schema, TablesRelationalConfig> {
  override transaction<T>(work: (transaction: Transaction) => Promise<T>): Promise<T> {
    return inSavepoint(this, work);
  }
}

class Session extends MySqlRemoteSession<Schema, TablesRelationalConfig> {
  readonly #pool: () => Promise<Pool>;
  readonly #settings: Settings;

  /** @param own - The `query` of its transaction, if it has one. */
  constructor(pool: () => Promise<Pool>, dialect: MySqlDialect, settings: Settings, own?: Query) {
    const run: RemoteCallback = async (text, params, method) => {
      const query = own ?? (await pool()).query;
      // Drizzle's columns parse dates themselves.
      if (method === 'all')
        return { rows: (await query(text, params, { dates: 'text', rowMode: 'array' })).rows };
      const { rows, fields, rowCount, insertId, changedRows } = await query(text, params, {
        dates: 'text',
      });
      return {
        rows: [
          fields.length > 0 ? rows : { affectedRows: rowCount, insertId, changedRows },
          fields,
        ],
      };
    };
    super(run, dialect, settings.schema, settings.options);
    this.#pool = pool;
    this.#settings = settings;
  }

  override prepareQuery<T extends MySqlPreparedQueryConfig>(
    ...[query, fields, ...rest]: Parameters<
      MySqlRemoteSession<Schema, TablesRelationalConfig>['prepareQuery']
    >
  ) {
    for (const { field } of fields ?? []) acceptBytes(field);
    return super.prepareQuery<T>(query, fields, ...rest);
  }

  override async all<Row>(query: SQL): Promise<Row[]> {
    return (await this.execute<[Row[]]>(query))[0];
  }

  override async transaction<T>(
    work: (transaction: Transaction) => Promise<T>,
    config?: TransactionOptions,
  ): Promise<T> {
    const pool = await this.#pool();
    return await pool.transaction(({ query }) => {
      const session = new Session(this.#pool, this.dialect, this.#settings, query);
      // cast: Drizzle declares a session without a schema.
      return work(new Transaction(this.dialect, session as never, this.#settings.schema, 0, MODE));
    }, config);
  }
}

/** Drizzle decodes its binary columns as text with `Buffer`, which a page lacks, and takes other bytes for bits. */
function acceptBytes(column: unknown): void {
  if (!is(column, MySqlBinary) && !is(column, MySqlVarBinary)) return;
  column.mapFromDriverValue = (value) =>
    typeof value === 'string' ? value : new TextDecoder('utf-8', { ignoreBOM: true }).decode(value);
}

/**
 * Returns Drizzle's database on a new pool of the server, in a page or in Node.js. As with any driver, MariaDB
 * refuses the SQL of some relational queries, such as `with` for a `one` relation.
 *
 * @param config - Drizzle's options, such as `schema`, and the pool's `max`.
 */
export function drizzle<Tables extends Schema = Record<string, never>>(
  server: MariaDBClient,
  config: DrizzleConfig<Tables> & PoolOptions = {},
): Database<Tables> & { $client: MariaDBClient } {
  const settings = settingsOf(server, config);
  for (const { columns } of Object.values(settings.schema?.schema ?? {}))
    Object.values(columns).forEach(acceptBytes);
  const dialect = new MySqlDialect(config);
  const session = new Session(poolOnDemand(server, config), dialect, settings);
  const database = new MySqlDatabase(dialect, session, settings.schema, MODE);
  // cast: the session's results and the schema have these types.
  return Object.assign(database, membersOf(server, settings)) as never;
}
