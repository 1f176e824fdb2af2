/** `<backtab-prompt>` in a page that requires Trusted Types. */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { ServerProject } from '../../../release/servers/packed.ts';
import { startFreshBrowser } from '../../support/browser.ts';
import { wasmProgram } from '../../support/tool.ts';
import { StaticHost } from '../hosting/static-host.ts';
import { pageWith, Reader } from './reader.ts';

const project = new ServerProject();
await project.install('redis');
copyFileSync(wasmProgram('records'), join(project.directory, 'records.wasm'));
const site = await StaticHost.start(project.directory);
const cdn = await StaticHost.start(project.directory, 'localhost');
const fresh = await startFreshBrowser('chromium');
const page = await fresh.browser.newPage();
const reader = new Reader(page);
after(async () => {
  await fresh.close();
  for (const each of [site, cdn, project]) each[Symbol.dispose]();
});

const PROGRAM = '<backtab-prompt program="records.wasm" args="append /file 2"></backtab-prompt>';
const WORKER = '/node_modules/backtab/shim/dist/worker.js';

/** Starts an element. The page runs `script` first, and lists its violations. */
async function start(directive: string, element: string, host = site, script = ''): Promise<void> {
  const policy = `require-trusted-types-for 'script'; ${directive}`;
  site.intercept = (_, response) => response.setHeader('content-security-policy', policy);
  const listen = `violations = []; onsecuritypolicyviolation = ({ sample }) => violations.push(sample)`;
  site.page = pageWith(`${element}<script>${listen}; ${script}</script>`, host.origin);
  await page.goto(site.origin);
  await reader.click('start');
}

const options = (workerUrl: string): string =>
  `document.querySelector('backtab-prompt').options = { workerUrl: ${workerUrl} }`;

for (const directive of ['', 'trusted-types backtab']) {
  for (const [place, host] of Object.entries({ "the page's origin": site, 'a CDN': cdn })) {
    test(`a server and a program run from ${place}, with "${directive}"`, async () => {
      const server = '<backtab-prompt server="redis" disk="data">ECHO 42</backtab-prompt>';
      await start(directive, server, host);
      await reader.sees('"42"');
      await reader.click('reader');
      await reader.click('terminal');
      await reader.ask('ECHO 43', '"43"');
      const font = await page.$eval('>>> .xterm-rows', (it) => getComputedStyle(it).fontFamily);
      assert.match(font, /monospace/);
      assert.deepEqual(await page.evaluate('violations'), []);

      await start(directive, PROGRAM, host);
      await reader.sees(/^ended[^]*synced 2/);
      assert.deepEqual(await page.evaluate('violations'), []);
    });
  }
}

test('a list without backtab is explained, and works with a policy of the page', async () => {
  await start('trusted-types app', PROGRAM);
  await reader.sees(/^failed\n.*allow the policy backtab/);

  const policy = (name: string): string =>
    `trustedTypes.createPolicy('${name}', { createScriptURL: String })`;
  await start('trusted-types default', PROGRAM, site, policy('default'));
  await reader.sees(/^ended[^]*synced 2/);
  assert.deepEqual(await page.evaluate('violations'), []);

  const trusted = options(`${policy('app')}.createScriptURL('${WORKER}')`);
  await start('trusted-types app', PROGRAM, site, trusted);
  await reader.sees(/^ended[^]*synced 2/);
  assert.deepEqual(await page.evaluate('violations'), []);
});

test("backtab's policy does not vouch for a workerUrl that is a string", async () => {
  for (const { origin } of [site, cdn]) {
    await start('', PROGRAM, site, options(`'${origin}${WORKER}'`));
    await reader.sees(/^failed\n.*TrustedScriptURL/);
  }
});
