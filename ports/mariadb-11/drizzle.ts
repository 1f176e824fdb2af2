/**
 * A driver for Drizzle. Its driver for mysql2 imports modules of Node.js, and its proxy driver has no
 * transactions, so this one adds them to the latter.
 */
import { is, sql, type DrizzleConfig, type SQL, type TablesRelationalConfig } from 'drizzle-orm';
import * as core from 'drizzle-orm/mysql-core';
import { drizzle as proxy, MySqlRemoteSession, type RemoteCallback } from 'drizzle-orm/mysql-proxy';
import {
  exportOf,
  inSavepoint,
  membersOf,
  poolOnDemand,
  settingsOf,
  withBuffers,
  type Schema,
  type Settings,
} from '../shared/client/drizzle.ts';
import {
  hasJournal,
  migrationsOf,
  runMigrations,
  type MigrateOptions,
  type Migration,
} from '../shared/client/drizzle-migrations.ts';
import {
  END_TRANSACTION,
  excerptOf,
  OTHER_MIGRATION,
  watchingLocks,
} from '../shared/client/lock-watch.ts';
import { hasNames, pendingOf, type HistoryRow } from '../shared/client/migration-history.ts';
import type {
  MariaDBClient,
  Pool,
  PoolOptions,
  Query,
  QueryResult,
  TransactionOptions,
} from './client-types.ts';
import { codecsOf, textOf } from './drizzle-codecs.ts';

export type { MigrateOptions };

/** Tells Drizzle what `execute` resolves to. As with mysql2, the first element is the rows if there are columns. */
export interface ResultKind extends core.MySqlQueryResultHKT {
  readonly type: [
    { insertId: number; affectedRows: number; changedRows: number },
    QueryResult['fields'],
  ];
}

/* oxlint-disable typescript/ban-ts-comment -- each version of Drizzle lacks the other's types */
/** @ts-ignore */
type Database0<T extends Schema> = core.MySqlDatabase<ResultKind, core.PreparedQueryHKTBase, T>;
/** @ts-ignore */
type Database1<Tables> = core.MySqlAsyncDatabase<ResultKind, Tables>;
/** @ts-ignore */
type Config<Tables extends Schema> = DrizzleConfig<Tables>;
/* oxlint-enable typescript/ban-ts-comment */

/** Drizzle's database. `Tables` is the schema in version 0, and the relations in version 1. */
export type Database<Tables extends Schema = Record<string, never>> =
  'MySqlAsyncDatabase' extends keyof typeof core ? Database1<Tables> : Database0<Tables>;

// cast: version 1 has renamed these classes, and has made a method this function.
const version1 = exportOf(core, 'MySqlAsyncDatabase') as typeof core.MySqlDatabase | undefined;
const BaseTransaction = exportOf(
  core,
  version1 ? 'MySqlAsyncTransaction' : 'MySqlTransaction',
) as typeof core.MySqlTransaction;
const migrate1 = exportOf(core, 'migrate') as
  | ((migrations: Migration[], database: unknown, config: object) => Promise<unknown>)
  | undefined;

/** MariaDB has no `LATERAL`, which the other mode of version 0 uses. */
const MODE = 'planetscale';

class Transaction extends BaseTransaction<
  ResultKind,
  core.PreparedQueryHKTBase,
  Schema,
  TablesRelationalConfig
> {
  override transaction<T>(work: (transaction: Transaction) => Promise<T>): Promise<T> {
    return inSavepoint(this, work);
  }
}

/** Where a session's statements run. */
type Target = () => Promise<Pick<Pool, 'query' | 'transaction'>>;

class Session extends MySqlRemoteSession<Schema, TablesRelationalConfig> {
  private readonly target: Target;
  private readonly settings: Settings<core.MySqlDialect>;

  constructor(target: Target, settings: Settings<core.MySqlDialect>) {
    const run: RemoteCallback = async (text, params, method) => {
      const { query } = await target();
      const rowMode = method === 'all' ? 'array' : 'object';
      // Drizzle's columns parse dates themselves.
      const { rows, fields, rowCount, insertId, changedRows } = withBuffers(
        await query(text, params, { dates: 'text', rowMode }),
      );
      if (method === 'all') return { rows };
      const header = { affectedRows: rowCount, insertId, changedRows };
      return { rows: [fields.length > 0 ? rows : header, fields] };
    };
    super(run, settings.dialect, ...settings.tables, settings.options);
    this.target = target;
    this.settings = settings;
  }

  override prepareQuery<T extends core.MySqlPreparedQueryConfig>(
    ...[query, fields, ...rest]: Parameters<
      MySqlRemoteSession<Schema, TablesRelationalConfig>['prepareQuery']
    >
  ) {
    if (!version1) for (const { field } of fields ?? []) acceptBytes(field);
    return super.prepareQuery<T>(query, fields, ...rest);
  }

  override async all<Row>(query: SQL): Promise<Row[]> {
    return (await this.execute<[Row[]]>(query))[0];
  }

  override async transaction<T>(
    work: (transaction: never) => Promise<T>,
    config?: TransactionOptions,
  ): Promise<T> {
    const { dialect, tables } = this.settings;
    const { transaction: begin } = await this.target();
    return await begin(({ query }) => {
      // cast: Drizzle declares a session without a schema, and the proxy driver its own class.
      const session = sessionOn(query, this.settings) as never;
      return work(new Transaction(dialect, session, ...tables, 0, MODE) as never);
    }, config);
  }
}

/** The session of an open transaction. That ends a migrator's own transaction, too. */
function sessionOn(query: Query, settings: Settings<core.MySqlDialect>): Session {
  const rollback = (): Promise<void> => query('ROLLBACK').then(() => undefined);
  const transaction: Pool['transaction'] = async (work) => {
    // Creating its table has committed the outer one.
    await query('BEGIN');
    return await work({ query, rollback });
  };
  return new Session(() => Promise.resolve({ query, transaction }), settings);
}

function databaseOn(session: Session, { dialect, tables }: Settings<core.MySqlDialect>) {
  // cast: as above.
  return new (version1 ?? core.MySqlDatabase)(dialect, session as never, ...tables, MODE);
}

/** Version 0 decodes its binary columns as text with `Buffer`, which a page lacks, and takes other bytes for bits. */
function acceptBytes(column: unknown): void {
  if (is(column, core.MySqlBinary) || is(column, core.MySqlVarBinary))
    column.mapFromDriverValue = textOf;
}

/**
 * Returns Drizzle's database on a new pool of the server, in a page or in Node.js. As with any driver, MariaDB
 * refuses the SQL of some relational queries, such as `with` for a `one` relation.
 *
 * @param config - Drizzle's options, such as `schema` or `relations`, and the pool's `max`.
 */
export function drizzle<Tables extends Schema = Record<string, never>>(
  server: MariaDBClient,
  config: Config<Tables> & PoolOptions = {},
): Database<Tables> & { $client: MariaDBClient } {
  const own = { ...(version1 && { codecs: codecsOf(core) }), ...config };
  const settings = settingsOf<core.MySqlDialect>(server, own, proxy);
  const database = databaseOn(new Session(poolOnDemand(server, config), settings), settings);
  for (const { columns } of Object.values<{ columns: object }>(database._.schema ?? {}))
    Object.values(columns).forEach(acceptBytes);
  // cast: the session's results and the schema have these types.
  return Object.assign(database, membersOf(server, settings)) as never;
}

/** It waits for up to a year. The end of the connection releases it. */
const LOCK = "SELECT 1 WHERE GET_LOCK('drizzle migrations', 31536000)";

/** InnoDB's own locks do not show in a connection's state. */
const FIND_WAIT = `SELECT state, info FROM information_schema.processlist
  LEFT JOIN information_schema.innodb_trx ON trx_mysql_thread_id = id
  WHERE id = ? AND (state = 'User lock' OR state LIKE 'Waiting for %lock' OR trx_state = 'LOCK WAIT')`;

/** What the connection `id` waits for. The server does not say which connection holds a metadata lock. */
async function waitOf({ query }: Pool, id: unknown): Promise<string | undefined> {
  const [wait] = (await query<{ state: string; info: string }>(FIND_WAIT, [id])).rows;
  if (wait === undefined) return undefined;
  if (wait.state === 'User lock') return OTHER_MIGRATION;
  const [, lock = 'row or table lock'] = /^Waiting for (.*lock)$/.exec(wait.state) ?? [];
  return `a ${lock} of another transaction, to run "${excerptOf(wait.info)}"; ${END_TRANSACTION}`;
}

const FIND_TABLE =
  'SELECT 1 FROM information_schema.tables WHERE table_name = ? AND table_schema = coalesce(?, DATABASE())';

/**
 * Applies the migrations that the database lacks, with Drizzle's own migrator and table, in a page or in Node.js.
 * Concurrent calls from any tab wait for each other. MariaDB commits each change of the schema, so a migration
 * that fails or is interrupted stays applied in part.
 *
 * @param database - The result of {@link drizzle}.
 */
export async function migrate(
  database: { readonly $client: MariaDBClient },
  options: MigrateOptions,
): Promise<void> {
  const server = (Object(database) as Partial<typeof database>).$client;
  if (server === undefined)
    throw new TypeError('migrate takes the result of drizzle(server) first');
  const migrations = await migrationsOf(options, version1 !== undefined);
  const settings = settingsOf<core.MySqlDialect>(server, {}, proxy);
  let id: unknown = null;
  const apply = async ({ query }: { query: Query }): Promise<void> => {
    id = (await query('SELECT CONNECTION_ID() AS id')).rows[0]?.['id'];
    if ((await query(LOCK)).rowCount === 0)
      throw new Error('the wait for the migrations of another tab was interrupted; try again');
    const session = sessionOn(query, settings);
    const hasTable = async (name: string, schema?: string) =>
      (await query(FIND_TABLE, [name, schema])).rowCount > 0;
    await runMigrations(migrations, options, undefined, hasTable, async (all, table) => {
      if (migrate1) {
        await migrate1(all, databaseOn(session, settings), options);
        return;
      }
      const history = table
        ? await session.all<HistoryRow>(sql`SELECT * FROM ${sql.identifier(table)}`)
        : [];
      // Only for the warning. Early releases of version 1 also come here, and compare names.
      if (hasJournal(options) && !hasNames(history)) pendingOf(all, history, false);
      // cast: it reads no folder.
      await settings.dialect.migrate(all, session, options as never);
    });
  };
  const pool = await server.pool({ max: 1 });
  try {
    await watchingLocks(
      server,
      (other: Pool) => waitOf(other, id),
      () => pool.transaction(apply),
    );
  } finally {
    await pool.end();
  }
}
