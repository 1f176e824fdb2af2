import { realHost } from './engine.ts';
import { Hash } from './hash.ts';

/** Compiles each module that processes execute once for all runs. */
export class Compiler {
  readonly #modules = new Map<string, Promise<WebAssembly.Module>>();

  compile(bytes: Uint8Array<ArrayBuffer>): Promise<WebAssembly.Module> {
    const key = new Hash().bytes(bytes).toString();
    let module = this.#modules.get(key);
    if (module === undefined) this.#modules.set(key, (module = realHost().compile(bytes)));
    return module;
  }
}
