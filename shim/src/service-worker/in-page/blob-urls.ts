/**
 * A frame or a worker with a `blob:` URL gets no service worker, or none that knows its node. It gets a URL below the
 * site's instead, which the gateway answers with the blob.
 */
import { BLOB_PATH, type Place } from '../root-paths.ts';
import { intercept } from './intercept.ts';
import { policiesOf } from './policies.ts';

/** What has begun to load does not mind if its URL is revoked, but the gateway reads the blob later. */
const REVOCATION_DELAY_MS = 60_000;

/**
 * Returns a function that gives the URL to load in place of another, if that is of a blob whose type starts so.
 *
 * @param policies - the page's Content-Security-Policy header, which the blob inherits
 */
export function trackBlobs(
  { siteUrl }: Place,
  policies: string,
): <T>(url: T, type: string) => T | string {
  const types = new Map<string, string>();
  const create = URL.createObjectURL.bind(URL);
  const revoke = URL.revokeObjectURL.bind(URL);
  URL.createObjectURL = (source) => {
    const url = create(source);
    if (source instanceof Blob) types.set(url, source.type);
    return url;
  };
  const used = new Set<unknown>();
  intercept(URL, 'revokeObjectURL', (args) => {
    types.delete(String(args[0]));
    if (!used.delete(args[0])) return;
    setTimeout(revoke, REVOCATION_DELAY_MS, args[0]);
    args[0] = '';
  });
  return (written, type) => {
    // A string could not take the place of a trusted type.
    if (typeof written !== 'string' && !(written instanceof URL)) return written;
    const [url = '', fragment = ''] = String(written).split(/(#.*)/s);
    if (!types.get(url)?.startsWith(type)) return written;
    used.add(url);
    const parts = [siteUrl + BLOB_PATH + url, ...policiesOf(policies).map(encodeURIComponent)];
    return parts.join('&policy=') + fragment;
  };
}
