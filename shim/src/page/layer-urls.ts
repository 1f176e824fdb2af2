import { pageUrl } from '../urls.ts';
import type { LayerFileName, LayerUrls } from '../wasi/layers.ts';

/**
 * The URLs of the layers' files. Vite and webpack copy the worker without looking into it, and copy these
 * files only because of the expressions here.
 */
export function layerUrls(): LayerUrls {
  try {
    const urls: Record<LayerFileName, URL> = {
      archive: new URL('./wasi-archive.js', import.meta.url),
      exec: new URL('./wasi-exec.js', import.meta.url),
      interfaces: new URL('./wasi-interfaces.js', import.meta.url),
      p3: new URL('./wasi-p3.js', import.meta.url),
      server: new URL('./wasi-server.js', import.meta.url),
      http: new URL('./wasi-http.js', import.meta.url),
      'http-p3': new URL('./wasi-http-p3.js', import.meta.url),
    };
    // Turbopack's URLs have only a path.
    return Object.fromEntries(
      Object.entries(urls).map(([name, { href }]) => [name, new URL(href, pageUrl()).href]),
    );
  } catch {
    // A bundle that is no module has no URL of its own. The worker then looks beside itself.
    return {};
  }
}
