/** Drives the pages in a browser, in the same way on an ordinary server and in a bundle. */
import { setTimeout as delay } from 'node:timers/promises';
import type { BrowserContext, Page } from 'puppeteer-core';
import { numberSetting } from '../../support/settings.ts';
import { until } from '../../support/until.ts';
import type { Stray } from './internet.ts';
import { parseRequest, type Outcome, type Received } from './outcome.ts';
import type { Case, ProbePage } from './pages.ts';

/** Only a page with a failing case waits this long. */
const PATIENCE_MS = 1000 * numberSetting('BACKTAB_PATIENCE', 60);

export interface Site {
  readonly url: string;
  /** The origin that the application believes that it has. */
  readonly origin: string;
  readonly isBundle: boolean;
  readonly strays: readonly Stray[];
}

interface View {
  readonly path?: string;
  readonly title: string;
  readonly shown?: Record<string, string>;
  readonly log: string;
}

export class Visit {
  /** The log on the bundle's page. */
  log = '';
  readonly #site: Site;
  readonly #tab: Page;
  /** Reads the server's record, wherever a probe has led the other tab. */
  readonly #observer: Page;
  /** An expression for the application's window. */
  readonly #window: string;
  readonly #received: Received[] = [];
  readonly #shown = new Map<string, string>();
  #receivedBytes = 0;

  private constructor(site: Site, observer: Page, tab: Page) {
    this.#site = site;
    this.#observer = observer;
    this.#tab = tab;
    this.#window = site.isBundle ? 'frames[0]' : 'window';
  }

  static async start(context: BrowserContext, site: Site): Promise<Visit> {
    const visit = new Visit(site, await context.newPage(), await context.newPage());
    await visit.#tab.goto(site.url, { timeout: 0 });
    await until('the first page is shown', async () => (await visit.#view())?.path === '/');
    const url = String(await visit.#tab.evaluate(`${visit.#window}.location.href`));
    await visit.#observer.goto(url, { timeout: 0 });
    return visit;
  }

  /** What a case has caused so far. */
  outcome(name: string): Outcome {
    const library = `/libraries/${name.replace(/\w+$/, '')}`;
    return {
      received: this.#received.filter(({ path }) => path.includes(`/${name}/`)),
      shown: this.#shown.get(name),
      strays: this.#site.strays.filter(({ url }) =>
        [`/${name}/`, library].some((part) => url.pathname.includes(part)),
      ),
    };
  }

  /** Opens a page, and stays until its cases have ended. */
  async run({ path, cases }: ProbePage, hasEnded: (probe: Case) => boolean): Promise<void> {
    // This tells the previous page from the one that a probe leads to.
    await this.#tab.evaluate(`try { ${this.#window}.document.title = 'Probes' } catch {}`);
    await this.#tab.evaluate(
      this.#site.isBundle
        ? `location.hash = '${path}'`
        : `void setTimeout(() => Object.assign(document.createElement('a'), { href: '${path}', rel: 'noreferrer' }).click())`,
    );
    let action = cases[0]?.action;
    const deadline = Date.now() + PATIENCE_MS;
    for (let pauseMs = 60; Date.now() < deadline; pauseMs = Math.min(pauseMs * 1.3, 1000)) {
      await delay(pauseMs);
      const view = await this.#view();
      if (action !== undefined) {
        if (view?.path === path && (await this.#act(action))) action = undefined;
        continue;
      }
      this.log = view?.log ?? this.log;
      for (const { name, leaves } of cases) {
        const shown = leaves ? view?.title : view?.shown?.[name];
        if (shown && shown !== 'Probes') this.#shown.set(name, this.#neutral(shown));
      }
      if (view?.path !== path && !cases.some(({ name }) => this.#shown.has(name))) continue;
      await this.#readRequests();
      if (cases.every(hasEnded)) break;
    }
    for (const tab of await this.#tab.browserContext().pages()) {
      if (tab === this.#tab || tab === this.#observer) continue;
      await tab.close();
      await this.#tab.bringToFront();
    }
  }

  /** Resolves to undefined during a navigation, and on a page of another origin. */
  async #view(): Promise<View | undefined> {
    const script = `JSON.stringify({
      path: ${this.#window}.document.documentElement.dataset.page,
      title: ${this.#window}.document.title,
      shown: ${this.#window}.shown,
      log: document.querySelector('#nodes pre')?.textContent ?? '',
    })`;
    // cast: the script above has made it.
    return this.#tab.evaluate(script).then(
      (json) => JSON.parse(String(json)) as View,
      () => undefined,
    );
  }

  /** Resolves to whether the page was ready for it. */
  async #act(action: NonNullable<Case['action']>): Promise<boolean> {
    // The browser's menu uses the real address, and not what the page's scripts are told.
    const address = `Reflect.get(HTMLAnchorElement.prototype, 'href', target)`;
    const step = action === 'click' ? 'target.click()' : `open(${address}, '', 'noreferrer')`;
    const script = `{
      const page = ${this.#window}.document, target = page.querySelector('#go');
      page.readyState === 'complete' && target && setTimeout(() => ${step});
    }`;
    return Boolean(await this.#tab.evaluate(script));
  }

  async #readRequests(): Promise<void> {
    const text = await this.#observer.evaluate(
      async (start) => (await fetch(`requests?${start}`, { cache: 'no-store' })).text(),
      this.#receivedBytes,
    );
    this.#receivedBytes += Buffer.byteLength(text);
    this.#received.push(...this.#neutral(text).split('\0').slice(0, -1).map(parseRequest));
  }

  /** Hides the application's own name, so that one ordinary server stands for every `hostname`. */
  #neutral(text: string): string {
    return text.replaceAll(new URL(this.#site.origin).host, 'OWN');
  }
}
