/**
 * Mixed content and a Content-Security-Policy block a request before a service worker sees it. These changes
 * let the requests for a server's own address get that far.
 */
import { isFirefox } from './link-kinds.ts';
import { inOrigin, ownHosts, type Place } from './root-paths.ts';

/** The directives for requests that the service worker receives. */
const ROUTED = /^\s*(default|connect|font|img|media|script|style)-src(-elem)?\s/i;

/** In a `<meta>` element, the semicolon of a character reference does not end a directive. */
const DIRECTIVE = /(?:&#?\w+;|[^;,])+/g;

/** The sources of frames that cannot be a loopback address, with the names that development servers have. */
const ELSEWHERE = "'self' https: blob: data: http://*.localhost:* http://*.test:*";

/**
 * The loads that pass the service worker by, and that the page's script cannot always redirect in time, may not
 * use `http:`. A policy cannot forbid a single host, but below HTTPS the others are blocked anyway.
 */
export const LOOPBACK_GUARD =
  `frame-src ${ELSEWHERE} mailto: tel:; object-src ${ELSEWHERE}` +
  (isFirefox ? `; media-src ${ELSEWHERE}` : '');

/** The top-level domains of nearly all public servers. */
export function commonDomains(): string[] {
  const letters = Array.from('abcdefghijklmnopqrstuvwxyz');
  return letters
    .flatMap((first) => letters.map((second) => first + second))
    .concat('com org net edu gov info biz app dev cloud xyz'.split(' '));
}

/**
 * The guard for other hostnames. Only the `location` of a frame without a URL can lead there, so it leaves frames
 * as many other servers as it can.
 */
export function namedGuard({ scope, siteUrl }: Place): string {
  const [host] = ownHosts(siteUrl);
  const hasPort = host.includes(':');
  const isPrivate = /\.(internal|lan|local|localhost|test)$/.test(host);
  const isUpgraded = scope.startsWith('https:') && (hasPort || isPrivate);
  // The sources with `http:` match `https:` too.
  const domains = isUpgraded && !hasPort ? commonDomains() : ['com', 'net', 'org'];
  return [
    "frame-src 'self' blob: data: mailto: tel: http://localhost:* http://127.0.0.1:*",
    ...(isUpgraded ? [] : ['https:']),
    ...(hasPort ? ['http://* https://*'] : []),
    ...[...domains, 'example', 'localhost', 'test']
      .filter((domain) => !`${host}:`.includes(`.${domain}:`))
      .map((domain) => `http://*.${domain}:*`),
  ].join(' ');
}

/** Frames and objects would load from the real server of that address, so they keep the unchanged `default-src`. */
function withUnrouted(policy: string): string {
  const directives = (policy.match(DIRECTIVE) ?? []).map((one) => one.trim().split(/\s+/));
  const sourcesOf = (wanted: string): string | undefined =>
    directives
      .find(([name]) => name?.toLowerCase() === wanted)
      ?.slice(1)
      .join(' ');
  const sources = sourcesOf('default-src') ?? '';
  if (!/\bself\b/i.test(sources)) return policy;
  const missing = [['frame-src', 'child-src'], ['object-src']].filter((names) =>
    names.every((name) => sourcesOf(name) === undefined),
  );
  return [policy, ...missing.map(([name]) => `${name} ${sources}`)].join('; ');
}

/** Makes policies that allow the server, as `'self'` or by its address, allow its other spellings too. */
export function allowOwnAddress(place: Place, policies: string): string {
  const [host] = ownHosts(place.siteUrl);
  const root = new URL('/', place.scope).href;
  // Firefox checks a request after it has been upgraded.
  const schemes = root.startsWith('https:') ? ['http', 'https'] : ['http'];
  const escaped = (url: string): string =>
    url.replace(/[;,'"]/g, (one) => `%${one.charCodeAt(0).toString(16)}`);
  return policies.replace(/[^,]+/g, withUnrouted).replace(DIRECTIVE, (directive) =>
    directive.replace(/(?<=\S\s+)\S+/g, (source) => {
      if (/^('|&#0*39;|&#x27;|&apos;)self\1$/i.test(source) && ROUTED.test(directive))
        return [source, ...schemes.map((scheme) => `${scheme}://${host}`)].join(' ');
      const url = URL.parse(source.includes('://') ? source : `http://${source}`)?.href ?? '';
      if (!url.startsWith(`http://${host}/`)) return source;
      const atRoot = inOrigin(place, url);
      const onNode = escaped(place.siteUrl) + atRoot.slice(root.length);
      // A report can pass the service worker by.
      return /^\s*report-uri\s/i.test(directive) ? onNode : `${source} ${atRoot} ${onNode}`;
    }),
  );
}
