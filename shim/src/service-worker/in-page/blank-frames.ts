/**
 * A frame or a pop-up without a URL has no service worker, so what a script writes into it is asked of the
 * real network. The page, which has one, finds such windows and fetches for them.
 */
import { isFirefox } from '../link-kinds.ts';
import { inOrigin, linkBelowSite, type Place } from '../root-paths.ts';
import { warn } from '../warnings.ts';
import { BlankDocument } from './blank-document.ts';
import { forwardOpen } from './document-open.ts';
import { watchEmbedded, type Realm, type Watcher } from './embedded.ts';
import { intercept, translated } from './intercept.ts';
import { move } from './links.ts';
import { allows, policiesOf } from './policies.ts';
import { knownAs, showStandIns, standInFor } from './pop-ups.ts';
import { isOpaque } from './sandboxed-frames.ts';

/** How often a pop-up without a URL is checked for a page, in milliseconds. No event announces one. */
const POP_UP_POLL_MS = 200;

/** Whether the URL of a frame or a pop-up, as it is written, loads no page. */
export function isBlank(url: unknown): boolean {
  return /^\s*(about:|javascript:|$)/i.test(
    url instanceof URL || typeof url === 'string' ? String(url) : '',
  );
}

/**
 * Lets the frames and pop-ups that this page's scripts fill load from the node.
 *
 * @param policies - the page's Content-Security-Policy header
 * @param watchers - get the elements of the page, and of those windows
 */
export function serveBlankFrames(
  place: Place,
  policies: string,
  watchers: readonly Watcher[],
): void {
  const onNode = (url: string): string => linkBelowSite(place, url);
  const served = new WeakSet<Document>();
  const serve = (opened: Window | null): void => {
    const inner = documentOf(opened);
    if (inner === undefined || served.has(inner)) return;
    // The URL does not tell whether it has come from a server, because `document.open` changes that.
    const { name = '', responseStatus = 0 } = navigationOf(inner) ?? {};
    if (name.startsWith('http') && responseStatus > 0) return;
    served.add(inner);
    // cast: the window of a document of this origin.
    const realm = opened as Realm;
    // In Chromium, all observers share records with the classes of the first callback's window.
    new MutationObserver(realm.Boolean).observe(inner, {
      childList: true,
      attributes: true,
      subtree: true,
    });
    if (realm.navigator.serviceWorker.controller === null)
      new BlankDocument(realm, place, policiesOf(policies)).start();
    moveLinks(realm, onNode);
    const [ofPage, own] = [WebSocket, realm.WebSocket];
    Object.defineProperty(realm, 'WebSocket', {
      // The window may get another document.
      get: () => (realm.document === inner ? ofPage : own),
      set(value: unknown) {
        Object.defineProperty(realm, 'WebSocket', { value, writable: true });
      },
    });
    watch(realm);
  };

  /** The `srcdoc` that each window has got as a page of the site. */
  const shown = new WeakMap<Window, string>();
  const serveFrame = (frame: HTMLElement, inner: Window | null): void => {
    const page = documentOf(inner);
    if (inner === null || page === undefined) return;
    const srcdoc = frame.getAttribute('srcdoc');
    if (srcdoc !== null && page.URL !== 'about:srcdoc') {
      // Firefox gives it no service worker, and elsewhere only the referrer tells which node it belongs to.
      const isLost =
        isFirefox || !location.href.startsWith(place.scope) || frame.ownerDocument !== document;
      // No policy forbids `srcdoc`.
      const mayMove = isLost && allows(policiesOf(policies), 'frame', "'self'");
      if (!mayMove || shown.get(inner) === srcdoc) return;
      shown.set(inner, srcdoc);
      if (isFirefox) restartOnce(frame, srcdoc);
      const parent = encodeURIComponent(onNode(location.href).replace(/#.*/s, ''));
      inner.location.replace(`${pageOf(srcdoc, frame.baseURI)}&parent=${parent}`);
    } else if (srcdoc !== null || isBlank(frame.getAttribute('src'))) serve(inner);
    else if (page.URL === 'about:blank' && !Object.hasOwn(page, 'open')) {
      // A script can also write into a frame whose page has not arrived.
      for (const name of ['open', 'write'] as const) intercept(page, name, () => serve(inner));
    }
  };

  const warnOfAddress = (): void =>
    warn(
      place.siteUrl,
      "A frame or pop-up without a URL has gone to another origin. If a script has assigned the application's absolute address to its location, assign a path instead.",
    );
  // Firefox fires no `load` for a frame that a policy has stopped.
  addEventListener('securitypolicyviolation', ({ effectiveDirective, blockedURI }) => {
    const url = URL.parse(blockedURI)?.href ?? '';
    if (effectiveDirective === 'frame-src' && inOrigin(place, url) !== url) warnOfAddress();
  });

  /** The page of the web host that each window has last shown, until the next. The node may redirect to it. */
  const lost = new WeakMap<Window, string>();
  /**
   * No hook sees an assignment to the `location` of a window without a URL, so this looks at the result.
   *
   * @returns whether the node's page now replaces an error page of the web host
   */
  const recover = (inner: Window, wasBlank: boolean): boolean => {
    const [page, last] = [documentOf(inner), lost.get(inner)];
    lost.delete(inner);
    if (page === undefined && wasBlank) warnOfAddress();
    if (page === undefined || (navigationOf(page)?.responseStatus ?? 0) < 400) return false;
    if (
      inner.navigator.serviceWorker.controller?.scriptURL ===
      navigator.serviceWorker.controller?.scriptURL
    )
      return false;
    if (last === page.URL) {
      warn(place.siteUrl, `A frame or pop-up shows the web host's error page for ${last}.`);
      return false;
    }
    lost.set(inner, page.URL);
    inner.location.replace(onNode(page.URL));
    return true;
  };
  const followPopUp = (opened: Window): void => {
    const first = documentOf(opened);
    const timer = setInterval(() => {
      const page = documentOf(opened);
      if (!opened.closed && (page === first || page?.readyState === 'loading')) return;
      clearInterval(timer);
      if (!opened.closed) recover(opened, true);
    }, POP_UP_POLL_MS);
  };

  const watch = (realm: Realm): void => {
    const { prototype } = realm.HTMLIFrameElement;
    const original = Object.getOwnPropertyDescriptor(prototype, 'contentWindow');
    const windowOf = (frame: HTMLElement): Window | null => {
      // cast: these getters return a window.
      if (frame.localName === 'iframe') return original?.get?.call(frame) as Window | null;
      // cast: a `<frame>` has this property too.
      return frame.localName === 'frame' ? (frame as HTMLIFrameElement).contentWindow : null;
    };
    const look = (frame: HTMLElement, assigned: readonly unknown[] = []): void => {
      const inner = windowOf(frame);
      // An assignment loads the frame anew, also with the same text.
      if (inner !== null && assigned.includes('srcdoc')) shown.delete(inner);
      serveFrame(frame, inner);
    };
    // Scripts write into a frame as soon as they have added it.
    for (const name of ['contentDocument', 'contentWindow']) {
      const property = Object.getOwnPropertyDescriptor(prototype, name) ?? {};
      // cast: a getter's receiver is the element, and not its descriptor.
      intercept(property, 'get', (_args, frame) => look(frame as HTMLIFrameElement));
      Object.defineProperty(prototype, name, property);
    }
    const loaded = (frame: HTMLElement, event: Event): void => {
      look(frame);
      const inner = windowOf(frame);
      const wasBlank = isBlank(frame.getAttribute('src')) && !isOpaque(frame);
      if (inner !== null && recover(inner, wasBlank)) event.stopImmediatePropagation();
    };
    watchEmbedded(realm, [...watchers, { look, loaded }]);

    const open = realm.open.bind(realm);
    realm.open = (url, ...rest) => {
      const opened = open(translated(url, onNode), ...rest);
      if (opened === null || !isBlank(url)) return knownAs(opened);
      serve(opened);
      followPopUp(opened);
      const isEmptyPopUp = opened.parent === opened && documentOf(opened)?.URL === 'about:blank';
      return isEmptyPopUp ? standInFor(opened, onNode) : knownAs(opened);
    };
    forwardOpen(realm);
  };
  watch(window);
  showStandIns();
}

/** Keeps the links and forms of such a window on the node. */
function moveLinks(realm: Realm, onNode: (url: string) => string): void {
  const inner = realm.document;
  const onuse = (event: Event): void => {
    // cast: the elements may be of either realm, and only `submit` has a submitter.
    const { target, submitter } = event as SubmitEvent & { target: Partial<Element> };
    const link = target.closest?.<HTMLElement>('a:not([href^="#"]), area');
    if (link && !link.isContentEditable) move(link, 'href', onNode);
    if (event.type !== 'submit') return;
    move(target.closest?.('form') ?? null, 'action', onNode);
    move(submitter, 'formaction', onNode);
  };
  const listen = (): void => {
    for (const type of ['click', 'auxclick', 'contextmenu', 'submit'])
      inner.addEventListener(type, onuse, true);
  };
  listen();
  // `document.open` removes listeners.
  new MutationObserver(listen).observe(inner, { childList: true });
  intercept(inner, 'close', listen);
  intercept(realm.HTMLFormElement.prototype, 'submit', (_args, form) =>
    move(form, 'action', onNode),
  );
}

/** A window's document, unless that has another origin. */
function documentOf(inner: Window | null): Document | undefined {
  try {
    return inner?.document;
  } catch {
    return undefined;
  }
}

function navigationOf({ defaultView }: Document): PerformanceNavigationTiming | undefined {
  // cast: entries of this type have that class.
  return defaultView?.performance.getEntriesByType('navigation')[0] as
    | PerformanceNavigationTiming
    | undefined;
}

const restarted = new WeakSet<Element>();

/** In Firefox, a navigation replaces a `srcdoc` that a script has assigned, but not one from the page's parser. */
function restartOnce(frame: Element, srcdoc: string): void {
  if (restarted.has(frame) || frame.ownerDocument.readyState === 'complete') return;
  restarted.add(frame);
  try {
    frame.setAttribute('srcdoc', srcdoc);
  } catch {
    // The page requires Trusted Types.
  }
}

/** The URL of a page of the site with a frame's `srcdoc`. */
function pageOf(srcdoc: string, baseUrl: string): string {
  const base = `<base href="${baseUrl.replaceAll('&', '&amp;')}">`;
  const parts = ['<!doctype html>', /<base\s[^>]*href/i.test(srcdoc) ? '' : base, srcdoc];
  const src = URL.createObjectURL(new Blob(parts, { type: 'text/html;charset=utf-8' }));
  // `elements.ts` translates it.
  const page = Object.assign(document.createElement('iframe'), { src }).src;
  URL.revokeObjectURL(src);
  return page;
}
