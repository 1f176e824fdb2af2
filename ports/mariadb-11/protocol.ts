/** As much of a MySQL client as the package needs: logging in, and queries in the text protocol. */
import type { TCPSocketOpenInfo } from 'backtab';
import { binary, bytesOf, converse, textOf, type Conversation } from 'backtab/server';

/** Who connects, and to which database. */
export interface Login {
  readonly user: string;
  readonly password?: string | undefined;
  readonly database?: string | undefined;
}

/** A row by the names of its columns. Binary strings are bytes, and all other values are text. */
export type Row = Record<string, string | Uint8Array | null>;

/** A column of a result. */
export interface Column {
  readonly name: string;
  readonly type: number;
  readonly isBinary: boolean;
  readonly isJson: boolean;
}

/** What the server has sent for one statement: either the first two members, or the others. */
export interface Answer {
  readonly columns?: Column[];
  readonly rows?: Row[string][][];
  readonly affectedRows?: number;
  readonly insertId?: bigint;
  readonly info?: string;
}

/** A connection that has logged in. */
export interface Session {
  /** Resolves to the rows of the last result, if it has columns. @throws MariaDBError */
  query(sql: string | Uint8Array): Promise<Row[] | undefined>;
  /** The quotes between which a backslash is an escape, which `sql_mode` decides. */
  readonly escapingQuotes: string;
  /** How many warnings and notes the last statement has caused. */
  readonly warningCount: number;
}

/** An error of the server. */
export class MariaDBError extends Error {
  /** Its number, such as 1213 for a deadlock. */
  readonly errno: number;
  readonly sqlState: string;
  /** The SQLSTATE too, as in PostgreSQL's errors. */
  readonly code: string;

  constructor(errno: number, message: string, sqlState = 'HY000') {
    super(message);
    this.errno = errno;
    this.sqlState = this.code = sqlState;
  }
}

/** A payload of this size continues in the next packet. */
const FULL_PACKET = 0xffffff;

/** The first bytes of payloads. */
const [OK, NULL, END, ERROR] = [0, 0xfb, 0xfe, 0xff];
const [COM_QUIT, COM_QUERY, COM_PING] = [1, 3, 14];

/** CONNECT_WITH_DB, PROTOCOL_41, SECURE_CONNECTION, MULTI_STATEMENTS, MULTI_RESULTS, PLUGIN_AUTH */
const CAPABILITIES = 0x8 | 0x200 | 0x8000 | 0x10000 | 0x20000 | 0x80000;

/** FOUND_ROWS, SESSION_TRACK */
const DRIVER_CAPABILITIES = 0x2 | 0x800000;

/** The kind of a change of the session that sets a system variable. */
const VARIABLE = 0;

/** The capability of MariaDB with which a column says that it has JSON. */
const EXTENDED_METADATA = 0x8;

/** Flags of the server's status. */
const [IN_TRANSACTION, AUTOCOMMIT] = [0x1, 0x2];
const [MORE_RESULTS, NO_BACKSLASH_ESCAPES, ANSI_QUOTES] = [0x8, 0x200, 0x8000];

/** The numbers of collations. */
const [UTF8MB4, BINARY] = [45, 63];

/** The types BIT, and from TINY_BLOB on the strings and GEOMETRY. Numbers and dates are "binary" too. */
const isStringType = (type: number): boolean => type === 16 || type >= 249;

const PLUGIN = 'mysql_native_password';

/** Quotes the name of a database or a user for SQL. */
export const identifier = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

async function sha1(...parts: Uint8Array[]): Promise<Uint8Array> {
  return new Uint8Array(await crypto.subtle.digest('SHA-1', binary.concatenate(parts)));
}

/** A password as the server stores it. */
export async function hashOf(password: string): Promise<string> {
  const hash = await sha1(await sha1(bytesOf(password)));
  const digits = Array.from(hash, (byte) => byte.toString(16).padStart(2, '0'));
  return `*${digits.join('').toUpperCase()}`;
}

/** Logs in, and lets `use` run queries. @throws MariaDBError if the server refuses the login. */
export function inSession<T>(
  connection: TCPSocketOpenInfo,
  login: Login,
  use: (session: Session) => Promise<T>,
): Promise<T> {
  return converse(connection, async (conversation) => {
    const client = new Client(conversation);
    await client.logIn(login);
    try {
      return await use(client);
    } finally {
      await client.quit().catch(() => undefined);
    }
  });
}

/** The rows of an answer by the names of its columns, if it has some. */
export function rowsOf({ columns = [], rows }: Answer = {}): Row[] | undefined {
  return rows?.map((row) =>
    Object.fromEntries(columns.map(({ name }, index) => [name, row[index] ?? null])),
  );
}

/** The client's side of a connection. Calls must not overlap. */
export class Client implements Session {
  /** The last answer with columns since this was cleared, or else the last one. */
  answer: Answer | undefined;
  /** The system variables that the server has reported as set, which it does only to a driver. */
  readonly variables = new Map<string, string>();
  readonly #server: Pick<Conversation, 'send' | 'receive'>;
  #sequence = 0;
  #status = 0;
  warningCount = 0;
  /** The connection's number, for `KILL`. */
  id = 0;

  constructor(server: Pick<Conversation, 'send' | 'receive'>) {
    this.#server = server;
  }

  get escapingQuotes(): string {
    if (this.#status & NO_BACKSLASH_ESCAPES) return '';
    return this.#status & ANSI_QUOTES ? "'" : `'"`;
  }

  get sqlMode(): { ansiQuotes: boolean; noBackslashEscapes: boolean } {
    return {
      ansiQuotes: (this.#status & ANSI_QUOTES) !== 0,
      noBackslashEscapes: (this.#status & NO_BACKSLASH_ESCAPES) !== 0,
    };
  }

  /** Whether the next statement would wait for a `COMMIT`. */
  get isInTransaction(): boolean {
    return (this.#status & (IN_TRANSACTION | AUTOCOMMIT)) !== AUTOCOMMIT;
  }

  async logIn({ user, password, database = '' }: Login, isDriver = false): Promise<void> {
    const greeting = await this.#receive();
    // After the version and the connection's number, the salt comes in two parts.
    const at = greeting.indexOf(0) + 5;
    this.id = integerOf(greeting.subarray(at - 4, at));
    const salt = binary.concatenate([
      greeting.subarray(at, at + 8),
      greeting.subarray(at + 27, at + 39),
    ]);
    const proof = password === undefined ? new Uint8Array(0) : await proofOf(password, salt);
    const header = new Uint8Array(32);
    new DataView(header.buffer).setUint32(
      0,
      CAPABILITIES | (isDriver ? DRIVER_CAPABILITIES : 0),
      true,
    );
    header[8] = UTF8MB4;
    header[28] = EXTENDED_METADATA;
    const names = bytesOf(`${database}\0${PLUGIN}\0`);
    await this.#send(
      binary.concatenate([header, bytesOf(`${user}\0`), Uint8Array.of(proof.length), proof, names]),
    );
    const answer = await this.#receive();
    // ER_NOT_SUPPORTED_AUTH_MODE
    if (answer[0] !== OK) throw new MariaDBError(1251, `the user "${user}" must use ${PLUGIN}`);
    this.#noteStatus(answer);
  }

  /** Also brings the status up to date, which an error does not. */
  async ping(): Promise<void> {
    await this.#command(COM_PING);
    this.#noteStatus(await this.#receive());
  }

  /** The server logs a warning about each connection that ends without it. */
  quit(): Promise<void> {
    return this.#command(COM_QUIT);
  }

  #command(code: number, argument: string | Uint8Array = ''): Promise<void> {
    this.#sequence = 0;
    return this.#send(binary.concatenate([Uint8Array.of(code), bytesOf(argument)]));
  }

  async query(sql: string | Uint8Array): Promise<Row[] | undefined> {
    return rowsOf(await this.execute(sql));
  }

  /** Resolves to the last answer that has columns. @throws MariaDBError */
  async execute(
    sql: string | Uint8Array,
    onAnswer?: (answer: Answer) => void,
  ): Promise<Answer | undefined> {
    // The server answers a statement that is too long before it has all of it, and closes the connection.
    const sending = this.#command(COM_QUERY, sql).catch(() => undefined);
    let table: Answer | undefined;
    do {
      const first = await this.#receive();
      const answer = first[0] === OK ? this.#noteStatus(first) : (table = await this.#table());
      if (answer.columns || !this.answer?.columns) this.answer = answer;
      onAnswer?.(answer);
    } while (this.#status & MORE_RESULTS);
    await sending;
    return table;
  }

  async #table(): Promise<Answer> {
    const columns = await this.#untilEnd((fields) => {
      const [name, , metadata] = Array.from({ length: 7 }, () => fields.string()).slice(4);
      const [, collation, high, , , , , type = 0] = fields.take(8);
      const isBinary = collation === BINARY && high === 0 && isStringType(type);
      return {
        name: textOf(name ?? ''),
        type,
        isBinary,
        isJson: textOf(metadata ?? '').endsWith('json'),
      };
    });
    const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
    const rows = await this.#untilEnd((fields) =>
      columns.map(({ isBinary }) => {
        const value = fields.string();
        return value && (isBinary ? value.slice() : decoder.decode(value));
      }),
    );
    return { columns, rows };
  }

  async #untilEnd<T>(read: (fields: Fields) => T): Promise<T[]> {
    const items: T[] = [];
    for (;;) {
      const payload = await this.#receive();
      if (payload[0] === END && payload.length < 9) {
        this.warningCount = integerOf(payload.subarray(1, 3));
        this.#status = integerOf(payload.subarray(3, 5));
        return items;
      }
      items.push(read(new Fields(payload)));
    }
  }

  #noteStatus(ok: Uint8Array): Answer {
    const fields = new Fields(ok.subarray(1));
    const affectedRows = fields.integer() ?? 0;
    const insertId =
      fields.digits()?.reduceRight((sum, byte) => 256n * sum + BigInt(byte), 0n) ?? 0n;
    this.#status = integerOf(fields.take(2));
    this.warningCount = integerOf(fields.take(2));
    const info = textOf(fields.string() ?? '');
    for (const changes = fields.nested(); !changes.isEmpty;) {
      const [kind, change] = [changes.integer(), changes.nested()];
      if (kind === VARIABLE)
        this.variables.set(textOf(change.string() ?? ''), textOf(change.string() ?? ''));
    }
    return { affectedRows, insertId, info };
  }

  async #send(payload: Uint8Array): Promise<void> {
    let sequence = this.#sequence;
    for (let at = 0; at <= payload.length; at += FULL_PACKET) {
      const part = payload.subarray(at, at + FULL_PACKET);
      const { length } = part;
      const header = Uint8Array.of(length, length >> 8, length >> 16, sequence++);
      await this.#server.send(binary.concatenate([header, part]));
    }
  }

  /** @throws MariaDBError if the payload is an error. */
  async #receive(): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    do {
      const header = await this.#server.receive(4);
      this.#sequence = (header[3] ?? 0) + 1;
      parts.push(await this.#server.receive(integerOf(header.subarray(0, 3))));
    } while (parts.at(-1)?.length === FULL_PACKET);
    const payload = binary.concatenate(parts);
    if (payload[0] !== ERROR) return payload;
    const [, sqlState, message = ''] =
      /^(?:#(\w{5}))?([^]*)/.exec(textOf(payload.subarray(3))) ?? [];
    throw new MariaDBError(integerOf(payload.subarray(1, 3)), message, sqlState);
  }
}

/** Reads the values of a payload in turn. */
class Fields {
  #rest: Uint8Array;

  constructor(payload: Uint8Array) {
    this.#rest = payload;
  }

  get isEmpty(): boolean {
    return this.#rest.length === 0;
  }

  /** The values inside a length-encoded string. */
  nested(): Fields {
    return new Fields(this.take(this.integer() ?? 0));
  }

  take(count: number): Uint8Array {
    const taken = this.#rest.subarray(0, count);
    this.#rest = this.#rest.subarray(count);
    return taken;
  }

  /** The bytes of a length-encoded integer, the lowest first. */
  digits(): Uint8Array | null {
    const head = this.take(1);
    const [first = 0] = head;
    if (first <= NULL) return first === NULL ? null : head;
    return this.take(first === END ? 8 : first - 0xfa);
  }

  /** A length-encoded integer. */
  integer(): number | null {
    const digits = this.digits();
    return digits && integerOf(digits);
  }

  /** A length-encoded string. */
  string(): Uint8Array | null {
    const length = this.integer();
    return length === null ? null : this.take(length);
  }
}

function integerOf(littleEndian: Uint8Array): number {
  return littleEndian.reduceRight((sum, byte) => 256 * sum + byte, 0);
}

async function proofOf(password: string, salt: Uint8Array): Promise<Uint8Array> {
  const hash = await sha1(bytesOf(password));
  const mask = await sha1(salt, await sha1(hash));
  return hash.map((byte, index) => byte ^ (mask[index] ?? 0));
}
