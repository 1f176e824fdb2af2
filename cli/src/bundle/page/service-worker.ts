/**
 * The file service-worker.js of a bundle. Browsers download that again at each visit, together with all that it
 * imports, to look for a new version. So it is only a loader, which evaluates the library's worker from the cache.
 */
import type { Part, Script } from '../manifest.ts';
import { answerCompiler } from './compiler-answers.ts';
import { Downloads } from './downloads.ts';

/** The library's service-worker.js. `backtab bundle` puts this in front of the script. */
declare const CODE: Part & Pick<Script, 'plain'>;
declare function importScripts(url: string): void;

interface WorkerEvent extends Event {
  readonly request: Request;
  waitUntil(work: Promise<unknown>): void;
  respondWith(response: Response | Promise<Response>): void;
}

type Listener = (event: WorkerEvent) => void;

// cast: the library's types are a window's.
const worker = self as unknown as { addEventListener(type: string, listener: Listener): void };
const downloads = new Downloads(new URL('.', location.href), 'service-worker');

/** A worker gets only the events for which its first run has added a listener. */
const listeners = new Map<string, Listener[]>(
  ['install', 'activate', 'message', 'fetch'].map((type) => [type, []]),
);

let loading: Promise<void> | undefined;
let isLoaded = false;

function load(): Promise<void> {
  loading ??= (async () => {
    try {
      // oxlint-disable-next-line no-eval -- its digest has been verified, and a service worker has no other way
      (0, eval)(await (await downloads.get(CODE)).text());
      isLoaded = true;
    } catch (error) {
      // The next event tries again.
      loading = undefined;
      throw error;
    }
  })();
  return loading;
}

function dispatch(event: WorkerEvent): void {
  for (const listener of listeners.get(event.type) ?? []) listener(event);
}

/** A request can be claimed only while its event is dispatched, so this answers those that the library would not. */
async function answerLater(event: WorkerEvent): Promise<Response> {
  await load();
  let answer: Response | Promise<Response> | undefined;
  event.respondWith = (response) => void (answer = response);
  dispatch(event);
  return await (answer ?? fetch(event.request));
}

const listen = worker.addEventListener.bind(worker);
for (const type of listeners.keys()) {
  listen(type, (event) => {
    const answer = type === 'fetch' ? answerCompiler(event.request) : undefined;
    if (answer) event.respondWith(answer);
    else if (isLoaded) dispatch(event);
    else if (type === 'fetch') event.respondWith(answerLater(event));
    else event.waitUntil(load().then(() => dispatch(event)));
  });
}
// The worker of the last version has needed its code until now.
listen('activate', (event) => event.waitUntil(downloads.keepOnly([CODE])));
worker.addEventListener = (type, listener) => {
  if (listeners.get(type)?.push(listener) === undefined) listen(type, listener);
};

try {
  // oxlint-disable-next-line no-eval -- only an attempt shows whether the host's Content-Security-Policy allows it
  (0, eval)('');
} catch {
  importScripts(CODE.plain);
  isLoaded = true;
}
