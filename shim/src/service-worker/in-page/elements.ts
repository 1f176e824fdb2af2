/**
 * Browsers choose the service worker for a new page or worker by its own URL. These hooks move such
 * URLs below the site's URL, just before the browser uses them.
 */
import { belowSite, type Place } from '../root-paths.ts';
import { trackBlobPages } from './blob-frames.ts';
import { intercept, translated } from './intercept.ts';

/**
 * Keeps workers, frames and new tabs on the node.
 *
 * @param policies - the page's Content-Security-Policy header
 */
export function keepElementsOnNode(place: Place, policies: string): void {
  const onNode = <T>(url: T): T | string => translated(url, (one) => belowSite(place, one));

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
}
