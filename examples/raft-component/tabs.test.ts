/** The example in real tabs, used through its page. `BACKTAB_TEST_BROWSER=firefox` chooses the browser. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Page } from 'puppeteer-core';
import { KillableBrowser } from '../../tests/support/killable-browser.ts';
import { browserSetting } from '../../tests/support/settings.ts';
import { until } from '../../tests/support/until.ts';
import { serve } from './serve.ts';

const name = browserSetting();

const entriesOf = (tab: Page): Promise<string[]> =>
  tab.$$eval('li', (items) => items.map((item) => item.textContent));

/** Resolves to the position that the page has acknowledged, or to nothing. */
async function submit(tab: Page, text: string): Promise<number | undefined> {
  await tab.$eval(
    'form',
    (form, value) => {
      (form['text'] as HTMLInputElement).value = value;
      form.requestSubmit();
    },
    text,
  );
  const result = await until('the form shows a result', () =>
    tab.$eval('output', ({ value }) => value || undefined),
  );
  const position = /^Committed as entry (\d+)/.exec(result)?.[1];
  return position === undefined ? undefined : Number(position);
}

const leaderOf = (tabs: Page[]): Promise<Page> =>
  until('a tab leads', async () => {
    for (const tab of tabs) if ((await tab.title()).endsWith('leads')) return tab;
    return undefined;
  });

test('the page has at most 100 lines', () => {
  const page = readFileSync(join(import.meta.dirname, 'index.html'), 'utf8');
  assert.ok(page.trimEnd().split('\n').length <= 100);
});

test(`${name}: acknowledged entries survive a closed leader and a killed browser`, async (t) => {
  const server = await serve(0);
  const browser = await KillableBrowser.start(name);
  t.after(async () => {
    await browser.stop();
    server.close().closeAllConnections();
  });
  const open = async (): Promise<Page> => {
    const tab = await browser.open();
    await tab.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    await until('the node runs', async () => (await tab.title()).startsWith('Node') || undefined);
    return tab;
  };
  const acknowledged = new Map<number, string>();
  let attempts = 0;
  const write = async (tabs: Page[]): Promise<void> => {
    for (const tab of [...tabs, ...tabs, ...tabs]) {
      await until('an entry is acknowledged', async () => {
        const text = `<b>entry</b> ${++attempts} für alle`;
        const position = await submit(tab, text);
        if (position === undefined) return undefined;
        assert.ok(!acknowledged.has(position), `position ${position} was acknowledged twice`);
        return acknowledged.set(position, text);
      });
    }
  };
  const check = async (tabs: Page[]): Promise<void> => {
    for (const tab of tabs) {
      const entries = await until('the tab has caught up', async () => {
        const all = await entriesOf(tab);
        return all.length >= Math.max(...acknowledged.keys()) ? all : undefined;
      });
      for (const [position, text] of acknowledged) assert.equal(entries[position - 1], text);
    }
  };

  const first = [await open(), await open(), await open()];
  await write(first);
  const leader = await leaderOf(first);
  await leader.close();
  const others = first.filter((tab) => tab !== leader);
  await write(others);
  // Only two disks have the last entries, and nothing has had time to write back.
  await browser.kill();

  const second = [await open(), await open()];
  await check(second);
  second.push(await open());
  await write(second);
  await check(second);
  assert.equal(acknowledged.size, 24);
});
