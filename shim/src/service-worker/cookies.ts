import { Cookie, CookieJar, domainMatch, type SerializedCookieJar } from 'tough-cookie';
import type { ScriptCookie } from './script-cookies.ts';
import { authorityOf, type Site } from './sites.ts';

/** Where cookies outlast the service worker, which browsers end when it is idle. */
export interface CookieStore {
  load(name: string): Promise<string | undefined>;
  save(name: string, text: string): Promise<void>;
}

/** The cookies that have an expiry date, and those that end with the session. */
export interface CookieStores {
  readonly persistent: CookieStore;
  readonly session: CookieStore;
}

/** Keeps the jars in the origin's Cache Storage, which no page of the origin's own looks into. */
export function cacheStore(open: () => Promise<Cache>): CookieStore {
  return {
    load: async (name) => (await (await open()).match(addressOf(name)))?.text(),
    save: async (name, text) => (await open()).put(addressOf(name), new Response(text)),
  };
}

/** The store of persistent cookies. */
export const cachedCookies = cacheStore(() => caches.open('backtab/1/cookies'));

/** The limits of RFC 6265bis: a cookie's lifetime, and the length of its name and value together. */
const MAX_LIFETIME_MS = 400 * 24 * 60 * 60 * 1000;
const MAX_COOKIE_BYTES = 4096;

/** Caches know what they hold by URLs. */
function addressOf(name: string): string {
  return `/${name}`;
}

/**
 * The cookies that nodes have set, a jar for each node. The browser's own cookies are the origin's: a
 * service worker can neither read nor set them all, and nodes would share them.
 */
export class Cookies {
  readonly #stores: CookieStores;
  readonly #jars = new Map<string, Promise<CookieJar>>();
  /** The jars that have ever held a cookie. */
  readonly #used = new WeakSet<CookieJar>();
  /** The creation time of the newest cookie. */
  #created = 0;

  constructor(stores: CookieStores) {
    this.#stores = stores;
  }

  /** The value of the header `Cookie` for a request; empty without cookies. */
  async get(site: Site, path: string): Promise<string> {
    const jar = await this.#jar(site);
    // Most servers set none, and the search takes long even in an empty jar.
    return this.#used.has(jar) ? jar.getCookieString(urlOf(site, path)) : '';
  }

  /** The cookies that scripts may see, on any path, the oldest first. */
  async forScripts(site: Site): Promise<ScriptCookie[]> {
    const jar = await this.#jar(site);
    if (!this.#used.has(jar)) return [];
    const cookies = await jar.getCookies(urlOf(site, '/'), { http: false, allPaths: true });
    return cookies.map((cookie) => ({
      ...{ name: cookie.key, value: cookie.value, path: cookie.path ?? '/' },
      ...(cookie.expires instanceof Date && { expires: cookie.expires.getTime() }),
    }));
  }

  /**
   * Takes the `Set-Cookie` headers of a response; invalid ones are ignored, as browsers do. Those that
   * cannot be stored are kept as long as this object.
   *
   * @param http - false for a script, which can neither set nor replace a cookie that is `HttpOnly`
   */
  async set(site: Site, path: string, headers: readonly string[], http = true): Promise<void> {
    if (headers.length === 0) return;
    const jar = await this.#jar(site);
    for (const header of headers) {
      // Browsers accept a cookie without a name, which is what `loose` allows.
      const cookie = Cookie.parse(header, { loose: true });
      if (cookie === undefined) continue;
      const problem = problemOf(cookie, site);
      if (problem !== undefined) {
        // The browser's developer tools never see these cookies, so they cannot explain a failed login.
        console.warn(`backtab ignores the cookie “${cookie.key}” of “${nameOf(site)}”: ${problem}`);
        continue;
      }
      fixExpiry(cookie, new Date());
      // Cookies are sent in the order of their creation times, which therefore must differ.
      this.#created = Math.max(Date.now(), this.#created + 1);
      const options = { http, ignoreError: true, now: new Date(this.#created) };
      this.#used.add(jar);
      await jar.setCookie(cookie, urlOf(site, path), options);
    }
    await this.#save(nameOf(site), jar);
  }

  async #save(name: string, jar: CookieJar): Promise<void> {
    const all = await jar.serialize();
    const now = Date.now();
    const save = (store: CookieStore, keeps: (expiry: number) => boolean): Promise<void> => {
      const cookies = all.cookies.filter((one) => keeps(Cookie.fromJSON(one)?.expiryTime() ?? 0));
      return store.save(name, JSON.stringify({ ...all, cookies }));
    };
    await Promise.all([
      save(this.#stores.session, (expiry) => expiry === Infinity),
      save(this.#stores.persistent, (expiry) => expiry > now && expiry < Infinity),
    ]).catch((error: unknown) => {
      console.warn(
        `backtab cannot store the cookies of “${name}”, so they will be lost when the browser stops the service worker. Free some of this origin's storage.`,
        error,
      );
    });
  }

  #jar(site: Site): Promise<CookieJar> {
    const name = nameOf(site);
    let jar = this.#jars.get(name);
    if (jar === undefined) this.#jars.set(name, (jar = this.#load(name)));
    return jar;
  }

  async #load(name: string): Promise<CookieJar> {
    const read = async (store: CookieStore): Promise<Cookie[]> => {
      const text = await store.load(name);
      if (text === undefined) return [];
      // cast: only `#save` writes to the store.
      const { cookies } = JSON.parse(text) as SerializedCookieJar;
      return cookies.flatMap((cookie) => Cookie.fromJSON(cookie) ?? []);
    };
    const persistent = await read(this.#stores.persistent);
    // Earlier releases stored session cookies there too, and kept `Max-Age` as it arrived.
    const isOutdated = persistent.some(
      (cookie) => cookie.maxAge !== null || !cookie.isPersistent(),
    );
    // Names of nodes are single words, which the list of public suffixes would refuse.
    const jar = new CookieJar(undefined, { rejectPublicSuffixes: false });
    for (const cookie of [...persistent, ...(await read(this.#stores.session))]) {
      fixExpiry(cookie, cookie.lastAccessed instanceof Date ? cookie.lastAccessed : new Date());
      this.#used.add(jar);
      await jar.store.putCookie(cookie);
    }
    if (isOutdated) await this.#save(name, jar);
    return jar;
  }
}

/** The reason why a browser would refuse a cookie's size or domain, if there is one. */
function problemOf({ key, value, domain }: Cookie, site: Site): string | undefined {
  if (key.length + value.length > MAX_COOKIE_BYTES)
    return `it has more than ${MAX_COOKIE_BYTES} bytes.`;
  if (!domain) return undefined;
  const { hostname } = new URL(urlOf(site, '/'));
  try {
    if (domainMatch(hostname, domain)) return undefined;
  } catch {
    // tough-cookie throws for a malformed international name, which matches no host.
  }
  return `its domain “${domain}” does not match the host “${hostname}”. Remove the attribute Domain, or set the option hostname.`;
}

/** Turns `Max-Age` into a date. tough-cookie would count it from the cookie's last use. */
function fixExpiry(cookie: Cookie, received: Date): void {
  if (!cookie.isPersistent()) return;
  const expiry = Math.min(cookie.expiryTime(received) ?? 0, received.getTime() + MAX_LIFETIME_MS);
  cookie.expires = new Date(Math.max(expiry, 0));
  cookie.maxAge = null;
}

/** As on any machine, all ports of a host share its cookies. */
function nameOf({ network, host }: Site): string {
  return `${network}/${encodeURIComponent(host)}`;
}

/** As on one's own machine, cookies that are for secure connections only work without one. */
function urlOf(site: Site, path: string): string {
  return `https://${authorityOf(site)}${path}`;
}
