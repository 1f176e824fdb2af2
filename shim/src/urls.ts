/** URLs that users give. Their passwords and queries may be secret, so no message or cause has them. */
import { readRelayed, RELAY_PROTOCOL } from './relay.ts';

/** Replaces the credentials and the query of every URL in a text with `***`. */
export function hideCredentials(text: string | URL): string {
  return String(text)
    // A password may contain spaces and quotes, so only a line end or another URL ends it.
    .replaceAll(/\b((?:wss?|nats|tls):\/\/)(?:(?!:\/\/).)*@/gi, '$1***@')
    // Other URLs often have an `@` in their paths. A colon that starts no port starts a password.
    .replaceAll(/:\/\/[^\s/:[]*:(?!\s|\/\/|\d+(?:[\s/?#:;,'")]|$))(?:(?!:\/\/).)*@/g, '://***@')
    .replaceAll(/:\/\/[^\s/]*@/g, '://***@')
    .replaceAll(/(:\/\/(?:(?!:\/\/)[^\s?])*\?)(?:(?![:;,'"]*(?:\s|$)|,[a-z]+:\/\/).)+/g, '$1***');
}

/** An absolute URL as messages name it. */
export function nameOfUrl(url: URL | string): string {
  const { protocol, host, pathname } = new URL(url);
  if (protocol === 'data:') return 'a data: URL';
  return protocol === 'blob:' ? protocol + pathname : `${protocol}//${host}${pathname}`;
}

/** What relative URLs are based on, in a page or a worker. */
export function pageUrl(): string | undefined {
  if (typeof document !== 'undefined') return document.baseURI;
  return typeof location === 'undefined' ? undefined : location.href;
}

/** Like `new URL`, whose error has the whole text. @throws TypeError */
export function parseUrl(url: URL | string, base?: string): URL {
  try {
    return new URL(url, base);
  } catch {
    throw new TypeError(
      `${hideCredentials(String(url))} is not a valid URL; percent-encode the special characters of a password`,
    );
  }
}

/**
 * Like `fetch`, but it takes a URL with a user name or a password, and sends them by basic
 * authentication. `fetch` drops that header at a redirect to another origin.
 *
 * @throws TypeError whose message is the reason
 */
export async function fetchUrl(location: URL | string, init: RequestInit = {}): Promise<Response> {
  const url = parseUrl(location);
  if (url.protocol === RELAY_PROTOCOL) return new Response(await readRelayed(url, init.signal));
  const headers = new Headers(init.headers);
  if (url.username !== '' || url.password !== '') {
    const bytes = `${url.username}:${url.password}`.replaceAll(/%[0-9a-f]{2}/gi, (escape) =>
      String.fromCharCode(parseInt(escape.slice(1), 16)),
    );
    headers.set('authorization', `Basic ${btoa(bytes)}`);
    url.username = url.password = '';
  }
  // The error is not kept as a cause: after a bad redirect, Node.js has the URL in it.
  return fetch(url.href, { ...init, headers }).catch((error: unknown) =>
    Promise.reject(new TypeError(hideCredentials(reasonOf(error)))),
  );
}

/** Why a request or a transfer has failed. Node.js has that in the cause. */
export function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { cause, message } = error;
  return cause instanceof Error && cause.message !== '' ? cause.message : message;
}
