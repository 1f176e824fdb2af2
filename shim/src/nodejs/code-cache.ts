/** Compiled code that an origin keeps in memory, so that later nodes start faster. */
import { mainRealm } from './globals.ts';

/** How long a WebAssembly module is kept after its last compilation, in milliseconds. */
const KEPT_FOR_MS = 60_000;

const MAX_MODULES = 32;

/** What a worker sends to the cache. */
export type CacheMessage =
  | { readonly type: 'cache-script'; readonly code: Uint8Array }
  | { readonly type: 'cache-module'; readonly module: WebAssembly.Module; readonly size: number };

/** V8's code cache of the worker's script, or whether the worker is to create it. */
export type ScriptCache = Uint8Array | 'create' | 'none';

type Modules = Map<number, { module: WebAssembly.Module; expiry: NodeJS.Timeout }>;

// cast: only this file uses the symbol.
const holder = mainRealm as unknown as Record<symbol, Modules | undefined>;

/**
 * By the size of their bytes, the oldest first. They are never looked up: while a module is alive, V8 gives
 * its machine code to every thread that compiles the same bytes.
 *
 * Jest loads this package anew for each test file, and a timer keeps all of that file's memory. The copies
 * therefore share the map, so that each cancels the timers of the one before.
 */
const modules: Modules = (holder[Symbol.for('backtab.modules.1')] ??= new mainRealm.Map());

/** The origin's side. */
export class CodeCache {
  /** By the script's URL. */
  readonly #scripts = new Map<string, ScriptCache>();

  /** Creating the cache takes time, so a process that starts only one node does not. */
  forWorker(script: string): ScriptCache {
    const cache = this.#scripts.get(script);
    if (cache === undefined) this.#scripts.set(script, 'create');
    return cache ?? 'none';
  }

  add(script: string, message: CacheMessage): void {
    if (message.type === 'cache-script') {
      this.#scripts.set(script, message.code);
      return;
    }
    const { module, size } = message;
    this.#drop(size);
    const expiry = setTimeout(() => this.#drop(size), KEPT_FOR_MS).unref();
    modules.set(size, { module, expiry });
    const [oldest = size] = modules.keys();
    if (modules.size > MAX_MODULES) this.#drop(oldest);
  }

  #drop(size: number): void {
    clearTimeout(modules.get(size)?.expiry);
    modules.delete(size);
  }
}
