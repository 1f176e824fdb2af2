/** More than the programs of one thread usually need. */
const CAPACITY = 64;

const modules = new Map<string, WebAssembly.Module>();

/**
 * Compiles a module that backtab generates, once for all programs of the thread. Encoding such modules
 * would otherwise be most of a small program's start.
 *
 * @param key - determines the module's bytes
 */
export function generatedModule(
  key: string,
  encode: () => Uint8Array<ArrayBuffer>,
): WebAssembly.Module {
  let module = modules.get(key);
  if (module === undefined) {
    if (modules.size >= CAPACITY) modules.clear();
    modules.set(key, (module = new WebAssembly.Module(encode())));
  }
  return module;
}
