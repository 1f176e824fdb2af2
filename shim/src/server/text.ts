import { requireView } from '../bytes.ts';

/** The contents of a file as bytes. */
export function bytesOf(data: string | Uint8Array): Uint8Array {
  return typeof data === 'string' ? new TextEncoder().encode(data) : requireView('data', data);
}

/** The contents of a file as text. */
export function textOf(data: string | Uint8Array): string {
  return typeof data === 'string' ? data : new TextDecoder().decode(requireView('data', data));
}

/** Encodes bytes in Base64. */
export function toBase64(bytes: Uint8Array): string {
  return btoa(
    Array.from(Array.isArray(bytes) ? bytes : requireView('bytes', bytes), (byte: number) =>
      String.fromCharCode(byte),
    ).join(''),
  );
}

/** Decodes Base64. Other text is an error. */
export function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(text), (char) => char.charCodeAt(0));
}
