/**
 * Browsers do not tell a service worker that a request was aborted. So a script marks the URL of each request that
 * it can abort with a unique fragment, and broadcasts that when it does.
 */

/** The start of the fragment; a random ID follows. */
export const REQUEST_MARK = '#backtab-request-';

/** The channel for the marks. In Chromium, a worker has no other way to the service worker. */
export const ABORTS_CHANNEL = 'backtab/1/aborts';

/** Tells the service worker that the request with this mark was aborted. */
export function reportAbort(mark: string): void {
  const channel = new BroadcastChannel(ABORTS_CHANNEL);
  channel.postMessage(mark);
  channel.close();
}

/** How many marks are remembered. An older request can no longer be aborted. */
const MAX_MARKS = 1024;

/** The latest marked requests. A message can overtake its request. */
export class Aborts {
  readonly #controllers = new Map<string, AbortController>();

  /** The controller of a request, by its URL or its mark. */
  controllerOf(url: string): AbortController {
    if (!url.includes(REQUEST_MARK)) return new AbortController();
    const mark = url.slice(url.indexOf(REQUEST_MARK));
    const controller = this.#controllers.get(mark) ?? new AbortController();
    const [oldest = mark] = this.#controllers.set(mark, controller).keys();
    if (this.#controllers.size > MAX_MARKS) this.#controllers.delete(oldest);
    return controller;
  }
}
