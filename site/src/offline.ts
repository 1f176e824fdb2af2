/**
 * The service worker of the demo as static files: keeps all of them, so that the pages work without a
 * network after the first visit. `release/site/site.mjs` says which files there are.
 */
declare const FILES: readonly string[];
/** Another one for other files. */
declare const VERSION: string;

/** What a service worker has that the library's types, which are a window's, lack. */
interface ServiceWorkerScope {
  skipWaiting(): Promise<void>;
  addEventListener(type: 'install' | 'activate', listener: (event: Waiting) => void): void;
  addEventListener(type: 'fetch', listener: (event: Fetching) => void): void;
}
interface Waiting extends Event {
  waitUntil(work: Promise<unknown>): void;
}
interface Fetching extends Event {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
}

// cast: this module is only ever a service worker's.
const worker = self as unknown as ServiceWorkerScope;
const PREFIX = 'backtab-site ';
/** These are kept once they have been used. The compiler keeps its large files itself. */
const PLAYGROUND_COMPILER = /\/compiler\/[^/]+\.(json|js|wasm)$/;

async function keepFiles(): Promise<void> {
  const cache = await caches.open(PREFIX + VERSION);
  // Not what the browser may still have of an earlier version.
  await cache.addAll(FILES.map((file) => new Request(file, { cache: 'reload' })));
  await worker.skipWaiting();
}

async function forgetOthers(): Promise<void> {
  const names = await caches.keys();
  const old = names.filter((name) => name.startsWith(PREFIX) && name !== PREFIX + VERSION);
  await Promise.all(old.map((name) => caches.delete(name)));
}

async function answer(request: Request): Promise<Response> {
  const cache = await caches.open(PREFIX + VERSION);
  // An index page is requested by the path of its directory.
  const address = request.url.replace(/[?#].*/, '').replace(/\/$/, '/index.html');
  if (!PLAYGROUND_COMPILER.test(address)) return (await cache.match(address)) ?? fetch(request);
  try {
    const response = await fetch(request);
    if (response.ok) await cache.put(address, response.clone()).catch(() => undefined);
    return response;
  } catch {
    return (await cache.match(address)) ?? Response.error();
  }
}

worker.addEventListener('install', (event) => event.waitUntil(keepFiles()));
worker.addEventListener('activate', (event) => event.waitUntil(forgetOthers()));
worker.addEventListener('fetch', (event) => {
  if (event.request.method === 'GET') event.respondWith(answer(event.request));
});
