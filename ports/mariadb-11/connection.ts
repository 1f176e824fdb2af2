/** One connection of the client. */
import { bytesOf } from 'backtab/server';
import { cancellable, type Cancellation } from '../shared/client/abort.ts';
import type { Connector } from '../shared/client/connector.ts';
import { loginIn } from '../shared/client/endpoint.ts';
import { coded, outcomeUnknown } from '../shared/client/errors.ts';
import type { SqlConnection } from '../shared/client/sql-session.ts';
import type { Wire } from '../shared/client/wire.ts';
import type { QueryOptions } from './client-types.ts';
import { ER_QUERY_INTERRUPTED, killQuery, wasCutShort, type Activity } from './interruptions.ts';
import { withParameters } from './parameters.ts';
import { Client, MariaDBError, rowsOf, type Row } from './protocol.ts';
import {
  MAY_CHANGE_READING,
  READING_COLUMNS,
  readingIn,
  UNKNOWN,
  type Reading,
} from './reading.ts';
import { COUNTS_ROWS, runScript } from './script.ts';
import { resultOf, type Result } from './values.ts';

/** The SQLSTATE of a login during a shutdown. */
const RESTARTING = /^08S01$/;

/** ER_SERVER_SHUTDOWN and ER_CONNECTION_KILLED, which may follow a commit. */
const interruptions = [1053, 1927];

/** ER_CHECKREAD, ER_LOCK_WAIT_TIMEOUT, ER_LOCK_TABLE_FULL and ER_LOCK_DEADLOCK can undo a whole transaction. */
const conflicts = [1020, 1205, 1206, 1213];

/** The server's settings may say otherwise. A session's `max_allowed_packet` never changes. */
const SET_UP = `SET NAMES utf8mb4, autocommit = 1; SELECT @@max_allowed_packet, ${READING_COLUMNS} LIMIT 1`;

/** The command's code and the headers of its packets count against that limit, in bytes. */
const PACKET_OVERHEAD = 8;

export class MariaDBConnection implements SqlConnection<Result> {
  readonly wire: Wire;
  hasRolledBack = false;
  readonly #client: Client;
  readonly #connector: Connector;
  /** The longest SQL that the server takes. A script has no parameters, and does not ask. */
  #maxBytes = Infinity;
  /** Unset after a call that may have changed it. The server's reports omit `SET @@name`, and mistake `SET STATEMENT`. */
  #reading: Reading | undefined;

  private constructor(connector: Connector, wire: Wire) {
    this.#connector = connector;
    this.wire = wire;
    this.#client = new Client(wire);
  }

  /** @param isForScript - Whether it is to be like that of the client `mariadb`, instead of a driver's. */
  static open(connector: Connector, isForScript: boolean): Promise<MariaDBConnection> {
    return connector.open(async (wire) => {
      const connection = new MariaDBConnection(connector, wire);
      await connection.#client.logIn(loginIn(connector.endpoint.url), !isForScript);
      if (isForScript) return connection;
      const [maxPacket, ...reading] = (await connection.#client.execute(SET_UP))?.rows?.[0] ?? [];
      connection.#maxBytes = Number(maxPacket) - PACKET_OVERHEAD;
      connection.#reading = readingIn(reading);
      return connection;
    }, RESTARTING);
  }

  get isInTransaction(): boolean {
    return this.#client.isInTransaction;
  }

  /** The rows of the last call, as text. */
  get textRows(): Row[] {
    return rowsOf(this.#client.answer) ?? [];
  }

  async run(sql: string, params: readonly unknown[], options: QueryOptions): Promise<Result> {
    this.hasRolledBack = false;
    if (params.length > 0 && this.#reading === undefined && !COUNTS_ROWS.test(sql))
      this.#reading = await this.#askReading();
    const settings = { ...this.#client.sqlMode, ...(this.#reading ?? UNKNOWN) };
    const text = withParameters(sql, params, settings, this.#maxBytes);
    if (MAY_CHANGE_READING.test(sql)) this.#reading = undefined;
    try {
      const send = () => this.#request(() => this.#client.execute(text), options);
      const result = await cancellable(this.#cancellationOf(text), options, send);
      if (this.#usesUtf8) return result;
      throw coded(
        'ENOTSUP',
        'the statements ran, but the character set must stay UTF-8, and was set back',
      );
    } finally {
      if (!this.#usesUtf8) {
        this.#reading = undefined;
        await this.#request(() => this.#client.execute('SET NAMES utf8mb4'), {});
      }
    }
  }

  runScript(sql: string, options: QueryOptions): Promise<Result> {
    const send = () =>
      runScript(this.#client, bytesOf(sql), { isVerbatim: true, signal: options.signal });
    return cancellable(this.#cancellationOf(sql), options, () => this.#request(send, options));
  }

  rollbackResult(): Result {
    this.#client.answer = undefined;
    return resultOf(undefined, {});
  }

  ping(): Promise<unknown> {
    return this.wire
      .awaiting(this.#client.ping())
      .catch((error: unknown) => this.wire.close(error));
  }

  close(): void {
    void this.#client.quit();
    this.wire.close();
  }

  #cancellationOf(sql: string): Cancellation {
    const [wire, client] = [this.wire, this.#client];
    const activities: Activity[] = [];
    const ask = async (question: string): Promise<Row[]> => {
      const { answer } = client;
      try {
        return (await wire.awaiting(client.query(question))) ?? [];
      } finally {
        client.answer = answer;
      }
    };
    return {
      wire,
      cancel: async () => {
        const other = await MariaDBConnection.open(this.#connector, true);
        try {
          // After a restart, the number would be that of another connection.
          if (!wire.isOpen) return;
          activities.push(await other.wire.awaiting(killQuery(other.#client, client.id)));
        } finally {
          other.close();
        }
      },
      isCancellation: (error) =>
        error instanceof MariaDBError && error.errno === ER_QUERY_INTERRUPTED,
      wasCutShort: () =>
        wasCutShort(
          { sql, quoting: client.sqlMode, hasWarnings: client.warningCount > 0 },
          activities,
          ask,
        ),
    };
  }

  /** The call that follows reports a lost connection. */
  async #askReading(): Promise<Reading | undefined> {
    const asking = this.wire.awaiting(this.#client.execute(`SELECT ${READING_COLUMNS} LIMIT 1`));
    const values = (await asking.catch(() => undefined))?.rows?.[0];
    return values && readingIn(values);
  }

  get #usesUtf8(): boolean {
    return ['client', 'connection', 'results'].every(
      (part) => this.#client.variables.get(`character_set_${part}`)?.startsWith('utf8') ?? true,
    );
  }

  async #request(send: () => Promise<unknown>, options: QueryOptions): Promise<Result> {
    const wasInTransaction = this.isInTransaction;
    this.#client.answer = undefined;
    try {
      await this.wire.awaiting(send());
    } catch (error) {
      if (!(error instanceof MariaDBError)) throw this.wire.isOpen ? error : outcomeUnknown(error);
      // An error does not say whether the transaction and the connection have survived it.
      await this.ping();
      const { errno } = error;
      if (interruptions.includes(errno)) throw Object.assign(outcomeUnknown(error), { errno });
      this.hasRolledBack =
        wasInTransaction && !this.#client.isInTransaction && conflicts.includes(errno);
      throw error;
    }
    return resultOf(this.#client.answer, options);
  }
}
