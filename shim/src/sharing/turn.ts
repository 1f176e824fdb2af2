/** Decides which tab runs a service. Bundles use it too. */

/** How often a waiting tab looks at the locks, in milliseconds. */
const LOOK_MS = 2000;

/** The lock of a network's stack. Sites that were bundled by any release hold it. */
export function stackLock(network: string): string {
  return `backtab/bundle/${network}`;
}

/**
 * Resolves when this tab has a lock, which it keeps until the signal is aborted. No tab takes it by force, since
 * its holder may still be writing.
 *
 * @param stolen - Called if another script of the origin does.
 */
export async function takeTurn(
  lock: string,
  signal: AbortSignal,
  stolen: () => void,
): Promise<void> {
  // A worker cannot see its page enter the back/forward cache. Only a query makes Chromium evict that page.
  const timer = setInterval(() => void navigator.locks.query().catch(() => undefined), LOOK_MS);
  const released = new Promise((resolve) => signal.addEventListener('abort', resolve));
  await new Promise<void>((resolve, reject) => {
    const request: Promise<unknown> = navigator.locks.request(lock, { signal }, () => {
      request.catch(() => signal.aborted || stolen());
      resolve();
      return released;
    });
    request.catch(reject);
  }).finally(() => clearInterval(timer));
  signal.throwIfAborted();
}

/** Whether a page runs its scripts, is frozen in its tab, or has been closed or navigated away. */
export type PageState = 'active' | 'frozen' | 'left';

/** Reports each change of the page's state, until the signal is aborted. A worker sees none. */
export function watchPage(changed: (state: PageState) => void, signal?: AbortSignal): void {
  if (typeof document === 'undefined') return;
  let state: PageState = 'active';
  const on = (target: EventTarget, type: string, from: PageState[], to: PageState): void => {
    const listener = (): void => {
      if (from.includes(state)) changed((state = to));
    };
    target.addEventListener(type, listener, signal && { signal });
  };
  on(window, 'pagehide', ['active', 'frozen'], 'left');
  on(window, 'pageshow', ['left'], 'active');
  on(document, 'freeze', ['active'], 'frozen');
  on(document, 'resume', ['frozen'], 'active');
}
