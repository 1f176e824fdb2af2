/**
 * Writes text as SQL without a backslash, whose meaning depends on `sql_mode` and the character set. An earlier
 * statement of the same call can change these, and the rest of the text would then run as SQL.
 */
import type { Placeholder } from './placeholders.ts';

/** Up to this length, an expression would save little. */
const LONGEST_HEXADECIMAL = 512;

const [QUOTE, BACKSLASH] = [0x27, 0x5c];

/** The ASCII characters that can stand for a backslash. */
const STAND_INS = Array.from({ length: 0x7f }, (_, index) => index + 1).filter(
  (code) => code !== QUOTE && code !== BACKSLASH,
);

const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;

const bytes = (text: string): string => `X'${Buffer.from(text).toString('hex')}'`;

const hexadecimal = (text: string): string => `_utf8mb4 ${bytes(text)}`;

/** The characters that utf8mb3 lacks. */
const SUPPLEMENTARY = /[\u{10000}-\u{10ffff}]/u;

/** What latin1, which is Windows-1252, lacks. */
const NOT_LATIN1 = /[^\0-\x7f\xa0-\xff€‚ƒ„…†‡ˆ‰Š‹ŒŽ‘’“”•–—˜™š›œžŸ]/;

/**
 * Returns SQL whose value in that place is the text.
 *
 * @param isCompact - Whether long text must not take twice its size.
 * @throws TypeError if the server would store something else.
 */
export function sqlOf(text: string, placeholder: Placeholder, isCompact: boolean): string {
  const { kind, client, connection, nullifies } = placeholder;
  const hasBackslash = text.includes('\\');
  if (kind !== 'value' && kind !== 'constant' && kind !== 'table' && kind !== 'view') {
    checkQuotable(text, placeholder);
    // With a backslash there is no safe form, and the server refuses this one.
    return hasBackslash ? ` ${hexadecimal(text)}` : quoted(text);
  }
  const isMisread = !hasSameBytes(text, client) || !hasSameBytes(text, connection);
  if (!hasBackslash && !isMisread && (text !== '' || nullifies === false)) return quoted(text);
  // The server prints a literal with `_utf8mb4` into a table's definition without escaping it, and into a view's
  // without regard to the client's character set. It prints mere bytes as hexadecimal.
  if (kind === 'table' || (kind === 'view' && isMisread))
    return ` CONVERT(${bytes(text)} USING utf8mb4)`;
  const isLong = isCompact && kind !== 'constant' && text.length > LONGEST_HEXADECIMAL;
  return ` ${isLong ? compactOf(text) : hexadecimal(text)}`;
}

/** @throws TypeError if the text is known to change between quotes, in a place that takes no other form. */
function checkQuotable(text: string, { kind, client, connection, nullifies }: Placeholder): void {
  if (kind === 'table comment' && text.includes('\0'))
    throw new TypeError('MariaDB cannot store NUL in this comment; remove it');
  if (kind.endsWith('comment') && SUPPLEMENTARY.test(text))
    throw new TypeError('MariaDB cannot store a character above U+FFFF in a comment; remove it');
  if (kind === 'prefixed' && text === '' && nullifies === true)
    throw new TypeError(
      'MariaDB would read an empty parameter as NULL; remove the N or the character set before its ?',
    );
  if (kind === 'prefixed' || kind === 'verbatim') return;
  const isMisread = client !== undefined && !hasSameBytes(text, client);
  if (isMisread || (kind === 'member' && connection !== undefined && !fits(text, connection)))
    throw new TypeError(
      `MariaDB would read a parameter as ${isMisread ? client : connection}; run SET NAMES utf8mb4 before its statement`,
    );
}

/** Whether a character set encodes the text as UTF-8 does. An unknown one is taken to include ASCII. */
function hasSameBytes(text: string, charset = 'ascii'): boolean {
  if (charset === 'utf8mb4') return true;
  if (charset.startsWith('utf8')) return !SUPPLEMENTARY.test(text);
  if (/^(ucs2|utf)/.test(charset)) return text === '';
  // swe7 has letters in place of some of ASCII's punctuation.
  return !(charset === 'swe7' ? /[@[-^`{-\uffff]/ : /[\x80-\uffff]/).test(text);
}

/** Whether the text is known to survive a conversion to a character set. */
function fits(text: string, charset: string): boolean {
  if (charset === 'latin1') return !NOT_LATIN1.test(text);
  if (charset === 'ucs2') return !SUPPLEMENTARY.test(text);
  return /^utf(16|32)/.test(charset) || hasSameBytes(text, charset);
}

/** Returns an expression of about the text's size. It fits in fewer places than a literal. */
function compactOf(text: string): string {
  const pieces = Array.from(piecesOf(text), ([piece, standIn]) => {
    const replaced = quoted(piece.replaceAll('\\', () => standIn));
    return `REPLACE(_utf8mb4${replaced},${hexadecimal(standIn)},${hexadecimal('\\')})`;
  });
  return `CONCAT(${pieces.join()})`;
}

/**
 * Splits text into pieces that each lack a character. Most text, and all JSON, is one piece. A longer stand-in
 * would need no pieces, but the server's time would grow with the square of the length.
 */
function* piecesOf(text: string): Generator<[piece: string, standIn: string]> {
  for (let start = 0, end = 0; start < text.length; start = end) {
    const isUnused = new Uint8Array(0x80);
    for (const code of STAND_INS) isUnused[code] = 1;
    for (let left = STAND_INS.length; end < text.length; end++) {
      const code = text.charCodeAt(end);
      if (code >= 0x80 || isUnused[code] === 0) continue;
      if (--left === 0) break;
      isUnused[code] = 0;
    }
    yield [text.slice(start, end), String.fromCharCode(isUnused.indexOf(1))];
  }
}
