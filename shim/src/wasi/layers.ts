/**
 * The parts of WASI that only some programs and mounts need, loaded on demand.
 *
 * In Node.js and in a plain bundle these are ordinary dynamic imports. For the package,
 * `release/bundling/worker.mjs` makes each a file `wasi-NAME.js` that imports nothing, because bundlers rename
 * the worker. It gets the modules that it shares with the worker by a call of its `link`.
 */
import type { Host } from '../host/host.ts';
import { perHost } from '../host/per-host.ts';
import { importFailure } from '../hosting.ts';
import * as p1 from './p1/index.ts';
import { sharedModules } from './shared-modules.ts';

/** A layer's name is the path of its entry: `./p3/index.ts` is `p3`, and `./a/b.ts` is `a-b`. */
const entries = {
  archive: () => import('./archive/index.ts'),
  exec: () => import('./exec/index.ts'),
  interfaces: () => import('./interfaces/index.ts'),
  // Part of the worker, because sites that run such programs may serve no file but worker.js.
  p1: () => Promise.resolve(p1),
  p3: () => import('./p3/index.ts'),
  server: () => import('./server/index.ts'),
  http: () => import('./http/index.ts'),
  'http-p3': () => import('./http/p3.ts'),
};

/** The name of a layer. */
export type LayerName = keyof typeof entries;

/** The name of a layer that has a file of its own. */
export type LayerFileName = Exclude<LayerName, 'p1'>;

/** The URLs of the layers' files as the page knows them. */
export type LayerUrls = Partial<Readonly<Record<LayerName, string>>>;

type Layer<Name extends LayerName> = Awaited<ReturnType<(typeof entries)[Name]>>;

/** What a file `wasi-NAME.js` exports. */
interface LayerFile {
  /** The layers whose modules it uses. */
  readonly needs: readonly LayerName[];
  link(require: (path: string) => unknown): {
    readonly entry: unknown;
    /** Its modules that other layers use, by path. */
    readonly shared: Readonly<Record<string, object>>;
  };
}

const loading = new Map<LayerName, Promise<unknown>>();
const urlsOf = perHost((): LayerUrls => ({}));

/** Says where the page's copy of the package has the layers' files. */
export function locateLayers(host: Host, urls: LayerUrls): void {
  Object.assign(urlsOf(host), urls);
}

/**
 * Loads a layer, once.
 *
 * @throws Error if its file cannot be loaded.
 */
export function loadLayer<Name extends LayerName>(host: Host, name: Name): Promise<Layer<Name>> {
  // cast: it is the entry of that name, whether imported or linked.
  return host.external(loadOnce(name, urlsOf(host))) as Promise<Layer<Name>>;
}

function loadOnce(name: LayerName, urls: LayerUrls): Promise<unknown> {
  const layer = loading.get(name) ?? load(name, urls);
  loading.set(name, layer);
  // The next node tries again.
  layer.catch(() => loading.delete(name));
  return layer;
}

async function load(name: LayerName, urls: LayerUrls): Promise<unknown> {
  const module = await importLayer(name, urls[name]);
  if (!isLayerFile(module)) return module;
  await Promise.all(module.needs.map((needed) => loadOnce(needed, urls)));
  // A copy has plain properties, where a bundled module has getters.
  const { entry, shared } = module.link((path) => ({ ...sharedModules[path] }));
  Object.assign(sharedModules, shared);
  return entry;
}

async function importLayer(name: LayerName, url: string | undefined): Promise<object> {
  const file = `wasi-${name}.js`;
  // cast: a module is an object.
  const fromPage = (from: string): Promise<object> =>
    import(/* webpackIgnore: true */ /* @vite-ignore */ from) as Promise<object>;
  try {
    if (url === undefined) return await entries[name]();
    // Vite and webpack rename the file. Otherwise it is next to the worker or bundled with it, unless
    // a site has copied the worker alone.
    if (!url.endsWith(`/${file}`)) return await fromPage(url);
    return await entries[name]().catch(() => fromPage(url));
  } catch (cause) {
    const remedy = `serve the package's ${file} next to its worker.js`;
    throw await importFailure('the code that this node needs', remedy, cause, url);
  }
}

function isLayerFile(module: object): module is LayerFile {
  return 'needs' in module && 'link' in module;
}
