/** Tells the code of SQL from its strings and comments. */

/** The parts of `sql_mode` that decide where a string ends. */
export interface Quoting {
  readonly ansiQuotes: boolean;
  readonly noBackslashEscapes: boolean;
}

/** A word in lower case, another character, or the result of {@link quotedToken}. */
export interface Token {
  readonly token: string;
  /** Its place in the SQL. */
  readonly start: number;
  readonly end: number;
}

const WORD = String.raw`[\w$\x80-\uffff]+`;

/** Stands for a string or a name, so that it is no keyword. It keeps only words, such as the value of a setting. */
export const quotedToken = (content: string): string =>
  /^[\w,]{0,999}$/.test(content) ? `'${content.toLowerCase().replaceAll(',', '|')}` : "'?";

export function* tokensOf(
  sql: string,
  { ansiQuotes, noBackslashEscapes }: Quoting,
): Generator<Token> {
  const quoted = (quote: string, hasEscapes: boolean): string =>
    hasEscapes
      ? String.raw`${quote}[^${quote}\\]*(?:(?:\\[^]|${quote}${quote})[^${quote}\\]*)*${quote}`
      : `(?:${quote}[^${quote}]*${quote})+`;
  const strings = [
    quoted("'", !noBackslashEscapes),
    quoted('"', !noBackslashEscapes && !ansiQuotes),
    quoted('`', false),
  ];
  // A comment with an exclamation mark is SQL.
  const skipped = String.raw`(?:#|--(?![!-~\x80-\uffff]))[^\n]*|/\*M?!\d*|/\*[^]*?\*/|\*/`;
  // Next to a dot, or after @, even a reserved word is a name.
  const name = String.raw`(?<=[.@])${WORD}|${WORD}(?=\.${WORD})`;
  const form = String.raw`(${strings.join('|')})|${skipped}|(${name})|(${WORD}|\?+|\S)`;
  for (const match of sql.matchAll(new RegExp(form, 'g'))) {
    const [text, string, bare, other] = match;
    const content = string?.slice(1, -1) ?? bare;
    const token = content === undefined ? other?.toLowerCase() : quotedToken(content);
    if (token !== undefined) yield { token, start: match.index, end: match.index + text.length };
  }
}
