/**
 * `https://HOST/docs/` means a page of the web host if the server wrote it, and a page of the application if a
 * script built it from `location`. Only the service worker sees the difference, so it tells the pages.
 */
import type { ByteStream } from '../net/http/web-streams.ts';

/** The message with the web host's URLs that servers have written, as {@link hostLinkOf} returns them. */
export interface HostLinks {
  readonly hostLinks: readonly string[];
}

/** How much of a chunk is searched again with the next one, for a URL that is split between them. */
const OVERLAP = 2048;

/** A URL without its query and fragment, which may contain character references. */
export function hostLinkOf(url: string): string {
  return url.replace(/[?#].*/s, '');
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
