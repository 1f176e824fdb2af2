/** Removing a large file frees its space. `BACKTAB_TEST_BROWSER=firefox` chooses the browser. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import type { Page } from 'puppeteer-core';
import type * as disks from '../../browser/e2e/support/disk-in-page.ts';
import { KillableBrowser } from '../../support/killable-browser.ts';
import { browserSetting } from '../../support/settings.ts';
import { until } from '../../support/until.ts';

const name = browserSetting();
const MEBIBYTES = 30;

/** A page with a quota of 60 MB. Firefox gives an origin a fifth of its limit. */
async function openPage(t: TestContext): Promise<Page> {
  const browser = await KillableBrowser.start(name);
  t.after(() => browser.stop());
  await browser.limitStorage(name === 'firefox' ? 300_000_000 : 60_000_000);
  return browser.open();
}

/** Writes a file, reads a block of each extent and removes the file, so many times. The disk stays open. */
function useAndRemove(page: Page, rounds: number): Promise<boolean> {
  return page.evaluate(
    async (url, mebibytes, count) => {
      // cast: the module that the page serves is the one whose types are imported above.
      const { browserStorage, host, openDisk } = (await import(url)) as typeof disks;
      const store = browserStorage(host).store('default/blobs', 'test');
      const disk = await openDisk(host, store, { cacheSize: 1 << 20 });
      Object.assign(globalThis, { disk });
      const piece = crypto.getRandomValues(new Uint8Array(65_536));
      for (let round = 0; round < count; round++) {
        const file = disk.createFile(disk.root, 'file');
        while (file.size < mebibytes << 20) await disk.append(file, piece);
        await disk.flush();
        for (let at = 100_000; at < file.size; at += 1 << 19) {
          const [byte] = await disk.load(file, at, 1);
          if (byte !== piece[at % piece.length]) return false;
        }
        disk.unlink(disk.root, 'file');
        await disk.flush();
      }
      return true;
    },
    '/build/tests/disk-in-page.js',
    MEBIBYTES,
    rounds,
  );
}

test(`${name}: a removed file's space can be used again immediately`, async (t) => {
  assert.ok(await useAndRemove(await openPage(t), 4));
});

// Firefox keeps free pages in the disk's database.
if (name === 'chromium') {
  test(`${name}: a removed file's space returns to the origin while the disk is idle`, async (t) => {
    const page = await openPage(t);
    assert.ok(await useAndRemove(page, 1));
    await until('the space is free', async () => {
      const { usage = Infinity } = await page.evaluate(() => navigator.storage.estimate());
      return usage < (MEBIBYTES << 20) / 2;
    });
  });
}
