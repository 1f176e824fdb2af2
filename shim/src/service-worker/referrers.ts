/** Finds the page that a request comes from, for the headers `Referer` and `Origin`. */
import { belowSite, BLOB_PATH } from './root-paths.ts';
import { siteAt, urlOf, type Site } from './sites.ts';

/**
 * The referrer of a request for a site. It is a node URL only if it is a page or a file of a node.
 *
 * @param clientUrl - that of the page or worker which sends the request, or which a navigation replaces
 */
export function referrerOf(
  scope: string,
  site: Site,
  request: Pick<Request, 'url' | 'method' | 'mode' | 'referrer' | 'referrerPolicy'>,
  clientUrl = '',
): string {
  const { url, method, mode, referrer, referrerPolicy } = request;
  const root = new URL('/', scope).href;
  const client = siteAt(scope, clientUrl)?.site;
  const onNode = belowSite({ scope, siteUrl: urlOf(scope, client ?? site) }, referrer);
  const hidesPath = ['origin', 'strict-origin', 'no-referrer'].includes(referrerPolicy);
  if (mode === 'navigate') {
    // A root path is that of a single-page app, or else of the page around the frame.
    const isOfSite = hidesPath
      ? client !== undefined || method === 'POST'
      : onNode === clientUrl.replace(/#.*/s, '');
    return isOfSite ? onNode : referrer;
  }
  // The browser takes the server's own address for another origin, and tells it less.
  const isShortened = !url.startsWith(root) && !hidesPath && ['', root].includes(referrer);
  return isShortened && client !== undefined ? clientUrl : onNode;
}

/** The page that stands in for a `srcdoc` has the referrer of the page around it. */
export function outsideSrcdoc(url: string): string {
  const parent = url.includes(`/${BLOB_PATH}blob:`) ? new URLSearchParams(url).get('parent') : null;
  return parent === null ? url : outsideSrcdoc(parent);
}
