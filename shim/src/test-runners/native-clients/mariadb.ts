/**
 * Keeps the clients of MariaDB and MySQL away from the user's own server.
 *
 * They take an address from variables, the system's option files, `$MARIADB_HOME/my.cnf` and `~/.my.cnf`, and
 * the last one wins. A `MARIADB_HOME` of ours therefore overrides all but `~/.my.cnf`. Only another `HOME` hides
 * that file, which the rest of the command must not get.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { home as userHome } from './home.ts';
import { redirectionsIn, type Redirection } from './option-files.ts';

const TOOLS = ['admin', 'binlog', 'check', 'dump', 'import', 'show', 'slap', 'test'];
const CLIENTS = [
  'mariadb',
  'mysql',
  ...TOOLS.flatMap((tool) => [`mariadb-${tool}`, `mysql${tool}`]),
];

/** The variables that lead clients to `host` and `port`. Their files go into an empty directory. */
export function mariadbOverrides(
  host: string,
  port: string,
  directory: string,
  warn: (message: string) => void,
): NodeJS.ProcessEnv {
  const socket = join(directory, 'use-tcp-with-backtab');
  const inherited = process.env['MARIADB_HOME'] ?? process.env['MYSQL_HOME'];
  const options = [
    ...(inherited
      ? [`!include ${resolve(inherited.replace(/^~(?=\/|$)/, userHome), 'my.cnf')}`]
      : []),
    // Port 0 stands for MYSQL_TCP_PORT, which the command may change for a server that it starts.
    ...['[client]', `host=${host}`, 'port=0', 'protocol=tcp', `socket="${socket}"`],
  ];
  const personal = join(userHome(), '.my.cnf');
  const redirections = process.platform === 'win32' ? [] : [...redirectionsIn(personal)];
  writeOptions(directory, [...options, ...redirections.flatMap(refusalOf)]);
  const variables = {
    MARIADB_HOME: directory,
    MYSQL_HOME: directory,
    MARIADB_HOST: host,
    // Applications pair it with MYSQL_HOST.
    MYSQL_PORT: port,
    // These two apply even with --no-defaults.
    MYSQL_UNIX_PORT: socket,
    MYSQL_TEST_LOGIN_FILE: join(directory, 'no-login-paths'),
  };
  if (redirections.length === 0) return variables;
  warn(`${personal} names another server, so MariaDB's clients will not use it`);
  const home = join(directory, 'clients');
  mkdirSync(home);
  writeOptions(home, options);
  const path = process.env['PATH'] ?? '/usr/bin:/bin';
  wrapClients(home, path);
  return { ...variables, PATH: home + delimiter + path };
}

function writeOptions(directory: string, lines: readonly string[]): void {
  // Clients ignore a file that all can write, as it would be with umask 0.
  writeFileSync(join(directory, 'my.cnf'), `${lines.join('\n')}\n`, { mode: 0o600 });
}

/** An unknown option, which a client without a wrapper prints before it exits. */
function refusalOf({ file, group }: Redirection): string[] {
  return [
    // A native server reads [client-server] too.
    `[${group.replace(/^client-server/, 'client')}]`,
    `backtab="${file} names another server; run this client through PATH, or with --no-defaults"`,
  ];
}

/** Writes a script for each client in `path` that runs it with `home` as its home directories. */
function wrapClients(home: string, path: string): void {
  const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
  const homes = ['HOME', 'MARIADB_HOME', 'MYSQL_HOME'].map((name) => `${name}=${quoted(home)}`);
  for (const name of CLIENTS) {
    if (!path.split(delimiter).some((each) => existsSync(join(each, name)))) continue;
    const script = `#!/bin/sh\nexport ${homes.join(' ')} PATH=${quoted(path)}\nexec ${name} "$@"\n`;
    writeFileSync(join(home, name), script, { mode: 0o700 });
  }
}
