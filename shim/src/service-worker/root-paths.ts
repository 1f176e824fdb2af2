/**
 * A node's page takes the root of the origin for the root of its own server. These functions translate
 * between the two spellings of a URL, `ORIGIN/PATH` and `SITE/PATH`, and leave other URLs unchanged.
 */

/** Where a site is in the browser. Both URLs end in `/`. */
export interface Place {
  readonly scope: string;
  readonly siteUrl: string;
}

/**
 * Below a site's URL, this and a `blob:` URL make the address of that blob as a page of the site. The parameters
 * `policy` that follow have the Content-Security-Policy that the page inherits.
 */
export const BLOB_PATH = '.backtab-blob?';

/** The spelling of an absolute URL that the service worker receives navigations for. */
export function belowSite({ scope, siteUrl }: Place, url: string): string {
  const root = new URL('/', scope).href;
  return url.startsWith(root) && !url.startsWith(scope) ? siteUrl + url.slice(root.length) : url;
}

/** The spelling of an absolute URL whose path is the one that the server knows. */
export function belowRoot({ scope, siteUrl }: Place, url: string): string {
  return url.startsWith(siteUrl) ? new URL('/', scope).href + url.slice(siteUrl.length) : url;
}
