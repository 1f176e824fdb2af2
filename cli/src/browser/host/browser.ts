import { launch, TargetType, type Browser, type Page } from 'puppeteer-core';
import { browserEnvironment, type BrowserName } from '../browsers.ts';
import { awaitRestoredPreferences } from './firefox-preferences.ts';
import { backendFlags } from './indexeddb-backend.ts';
import { sandboxProblem } from './sandbox.ts';
import { messageOf, ToolError } from '../../../../builder/errors.ts';
import { thisPlatform } from '../../../../builder/platform.ts';

/** How to start the browser of a profile. */
export interface LaunchOptions {
  browser: BrowserName;
  executable: string;
  /** The browser's own profile directory. */
  directory: string;
  headful: boolean;
  /** Slows tabs in the background down, as browsers do for people (default: no tab is). */
  throttled?: boolean;
  /** Whether DevTools is told of requests, and of every WebSocket message (default: it is). */
  reportsNetwork?: boolean;
}

/**
 * How long a browser may take for any one thing, in milliseconds: only one that hangs takes as long.
 * Puppeteer's own limits, from 30 s, are met by browsers that are well but share a slow machine.
 */
const patience = 300_000;

/** What backtab needs beyond puppeteer's own flags; nothing here talks to the outside. */
const chromiumFlags = [
  '--disable-quic',
  '--disable-component-update',
  '--no-default-browser-check',
];

/**
 * Puppeteer has Firefox put all pages into one process, so one that is started ahead for the next page, as
 * Firefox does otherwise, is never used: a quarter of what it takes to start.
 */
const firefoxPreferences = { 'dom.ipc.processPrelaunch.enabled': false };

/** Nobody sees what a Firefox without windows draws, which is a tenth of its work. */
const unseenFirefoxPreferences = { 'layout.frame_rate': 10 };

/** What puppeteer gives Chromium so that no tab is slowed down. */
const unthrottledFlags = [
  '--disable-background-timer-throttling',
  '--disable-backgrounding-occluded-windows',
  '--disable-renderer-backgrounding',
];

/**
 * Starts a browser under automation: Chromium over a CDP pipe (it ends by itself when the pipe
 * closes, so not even a killed host leaves it behind), Firefox over WebDriver BiDi.
 *
 * @throws Error with the browser's own first words when it does not start
 */
export async function launchBrowser(options: LaunchOptions): Promise<Browser> {
  const common = {
    executablePath: options.executable,
    env: browserEnvironment(options.executable, process.env),
    userDataDir: options.directory,
    headless: !options.headful,
    defaultViewport: null,
    timeout: patience,
    protocolTimeout: patience,
    networkEnabled: options.reportsNetwork ?? true,
    // Signals are the host's to handle: the browser must outlive none of its decisions.
    handleSIGINT: false,
    handleSIGTERM: false,
    handleSIGHUP: false,
  };
  if (options.browser === 'firefox') {
    const extraPrefsFirefox = options.headful
      ? firefoxPreferences
      : { ...firefoxPreferences, ...unseenFirefoxPreferences };
    await awaitRestoredPreferences(options.directory);
    return launch({ ...common, browser: 'firefox', extraPrefsFirefox });
  }
  // Chromium refuses to run its sandbox as root.
  const sandbox = thisPlatform().isRoot ? ['--no-sandbox'] : [];
  const browser = await launch({
    ...common,
    waitForInitialPage: false,
    browser: 'chrome',
    pipe: true,
    ignoreDefaultArgs: options.throttled === true ? unthrottledFlags : [],
    args: [...chromiumFlags, ...backendFlags(options.directory), ...sandbox],
  }).catch(async (error: unknown) => {
    const problem = sandbox.length === 0 ? await sandboxProblem(options.executable) : undefined;
    throw problem === undefined ? error : new ToolError(problem);
  });
  const firstTab = browser.waitForTarget((target) => target.type() === TargetType.PAGE, {
    timeout: patience,
  });
  try {
    await unlessEnded(browser, firstTab);
  } catch (error) {
    await browser.close();
    throw error;
  }
  return browser;
}

/**
 * Waits for something of a browser. Puppeteer waits for one that has crashed as long as for a slow one.
 *
 * @throws Error when the browser ends first
 */
export function unlessEnded<T>(browser: Browser, work: Promise<T>): Promise<T> {
  const ended = new Promise<never>((_resolve, reject) => {
    const fail = () => reject(new Error('the browser has crashed; start it manually to see why'));
    if (browser.connected) browser.once('disconnected', fail);
    else fail();
  });
  return Promise.race([work, ended]);
}

/** Opens an empty tab. */
export async function openTab(browser: Browser): Promise<Page> {
  const page = await browser.newPage();
  page.setDefaultTimeout(patience);
  return page;
}

/** How often a page is loaded before its failure counts. */
const loadAttempts = 5;

/**
 * Loads a page that has no title until its script runs. Chromium aborts its requests, even those to
 * loopback, whenever an address of the machine changes, as happens when a container starts.
 *
 * @throws Error when the page or its script cannot be loaded
 */
export async function loadPage(page: Page, url: string): Promise<void> {
  for (let attempt = 1; attempt <= loadAttempts; attempt++) {
    try {
      await page.goto(url, { waitUntil: 'domcontentloaded' });
      if ((await page.title()) !== '') return;
    } catch (error) {
      if (!messageOf(error).includes('net::ERR_')) throw error;
    }
    // From the same address, only the fragment would be visited.
    await page.goto('about:blank');
  }
  throw new Error(`the browser could not load its page from ${new URL(url).origin}; try again`);
}

/** Why the browser did not start, on one line: puppeteer's message holds what it wrote to stderr. */
export function startProblem(error: unknown): string {
  const [said = ''] = messageOf(error).split('TROUBLESHOOTING');
  return said.replaceAll(/\s+/g, ' ').trim().slice(0, 500);
}
