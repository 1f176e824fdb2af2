import { SimulationError } from './error.ts';

/** The bytes that one call of `String.fromCharCode` takes. */
const BASE64_PIECE = 3 << 12;

/** Encodes bytes for a failure file. */
export function toBase64(bytes: Uint8Array): string {
  const pieces = [];
  for (let at = 0; at < bytes.length; at += BASE64_PIECE) {
    pieces.push(btoa(String.fromCharCode(...bytes.subarray(at, at + BASE64_PIECE))));
  }
  return pieces.join('');
}

/** @throws SimulationError if the text is not base64 */
export function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  let characters;
  try {
    characters = atob(text);
  } catch (cause) {
    throw new SimulationError('the failure file is damaged: its contents are not base64', {
      cause,
    });
  }
  const bytes = new Uint8Array(characters.length);
  for (let index = 0; index < bytes.length; index++) bytes[index] = characters.charCodeAt(index);
  return bytes;
}
