/** The page's half of `../last-event-id.ts`. */
import { SOURCE_MARK } from '../last-event-id.ts';

/** Makes each `EventSource` of this origin tell the service worker its last event ID. */
export function trackEventSources(): void {
  const lastIds = new Map<string, string>();
  navigator.serviceWorker.addEventListener('message', (event) => {
    const mark: unknown = event.data;
    if (typeof mark !== 'string' || !mark.startsWith(SOURCE_MARK)) return;
    event.stopImmediatePropagation();
    event.ports[0]?.postMessage(lastIds.get(mark) ?? '');
  });
  navigator.serviceWorker.startMessages();

  globalThis.EventSource = class extends EventSource {
    readonly #mark: string;
    readonly #track = (event: Event): void => {
      if (event instanceof MessageEvent) lastIds.set(this.#mark, event.lastEventId);
    };

    constructor(url: string | URL, options?: EventSourceInit) {
      const mark = SOURCE_MARK + crypto.randomUUID();
      const parsed = URL.parse(url, document.baseURI);
      super(parsed?.origin === location.origin ? new URL(mark, parsed) : url, options);
      this.#mark = mark;
      Object.defineProperty(this, 'url', { value: parsed?.href });
      for (const type of ['message', 'open', 'error']) super.addEventListener(type, this.#track);
    }

    override addEventListener(...args: Parameters<EventTarget['addEventListener']>): void;
    override addEventListener(...args: never[]): void;
    override addEventListener(...args: Parameters<EventTarget['addEventListener']>): void {
      // There is no listener for all types, so only events that the page listens to are seen.
      super.addEventListener(args[0], this.#track);
      EventTarget.prototype.addEventListener.apply(this, args);
    }

    override close(): void {
      lastIds.delete(this.#mark);
      super.close();
    }
  };
}
