/** Strings in the encodings that components can choose besides UTF-8. */
import { Trap } from './errors.ts';
import type { GuestMemory } from './guest-memory.ts';
import type { StringEncoding } from './link.ts';

/** In `latin1+utf16`, marks a length that counts UTF-16 code units rather than Latin-1 bytes. */
const UTF16_TAG = 2 ** 31;

const utf8 = new TextEncoder();
const utf16Decoder = new TextDecoder('utf-16le', { fatal: true, ignoreBOM: true });

/** A string as it is stored. */
export interface EncodedString {
  readonly bytes: Uint8Array;
  readonly alignment: number;
  /** In the code units of its encoding, perhaps tagged. */
  readonly length: number;
}

/** A string on its way between components, which remembers how the sender has stored it. */
export interface SourcedString {
  readonly text: string;
  /** `tagged` is UTF-16 in `latin1+utf16`. */
  readonly source: 'utf8' | 'utf16' | 'latin1' | 'tagged';
  /** The number of code units there. */
  readonly units: number;
}

/** @param length - as the canonical ABI has it, unsigned */
export function sourceOf(encoding: StringEncoding, length: number): Omit<SourcedString, 'text'> {
  if (encoding !== 'latin1+utf16') return { source: encoding, units: length };
  if (length < UTF16_TAG) return { source: 'latin1', units: length };
  return { source: 'tagged', units: length - UTF16_TAG };
}

/**
 * The sizes for which the canonical ABI calls `realloc` while it transcodes: a guess, the worst case
 * if the guess was too small, and the exact size. Each call's result can trap.
 *
 * @param size - of the string in the target's encoding, in bytes
 */
export function allocationSizes(
  { text, source, units }: SourcedString,
  target: StringEncoding,
  size: number,
): number[] {
  const sizes = [
    target === 'utf16' || (target !== 'utf8' && source === 'tagged') ? 2 * units : units,
  ];
  if (target === 'utf8' && size > units) sizes.push((source === 'latin1' ? 2 : 3) * units);
  if (target === 'latin1+utf16' && source !== 'tagged' && !isLatin1(text)) sizes.push(2 * units);
  return sizes.at(-1) === size ? sizes : [...sizes, size];
}

/** Encodes a string; halves of surrogate pairs become U+FFFD, as in UTF-8. */
export function encodeString(encoding: StringEncoding, text: string): EncodedString {
  if (encoding === 'utf8') {
    const bytes = utf8.encode(text);
    return { bytes, alignment: 1, length: bytes.length };
  }
  const { length } = text;
  if (encoding === 'latin1+utf16' && isLatin1(text)) {
    const bytes = Uint8Array.from({ length }, (_, i) => text.charCodeAt(i));
    return { bytes, alignment: 2, length };
  }
  const wellFormed = text.toWellFormed();
  const view = new DataView(new ArrayBuffer(2 * length));
  for (let i = 0; i < length; i++) view.setUint16(2 * i, wellFormed.charCodeAt(i), true);
  return {
    bytes: new Uint8Array(view.buffer),
    alignment: 2,
    length: encoding === 'utf16' ? length : length + UTF16_TAG,
  };
}

/**
 * Decodes a string in the memory of a program that does not use UTF-8.
 *
 * @throws Trap when it is not valid.
 */
export function decodeString(
  memory: GuestMemory,
  encoding: Exclude<StringEncoding, 'utf8'>,
  pointer: number,
  length: number,
): string {
  const isWide = encoding === 'utf16' || length >= UTF16_TAG;
  const units = encoding !== 'utf16' && isWide ? length - UTF16_TAG : length;
  const size = isWide ? 2 * units : units;
  memory.check(pointer, 2, size);
  const bytes = memory.bytes.subarray(pointer, pointer + size);
  if (!isWide) return decodeLatin1(bytes);
  try {
    return utf16Decoder.decode(bytes);
  } catch {
    throw new Trap(`the string at ${pointer} is not valid UTF-16`);
  }
}

/** TextDecoder's `latin1` is windows-1252, which differs from 0x80 to 0x9f. */
function decodeLatin1(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return text;
}

function isLatin1(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 0xff) return false;
  return true;
}
