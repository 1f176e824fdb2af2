/** For tests of a tab that is frozen. */
import type { Page } from 'puppeteer-core';
import { browserSetting } from '../../support/settings.ts';

export const inChromium = {
  skip: browserSetting() !== 'chromium' && 'it needs the DevTools protocol',
};

/** Defines `copies`, the set of the `blob:` URLs of workers' copies. A tab makes these when it has all other files. */
export const WATCH_COPIES = `{
  const { createObjectURL, revokeObjectURL } = URL;
  window.copies = new Set();
  URL.createObjectURL = (blob) => {
    const url = createObjectURL(blob);
    blob.text().then((code) => code.startsWith('addEventListener') && copies.add(url));
    return url;
  };
  URL.revokeObjectURL = (url) => (copies.delete(url), revokeObjectURL(url));
}`;

/** Freezes a tab, as a phone does, and resumes it with an empty HTTP cache. */
export async function freeze(tab: Page): Promise<void> {
  const session = await tab.createCDPSession();
  await session.send('Network.clearBrowserCache');
  for (const state of ['frozen', 'active'] as const)
    await session.send('Page.setWebLifecycleState', { state });
}
