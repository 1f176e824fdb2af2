/**
 * Compiles large modules so that Chromium keeps their optimized code for the next visit. It does that only for a
 * response that `compileStreaming` has got from `fetch`. A bundle's files are compressed on the host, so the
 * response comes from the cache, through the service worker.
 */
import { BALLAST, COMPILER_PATH } from '../manifest.ts';

/** Other browsers would gain nothing, and read the module once more. */
export const keepsCode = 'userAgentData' in navigator;

/** The time that V8 gets to finish optimizing after the first page, in milliseconds. */
const SETTLE_MS = 1500;

/** The modules of this page. Once it has them, they stay optimized when a node restarts. */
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
   * @param isNew - Whether this visit has downloaded it. It is then streamed only after the first page, because
   *   Chromium stores only a compilation's first offer. V8 reuses the node's module, which has the same bytes.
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

  /** Runs the ballast, so that Chromium stores the optimized code. It has no effect if the cache includes the ballast. */
  async #store(path: string): Promise<void> {
    await this.#loaded;
    await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
    const module = (await this.#modules.get(path)) ?? (await this.#ask(path));
    this.#modules.set(path, Promise.resolve(module));
    if (module && WebAssembly.Module.exports(module).some(({ name }) => name === BALLAST))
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
