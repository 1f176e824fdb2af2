/**
 * The links and forms that the gateway has not seen, because a script has made or fetched them. Each is moved to
 * the node while it is being used, and then gets its own spelling back.
 */
import { HOST_PATH, hostLinkOf, type HostLinks } from '../host-links.ts';
import { belowSite, inOrigin, linkBelowSite, type Place } from '../root-paths.ts';
import { intercept, interceptSetter, translated } from './intercept.ts';

/** The attributes that are changed for the moment, the latest first. */
const undoes: (() => void)[] = [];

/** Sets an attribute until the current task has ended. */
function setBriefly(element: Element, name: string, value: string): void {
  const written = element.getAttribute(name);
  if (value === (written ?? '')) return;
  element.setAttribute(name, value);
  undoes.unshift(() => {
    if (element.getAttribute(name) !== value) return;
    if (written === null) element.removeAttribute(name);
    else element.setAttribute(name, written);
  });
  setTimeout(() => undoes.splice(0).forEach((undo) => undo()));
}

/** Respells the URL in an attribute until the current task has ended. */
export function move(
  element: Element | null,
  name: string,
  spelling: (url: string) => string,
): void {
  if (element) setBriefly(element, name, translated(element.getAttribute(name) ?? '', spelling));
}

/** Calls `act` after the page's handlers of an event that is being captured, unless they cancel it. */
function beforeDefault(event: Event, act: () => void): void {
  const path = event.composedPath();
  const listener = (seen: Event): void => {
    // oxlint-disable-next-line no-deprecated -- nothing else tells that propagation was stopped
    const isLast = seen.cancelBubble || seen.currentTarget === path.at(-1);
    if (seen === event && isLast && !seen.defaultPrevented) act();
  };
  const signal = AbortSignal.timeout(0);
  for (const target of path) target.addEventListener(event.type, listener, { signal });
}

/** Keeps links and forms on the node, and opens links to the web host's own pages in a new tab. */
export function keepLinksOnNode(place: Place, prepareToLeave: () => void): void {
  const onNode = (url: string): string => linkBelowSite(place, url);
  // Routers take over only what has the page's origin.
  const forRouter = (url: string): string => (onNode(url) === url ? url : inOrigin(place, url));
  const isOfHost = trackHostLinks();

  const moveForm = (form: HTMLFormElement): void => {
    // Without an action, a form is sent to the page's address, which may be a root path.
    if (!form.getAttribute('action') && onNode(location.href) !== location.href)
      setBriefly(form, 'action', location.href);
    move(form, 'action', onNode);
    // Only the referrer tells the service worker which page a form comes from.
    prepareToLeave();
  };
  const onsubmit = (event: Event): void => {
    const { target: form } = event;
    if (!(event instanceof SubmitEvent && form instanceof HTMLFormElement)) return;
    move(form, 'action', forRouter);
    move(event.submitter, 'formaction', forRouter);
    beforeDefault(event, () => {
      moveForm(form);
      move(event.submitter, 'formaction', onNode);
    });
  };
  intercept(HTMLFormElement.prototype, 'submit', (_args, form) => moveForm(form));

  const onlink = (event: Event): void => {
    const link = event.composedPath().find(isLink);
    if (link === undefined || !(event instanceof MouseEvent)) return;
    if (link instanceof HTMLElement && link.isContentEditable) return;
    const name = link.hasAttribute('href') ? 'href' : 'xlink:href';
    if (isOfHost(link, name)) {
      if (!event.type.endsWith('click') || link.hasAttribute('download')) return;
      setBriefly(link, 'target', '_blank');
      move(link, name, (url) => place.siteUrl + HOST_PATH + url.slice(location.origin.length));
      return;
    }
    const pings = link.getAttribute('ping') ?? '';
    setBriefly(
      link,
      'ping',
      pings.replace(/\S+/g, (url) => translated(url, (one) => belowSite(place, one))),
    );
    const staysHere = (): boolean => {
      const target = (
        link.hasAttribute('target') ? link : document.querySelector('base[target]')
      )?.getAttribute('target');
      const hasKey = event.ctrlKey || event.metaKey || event.shiftKey;
      return event.type === 'click' && !hasKey && ['', '_self'].includes(target ?? '');
    };
    // Plain clicks belong to the page's router, and then to `address.ts`.
    move(link, name, staysHere() ? forRouter : onNode);
    if (event.type !== 'click') return;
    beforeDefault(event, () => {
      if (staysHere()) return;
      move(link, name, onNode);
      prepareToLeave();
    });
  };

  // For "Open image in new tab".
  addEventListener(
    'contextmenu',
    (event) => {
      const [image] = event.composedPath();
      if (image instanceof HTMLImageElement && !image.isContentEditable && !isOfHost(image, 'src'))
        beforeDefault(event, () => move(image, 'src', onNode));
    },
    { capture: true },
  );

  const listen = (root: EventTarget): void => {
    root.addEventListener('submit', onsubmit, { capture: true });
    for (const type of ['click', 'auxclick', 'contextmenu', 'dragstart'])
      root.addEventListener(type, onlink, { capture: true });
  };
  listen(window);
  // The window gets no events of a link outside the document, and not all of a shadow tree.
  const listenIfDetached = (_args: unknown[], link: HTMLAnchorElement): void => {
    if (!link.isConnected) listen(link);
  };
  intercept(HTMLAnchorElement.prototype, 'click', listenIfDetached);
  intercept(HTMLAnchorElement.prototype, 'dispatchEvent', listenIfDetached);
  // oxlint-disable-next-line unbound-method -- the proxy passes the receiver on
  Element.prototype.attachShadow = new Proxy(Element.prototype.attachShadow, {
    apply(attach, element: Element, args: [ShadowRootInit]): ShadowRoot {
      const root = attach.apply(element, args);
      listen(root);
      return root;
    },
  });
}

function isLink(target: EventTarget): target is Element {
  return [HTMLAnchorElement, HTMLAreaElement, SVGAElement].some((type) => target instanceof type);
}

/** The page's half of `../host-links.ts`. Returns whether a link means the web host. */
function trackHostLinks(): (link: Element, attribute: string) => boolean {
  const known = new Set<string>();
  const receive = (event: MessageEvent<Partial<HostLinks> | null>): void => {
    if (event.data?.hostLinks === undefined) return;
    event.stopImmediatePropagation();
    for (const url of event.data.hostLinks) known.add(url);
  };
  navigator.serviceWorker.addEventListener('message', receive);
  // A script may build the same URL from `location`.
  const built = new WeakSet<object>();
  const note = (_args: unknown[], link: object): void => {
    if (link instanceof Element && !link.hasAttribute('href')) built.add(link);
  };
  interceptSetter(HTMLAnchorElement.prototype, 'href', note);
  intercept(HTMLAnchorElement.prototype, 'setAttribute', note);
  return (link, attribute) => {
    const url = link.getAttribute(attribute) ?? '';
    if (built.has(link) || !/^(https?:)?\/\//i.test(url)) return false;
    return known.has(hostLinkOf(URL.parse(url, location.href)?.href ?? ''));
  };
}
