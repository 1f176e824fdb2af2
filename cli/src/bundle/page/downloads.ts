/** Downloads the files of a bundle, and keeps them in Cache Storage, whatever headers the host sends. */
import type { Part } from '../manifest.ts';

/**
 * Resolves to the decompressed contents of each file.
 *
 * @param onprogress - Gets the bytes that have arrived, and those that were not in the cache.
 */
export async function downloadAll(
  parts: readonly Part[],
  cacheName: string,
  onprogress: (done: number, total: number) => void,
): Promise<Blob[]> {
  // The site also works without a cache, or with one that is full.
  const cache = await caches.open(cacheName).catch(() => undefined);
  const cached = await Promise.all(
    parts.map(
      ({ url }) =>
        cache
          ?.match(url)
          .then((response) => response?.blob())
          .catch(() => undefined) ?? Promise.resolve(undefined),
    ),
  );
  const total = parts.reduce((sum, { size }, index) => sum + (cached[index] ? 0 : size), 0);
  let done = 0;
  const contents = await Promise.all(
    parts.map(async (file, index) => {
      if (cached[index]) return cached[index];
      const blob = await download(file, (bytes) => onprogress((done += bytes), total));
      cache?.put(file.url, new Response(blob)).catch(() => undefined);
      return blob;
    }),
  );
  if (cache) removeOthers(cache, parts).catch(() => undefined);
  return contents;
}

async function download({ url, sha256 }: Part, onbytes: (count: number) => void): Promise<Blob> {
  try {
    // The browser's own cache would hold a second copy, and could keep a damaged one.
    const response = await fetch(url, { cache: 'no-store' });
    if (!response.ok || response.body === null) throw new Error(`HTTP ${response.status}`);
    const pieces: Uint8Array<ArrayBuffer>[] = [];
    const reader = response.body.getReader();
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      pieces.push(read.value);
      onbytes(read.value.length);
    }
    const file = new Blob(pieces);
    const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', await file.arrayBuffer()));
    if (Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('') !== sha256)
      throw new Error('the server has sent other contents');
    return await new Response(file.stream().pipeThrough(new DecompressionStream('gzip'))).blob();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new Error(`${url} could not be downloaded: ${reason}. Reload this page.`, { cause });
  }
}

/** Removes the files of the site's earlier versions. */
async function removeOthers(cache: Cache, parts: readonly Part[]): Promise<void> {
  const current = parts.map(({ url }) => new URL(url, document.baseURI).href);
  for (const request of await cache.keys())
    if (!current.includes(request.url)) await cache.delete(request);
}
