/**
 * A frame whose `sandbox` lacks `allow-same-origin` has no origin, and so no service worker. It gets a copy of its
 * page as `srcdoc`, which stays in that sandbox.
 */
import { HELD_PAGE, HELD_PREFIX, keepsOrigin } from '../held-elements.ts';
import type { Place } from '../root-paths.ts';
import { warn } from '../warnings.ts';
import { nodeUrlOf, pathOf } from './copies.ts';
import { nextLoad, showLater, stopWaiting, type Watcher } from './embedded.ts';
import { allows, directiveOf, policiesOf } from './policies.ts';
import { SealedPage } from './sealed-page.ts';

/** What is known about a frame since the application has last given it a page. */
interface State {
  /** The attributes that backtab has changed: the application's value, and its own. */
  readonly changed: Map<string, readonly [string | null, string]>;
  /** The value of `srcdoc` that has been dealt with. */
  srcdoc: string | null;
  hasLoaded?: boolean;
}

/** Whether a frame's pages get no origin. */
export function isOpaque(frame: Element): boolean {
  const tokens = frame.localName === 'iframe' ? frame.getAttribute('sandbox') : null;
  return tokens !== null && !keepsOrigin(tokens);
}

/** Whether a `srcdoc` only stands for the frame's `src`. A clone of the frame has it too. */
function isCopy(srcdoc: string | null): boolean {
  return srcdoc?.startsWith(HELD_PAGE) ?? false;
}

/** Shows the node's pages in such frames. @param header - the page's Content-Security-Policy */
export function sandboxedFrames(place: Place, header: string): Watcher {
  const states = new WeakMap<Element, State>();
  const urlOf = (frame: Element): string | undefined =>
    nodeUrlOf(place, frame.getAttribute('src'), frame.baseURI);

  const fill = async (frame: HTMLElement, state: State): Promise<void> => {
    const set = (name: string, value: string): void => {
      const [original] = state.changed.get(name) ?? [
        name === 'srcdoc' ? state.srcdoc : frame.getAttribute(name),
      ];
      if (frame.getAttribute(name) !== value) frame.setAttribute(name, value);
      state.changed.set(name, [original, value]);
      state.srcdoc = frame.getAttribute('srcdoc');
    };
    const [url, inherited] = [urlOf(frame), policiesOf(header)];
    const written = isCopy(state.srcdoc) ? null : state.srcdoc;
    if (written !== state.srcdoc) state.changed.set('srcdoc', [null, HELD_PAGE]);
    let page: SealedPage | undefined;
    if (written !== null) page = SealedPage.ofText(place, written, frame.baseURI);
    else if (url && allows(inherited, 'frame', "'self'")) page = new SealedPage(place, url);
    // An editor would save the copy.
    if (page === undefined || frame.isContentEditable) {
      if (state.changed.delete('srcdoc')) frame.removeAttribute('srcdoc');
      else if (written !== null && !frame.hasAttribute('srcdoc'))
        frame.setAttribute('srcdoc', written);
      state.srcdoc = written;
      if (page === undefined) return;
      throw new Error('it is in editable content');
    }
    // This cancels a request to the real network.
    set('srcdoc', HELD_PAGE);
    const tokens = (): string[] => frame.getAttribute('sandbox')?.toLowerCase().match(/\S+/g) ?? [];
    const sealed = page.seal(inherited, tokens().includes('allow-scripts'));
    // Chromium can leave a frame empty that gets two values of `srcdoc` at once.
    await showLater(frame, Promise.all([sealed, nextLoad(frame)]), ([html]) => {
      // In a `<meta>` element, this directive has no effect.
      const kept = tokens().filter((token) =>
        page.policies.every((policy) => directiveOf(policy, 'sandbox')?.includes(token) ?? true),
      );
      if (kept.length < tokens().length) set('sandbox', kept.join(' '));
      if (isOpaque(frame)) set('srcdoc', written === null ? HELD_PAGE + html : html);
    });
  };

  return {
    look(frame, assigned) {
      const last = states.get(frame);
      const isChanged =
        last?.srcdoc !== frame.getAttribute('srcdoc') ||
        assigned.includes('src') ||
        // A copy must not load again with more rights than it was made for.
        (last.changed.size > 0 &&
          assigned.includes('sandbox') &&
          last.changed.get('sandbox')?.[1] !== frame.getAttribute('sandbox'));
      if (frame.localName !== 'iframe' || !isChanged) return;
      stopWaiting(frame);
      for (const [name, [original, own]] of [...(last?.changed ?? [])].reverse()) {
        if (frame.getAttribute(name) !== own) continue;
        frame.setAttribute(name, original ?? HELD_PAGE);
      }
      if (!isOpaque(frame) && isCopy(frame.getAttribute('srcdoc'))) frame.removeAttribute('srcdoc');
      const held = isOpaque(frame) ? frame.getAttribute(`${HELD_PREFIX}srcdoc`) : null;
      frame.removeAttribute(`${HELD_PREFIX}srcdoc`);
      const state = { changed: new Map(), srcdoc: frame.getAttribute('srcdoc') ?? held };
      states.set(frame, state);
      if (!isOpaque(frame)) return;
      fill(frame, state).catch((error: unknown) => {
        const name = pathOf(place, urlOf(frame) ?? 'its files');
        warn(place.siteUrl, `A sandboxed frame cannot show ${name} (${String(error)}).`);
      });
    },
    loaded(frame) {
      const state = states.get(frame);
      if (state === undefined || !isOpaque(frame)) return;
      const isBlank = state.srcdoc === null && !frame.getAttribute('src');
      if (isBlank || (state.hasLoaded && state.changed.size > 0))
        warn(
          place.siteUrl,
          "A link, form or script has navigated a frame whose sandbox lacks allow-same-origin. Browsers send that to the real network. To show a page of the application, set the frame's src.",
        );
      state.hasLoaded = true;
    },
  };
}
