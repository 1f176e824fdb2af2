/** The entry of MariaDB's client, which is a file of its own in the package. */
import { checks } from 'backtab/server';
import { abortably } from '../shared/client/abort.ts';
import { boundariesOf } from '../shared/client/boundaries.ts';
import { Connector } from '../shared/client/connector.ts';
import type { Endpoint } from '../shared/client/endpoint.ts';
import { coded, rolledBack, warnOfRole } from '../shared/client/errors.ts';
import { Lease, lender } from '../shared/client/lease.ts';
import { Pool } from '../shared/client/pool.ts';
import { checkQuery, SqlSession } from '../shared/client/sql-session.ts';
import type * as Types from './client-types.ts';
import { MariaDBConnection } from './connection.ts';
import type { Row } from './protocol.ts';
import type { Result } from './values.ts';

/** The most scripts that run concurrently. By default, the server admits 151 connections. */
const MAX_SCRIPTS = 100;

const transactionFields = checks.uncheckedFields(
  ...['isolationLevel', 'accessMode', 'withConsistentSnapshot', 'signal'],
);

export function clientOf(endpoint: Endpoint): Types.MariaDBClient {
  const connector = new Connector(endpoint);
  const open = (): Promise<MariaDBConnection> => MariaDBConnection.open(connector, false);
  const session = new SqlSession<Result, MariaDBConnection>(connector, open);
  const fresh = new Pool(connector, () => MariaDBConnection.open(connector, true), {
    max: MAX_SCRIPTS,
  });
  const scripts = new Set<Promise<unknown>>();
  /** Set after a script that was only `BEGIN`, whose caller may believe that a transaction is open. */
  let strayBegin: { generation: number | undefined } | undefined;
  let mayHaveRole = false;

  /** Scripts go on committing after it, as in release 0.2, which had no calls with `params`. */
  function checkStrayBegin(sql: string, isScript: boolean): void {
    if (!isScript && !strayBegin) return;
    const [boundaries, generation] = [boundariesOf(sql), endpoint.generation?.()];
    if (boundaries.some(Boolean) || strayBegin?.generation !== generation) strayBegin = undefined;
    if (isScript && boundaries.join() === 'begin') strayBegin = { generation };
    if (!isScript && strayBegin)
      throw rolledBack(
        "BEGIN without params ran on its own connection; end it with ROLLBACK, and use transaction() or query('BEGIN', [])",
      );
  }

  async function runScript(sql: string, options: Types.QueryOptions): Promise<Result> {
    const connection = await fresh.acquire();
    try {
      const result = await connector.stalls.follow(connection.runScript(sql, options));
      return withTextRows(result, connection.textRows);
    } catch (error) {
      return await connector.explain(error);
    } finally {
      fresh.release(connection, false);
    }
  }

  async function query(
    sql: string,
    params?: readonly unknown[],
    given?: Types.QueryOptions,
  ): Promise<Result> {
    // These are the arguments of `scripts.map(server.query)`.
    if (typeof params === 'number' && Array.isArray(given)) return await query(sql);
    const options = checkQuery(sql, params ?? [], given);
    // A script gives up its turn as soon as it has begun.
    const [result] = await session.turns.take(async (): Promise<[Result | Promise<Result>]> => {
      const isScript = params === undefined && !session.isInTransaction;
      options.signal?.throwIfAborted();
      checkStrayBegin(sql, isScript);
      if (isScript) {
        const script = runScript(sql, options).finally(() => scripts.delete(script));
        scripts.add(script);
        return [script];
      }
      await Promise.allSettled(scripts);
      mayHaveRole ||= /\bset\s+role\b/i.test(sql);
      const typed = await session.run(sql, params, options);
      return [params ? typed : withTextRows(typed, session.connection?.textRows ?? [])];
    });
    return await result;
  }

  async function checkRole(): Promise<void> {
    if (!mayHaveRole) return;
    mayHaveRole = false;
    // A lost session has no role.
    const asking = session.connection?.run('SELECT 1 WHERE CURRENT_ROLE() IS NOT NULL', [], {});
    const result = await asking?.catch(() => undefined);
    if (result?.rowCount === 1) warnOfRole();
  }

  const { transaction } = poolOf(new Pool(connector, open));
  const abortableQuery: typeof query = (sql, params, given) =>
    abortably(given, (options) => query(sql, params, options));
  return {
    // cast: the result without `params` is an array too.
    query: abortableQuery as unknown as Types.MariaDBClient['query'],
    transaction: (work, given) =>
      abortably(given, async (options) => {
        await session.turns.take(checkRole);
        await Promise.allSettled(scripts);
        return await transaction(work, options);
      }),
    pool: (options) => Promise.resolve().then(() => poolOf(new Pool(connector, open, options))),
  };
}

/** Programs for release 0.2 compare the result with an array, so the other members are not enumerable. */
function withTextRows(result: Result, rows: Row[]): Result {
  for (const [key, value] of Object.entries(result)) Object.defineProperty(rows, key, { value });
  // cast: it has all members now.
  return rows as unknown as Result;
}

function poolOf(pool: Pool<MariaDBConnection>): Types.Pool {
  const take = async () => new Lease<Result>(pool, await pool.acquire());
  const lend = lender(pool, asMysql2);
  return {
    query: (sql, params, given) =>
      abortably(given, async (options) => await (await take()).queryOnce(sql, params, options)),
    transaction: (work, given) =>
      abortably(given, async (own) => {
        const options = checks.lenientOptions('transaction', own, transactionFields);
        const begin = beginningOf(options);
        return await (await take()).transact(work, options, begin);
      }),
    getConnection(callback) {
      // cast: only Kysely knows the type.
      const answer = callback as (error: unknown, connection?: object) => void;
      lend().then((connection) => answer(null, connection), answer);
    },
    end(callback) {
      pool.end();
      callback?.(null);
      return Promise.resolve();
    },
  };
}

function beginningOf(options: Types.TransactionOptions): string {
  const { isolationLevel: level, accessMode, withConsistentSnapshot } = options;
  if (![level, accessMode].every((words) => /^[a-z ]*$/i.test(words ?? '')))
    throw new TypeError(
      'isolationLevel and accessMode must be words of SQL, such as "serializable"',
    );
  const modes = [accessMode, withConsistentSnapshot && 'WITH CONSISTENT SNAPSHOT'].filter(Boolean);
  return `${level ? `SET TRANSACTION ISOLATION LEVEL ${level}; ` : ''}START TRANSACTION ${modes.join()}`;
}

/** As much of a connection of mysql2 as Kysely's dialect uses. */
function asMysql2(lease: Lease<Result>): object {
  return {
    query(sql: string, params: unknown[], callback?: (error: unknown, result?: unknown) => void) {
      if (!callback) throw coded('ENOTSUP', 'this pool cannot stream rows; use execute()');
      lease.query(sql, params).then(({ rows, fields, rowCount, insertId, changedRows }) => {
        callback(
          null,
          fields.length > 0 ? rows : { affectedRows: rowCount, insertId, changedRows },
        );
      }, callback);
    },
    release: () => lease.release(),
    destroy: () => lease.release(true),
  };
}
