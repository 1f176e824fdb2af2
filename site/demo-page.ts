import type { Browser, Page } from 'puppeteer-core';
import { openTab } from '../cli/src/browser/host/browser.ts';

/** The titles of the page's panels. */
export type PanelTitle = 'C++ server' | 'C++ client';

/** A tab with the demo page, used as a person would: by what it shows, by keys and clicks. */
export class DemoPage {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  /** Opens the page in a new tab. Nothing is waited for but the page itself. */
  static async open(browser: Browser, url: string): Promise<DemoPage> {
    const page = await openTab(browser);
    // High enough that the terminals show what tests look for, whatever the fonts.
    await page.setViewport({ width: 1280, height: 1080 });
    await page.goto(url);
    return new DemoPage(page);
  }

  /** Waits until the server listens and the client has connected. */
  async ready(): Promise<void> {
    await this.printed('C++ server', 'ready to accept connections');
    await this.printed('C++ client', 'server:6379>');
  }

  /**
   * Waits until a node's terminal shows a text; a line break stands for the end of a row. Only the
   * last rows are there, how many is up to the page's layout and fonts.
   *
   * @param since - how the node's life before ended, when only what it printed since then counts
   */
  async printed(title: PanelTitle, text: string, since = ''): Promise<void> {
    await this.#waitFor(
      `the ${title} to print ${JSON.stringify(text)}`,
      (label, wanted, ending) => {
        const rows = document.querySelectorAll(
          `section.node[aria-label="${label}"] .xterm-rows > div`,
        );
        const shown = [...rows].map((row) => row.textContent.replaceAll('\u00a0', ' ').trimEnd());
        const start = shown.findLastIndex((row) => row.startsWith('['));
        if (ending !== '' && shown[start] !== `[${ending}]`) return false;
        return shown
          .slice(ending === '' ? 0 : start)
          .join('\n')
          .includes(wanted);
      },
      title,
      text,
      since,
    );
  }

  /** Waits until a node's panel shows a state. */
  async hasState(title: PanelTitle, state: string): Promise<void> {
    await this.#waitFor(
      `the ${title} to be "${state}"`,
      (label, wanted) =>
        document.querySelector(`section.node[aria-label="${label}"] .state`)?.textContent ===
        wanted,
      title,
      state,
    );
  }

  /** Waits until the disk's panel shows a text. */
  async diskShows(text: string): Promise<void> {
    await this.#waitFor(
      `the disk's panel to show ${JSON.stringify(text)}`,
      (wanted) => document.querySelector<HTMLElement>('#disk')?.innerText.includes(wanted) === true,
      text,
    );
  }

  /** Waits until a line of the network's panel matches. */
  async networkShows(pattern: RegExp): Promise<void> {
    await this.#waitFor(
      `the network's panel to show ${String(pattern)}`,
      (source) =>
        [...document.querySelectorAll<HTMLElement>('#network tbody tr')].some((row) =>
          new RegExp(source).test(row.innerText),
        ),
      pattern.source,
    );
  }

  /** Waits until the disk's panel shows another size than before `work`. */
  async diskChanges(work: () => Promise<void>): Promise<void> {
    const size = '#disk [data-part="size"]';
    const before = await this.page.$eval(size, (element) => element.textContent);
    await work();
    await this.#waitFor(
      `the disk's size to be no more ${before}`,
      (selector, old) => document.querySelector(selector)?.textContent !== old,
      size,
      before,
    );
  }

  /** Presses a button of the disk's panel, by its name; returns the bytes that it gives to save. */
  async download(button: string): Promise<Buffer> {
    // The panel looks at the disk now and then, so a file may be there before its button.
    await this.#waitFor(
      `the disk's panel to have the button ${JSON.stringify(button)}`,
      (name) =>
        [...document.querySelectorAll('#disk button')].some(
          (each) => (each.ariaLabel ?? each.textContent) === name,
        ),
      button,
    );
    return pressDownload(this.page, '#disk', button);
  }

  /** Chooses a file of this machine for the disk's Upload button, once that can be used. */
  async upload(path: string): Promise<void> {
    await this.page.bringToFront();
    await this.page.waitForSelector('#disk button[data-part="upload"]:enabled');
    const input = await this.page.$('#disk input[type="file"]');
    await input?.uploadFile(path);
  }

  /** Waits until the notice with this id is shown; returns its text. */
  async notice(id: string): Promise<string> {
    await this.page.bringToFront();
    const notice = await this.page.waitForSelector(`#${id}`, { visible: true });
    return (await notice?.evaluate((element) => element.textContent)) ?? '';
  }

  /** Presses a button of a node's panel. */
  async press(title: PanelTitle, button: 'start' | 'stop' | 'kill'): Promise<void> {
    await this.page.bringToFront();
    await this.page.click(`section.node[aria-label="${title}"] button[data-part="${button}"]`);
  }

  /** Types into the client's terminal. */
  async type(text: string): Promise<void> {
    await this.page.bringToFront();
    await this.page.click('section.node[aria-label="C++ client"] .xterm-screen');
    await this.page.keyboard.type(text);
  }

  /** Types a line into the client's terminal and waits for what stands below it then. */
  async ask(line: string, answer: string): Promise<void> {
    await this.type(line);
    await this.page.keyboard.press('Enter');
    await this.printed('C++ client', `> ${line}\n${answer}`);
  }

  async #waitFor(
    what: string,
    condition: (...values: string[]) => boolean,
    ...values: string[]
  ): Promise<void> {
    try {
      // A tab in the background draws nothing, so its terminals would never show anything new.
      await this.page.bringToFront();
      await this.page.waitForFunction(condition, {}, ...values);
    } catch (error) {
      const seen = await this.page.evaluate(() => document.body.innerText);
      throw new Error(`waited for ${what} in vain; the page shows:\n${seen}`, { cause: error });
    }
  }
}

/**
 * Gives the next pages of a tab a slow display: they draw every 50 ms, where drawing would take more of
 * the processor than what they show.
 */
export async function drawSeldom(page: Page): Promise<void> {
  await page.evaluateOnNewDocument(() => {
    // In the background there are none, as ever.
    const request = globalThis.requestAnimationFrame.bind(globalThis);
    const waiting = new Map<number, FrameRequestCallback>();
    let last = 0;
    globalThis.requestAnimationFrame = (draw) => {
      const frame = ++last;
      waiting.set(frame, draw);
      const run = (now: number): void => {
        waiting.get(frame)?.(now);
        waiting.delete(frame);
      };
      setTimeout(() => request(run), 50);
      return frame;
    };
    globalThis.cancelAnimationFrame = (frame) => void waiting.delete(frame);
  });
}

/** Presses a button within a part of a page, and returns the file that it gives. */
export async function pressDownload(page: Page, within: string, button: string): Promise<Buffer> {
  const url = await page.evaluate(
    async (where, name) => {
      const saved = new Promise<string>((resolve) => {
        // What the browser itself does with the link is not the page's part.
        HTMLAnchorElement.prototype.click = function () {
          // From here on it is HTMLElement's again.
          Reflect.deleteProperty(HTMLAnchorElement.prototype, 'click');
          resolve(this.href);
        };
      });
      [...document.querySelectorAll<HTMLButtonElement>(`${where} button`)]
        .find((each) => (each.ariaLabel ?? each.textContent) === name)
        ?.click();
      const file = await (await fetch(await saved)).blob();
      return new Promise<string>((resolve) => {
        const reader = new FileReader();
        // cast: that is what readAsDataURL gives.
        reader.onload = () => resolve(reader.result as string);
        reader.readAsDataURL(file);
      });
    },
    within,
    button,
  );
  return Buffer.from(url.slice(url.indexOf(',') + 1), 'base64');
}

/** Waits until a part of the page shows a text. For `<backtab-prompt>`, that is in its shadow tree. */
export async function shows(page: Page, selector: string, text: string): Promise<void> {
  await page.waitForFunction(
    (where, wanted) => {
      const part = document.querySelector<HTMLElement>(where);
      const shown = part?.shadowRoot?.querySelector('div') ?? part;
      return shown?.innerText.replaceAll('\u00a0', ' ').includes(wanted);
    },
    {},
    selector,
    text,
  );
}

/** Waits until the site in the frame shows a text. */
export async function siteShows(page: Page, text: string): Promise<void> {
  await page.waitForFunction(
    (wanted) => frames[0]?.document.querySelector('body')?.innerText.includes(wanted),
    {},
    text,
  );
}
