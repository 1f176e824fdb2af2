/**
 * Browsers report no progress of an upload that a service worker takes, and Chromium not even its end. The worker has
 * the whole body immediately, so this reports it as sent.
 */
import type { Place } from '../root-paths.ts';
import { warn } from '../warnings.ts';
import { nodeUrlOf, pathOf } from './copies.ts';
import { intercept } from './intercept.ts';

const types = ['loadstart', 'progress', 'load', 'abort', 'error', 'timeout', 'loadend'];

/** Fires the events of `XMLHttpRequest.upload` for requests to nodes, and warns of those that reach none. */
export function reportUploads(place: Place): void {
  const uploads = new WeakMap<XMLHttpRequest, Upload>();
  const { prototype } = XMLHttpRequest;
  const property = Object.getOwnPropertyDescriptor(prototype, 'upload') ?? {};
  const native = { ...property };
  const uploadOf = (request: XMLHttpRequest): Upload => {
    // cast: this getter returns one.
    const upload =
      uploads.get(request) ?? new Upload(request, native.get?.call(request) as EventTarget);
    uploads.set(request, upload);
    return upload;
  };
  // These listeners must come before the page's.
  // cast: a getter's receiver is the request, and not its descriptor.
  intercept(property, 'get', (_args, request) => uploadOf(request as XMLHttpRequest));
  Object.defineProperty(prototype, 'upload', property);
  intercept(prototype, 'open', (args, request) => {
    const url = nodeUrlOf(place, URL.parse(String(args[1]), document.baseURI)?.href);
    uploadOf(request).reset(url !== undefined);
    if (url !== undefined && args.length > 2 && !args[2] && !('mozInnerScreenX' in window))
      warn(
        place.siteUrl,
        `This browser sends the synchronous XMLHttpRequest for ${pathOf(place, url.replace(/[?#].*/, ''))} to the web host. Make it asynchronous.`,
      );
  });
}

class Upload {
  readonly #target: EventTarget;
  /** The size of the body, while it is being sent. */
  #total: number | undefined;
  #isReported = false;

  constructor(request: XMLHttpRequest, target: EventTarget) {
    this.#target = target;
    this.reset(true);
    // Timers are slow in a hidden tab.
    request.addEventListener('readystatechange', () => request.status > 0 && this.#finish());
  }

  /** Prepares for a request. With a listener, one to another origin would need a preflight. */
  reset(isForNode: boolean): void {
    this.#total = undefined;
    this.#isReported = false;
    for (const type of types)
      this.#target[isForNode ? 'addEventListener' : 'removeEventListener'](type, this.#onevent);
  }

  readonly #onevent = (event: Event): void => {
    if (!event.isTrusted || !(event instanceof ProgressEvent)) return;
    if (event.type === 'load') this.#finish();
    if (this.#isReported) event.stopImmediatePropagation();
    this.#total = event.type === 'loadstart' ? event.total : undefined;
    if (event.type === 'loadstart') setTimeout(() => this.#finish());
  };

  #finish(): void {
    const total = this.#total;
    if (total === undefined) return;
    this.#total = undefined;
    this.#isReported = true;
    const sent = { lengthComputable: total > 0, loaded: total, total };
    for (const type of ['progress', 'load', 'loadend'])
      this.#target.dispatchEvent(new ProgressEvent(type, sent));
  }
}
