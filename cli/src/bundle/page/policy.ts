/** Finds out what the host's Content-Security-Policy allows, since a page cannot read its own headers. */

/** A worker with a `blob:` URL inherits the page's policy. This does what a node's worker needs. */
const TRIAL = `(async () => {
  importScripts(URL.createObjectURL(new Blob([], { type: 'text/javascript' })));
  new WebAssembly.Module(new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]));
  return (await fetch(location.href)).ok;
})().catch(() => false).then((isAllowed) => postMessage(isAllowed));`;

/** Resolves to whether the page and its workers can run scripts from the cache, which have `blob:` URLs. */
export async function allowsCachedScripts(): Promise<boolean> {
  try {
    const worker = new Worker(URL.createObjectURL(new Blob([TRIAL], { type: 'text/javascript' })));
    return await new Promise<boolean>((resolve) => {
      worker.onmessage = ({ data }: MessageEvent<boolean>) => resolve(data);
      worker.onerror = () => resolve(false);
    }).finally(() => worker.terminate());
  } catch {
    return false;
  }
}
