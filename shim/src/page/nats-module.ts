/**
 * The address of this package's `nats.js`: beside the worker if a page has said where that is, else
 * beside this module.
 */
export function natsModule(workerUrl?: URL | string): string {
  if (workerUrl === undefined) return new URL('./nats.js', import.meta.url).href;
  // A worker can spawn nodes, too, and has no document.
  const base = typeof document === 'undefined' ? location.href : document.baseURI;
  return new URL('./nats.js', new URL(workerUrl, base)).href;
}
