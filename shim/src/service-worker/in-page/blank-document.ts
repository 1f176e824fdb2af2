/**
 * Gives a document that has no service worker copies of the node's files. An editor saves the HTML of its
 * document, so no copy's URL gets into what can be edited: images and styles are replaced through CSS.
 */
import type { Place } from '../root-paths.ts';
import { warn } from '../warnings.ts';
import { Copies, MISSING, nodeUrlOf, pathOf, replaceEach } from './copies.ts';
import type { Realm } from './embedded.ts';
import { GUARD_MARK, guardOf } from './guard.ts';
import { intercept } from './intercept.ts';
import { Overrides, sizeAttributes } from './overrides.ts';
import { allows, policyElement, type RequestKind } from './policies.ts';

/** The start tag of a script up to its URL, and that URL. */
const SCRIPT = /(<script\s(?:[^>]*?\s)?src\s*=\s*)("[^"]*"|'[^']*'|[^\s>]+)/gi;

/** What an image has until its copy has loaded. */
const whileLoading = { complete: false, naturalWidth: 0, naturalHeight: 0 };

/** The elements may be of either realm, so only their names tell their classes. */
type Loader = HTMLImageElement & HTMLLinkElement & HTMLScriptElement;

/** A document, with the methods that old scripts still call. */
interface Writable extends Pick<Document, 'baseURI' | 'currentScript'> {
  write: (...parts: string[]) => void;
  writeln: (...parts: string[]) => void;
  open: (...args: string[]) => unknown;
  close: (...args: string[]) => unknown;
}

/** The document that a window without a URL has now. */
export class BlankDocument {
  readonly #realm: Realm;
  readonly #document: Document;
  readonly #place: Place;
  readonly #policies: readonly string[];
  readonly #copies: Copies;
  readonly #overrides: Overrides;
  /** The images and sheets that have been dealt with. */
  readonly #seen = new WeakSet<object>();
  /** The copies of images that have loaded or failed, by the original's URL. */
  readonly #images = new Map<string, HTMLImageElement>();
  /** Scripts run in the order in which the browser has tried them. */
  #scripts: Promise<unknown> = Promise.resolve();

  /** @param policies - the Content-Security-Policies that it has inherited */
  constructor(realm: Realm, place: Place, policies: readonly string[]) {
    this.#place = place;
    this.#policies = policies;
    this.#realm = realm;
    this.#document = realm.document;
    // The URLs end with the window that has made them.
    this.#copies = new Copies(
      place,
      (blob) => (realm.closed ? MISSING : realm.URL.createObjectURL(blob)),
      (url, kind) => this.#fetch(url, kind),
    );
    this.#overrides = new Overrides(realm.document, realm.CSSStyleSheet);
  }

  /** Begins to watch the document. */
  start(): void {
    const loaded = performance.getEntriesByType('resource').map(({ name }) => name);
    const known = [document.querySelector(':root')?.outerHTML, ...loaded].join(' ');
    // A policy stays in force without its element.
    this.#document
      .querySelector('head')
      ?.appendChild(policyElement(guardOf(this.#place, known)))
      .remove();
    // The result of a `javascript:` URL is noticed only when it has loaded.
    if (this.#document.readyState === 'complete')
      for (const element of this.#document.querySelectorAll<Loader>('img, link, script'))
        this.#replace(element);
    const changes = { childList: true, subtree: true, attributeFilter: sizeAttributes };
    new MutationObserver(() => this.#scan()).observe(this.#document, changes);
    this.#scan();
    this.#lendRequests();
    this.#holdWrites();
    // An image can load before it is in the document.
    const { prototype } = this.#realm.HTMLImageElement;
    const source = Object.getOwnPropertyDescriptor(prototype, 'src') ?? {};
    // cast: a setter's receiver is the element, and not its descriptor.
    intercept(source, 'set', (_args, image) => this.#watchImage(image as HTMLImageElement));
    Object.defineProperty(prototype, 'src', source);
  }

  #isOfNode(url: string): boolean {
    return nodeUrlOf(this.#place, url) !== undefined;
  }

  async #fetch(written: string, kind: RequestKind): Promise<Blob | undefined> {
    const url = nodeUrlOf(this.#place, written) ?? written;
    const hasOtherWay =
      kind === 'style' || (kind === 'img' && allows(this.#policies, kind, 'data:'));
    if (!hasOtherWay && !allows(this.#policies, kind, 'blob:'))
      this.#refuse(url, `add blob: to the Content-Security-Policy's ${kind}-src`);
    const response = await fetch(url);
    return response.ok ? response.blob() : undefined;
  }

  #refuse(url: string, why: string): void {
    warn(
      this.#place.siteUrl,
      `A frame that a script fills cannot load ${pathOf(this.#place, url)}: ${why}.`,
    );
  }

  #scan(): void {
    const { images, baseURI } = this.#document;
    // `document.open` removes listeners.
    this.#listen(this.#document);
    this.#document.addEventListener('securitypolicyviolation', this.#onblocked);
    for (const image of images) this.#watchImage(image);
    this.#overrides.dropRemoved();
    this.#overrides.keepImageSizes();
    for (const { sheet } of this.#document.querySelectorAll('style'))
      if (sheet !== null && !this.#seen.has(sheet)) void this.#changeSheet(sheet);
    for (const element of this.#document.querySelectorAll<HTMLElement>('[style*="url(" i]')) {
      const { style } = element;
      const withUrls = [...style].filter((name) => style.getPropertyValue(name).includes('url('));
      const css = withUrls.map((name) => `${name}: ${style.getPropertyValue(name)} !important`);
      void this.#overrides.add(element, ['style'], () =>
        this.#copies.inCss(css.join(';'), baseURI),
      );
    }
  }

  #listen(target: EventTarget): void {
    for (const type of ['load', 'error']) target.addEventListener(type, this.#onsettled, true);
  }

  readonly #onblocked = ({ originalPolicy, blockedURI }: SecurityPolicyViolationEvent): void => {
    if (originalPolicy.includes(GUARD_MARK) && !this.#isOfNode(blockedURI))
      this.#refuse(blockedURI, "name that server anywhere in the page's HTML");
  };

  /** Hides what the real network has answered to an element, and gives it a copy. */
  readonly #onsettled = (event: Event): void => {
    // cast: only such elements get these events.
    if (event.isTrusted && this.#replace(event.target as Loader)) event.stopImmediatePropagation();
  };

  /** Returns whether the element gets a copy. */
  #replace(element: Loader): boolean {
    const { localName, ownerDocument } = element;
    if (ownerDocument !== this.#document || /frame|embed/.test(localName)) return false;
    const isSheet = localName === 'link' && element.relList.contains('stylesheet');
    const url = isSheet ? element.href : element.currentSrc || element.src || '';
    if (isSheet) this.#overrides.keepImageSizes();
    if (!this.#isOfNode(url)) return false;
    if (isSheet) void this.#style(element, url);
    else if (localName === 'script') this.#run(element);
    else if (localName === 'img') void this.#show(element, url);
    else if (!element.isContentEditable) void this.#play(element, url);
    else {
      this.#refuse(url, 'it is in editable content');
      return false;
    }
    return true;
  }

  async #style(link: HTMLLinkElement, url: string): Promise<void> {
    if (allows(this.#policies, 'style', 'blob:') || !allows(this.#policies, 'style', "'self'")) {
      link.href = await this.#copies.ofSheet(url);
      return;
    }
    // The policy allows the original, and does not apply to a constructed sheet.
    const sheet = new this.#realm.CSSStyleSheet({ media: link.media });
    this.#overrides.adopt(link, sheet);
    const css = await this.#copies.cssOf(url);
    if (css?.includes('@import'))
      this.#refuse(`the imports of ${url}`, "add blob: to the Content-Security-Policy's style-src");
    sheet.replaceSync(css ?? '');
    link.dispatchEvent(new Event(css === undefined ? 'error' : 'load'));
  }

  /** Makes an image tell scripts about its copy. */
  #watchImage(image: HTMLImageElement): void {
    if (this.#seen.has(image)) return;
    this.#seen.add(image);
    this.#listen(image);
    const url = (): string => image.currentSrc || image.src;
    const isCopied = (): boolean => image.ownerDocument === this.#document && this.#isOfNode(url());
    for (const name of ['complete', 'naturalWidth', 'naturalHeight'] as const) {
      const get = (): unknown =>
        isCopied()
          ? (this.#images.get(url()) ?? whileLoading)[name]
          : Reflect.get(HTMLImageElement.prototype, name, image);
      Object.defineProperty(image, name, { configurable: true, get });
    }
    const decode = image.decode.bind(image);
    image.decode = async () => (isCopied() ? (await this.#load(url())).decode() : decode());
  }

  /** Resolves to an image with the copy, when that has loaded or failed. */
  async #load(url: string): Promise<HTMLImageElement> {
    const copy = await this.#copies.ofImage(url);
    this.#images.set(url, copy);
    return copy;
  }

  async #show(image: HTMLImageElement, url: string): Promise<void> {
    const { src, naturalWidth } = await this.#load(url);
    if (url !== (image.currentSrc || image.src)) return;
    if (naturalWidth > 0)
      await this.#overrides.add(image, ['src', 'srcset'], () => `content: url("${src}")`);
    this.#overrides.keepImageSizes();
    image.dispatchEvent(new Event(naturalWidth > 0 ? 'load' : 'error'));
  }

  async #play(element: HTMLElement & { src: string }, url: string): Promise<void> {
    element.src = await this.#copies.ofFile(url, 'media');
    if (element.localName === 'source') element.closest<HTMLMediaElement>('audio, video')?.load();
  }

  /** A script element runs only once, so another one runs the copy. */
  #run(script: HTMLScriptElement): void {
    const copy = this.#copies.ofFile(script.src, 'script');
    this.#scripts = this.#scripts.then(async () => {
      const other = this.#document.createElement('script');
      for (const { name, value } of script.attributes)
        if (!name.startsWith('on')) other.setAttribute(name, value);
      Object.assign(other, { src: await copy, nonce: script.nonce });
      const type = await new Promise<string>((resolve) => {
        for (const each of ['load', 'error']) other.addEventListener(each, () => resolve(each));
        this.#document.documentElement.append(other);
      });
      other.remove();
      script.dispatchEvent(new Event(type));
    });
  }

  /** Changes the rules of a `<style>` element, and not its text. */
  async #changeSheet(sheet: CSSStyleSheet): Promise<void> {
    this.#seen.add(sheet);
    for (const rule of [...sheet.cssRules]) {
      const { cssText } = rule;
      if (!cssText.includes('url(')) continue;
      const changed = await this.#copies.inCss(cssText, this.#document.baseURI);
      const index = [...sheet.cssRules].indexOf(rule);
      if (changed === cssText || index < 0) continue;
      sheet.deleteRule(index);
      sheet.insertRule(changed, index);
    }
  }

  /** Makes the page send the requests of the document's scripts. The window may get another document. */
  #lendRequests(): void {
    const realm = this.#realm;
    const isCurrent = (): boolean => realm.document === this.#document;
    const ownFetch = realm.fetch.bind(realm);
    const absolute = (input: RequestInfo | URL): RequestInfo | URL =>
      typeof input === 'string' ? (URL.parse(input, this.#document.baseURI) ?? input) : input;
    // A script may make this the page's `fetch`.
    const pageFetch = fetch.bind(window);
    realm.fetch = (input, init) =>
      isCurrent() ? pageFetch(absolute(input), init) : ownFetch(input, init);
    const ownBeacon = realm.navigator.sendBeacon.bind(realm.navigator);
    realm.navigator.sendBeacon = (...args) =>
      isCurrent() ? navigator.sendBeacon(...args) : ownBeacon(...args);
    for (const name of ['XMLHttpRequest', 'EventSource'] as const) {
      const ofPage = window[name];
      // cast: constructors return objects.
      const construct = (
        own: NewableFunction,
        args: unknown[],
        newTarget: NewableFunction,
      ): object => Reflect.construct(isCurrent() ? ofPage : own, args, newTarget) as object;
      Reflect.set(realm, name, new Proxy(realm[name], { construct }));
    }
  }

  /** A script with a URL stops the parser. So what is written from there on waits for the script's copy. */
  #holdWrites(): void {
    const inner: Writable = this.#document;
    const write = inner.write.bind(inner);
    let held: Promise<void> | undefined;
    const hold = (step: () => Promise<void> | void): void => {
      const done = (held ?? Promise.resolve()).then(step).catch(reportError);
      held = done;
      void done.then(() => held === done && (held = undefined));
    };
    const urlOf = (written = ''): string =>
      URL.parse(written.replace(/^["']|["']$/g, '').replaceAll('&amp;', '&'), inner.baseURI)
        ?.href ?? '';
    inner.write = (...parts) => {
      const html = parts.join('');
      const first = [...html.matchAll(SCRIPT)].find(([, , url]) => this.#isOfNode(urlOf(url)));
      const start = held ? 0 : first?.index;
      // What a running script writes goes to its own place.
      if (start === undefined || inner.currentScript !== null) {
        write(...parts);
        return;
      }
      if (!held) write(html.slice(0, start));
      hold(async () => {
        const changed = replaceEach(html.slice(start), SCRIPT, async ([whole, tag, url]) =>
          this.#isOfNode(urlOf(url))
            ? `${tag}"${await this.#copies.ofFile(urlOf(url), 'script')}"`
            : whole,
        );
        write(await changed);
      });
    };
    inner.writeln = (...parts) => inner.write(...parts, '\n');
    for (const name of ['open', 'close'] as const) {
      const call = inner[name].bind(inner);
      inner[name] = (...args) => {
        if (args.length > 2) return this.#realm.open(...args);
        if (!held) return call();
        hold(() => void call());
        return name === 'open' ? inner : undefined;
      };
    }
  }
}
