/**
 * A driver for Drizzle. Its driver for `pg` imports modules of Node.js, and its proxy driver has no transactions,
 * so this one adds them to the latter.
 */
import { sql, type DrizzleConfig, type SQL, type TablesRelationalConfig } from 'drizzle-orm';
import * as core from 'drizzle-orm/pg-core';
import { drizzle as proxy, PgRemoteSession, type RemoteCallback } from 'drizzle-orm/pg-proxy';
import { boundariesOf } from '../shared/client/boundaries.ts';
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
  migrationsOf,
  runMigrations,
  type MigrateOptions,
  type Migration,
} from '../shared/client/drizzle-migrations.ts';
import { pendingOf, type HistoryRow } from '../shared/client/migration-history.ts';
import type { PoolOptions, PostgresClient, Query, QueryResult } from './client-types.ts';
import { codecsOf } from './drizzle-codecs.ts';
import { withMigrationLock } from './migration-lock.ts';
import { hasCode } from './migration-attempt.ts';
import { Progress } from './migration-progress.ts';
import { inTransactions } from './migration-transactions.ts';

export type { MigrateOptions };

/** Tells Drizzle that `execute` resolves to a {@link QueryResult}. */
export interface ResultKind extends core.PgQueryResultHKT {
  readonly type: QueryResult<this['row']>;
}

/* oxlint-disable typescript/ban-ts-comment -- each version of Drizzle lacks the other's types */
/** @ts-ignore */
type Database0<Tables extends Schema> = core.PgDatabase<ResultKind, Tables>;
/** @ts-ignore */
type Database1<Tables> = core.PgAsyncDatabase<ResultKind, Tables>;
/** @ts-ignore */
type Config<Tables extends Schema> = DrizzleConfig<Tables>;
/* oxlint-enable typescript/ban-ts-comment */

/** Drizzle's database. `Tables` is the schema in version 0, and the relations in version 1. */
export type Database<Tables extends Schema = Record<string, never>> =
  'PgAsyncDatabase' extends keyof typeof core ? Database1<Tables> : Database0<Tables>;

// cast: version 1 has renamed these classes, and has made a method this function.
const version1 = exportOf(core, 'PgAsyncDatabase') as typeof core.PgDatabase | undefined;
const BaseTransaction = exportOf(
  core,
  version1 ? 'PgAsyncTransaction' : 'PgTransaction',
) as typeof core.PgTransaction;
const migrate1 = exportOf(core, 'migrate') as
  | ((migrations: Migration[], database: unknown, config: object) => Promise<unknown>)
  | undefined;

class Transaction extends BaseTransaction<ResultKind, Schema, TablesRelationalConfig> {
  override transaction<T>(work: (transaction: Transaction) => Promise<T>): Promise<T> {
    return inSavepoint(this, work);
  }
}

/** Whether Drizzle makes SQL of a value, for each option of a transaction. */
const isMode: Readonly<Record<string, (value: unknown) => boolean>> = {
  isolationLevel: Boolean,
  accessMode: Boolean,
  deferrable: (value) => typeof value === 'boolean',
  ...(version1 && { snapshot: (value: unknown) => typeof value === 'string' }),
};

const unknownKeys = new Set<string>();

/** Whether `SET TRANSACTION` has anything to set. A misspelled option would silently weaken the transaction. */
function hasModes(config: object): boolean {
  for (const [key, value] of Object.entries<unknown>({ ...config })) {
    if (Object.hasOwn(isMode, key) || value === undefined || unknownKeys.has(key)) continue;
    unknownKeys.add(key);
    console.warn(
      `backtab: transaction: the unknown option ${key} is ignored; the known ones are ${Object.keys(isMode).join(', ')}`,
    );
  }
  return Object.entries(isMode).some(([key, isSet]) => isSet(Reflect.get(Object(config), key)));
}

/** Where a session's statements run. */
type Target = () => Promise<Pick<PostgresClient, 'query' | 'transaction'>>;

type RemoteSession = PgRemoteSession<Schema, TablesRelationalConfig>;

class Session extends PgRemoteSession<Schema, TablesRelationalConfig> {
  private readonly target: Target;
  private readonly wantsRows: boolean;
  private readonly settings: Settings<core.PgDialect>;

  /** @param wantsRows - Whether `execute` is to resolve to the rows, instead of the whole result. */
  constructor(target: Target, settings: Settings<core.PgDialect>, wantsRows = false) {
    const run: RemoteCallback = async (text, params, method) => {
      const { query } = await target();
      const rowMode = method === 'all' ? 'array' : 'object';
      // Drizzle's columns parse dates themselves.
      const result = withBuffers(await query(text, params, { dates: 'text', rowMode }));
      // cast: the caller gets this member as it is.
      return method === 'all' || wantsRows ? result : { rows: result as never };
    };
    super(run, settings.dialect, ...settings.tables, settings.options);
    this.target = target;
    this.wantsRows = wantsRows;
    this.settings = settings;
  }

  /** In version 1, the second argument says in which form the result is wanted. */
  override prepareQuery<T extends core.PreparedQueryConfig>(
    ...args: Parameters<RemoteSession['prepareQuery']>
  ): ReturnType<typeof PgRemoteSession.prototype.prepareQuery<T>> {
    const mode: unknown = args[1];
    const wantsRows = typeof mode === 'string' && mode !== 'raw' && mode !== 'arrays';
    if (!wantsRows || this.wantsRows) return super.prepareQuery<T>(...args);
    return new Session(this.target, this.settings, true).prepareQuery<T>(...args);
  }

  override async all<Row>(query: SQL): Promise<Row[]> {
    return (await this.execute<QueryResult<Row>>(query)).rows;
  }

  override async count(query: SQL): Promise<number> {
    return Number((await this.all<{ count: unknown }>(query))[0]?.count);
  }

  override async transaction<T>(
    work: (transaction: never) => Promise<T>,
    config: core.PgTransactionConfig = {},
  ): Promise<T> {
    const { dialect, tables } = this.settings;
    const { transaction: begin } = await this.target();
    return await begin(async ({ query }) => {
      // cast: Drizzle declares a session without a schema.
      const transaction = new Transaction(
        dialect,
        sessionOn(query, this.settings) as never,
        ...tables,
      );
      if (hasModes(config)) await transaction.setTransaction(config);
      // cast: the proxy driver declares its own class.
      return await work(transaction as never);
    });
  }
}

/** The session of an open transaction. A migrator's own transaction becomes part of it. */
function sessionOn(query: Query, settings: Settings<core.PgDialect>): Session {
  const rollback = (): Promise<void> => query('ROLLBACK').then(() => undefined);
  const transaction: PostgresClient['transaction'] = async (work) =>
    await work({ query, rollback });
  return new Session(() => Promise.resolve({ query, transaction }), settings);
}

function databaseOn(session: Session, { dialect, tables }: Settings<core.PgDialect>): object {
  // cast: as above.
  return new (version1 ?? core.PgDatabase)(dialect, session as never, ...tables);
}

/**
 * Returns Drizzle's database on a new pool of the server, in a page or in Node.js.
 *
 * @param config - Drizzle's options, such as `schema` or `relations`, and the pool's `max`.
 */
export function drizzle<Tables extends Schema = Record<string, never>>(
  server: PostgresClient,
  config: Config<Tables> & PoolOptions = {},
): Database<Tables> & { $client: PostgresClient } {
  const own = { ...(version1 && { codecs: codecsOf(core) }), ...config };
  const settings = settingsOf<core.PgDialect>(server, own, proxy);
  const database = databaseOn(new Session(poolOnDemand(server, config), settings), settings);
  // cast: the session's results and the schema have these types.
  return Object.assign(database, membersOf(server, settings)) as never;
}

const FIND_TABLE =
  'SELECT FROM pg_catalog.pg_tables WHERE tablename = $1 AND schemaname = coalesce($2, current_schema())';

/** How often a migration is begun while its server moves to other tabs. */
const ATTEMPTS = 3;

const INTERRUPTED = /^(ERR_OUTCOME_UNKNOWN|ERR_ROLLED_BACK|ECONNRESET)$/;

/** A migration's `ROLLBACK` would undo the migrations before it, and the migrator would go on. */
function withoutRollback(query: Query): Query {
  return async (text, ...rest) => {
    if (boundariesOf(text).at(-1) === 'rollback')
      throw new Error('a migration ends the transaction with ROLLBACK; use a savepoint instead');
    return await query(text, ...rest);
  };
}

/**
 * Applies the migrations that the database lacks, with Drizzle's own migrator and table, in a page or in Node.js.
 * They run in one transaction. If PostgreSQL refuses that, as when one uses an enum value that another has added,
 * each gets its own. A migration that allows none, as with `VACUUM`, runs in parts. Concurrent calls from any tab
 * wait for each other.
 *
 * @param database - The result of {@link drizzle}.
 */
export async function migrate(
  database: { readonly $client: PostgresClient },
  options: MigrateOptions & { readonly migrationsSchema?: string | undefined },
): Promise<void> {
  const server = (Object(database) as Partial<typeof database>).$client;
  if (server === undefined)
    throw new TypeError('migrate takes the result of drizzle(server) first');
  const migrations = await migrationsOf(options, version1 !== undefined);
  const settings = settingsOf<core.PgDialect>(server, {}, proxy);
  const schema = options.migrationsSchema ?? 'drizzle';
  const apply = (query: Query): Promise<void> => {
    const session = sessionOn(withoutRollback(query), settings);
    const hasTable = async (name: string, its?: string) =>
      (await query(FIND_TABLE, [name, its])).rowCount > 0;
    return runMigrations(migrations, options, schema, hasTable, async (all, table) => {
      const history = table
        ? await session.all<HistoryRow>(
            sql`TABLE ${sql.identifier(schema)}.${sql.identifier(table)}`,
          )
        : [];
      const progress = await Progress.read(query, schema, options.migrationsTable);
      const pending = pendingOf(all, history, version1 !== undefined, (each) => progress.has(each));
      // Version 0 asks this method for the latest record, and would skip a pending migration with an earlier time.
      if (!migrate1) session.all = () => Promise.resolve([]);
      const recorded = all.filter((each) => !pending.includes(each));
      await inTransactions(pending, {
        query,
        progress,
        execute: (text) => session.execute(sql.raw(text)),
        apply: (group) =>
          migrate1
            ? // Version 1 needs the recorded migrations, to upgrade a table of version 0.
              migrate1([...recorded, ...group], databaseOn(session, settings), options)
            : // cast: it reads no folder.
              settings.dialect.migrate(group, session, options as never),
      });
      await progress.forget(all);
    });
  };
  for (let attempt = 1; ; attempt++) {
    try {
      await withMigrationLock(server, apply);
      return;
    } catch (error) {
      if (attempt === ATTEMPTS || !hasCode(error, INTERRUPTED)) throw error;
    }
  }
}
