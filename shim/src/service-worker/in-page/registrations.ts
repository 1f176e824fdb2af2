/**
 * Sites that once had a service worker remove all registrations and caches of their origin. Here those are
 * backtab's, with the node's cookies, and those of the host's other sites.
 */
import type { Place } from '../root-paths.ts';
import { warn } from '../warnings.ts';

/** Makes the page look like one of a site that has no service worker, and cannot get one. */
export function hideRegistrations({ siteUrl }: Place): void {
  const container = ServiceWorkerContainer.prototype;
  container.getRegistrations = () => Promise.resolve([]);
  container.getRegistration = () => Promise.resolve(undefined);
  container.register = (url) => {
    const sentence = `The service worker ${String(url)} is not registered, because browsers would fetch it from the web host. The application runs without it.`;
    warn(siteUrl, sentence);
    return Promise.reject(new DOMException(sentence, 'SecurityError'));
  };
  // `ready` still resolves to backtab's.
  ServiceWorkerRegistration.prototype.unregister = () => Promise.resolve(true);
  const keys = caches.keys.bind(caches);
  caches.keys = async () => (await keys()).filter((name) => !name.startsWith('backtab/'));
}
