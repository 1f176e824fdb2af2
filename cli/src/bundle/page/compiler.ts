/**
 * Compiles large modules so that Chromium keeps their optimized code for the next visit. It does that only for a
 * response that `compileStreaming` has got from `fetch`. A bundle's files are compressed on the host, so the
 * response comes from the cache, through the service worker.
 */
import { COMPILER_PATH } from '../manifest.ts';

/** Other browsers would gain nothing, and read the module once more. */
export const keepsCode = 'userAgentData' in navigator;

/** How long after the site's first page the engine has optimized what that needed, in milliseconds. */
const SETTLE_MS = 1500;

/** The modules of this page. They stay optimized when a node restarts. */
export class Compiler {
  readonly #home: URL;
  readonly #ready: () => Promise<unknown>;
  readonly #loaded: Promise<unknown>;
  readonly #modules = new Map<string, Promise<WebAssembly.Module | undefined>>();
  /** The browser stores code only while the worker that has compiled it lives. */
  #worker: Worker | undefined;
  #failed: Promise<undefined> | undefined;

  /**
   * @param home - The URL of the site's directory.
   * @param ready - Resolves when the service worker is active, and the cache has what it will take.
   * @param loaded - Resolves when the site has shown its first page.
   */
  constructor(home: URL, ready: () => Promise<unknown>, loaded: Promise<unknown>) {
    this.#home = home;
    this.#ready = ready;
    this.#loaded = loaded;
  }

  /**
   * Resolves to undefined if the node is to compile a file of the site itself, as after any failure.
   *
   * @param isNew - Whether this visit has downloaded it. Chromium stores code only once for each compilation,
   *   and would do that too early. V8 takes a later compilation of the same bytes for the node's module.
   */
  compile(path: string, isNew: boolean): Promise<WebAssembly.Module | undefined> {
    let module = this.#modules.get(path);
    if (module === undefined) {
      module = isNew ? Promise.resolve(undefined) : this.#ask(path).catch(() => undefined);
      this.#modules.set(path, module);
      this.#store(path).catch(() => undefined);
    }
    return module;
  }

  /** Makes the browser store the code that it has optimized, unless it has stored the ballast's before. */
  async #store(path: string): Promise<void> {
    await this.#loaded;
    await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
    const module = (await this.#modules.get(path)) ?? (await this.#ask(path));
    this.#modules.set(path, Promise.resolve(module));
    this.#worker?.postMessage(module);
  }

  async #ask(path: string): Promise<WebAssembly.Module | undefined> {
    await this.#ready();
    const worker = (this.#worker ??= new Worker(new URL(COMPILER_PATH, this.#home)));
    // The service worker may be that of an earlier release.
    this.#failed ??= new Promise((resolve) => (worker.onerror = () => resolve(undefined)));
    const { port1, port2 } = new MessageChannel();
    worker.postMessage(new URL(path, this.#home).href, [port2]);
    const answer = new Promise<WebAssembly.Module | undefined>((resolve) => {
      port1.onmessage = ({ data }: MessageEvent<WebAssembly.Module | undefined>) => resolve(data);
      port1.onmessageerror = () => resolve(undefined);
    });
    return await Promise.race([answer, this.#failed]).finally(() => port1.close());
  }
}
