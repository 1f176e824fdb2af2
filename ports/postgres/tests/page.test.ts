/** PostgreSQL's card on the gallery page. */
import { test } from 'node:test';
import { openTab } from '../../../cli/src/browser/host/browser.ts';
import { shows } from '../../../site/demo-page.ts';
import { serveDemo } from '../../../site/serve.ts';
import { root } from '../../../tests/support/tool.ts';
import { startFreshBrowser } from '../../../tests/support/browser.ts';
import { browserSetting } from '../../../tests/support/settings.ts';

test('one click starts the server and psql, and a table survives a reload', async (t) => {
  const server = await serveDemo(root, 0);
  t.after(() => server.close());
  const fresh = await startFreshBrowser(browserSetting());
  t.after(() => fresh.close());
  const page = await openTab(fresh.browser);
  await page.setViewport({ width: 1280, height: 900 });
  const psql = 'backtab-prompt[label="psql"]';
  const startAndEnter = async (line: string, answer: string): Promise<void> => {
    await page.goto(`${server.url}gallery`);
    await page.locator('[data-program="postgres"] button').click();
    const clicked = performance.now();
    await shows(page, psql, 'postgres=#');
    t.diagnostic(`psql prompts ${(performance.now() - clicked).toFixed(0)} ms after the click`);
    await page.keyboard.type(`${line}\n`);
    await shows(page, psql, answer);
  };

  await startAndEnter('create table answers as select 6 * 7 as answer;', 'SELECT 1');
  await startAndEnter('table answers;', '42');
  await startAndEnter('select answer * 2 from answers;', '84');
});
