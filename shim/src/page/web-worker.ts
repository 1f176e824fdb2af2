/** Starts `worker.js` in a browser, from the page's origin or from another. */
import { foreignOriginOf, remedyFor, scriptProblem } from '../hosting.ts';
import { messageOf } from '../thrown.ts';
import { hideCredentials, pageUrl, parseUrl } from '../urls.ts';
import { scriptUrl } from './script-urls.ts';

const REMEDY = "serve the package's worker.js, and pass its URL as the option workerUrl";

const TRUSTED_REMEDY =
  "the page requires Trusted Types, so allow the policy backtab in its trusted-types and omit workerUrl, or pass a TrustedScriptURL of the package's worker.js as the option workerUrl";

/** The error of a loader whose import has failed before the script ran. */
const NOT_IMPORTED = 'cannot import the worker';

/** The `blob:` URLs of loaders, by the URL of their script. */
const loaders = new Map<string, string>();

/** The absolute URL of the user's `workerUrl`, or of the package's script. @throws TypeError */
export function workerScript(given?: URL | string): string {
  // Bundlers copy the file because of this expression. Turbopack makes it a URL that has only a path.
  return parseUrl(String(given ?? new URL('./worker.js', import.meta.url)), pageUrl()).href;
}

/**
 * @param copy - The `blob:` URL of a copy of the script.
 * @throws Error with the cause and the remedy.
 */
export function startWorker(given: URL | string | undefined, name: string, copy?: string): Worker {
  // Electron lets such a page start a worker from a file.
  const isOpaque = ['null', 'file://'].includes(origin);
  try {
    const script = workerScript(given);
    const entry = isOpaque || foreignOriginOf(script) === undefined ? script : loaderOf(script);
    return new Worker(scriptUrl(copy ?? entry, given), { type: 'module', name });
  } catch (cause) {
    const usual = /Trusted/.test(messageOf(cause)) ? TRUSTED_REMEDY : REMEDY;
    const remedy = isOpaque
      ? 'load the page from a web server, and give a sandboxed frame allow-same-origin'
      : usual;
    throw new Error(`cannot start the worker (${messageOf(cause)}): ${remedy}`, { cause });
  }
}

/**
 * A worker's first script must have the page's origin, but it can import others. With a static import, a
 * Content-Security-Policy would need the other origin in `worker-src` too. Messages do not wait for a dynamic one.
 */
function loaderOf(script: string): string {
  const source = `const early = [], script = ${JSON.stringify(script)};
const hold = (event) => { event.stopImmediatePropagation(); early.push(event.data); };
addEventListener('message', hold);
import(script).then(() => {
  removeEventListener('message', hold);
  for (const data of early.splice(0)) dispatchEvent(new MessageEvent('message', { data }));
}, (error) => setTimeout(() => { throw /import/i.test(error) ? new Error('${NOT_IMPORTED}') : error; }));`;
  const url =
    loaders.get(script) ?? URL.createObjectURL(new Blob([source], { type: 'text/javascript' }));
  loaders.set(script, url);
  return url;
}

/** Describes the error event of a script that has run. */
export function crashOf(script: string, message: string): string {
  return `the node's worker at ${hideCredentials(script)} failed: ${message}`;
}

/**
 * Describes the error event of a worker that has posted nothing yet.
 *
 * @param message - The event's. It is empty if the browser could not load the first script.
 */
export async function startFailureOf(script: string, message: string): Promise<string> {
  const problem = await scriptProblem(script);
  if (problem === undefined && message !== '' && !message.includes(NOT_IMPORTED))
    return crashOf(script, message);
  const failure = `cannot load the worker script ${hideCredentials(script)}`;
  const other = foreignOriginOf(script);
  const isLoaderRefused = other !== undefined && message === '';
  if (problem !== undefined && !isLoaderRefused)
    return `${failure} (${problem}): ${remedyFor(script, REMEDY)}`;
  const needed =
    other === undefined
      ? 'it in worker-src'
      : `blob: in worker-src, and ${other} in script-src and connect-src`;
  return `${failure}: if the page has a Content-Security-Policy, allow ${needed}; otherwise try again`;
}
