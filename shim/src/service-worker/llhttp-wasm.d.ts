/** The bytes of llhttp as a WebAssembly module. */
declare module 'undici/lib/llhttp/llhttp-wasm.js' {
  const binary: Uint8Array<ArrayBuffer>;
  export default binary;
}
