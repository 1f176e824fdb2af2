/** The types of MariaDB's client. */
import type {
  AbortOptions,
  PoolOptions,
  RowOptions as QueryOptions,
} from '../shared/client/types.ts';

export type { PoolOptions, QueryOptions };

/**
 * The result of a statement.
 *
 * | Type | Value |
 * |---|---|
 * | Integers, including `BOOLEAN`; `FLOAT`, `DOUBLE` | A number, or a bigint beyond `Number.MAX_SAFE_INTEGER` |
 * | `DATETIME`, `TIMESTAMP`, `DATE` | A `Date`, for which the server's text is taken as UTC. It is that text if no `Date` can hold it, as for `0000-00-00`. |
 * | `JSON` | The result of `JSON.parse` |
 * | Binary strings, `BIT` and geometries | A `Uint8Array` |
 * | `DECIMAL`, `TIME` and all others | MariaDB's text |
 */
export interface QueryResult<Row = Record<string, unknown>> {
  readonly rows: Row[];
  /** The number of rows that it has returned, inserted, matched or deleted. */
  readonly rowCount: number;
  /** The number of rows to which an `UPDATE` has given other values. */
  readonly changedRows: number;
  /** The first `AUTO_INCREMENT` value that it has generated, or 0. */
  readonly insertId: number | bigint;
  /** The columns, each with the protocol's number of its type. */
  readonly fields: { readonly name: string; readonly type: number }[];
}

/** An error of a query. */
export interface QueryError extends Error {
  /**
   * The SQLSTATE, such as `23000`, or one of these:
   *
   * - `ERR_OUTCOME_UNKNOWN`: the connection was lost after the statement was sent. It is not repeated.
   * - `ERR_ROLLED_BACK`: the transaction has lost its connection, or was the victim of a deadlock.
   * - `ERR_SERVER_ENDED`: the server had ended before.
   */
  readonly code: string;
  /** The number of an error of the server, such as 1062. */
  readonly errno?: number;
  /** The SQLSTATE of an error of the server. */
  readonly sqlState?: string;
}

/**
 * Runs SQL, or rejects with a {@link QueryError}. Of several statements, the result is that of the last one that has
 * columns, or else of the last one.
 *
 * @param params - A value for each `?`, of the types in {@link QueryResult}. `undefined` is NULL, an object is
 *   JSON, and an array is a list, as for `IN (?)`, so pass a JSON array as text. A string with a backslash fits
 *   only where an expression does, and so not after `COMMENT` or `IDENTIFIED BY`. A typed array is its bytes, and a
 *   bigint inside JSON becomes a string.
 */
export type Query = <Row = Record<string, unknown>>(
  sql: string,
  params?: readonly unknown[],
  options?: QueryOptions,
) => Promise<QueryResult<Row>>;

/** An open transaction. */
export interface Transaction {
  readonly query: Query;
  /** Rolls it back without an error. Later queries fail. */
  readonly rollback: () => Promise<void>;
}

/**
 * The options of a transaction, which MariaDB cannot change once it has begun. Aborting `signal` cancels its
 * statement and rolls it back, unless its commit has begun.
 */
export interface TransactionOptions extends AbortOptions {
  readonly isolationLevel?:
    | 'read uncommitted'
    | 'read committed'
    | 'repeatable read'
    | 'serializable';
  readonly accessMode?: 'read only' | 'read write';
  readonly withConsistentSnapshot?: boolean;
}

/** Connections that are opened on demand, and closed after ten idle seconds. */
export interface Pool {
  /** Runs SQL on any of them. */
  readonly query: Query;
  /** As the server's `transaction`. */
  readonly transaction: MariaDBClient['transaction'];
  /** Takes a connection in the form of mysql2, for Kysely. It has no streams. */
  readonly getConnection: (callback: (error: unknown, connection: never) => void) => void;
  /** Closes the connections. The server goes on. */
  readonly end: (callback?: (error: unknown) => void) => Promise<void>;
}

/** The methods that connect as the user of `url`. The first call loads their code. */
export interface MariaDBClient {
  /**
   * Runs SQL; see {@link Query}. Calls with `params`, which may be `[]`, run in order on one session, so `SET` and
   * temporary tables work. A restore, a crash or a takeover begins a new session. If a transaction was open,
   * statements then fail until the next `ROLLBACK`, `COMMIT` or `BEGIN`.
   */
  query<Row = Record<string, unknown>>(
    sql: string,
    params: readonly unknown[] | undefined,
    options?: QueryOptions,
  ): Promise<QueryResult<Row>>;
  /**
   * Runs a script on a new connection, concurrently with other scripts, and stops at its first error. A
   * transaction that it leaves open is rolled back. That includes a lone `BEGIN`, after which calls with `params`
   * fail until `ROLLBACK`. Begin with `query('BEGIN', [])` instead: all calls then use the session until that
   * transaction ends.
   *
   * The result is also an array of the rows, in which binary strings are bytes, and all other values are text.
   * A variable that is later assigned another array needs the type `Record<string, string | Uint8Array | null>[]`.
   */
  query<Row = Record<string, unknown>>(
    sql: string,
  ): Promise<QueryResult<Row> & Record<string, string | Uint8Array | null>[]>;
  /**
   * Calls `work` in a transaction, which commits if it returns and rolls back if it throws. As always in MariaDB,
   * DDL commits and ends it. It begins after the earlier calls of `query`, on a connection of its own, so it lacks
   * their settings and temporary tables. Up to ten run concurrently.
   *
   * The server's `query` stays outside it, and waits for its row locks until `innodb_lock_wait_timeout`.
   */
  readonly transaction: <T>(
    work: (transaction: Transaction) => T | Promise<T>,
    options?: TransactionOptions,
  ) => Promise<T>;
  /** Makes a pool. For Kysely, write `new MysqlDialect({ pool: server.pool })`. */
  readonly pool: (options?: PoolOptions) => Promise<Pool>;
}
