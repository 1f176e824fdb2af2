/**
 * A node's page takes the root of the origin for the root of its own server, and the server has an address of
 * its own, such as `http://127.0.0.1:8000`. These functions translate between the three spellings of a URL,
 * `ORIGIN/PATH`, `OWN/PATH` and `SITE/PATH`, and leave other URLs unchanged.
 */

/** Where a site is in the browser. Both URLs end in `/`. */
export interface Place {
  readonly scope: string;
  readonly siteUrl: string;
}

/**
 * Below a site's URL, this and a `blob:` URL make the address of that blob as a page or a worker. The parameters
 * `policy` that follow have the Content-Security-Policy that it inherits, and `parent` the page around a `srcdoc`.
 */
export const BLOB_PATH = '.backtab-blob?';

/** The names by which any server can mean itself. */
export const loopbackNames = ['localhost', '127.0.0.1', '[::1]', '0.0.0.0'];

/** The hosts of a site's own address, as URLs have them. The first is that of the header `Host`. */
export function ownHosts(siteUrl: string): [string, ...string[]] {
  const [, node = '', port = '', hostname = node] =
    /\/([^/]+):(\d+)(?:~([^/]+))?\/$/.exec(siteUrl) ?? [];
  const withPort = (name: string): string => (port === '80' ? name : `${name}:${port}`);
  return [withPort(hostname), ...[node, ...loopbackNames].map(withPort)];
}

/** An absolute URL with the browser's origin in place of the server's own address. */
export function inOrigin({ scope, siteUrl }: Place, url: string): string {
  const [root = '', scheme, host = ''] = /^(https?):\/\/(?:[^/@]*@)?([^/]+)\//.exec(url) ?? [];
  // Below HTTPS, the browser upgrades the requests of a page.
  const hasScheme = scheme === 'http' || scope.startsWith('https:');
  if (!hasScheme || !ownHosts(siteUrl).includes(host)) return url;
  return new URL('/', scope).href + url.slice(root.length);
}

/** The spelling of an absolute URL that the service worker receives navigations for. */
export function belowSite(place: Place, written: string): string {
  const { scope, siteUrl } = place;
  const root = new URL('/', scope).href;
  const url = inOrigin(place, written);
  return url.startsWith(root) && !url.startsWith(scope) ? siteUrl + url.slice(root.length) : url;
}

/** As {@link belowSite}, for a link. `https://HOSTNAME/` is the real site of that name, as no upgrade has led there. */
export function linkBelowSite(place: Place, url: string): string {
  const isReal = /^https:\/\/[^/:]+\.[a-z][^/:]*\//.test(url) && inOrigin(place, url) !== url;
  return isReal ? url : belowSite(place, url);
}

/** The spelling of an absolute URL whose path is the one that the server knows. */
export function belowRoot({ scope, siteUrl }: Place, url: string): string {
  return url.startsWith(siteUrl) ? new URL('/', scope).href + url.slice(siteUrl.length) : url;
}
