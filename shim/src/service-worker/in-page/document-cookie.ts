/** The page's half of `../script-cookies.ts`. */
import { belowRoot, belowSite, type Place } from '../root-paths.ts';
import {
  ASSIGNMENT_HEADER,
  ASSIGNMENTS_WANTED,
  GREETING,
  type Assignment,
  ownerOf,
  type CookieUpdate,
  type ScriptCookie,
} from '../script-cookies.ts';

const toBytes = (text: string): string => String.fromCharCode(...new TextEncoder().encode(text));
const toText = (bytes: string): string =>
  new TextDecoder().decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));

/** The limit of RFC 6265bis for a name and a value together, with room for attributes. */
const MAX_LENGTH = 8192;

/** Makes `document.cookie` read and write the node's cookies, in place of the origin's. */
export function useNodeCookies(place: Place, initial: readonly ScriptCookie[]): void {
  let cookies = initial;
  /** The assignments that the service worker has not confirmed. An update may be older than they are. */
  const pending = new Map<ScriptCookie, Assignment>();
  const owner = ownerOf(place.siteUrl);
  const send = fetch.bind(window);
  const serverPath = (): string => new URL(belowRoot(place, location.href)).pathname;
  const current = (): readonly ScriptCookie[] => [...pending.keys()].reduce(withCookie, cookies);

  const receive = (event: MessageEvent<Partial<CookieUpdate> | string | null>): void => {
    const { data, ports } = event;
    if (data === ASSIGNMENTS_WANTED) {
      ports[0]?.postMessage([...pending.values()]);
      cookies = current();
      pending.clear();
    } else if (typeof data === 'object' && data?.cookiesOf !== undefined) {
      if (data.cookiesOf === owner) cookies = data.cookies ?? [];
      ports[0]?.postMessage(undefined);
    } else return;
    event.stopImmediatePropagation();
  };
  navigator.serviceWorker.addEventListener('message', receive);
  const greet = (): void => navigator.serviceWorker.controller?.postMessage(GREETING + owner);
  greet();

  Object.defineProperty(document, 'cookie', {
    configurable: true,
    get: (): string =>
      current()
        .filter(
          ({ path, expires = Infinity }) => expires > Date.now() && isWithin(serverPath(), path),
        )
        .sort((a, b) => b.path.length - a.path.length)
        .map(({ name, value }) => toText(name === '' ? value : `${name}=${value}`))
        .join('; '),
    set(given: unknown): void {
      const text = toBytes(String(given).slice(0, MAX_LENGTH));
      const cookie = parse(text, serverPath());
      if (cookie === undefined) return;
      const url = belowSite(place, location.href);
      pending.set(cookie, [serverPath(), text]);
      // The service worker may have been restarted.
      greet();
      // A navigation cancels the request, and then asks for the assignment.
      send(url, {
        method: 'HEAD',
        headers: { [ASSIGNMENT_HEADER]: encodeURIComponent(text) },
      }).then(
        () => pending.delete(cookie),
        () => undefined,
      );
    },
  });
}

function withCookie(cookies: readonly ScriptCookie[], cookie: ScriptCookie): ScriptCookie[] {
  const index = cookies.findIndex(({ name, path }) => name === cookie.name && path === cookie.path);
  return index < 0 ? [...cookies, cookie] : cookies.with(index, cookie);
}

function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(directory.replace(/\/?$/, '/'));
}

/** Reads as much of an assignment as the page needs until the service worker has taken it. */
function parse(text: string, pagePath: string): ScriptCookie | undefined {
  const [first = '', ...rest] = text.split(';');
  const split = (pair: string): [string, string] => {
    const [key = '', ...value] = pair.split('=');
    return [key.trim(), value.join('=').trim()];
  };
  const attributes = new Map(rest.map(split).map(([key, value]) => [key.toLowerCase(), value]));
  if (attributes.has('httponly')) return undefined;
  const [name, value] = first.includes('=') ? split(first) : ['', first.trim()];
  const written = attributes.get('path') ?? '';
  const path = written.startsWith('/') ? written : pagePath.replace(/\/[^/]*$/, '') || '/';
  const seconds = Number.parseInt(attributes.get('max-age') ?? '', 10);
  const expires = Number.isNaN(seconds)
    ? Date.parse(attributes.get('expires') ?? '')
    : Date.now() + 1000 * seconds;
  return { name, value, path, ...(!Number.isNaN(expires) && { expires }) };
}
