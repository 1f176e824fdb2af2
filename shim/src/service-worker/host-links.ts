/**
 * `https://HOST/docs/` means a page of the web host if the server wrote it, and a page of the application if a
 * script built it from `location`. Only the service worker sees the difference, so it tells the pages.
 */
import type { ByteStream } from '../net/http/web-streams.ts';
import { belowSite, type Place } from './root-paths.ts';

/** The message with the web host's URLs that servers have written, as {@link hostLinkOf} returns them. */
export interface HostLinks {
  readonly hostLinks: readonly string[];
}

/** A page follows such a link by way of its site's URL, this, and the link's path. See {@link unlessMissing}. */
export const HOST_PATH = '.backtab-host';

/** How much of a chunk is searched again with the next one, for a URL that is split between them. */
const OVERLAP = 2048;

/** A URL without its query and fragment, which may contain character references. */
export function hostLinkOf(url: string): string {
  return url.replace(/[?#].*/s, '');
}

/**
 * A URL of the web host, or the application's page if the host has none there. The server may only be repeating
 * what a script has built from `location`, as editors do with the links that they save.
 */
export async function unlessMissing(place: Place, url: string): Promise<string> {
  const answer = await fetch(url, {
    method: 'HEAD',
    credentials: 'omit',
    redirect: 'manual',
  }).catch(() => undefined);
  // Object stores answer 403 for a missing file.
  return [403, 404].includes(answer?.status ?? 0) ? belowSite(place, url) : url;
}

/** Passes HTML on unchanged, and reports the attributes that name the web host. Waits for `found`. */
export function findHostLinks(
  html: ByteStream,
  scope: string,
  found: (urls: string[]) => Promise<void>,
): ByteStream {
  const root = new URL('/', scope);
  const decoder = new TextDecoder();
  let text = '';
  return html.pipeThrough(
    new TransformStream<Uint8Array<ArrayBuffer>, Uint8Array<ArrayBuffer>>({
      async transform(chunk, controller) {
        text = text.slice(-OVERLAP) + decoder.decode(chunk, { stream: true });
        const links = text.includes(`//${root.host}`)
          ? text.matchAll(/\s(?:href|src)\s*=\s*["']?((?:https?:)?\/\/[^\s"'>]+)[\s"'>]/gi)
          : [];
        const urls = Array.from(links, ([, link = '']) => URL.parse(link, root)?.href ?? '').filter(
          (url) => url.startsWith(root.href) && !url.startsWith(scope),
        );
        if (urls.length > 0) await found(urls.map(hostLinkOf));
        controller.enqueue(chunk);
      },
    }),
  );
}
