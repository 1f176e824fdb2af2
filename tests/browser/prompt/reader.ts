import type { KeyInput, Page } from 'puppeteer-core';
import type { PromptElement, PromptState } from '../../../shim/src/prompt/index.ts';
import { blocksOf } from '../../packages/docs/blocks.ts';

/** The guide's examples. */
export const [guideHtml = '', guideModule = ''] = blocksOf('docs/guide/prompt.md').map(
  ({ text }) => text,
);

/** Returns a page with the guide's script tag, whose file is at `origin`. */
export function pageWith(body: string, origin = ''): string {
  const script = guideHtml.replace(/\n[^]*/, '').replace('src="', `src="${origin}`);
  return `<!doctype html><meta charset="utf-8"><link rel="icon" href="data:,">${script}${body}`;
}

/** Uses one element of a page with the mouse and the keyboard. */
export class Reader {
  readonly #page: Page;
  readonly #selector: string;

  constructor(page: Page, selector = 'backtab-prompt') {
    [this.#page, this.#selector] = [page, selector];
  }

  click(part: 'start' | 'stop' | 'terminal' | 'reader'): Promise<void> {
    return this.#page.locator(`${this.#selector} >>> #${part}`).click();
  }

  /** Waits for a text in the state, error and transcript, each of which begins a line. Resolves to all three. */
  async sees(text: string | RegExp): Promise<string> {
    const deadline = Date.now() + 120_000;
    for (;;) {
      const seen = await this.#page.evaluate((selector) => {
        const it = document.querySelector<PromptElement>(selector);
        return `${it?.state}\n${it?.shadowRoot?.getElementById('error')?.textContent}\n${it?.transcript}`;
      }, this.#selector);
      if (typeof text === 'string' ? seen.includes(text) : text.test(seen)) return seen;
      if (Date.now() > deadline) throw new Error(`waited for ${text}; the element shows: ${seen}`);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  }

  reaches(state: PromptState): Promise<string> {
    return this.sees(new RegExp(`^${state}`));
  }

  /** Pastes lines into the focused terminal, presses Enter, and waits for an answer. */
  async ask(lines: string, answer: string | RegExp): Promise<string> {
    await this.#page.evaluate((text) => {
      const paste = Object.assign(new Event('paste'), { clipboardData: { getData: () => text } });
      document.activeElement?.shadowRoot?.activeElement?.dispatchEvent(paste);
    }, lines);
    await this.#page.keyboard.press('Enter');
    return await this.sees(answer);
  }

  async press(modifier: 'Control' | 'Shift', key: KeyInput): Promise<void> {
    await this.#page.keyboard.down(modifier);
    await this.#page.keyboard.press(key);
    await this.#page.keyboard.up(modifier);
  }
}
