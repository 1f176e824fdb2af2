/** The requests that the scripts of a page or worker send. This is also their half of `../aborts.ts`. */
import { reportAbort, REQUEST_MARK } from '../aborts.ts';
import { isFirefox } from '../link-kinds.ts';
import { inOrigin, type Place } from '../root-paths.ts';
import { warn } from '../warnings.ts';
import { intercept, resolved, translated } from './intercept.ts';

/**
 * Gives requests for the server's own address the page's origin, since the browser would otherwise apply its rules
 * for other origins to them. Tells the service worker which requests are aborted.
 */
export function routeRequests(place: Place): void {
  const toOrigin = <T>(url: T): T | string => translated(url, (one) => inOrigin(place, one));
  const changeFirst = (args: unknown[]): void => {
    if (args.length > 0) args[0] = toOrigin(args[0]);
  };
  // It passes the service worker by. Not all browsers have it, so pages can do without.
  Reflect.deleteProperty(globalThis, 'fetchLater');
  if (isFirefox) warnOfReports(place);
  markFetches();
  markXmlHttpRequests();
  for (const name of ['fetch', 'Request', 'EventSource'] as const)
    intercept(globalThis, name, changeFirst);
  intercept(navigator, 'sendBeacon', changeFirst);
  // cast: the library's types are a window's.
  intercept(globalThis as { importScripts?: unknown }, 'importScripts', (args) => {
    for (const [index, url] of args.entries()) args[index] = toOrigin(url);
  });
  intercept(XMLHttpRequest.prototype, 'open', (args) => {
    if (args.length > 1) args[1] = toOrigin(args[1]);
  });
}

/** A URL of this origin with a new mark, and the function that reports the abort of its request. */
function marked(written: unknown): { url: string; abort: () => void } | undefined {
  const url = resolved(String(written));
  if (!url?.href.startsWith(`${location.origin}/`)) return undefined;
  url.hash = REQUEST_MARK + globalThis.crypto.randomUUID();
  return { url: url.href, abort: () => reportAbort(url.hash) };
}

function markFetches(): void {
  const { Request } = globalThis;
  /** Each request has a signal, but these were given one. */
  const abortable = new WeakSet<object>();
  const canAbort = (...[input, init]: Parameters<typeof fetch>): boolean =>
    Boolean(init?.signal) || (input instanceof Request && abortable.has(input));
  globalThis.Request = new Proxy(Request, {
    construct(target, args: Parameters<typeof fetch>, newTarget): object {
      // cast: constructors return objects.
      const request = Reflect.construct(target, args, newTarget) as object;
      if (canAbort(...args)) abortable.add(request);
      return request;
    },
  });
  // oxlint-disable-next-line unbound-method -- the proxy passes the receiver on
  Request.prototype.clone = new Proxy(Request.prototype.clone, {
    apply(clone, request: Request): Request {
      const copy = clone.call(request);
      if (abortable.has(request)) abortable.add(copy);
      return copy;
    },
  });
  const sendMarked = async (send: typeof fetch, ...[input, init]: Parameters<typeof fetch>) => {
    const mark = marked(input instanceof Request ? input.url : input);
    if (mark === undefined) return send(input, init);
    if (!(input instanceof Request)) {
      init?.signal?.addEventListener('abort', mark.abort);
      return send(mark.url, init);
    }
    // The URL of a request cannot be changed, so it becomes the options of another.
    const request = new Request(input, init);
    const { method, signal } = request;
    const body = ['GET', 'HEAD'].includes(method) ? null : await request.arrayBuffer();
    signal.addEventListener('abort', mark.abort);
    return send(new Request(mark.url, Object.defineProperty(request, 'body', { value: body })));
  };
  globalThis.fetch = new Proxy(globalThis.fetch, {
    apply: (send, _receiver, args: Parameters<typeof fetch>) =>
      canAbort(...args) ? sendMarked(send, ...args) : send(...args),
  });
}

function markXmlHttpRequests(): void {
  const aborts = new WeakMap<object, (() => void) | undefined>();
  // After an abort or a timeout there is no status.
  function abortUnlessDone(this: XMLHttpRequest): void {
    if (this.readyState !== this.DONE || this.status === 0) aborts.get(this)?.();
  }
  function onchange(this: XMLHttpRequest): void {
    if (this.readyState === this.DONE) abortUnlessDone.call(this);
  }
  intercept(XMLHttpRequest.prototype, 'open', (args, request) => {
    // This ends the previous request without an event.
    abortUnlessDone.call(request);
    const mark = args.length > 1 ? marked(args[1]) : undefined;
    aborts.set(request, mark?.abort);
    if (mark !== undefined) args[1] = mark.url;
    request.addEventListener('readystatechange', onchange);
  });
}

/** Firefox sends the report of a Content-Security-Policy past the service worker. */
function warnOfReports({ siteUrl }: Place): void {
  globalThis.addEventListener('securitypolicyviolation', ({ originalPolicy }) => {
    const [, url] = /report-uri\s+([^\s;]+)/i.exec(originalPolicy) ?? [];
    if (url !== undefined && resolved(url)?.origin === location.origin)
      warn(
        siteUrl,
        'Firefox sends the reports of a Content-Security-Policy to the web host. Read them in the console.',
      );
  });
}
