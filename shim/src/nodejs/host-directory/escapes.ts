/**
 * Names that are not UTF-8. WASI's paths are Unicode, so each byte that is not part of a character
 * travels as the private-use character U+10FE00 plus the byte. The bytes of these characters
 * themselves are escaped too, which makes the mapping reversible. sdk/kernel/fs/utf8.cc is the other
 * end. Only bytes from 0x80 on have an escape, so no escape stands for a slash, a dot or a NUL.
 */
import { isUtf8 } from 'node:buffer';

const ESCAPE_BASE = 0x10fe00;
const ESCAPE = /[\u{10fe80}-\u{10feff}]/u;

/** The text that stands for a name, a path or a link's target of the host. */
export function escapeBytes(bytes: Buffer): string {
  const whole = bytes.toString();
  if (!whole.includes('\ufffd') && !ESCAPE.test(whole)) return whole;
  let text = '';
  for (let at = 0; at < bytes.length;) {
    const lead = bytes.readUInt8(at);
    const sequence = bytes.subarray(at, at + Math.max(1, Math.clz32(~(lead << 24))));
    const isCharacter = isUtf8(sequence) && !ESCAPE.test(sequence.toString());
    text += isCharacter ? sequence.toString() : String.fromCodePoint(ESCAPE_BASE + lead);
    at += isCharacter ? sequence.length : 1;
  }
  return text;
}

/** The inverse of {@link escapeBytes}, in a form that `node:fs` accepts. */
export function unescapeBytes(text: string): string | Buffer {
  if (!ESCAPE.test(text)) return text;
  return Buffer.concat(
    Array.from(text, (character) =>
      ESCAPE.test(character)
        ? Buffer.of((character.codePointAt(0) ?? 0) - ESCAPE_BASE)
        : Buffer.from(character),
    ),
  );
}
