/** Installs PGlite below build/, and runs pglite-worker.ts in the browsers. */
import { bundleWorker, installPeers } from '../support/build.ts';
import { askWorker, inBrowsers, inTab } from '../support/in-browsers.ts';
import type { PgliteRequest } from './pglite-worker.ts';

/** Returns the transactions per second of each run, by browser. */
export async function measurePglite(request: PgliteRequest): Promise<Record<string, number[]>> {
  installPeers('processes');
  const worker = await bundleWorker('processes/pglite-worker');
  return inBrowsers((pages) => inTab(pages, (page) => askWorker<number[]>(page, worker, request)));
}
