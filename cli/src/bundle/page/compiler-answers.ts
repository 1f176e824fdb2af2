/**
 * The service worker's part of compiler.ts. It serves the script of the compiling worker, which makes that worker
 * one of its clients, and answers that worker's requests from the cache.
 */
import { BALLAST, COMPILER_PATH } from '../manifest.ts';
import { Downloads } from './downloads.ts';

const home = new URL('.', location.href);
const script = new URL(COMPILER_PATH, home).href;

/** A message has a module's URL and a port for the result, or a module whose ballast is to be optimized. */
const CODE = `const stubs = new Proxy({}, { get: () => new Proxy({}, { get: () => () => {} }) });
onmessage = async ({ data, ports: [port] }) => {
  if (port) port.postMessage(await WebAssembly.compileStreaming(fetch(data)).catch(() => undefined));
  else WebAssembly.instantiate(data, stubs).then(({ exports }) => exports['${BALLAST}'](100)).catch(() => {});
};`;

/** Returns undefined for the requests of others. */
export function answerCompiler({ url, referrer }: Request): Promise<Response> | undefined {
  const headers = { 'content-type': 'text/javascript' };
  if (url === script) return Promise.resolve(new Response(CODE, { headers }));
  // Chromium stores the code beside the cache's entry, so this must be the cache's own response.
  return referrer === script ? new Downloads(home).responseOf(url) : undefined;
}
