/** A browser that blocks a site's data refuses its Web Locks and IndexedDB too. */

/** The cause and the remedy. */
export const SITE_DATA_BLOCKED =
  "the browser blocks this page's site data (cookies and storage), which backtab needs; allow it in the browser's settings";

/** Only a page can tell without waiting. One with an opaque origin has another cause. */
export function isSiteDataBlocked(): boolean {
  if (typeof document === 'undefined' || ['null', 'file://'].includes(origin)) return false;
  try {
    Reflect.get(document.defaultView ?? {}, 'localStorage');
    return false;
  } catch {
    return true;
  }
}
