/** Finds the names that migrations give to tables by renaming or moving them. */
import { tokensOf } from './postgres-tokens.ts';

/** Without a schema, the table is in the current one. */
export type Table = readonly [name: string, schema: string | undefined];

const QUOTED = '"(?:[^"]|"")*"|`(?:[^`]|``)*`';
const ESCAPED = String.raw`'[^'\\]*(?:\\[^][^'\\]*)*'`;
const NAME = String.raw`(?:${QUOTED}|[\w$\u0080-\uffff]+)`;
const TABLE = String.raw`${NAME}(?:\s*\.\s*${NAME})?`;
const IF_EXISTS = String.raw`(if\s+(?:not\s+)?exists\b\s*)?`;

const form = (source: string): RegExp => new RegExp(source, 'gi');

const CREATE = form(
  String.raw`\bcreate\s+(?:unlogged\s+|or\s+replace\s+)?table\b\s*${IF_EXISTS}(${TABLE})`,
);
const DROP = form(String.raw`\bdrop\s+tables?\b\s*${IF_EXISTS}(${TABLE}(?:\s*,\s*${TABLE})*)`);
/** A column's new name follows a second word. In MariaDB, other changes may come first. */
const ALTER = form(
  String.raw`\balter\s+(?:online\s+)?(?:ignore\s+)?table\b\s*${IF_EXISTS}(?:only\b[\s(]*)?(${TABLE})` +
    String.raw`(?:(?:${QUOTED}|[^"\x60])*?,|\s*(?:wait\s+\d+|nowait|[*)]))?\s*` +
    String.raw`\b(?:rename\b\s*(?:(?:to\b|as\b|=)\s*)?(${TABLE})|set\s+schema\b\s*(${NAME}))\s*(?:,|$)`,
);
const RENAME = form(String.raw`\brename\s+tables?\b\s*${IF_EXISTS}([^]*)`);
const PAIR = form(String.raw`(${TABLE})\s*(?:wait\s+\d+\s+|nowait\s+)?\bto\b\s*(${TABLE})`);
const RENAME_SCHEMA = form(String.raw`\balter\s+schema\b\s*(${NAME})\s*rename\s+to\b\s*(${NAME})`);

/** Turns `U&"\0062"` into `"b"`. */
function unescaped(token: string): string {
  const [, name = '', escape = '\\'] = /^u&(".*")(?:\s*uescape\s*'(.)')?$/is.exec(token) ?? [];
  const mark = escape.replace(/\W/, String.raw`\$&`);
  return name.replaceAll(
    new RegExp(String.raw`${mark}(?:${mark}|\+[\dA-Fa-f]{6}|[\dA-Fa-f]{4})`, 'g'),
    (found) =>
      found.length === 2
        ? escape
        : String.fromCodePoint(Number.parseInt(found.slice(1), 16)).replace('"', '""'),
  );
}

/** A text without comments and strings, and with NUL between statements. Those in a `DO` block count too. */
function postgresCodeOf(text: string): string {
  return Array.from(tokensOf(text), (token) => {
    const [, , body] = /^(\$[^$]*\$)(.*)\1$/s.exec(token) ?? [];
    if (body !== undefined) return `\0${postgresCodeOf(body)}\0`;
    if (/^u&/i.test(token)) return unescaped(token);
    return token === ';' ? '\0' : /^e?'/i.test(token) ? ' ' : token;
  }).join('');
}

/** MariaDB runs the contents of a comment that begins with `!` or `M!`. */
const MARIADB_TOKEN = form(
  String.raw`(${QUOTED})|(;)|(?:--(?!\S)|#).*|/\*M?!\d*|/\*[^]*?\*/|\*/|${ESCAPED}`,
);

const mariadbCodeOf = (text: string): string =>
  text.replaceAll(MARIADB_TOKEN, (_, name?: string, end?: string) => name ?? (end ? '\0' : ' '));

/**
 * Returns each name that a table gets, except those that the texts need the database to have beforehand. A
 * statement with `IF EXISTS` needs none.
 *
 * @param isOnlyOwn - Whether to leave out each table that may be older than the texts, also after `IF EXISTS`.
 */
export function renamedTables(
  texts: readonly string[],
  isPostgres: boolean,
  isOnlyOwn: boolean,
): Table[] {
  const tableOf = (text: string): Table => {
    const parts = Array.from(text.matchAll(form(NAME)), ([part]) => {
      const [quote = ''] = /^["`]/.exec(part) ?? [];
      if (quote !== '') return part.slice(1, -1).replaceAll(quote + quote, quote);
      return isPostgres ? part.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase()) : part;
    });
    return [parts.at(-1) ?? '', parts.at(-2)];
  };
  // drizzle-kit writes this schema in some statements, and omits it in others.
  const keyOf = ([name, schema = 'public']: Table): string => `${schema}\0${name}`;
  const own = new Map<string, Table>();
  const expected = new Set<string>();
  const renamed: Table[] = [];
  const remove = (table: Table, ifExists?: string): boolean => {
    const isOwn = own.delete(keyOf(table));
    if (!isOwn && (ifExists === undefined || isOnlyOwn)) expected.add(keyOf(table));
    return isOwn;
  };
  const rename = (from: Table, to: Table, ifExists?: string): void => {
    if (!remove(from, ifExists) && isOnlyOwn) return;
    own.set(keyOf(to), to);
    if (!expected.has(keyOf(to))) renamed.push(to);
  };
  const codeOf = isPostgres ? postgresCodeOf : mariadbCodeOf;
  for (const statement of texts.flatMap((text) => codeOf(text).split('\0'))) {
    for (const [, , name = ''] of statement.matchAll(CREATE))
      own.set(keyOf(tableOf(name)), tableOf(name));
    for (const [, ifExists, names = ''] of statement.matchAll(DROP))
      for (const [name] of names.matchAll(form(TABLE))) remove(tableOf(name), ifExists);
    for (const [, ifExists, old = '', name, schema = ''] of statement.matchAll(ALTER)) {
      const [from, to] = [tableOf(old), tableOf(name ?? schema)];
      if (name === undefined) rename(from, [from[0], to[0]], ifExists);
      else rename(from, isPostgres ? [to[0], from[1]] : to, ifExists);
    }
    for (const [, ifExists, pairs = ''] of statement.matchAll(RENAME)) {
      for (const [, from = '', to = ''] of pairs.matchAll(PAIR))
        rename(tableOf(from), tableOf(to), ifExists);
    }
    for (const [, from = '', to = ''] of statement.matchAll(RENAME_SCHEMA)) {
      const moved = [...own.values()].filter(([, its = 'public']) => its === tableOf(from)[0]);
      for (const table of moved) rename(table, [table[0], tableOf(to)[0]]);
    }
  }
  return renamed;
}
