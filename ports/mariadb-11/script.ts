/** Runs a script as the client `mariadb` does, statement by statement and with its command `DELIMITER`. */
import { bytesOf, textOf } from '../../servers/src/text.ts';
import { MariaDBError, type Row, type Session } from './protocol.ts';

/** A statement, without its delimiter and the comments before it. */
export interface Statement {
  readonly sql: Uint8Array;
  /** Where it begins in the script. */
  readonly offset: number;
}

const [NEWLINE, SPACE, BACKTICK, BACKSLASH] = [0x0a, 0x20, 0x60, 0x5c];
const QUOTES = new Set(bytesOf('\'"`'));

/** The first line of a dump, which is meant for the client. */
const SANDBOX = /^\/\*M?!999999\\-/;

/**
 * Splits a script, which may have any bytes in its strings.
 *
 * @param mode - Is read for each string, since a statement can change it.
 */
export function* statementsOf(
  script: Uint8Array,
  mode: Pick<Session, 'hasEscapes'>,
): Generator<Statement> {
  const peek = (at: number, count: number): string =>
    String.fromCharCode(...script.subarray(at, at + count));
  const lineEnd = (at: number): number => script.indexOf(NEWLINE, at) + 1 || script.length;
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
    const escape = quote !== BACKTICK && mode.hasEscapes ? BACKSLASH : undefined;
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
    if (start === undefined && /^delimiter[ \t]/i.test(peek(at, 10))) {
      const [, word] = /^\s*(\S+)/.exec(textOf(script.subarray(at + 10, lineEnd(at)))) ?? [];
      if (word !== undefined) {
        delimiter = bytesOf(word.replace(/^(['"`])(.+)\1$/, '$2'));
        at = lineEnd(at);
        continue;
      }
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
      throw new MariaDBError(error.errno, `error ${error.errno} at line ${line}: ${error.message}`);
    }
  }
  return rows;
}
