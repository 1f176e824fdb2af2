/** A deploy may remove the files that an open tab has yet to load. Its user then has nothing to correct. */
import { HTML_INSTEAD } from '../hosting.ts';

/** The other remedy for a file of a package that a page cannot load. */
export const OR_RELOAD = 'or reload the page if the site has changed';

/** How web hosts answer for a file that they lack. Object stores say 403. */
const missingFile = new RegExp(`HTTP 4(03|04|10)|${HTML_INSTEAD}|Content-Type "text/html`);

/**
 * Adds that remedy to a node's error, if a file of a package is missing.
 *
 * @param isServer - Whether the node's program and images belong to a package too.
 */
export function withReloadHint(message: string, isServer: boolean): string {
  const isOurs = isServer || /cannot load the (worker script|code that)/.test(message);
  return isOurs && missingFile.test(message) ? `${message}, ${OR_RELOAD}` : message;
}
