import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startFreshBrowser } from '../../../tests/support/browser.ts';
import { unlessEnded } from './browser.ts';

test('nobody waits for a browser that has crashed', async (t) => {
  const fresh = await startFreshBrowser('chromium');
  t.after(() => fresh.close());
  const { browser } = fresh;
  assert.match(await unlessEnded(browser, browser.version()), /Chrome/);
  const never = new Promise(() => undefined);
  const waiting = unlessEnded(browser, never);
  browser.process()?.kill('SIGKILL');
  await assert.rejects(waiting, /has crashed/);
  await assert.rejects(unlessEnded(browser, never), /has crashed/);
});
