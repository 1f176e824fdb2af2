/** Gives a running PostgreSQL the user, password, locale, time zone and database that its options ask for. */
import { sleep, type Running } from 'backtab/server';
import {
  configureDatabase,
  configureServer,
  localeDefaults,
  withoutEncoding,
  zoneDefaults,
} from './defaults.ts';
import {
  identifier,
  inSession,
  inUserSession,
  literal,
  PostgresError,
  type Login,
  type Query,
} from './protocol.ts';

/** The superuser of every data directory, and its database. */
export const ADMIN = { user: 'postgres', database: 'postgres' } as const;

/** The `hba_file` of a server with a password. The one in the data directory stays as it is. */
export const HBA_FILE = '/tmp/pg_hba.conf';

/** The method `md5` uses SCRAM, unless a role's password is stored as MD5. */
const PASSWORD_RULES = [
  'local all all trust',
  'host all all all md5',
  'host replication all all md5',
];

/** @param isSet - Whether the password is set. Until then the launcher needs a way in. */
export function hbaFileOf(isSet: boolean): string {
  return `${[...(isSet ? [] : ['host postgres postgres all trust']), ...PASSWORD_RULES].join('\n')}\n`;
}

/** What a server is to have. */
export interface Wanted extends Login {
  readonly locale: string | undefined;
  readonly timeZone: string | undefined;
  /** Whether the user's file has replaced the data directory's postgresql.conf. */
  readonly hasOwnConfiguration: boolean;
  /** Whether the data directory has just been created. */
  readonly isNew: boolean;
  /** Whether the server uses {@link HBA_FILE}. */
  readonly hasOurRules: boolean;
}

/** @throws Error that names what cannot be done. */
export async function setUp(running: Running, wanted: Wanted): Promise<void> {
  const { user, password, database, locale } = wanted;
  const use = async (query: Query): Promise<void> => {
    if (locale !== undefined && wanted.isNew)
      await step(`use the locale "${locale}"`, setLocale(query, locale));
    if (wanted.isNew && !wanted.hasOwnConfiguration) {
      await configureServer(query, {
        ...(await localeDefaults(query, locale)),
        ...(await zoneDefaults(query, wanted.timeZone)),
      });
    }
    if (user !== ADMIN.user || password !== undefined)
      await step(`set up the user "${user}"`, createUser(query, wanted));
    await step(`create the database "${database}"`, createDatabase(query, wanted));
    if (!wanted.hasOurRules) return;
    const rules = PASSWORD_RULES.map((rule) => `(${literal(rule)})`).join();
    await query(`COPY (VALUES ${rules}) TO '${HBA_FILE}'; SELECT pg_reload_conf()`);
  };
  let refusal = await inSession(await running.connect(), ADMIN, use);
  if (refusal !== undefined && (user !== ADMIN.user || password !== undefined)) {
    refusal = await inUserSession(running.connect, { ...wanted, database: ADMIN.database }, use);
    if (refusal !== undefined) {
      throw new Error(
        `PostgreSQL cannot set up the user "${user}" (${refusal.message}); its pg_hba.conf must admit that user or "postgres" to the database "postgres"`,
      );
    }
  }
  if (password !== undefined) await checkPassword(running, wanted);
}

async function step(what: string, work: Promise<void>): Promise<void> {
  try {
    await work;
  } catch (cause) {
    if (!(cause instanceof PostgresError)) throw cause;
    throw new Error(`PostgreSQL cannot ${what}: ${cause.message}`, { cause });
  }
}

/** Nothing in a new database depends on its locale, which is why `template0` can be copied with any. */
async function setLocale(query: Query, locale: string): Promise<void> {
  await query(`BEGIN; CREATE COLLATION public.probe (locale = ${literal(locale)}); ROLLBACK`);
  await query(
    `UPDATE pg_database SET datcollate = ${literal(locale)}, datctype = ${literal(locale)}`,
  );
  await query(`UPDATE pg_database SET datcollversion = pg_database_collation_actual_version(oid)
    WHERE datname <> 'template0'`);
}

async function createUser(query: Query, { user, password }: Wanted): Promise<void> {
  const found = await query(`SELECT 1 FROM pg_roles WHERE rolname = ${literal(user)}`);
  if (found.length === 0) await query(`CREATE ROLE ${identifier(user)} SUPERUSER LOGIN`);
  if (password === undefined) return;
  await query(`SET password_encryption = 'scram-sha-256';
    ALTER ROLE ${identifier(user)} PASSWORD ${literal(password)}`);
}

async function createDatabase(query: Query, wanted: Wanted): Promise<void> {
  const { user, database, locale, isNew } = wanted;
  const [found] = await query(
    `SELECT datcollate FROM pg_database WHERE datname = ${literal(database)}`,
  );
  if (found === undefined) {
    const template =
      locale === undefined || isNew ? '' : `TEMPLATE template0 LOCALE ${literal(locale)}`;
    const defaults = isNew || wanted.hasOwnConfiguration ? {} : await localeDefaults(query, locale);
    await query(`CREATE DATABASE ${identifier(database)} OWNER ${identifier(user)} ${template}`);
    await configureDatabase(query, database, defaults);
    return;
  }
  const plain = (name: string): string => withoutEncoding(name).toLowerCase();
  if (locale === undefined || plain(found) === plain(locale)) return;
  throw new Error(
    `the database "${database}" has the locale "${found}", which cannot be changed to "${locale}"; choose another database, or leave the option locale out`,
  );
}

/** Resolves when the server refuses clients that have no password. It reloads its rules asynchronously. */
async function checkPassword(running: Running, wanted: Wanted): Promise<void> {
  const { user, database, hasOurRules } = wanted;
  const login = hasOurRules ? ADMIN : { user, database };
  while ((await inSession(await running.connect(), login)) === undefined) {
    if (!hasOurRules) {
      throw new Error(
        'PostgreSQL admits clients without the password, because your pg_hba.conf trusts them; use the method scram-sha-256 there',
      );
    }
    await sleep(5);
  }
}
