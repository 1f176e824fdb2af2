/**
 * Browsers never ask a service worker for the file of an `<object>` or an `<embed>`. A file that needs nothing else
 * is shown as a copy. For any other, a frame stands in for the element, so the file keeps its URL and its policy.
 */
import { HELD_PREFIX } from '../held-elements.ts';
import { belowRoot, type Place } from '../root-paths.ts';
import { warn } from '../warnings.ts';
import { MISSING, nodeUrlOf, pathOf } from './copies.ts';
import { fail, showLater, stopWaiting, type Watcher } from './embedded.ts';
import { allows, policiesOf, policiesOfResponse } from './policies.ts';

/** What may make an SVG file load another file. */
const REFERENCE = /(?:href\s*=|src\s*=|url\()(?!\s*["']?(?:#|data:))|@import|<script/i;

/** What the node has answered. */
interface Answer {
  readonly blob: Blob;
  /** Whether a copy would behave differently. */
  readonly needsUrl: boolean;
}

/** Shows the node's files in such elements. @param header - the page's Content-Security-Policy */
export function objects(place: Place, header: string): Watcher {
  /** The value that backtab has left in each element's attribute, and what undoes its other changes. */
  const states = new WeakMap<Element, { value: string | null; undo?: () => void }>();
  const look = (element: HTMLElement): void => {
    const name = { object: 'data', embed: 'src' }[element.localName];
    if (name === undefined) return;
    const held = element.getAttribute(HELD_PREFIX + name);
    element.removeAttribute(HELD_PREFIX + name);
    const value = element.attributes.getNamedItem(name)?.value ?? held;
    const last = states.get(element);
    if (last?.value === value) return;
    last?.undo?.();
    stopWaiting(element);
    for (const each of [name, 'getAttribute']) Reflect.deleteProperty(element, each);
    const state: NonNullable<typeof last> = { value };
    states.set(element, state);
    const url = nodeUrlOf(place, value, element.baseURI);
    const policies = policiesOf(header);

    const refuse = (why: string): void =>
      warn(
        place.siteUrl,
        `<${element.localName}> cannot show ${pathOf(place, url ?? '')}: ${why}.`,
      );
    // An editor would save the changes.
    const isEdited = url !== undefined && element.parentElement?.isContentEditable;
    if (isEdited) refuse('it is in editable content');
    if (url === undefined || isEdited || !allows(policies, 'object', "'self'")) {
      if (held !== null && value === held) element.setAttribute(name, held);
      return;
    }
    element.removeAttribute(name);
    reinsert(element);
    keepReadable(element, name, value, belowRoot(place, url));
    state.value = null;
    // Without fallback content, nothing depends on a page's status, so only its frame asks for it.
    const isPage = element.getAttribute('type') === 'text/html' || /^[^?#]*\.html?\b/.test(url);
    const answer =
      isPage && !element.hasChildNodes()
        ? Promise.resolve({ blob: new Blob(), needsUrl: true })
        : ask(url).catch(() => refuse('the page could not fetch it'));
    void showLater(element, answer, (file) => {
      let copy = MISSING;
      if (file?.blob.type.startsWith('application/pdf')) {
        refuse('browsers show no PDF file in a sandbox. Link to it as an attachment');
      } else if (file && !file.needsUrl && policies.length === 0) {
        copy = URL.createObjectURL(file.blob) + new URL(url).hash;
        // A clone of the element may still need the copy, so only a new value ends it.
        state.undo = () => URL.revokeObjectURL(copy.replace(/#.*/, ''));
      } else if (file && allows(policies, 'frame', "'self'")) {
        state.undo = standIn(element, url);
        return;
      } else if (file) refuse("that needs a frame. Add 'self' to the policy's frame-src");
      element.setAttribute(name, (state.value = copy));
      reinsert(element);
      if (copy === MISSING) fail(element);
    });
  };
  return { look };
}

/** Chromium does not act on each change of such an element's URL. */
function reinsert(element: Element): void {
  element.parentNode?.insertBefore(element, element.nextSibling);
}

/** Resolves to undefined for an error status. */
async function ask(url: string): Promise<Answer | undefined> {
  const response = await fetch(url);
  const blob = await response.blob();
  if (!response.ok) return undefined;
  const needsUrl =
    policiesOfResponse(response).length > 0 ||
    /^attachment/i.test(response.headers.get('content-disposition') ?? '') ||
    !/^(image|audio|video)\/|^text\/plain/.test(blob.type) ||
    (blob.type.includes('svg') && REFERENCE.test(await blob.text()));
  return { blob, needsUrl };
}

/** Lets scripts go on reading an attribute's former value. */
function keepReadable(element: Element, name: string, written: string | null, url: string): void {
  const read = element.getAttribute.bind(element);

  element.getAttribute = (wanted) => (wanted === name ? written : read(wanted));
  const set = (value: string): void => element.setAttribute(name, value);
  Object.defineProperty(element, name, { configurable: true, get: () => url, set });
}

/** Hides an element, and puts a frame with its style beside it. Returns what undoes that. */
function standIn(element: HTMLElement, url: string): () => void {
  const frame = Object.assign(document.createElement('iframe'), { src: url, title: element.title });
  const style = getComputedStyle(element);
  const [shown, written] = [style.display, element.style.display];
  // The computed lengths of hidden elements keep their percentages.
  element.style.display = frame.style.display = 'none';
  element.after(frame);
  const own = getComputedStyle(frame);
  const values = [...style].map((name) => [name, style.getPropertyValue(name)] as const);
  for (const [name, value] of values.filter(([key, one]) => own.getPropertyValue(key) !== one))
    frame.style.setProperty(name, value);
  frame.style.display = shown;
  const members = {
    contentDocument: () => frame.contentDocument,
    contentWindow: () => frame.contentWindow,
    getSVGDocument: () => () => frame.getSVGDocument(),
  };
  for (const [name, get] of Object.entries(members))
    Object.defineProperty(element, name, { configurable: true, get });
  frame.onload = () => {
    fitImage(frame, style);
    element.dispatchEvent(new Event('load'));
  };
  const removal = new MutationObserver(() => {
    if (element.parentNode === frame.parentNode) return;
    frame.remove();
    // It starts anew wherever it is inserted.
    element.setAttribute(element.localName === 'object' ? 'data' : 'src', url);
  });
  removal.observe(element.parentNode ?? element, { childList: true });
  return () => {
    removal.disconnect();
    frame.remove();
    element.style.display = written;
    for (const name of Object.keys(members)) Reflect.deleteProperty(element, name);
  };
}

/** Unlike a frame, an element without a size takes that of its image. */
function fitImage(
  { contentDocument: page, style }: HTMLIFrameElement,
  wanted: CSSStyleDeclaration,
): void {
  if (!page?.contentType.startsWith('image/')) return;
  const [svg, image] = [page.querySelector('svg'), page.querySelector('img')];
  const pixels = (length?: SVGLength): number | undefined =>
    length?.unitType === SVGLength.SVG_LENGTHTYPE_PERCENTAGE ? undefined : length?.value;
  const width = svg ? pixels(svg.width.baseVal) : image?.naturalWidth;
  const height = svg ? pixels(svg.height.baseVal) : image?.naturalHeight;
  const box = svg
    ?.getAttribute('viewBox')
    ?.trim()
    .split(/[\s,]+/);
  style.aspectRatio ||= (width && height ? [width, height] : (box?.slice(2) ?? [])).join('/');
  if (wanted.width === 'auto' && wanted.height === 'auto' && style.aspectRatio !== '')
    style.width = width ? `${width}px` : '100%';
}
