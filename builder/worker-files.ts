import { existsSync } from 'node:fs';

/**
 * The directory with a node's worker and the files that it loads. The tool's own build has them in `page`.
 * The npm package leaves those out, because the library beside it has the same.
 *
 * @param entry - The URL of one of the tool's entry points. That of this module may be a shared chunk's.
 */
export function workerDirectory(entry: string): URL {
  const own = new URL('./page/', entry);
  return existsSync(new URL('worker.js', own)) ? own : new URL('../../shim/dist/', entry);
}
