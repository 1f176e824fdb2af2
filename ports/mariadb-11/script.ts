/** Runs a script as the client `mariadb` does, statement by statement and with its command `DELIMITER`. */
import { bytesOf, textOf } from 'backtab/server';
import { MariaDBError, type Row, type Session } from './protocol.ts';

/** A statement, without its delimiter and the comments before it. */
export interface Statement {
  readonly sql: Uint8Array;
  /** Where it begins in the script. */
  readonly offset: number;
}

const [NEWLINE, SPACE, BACKSLASH] = [0x0a, 0x20, 0x5c];
const QUOTES = new Set(bytesOf('\'"`'));

const SYNTAX_ERROR = 1064;

/** The first line of a dump, which is meant for the client. */
const SANDBOX = /^\/\*M?!999999\\-/;

/** The client's commands that need no delimiter. The first group is the new delimiter, with any quotes. */
const COMMAND = /^(?:delimiter[ \t]+([^\0- ]+)|use[ \t]+(?:\w+|`[^`\n]+`)(?=[ \t\r]*\n))/i;

/** No such command is longer. */
const LONGEST_COMMAND = 256;

/**
 * Splits a script, which may have any bytes in its strings.
 *
 * @param mode - Is read for each string, since a statement can change it.
 * @throws Error if a comment would hide statements, because lines end with CR alone.
 */
export function* statementsOf(
  script: Uint8Array,
  mode: Pick<Session, 'escapingQuotes'>,
): Generator<Statement> {
  const peek = (at: number, count: number): string =>
    String.fromCharCode(...script.subarray(at, at + count));
  const lineEnd = (at: number): number => {
    const end = script.indexOf(NEWLINE, at) + 1;
    if (end === 0 && /\r\s*\S/.test(textOf(script.subarray(at))))
      throw new Error('its lines end with CR alone, which does not end a comment; use LF or CRLF');
    return end || script.length;
  };
  /** Returns `at` if no comment begins there. One with an exclamation mark is SQL. */
  const afterComment = (at: number): number => {
    const first = script[at];
    if (first === 0x23) return lineEnd(at);
    if (first === 0x2d && script[at + 1] === first)
      return start === undefined || (script[at + 2] ?? 0) <= SPACE ? lineEnd(at) : at;
    if (first !== 0x2f || !(/^\/\*(?!M?!)/.test(peek(at, 4)) || SANDBOX.test(peek(at, 12))))
      return at;
    for (let end = at + 2; end < script.length; end++)
      if (script[end] === 0x2a && script[end + 1] === 0x2f) return end + 2;
    // The server reports a comment that does not end.
    start ??= at;
    return script.length;
  };
  const afterString = (at: number): number => {
    const quote = script[at];
    const escape = mode.escapingQuotes.includes(peek(at, 1)) ? BACKSLASH : undefined;
    let end = at + 1;
    while (end < script.length && script[end] !== quote) end += script[end] === escape ? 2 : 1;
    return end + 1;
  };
  let delimiter = bytesOf(';');
  const isDelimiter = (at: number): boolean =>
    script[at] === delimiter[0] && delimiter.every((byte, index) => script[at + index] === byte);

  let start: number | undefined;
  for (let at = peek(0, 3) === '\xef\xbb\xbf' ? 3 : 0; at < script.length;) {
    const byte = script[at] ?? 0;
    const mayBeCommand = start === undefined && /^(del|use)/i.test(peek(at, 3));
    const [command, word] = (mayBeCommand ? COMMAND.exec(peek(at, LONGEST_COMMAND)) : null) ?? [];
    if (command !== undefined) {
      const end = at + command.length;
      if (word === undefined) yield { sql: script.subarray(at, end), offset: at };
      else {
        const quotes = Number(/^(['"`]).+\1$/.test(word));
        delimiter = script.subarray(end - word.length + quotes, end - quotes);
      }
      at = end;
      continue;
    }
    if (isDelimiter(at)) {
      if (start !== undefined) yield { sql: script.subarray(start, at), offset: start };
      start = undefined;
      at += delimiter.length;
      continue;
    }
    const next = afterComment(at);
    if (next === at && byte > SPACE) start ??= at;
    at = next > at ? next : QUOTES.has(byte) ? afterString(at) : at + 1;
  }
  if (start !== undefined) yield { sql: script.subarray(start), offset: start };
}

/**
 * Resolves to the rows of the last statement that has a result.
 *
 * @throws MariaDBError that names the line of the first statement that fails.
 */
export async function runScript(session: Session, script: Uint8Array): Promise<Row[]> {
  let rows: Row[] = [];
  for (const { sql, offset } of statementsOf(script, session)) {
    try {
      rows = (await session.query(sql)) ?? rows;
    } catch (error) {
      if (!(error instanceof MariaDBError)) throw error;
      const line = script.subarray(0, offset).reduce((sum, byte) => sum + +(byte === NEWLINE), 1);
      const lines = [
        `error ${error.errno} at line ${line}: ${error.message}`,
        ...hintsFor(error, sql),
      ];
      throw new MariaDBError(error.errno, lines.join('\n'));
    }
  }
  return rows;
}

/** The remedy for a syntax error that the way of running the script may have caused. */
function hintsFor({ errno, message }: MariaDBError, sql: Uint8Array): string[] {
  if (errno !== SYNTAX_ERROR) return [];
  const text = textOf(sql);
  if (/^(source\s|\\)/i.test(text))
    return [
      "The client's commands are not supported; give the option init each file, in an array.",
    ];
  return message.includes("near ''") && /\bBEGIN\b/i.test(text)
    ? ['A statement that contains semicolons needs DELIMITER // before it, and // at its end.']
    : [];
}
