import { dictionary, optional, stringOf } from '../../shim/src/json.ts';
import { converse, type Conversation } from '../../servers/src/conversation.ts';
import { launch } from '../../servers/src/launch.ts';
import type { ServerOptions } from '../../servers/src/options.ts';
import { dataDirectoryOf } from './directories.ts';
import { checkOptions, scalar } from '../../servers/src/read-options.ts';
import type { Server } from '../../servers/src/server.ts';

export type { Server, ServerOptions };

/** The options of PostgreSQL. Its superuser is `postgres`, and it asks for no password. */
export interface PostgresOptions extends ServerOptions {
  /** The database in `url`, which is created if it does not exist. The default is `postgres`. */
  readonly database?: string;
  /** Settings of `postgresql.conf`, such as `{ max_connections: 20 }`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
}

/** The longest name, in bytes. PostgreSQL would truncate a longer one. */
const MAX_NAME = 63;

const encoder = new TextEncoder();

/** Starts PostgreSQL, and resolves when it accepts queries. An empty disk first gets an `initdb`. */
export async function start(options: PostgresOptions = {}): Promise<Server> {
  checkOptions(options, {
    database: optional(
      stringOf(
        `a name of 1 to ${MAX_NAME} bytes`,
        (name) => /^[^\0]+$/.test(name) && encoder.encode(name).length <= MAX_NAME,
      ),
    ),
    settings: optional(dictionary(scalar)),
  });
  const { database = 'postgres', port = Number(options.settings?.['port'] ?? 5432) } = options;
  const settings = { ...options.settings, port };
  return await launch(
    {
      title: 'PostgreSQL',
      args: Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]),
      port,
      // The fast shutdown, which does not wait for clients.
      shutdown: 'SIGINT',
      url: (authority) => `postgres://postgres@${authority}/${encodeURIComponent(database)}`,
      probe: (connection) => converse(connection, (postgres) => prepare(postgres, database)),
    },
    { ...options, env: { ...options.env, PGDATA: await dataDirectoryOf(options) } },
  );
}

/** SQLSTATE codes. */
const CANNOT_CONNECT_NOW = '57P03';
const DUPLICATE_DATABASE = '42P04';

/** Logs in and creates the database. Resolves to false while the server is starting. */
async function prepare(postgres: Conversation, database: string): Promise<boolean> {
  // Protocol 3.0.
  await postgres.send(messageOf('', '\0\x03\0\0user\0postgres\0\0'));
  const refusal = await answerOf(postgres);
  if (refusal?.code === CANNOT_CONNECT_NOW) return false;
  // The user's own pg_hba.conf may keep this client out of a server that is ready.
  if (refusal !== undefined) return true;
  if (database !== 'postgres') {
    await postgres.send(messageOf('Q', `CREATE DATABASE "${database.replaceAll('"', '""')}"\0`));
    const error = await answerOf(postgres);
    if (error !== undefined && error.code !== DUPLICATE_DATABASE) {
      throw new Error(`PostgreSQL cannot create the database "${database}": ${error.message}`);
    }
  }
  await postgres.send(messageOf('X', ''));
  return true;
}

function messageOf(type: string, body: string): Uint8Array {
  const bytes = encoder.encode(`${type}\0\0\0\0${body}`);
  new DataView(bytes.buffer).setUint32(type.length, bytes.length - type.length);
  return bytes;
}

/** Reads messages until the server is ready for a query, or else returns why it is not. */
async function answerOf(
  postgres: Conversation,
): Promise<{ code: string; message: string } | undefined> {
  for (;;) {
    const header = new DataView((await postgres.receive(5)).buffer);
    const body = await postgres.receive(header.getUint32(1) - 4);
    const type = String.fromCharCode(header.getUint8(0));
    if (type === 'Z') return undefined;
    if (type === 'R' && body.some(Boolean)) return { code: '', message: 'it asks for a password' };
    if (type !== 'E') continue;
    const fields = new TextDecoder().decode(body).split('\0');
    const field = (key: string): string =>
      fields.find((text) => text.startsWith(key))?.slice(1) ?? '';
    return { code: field('C'), message: field('M') };
  }
}
