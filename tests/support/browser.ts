import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'puppeteer-core';
import { findBrowser, type BrowserName } from '../../cli/src/browser/browsers.ts';
import { launchBrowser } from '../../cli/src/browser/host/browser.ts';
import { killTree } from '../../site/process-tree.ts';
import { prepareProfile } from './profile.ts';

/** A real headless browser on a fresh profile. */
export interface FreshBrowser {
  readonly browser: Browser;
  /** Ends the browser and removes its profile. */
  close(): Promise<void>;
}

/** Starts a browser the way the command-line tool does. */
export async function startFreshBrowser(
  name: BrowserName,
  reportsNetwork = true,
): Promise<FreshBrowser> {
  const directory = mkdtempSync(join(tmpdir(), 'backtab-browser-'));
  prepareProfile(directory);
  const executable = findBrowser(name, process.env);
  const options = { browser: name, executable, directory, headful: false, reportsNetwork };
  const browser = await launchBrowser(options);
  return {
    browser,
    close: async () => {
      // A browser that is asked to end leaves processes that write to the profile for a while.
      const pid = browser.process()?.pid;
      if (pid !== undefined) await killTree(pid);
      rmSync(directory, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
    },
  };
}
