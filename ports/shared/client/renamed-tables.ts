/** Finds the names that migrations give to tables by renaming or moving them. */

/** Without a schema, the table is in the current one. */
export type Table = readonly [name: string, schema: string | undefined];

const QUOTED = '"(?:[^"]|"")*"|`(?:[^`]|``)*`';
const ESCAPED = String.raw`'[^'\\]*(?:\\[^][^'\\]*)*'`;
const NAME = String.raw`(?:${QUOTED}|[\w$\u0080-\uffff]+)`;
const TABLE = String.raw`${NAME}(?:\s*\.\s*${NAME})?`;
const IF_EXISTS = String.raw`(?:if\s+(?:not\s+)?exists\b\s*)?`;

const form = (source: string): RegExp => new RegExp(source, 'gi');

const CREATE = form(
  String.raw`\bcreate\s+(?:unlogged\s+|or\s+replace\s+)?table\b\s*${IF_EXISTS}(${TABLE})`,
);
const DROP = form(String.raw`\bdrop\s+tables?\b\s*${IF_EXISTS}(${TABLE}(?:\s*,\s*${TABLE})*)`);
/** A column's new name follows a second word. In MariaDB, other changes may come first. */
const ALTER = form(
  String.raw`\balter\s+(?:online\s+)?(?:ignore\s+)?table\b\s*${IF_EXISTS}(?:only\b\s*)?(${TABLE})` +
    String.raw`(?:(?:${QUOTED}|[^"\x60])*?,|\s*(?:wait\s+\d+|nowait|\*))?\s*` +
    String.raw`\b(?:rename\b\s*(?:(?:to|as)\b\s*)?(${TABLE})|set\s+schema\b\s*(${NAME}))\s*(?:,|$)`,
);
const RENAME = /\brename\s+tables?\b(.*)/is;
const PAIR = form(String.raw`(${TABLE})\s*(?:wait\s+\d+\s+|nowait\s+)?\bto\b\s*(${TABLE})`);
const RENAME_SCHEMA = form(String.raw`\balter\s+schema\b\s*(${NAME})\s*rename\s+to\b\s*(${NAME})`);

/** The statements of a text, without comments and strings. Those in a `DO` block count too. */
function statementsOf(text: string, isPostgres: boolean): string[] {
  const opaque = isPostgres ? String.raw`\be${ESCAPED}|'[^']*'` : String.raw`#.*|${ESCAPED}`;
  const tokens = form(String.raw`(${QUOTED})|(;)|--.*|/\*[^]*?\*/|${opaque}`);
  return text
    .replaceAll(tokens, (_, name?: string, end?: string) => name ?? (end ? '\0' : ' '))
    .split('\0');
}

/**
 * Returns each name that a table gets, except those that the texts expect the database to have beforehand.
 *
 * @param isOnlyOwn - Whether to leave out the tables that the texts have not created.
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
  const remove = (table: Table): boolean => {
    const isOwn = own.delete(keyOf(table));
    if (!isOwn) expected.add(keyOf(table));
    return isOwn;
  };
  const rename = (from: Table, to: Table): void => {
    if (!remove(from) && isOnlyOwn) return;
    own.set(keyOf(to), to);
    if (!expected.has(keyOf(to))) renamed.push(to);
  };
  for (const statement of texts.flatMap((text) => statementsOf(text, isPostgres))) {
    for (const [, name = ''] of statement.matchAll(CREATE))
      own.set(keyOf(tableOf(name)), tableOf(name));
    for (const [, names = ''] of statement.matchAll(DROP))
      for (const [name] of names.matchAll(form(TABLE))) remove(tableOf(name));
    for (const [, old = '', name, schema = ''] of statement.matchAll(ALTER)) {
      const [from, to] = [tableOf(old), tableOf(name ?? schema)];
      if (name === undefined) rename(from, [from[0], to[0]]);
      else rename(from, isPostgres ? [to[0], from[1]] : to);
    }
    for (const [, from = '', to = ''] of RENAME.exec(statement)?.[1]?.matchAll(PAIR) ?? [])
      rename(tableOf(from), tableOf(to));
    for (const [, from = '', to = ''] of statement.matchAll(RENAME_SCHEMA)) {
      const moved = [...own.values()].filter(([, its = 'public']) => its === tableOf(from)[0]);
      for (const table of moved) rename(table, [table[0], tableOf(to)[0]]);
    }
  }
  return renamed;
}
