/** The variables that lead this machine's clients to running servers. */
import { basename, extname } from 'node:path';
import type { RunningServer } from '../server-packages.ts';
import { mariadbOverrides } from './mariadb.ts';
import { postgresOverrides } from './postgres.ts';

/** By name. Where two set a variable, such as `DATABASE_URL`, the first one has it. */
type Servers = ReadonlyMap<string, Pick<RunningServer, 'url' | 'env'>>;

/** The variables to set, and as undefined those that would take precedence over them. */
export function variablesOf(servers: Servers): NodeJS.ProcessEnv {
  const variables = Object.fromEntries([
    ...[...servers.values()].reverse().flatMap(({ env = {} }) => Object.entries(env)),
    ...[...servers].map(([name, { url }]) => [urlVariable(name), url] as const),
  ]);
  return {
    ...('PGHOST' in variables && { PGHOSTADDR: undefined, PGSERVICE: undefined }),
    ...variables,
  };
}

/** The whole environment of a command, which also keeps its clients from the user's option files. */
export function commandEnvironment(servers: Servers): NodeJS.ProcessEnv {
  const variables = variablesOf(servers);
  const { MYSQL_HOST: host, MYSQL_TCP_PORT: port } = variables;
  return {
    ...process.env,
    ...('PGHOST' in variables && postgresOverrides()),
    ...(host !== undefined && port !== undefined && mariadbOverrides(host, port)),
    ...variables,
  };
}

/** The variable that holds a server's URL whatever other servers run, such as `POSTGRES_18_URL`. */
export function urlVariable(name: string): string {
  const stem = basename(name, /^[./]/.test(name) ? extname(name) : '');
  return `${stem.toUpperCase().replaceAll(/\W/g, '_')}_URL`;
}
