/** Firefox sends a `fetch` with `keepalive` past the service worker. Without it, the request reaches the node. */
import { intercept } from './intercept.ts';

/** Drops `keepalive` from the requests for this origin, in Firefox. */
export function dropKeepalive(): void {
  if (!('mozInnerScreenX' in window)) return;
  intercept(window, 'fetch', (args) => {
    // cast: these are the arguments of `fetch`.
    const [input, init] = args as Parameters<typeof fetch>;
    const { url, keepalive } = input instanceof Request ? input : { url: input, keepalive: false };
    const isOwn = URL.parse(url, document.baseURI)?.origin === location.origin;
    if (isOwn && (init?.keepalive ?? keepalive) && !(init instanceof Request))
      args[1] = { ...init, keepalive: false };
  });
}
