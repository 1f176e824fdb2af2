/** The user, password and database of the options, for the server and for its clients. */
import type { DockerVariables } from '../shared/warnings.ts';
import { hashOf, identifier, type Login } from './protocol.ts';

/** The user that every data directory has. */
const ROOT = 'root';

/** A login with a database. */
export interface FullLogin extends Login {
  readonly database: string;
}

export function loginOf({ user = ROOT, password, database = 'test' }: Partial<Login>): FullLogin {
  return { user, password, database };
}

/** What the Docker images have in place of the options. */
export function dockerVariablesOf({ user, password, database }: FullLogin): DockerVariables {
  return [
    [/^(MARIADB|MYSQL)_((RANDOM_)?ROOT_)?PASSWORD(_HASH)?$/, 'password', password],
    [/^(MARIADB|MYSQL)_USER$/, 'user', user],
    [/^(MARIADB|MYSQL)_DATABASE$/, 'database', database],
    [/^(MARIADB|MYSQL)_ROOT_HOST$/, 'init', '%'],
    [/^(MARIADB|MYSQL)_(REPLICATION_\w+|MASTER_(HOST|PORT))$/, 'init'],
    [/^(MARIADB|MYSQL)_(EXTRA_FLAGS|CHARACTER_SET|COLLATE)$/, 'settings'],
  ];
}

/** @param authority - `HOST:PORT` */
export function urlOf(
  { user, password, database }: FullLogin,
  authority: string,
  scheme = 'mysql',
): string {
  const credentials = [user, password ?? []].flat().map(encodeURIComponent).join(':');
  return `${scheme}://${credentials}@${authority}/${encodeURIComponent(database)}`;
}

/** The client `mariadb` reads the first four, and prefers `MARIADB_HOST`. */
export function environmentOf(
  login: FullLogin,
  host: string,
  port: number,
): Record<string, string> {
  const { user, password = '', database } = login;
  return {
    MARIADB_HOST: host,
    MYSQL_HOST: host,
    MYSQL_TCP_PORT: String(port),
    MYSQL_PWD: password,
    MYSQL_USER: user,
    MYSQL_DATABASE: database,
  };
}

/**
 * Statements for `init_file` that make a login work. The server runs them before it admits any client, so
 * there is no moment without the password, and the previous password is not needed.
 *
 * @param hadPassword - Whether the data is a snapshot's that has one, which a login without one removes.
 */
export async function setUpScriptOf(
  { user, password, database }: FullLogin,
  hadPassword: boolean,
): Promise<string> {
  const account = `${identifier(user)}@'%'`;
  const statements = [`CREATE DATABASE IF NOT EXISTS ${identifier(database)}`];
  if (user !== ROOT) {
    statements.push(
      `CREATE USER IF NOT EXISTS ${account}`,
      `GRANT ALL ON *.* TO ${account} WITH GRANT OPTION`,
    );
  }
  if (password !== undefined || hadPassword) {
    const identified = `IDENTIFIED BY PASSWORD '${password === undefined ? '' : await hashOf(password)}'`;
    for (const each of new Set([account, `${identifier(ROOT)}@'%'`, `${ROOT}@localhost`]))
      statements.push(`ALTER USER IF EXISTS ${each} ${identified}`);
  }
  return statements.map((statement) => `${statement};\n`).join('');
}
