/**
 * The entry of the service worker that gives nodes URLs: `Network.url` registers it, below its own
 * address at `node/`, and the browser starts it for each request from there, and ends it when it has
 * been idle for a while. Its connections end with it, and are made anew.
 *
 * Calls to other processes slow a request down. The worker therefore looks up each page once, reads
 * the permission for scripts only for pages and workers, and does not extend the fetch event for a
 * small, complete body.
 */
import { RealHost } from '../host/real-host.ts';
import { readDirectory } from '../net/directory/directory.ts';
import { Aborts, ABORTS_CHANNEL } from './aborts.ts';
import { Clients } from './clients.ts';
import { cachedCookies, Cookies } from './cookies.ts';
import { errorResponse, explain } from './error-page.ts';
import { exitOf, exitPage } from './exit-page.ts';
import { Gateway, GatewayError } from './gateway.ts';
import { fragmentOf, homePageOf } from './home-pages.ts';
import { HOST_PATH, hostLinkOf, unlessMissing, type HostLinks } from './host-links.ts';
import { askLastEventId, type Client } from './last-event-id.ts';
import { networksOf } from './networks.ts';
import { preludeFor, withPrelude } from './prelude.ts';
import { answerReload, type WindowClient } from './reload.ts';
import { ReplayGuard } from './replays.ts';
import { Routes } from './routes.ts';
import { CookieCopies, GREETING, ownerOf, type CookieUpdate } from './script-cookies.ts';
import { Session } from './session.ts';
import { isForeignForm, scriptsLocks, siteAt, urlOf, type Site } from './sites.ts';
import { answerHandshake, clientScript } from './web-socket/helper.ts';
import { CLIENT_PATH } from './web-socket/protocol.ts';

/** What a service worker has that the library's types, which are a window's, lack. */
interface ServiceWorkerScope {
  readonly registration: ServiceWorkerRegistration;
  readonly clients: {
    claim(): Promise<void>;
    get(id: string): Promise<Client | undefined>;
    matchAll(options: {
      includeUncontrolled: boolean;
    }): Promise<readonly (Client & WindowClient)[]>;
  };
  skipWaiting(): Promise<void>;
  addEventListener(type: 'install' | 'activate', listener: (event: ExtendableEvent) => void): void;
  addEventListener(type: 'message', listener: (event: ExtendableMessageEvent) => void): void;
  addEventListener(type: 'fetch', listener: (event: FetchEvent) => void): void;
}

interface ExtendableEvent extends Event {
  waitUntil(work: Promise<unknown>): void;
}

interface ExtendableMessageEvent extends ExtendableEvent {
  readonly source: Client | null;
  readonly data: unknown;
  readonly ports: readonly MessagePort[];
}

interface FetchEvent extends ExtendableEvent {
  readonly request: Request;
  readonly clientId: string;
  readonly resultingClientId: string;
  respondWith(response: Promise<Response>): void;
}

/** The bundle of `in-page/main.ts`; `release/bundling/service-worker.mjs` defines it. */
declare const PAGE_SCRIPT: string;

/** That of `in-page/worker-main.ts`: a function of the site's place, on one line. */
declare const WORKER_SCRIPT: string;

/**
 * How long a response extends its event. Chromium stops a worker whose event lasts five minutes, but
 * otherwise lets it run while a body is streaming. Firefox relies on the messages of `page/site.ts`.
 */
const MAX_EVENT_MS = 4 * 60_000;

// cast: this module is only ever a service worker's.
const worker = self as unknown as ServiceWorkerScope;
const { scope } = worker.registration;

const host = new RealHost();

const session = new Session(async () =>
  (await worker.clients.matchAll({ includeUncontrolled: true })).map(({ id }) => id),
);

const replays = new ReplayGuard(scope);

const prelude = preludeFor(scope);

const gateway = new Gateway({
  host,
  scope,
  cookies: new Cookies({ persistent: cachedCookies, session: session.store }),
  pageScript: prelude + PAGE_SCRIPT,
  workerUrl: location.origin + location.pathname,
  join: networksOf(host),
  mayRunScripts,
  isBundled,
});

async function isBundled(site: Site): Promise<boolean> {
  return (await homePageOf(urlOf(scope, site))) !== undefined;
}

async function mayRunScripts(site: Site): Promise<boolean> {
  const { held = [] } = await navigator.locks.query();
  return scriptsLocks(site).every((lock) => held.some(({ name }) => name === lock));
}

const clients = new Clients((id) => worker.clients.get(id));

/**
 * Browsers take a worker for idle while a response is still on its way, unless told.
 *
 * @returns what ends the extension before the deadline
 */
function extend(event: FetchEvent, deadline: number): () => void {
  const { promise: over, resolve } = Promise.withResolvers<undefined>();
  const limit = setTimeout(resolve, deadline - Date.now());
  event.waitUntil(over.then(() => clearTimeout(limit)));
  return () => resolve(undefined);
}

const pages = (): Promise<readonly (Client & WindowClient)[]> =>
  worker.clients.matchAll({ includeUncontrolled: false });

const copies = new CookieCopies(pages);

const routes = new Routes(scope, pages());

const aborts = new Aborts();
new BroadcastChannel(ABORTS_CHANNEL).onmessage = ({ data }) =>
  aborts.controllerOf(String(data)).abort();

/** The web host's URLs that servers have written. */
const hostLinks = new Set<string>();

function tellHostLinks(page: Client | null): void {
  if (hostLinks.size > 0) page?.postMessage({ hostLinks: [...hostLinks] } satisfies HostLinks, []);
}

async function onhostlinks(urls: string[]): Promise<void> {
  if (urls.every((url) => hostLinks.has(url))) return;
  for (const url of urls) hostLinks.add(url);
  (await pages()).forEach(tellHostLinks);
}

async function respond(event: FetchEvent, site: Site, path: string): Promise<Response> {
  const { request, clientId } = event;
  const deadline = Date.now() + MAX_EVENT_MS;
  if (request.mode === 'navigate') event.waitUntil(session.recordPages(event.resultingClientId));
  if (request.destination.endsWith('worker'))
    clients.expectWorker(event.resultingClientId, request.url);
  routes.add(site);
  const controller = aborts.controllerOf(request.url);
  let unwatch: (() => void) | undefined;
  try {
    // What a page sends with `keepalive` is to outlast it.
    const isForPage = request.mode !== 'navigate' && !request.keepalive;
    clients.abortOrphans(isForPage ? clientId : '');
    const client = await clients.senderOf(clientId, request);
    if (isForPage && client !== undefined) unwatch = clients.watch(clientId, controller);
    const isScript = request.mode !== 'navigate' && request.destination === '';
    const context = {
      streaming: () => extend(event, deadline),
      signal: controller.signal,
      clientUrl: client?.url,
      // Only `fetch` and `XMLHttpRequest` report an abort.
      mayBeAbandoned: !isScript || request.headers.get('accept') === 'text/event-stream',
      onhostlinks,
      lastEventId: client && (await askLastEventId(client, request)),
      oncookies: (update: CookieUpdate) => copies.announce(update, isScript ? clientId : ''),
      assignments:
        request.mode === 'navigate' ? await copies.assignments(ownerOf(urlOf(scope, site))) : [],
    };
    const first = `${WORKER_SCRIPT}(${JSON.stringify({ scope, siteUrl: urlOf(scope, site) })});`;
    return await withPrelude(
      prelude + first,
      request,
      await replays.once(request, clientId, () => gateway.fetch(site, path, request, context)),
    );
  } catch (error) {
    if (!(error instanceof GatewayError)) throw error;
    const directory = await readDirectory(host.locks(), site.network);
    return errorResponse(502, request, explain(error, directory));
  } finally {
    unwatch?.();
  }
}

/** Answers a navigation, in which the site's home page may have a part. */
async function navigate(event: FetchEvent, site: Site, path: string): Promise<Response> {
  const { request } = event;
  const siteUrl = urlOf(scope, site);
  const isTab = request.destination === 'document' && request.method === 'GET';
  if (isTab && path.startsWith(`/${HOST_PATH}/`) && (await isBundled(site))) {
    const url = location.origin + path.slice(1 + HOST_PATH.length) + new URL(request.url).hash;
    return Response.redirect(await unlessMissing({ scope, siteUrl }, url));
  }
  if (isTab) {
    const home = await homePageOf(siteUrl);
    // An open home page allows scripts. Without one, nothing would start the servers for this bookmark.
    if (home !== undefined && !(await mayRunScripts(site)))
      return Response.redirect(home + fragmentOf(path + new URL(request.url).hash));
  }
  const response = await respond(event, site, path);
  const target = response.headers.get('location') ?? '';
  if (
    target.startsWith(`${location.origin}/`) &&
    !target.startsWith(scope) &&
    (await isBundled(site))
  )
    response.headers.set('location', await unlessMissing({ scope, siteUrl }, target));
  const exit = exitOf(request, response);
  return exit && (await isBundled(site)) ? exitPage(exit) : response;
}

/** Answers a request for a URL below the scope. */
function answer(event: FetchEvent): Promise<Response> {
  const { request } = event;
  const found = siteAt(scope, request.url);
  if (found === undefined) {
    const why = {
      cause: `${request.url} is not a node URL.`,
      remedy: `A node URL has the form ${scope}NETWORK/NAME:PORT/PATH.`,
    };
    return Promise.resolve(errorResponse(404, request, why));
  }
  if (isForeignForm(scope, request)) {
    const why = {
      cause: 'This form came from another site, or from a page that sends no referrer.',
      remedy: `Submit it from a page on ${new URL(scope).origin} that does not set “Referrer-Policy: no-referrer”.`,
    };
    return Promise.resolve(errorResponse(403, request, why));
  }
  if (found.path !== undefined)
    return (request.mode === 'navigate' ? navigate : respond)(event, found.site, found.path);
  // So that the relative links of its page are those below it.
  const url = new URL(request.url);
  url.pathname += '/';
  return Promise.resolve(Response.redirect(url, 308));
}

/**
 * Answers what a site's page asks its own server for by a root path, such as `/style.css`, or by that server's
 * address: in the browser both are outside the site.
 */
async function answerClient(event: FetchEvent): Promise<Response> {
  const { request, clientId } = event;
  const found = await routes.find(await clients.senderOf(clientId, request), request);
  if (found?.path === undefined) return fetch(request);
  const response = await respond(event, found.site, found.path);
  // A root path has the same URL as a file of the web host, so the server comes first.
  const isOfHost = request.destination !== '' && hostLinks.has(hostLinkOf(request.url));
  if (!isOfHost || response.status !== 404) return response;
  await response.body?.cancel();
  return fetch(request);
}

worker.addEventListener('install', (event) => event.waitUntil(worker.skipWaiting()));
worker.addEventListener('activate', (event) => event.waitUntil(worker.clients.claim()));
worker.addEventListener('message', (event) => {
  copies.receive(event.source?.id ?? '', event.data);
  if (typeof event.data === 'string' && event.data.startsWith(GREETING))
    tellHostLinks(event.source);
  event.waitUntil(answerHandshake({ scope, gateway, copies }, event));
  event.waitUntil(answerReload(host, scope, pages, event.data));
  // Pages also send messages to keep the worker running.
  event.waitUntil(session.recordPages());
});
worker.addEventListener('fetch', (event) => {
  const { url } = event.request;
  if (url === scope + CLIENT_PATH) event.respondWith(Promise.resolve(clientScript()));
  else if (url.startsWith(scope)) event.respondWith(answer(event));
  else if (new URL(url).origin === location.origin || routes.mayBeOwn(url))
    event.respondWith(answerClient(event));
});
