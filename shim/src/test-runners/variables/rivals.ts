/** Recognizes the settings that point at a server of the same kind as ours, by their values or their names. */
import { authorityOf } from '../socket-rules.ts';
import { familyOf, isNamedFor, type Family } from './families.ts';
import type { Setting } from './settings.ts';

/** A name with a part of an address, such as `DB_HOST_READ`. The variables of the other parts differ only in that. */
export interface PartName {
  readonly part: 'host' | 'port';
  /** Returns the name with another word in the part's place. */
  readonly sibling: (word: string) => string;
}

const PART =
  /^(|.*_|.*(?:DB|PG|SQL|DATABASE|POSTGRES|REDIS))(HOST(?:NAME|ADDR|S)?|PORT|(?:SERVER|ADDR|ADDRESS|ENDPOINT)$)(|\d+|_+[a-z\d]+)$/i;

/** Such as `db.example.com:5432`. */
export const HOST_AND_PORT = /^([\w.-]+|\[.+\]):(\d+)(\/\w*)?$/;

/** A connection string of .NET, ODBC or PDO. */
export const KEYWORDS = /^(?=.*;)(.*[;:] *)?(host|server) *=/i;

/** Undefined for any other name. */
export function partOf(name: string): PartName | undefined {
  const [, prefix = '', word, suffix = ''] = PART.exec(name) ?? [];
  if (word === undefined) return undefined;
  const inCase = (text: string): string =>
    word === word.toUpperCase() ? text : text.toLowerCase();
  return {
    part: /^port$/i.test(word) ? 'port' : 'host',
    sibling: (other) => prefix + inCase(other) + suffix,
  };
}

/** Whether a setting has a whole address in a form that our URL can replace. */
export function isConnectionString({ name, value }: Setting, family: Family): boolean {
  // Only dotenvx can read such a value.
  const isHidden = value.startsWith('encrypted:');
  return isHidden ? isNamedFor(family, name) && /_UR[LI]/.test(name) : family.value.test(value);
}

/** The port that a value has after a host or as a keyword, or else an empty text. */
export function portIn(value: string): string {
  const [, , port] =
    HOST_AND_PORT.exec(value) ?? /(\bport *= *|@tcp\(.*?:)(\d+)/i.exec(value) ?? [];
  return port ?? /:(\d+)$/.exec(authorityOf(value) ?? '')?.[1] ?? '';
}

/** @param env - The variables of our server. */
export function rivalsOf(
  { env }: { readonly env?: object | undefined },
  all: readonly Setting[],
): Setting[] {
  const family = familyOf(env);
  if (family === undefined) return [];
  // Ours hold copies of the user's.
  const settings = all.filter(({ name }) => !name.startsWith('BACKTAB_'));
  const strings = settings.filter((each) => isConnectionString(each, family));
  const ports = [String(family.defaultPort), ...strings.map(({ value }) => portIn(value))];
  const isKnownPort = (port: string): boolean => port !== '' && ports.includes(port);
  const isRival = ({ name, value }: Setting): boolean => {
    const isNamed = isNamedFor(family, name);
    if (HOST_AND_PORT.test(value)) return isNamed || isKnownPort(portIn(value));
    if (KEYWORDS.test(value))
      return isKnownPort(portIn(value)) || hasKeywordsOf(family, value, isNamed);
    if (name === 'PGSERVICE') return isNamed;
    const found = partOf(name);
    // A URL has its own kind, and a port that is a path is that of a Unix socket.
    if (
      found === undefined ||
      value.includes('://') ||
      (found.part === 'port' && value.startsWith('/'))
    )
      return false;
    const siblings = settings.filter((each) => each.name === found.sibling('PORT'));
    return siblings.some((each) => isKnownPort(each.value)) || isNamed;
  };
  return settings.filter((each) => strings.includes(each) || isRival(each));
}

/** PDO begins with its driver's name, and only PostgreSQL's drivers for .NET begin with `Host`. */
function hasKeywordsOf(family: Family, value: string, isNamed: boolean): boolean {
  const [, driver] = /^(\w+):/.exec(value) ?? [];
  if (driver !== undefined) return family.word.test(driver);
  return isNamed || (family.scheme === 'postgres' && /^host *=/i.test(value));
}
