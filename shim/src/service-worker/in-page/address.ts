/**
 * The page's own address. A router reads `location.pathname`, which no script can fake, so a
 * single-page app gets its root path (`/about`) as its real address, through `history.replaceState`.
 * The service worker keeps control of the page. Only loading a new page needs the URL below the site's,
 * so navigations and reloads are redirected there.
 */
import { belowRoot, inOrigin, linkBelowSite, type Place } from '../root-paths.ts';
import { intercept, translated } from './intercept.ts';

/** The script tags of a bundler's output that was built for the root of a server. */
const APP_SCRIPT = 'script:is([type=module], [defer])[src^="/"]:not([src^="//"])';

/** How long an app in a tab of its own has to start its router, from the `load` event. */
const ROUTER_START_MS = 5000;

/**
 * Gives single-page apps their root path, and keeps navigations and reloads on the node.
 *
 * @returns a function that shows the node URL while a navigation starts
 */
export function manageAddress(place: Place): () => void {
  const onNode = (url: string): string => linkBelowSite(place, url);
  const atRoot = (url: string): string => belowRoot(place, url);
  const replaceState = history.replaceState.bind(history);
  const isFrame = window !== parent;
  let showsRootPath = false;
  let hasRouter = false;
  let isLeaving = false;
  let isOwnChange = false;

  const show = (spelling: (url: string) => string): void => {
    const url = spelling(location.href);
    if (url === location.href) return;
    isOwnChange = true;
    replaceState(history.state, '', url);
    isOwnChange = false;
  };

  // Modules and deferred scripts run after this event.
  const start = (): void => {
    const { pathname } = new URL(place.siteUrl);
    if (document.querySelector(`${APP_SCRIPT}:not([src^="${pathname}"])`) === null) return;
    showsRootPath = true;
    show(atRoot);
    // The router sees the links as the server wrote them.
    for (const link of document.querySelectorAll('a[href], area[href], base[href]')) {
      const written = link.getAttribute('href') ?? '';
      const url = written.startsWith(pathname) ? location.origin + written : written;
      if (url !== atRoot(url)) link.setAttribute('href', atRoot(url).slice(location.origin.length));
    }
  };
  document.addEventListener('readystatechange', start, { once: true });

  for (const name of ['pushState', 'replaceState'] as const) {
    intercept(History.prototype, name, (args) => {
      args[2] = translated(args[2], (url) => inOrigin(place, url));
      // A frame has no reload button, so a root path that its script asks for does no harm.
      showsRootPath ||= isFrame && translated(args[2], onNode) !== args[2];
      if (showsRootPath) {
        const written =
          args[2] instanceof URL || typeof args[2] === 'string' ? String(args[2]) : '';
        const url = URL.parse(written === '' ? location.href : written, document.baseURI);
        if (url?.origin !== location.origin) return;
        // Routers save their scroll position this way while the page unloads.
        args[2] = isLeaving ? onNode(url.href) : atRoot(url.href);
        // After a reload, Chromium loads the entries that were left behind by their URLs.
        if (name === 'pushState') show(onNode);
      } else {
        args[2] = translated(args[2], onNode);
      }
    });
  }

  // Chromium's reload button reads the address before any event, and leaves the node from a root path.
  // A tab therefore keeps the root path only if it has a router that needs it.
  intercept(window, 'addEventListener', ([type]) => (hasRouter ||= type === 'popstate'));
  const releaseRootPath = (): void => {
    if ((hasRouter || onpopstate !== null) && !location.hash.startsWith('#/')) return;
    showsRootPath = false;
    show(onNode);
  };
  if (!isFrame) addEventListener('load', () => setTimeout(releaseRootPath, ROUTER_START_MS));

  // The history entry must lead back to the node, for the back button and Firefox's reload button.
  const leave = (): void => {
    isLeaving = true;
    show(onNode);
  };
  const restore = (): void => {
    isLeaving = false;
    if (showsRootPath) show(atRoot);
  };
  const prepareToLeave = (): void => {
    leave();
    // The page may stay, for example when the navigation turns out to be a download.
    // The second timer runs after the task in which Firefox submits a form.
    setTimeout(() => setTimeout(restore));
  };
  addEventListener('beforeunload', prepareToLeave);
  addEventListener('pagehide', leave);
  addEventListener('pageshow', restore);
  EventTarget.prototype.addEventListener.call(window, 'popstate', restore);

  if (!('navigation' in window)) return prepareToLeave;
  const redirect = (event: NavigateEvent): void => {
    const { destination, navigationType } = event;
    // The entry that is being left must lead back to the node. In a tab this would cancel the traversal.
    if (navigationType === 'traverse' && destination.sameDocument && showsRootPath && isFrame)
      show(onNode);
    const url = onNode(destination.url);
    if (url === destination.url || destination.sameDocument || navigationType === 'traverse')
      return;
    if (event.defaultPrevented || event.formData !== null || event.downloadRequest !== null) return;
    if (intercepted.has(event)) return;
    event.preventDefault();
    // Browsers ignore a reload that starts inside this event.
    setTimeout(() => {
      if (navigationType === 'push') {
        // The referrer must be a node URL.
        prepareToLeave();
        location.assign(url);
        return;
      }
      show(onNode);
      if (navigationType === 'reload' || (url === location.href && !url.includes('#')))
        location.reload();
      else location.replace(url);
    });
  };
  // A router that uses the Navigation API decides first, and does not see the address being respelled.
  const intercepted = new WeakSet<Event>();
  intercept(NavigateEvent.prototype, 'intercept', (_args, event) => intercepted.add(event));
  const listen = navigation.addEventListener.bind(navigation);
  for (const type of ['navigate', 'currententrychange']) {
    listen(type, (event) => {
      if (isOwnChange) event.stopImmediatePropagation();
    });
  }
  listen('navigate', redirect);
  intercept(navigation, 'addEventListener', ([type]) => {
    hasRouter ||= type === 'navigate';
    queueMicrotask(() => {
      navigation.removeEventListener('navigate', redirect);
      listen('navigate', redirect);
    });
  });
  return prepareToLeave;
}
