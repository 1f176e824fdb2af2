import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { inflateSync } from 'node:zlib';
import type { Page } from 'puppeteer-core';

/** Waiting ends only if something is broken. */
const PATIENCE_MS = 30_000;

/** Waits until `read` resolves to this value. It may fail meanwhile, as it does during a navigation. */
export async function becomes(read: () => unknown, expected: unknown): Promise<void> {
  const deadline = Date.now() + PATIENCE_MS;
  for (;;) {
    const seen: unknown = await Promise.resolve().then(read).catch(String);
    if (isDeepStrictEqual(seen, expected)) return;
    if (Date.now() > deadline) assert.deepEqual(seen, expected);
    await delay(25);
  }
}

/** A tab with the application, directly or in the frame of a bundle's page. */
export class Tab {
  readonly page: Page;
  readonly #site: string;

  constructor(page: Page, isFramed: boolean) {
    this.page = page;
    this.#site = isFramed ? 'frames[0]' : 'window';
  }

  /** Evaluates a script in the application's page. */
  evaluate(script: string): Promise<unknown> {
    return this.page.evaluate(`${this.#site}.eval(${JSON.stringify(script)})`);
  }

  /** Starts a script that may leave the application's page. */
  async run(script: string): Promise<void> {
    await this.evaluate(`void setTimeout(() => { ${script} })`);
  }

  /** Adds HTML to the application's page, and clicks its link or button. */
  click(html: string): Promise<void> {
    return this.run(`const box = document.createElement('div');
      box.innerHTML = ${JSON.stringify(html)};
      document.body.prepend(box);
      box.querySelector('a, button').click()`);
  }

  /** Waits until the application's page has loaded as the response to this method and path. */
  shows(request: string): Promise<void> {
    const line = `!self.isOld && !frameElement?.closest('[hidden], [aria-busy=true]') &&
      document.readyState === 'complete' &&
      /posts=\\d+ (.*) HTTP/.exec(document.body.textContent)[1]`;
    return becomes(() => this.evaluate(line), request);
  }

  /** Reloads the tab. */
  async reload(): Promise<void> {
    await this.evaluate('self.isOld = true');
    await this.page.evaluate('void setTimeout(() => location.reload())');
  }

  /** Reloads the tab as the browser's button does, which in Firefox differs from a script's reload. */
  async reloadByButton(): Promise<void> {
    await this.evaluate('self.isOld = true');
    // Puppeteer can miss the end of a navigation in Firefox.
    this.page.reload().catch(() => undefined);
  }

  /** Prints the tab as the browser's menu does, and resolves to the number of sheets. */
  async print(): Promise<number> {
    const pdf = Buffer.from(await this.page.pdf({ preferCSSPageSize: true })).toString('latin1');
    // Firefox compresses the objects.
    const objects = pdf.replace(/\/ObjStm[^]*?stream\r?\n([^]*?)endstream/g, (_all, data: string) =>
      inflateSync(Buffer.from(data, 'latin1')).toString('latin1'),
    );
    return objects.match(/\/Type\s*\/Page\b/g)?.length ?? 0;
  }

  /** Waits until the tab's address names this path, and the tab has this title. */
  isAt(path: string, title: string): Promise<void> {
    const shown =
      this.#site === 'window'
        ? 'location.href.slice(location.origin.length)'
        : `location.hash.slice(1) || '/'`;
    return becomes(() => this.page.evaluate(`[${shown}, document.title]`), [path, title]);
  }

  /** Moves in the tab's history. */
  async go(steps: number): Promise<void> {
    await this.page.evaluate(`void setTimeout(() => history.go(${steps}))`);
  }
}
