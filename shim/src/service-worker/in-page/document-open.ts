/** `document.open` has two meanings, and each gets past backtab's other hooks. */
import type { Realm } from './embedded.ts';
import { intercept } from './intercept.ts';

/** With three arguments it is `window.open`. An attribute such as `onclick` finds it first. */
export function forwardOpen(realm: Realm): void {
  const prototype: { open: () => unknown } = realm.Document.prototype;
  prototype.open = new Proxy(prototype.open, {
    apply: (open, page: Document, args: string[]): unknown =>
      args.length > 2 && page === realm.document
        ? realm.open(...args)
        : Reflect.apply(open, page, args),
  });
}

/**
 * Otherwise it empties the page, as a late `document.write` does, and removes all listeners. This adds those again
 * that the window gets until the returned function is called.
 */
export function keepListeners(): () => void {
  const { prototype } = EventTarget;
  // oxlint-disable-next-line typescript/unbound-method -- it is called with a receiver
  const listen = prototype.addEventListener;
  const added: unknown[][] = [];
  intercept<EventTarget>(prototype, 'addEventListener', (args, target?: EventTarget) => {
    // Another hook may have kept this one.
    if (prototype.addEventListener !== listen && (target ?? window) === window) added.push(args);
  });
  new MutationObserver(() => {
    for (const args of added) Reflect.apply(listen, window, args);
  }).observe(document, { childList: true });
  return () => void (prototype.addEventListener = listen);
}
