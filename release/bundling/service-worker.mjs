// @ts-check
import { join } from 'node:path';
import { bundle } from './bundle.ts';

/**
 * Bundles the service worker that gives nodes URLs, into one classic script.
 *
 * @param {string} directory where to write `service-worker.js`
 */
export async function buildServiceWorker(directory) {
  const common = /** @type {const} */ ({ minify: true, format: 'iife' });
  // The worker carries the script that it adds to pages as a string.
  const { outputFiles } = await bundle({
    ...common,
    entryPoints: ['shim/src/service-worker/in-page/main.ts'],
    write: false,
  });
  return bundle({
    ...common,
    define: { PAGE_SCRIPT: JSON.stringify(outputFiles?.[0]?.text) },
    entryPoints: { 'service-worker': 'shim/src/service-worker/service-worker.ts' },
    outfile: join(directory, 'service-worker.js'),
    sourcemap: true,
  });
}
