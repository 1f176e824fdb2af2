/** The settings that `initdb` derives from a locale and `TZ`. A package copies a prepared directory instead. */
import { identifier, literal, type Query } from './protocol.ts';

/** Values, by the names that they have in postgresql.conf. */
export type Defaults = Readonly<Record<string, string>>;

/** The settings that choose formats. */
export const FORMATS: readonly string[] = ['datestyle', 'lc_monetary', 'lc_numeric', 'lc_time'];

/** A locale's name without the suffix for UTF-8. */
export const withoutEncoding = (locale: string): string => locale.replace(/\.utf-?8$/i, '');

/** The name or POSIX rule in a value of `TZ`, or undefined if the prepared directory's UTC stays. */
export function timeZoneOf(variable = ''): string | undefined {
  const zone = variable.replace(/^:?(.*\/zoneinfo\/)?(posix\/)?/, '');
  // The setting timezone would also accept numbers and intervals, which log_timezone does not.
  return zone !== 'UTC' && /^[a-z<][\w<>/,.:+-]*$/i.test(zone) ? zone : undefined;
}

/** Like `initdb`, this ignores an unknown zone. */
export async function zoneDefaults(query: Query, zone: string | undefined): Promise<Defaults> {
  if (zone === undefined) return {};
  const [known] = await query(`DO $$ BEGIN SET timezone = ${literal(zone)};
    EXCEPTION WHEN invalid_parameter_value THEN NULL; END $$;
    SELECT setting FROM pg_settings WHERE name = 'TimeZone' AND source = 'session'`);
  return known === undefined ? {} : { timezone: known, log_timezone: known };
}

/** @throws Error if the locale has no formats, unless the user has chosen others. */
export async function localeDefaults(query: Query, locale: string | undefined): Promise<Defaults> {
  if (locale === undefined) return {};
  const name = withoutEncoding(locale);
  const isC = name === 'C' || name === 'POSIX';
  // locale-formats.pl writes these files.
  const path = literal(`/usr/share/locale-formats/${name}`);
  const [file = ''] = await query(`SELECT coalesce(pg_read_file(${path}, 0, 65536, true), '')`);
  if (file === '' && !isC) {
    const chosen = await chosenSettings(query);
    if (FORMATS.every((setting) => chosen.includes(setting))) return {};
    throw new Error(
      `PostgreSQL cannot use the locale "${locale}", because the package has no formats of dates and money for it; choose another, or set all of ${FORMATS.join(', ')} in the option settings`,
    );
  }
  const field = (key: string) => new RegExp(`^${key}=(\\w+)$`, 'm').exec(file)?.[1];
  const canonical = locale === 'POSIX' ? 'C' : locale;
  return {
    lc_messages: canonical,
    lc_monetary: canonical,
    lc_numeric: canonical,
    lc_time: canonical,
    datestyle: `iso, ${field('date_order') ?? 'mdy'}`,
    default_text_search_config: `pg_catalog.${field('text_search') ?? 'english'}`,
  };
}

/** Replaces the lines that `initdb` has written to postgresql.conf, which all other sources override. */
export async function configureServer(query: Query, defaults: Defaults): Promise<void> {
  if (Object.keys(defaults).length === 0) return;
  const [before = ''] = await query("SELECT pg_read_file('postgresql.conf')");
  const after = before.replaceAll(/^#?(\w+) = .*/gm, (line, name: string) =>
    name in defaults ? `${name} = '${defaults[name]}'` : line,
  );
  // SQL can write a file verbatim only from a large object.
  await query(`BEGIN;
    SELECT lo_from_bytea(1, convert_to(${literal(after)}, 'UTF8'));
    SELECT lo_export(1, 'postgresql.conf');
    ROLLBACK; SELECT pg_reload_conf()`);
}

/** Gives the defaults to one database, where they differ from the server's and the user has not chosen those. */
export async function configureDatabase(
  query: Query,
  database: string,
  defaults: Defaults,
): Promise<void> {
  const chosen = await chosenSettings(query);
  for (const [name, value] of Object.entries(defaults)) {
    const [current = ''] = await query(`SHOW ${name}`);
    const isSame = withoutEncoding(current).toLowerCase() === withoutEncoding(value).toLowerCase();
    if (isSame || chosen.includes(name)) continue;
    await query(`ALTER DATABASE ${identifier(database)} SET ${name} = ${literal(value)}`);
  }
}

function chosenSettings(query: Query): Promise<string[]> {
  return query(`SELECT lower(name) FROM pg_settings WHERE source = 'command line'
    OR sourcefile <> current_setting('data_directory') || '/postgresql.conf'`);
}
