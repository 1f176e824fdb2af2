/** The kinds of servers whose clients take an address from variables, and the forms of those addresses. */
import { unescape } from 'node:querystring';

/** Servers that speak one protocol. */
export interface Family {
  /** The scheme of our URLs. */
  readonly scheme: 'postgres' | 'mysql' | 'redis';
  readonly defaultPort: number;
  /** The names of our packages. */
  readonly packages: RegExp;
  /** The variables with which those give the address. Only this family has the first. */
  readonly variables: Readonly<Record<string, 'url' | 'host' | 'port'>>;
  /** A connection string. */
  readonly value: RegExp;
  /** A word that only the names of such a server's variables have. */
  readonly word: RegExp;
  /** What precedes `_HOST` and `_PORT` in well-known variables. */
  readonly prefixes: readonly string[];
}

/** All that are known. */
export const families: readonly Family[] = [
  {
    scheme: 'postgres',
    defaultPort: 5432,
    packages: /^(@backtab\/)?postgres[^/]*$/,
    variables: { PGHOST: 'host', PGPORT: 'port', DATABASE_URL: 'url' },
    value:
      /^(jdbc:|db:|prisma\+)?(postg(res(ql)?|is)|pg(sql|x\d?)?)(\+\w+)?:\/\/|^(\w+=\S+ +)*(host|dbname)=[^;]*$/i,
    word: /(^|_)(PG|POSTGRES|PSQL)/i,
    prefixes: ['POSTGRES', 'POSTGRESQL', 'TYPEORM', 'MIKRO_ORM'],
  },
  {
    scheme: 'mysql',
    defaultPort: 3306,
    packages: /^(@backtab\/)?mariadb[^/]*$/,
    variables: {
      ...{ MYSQL_HOST: 'host', MARIADB_HOST: 'host' },
      ...{ MYSQL_TCP_PORT: 'port', MYSQL_PORT: 'port', DATABASE_URL: 'url' },
    },
    value: /^(jdbc:|db:)?(mysql2?|maria(db)?)(\+\w+)?:\/\/|@tcp\(/i,
    word: /(^|_)(MYSQL|MARIADB)/i,
    prefixes: ['MYSQL', 'MARIADB', 'TYPEORM', 'MIKRO_ORM'],
  },
  {
    scheme: 'redis',
    defaultPort: 6379,
    packages: /^(@backtab\/)?(redis|valkey)[^/]*$/,
    variables: { REDIS_URL: 'url' },
    value: /^(redis|valkey)s?:\/\//i,
    word: /(^|_)(REDIS|VALKEY)/i,
    prefixes: ['REDIS', 'VALKEY'],
  },
];

const ANY_SQL_SERVER = /(^|_)((DB|SQL|RDS)(_|HOST|PORT|$)|DATABASE|DIRECT_)/i;

/** Whether a variable's name suggests a server of this family. */
export function isNamedFor(family: Family, name: string): boolean {
  const named = families.filter(({ word }) => word.test(name));
  if (named.length > 0) return named.includes(family);
  return family.scheme !== 'redis' && ANY_SQL_SERVER.test(name);
}

/** The family of a server that sets these variables. */
export function familyOf(env: object = {}): Family | undefined {
  return families.find(({ variables }) => String(Object.keys(variables)[0]) in env);
}

/** What a template of the option `variables` can name. */
export const partNames = ['url', 'host', 'port', 'user', 'password', 'database'] as const;

/** A URL and its parts, which are empty if it lacks them. */
export type Parts = Readonly<Record<(typeof partNames)[number], string>>;

/** Splits a URL of any scheme. */
export function partsOf(url: string): Parts {
  const parsed = URL.parse(url.replace(/^[\w+.:-]+?:\/\//, 'any://'));
  const { hostname = '', port = '', username = '', password = '', pathname = '' } = parsed ?? {};
  return {
    ...{ url, port, host: hostname.replace(/^\[(.*)\]$/, '$1') },
    ...{ user: unescape(username), password: unescape(password) },
    database: unescape(pathname.slice(1)),
  };
}

/** Writes our server's address as the tool that reads `model` needs it. */
export function inFormOf(
  model: string,
  { url, host, port, user, password, database }: Parts,
): string {
  const scheme = /^[\w+.:-]+?:\/\//.exec(model)?.[0];
  if (model.includes('@tcp(')) {
    const query = /\)\/[^?]*(.*)/.exec(model)?.[1]?.replace(/\btls=[^&]*/, 'tls=false') ?? '';
    return `${scheme ?? ''}${user}:${password}@tcp(${host}:${port})/${database}${query}`;
  }
  if (scheme === undefined || scheme.startsWith('prisma+')) return url;
  if (/^(redis|valkey)/i.test(scheme)) return url + (/\/\d+$/.exec(model)?.[0] ?? '');
  const [, login = '', place = '', query = ''] = /\/\/(.*@)?([^?]*)(.*)/.exec(url) ?? [];
  if (scheme.startsWith('jdbc:'))
    return `${scheme}${place}?${String(new URLSearchParams({ user, password }))}`;
  // Its tool may demand TLS by default. Other tools refuse this parameter.
  return scheme + login + place + (/[?&]sslmode=/.test(model) ? '?sslmode=disable' : query);
}
