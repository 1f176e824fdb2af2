import { checks } from 'backtab/server';
import { abortably } from './abort.ts';
import { boundariesOf } from './boundaries.ts';
import type { Connection, Connector } from './connector.ts';
import { codeOf, rolledBack } from './errors.ts';
import { Turns } from './turns.ts';
import type { RowOptions } from './types.ts';
import { withBlobsRead } from './values.ts';

/** A connection to a SQL server. */
export interface SqlConnection<Result> extends Connection {
  /** As the server last reported it. */
  readonly isInTransaction: boolean;
  /** Whether the last statement's error has made the server leave its transaction, and return to autocommit. */
  readonly hasRolledBack?: boolean;
  /** Calls must not overlap. */
  run(sql: string, params: readonly unknown[], options: RowOptions): Promise<Result>;
  /** The result of a `ROLLBACK`. */
  rollbackResult(): Result;
}

const LOST = 'its connection was lost';

/**
 * Runs statements in order on one connection, and replaces that when it is lost. If a transaction was open, the
 * rest of it is refused, because each statement would commit by itself.
 */
export class SqlSession<Result, Used extends SqlConnection<Result> = SqlConnection<Result>> {
  readonly turns = new Turns();
  connection: Used | undefined;
  readonly #connector: Connector;
  readonly #open: () => Promise<Used>;
  /** Why the transaction that the caller believes to be open is gone. */
  #abortion: string | undefined;
  /** Whether the caller may believe that the connection is in a transaction. */
  #isOpen = false;
  #generation: number | undefined;

  constructor(connector: Connector, open: () => Promise<Used>, connection?: Used) {
    this.#connector = connector;
    this.#open = open;
    this.connection = connection;
    this.#generation = connector.endpoint.generation?.();
  }

  /** Whether a transaction has begun, and the caller has not yet ended it. */
  get isInTransaction(): boolean {
    const generation = this.#connector.endpoint.generation?.();
    if (generation !== this.#generation && this.connection?.wire.isOpen !== true)
      [this.#isOpen, this.#abortion] = [false, undefined];
    this.#generation = generation;
    return this.#isOpen;
  }

  query(sql: string, params?: readonly unknown[], options?: RowOptions): Promise<Result> {
    return abortably(options, (own) => this.turns.take(() => this.run(sql, params, own)));
  }

  /** As `query`, for a caller that has the turn. */
  async run(sql: string, params: readonly unknown[] = [], given?: RowOptions): Promise<Result> {
    const options = checkQuery(sql, params, given);
    const values = await withBlobsRead(params);
    options.signal?.throwIfAborted();
    const { stalls } = this.#connector;
    const last = this.connection;
    const kept = last && (await this.#connector.isAlive(last)) ? last : undefined;
    if (this.isInTransaction && !kept) this.#abortion ??= LOST;
    if (this.#abortion !== undefined) {
      const why = this.#abortion;
      const [first, ...others] = boundariesOf(sql);
      if (first === undefined) throw rolledBack(`${why}; end it with ROLLBACK, and run it again`);
      [this.#isOpen, this.#abortion] = [false, undefined];
      if (first === 'commit') throw rolledBack(`${why}; run it again`);
      if (first === 'rollback' && others.length === 0 && last) return last.rollbackResult();
    }
    let connection = kept;
    try {
      connection ??= this.connection = await this.#open();
      stalls.setIdleInTransaction(connection.wire, false);
      const result = await stalls.follow(connection.run(sql, values, options));
      this.#isOpen = connection.isInTransaction;
      return result;
    } catch (error) {
      if (connection?.wire.isOpen !== true) {
        const boundaries = boundariesOf(sql);
        const final = boundaries.findLast((each) => each !== undefined);
        if (final !== undefined) this.#isOpen = final === 'begin';
        // The loss has done the same.
        if (connection && boundaries.join() === 'rollback') return connection.rollbackResult();
        if (codeOf(error) === 'ERR_SERVER_ENDED') this.#isOpen = false;
      } else if (connection.hasRolledBack) {
        this.#abortion = 'one of its statements failed';
      } else {
        this.#isOpen = connection.isInTransaction;
      }
      return await this.#connector.explain(error);
    } finally {
      if (connection) stalls.setIdleInTransaction(connection.wire, connection.isInTransaction);
    }
  }
}

const queryFields = checks.uncheckedFields('rowMode', 'dates', 'input', 'signal');

/** Returns the options. @throws TypeError */
export function checkQuery(sql: unknown, params: unknown, given?: RowOptions): RowOptions {
  const options = checks.lenientOptions('query', given, queryFields);
  const { rowMode, dates } = options;
  if (typeof sql !== 'string') throw new TypeError('sql must be a string');
  if (!Array.isArray(params)) throw new TypeError('params must be an array, such as [1, "a"]');
  if (![undefined, 'object', 'array'].includes(rowMode))
    throw new TypeError('rowMode must be "object" or "array"');
  if (![undefined, 'date', 'text'].includes(dates))
    throw new TypeError('dates must be "date" or "text"');
  return options;
}

/** Gives the rows of a result the form that the caller has asked for. */
export function shaped(
  rows: unknown[][],
  fields: readonly { name: string }[],
  { rowMode }: RowOptions,
): unknown[] {
  if (rowMode === 'array') return rows;
  // With this, a column named __proto__ is a member like any other.
  const template = Object.fromEntries<unknown>(fields.map(({ name }) => [name, null]));
  return rows.map((values) => {
    const row = { ...template };
    fields.forEach(({ name }, index) => (row[name] = values[index]));
    return row;
  });
}
