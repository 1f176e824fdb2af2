/** Finds the elements that show other documents, and holds their `load` events while backtab fetches for them. */

/** A window with the constructors of its own realm. */
export type Realm = Window & typeof globalThis;

/** What is done with such an element. */
export interface Watcher {
  /** Called after any change of its tree. @param assigned - its attributes that have been set since the last call */
  look(element: HTMLElement, assigned: readonly unknown[]): void;
  /** Called before the element's own listeners for `load`. */
  loaded?(element: HTMLElement, event: Event): void;
}

const SELECTOR = 'iframe, frame, object, embed';

/** The browser's own method. backtab's shadow trees are not watched. */
// oxlint-disable-next-line typescript/unbound-method -- it is called with a receiver
const { attachShadow } = Element.prototype;

/** The latest work for each element that is waiting for its content. */
const waiting = new WeakMap<Element, unknown>();

/** What resolves each frame's {@link nextLoad}. */
const onloads = new WeakMap<Element, () => void>();

/** How long that waits, in milliseconds. A lazy frame may never load. */
const LOAD_PATIENCE_MS = 500;

/** Resolves when a frame has loaded, also if its event is held. */
export function nextLoad(frame: Element): Promise<void> {
  return new Promise((resolve) => {
    onloads.set(frame, resolve);
    setTimeout(resolve, LOAD_PATIENCE_MS);
  });
}

/** Watches a window's document, and the shadow trees that its scripts attach. */
export function watchEmbedded(realm: Realm, watchers: readonly Watcher[]): void {
  const onsettled = (event: Event): void => {
    // cast: only elements and the document get these events.
    const element = event.target as HTMLElement;
    if (!event.isTrusted || !SELECTOR.split(', ').includes(element.localName)) return;
    onloads.get(element)?.();
    if (waiting.has(element)) event.stopImmediatePropagation();
    else if (event.type === 'load') for (const each of watchers) each.loaded?.(element, event);
  };
  const watch = (root: Document | ShadowRoot): void => {
    const scan = (records: MutationRecord[]): void => {
      // `document.open` removes listeners.
      for (const type of ['load', 'error']) root.addEventListener(type, onsettled, true);
      for (const element of root.querySelectorAll<HTMLElement>(SELECTOR)) {
        const own = records.filter(({ target }) => target === element);
        const assigned = own.map(({ attributeName }) => attributeName);
        for (const each of watchers) each.look(element, assigned);
      }
    };
    const attributeFilter = ['src', 'srcdoc', 'sandbox', 'data'];
    new MutationObserver(scan).observe(root, { childList: true, subtree: true, attributeFilter });
    scan([]);
  };
  watch(realm.document);
  // oxlint-disable-next-line typescript/unbound-method -- the proxy passes the receiver on
  realm.Element.prototype.attachShadow = new Proxy(realm.Element.prototype.attachShadow, {
    apply(attach, host: Element, [init]: [ShadowRootInit]): ShadowRoot {
      const root = attach.call(host, init);
      watch(root);
      return root;
    },
  });
}

/** Calls `show` with an element's content, unless it has got other content by then. Its page's `load` waits too. */
export async function showLater<T>(
  element: Element,
  content: Promise<T>,
  show: (content: T) => void,
): Promise<void> {
  waiting.set(element, content);
  const holder = delayLoad(element.ownerDocument);
  try {
    const result = await content;
    if (waiting.get(element) !== content) return;
    waiting.delete(element);
    show(result);
  } finally {
    // By then the element itself delays the event.
    setTimeout(() => holder?.remove());
  }
}

/** Fires `error`, in place of the events that differ by browser. */
export function fail(element: Element): void {
  waiting.set(element, undefined);
  element.dispatchEvent(new Event('error'));
}

/** Ends {@link showLater} and {@link fail}. */
export function stopWaiting(element: Element): void {
  waiting.delete(element);
}

/** Adds an element until whose removal the page does not finish loading: it has a frame with an open document. */
function delayLoad(page: Document): Element | undefined {
  if (page.readyState === 'complete') return undefined;
  const [holder, frame] = [page.createElement('span'), page.createElement('iframe')];
  attachShadow.call(holder, { mode: 'closed' }).append(frame);
  page.head.append(holder);
  frame.contentDocument?.open();
  return holder;
}
