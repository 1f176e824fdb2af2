/**
 * A page's copy of the files that a server's worker loads. A freeze has to end that worker, whose disk would stay
 * locked, and the page may resume without its web host, or after a deploy has removed the files.
 */
import { fetchFile, isPage, SNIFFED_SIZE } from '../hosting.ts';
import { fetchUrl } from '../urls.ts';
import { launcher, launchWebWorker, type Launcher } from './launcher.ts';
import { layerUrls } from './layer-urls.ts';

/** A larger image is not copied, since its program may read little of it. In bytes. */
const LARGEST_IMAGE = 4 << 20;

/** A relative import. Its groups are what precedes the path, the path, and the name of a layer. */
const IMPORT = /(\b(?:from|import)\s*\(?\s*)["'`](\.\.?\/(?:wasi-([a-z\d]+))?[^"'`$\s]*\.js)["'`]/g;

/** Precedes the worker's code. It takes the files from the first message, and answers `fetch` with them. */
const PRELUDE = `addEventListener('message', (event) => {
  event.stopImmediatePropagation();
  const files = event.data, download = fetch;
  globalThis.fetch = async (url, init) => files.has(url) ? new Response(...files.get(url)) : download(url, init);
}, { once: true });`;

/** The arguments of `Response` for a file. */
type CopiedFile = [Blob, { headers: [string, string][] }];

/** What starts a worker without the web host. */
export interface WorkerCopy {
  /** The `blob:` URL of its script. */
  readonly script: string;
  /** Its first message: the program and the images, by URL. */
  readonly files: ReadonlyMap<string, CopiedFile>;
}

/** The copies of this page, by script and program. */
const all = new Map<string, CopiedFiles>();

/** The copy of one program's files, once it is complete. */
export class CopiedFiles {
  readonly #make: () => Promise<WorkerCopy>;
  #isRequested = false;
  #copy: WorkerCopy | undefined;

  private constructor(make: () => Promise<WorkerCopy>) {
    this.#make = make;
  }

  /** All URLs are absolute. */
  static of(script: string, program: string, images: readonly string[]): CopiedFiles {
    const key = `${script} ${program}`;
    const files = all.get(key) ?? new CopiedFiles(() => copyWorker(script, program, images));
    all.set(key, files);
    return files;
  }

  /** Makes the copy, usually from the browser's cache. After a failure, the next call tries again. */
  download(): void {
    if (this.#isRequested) return;
    this.#isRequested = true;
    this.#make().then(
      (copy) => (this.#copy = copy),
      () => (this.#isRequested = false),
    );
  }

  /** Starts workers from the copy. It is undefined once one has failed, as under a Content-Security-Policy. */
  get launcher(): Launcher | undefined {
    const copy = this.#copy;
    if (copy === undefined) return undefined;
    return {
      ...launcher,
      launch: (node, script, events) => {
        const failed = (reason: string): void => {
          this.#copy = undefined;
          events.failed(reason);
        };
        return launchWebWorker(node, script, { ...events, failed }, copy);
      },
    };
  }
}

async function copyWorker(
  script: string,
  program: string,
  images: readonly string[],
): Promise<WorkerCopy> {
  const layers = images.length > 0 ? ['server', 'archive'] : ['server'];
  const files = new Map<string, CopiedFile>();
  await Promise.all([
    copyFile(files, program, Infinity),
    ...images.map((url) => copyFile(files, url, LARGEST_IMAGE)),
  ]);
  return { script: await copyModule(script, layers, new Map(), PRELUDE), files };
}

async function copyFile(
  files: Map<string, CopiedFile>,
  url: string,
  largest: number,
): Promise<void> {
  const response = await fetchUrl(url);
  const { ok, body } = response;
  const headers = new Headers(response.headers);
  const isWanted = ok && Number(headers.get('content-length')) <= largest;
  if (!isWanted) return await body?.cancel();
  const blob = await response.blob();
  if (isPage(response, new Uint8Array(await blob.slice(0, SNIFFED_SIZE).arrayBuffer()))) return;
  headers.delete('content-encoding');
  headers.set('content-length', String(blob.size));
  files.set(url, [blob, { headers: [...headers] }]);
}

/**
 * Resolves to the `blob:` URL of a module. Such a module has no base URL, so its imports become absolute. The
 * static ones, which a bundler's code splitting makes, and the given layers are copied too.
 */
async function copyModule(
  url: string,
  layers: readonly string[],
  copies: Map<string, Promise<string>>,
  prelude = '',
): Promise<string> {
  const code = new TextDecoder().decode((await fetchFile(url)).bytes);
  const copy = (from: string): Promise<string> => {
    const copied = copies.get(from) ?? copyModule(from, layers, copies);
    copies.set(from, copied);
    return copied;
  };
  const targets = new Map<string, string>();
  for (const [, before = '', path = '', layer = ''] of code.matchAll(IMPORT)) {
    const beside = new URL(path, url).href;
    // As in `importLayer`: a bundler may have renamed the file, or a site may have copied the worker alone.
    const isLayer = path === `./wasi-${layer}.js`;
    const ofPage = isLayer ? new Map(Object.entries(layerUrls())).get(layer) : undefined;
    const first = ofPage === undefined || ofPage.endsWith(path.slice(1)) ? beside : ofPage;
    const isNeeded = !before.includes('(') || layers.includes(layer);
    targets.set(path, isNeeded ? await copy(first).catch(() => copy(ofPage ?? first)) : first);
  }
  const linked = code.replaceAll(
    IMPORT,
    (_, before: string, path: string) => before + JSON.stringify(targets.get(path)),
  );
  return URL.createObjectURL(new Blob([prelude, linked], { type: 'text/javascript' }));
}
