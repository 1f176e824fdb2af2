/**
 * Browsers choose the service worker for a new page or worker by its own URL. These hooks move such
 * URLs below the site's URL, just before the browser uses them.
 */
import { belowSite, type Place } from '../root-paths.ts';
import { trackBlobPages } from './blob-frames.ts';
import { intercept, translated } from './intercept.ts';

/**
 * Keeps workers, frames, forms and new tabs on the node.
 *
 * @param policies - the page's Content-Security-Policy header
 */
export function keepElementsOnNode(
  place: Place,
  prepareToLeave: () => void,
  policies: string,
): void {
  const onNode = <T>(url: T): T | string => translated(url, (one) => belowSite(place, one));
  const move = (element: Element | null | undefined, name: string): void => {
    const url = element?.getAttribute(name) ?? '';
    if (onNode(url) !== url) element?.setAttribute(name, onNode(url));
  };

  for (const name of ['Worker', 'SharedWorker', 'open'] as const) {
    intercept(window, name, (args) => {
      if (args.length > 0) args[0] = onNode(args[0]);
    });
  }

  const ofBlob = trackBlobPages(place, policies);
  const frame = HTMLIFrameElement.prototype;
  intercept(frame, 'setAttribute', (args, one) => {
    if (args[0] === 'src') args[1] = onNode(ofBlob(one, args[1]));
  });
  const source = Object.getOwnPropertyDescriptor(frame, 'src') ?? {};
  // cast: a setter's receiver is the element, and not its descriptor.
  intercept(
    source,
    'set',
    (args, one) => (args[0] = onNode(ofBlob(one as HTMLIFrameElement, args[0]))),
  );
  Object.defineProperty(frame, 'src', source);
  // Frames that come from `innerHTML` or a template pass neither hook.
  const frames = document.getElementsByTagName('iframe');
  new MutationObserver(() => {
    for (const one of frames) {
      const url = one.getAttribute('src') ?? '';
      if (onNode(ofBlob(one, url)) !== url) one.setAttribute('src', url);
    }
  }).observe(document, { childList: true, subtree: true });

  const moveForm = (form: HTMLFormElement): void => {
    // Without an action, a form is sent to the page's address, which may be a root path.
    if ((form.getAttribute('action') ?? '') === '' && onNode(location.href) !== location.href) {
      form.setAttribute('action', location.href);
      setTimeout(() => form.removeAttribute('action'));
    }
    move(form, 'action');
    // In Firefox only the referrer tells the service worker which node a form comes from.
    if (form.getAttribute('method')?.toLowerCase() === 'post') prepareToLeave();
  };
  intercept(HTMLFormElement.prototype, 'submit', (_args, form) => moveForm(form));
  addEventListener('submit', ({ defaultPrevented, target, submitter }) => {
    if (defaultPrevented || !(target instanceof HTMLFormElement)) return;
    moveForm(target);
    move(submitter, 'formaction');
  });

  // Plain clicks belong to the page's router, and then to `address.ts`.
  for (const type of ['click', 'auxclick', 'contextmenu'] as const) {
    const moveLink = (event: MouseEvent): void => {
      const link = event
        .composedPath()
        .find((one) => one instanceof HTMLAnchorElement || one instanceof HTMLAreaElement);
      const url = link?.getAttribute('href') ?? '';
      if (link === undefined || onNode(url) === url) return;
      const hasKey = event.ctrlKey || event.metaKey || event.shiftKey;
      if (type === 'click' && !hasKey && ['', '_self'].includes(link.target)) return;
      link.href = onNode(url);
      setTimeout(() => (link.href = url));
    };
    addEventListener(type, moveLink, { capture: true });
  }
}
