/**
 * The session that session cookies belong to. A service worker cannot see the browser quit, and is
 * itself stopped whenever it is idle. So it records the IDs of the origin's open pages: if it starts and
 * finds none of them, the session is over.
 */
import { cacheStore, type CookieStore } from './cookies.ts';

const CACHE = 'backtab/1/session';

/** The entry with the IDs. The names of cookie jars all contain a slash. */
const PAGES = 'pages';

/** The current session. */
export class Session {
  /** A store that is emptied when the session is over. */
  readonly store: CookieStore;
  readonly #openPages: () => Promise<string[]>;
  #recorded = '';

  /** @param openPages - lists the IDs of the origin's open pages */
  constructor(openPages: () => Promise<string[]>) {
    this.#openPages = openPages;
    let cache: Promise<Cache> | undefined;
    this.store = cacheStore(() => (cache ??= this.#open()));
  }

  /**
   * Records the open pages.
   *
   * @param loading - the IDs of pages that are about to open
   */
  async recordPages(...loading: string[]): Promise<void> {
    const ids = [...(await this.#openPages()), ...loading].sort().join(' ');
    if (ids === this.#recorded) return;
    this.#recorded = ids;
    // If the storage is full, the cookies cannot be stored either, and that is reported.
    await this.store.save(PAGES, ids).catch(() => undefined);
  }

  async #open(): Promise<Cache> {
    const recorded = (await cacheStore(() => caches.open(CACHE)).load(PAGES))?.split(' ') ?? [];
    if (!(await this.#openPages()).some((id) => recorded.includes(id))) await caches.delete(CACHE);
    return caches.open(CACHE);
  }
}
