/**
 * How a page's scripts see its node's cookies. `document.cookie` is synchronous, so each page has a copy of
 * them: it comes with the page, and the service worker sends each change.
 */
import type { Client } from './last-event-id.ts';

/**
 * A request with this header is an assignment to `document.cookie`, percent-encoded, and not for the server.
 * Unlike a message, it is not overtaken by the page's next `fetch`.
 */
export const ASSIGNMENT_HEADER = 'backtab-set-cookie';

/** A cookie that is not `HttpOnly`. */
export interface ScriptCookie {
  readonly name: string;
  /** The bytes of the header, one in each character. */
  readonly value: string;
  readonly path: string;
  /** In milliseconds since 1970. A session cookie has none. */
  readonly expires?: number;
}

/** The message with the current cookies of a node. */
export interface CookieUpdate {
  /** The node's URL up to its port. */
  readonly cookiesOf: string;
  readonly cookies: readonly ScriptCookie[];
}

/** An assignment to `document.cookie`, with the page's path on its server. */
export type Assignment = readonly [path: string, text: string];

/** A page that has a copy sends this, followed by its `cookiesOf`, when it starts and when it assigns. */
export const GREETING = 'backtab-cookies-of ';

/** A page answers this message with its assignments that are not confirmed. */
export const ASSIGNMENTS_WANTED = 'backtab-cookie-assignments';

/** How long a request waits for a page, in milliseconds. A synchronous request keeps that from answering. */
const ANSWER_MS = 500;

/** Returns the `cookiesOf` for a site's URL. All ports of a node share its cookies. */
export function ownerOf(siteUrl: string): string {
  return siteUrl.replace(/\d+(~[^/]*)?\/$/, '');
}

/** The pages that have a copy of a node's cookies, as the service worker sees them. */
export class CookieCopies {
  readonly #openPages: () => Promise<readonly Client[]>;
  /** The `cookiesOf` of each page that has greeted, by its ID. */
  readonly #owners = new Map<string, string>();

  constructor(openPages: () => Promise<readonly Client[]>) {
    this.#openPages = openPages;
  }

  /** Takes any message of a page. */
  receive(id: string, message: unknown): void {
    if (typeof message === 'string' && message.startsWith(GREETING))
      this.#owners.set(id, message.slice(GREETING.length));
  }

  /**
   * Sends an update to all pages, also to those that greeted before the service worker was last started.
   *
   * @param waiting - The ID of the page that must have it before this resolves, or ''.
   */
  async announce(update: CookieUpdate, waiting: string): Promise<void> {
    const answers = new Map((await this.#openPages()).map((page) => [page.id, ask(page, update)]));
    if (this.#owners.has(waiting)) await answers.get(waiting);
  }

  /** Collects what a navigation may have overtaken or cancelled. The page that it leaves is still there. */
  async assignments(owner: string): Promise<Assignment[]> {
    if (![...this.#owners.values()].includes(owner)) return [];
    const known = [...this.#owners.keys()];
    const pages = await this.#openPages();
    for (const id of known) if (!pages.some((page) => page.id === id)) this.#owners.delete(id);
    const asked = pages.filter(({ id }) => this.#owners.get(id) === owner);
    const answers = await Promise.all(asked.map((page) => ask(page, ASSIGNMENTS_WANTED)));
    // cast: in-page/document-cookie.ts answers.
    return answers.flatMap((answer) => (answer ?? []) as Assignment[]);
  }
}

/** Resolves to a page's answer, or to nothing if that takes too long. */
function ask(page: Client, message: unknown): Promise<unknown> {
  const { port1, port2 } = new MessageChannel();
  page.postMessage(message, [port2]);
  return new Promise((resolve) => {
    const finish = (answer: unknown): void => {
      clearTimeout(timer);
      port1.close();
      resolve(answer);
    };
    const timer = setTimeout(finish, ANSWER_MS);
    port1.onmessage = ({ data }) => finish(data);
  });
}
