import { belowSite, loopbackNames, type Place } from '../root-paths.ts';

/** The ports that scripts write, or leave out, for a page whose address has none. */
const usualPorts = ['', '80', '443'];

/**
 * The node URL that a `ws:` or `wss:` URL means, or undefined if it names a server outside. The scheme does not
 * matter, because applications choose it by the page's, which their server does not know.
 */
export function nodeUrlOf(place: Place, url: URL): string | undefined {
  const page = new URL(place.scope);
  const [, network = '', node = '', port = '', hostname] =
    /^(.*\/)([^/]+):(\d+)(?:~([^/]+))?\/$/.exec(place.siteUrl) ?? [];
  const hasPort = (wanted: string): boolean =>
    url.port === wanted || [url.port, wanted].every((one) => usualPorts.includes(one));
  const names = [page.hostname, node, hostname, ...loopbackNames];
  // `search` would drop the question mark of an empty query.
  const path = url.href.slice(url.href.indexOf('/', 'wss://'.length));
  if (
    (url.hostname === page.hostname && hasPort(page.port)) ||
    (names.includes(url.hostname) && hasPort(port))
  )
    return belowSite(place, page.origin + path);
  // The other ports of all other names may be those of real servers.
  if (url.hostname !== node) return undefined;
  // The node's cookies are stored under its hostname.
  return `${network}${node}:${url.port || '80'}${hostname ? `~${hostname}` : ''}${path}`;
}
