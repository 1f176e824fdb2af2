/** Firefox sends a `fetch` with `keepalive` past the service worker. Without it, the request reaches the node. */
import { isFirefox } from '../link-kinds.ts';
import { intercept, resolved } from './intercept.ts';

/** Drops `keepalive` from the requests for this origin, in Firefox. */
export function dropKeepalive(): void {
  if (!isFirefox) return;
  intercept(globalThis, 'fetch', (args) => {
    // cast: these are the arguments of `fetch`.
    const [input, init] = args as Parameters<typeof fetch>;
    const { url, keepalive } = input instanceof Request ? input : { url: input, keepalive: false };
    const isOwn = resolved(url)?.origin === location.origin;
    if (isOwn && (init?.keepalive ?? keepalive) && !(init instanceof Request))
      args[1] = { ...init, keepalive: false };
  });
}
