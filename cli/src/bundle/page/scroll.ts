/** The frame gets its page long after a reload, as a new navigation, so the browser restores no scroll position. */
import { OWN_PREFIX } from './storage/notes.ts';

/** Where a page of the site was scrolled to. */
export interface Position {
  readonly path: string;
  readonly left: number;
  readonly top: number;
}

/** The history entry cannot keep it, because browsers ignore changes of that while a page unloads. */
const KEY = `${OWN_PREFIX}1/scroll${location.pathname}`;

/** How long after its `load` event a page may still grow to the position, in milliseconds. */
const GROWTH_MS = 3000;

/** Keeps a position for the next page in this tab. */
export function keepPosition(position: Position | undefined): void {
  try {
    if (position) sessionStorage.setItem(KEY, JSON.stringify(position));
    else sessionStorage.removeItem(KEY);
  } catch {
    // The application has used up the quota.
  }
}

/** Returns the kept position, if a reload or the history has led here. */
export function keptPosition(): Position | undefined {
  const [entry] = performance.getEntriesByType('navigation');
  const isReturn = entry && 'type' in entry && entry.type !== 'navigate';
  // The first access to the storage blocks, which an ordinary visit is spared.
  const text = isReturn ? sessionStorage.getItem(KEY) : null;
  // cast: `keepPosition` has written it.
  return text === null ? undefined : (JSON.parse(text) as Position);
}

/** Scrolls a loading page to a position while it grows, until the visitor or its scripts take over. */
export function restorePosition(inner: Window, { left, top }: Position): void {
  const page = inner.document;
  let isOver = false;
  /** Where the last attempt has ended. */
  let reached: number | undefined;
  const stop = (): void => void (isOver = true);
  for (const type of ['wheel', 'keydown', 'pointerdown', 'pagehide'])
    inner.addEventListener(type, stop, { capture: true, passive: true, once: true });
  const attempt = (): void => {
    if (isOver || page.defaultView === null || (reached ?? inner.scrollY) !== inner.scrollY) return;
    inner.scrollTo({ left, top, behavior: 'instant' });
    // Until then, the browser may still jump to the URL's fragment.
    if (page.readyState === 'complete') {
      if (reached === undefined) setTimeout(stop, GROWTH_MS);
      reached = inner.scrollY;
      if (Math.abs(reached - top) < 1) stop();
    }
  };
  const repeat = (): void => {
    attempt();
    if (!isOver) requestAnimationFrame(repeat);
  };
  page.addEventListener('readystatechange', attempt);
  repeat();
}
