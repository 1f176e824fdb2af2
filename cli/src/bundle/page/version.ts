/** A new version of a site removes the files of the old one, which a cached page or an open tab may still need. */

/** index.html defines this, because the page's scripts can be among those files. */
declare const reloadIfReplaced: () => Promise<void>;

/** Call it after a failure. It loads the site's new version if there is one, and otherwise calls `report`. */
export function upgradeOr(report?: () => void): void {
  void reloadIfReplaced().then(report);
}
