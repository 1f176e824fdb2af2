/** Finds the site that a request outside the scope is for: one with a root path, or with a server's own address. */
import type { Client } from './last-event-id.ts';
import { belowSite, inOrigin } from './root-paths.ts';
import { siteAt, urlOf, type Site } from './sites.ts';
import { warn } from './warnings.ts';

/** The sites whose pages and workers may send requests. */
export class Routes {
  readonly #scope: string;
  readonly #siteUrls = new Set<string>();
  /** Resolves when the sites are known whose pages are older than this service worker. */
  #starting: Promise<void> | undefined;
  /** For a frame with `srcdoc`. It has no URL, and the referrer of what its style sheets load is a root path. */
  readonly #lastSites = new WeakMap<Client, Site>();

  constructor(scope: string, open: Promise<readonly Pick<Client, 'url'>[]>) {
    this.#scope = scope;
    this.#starting = open.then((clients) => {
      for (const { url } of clients) this.add(siteAt(scope, url)?.site);
      this.#starting = undefined;
    });
  }

  /** Notes a site that has got a request. */
  add(site: Site | undefined): void {
    if (site !== undefined) this.#siteUrls.add(urlOf(this.#scope, site));
  }

  /** Whether a URL of another origin may be for a site. A request can be left to the browser only synchronously. */
  mayBeOwn(url: string): boolean {
    return this.#starting !== undefined || this.#ownerOf(url) !== undefined;
  }

  /** The site and the path that a client means, unless the request is for the real network. */
  async find(
    client: Client | undefined,
    { url, referrer }: Pick<Request, 'url' | 'referrer'>,
  ): Promise<ReturnType<typeof siteAt>> {
    await this.#starting;
    const scope = this.#scope;
    const found = siteAt(scope, client?.url ?? '') ?? siteAt(scope, referrer);
    const site = found?.site ?? (client && this.#lastSites.get(client));
    if (client && site) this.#lastSites.set(client, site);
    const siteUrl = site ? urlOf(scope, site) : (this.#ownerOf(url) ?? this.#soleSiteFor(client));
    return siteUrl === undefined ? undefined : siteAt(scope, belowSite({ scope, siteUrl }, url));
  }

  /** A worker with a `blob:` URL has nothing that names its site, and the browser may not even list it. */
  #soleSiteFor(client: Client | undefined): string | undefined {
    if (client?.url.startsWith('http')) return undefined;
    if (this.#siteUrls.size === 1) return [...this.#siteUrls][0];
    for (const siteUrl of this.#siteUrls)
      warn(
        siteUrl,
        'A worker or frame without a node URL has asked for a root path, which several nodes could serve. The web host got the request; use a node URL.',
      );
    return undefined;
  }

  #ownerOf(url: string): string | undefined {
    const scope = this.#scope;
    return [...this.#siteUrls].findLast((siteUrl) => inOrigin({ scope, siteUrl }, url) !== url);
  }
}
