/** Decides which variables lead to our servers. `backtab with` and `backtab/test` share this. */
import { basename, extname } from 'node:path';
import { dictionary, JsonValue, optional } from '../../json.ts';
import { familyOf, inFormOf, partNames, partsOf, type Parts } from './families.ts';
import { isConnectionString } from './rivals.ts';
import type { Setting } from './settings.ts';

/** The option `variables`: a template for each, or false to leave it alone. */
export type Templates = Readonly<Record<string, string | false>>;

/** A server that clients are to reach. */
export interface Target {
  readonly name: string;
  readonly url: string;
  /** Packages of earlier releases have none. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly variables?: Templates | undefined;
  /** The option of that name. */
  readonly strict?: boolean | undefined;
}

/**
 * The words of which well-known names consist, such as `DIRECT_URL` and `POSTGRES_URL_NON_POOLING`. A name with
 * any other, such as `LEGACY_DATABASE_URL`, is about a server that ours does not stand for.
 */
const usualWords = new Set(
  `URL URI DSN CONNECTION CONN STRING DBSTRING DATABASE DB DATASOURCE JDBC
  POSTGRES POSTGRESQL PG MYSQL MARIADB REDIS VALKEY KV
  DIRECT UNPOOLED POOLED POOLER POOL NON POOLING NO SSL TLS PUBLIC PRIVATE SYNC ASYNC
  TEST TESTING SHADOW ROOT ADMIN OWNER MIGRATE MIGRATION MIGRATIONS
  PRISMA DRIZZLE KNEX TYPEORM MIKRO ORM CLIENT SUPABASE NEON NETLIFY HASURA GRAPHQL DBMATE GOOSE ATLAS
  FLYWAY LIQUIBASE COMMAND SQITCH_TARGET SPRING QUARKUS SQLALCHEMY ALEMBIC CELERY BROKER RESULT BACKEND`.split(
    /\s+/,
  ),
);

/** What follows a prefix such as `TYPEORM_`. */
const suffixes: Readonly<Record<string, keyof Parts>> = {
  ...{ HOST: 'host', PORT: 'port', USER: 'user', USERNAME: 'user', PASSWORD: 'password' },
  ...{ DB: 'database', DB_NAME: 'database', DATABASE: 'database' },
};

const placeholder = new RegExp(`\\{(${partNames.join('|')})\\}`, 'g');

/** Checks the option `variables` of a server. @throws TypeError */
export function readTemplates(
  raw: unknown,
  path: readonly (string | number)[],
): Templates | undefined {
  const template = (value: JsonValue): string | false => {
    if (!/^[^=\0]+$/.test(String(value.path.at(-1))))
      throw value.error('no variable can have this name');
    const text = value.raw;
    if (text === false) return text;
    if (
      typeof text === 'string' &&
      text.includes('{') &&
      !/\{\w+\}/.test(text.replace(placeholder, ''))
    )
      return text;
    throw value.wrong(`false, or text with ${partNames.map((part) => `{${part}}`).join(', ')}`);
  };
  return optional(dictionary(template))(new JsonValue(raw, [...path, 'variables']));
}

/** The variable that holds a server's URL whatever other servers run, such as `POSTGRES_18_URL`. */
export function urlVariable(name: string): string {
  const stem = basename(name, /^[./]/.test(name) ? extname(name) : '');
  return `${stem.toUpperCase().replaceAll(/\W/g, '_')}_URL`;
}

/**
 * Returns the variables to set, with undefined for those that would take precedence over them, and the user's
 * well-known settings that they replace unasked. Where two servers set a variable, the first one has it.
 */
export function variablesOf(
  targets: readonly Target[],
  settings: readonly Setting[],
): { variables: NodeJS.ProcessEnv; redirected: Setting[] } {
  const ofAll = <T>(entries: (target: Target) => [string, T][]): Record<string, T> =>
    Object.fromEntries(targets.flatMap(entries).reverse());
  const asked = {
    ...ofAll(({ env = {} }) => Object.entries(env)),
    ...ofAll(({ name, url }) => [[urlVariable(name), url]]),
    ...ofAll(filledTemplates),
  };
  const wellKnown = ofAll((target) => redirections(target, settings));
  // A loader would fill in a variable that is only removed, and libpq takes an empty one for none.
  const isInFile = (name: string): boolean =>
    settings.some((each) => each.name === name && each.file);
  const libpq = 'PGHOST' in asked && {
    ...{ PGHOSTADDR: isInFile('PGHOSTADDR') ? '' : undefined, PGSERVICE: undefined },
    ...(isInFile('PGSERVICE') && { PGSERVICE: NO_SERVICE }),
  };
  const entries = Object.entries<string | false | undefined>({ ...wellKnown, ...libpq, ...asked });
  return {
    variables: Object.fromEntries(
      entries.flatMap(([name, value]) => (value === false ? [] : [[name, value]])),
    ),
    redirected: settings.filter(({ name }) => Object.hasOwn(wellKnown, name) && !(name in asked)),
  };
}

/** libpq refuses to connect with a service that is not defined, and prints this. */
export const NO_SERVICE = 'backtab: unset PGSERVICE, which names another server';

function filledTemplates({ url, variables = {} }: Target): [string, string | false][] {
  const fill = (_: string, part: keyof Parts): string => partsOf(url)[part];
  return Object.entries(variables).map(([name, text]) => [
    name,
    text && text.replace(placeholder, fill),
  ]);
}

function redirections({ url, env }: Target, settings: readonly Setting[]): [string, string][] {
  const family = familyOf(env);
  const parts = partsOf(url);
  if (family === undefined || parts.port === '') return [];
  // Prisma wipes its shadow database, and refuses one that is the main one.
  const shadow = partsOf(url.replace(/\?|$/, '_shadow$&'));
  const whole = settings
    .filter(
      ({ name }) =>
        usualWords.has(name) || name.split('_').every((word) => usualWords.has(word.toUpperCase())),
    )
    .filter((each) => isConnectionString(each, family))
    .map(({ name, value }): [string, string] => [
      name,
      inFormOf(value, /shadow/i.test(name) ? shadow : parts),
    ]);
  const isSet = (name: string): boolean => settings.some((each) => each.name === name);
  // PostgreSQL without a password accepts any, and applications refuse an empty one.
  const matters = (part: keyof Parts): boolean =>
    parts[part] !== '' || (part === 'password' && family.scheme !== 'postgres');
  const split = family.prefixes
    .filter((prefix) => isSet(`${prefix}_HOST`) || isSet(`${prefix}_PORT`))
    .flatMap((prefix) =>
      Object.entries(suffixes).map(([suffix, part]) => [`${prefix}_${suffix}`, part] as const),
    )
    .filter(([name, part]) => part === 'host' || part === 'port' || (isSet(name) && matters(part)))
    .map(([name, part]): [string, string] => [name, parts[part]]);
  return [...whole, ...split];
}

/** The variables that the option `variables` leaves alone on purpose. */
export function keptBy(targets: readonly Pick<Target, 'variables'>[]): string[] {
  return targets.flatMap(({ variables = {} }) =>
    Object.keys(variables).filter((name) => variables[name] === false),
  );
}

/** Sets variables, and removes those that are undefined. */
export function assign(env: NodeJS.ProcessEnv, variables: NodeJS.ProcessEnv): void {
  for (const [name, value] of Object.entries(variables)) {
    if (value === undefined) Reflect.deleteProperty(env, name);
    else env[name] = value;
  }
}
