/**
 * Browsers do not tell a service worker that a request was aborted. So a page marks the URL of each request that
 * it can abort with a unique fragment, and sends that as a message when it does.
 */

/** The start of the fragment; a random ID follows. */
export const REQUEST_MARK = '#backtab-request-';

/** How many marks are remembered. An older request can no longer be aborted. */
const MAX_MARKS = 1024;

/** The latest marked requests. A message can overtake its request. */
export class Aborts {
  readonly #controllers = new Map<string, AbortController>();

  /** The controller of a request, which is aborted when the page says so. */
  controllerOf(url: string): AbortController {
    if (!url.includes(REQUEST_MARK)) return new AbortController();
    const mark = url.slice(url.indexOf(REQUEST_MARK));
    const controller = this.#controllers.get(mark) ?? new AbortController();
    const [oldest = mark] = this.#controllers.set(mark, controller).keys();
    if (this.#controllers.size > MAX_MARKS) this.#controllers.delete(oldest);
    return controller;
  }

  /** Takes any message of a page. */
  receive(message: unknown): void {
    if (typeof message === 'string' && message.startsWith(REQUEST_MARK))
      this.controllerOf(message).abort();
  }
}
