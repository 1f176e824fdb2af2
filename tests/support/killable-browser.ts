import { checkBackend, prepareProfile } from './profile.ts';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page, Target } from 'puppeteer-core';
import { findBrowser, type BrowserName } from '../../cli/src/browser/browsers.ts';
import { launchBrowser, openTab } from '../../cli/src/browser/host/browser.ts';
import { killTree, processTree } from '../../site/process-tree.ts';
import type * as backtab from '../../shim/src/index.ts';
import { PageServer } from './page-server.ts';

/**
 * What a test may end while a program runs: its worker, as `kill()` of the node does; its tab, as its
 * user does; the processes behind the browser's tabs, as a crash does; or every process of the browser.
 */
export type Victim = 'worker' | 'tab' | 'tab process' | 'browser';

/** How a program ended, as far as the test was told. */
export interface ProgramEnd {
  readonly status: number;
  readonly reason: backtab.ExitStatus['reason'];
  readonly message: string;
  readonly stdout: string;
  readonly stderr: string;
}

/** What the page tells of its program; `exited` comes last. */
type PageReport =
  | { readonly type: 'stdout' | 'stderr'; readonly text: string }
  | { readonly type: 'exited'; readonly status: backtab.ExitStatus };

/** A program in a tab of its own, seen from the test. */
export class TabProgram {
  /** Resolves, never rejects, when the program has ended or was killed. */
  readonly ended: Promise<ProgramEnd>;
  readonly page: Page;
  readonly #browser: KillableBrowser;
  readonly #end = Promise.withResolvers<ProgramEnd>();
  #stdout = '';
  #stderr = '';
  #hasEnded = false;
  #changed = Promise.withResolvers<undefined>();

  constructor(page: Page, browser: KillableBrowser) {
    this.page = page;
    this.#browser = browser;
    this.ended = this.#end.promise;
  }

  /** What has arrived of its standard output: a program that is killed may have printed more. */
  get stdout(): string {
    return this.#stdout;
  }

  /** What has arrived of its standard error. */
  get stderr(): string {
    return this.#stderr;
  }

  /** Resolves once standard output matches; rejects when the program ends without that. */
  async printed(pattern: RegExp): Promise<RegExpExecArray> {
    for (;;) {
      const match = pattern.exec(this.#stdout);
      if (match !== null) return match;
      if (this.#hasEnded) {
        throw new Error(
          `ended without printing ${String(pattern)}: ${JSON.stringify(await this.ended)}`,
        );
      }
      await this.#changed.promise;
    }
  }

  /** Kills the program with what it runs in; a browser that was killed starts anew when next used. */
  async kill(victim: Victim): Promise<void> {
    switch (victim) {
      case 'worker':
        await this.page.evaluate(() => globalThis.node.kill());
        await this.ended;
        await this.page.close();
        return;
      case 'tab':
        await this.page.close();
        break;
      case 'tab process':
        await this.#browser.crashTabs();
        await this.page.close();
        break;
      case 'browser':
        await this.#browser.kill();
        break;
    }
    this.#finish({ status: 137, reason: 'killed', message: `its ${victim} was killed` });
  }

  /** Takes what the page reports. */
  receive(report: PageReport): void {
    if (report.type === 'exited') {
      this.#finish({ ...report.status, message: report.status.message ?? '' });
    } else if (report.type === 'stdout') {
      this.#stdout += report.text;
    } else {
      this.#stderr += report.text;
    }
    this.#changed.resolve(undefined);
    this.#changed = Promise.withResolvers();
  }

  #finish(end: Pick<ProgramEnd, 'status' | 'reason' | 'message'>): void {
    const { status, reason, message } = end;
    this.#hasEnded = true;
    this.#end.resolve({ status, reason, message, stdout: this.#stdout, stderr: this.#stderr });
    this.#changed.resolve(undefined);
  }
}

/**
 * A real browser on a profile that outlasts being killed: the disks of one program are there for the
 * next, whatever ended the first. Each program runs in a tab of its own.
 */
export class KillableBrowser {
  readonly name: BrowserName;
  readonly profile = mkdtempSync(join(tmpdir(), 'backtab-killable-'));
  readonly #server: PageServer;
  #browser: Promise<Browser> | undefined;
  /** The browser itself, once it was needed. */
  #target: Target | undefined;
  #programs = 0;

  readonly #throttled: boolean;

  private constructor(name: BrowserName, server: PageServer, throttled: boolean) {
    this.name = name;
    this.#server = server;
    this.#throttled = throttled;
  }

  /**
   * @param options.isolated - as for {@link PageServer.start}
   * @param options.throttled - slows tabs in the background down, as browsers do for people
   */
  static async start(
    name: BrowserName,
    {
      throttled = false,
      ...served
    }: { isolated?: boolean; directory?: string; throttled?: boolean } = {},
  ): Promise<KillableBrowser> {
    return new KillableBrowser(name, await PageServer.start(served), throttled);
  }

  /** As {@link PageServer.receivers}. */
  get receivers(): PageServer['receivers'] {
    return this.#server.receivers;
  }

  /** As {@link PageServer.goOffline}. */
  goOffline(): ReturnType<PageServer['goOffline']> {
    return this.#server.goOffline();
  }

  /**
   * Bounds what the origin may store. Firefox has to be told before it starts, and always gives 10 MiB.
   */
  async limitStorage(bytes: number): Promise<void> {
    if (this.name === 'firefox') {
      const name = 'dom.quotaManager.temporaryStorage.fixedLimit';
      const line = `user_pref("${name}", ${Math.ceil(bytes / 1024)});\n`;
      writeFileSync(join(this.profile, 'prefs.js'), line, { flag: 'a' });
      return;
    }
    // The limit lasts as long as the session, which lasts as long as its tab.
    const page = await this.open();
    const session = await page.createCDPSession();
    const { origin } = this.#server;
    await session.send('Storage.overrideQuotaForOrigin', { origin, quotaSize: bytes });
  }

  /** A new tab on an empty page of the origin; starts the browser when it does not run. */
  async open(): Promise<Page> {
    prepareProfile(this.profile);
    this.#browser ??= launchBrowser({
      browser: this.name,
      executable: findBrowser(this.name, process.env),
      directory: this.profile,
      headful: false,
      throttled: this.#throttled,
    });
    const page = await openTab(await this.#browser);
    await page.goto(`${this.#server.origin}/`);
    return page;
  }

  /**
   * Starts a program in a new tab.
   *
   * @param options - as for `spawn`, with the program by its path from the checkout's root; only what
   *   JSON can carry
   */
  async run(options: backtab.SpawnOptions): Promise<TabProgram> {
    const page = await this.open();
    const program = new TabProgram(page, this);
    const reports = `/program/${++this.#programs}`;
    // cast: the page that is about to be told the path is the one that posts there.
    this.#server.receivers.set(reports, (posted) =>
      program.receive(JSON.parse(posted) as PageReport),
    );
    await page.evaluate(
      async (url, spawnOptions, path) => {
        const report = async (what: PageReport): Promise<void> => {
          await fetch(path, { method: 'POST', body: JSON.stringify(what) });
        };
        // cast: the package that the page serves is the one whose types are imported above.
        const { spawn } = (await import(url)) as typeof backtab;
        const node = spawn(spawnOptions);
        globalThis.node = node;
        void node.stdin.close();
        // What is printed while a report is on its way goes with the next.
        const follow = async (type: 'stdout' | 'stderr'): Promise<void> => {
          let text = '';
          let told = Promise.resolve();
          for await (const more of node[type].pipeThrough(new TextDecoderStream())) {
            if (text === '') {
              told = told.then(() => {
                const all = text;
                text = '';
                return report({ type, text: all });
              });
            }
            text += more;
          }
          await told;
        };
        void Promise.all([follow('stdout'), follow('stderr')])
          .then(() => node.exited)
          .then((status) => report({ type: 'exited', status }));
      },
      '/shim/dist/index.js',
      options,
      reports,
    );
    return program;
  }

  /** Ends the processes behind all tabs by SIGKILL. The browser goes on, and so do its databases. */
  async crashTabs(): Promise<void> {
    const browser = await this.#browser;
    const pid = browser?.process()?.pid;
    if (browser === undefined || pid === undefined) return;
    const tabs = processTree(pid).filter((child) => runsTabs(child));
    await Promise.all(tabs.map((tab) => killTree(tab)));
    if (this.name !== 'chromium') return;
    // Chromium keeps a process for the next tab, and gives it one that is dead until it has noticed.
    // Puppeteer forgets it when a tab goes at the wrong moment.
    this.#target ??= browser.target();
    const session = await this.#target.createCDPSession();
    for (;;) {
      const { processInfo } = await session.send('SystemInfo.getProcessInfo');
      if (!processInfo.some(({ id }) => tabs.includes(id))) break;
    }
    await session.detach();
  }

  /** Ends every process of the browser as SIGKILL does. The profile stays. */
  async kill(): Promise<void> {
    const browser = this.#browser;
    this.#browser = undefined;
    this.#target = undefined;
    const pid = (await browser)?.process()?.pid;
    if (pid !== undefined) await killTree(pid);
  }

  /** Ends the browser and removes its profile. */
  async stop(): Promise<void> {
    await this.kill();
    this.#server.stop();
    try {
      checkBackend(this.profile);
    } finally {
      rmSync(this.profile, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
    }
  }
}

/** Whether a browser's process runs the content of tabs: Chromium's and Firefox's say so differently. */
function runsTabs(pid: number): boolean {
  try {
    // Processes that rewrite their title put blanks where there was NUL.
    const options = readFileSync(`/proc/${pid}/cmdline`, 'latin1').split(/[\0 ]+/);
    return options.includes('--type=renderer') || options.at(-2) === 'tab';
  } catch {
    return false;
  }
}

/** What a program's page keeps. */
declare global {
  var node: backtab.Node;
}
