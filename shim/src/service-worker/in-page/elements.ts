/**
 * Browsers choose the service worker for a new page or worker by its own URL. These hooks move such
 * URLs below the site's URL, just before the browser uses them.
 */
import { belowSite, BLOB_PATH, linkBelowSite, type Place } from '../root-paths.ts';
import { warn } from '../warnings.ts';
import { isBlank, serveBlankFrames } from './blank-frames.ts';
import { trackBlobs } from './blob-urls.ts';
import { guardedUrl } from './guard.ts';
import { intercept, translated } from './intercept.ts';
import { objects } from './objects.ts';
import { allows, policiesOf } from './policies.ts';
import { isOpaque, sandboxedFrames } from './sandboxed-frames.ts';

/**
 * Keeps workers, frames, objects and pop-ups on the node.
 *
 * @param policies - the page's Content-Security-Policy header
 */
export function keepElementsOnNode(place: Place, policies: string): void {
  const ofBlob = trackBlobs(place, policies);

  for (const name of ['Worker', 'SharedWorker'] as const) {
    intercept(window, name, (args) => {
      if (args.length === 0) return;
      const all = policiesOf(policies);
      if (allows(all, 'worker', 'blob:') && allows(all, 'worker', "'self'"))
        args[0] = ofBlob(args[0], '');
      args[0] = translated(args[0], (url) => belowSite(place, url));
      if (String(args[0]).startsWith('data:'))
        warn(
          place.siteUrl,
          'A worker with a data: URL has no origin, so its requests go to the real network. If it needs the application, make it from a Blob.',
        );
    });
  }

  const onNode = (url: string): string => linkBelowSite(place, url);
  const blobPrefix = place.siteUrl + BLOB_PATH;
  /** The last result for each frame, which is looked at after every change of the page. */
  const guarded = new WeakMap<Element, string>();
  const guard = (frame: Element, url: string): string => {
    const result = guarded.get(frame) === url ? url : guardedUrl(place, url);
    guarded.set(frame, result);
    return result;
  };
  const sourceOf = <T>(frame: Element, url: T): T | string => {
    if (isBlank(url)) return url;
    if (/^data:[\w/+]*(ht|x)ml/i.test(String(url))) return guard(frame, String(url));
    const moved = translated(ofBlob(url, 'text/html'), onNode);
    // A frame without an origin cannot reach the service worker. Its sandbox may be set after its URL.
    if (!isOpaque(frame) || !String(moved).startsWith(blobPrefix)) return moved;
    const blob = String(moved).slice(blobPrefix.length);
    return guard(frame, blob.replace(/&[^#]*/, ''));
  };
  const { prototype } = HTMLIFrameElement;
  intercept(prototype, 'setAttribute', (args, frame) => {
    if (args[0] === 'src') args[1] = sourceOf(frame, args[1]);
  });
  const source = Object.getOwnPropertyDescriptor(prototype, 'src') ?? {};
  // cast: a setter's receiver is the element, and not its descriptor.
  intercept(source, 'set', (args, frame) => (args[0] = sourceOf(frame as Element, args[0])));
  Object.defineProperty(prototype, 'src', source);
  // Frames that come from `innerHTML` or a template pass neither hook.
  const look = (frame: Element): void => {
    const url = (frame.localName.endsWith('frame') && frame.getAttribute('src')) || '';
    // Its copy replaces the request.
    if (isOpaque(frame) && !url.startsWith(blobPrefix) && !/^(blob|data):/i.test(url)) return;
    const wanted = sourceOf(frame, url);
    if (wanted !== url) frame.setAttribute('src', wanted);
  };
  serveBlankFrames(place, policies, [
    { look },
    sandboxedFrames(place, policies),
    objects(place, policies),
  ]);
}
