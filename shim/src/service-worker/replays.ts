/**
 * If a service worker stops before it has answered a request, Chromium starts a new one and gives it
 * the same request. So requests that must not be repeated are noted in Cache Storage while they are in
 * flight, and the next service worker refuses one copy of each that it finds there.
 */
import { idempotentMethods } from '../net/http/client.ts';

/** How long after the worker's start a request can be such a copy. */
const REPLAY_WINDOW_MS = 10_000;

/** The requests in flight that are not idempotent. */
export class ReplayGuard {
  readonly #cacheName: string;
  readonly #started = Date.now();
  /** What the previous service worker left unanswered. */
  #interrupted: Promise<string[]> | undefined;

  constructor(scope: string) {
    this.#cacheName = `backtab/1/requests ${scope}`;
  }

  /**
   * Calls `send`, unless the request is a copy.
   *
   * @throws TypeError for a copy, which the page sees as a network error
   */
  async once(request: Request, clientId: string, send: () => Promise<Response>): Promise<Response> {
    if (request.mode === 'navigate' || idempotentMethods.includes(request.method)) return send();
    const description = `${clientId} ${request.method} ${request.url}`;
    const interrupted = await (this.#interrupted ??= this.#takeNotes().catch(() => []));
    const index = interrupted.indexOf(description);
    if (index >= 0 && Date.now() - this.#started < REPLAY_WINDOW_MS) {
      interrupted.splice(index, 1);
      throw new TypeError(
        `the service worker stopped during ${request.method} ${request.url}: the server may have processed the request, so it is not sent again`,
      );
    }
    const key = `/${crypto.randomUUID()}`;
    const cache = caches.open(this.#cacheName);
    // Full storage must not make the site unusable.
    await cache.then((open) => open.put(key, new Response(description))).catch(() => undefined);
    try {
      return await send();
    } finally {
      await cache.then((open) => open.delete(key)).catch(() => undefined);
    }
  }

  async #takeNotes(): Promise<string[]> {
    const notes = await (await caches.open(this.#cacheName)).matchAll();
    const descriptions = await Promise.all(notes.map((note) => note.text()));
    await caches.delete(this.#cacheName);
    return descriptions;
  }
}
