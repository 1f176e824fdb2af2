// @ts-check
import { join } from 'node:path';
import { build } from 'esbuild';

/**
 * Bundles the service worker that gives nodes URLs, into one classic script.
 *
 * @param {string} directory where to write `service-worker.js`
 */
export async function buildServiceWorker(directory) {
  const common = {
    bundle: true,
    minify: true,
    format: /** @type {const} */ ('iife'),
    target: ['chrome137', 'firefox153', 'safari26'],
    logLevel: /** @type {const} */ ('warning'),
  };
  // The worker carries the script that it adds to pages as a string.
  const { outputFiles } = await build({
    ...common,
    entryPoints: ['shim/src/service-worker/in-page/main.ts'],
    write: false,
  });
  return build({
    ...common,
    define: { PAGE_SCRIPT: JSON.stringify(outputFiles[0]?.text) },
    entryPoints: { 'service-worker': 'shim/src/service-worker/service-worker.ts' },
    outfile: join(directory, 'service-worker.js'),
    metafile: true,
    sourcemap: true,
  });
}
