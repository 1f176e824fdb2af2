/** Finds out the settings that change the value of a quoted string, before a call and after each of its statements. */
import { textOf } from 'backtab/server';
import type { Row } from './protocol.ts';

/** How a session reads a string between quotes. A member is `undefined` if only the server knows. */
export interface Reading {
  /** The character set in which the server takes the bytes to be. */
  readonly client: string | undefined;
  /** The character set to which it converts a literal. */
  readonly connection: string | undefined;
  /** Whether `sql_mode` has `EMPTY_STRING_IS_NULL`. */
  readonly nullifies: boolean | undefined;
}

export const UNKNOWN: Reading = { client: undefined, connection: undefined, nullifies: undefined };

/** Other SQL cannot change the reading. A routine's changes end with it. */
export const MAY_CHANGE_READING =
  /(?<![a-z_])(execute|names|charset|char(acter)?(?=\s*(set\b|[/#*-]))|character_set_(client|connection)|collation_connection|sql_mode)\b/i;

/** The columns for {@link readingIn}. They are bytes, since results may have any character set. */
export const READING_COLUMNS = ['character_set_client', 'character_set_connection', 'sql_mode']
  .map((name) => `CAST(@@${name} AS BINARY)`)
  .join();

const NULLIFYING = /\b(empty_string_is_null|all)\b/i;

const ASSIGNMENT =
  /^(?:(global|session|local) |(@ @ )(?:'(global|session|local) \. )?)?'?(names|charset|char(?:acter)? set|\w+(?= (?:: )?=))(?: :)?(?: =)? (.*)/;

/** The character set that the name of a character set or a collation implies. */
const charsetOf = (name: string | undefined): string | undefined =>
  /^(?!binary|uca)[a-z][a-z\d]+/.exec(name ?? '')?.[0];

export function readingIn(values: readonly Row[string][]): Reading {
  const [client, connection, mode = ''] = values.map((value) => textOf(value ?? ''));
  return {
    client: charsetOf(client),
    connection: charsetOf(connection),
    nullifies: NULLIFYING.test(mode),
  };
}

/**
 * Returns the reading after a statement.
 *
 * @param isNested - Whether it may be a part of another one, so that it runs later or never.
 */
export function readingAfter(
  tokens: readonly string[],
  before: Reading,
  isNested: boolean,
): Reading {
  if (tokens.includes('execute')) return UNKNOWN;
  let { client, connection, nullifies } = before;
  const assignments = tokens.flatMap((token, at) =>
    token === 'set' && (at === 0 || isNested) ? [...assignmentsIn(tokens.slice(at + 1))] : [],
  );
  for (const [setting, given] of assignments) {
    const value = isNested ? undefined : given;
    if (setting === 'names') client = connection = charsetOf(value);
    else if (setting === 'character_set_client') client = charsetOf(value);
    else if (/^(character_set|collation)_connection$/.test(setting)) connection = charsetOf(value);
    else if (/^char(acter)? ?set$/.test(setting))
      [client, connection] = [charsetOf(value), undefined];
    else if (setting === 'sql_mode')
      nullifies = value === undefined ? value : NULLIFYING.test(value);
  }
  return { client, connection, nullifies };
}

/** Yields what the tokens after `SET` assign in the session. A value that is not just words is `undefined`. */
function* assignmentsIn(
  tokens: readonly string[],
): Generator<[setting: string, value: string | undefined]> {
  const items: string[][] = [[]];
  let depth = 0;
  for (const token of tokens) {
    depth += +(token === '(') - +(token === ')');
    if (token === ',' && depth === 0) items.push([]);
    else items.at(-1)?.push(token);
  }
  let keyword: string | undefined;
  for (const item of items) {
    const [, word, at, prefix, setting, value = ''] = ASSIGNMENT.exec(item.join(' ')) ?? [];
    // The keyword GLOBAL also holds for later variables, unless they have @@.
    keyword = word ?? keyword;
    const isGlobal = item.includes('=') && (at === undefined ? keyword : prefix) === 'global';
    if (setting === undefined || isGlobal) continue;
    yield [setting, /^(?!default\b)'?((?!\d)[\w|]*)( collate \S+)?$/.exec(value)?.[1]];
  }
}
