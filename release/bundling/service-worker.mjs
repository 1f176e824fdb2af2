// @ts-check
import { join } from 'node:path';
import { bundle, root } from './bundle.ts';

const BUILT_INS = 'Blob,Element,Event,Map,Node,Promise,Set,URL';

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
    // Pages use these names for their own things, as in `const URL = 'ws://…'`, which would hide the browser's.
    banner: { js: `((${BUILT_INS})=>{` },
    footer: { js: `})(${BUILT_INS})` },
    write: false,
  });
  const inWorker = await bundle({
    ...common,
    entryPoints: ['shim/src/service-worker/in-page/worker-main.ts'],
    write: false,
  });
  return bundle({
    ...common,
    define: {
      PAGE_SCRIPT: JSON.stringify(outputFiles?.[0]?.text),
      WORKER_SCRIPT: JSON.stringify(
        `(PLACE=>{const{URL,XMLHttpRequest,location,navigator}=globalThis;${inWorker.outputFiles?.[0]?.text.trim()}})`,
      ),
    },
    // Pages get the source of this function for their WebSockets, so the file has the network stack only once.
    banner: { js: '(function backtabBundle() {' },
    footer: { js: '})();' },
    stdin: {
      contents: `'use strict'; typeof document === 'object' ? require('./web-socket/client.ts') : require('./service-worker.ts');`,
      resolveDir: join(root, 'shim/src/service-worker'),
    },
    outfile: join(directory, 'service-worker.js'),
    sourcemap: true,
  });
}
