/** How traces show flags, bytes and text. */

/** Bytes and characters of data that a line shows before it says only how many there are. */
const PREVIEW = 32;

/** The names of the flags that are set, or 0. */
export function formatFlags(names: readonly string[], bits: number): string {
  const set = names.filter((_, i) => (bits & (1 << i)) !== 0);
  return set.length === 0 ? '0' : set.join('|');
}

/** Bytes as a C string literal, with at most `limit` of them. */
export function formatBytes(bytes: Uint8Array, limit = PREVIEW): string {
  let text = '';
  for (const byte of bytes.subarray(0, limit)) {
    if (byte === 0x22 || byte === 0x5c) text += `\\${String.fromCharCode(byte)}`;
    else if (byte === 0x0a) text += '\\n';
    else if (byte === 0x0d) text += '\\r';
    else if (byte >= 0x20 && byte < 0x7f) text += String.fromCharCode(byte);
    else text += `\\x${byte.toString(16).padStart(2, '0')}`;
  }
  return bytes.length <= limit ? `"${text}"` : `"${text}"… (${bytes.length} bytes)`;
}

/** Text as a string literal, shortened if it is long. */
export function formatText(text: string): string {
  const shown = JSON.stringify(text.slice(0, 4 * PREVIEW));
  return text.length <= 4 * PREVIEW ? shown : `${shown}… (${text.length} characters)`;
}
