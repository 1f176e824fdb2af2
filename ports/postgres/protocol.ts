/** As much of a PostgreSQL client as the launcher needs: logging in, and simple queries. */
import type { TCPSocketOpenInfo } from 'backtab';
import { binary, bytesOf, converse, textOf, type Conversation } from 'backtab/server';

/** Who connects, and to which database. */
export interface Login {
  readonly user: string;
  readonly password?: string | undefined;
  readonly database: string;
}

/** Runs SQL, and resolves to the first column of its rows. @throws PostgresError */
export type Query = (sql: string) => Promise<string[]>;

/** An error of the server. */
export class PostgresError extends Error {
  readonly sqlState: string;

  constructor(sqlState: string, message: string) {
    super(message);
    this.sqlState = sqlState;
  }
}

/** The SQLSTATE of a refused password. */
export const INVALID_PASSWORD = '28P01';

/** The codes of authentication requests. */
const [AUTHENTICATED, CLEARTEXT, SASL, SASL_CONTINUE, SASL_FINAL] = [0, 3, 10, 11, 12];

/** The user's settings are meant for their own statements. */
const OWN_SETTINGS = {
  statement_timeout: '0',
  default_transaction_read_only: 'off',
  search_path: 'pg_catalog',
};

/** Quotes a name for SQL. */
export const identifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** Quotes a text for SQL, whatever `standard_conforming_strings` is. */
export const literal = (text: string): string => `E'${text.replaceAll(/['\\]/g, '$&$&')}'`;

/** The mapping and the normalization of SASLprep (RFC 4013). */
export function saslPrep(password: string): string {
  return password
    .replaceAll(/[\xa0\u1680\u2000-\u200b\u202f\u205f\u3000]/g, ' ')
    .replaceAll(
      /[\xad\u1806\u2060\ufeff]|\u034f|[\u180b-\u180d]|\u200c|\u200d|[\ufe00-\ufe0f]/g,
      '',
    )
    .normalize('NFKC');
}

/**
 * As {@link inSession}, for a login that may have a password. The server hashes one that SASLprep prohibits
 * as it is. That depends on the tables of Unicode 3.2, which JavaScript lacks, so both forms are tried.
 */
export async function inUserSession(
  connect: () => Promise<TCPSocketOpenInfo>,
  login: Login,
  use: (query: Query) => Promise<void>,
): Promise<PostgresError | undefined> {
  const { password = '' } = login;
  const refusal = await inSession(await connect(), login, use);
  if (refusal?.sqlState !== INVALID_PASSWORD || saslPrep(password) === password) return refusal;
  return await inSession(await connect(), login, use, String);
}

/**
 * Logs in, and lets `use` run queries. Resolves to the server's refusal, if there is one.
 *
 * @param prepare - Gives the form of the password that SCRAM hashes.
 */
export function inSession(
  connection: TCPSocketOpenInfo,
  login: Login,
  use?: (query: Query) => Promise<void>,
  prepare = saslPrep,
): Promise<PostgresError | undefined> {
  return converse(connection, async (postgres) => {
    try {
      await logIn(postgres, login, prepare, OWN_SETTINGS);
    } catch (error) {
      if (error instanceof PostgresError) return error;
      throw error;
    }
    await use?.(async (sql) => {
      await postgres.send(messageOf('Q', `${sql}\0`));
      return await rowsOf(postgres);
    });
    await postgres.send(messageOf('X', ''));
    return undefined;
  });
}

/** Identifies a backend in a request to cancel its statement. */
export interface BackendKey {
  readonly pid: number;
  readonly secret: number;
}

/** @throws PostgresError */
export async function logIn(
  postgres: Pick<Conversation, 'send' | 'receive'>,
  { user, password, database }: Login,
  prepare: typeof saslPrep,
  settings: Readonly<Record<string, string>>,
): Promise<BackendKey> {
  const parameters = { user, database, client_encoding: 'UTF8', ...settings };
  // Protocol 3.0.
  await postgres.send(
    messageOf('', `\0\x03\0\0${Object.entries(parameters).flat().join('\0')}\0\0`),
  );
  const first = `n=,r=${binary.toBase64(crypto.getRandomValues(new Uint8Array(18)))}`;
  for (let key = { pid: 0, secret: 0 }; ;) {
    const { type, body } = await receive(postgres);
    const view = new DataView(body.buffer);
    if (type === 'K') key = { pid: view.getInt32(0), secret: view.getInt32(4) };
    if (type === 'Z') return key;
    const request = type === 'R' ? view.getUint32(0) : AUTHENTICATED;
    if (request === AUTHENTICATED || request === SASL_FINAL) continue;
    if (password === undefined) throw new PostgresError(INVALID_PASSWORD, 'it asks for a password');
    if (request === CLEARTEXT) {
      await postgres.send(messageOf('p', `${password}\0`));
    } else if (request === SASL) {
      const size = String.fromCharCode(0, 0, 0, first.length + 3);
      await postgres.send(messageOf('p', `SCRAM-SHA-256\0${size}n,,${first}`));
    } else if (request === SASL_CONTINUE) {
      await postgres.send(
        messageOf('p', await proofOf(prepare(password), first, textOf(body.subarray(4)))),
      );
    } else {
      throw new PostgresError(INVALID_PASSWORD, 'it asks for an unsupported authentication');
    }
  }
}

/** The client's final message of SCRAM (RFC 5802). The server is our own, so its proof is not checked. */
async function proofOf(password: string, first: string, challenge: string): Promise<string> {
  const [nonce, salt = '', rounds] = challenge.split(',').map((field) => field.slice(2));
  const { subtle } = crypto;
  const utf8 = (text: string): Uint8Array<ArrayBuffer> => new Uint8Array(bytesOf(text));
  const hmac = async (secret: ArrayBuffer, text: string): Promise<ArrayBuffer> => {
    const key = await subtle.importKey('raw', secret, { name: 'HMAC', hash: 'SHA-256' }, false, [
      'sign',
    ]);
    return await subtle.sign('HMAC', key, utf8(text));
  };
  const salted = await subtle.deriveBits(
    { name: 'PBKDF2', hash: 'SHA-256', salt: binary.fromBase64(salt), iterations: Number(rounds) },
    await subtle.importKey('raw', utf8(password), 'PBKDF2', false, ['deriveBits']),
    256,
  );
  const last = `c=biws,r=${nonce}`;
  const key = await hmac(salted, 'Client Key');
  const stored = await subtle.digest('SHA-256', key);
  const signature = new Uint8Array(await hmac(stored, [first, challenge, last].join()));
  return `${last},p=${binary.toBase64(new Uint8Array(key).map((byte, i) => byte ^ (signature[i] ?? 0)))}`;
}

async function rowsOf(postgres: Conversation): Promise<string[]> {
  const rows: string[] = [];
  for (;;) {
    const { type, body } = await receive(postgres);
    if (type === 'Z') return rows;
    if (type !== 'D') continue;
    const size = new DataView(body.buffer).getInt32(2);
    rows.push(textOf(body.subarray(6, 6 + Math.max(size, 0))));
  }
}

function messageOf(type: string, body: string): Uint8Array {
  const bytes = bytesOf(`${type}\0\0\0\0${body}`);
  new DataView(bytes.buffer).setUint32(type.length, bytes.length - type.length);
  return bytes;
}

/** @throws PostgresError if the message is an error, after which the session cannot be used. */
async function receive(
  postgres: Pick<Conversation, 'receive'>,
): Promise<{ type: string; body: Uint8Array }> {
  const header = new DataView((await postgres.receive(5)).buffer);
  const body = await postgres.receive(header.getUint32(1) - 4);
  const type = String.fromCharCode(header.getUint8(0));
  if (type !== 'E') return { type, body };
  const fields = textOf(body).split('\0');
  const field = (key: string): string =>
    fields.find((text) => text.startsWith(key))?.slice(1) ?? '';
  throw new PostgresError(field('C'), field('M'));
}
