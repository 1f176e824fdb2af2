import { createRequire } from 'node:module';

/**
 * Writes a module with the bytes of llhttp. undici has them in a script that needs Node's `Buffer`,
 * for which every bundler of the sources would need a plugin.
 */
export function emitLlhttp(): string {
  // cast: the script of this pinned version exports the WebAssembly module.
  const binary = createRequire(import.meta.url)('undici/lib/llhttp/llhttp-wasm.js') as Buffer;
  return `// Made by shim/generate from the package undici. Do not edit.

/** llhttp as a WebAssembly module, in Base64. */
export const LLHTTP: string = '${binary.toString('base64')}';
`;
}
