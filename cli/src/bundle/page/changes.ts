/**
 * Calls a function after each change of the site's page.
 *
 * In Chromium all observers share a change's record, which belongs to the window of the first callback. If that
 * were this window, the nodes that the application's own observer reads would fail its `instanceof HTMLElement`.
 * So the callback is one of the page's own functions.
 */
export function watchChanges(page: Document, onchange: () => void): MutationObserver {
  const inner = page.defaultView ?? window;
  const observer = new MutationObserver(inner.queueMicrotask.bind(inner, onchange));
  observer.observe(page, { childList: true, characterData: true, subtree: true });
  return observer;
}
