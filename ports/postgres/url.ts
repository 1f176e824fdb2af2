/** The URL for clients. */
import { converse, type Running, type Storage } from 'backtab/server';
import type { Login } from './protocol.ts';
import type { PostgresOptions } from './server.ts';

const SSL_REQUEST = Uint8Array.of(0, 0, 0, 8, 4, 210, 22, 47);

/** SQLAlchemy passes a URL's parameters on to its driver, and these two refuse `sslmode`. */
const WITHOUT_TLS: Readonly<Record<string, string>> = {
  'postgresql+asyncpg': '?ssl=disable',
  'postgresql+pg8000': '',
};

/** Whether this process's `PGSSLMODE` keeps a driver from a server without TLS. For `pg`, `prefer` does. */
function environmentDemandsTls(): boolean {
  // cast: a page has none.
  const host = globalThis as { process?: { env?: Record<string, string | undefined> } };
  return /^(require|verify-|no-verify|prefer)/.test(host.process?.env?.['PGSSLMODE'] ?? '');
}

/** Whether the configuration shows that TLS is off. Asking the server would slow every reset down. */
export async function lacksTls(
  { args = [], settings = {} }: PostgresOptions,
  storage: Storage,
  directory: string,
): Promise<boolean> {
  if (args.length > 0 || !storage.isInMemory(directory)) return false;
  const files = ['conf', 'auto.conf'].map((end) => storage.text(`${directory}/postgresql.${end}`));
  const texts = [...Object.keys(settings), ...(await Promise.all(files))];
  return texts.every(
    (text) => text !== '' && !/^\s*(ssl|include|config.file|data.directory)/im.test(text),
  );
}

/** By default it has no parameters, because users append their own. */
export class ClientUrl {
  readonly #login: Login;
  readonly #scheme: string;
  #disablesTls: boolean;

  constructor(login: Login, scheme: string | undefined) {
    this.#login = login;
    this.#scheme = scheme ?? 'postgres';
    this.#disablesTls = scheme !== undefined;
  }

  /** Asks the server whether it has TLS, if that matters. Its data directory may have turned that on. */
  async adaptTo({ connect }: Running, isKnownOff: () => Promise<boolean>): Promise<void> {
    if (!this.#disablesTls && !environmentDemandsTls()) return;
    this.#disablesTls =
      (await isKnownOff()) ||
      (await converse(await connect(), async (postgres) => {
        await postgres.send(SSL_REQUEST);
        return String.fromCharCode(...(await postgres.receive(1))) !== 'S';
      }));
  }

  /** @param authority - `HOST:PORT` */
  at(authority: string): string {
    const { user, password, database } = this.#login;
    const credentials = [user, password ?? []].flat().map(encodeURIComponent).join(':');
    const query = this.#disablesTls ? (WITHOUT_TLS[this.#scheme] ?? '?sslmode=disable') : '';
    return `${this.#scheme}://${credentials}@${authority}/${encodeURIComponent(database)}${query}`;
  }
}
