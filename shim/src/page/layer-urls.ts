import type { LayerName, LayerUrls } from '../wasi/layers.ts';

/**
 * The URLs of the layers' files. Vite and webpack copy the worker without looking into it, and copy these
 * files only because of the expressions here.
 */
export function layerUrls(): LayerUrls {
  const urls: Record<LayerName, URL> = {
    archive: new URL('./wasi-archive.js', import.meta.url),
    p1: new URL('./wasi-p1.js', import.meta.url),
    p3: new URL('./wasi-p3.js', import.meta.url),
    http: new URL('./wasi-http.js', import.meta.url),
    'http-p3': new URL('./wasi-http-p3.js', import.meta.url),
  };
  return Object.fromEntries(Object.entries(urls).map(([name, { href }]) => [name, href]));
}
