/** The first card of the gallery page. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openTab } from '../../../cli/src/browser/host/browser.ts';
import { shows } from '../../../site/demo-page.ts';
import { serveDemo } from '../../../site/serve.ts';
import { root } from '../../../tests/support/tool.ts';
import { startFreshBrowser } from '../../../tests/support/browser.ts';
import { browserSetting } from '../../../tests/support/settings.ts';

const [alice, bob] = ['backtab-prompt[label="alice"]', 'backtab-prompt[label="bob"]'];

test('the steps make one psql wait for the other, and the result survives a reload', async (t) => {
  const server = await serveDemo(root, 0);
  t.after(() => server.close());
  const fresh = await startFreshBrowser(browserSetting());
  t.after(() => fresh.close());
  const page = await openTab(fresh.browser);
  page.setDefaultTimeout(180_000);
  await page.setViewport({ width: 1280, height: 900 });
  const start = async (): Promise<void> => {
    await page.goto(`${server.url}gallery`);
    await page.locator('#cards > li:first-child button').click();
    await shows(page, alice, 'alice=#');
    await shows(page, bob, 'bob=#');
  };
  const step = (number: number) => page.locator(`#steps li:nth-child(${number}) button`).click();
  const textOf = (node: string) =>
    page.$eval(node, (it) => it.shadowRoot?.querySelector('div')?.innerText ?? '');

  await start();
  await step(1);
  await shows(page, alice, 'SELECT 1');
  await step(2);
  await shows(page, alice, 'UPDATE 1');
  await step(3);
  // Bob's statement may not have reached the lock yet.
  do {
    await step(4);
    await shows(page, alice, 'row');
  } while (!/\d+\s\|\s\{\d+\}/.test(await textOf(alice)));
  assert.doesNotMatch(await textOf(bob), /UPDATE.1/);
  await step(5);
  await shows(page, bob, ' 95\n');

  await start();
  await page.keyboard.type('SELECT 2 * balance FROM account;\n');
  await shows(page, bob, ' 190\n');
});
