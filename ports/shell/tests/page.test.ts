/** The shell's card on the gallery page, used by its keyboard. */
import { test } from 'node:test';
import { openTab } from '../../../cli/src/browser/host/browser.ts';
import { shows } from '../../../site/demo-page.ts';
import { serveDemo } from '../../../site/serve.ts';
import { root } from '../../../tests/support/tool.ts';
import { startFreshBrowser } from '../../../tests/support/browser.ts';
import { browserSetting } from '../../../tests/support/settings.ts';

test('the page has a terminal with job control', async (t) => {
  const server = await serveDemo(root, 0);
  t.after(() => server.close());
  const fresh = await startFreshBrowser(browserSetting());
  t.after(() => fresh.close());
  const page = await openTab(fresh.browser);
  await page.setViewport({ width: 1280, height: 900 });
  await page.goto(`${server.url}gallery`);
  const prints = (text: string) => shows(page, 'backtab-prompt', text);
  const enter = async (line: string, answer: string): Promise<void> => {
    await page.keyboard.type(`${line}\n`);
    await prints(answer);
  };
  const control = async (key: 'c' | 'z'): Promise<void> => {
    await page.keyboard.down('Control');
    await page.keyboard.press(key);
    await page.keyboard.up('Control');
  };

  await page.locator('[data-program="shell"] button').click();
  await prints('/home $');
  await enter('make -s -j', '1422 total');
  await page.keyboard.type('head -n 1 summ');
  await page.keyboard.press('Tab');
  await enter('', 'head -n 1 summary.txt');

  await enter(`sh -c 'echo job $((6 * 7)); exec tr a-z A-Z'`, 'job 42');
  await control('z');
  await prints('Stopped');
  await enter('fg\nresumed', 'RESUMED');
  await control('c');
  await prints('^C');
  await enter('echo status $?', 'status 130');

  await enter(
    `sh -c 'trap "echo resized \\$((6 * 7)); exit" WINCH; echo waits $((6 * 7)); read line'`,
    'waits 42',
  );
  await page.setViewport({ width: 1000, height: 900 });
  await prints('resized 42');

  await enter('sync; exit 3', 'exited with status 3');
  await page.locator('backtab-prompt >>> #start').click();
  await shows(page, 'backtab-prompt', 'running');
  await enter('tail -n 1 primes-10000.txt', '9973');
});
