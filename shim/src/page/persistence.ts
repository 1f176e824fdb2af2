import { hasStorageMethod } from '../disk/index.ts';

/** The page's one request. */
let asked: Promise<unknown> | undefined;

/**
 * Asks the browser to keep the origin's disks until somebody deletes them: else it may remove them
 * when space runs out, and Safari does after seven days of use without a visit. Asks once for a page.
 *
 * Chromium and Safari decide by themselves. Firefox asks the user, who should know what for, so it is
 * left alone unless the page wants that.
 *
 * @param wanted - `true`: also where the user is asked; `false`: nowhere
 */
export function askForPersistence(wanted: boolean | undefined): void {
  const asksUser = navigator.userAgent.includes('Firefox/');
  if (asked !== undefined || !(wanted ?? !asksUser) || !isSecureContext) return;
  // Only pages can ask, and nodes can be spawned in their workers, too. Some WebKit builds lack the API.
  if (!hasStorageMethod('persist')) return;
  // A refusal leaves things as they were, and so does a page that may store nothing.
  asked = navigator.storage.persist().catch(() => undefined);
}
