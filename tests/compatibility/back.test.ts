/** The frozen pages have a running stack when the visitor returns with Back. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { Pages } from '../support/pages.ts';
import { until } from '../support/until.ts';
import { frozenReleases } from './releases.ts';

const pages = await Pages.start('chromium');
after(() => pages.stop());

/** A new node answers, and not only the state says so. */
const ping = `import('backtab').then(async ({ network }) => {
  await network().waitForListener('kv', 6379);
  return stack.state('kv');
})`;

for (const version of Object.keys(frozenReleases)) {
  test(`the stack of a page for ${version} runs after Back`, async () => {
    const page = await pages.open();
    // The server marks its files `no-store`, which would keep the page out of the cache.
    await page.setContent(
      readFileSync(`${import.meta.dirname}/programs/${version}/back.html`, 'utf8'),
    );
    await until('the stack is up', () => page.evaluate(`'stack' in window`));
    await page.goto(`${pages.origin}/other`);
    await page.goBack();
    assert.ok(await page.evaluate(`'stack' in window`), 'the page has come from the cache');
    await until('the page is back', () => page.evaluate('window.isBack'));
    await until('the node runs', async () => (await page.evaluate(ping)) === 'running');
    await page.evaluate('stack.stop()');
    await page.close();
  });
}
