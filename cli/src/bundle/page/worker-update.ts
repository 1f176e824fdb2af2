/** Browsers look for a new service worker only after the old one has served a page of the new site. */
import type { Manifest } from '../manifest.ts';
import { home } from './bundle.ts';
import { Downloads } from './downloads.ts';
import { find } from './view.ts';

/** After this time the site starts with the old worker, which may be busy for another tab, in milliseconds. */
const PATIENCE_MS = 10_000;

/** Replaces the service worker of another version of the site. Other visits make no request. It never rejects. */
export async function updateWorker(): Promise<void> {
  // cast: `backtab bundle` has written this type.
  const { serviceWorker } = JSON.parse(find('#manifest', HTMLScriptElement).text) as Manifest;
  const update = async (): Promise<void> => {
    if ((await new Downloads(home, 'service-worker').others([serviceWorker])).length === 0) return;
    const registration = await navigator.serviceWorker.getRegistration(new URL('node/', home));
    await registration?.update();
    const worker = registration?.installing ?? registration?.waiting;
    if (!worker) return;
    while (worker.state !== 'activated' && worker.state !== 'redundant')
      await new Promise((resolve) => (worker.onstatechange = resolve));
  };
  const timeout = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS));
  await Promise.race([update().catch(() => undefined), timeout]);
}
