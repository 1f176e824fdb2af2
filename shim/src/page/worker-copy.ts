/**
 * A page's copy of the files that a server's worker loads. A freeze has to end that worker, whose disk would stay
 * locked, and the page may resume without its web host, or after a deploy has removed the files.
 */
import type { ToWorker } from '../common/protocol.ts';
import { abortable } from '../host/abortable.ts';
import { sleep } from '../host/clock.ts';
import { HTML_INSTEAD, isPage, SNIFFED_SIZE, successOf } from '../hosting.ts';
import { fetchUrl } from '../urls.ts';
import { launcher, launchWebWorker, type Launcher } from './launcher.ts';
import { platform } from './platform.ts';
import { copyScript, type ScriptCopy } from './script-copy.ts';
import { startWorker, workerScript } from './web-worker.ts';

/** A larger image is not copied, since its program may read little of it. In bytes. */
const LARGEST_IMAGE = 4 << 20;

/** The pause after the first failed download, in milliseconds. Each further one is twice as long. */
const FIRST_PAUSE_MS = 1000;

/**
 * Precedes the worker's code, and takes the first message. It answers `fetch` with the files, and imports the layers
 * before their URLs are revoked. In a trial it reports whether that has worked.
 */
const PRELUDE = `addEventListener('message', (event) => {
  event.stopImmediatePropagation();
  const { files, layers, isTrial } = event.data, download = fetch;
  globalThis.fetch = async (url, init) => files.has(url) ? new Response(files.get(url)) : download(url, init);
  Promise.all(layers.map((url) => import(url))).then(() => true, () => false).then((works) => isTrial && postMessage(works));
}, { once: true });`;

type Script = URL | string | undefined;

/** The complete copies of this page that have passed their trial. */
const inUse = new Set<WorkerCopy>();

/** Returns what starts the workers of a program: a copy that is in use, or else the web host. */
export function launcherFor(script: Script, program: string): Launcher {
  return [...inUse].find((copy) => copy.isOf(script, program))?.launcher ?? launcher;
}

/** The copy of one program's files. */
export class WorkerCopy {
  readonly #script: Script;
  readonly #program: string;
  readonly #layers: readonly string[];
  readonly #released: AbortSignal;
  /** The program and the images, by URL. */
  readonly #files = new Map<string, Blob>();
  /** Defined once the copy is complete. */
  #code: ScriptCopy | undefined;

  /**
   * Begins the download, usually from the browser's cache.
   *
   * @param script - The user's `workerUrl`.
   * @param images - Their absolute URLs.
   * @param released - Ends the download, and frees the copy.
   */
  constructor(script: Script, program: string, images: readonly string[], released: AbortSignal) {
    this.#script = script;
    this.#program = program;
    this.#layers = images.length > 0 ? ['server', 'archive'] : ['server'];
    this.#released = released;
    released.addEventListener('abort', () => {
      inUse.delete(this);
      this.#files.clear();
      this.#code?.revoke();
    });
    void this.#downloadAll(images);
  }

  get launcher(): Launcher {
    return {
      ...launcher,
      launch: (node, script, events) => {
        const worker = launchWebWorker(node, script, events, () => this.#startWorker(node.name));
        return {
          ...worker,
          post: (message, transfer) => worker.post(this.#withoutLayers(message), transfer),
        };
      },
    };
  }

  isOf(script: Script, program: string): boolean {
    return String(script) === String(this.#script) && program === this.#program;
  }

  /**
   * Lets the program's later workers start from this copy, if it is complete and passes a trial. It fails that under
   * a Content-Security-Policy without `blob:`, or if a development server has added imports to the script.
   */
  async use(): Promise<void> {
    inUse.delete(this);
    let worker: Worker | undefined;
    const works = await new Promise((resolve) => {
      worker = this.#startWorker('backtab trial', true);
      worker.onmessage = (event) => resolve(event.data);
      worker.onerror = (event) => {
        event.preventDefault();
        resolve(false);
      };
    }).catch(() => false);
    worker?.terminate();
    if (works === true && !this.#released.aborted) inUse.add(this);
  }

  /** Without the page's URL of a layer, the worker imports the copy. */
  #withoutLayers(message: ToWorker): ToWorker {
    if (!('layerUrls' in message)) return message;
    const others = Object.entries(message.layerUrls).filter(
      ([name]) => !this.#layers.includes(name),
    );
    return { ...message, layerUrls: Object.fromEntries(others) };
  }

  #startWorker(name = 'backtab node', isTrial = false): Worker {
    if (this.#code === undefined) throw new Error('the copy is incomplete');
    const { url, layers } = this.#code;
    const worker = startWorker(this.#script, name, url);
    worker.postMessage({ files: this.#files, layers, isTrial });
    return worker;
  }

  async #downloadAll(images: readonly string[]): Promise<void> {
    const signal = this.#released;
    for (let pauseMs = FIRST_PAUSE_MS; !signal.aborted; pauseMs *= 2) {
      try {
        await this.#download(launcher.resolveUrl(this.#program).href, Infinity);
        for (const url of images) await this.#download(url, LARGEST_IMAGE);
        this.#code = await copyScript(workerScript(this.#script), this.#layers, PRELUDE, signal);
        return;
      } catch {
        await abortable(sleep(platform.host, pauseMs), signal).catch(() => undefined);
      }
    }
  }

  /** Adds a file, unless it has more than `largest` bytes. A host need not state the size. */
  async #download(url: string, largest: number): Promise<void> {
    if (this.#files.has(url)) return;
    const response = successOf(await fetchUrl(url, { signal: this.#released }));
    const chunks: Uint8Array<ArrayBuffer>[] = [];
    const reader = response.body?.getReader();
    let size = 0;
    for (let read; reader && !(read = await reader.read()).done;) {
      size += read.value.length;
      if (size > largest) {
        await reader.cancel();
        return;
      }
      chunks.push(read.value);
    }
    const blob = new Blob(chunks);
    const start = new Uint8Array(await blob.slice(0, SNIFFED_SIZE).arrayBuffer());
    if (isPage(response, start)) throw new Error(HTML_INSTEAD);
    this.#released.throwIfAborted();
    this.#files.set(url, blob);
  }
}
