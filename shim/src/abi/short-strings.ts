/** Longer strings are left to a `TextDecoder`. */
const LONGEST = 64;

/** A power of two. */
const SLOTS = 256;

/**
 * Loads short ASCII strings, such as the names of files, and remembers recent ones.
 *
 * A call of `TextDecoder` takes longer than the rest of a `stat`. Programs also pass the same names
 * again and again, and a string that has been a key of a `Map` need not be hashed again.
 */
export class ShortStrings {
  readonly #recent = Array<string>(SLOTS).fill('');

  /** Returns undefined if the string is long, is not ASCII, or does not lie within `bytes`. */
  load(bytes: Uint8Array, start: number, length: number): string | undefined {
    const end = start + length;
    if (length > LONGEST || end > bytes.length) return undefined;
    let hash = 0;
    for (let at = start; at < end; at++) {
      const byte = bytes[at] ?? 0;
      if (byte >= 0x80) return undefined;
      hash = (hash * 31 + byte) & (SLOTS - 1);
    }
    const recent = this.#recent[hash] ?? '';
    if (recent.length === length && startsWith(bytes, start, recent)) return recent;
    const codes: number[] = [];
    for (let at = start; at < end; at++) codes.push(bytes[at] ?? 0);
    return (this.#recent[hash] = String.fromCharCode(...codes));
  }
}

function startsWith(bytes: Uint8Array, start: number, text: string): boolean {
  for (let i = 0; i < text.length; i++) if (bytes[start + i] !== text.charCodeAt(i)) return false;
  return true;
}
