/**
 * Which URL is whose: `SCOPE/NETWORK/HOST:PORT/PATH` is what the node HOST of the network serves at
 * `http://HOST:PORT/PATH`. With `HOST:PORT~HOSTNAME`, the node is asked for `http://HOSTNAME:PORT/PATH`.
 */
import { hostNumber, parseAddress } from '../net/address.ts';
import { isName, resourceName } from '../net/directory/directory.ts';
import { loopbackNames, ownHosts } from './root-paths.ts';

/** What a node serves on one port. */
export interface Site {
  readonly network: string;
  /** A name or an address; an IPv6 address without brackets. */
  readonly host: string;
  readonly port: number;
  /** What the server is told that it is called, if that is not `host`. */
  readonly hostname?: string;
}

/** Whether a text can be the `hostname` of a site. */
export function isHostname(text: string): boolean {
  return /^[a-z\d][a-z\d.-]*$/.test(text);
}

/** The port that URLs leave out. */
const HTTP_PORT = 80;

/** The site's address as its own program knows it, such as `http://web:8080`. */
export function originOf(site: Site): string {
  return `http://${authorityOf(site)}`;
}

/** `HOST:PORT`, without the port when it is HTTP's own, as in the header `Host`. */
export function authorityOf({ host, port, hostname }: Site): string {
  const name = hostname ?? (host.includes(':') ? `[${host}]` : host);
  return port === HTTP_PORT ? name : `${name}:${port}`;
}

/** The site's URL below a scope; it ends in `/`. */
export function urlOf(scope: string, { network, host, port, hostname }: Site): string {
  const name = host.includes(':') ? `[${host}]` : host;
  return `${scope}${network}/${name}:${port}${hostname === undefined ? '' : `~${hostname}`}/`;
}

/**
 * The locks that are all held while the pages of a site may run scripts. A hostname has its own: any link can
 * choose one, and a server that makes URLs from `Host` would load scripts from there.
 */
export function scriptsLocks({ network, host, port, hostname }: Site): string[] {
  const lock = (...more: string[]): string =>
    resourceName('scripts', network, `${host}:${port}`, ...more);
  return hostname === undefined ? [lock()] : [lock(), lock(hostname)];
}

/**
 * The site that a URL below a scope belongs to, and the path there, with the query.
 *
 * @returns undefined for a URL that is no site's; the path is undefined when it lacks its first `/`
 */
export function siteAt(
  scope: string,
  url: string,
): { readonly site: Site; readonly path: string | undefined } | undefined {
  if (!url.startsWith(scope)) return undefined;
  const [address = ''] = url.slice(scope.length).split('#');
  const parts = /^([^/?]+)\/(\[[^/?\]]+\]|[^/?:]+)(?::(\d{1,5})(?:~([^/?]+))?)?([/?][^]*)?$/.exec(
    address,
  );
  if (parts === null) return undefined;
  const [, network = '', host = '', port, hostname, path] = parts;
  if (!isName(network) || (hostname !== undefined && !isHostname(hostname))) return undefined;
  const site = {
    network,
    host: host.replace(/^\[|\]$/g, ''),
    port: port === undefined ? HTTP_PORT : Number(port),
    ...(hostname !== undefined && { hostname }),
  };
  if (site.port < 1 || site.port > 0xffff) return undefined;
  return { site, path: path?.startsWith('/') === true ? path : undefined };
}

/**
 * Whether a request is a form of another site, which could change something in a node. Browsers tell
 * service workers by the referrer alone; a page that hides it is taken for another site's.
 */
export function isForeignForm(
  scope: string,
  { mode, method, referrer }: Pick<Request, 'mode' | 'method' | 'referrer'>,
): boolean {
  if (mode !== 'navigate' || method === 'GET' || method === 'HEAD') return false;
  return !referrer.startsWith(new URL('/', scope).href);
}

/**
 * Where a `Location` of a site's response leads in the browser: to the site itself, to another of its
 * network, or out of it.
 */
export function locationOf(scope: string, site: Site, path: string, location: string): string {
  const base = `${originOf(site)}${path}`;
  if (isNodeUrl(scope, site, location) || !URL.canParse(location, base)) return location;
  const url = new URL(location, base);
  const { protocol, hostname, port, pathname, search, hash } = url;
  const isOwnHost = ownHosts(urlOf(scope, site)).includes(url.host);
  // During development, the web host has a loopback address too.
  if (!isOwnHost && url.host === new URL(scope).host) return location;
  // A script has told the server its `location.pathname`.
  if (isOwnHost && isNodeUrl(scope, site, pathname))
    return new URL(pathname + search + hash, scope).href;
  const host = hostname.replace(/^\[|\]$/g, '');
  if (protocol !== 'http:' || !isInside(site, host)) return location;
  const isOwn = isLoopback(host) || host === site.host || host === site.hostname;
  const target = {
    ...(isOwn ? site : { network: site.network, host }),
    port: port === '' ? HTTP_PORT : Number(port),
  };
  return urlOf(scope, target) + pathname.slice(1) + search + hash;
}

/**
 * Where a link of a site's page leads in the browser, as {@link locationOf}: a path from the top, or an
 * address of the network, is below that site's URL. A path stays a path, and other links are right as they are.
 */
export function linkOf(scope: string, site: Site, link: string): string {
  // A path that begins with two slashes names another server.
  const parts = /^\s*((?:http:)?\/\/[^/?#\s'"]+|(?=\/(?![/\\])))([^]*)$/i.exec(link);
  if (parts === null || isNodeUrl(scope, site, link)) return link;
  const [, origin = '', path = ''] = parts;
  const address = `${origin}/`;
  const located = locationOf(scope, site, '/', address);
  if (located === address) return link;
  if (isNodeUrl(scope, site, path)) return path;
  return (origin === '' ? new URL(located).pathname : located) + path.replace(/^\//, '');
}

/** Whether a server has written its address as the browser has it, or the path of that. */
function isNodeUrl(scope: string, site: Site, link: string): boolean {
  const scopePath = scope.slice(scope.indexOf('/', 'https://'.length));
  return link.startsWith(scope) || link.startsWith(urlOf(scopePath, site));
}

/** Whether a host is one of the site's network. */
function isInside({ network, host: own, hostname }: Site, host: string): boolean {
  const address = parseAddress(host);
  if (host === own || host === hostname || isLoopback(host)) return true;
  return address === undefined
    ? isName(host) || host.endsWith(`.${network}.internal`)
    : hostNumber(address) !== undefined;
}

/** Whether a program means itself by this host. */
export function isLoopback(host: string): boolean {
  return loopbackNames.includes(host) || host === '::1' || host.startsWith('127.');
}
