/** Pages and scopes in which a node cannot simply start get the true cause. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { KillableBrowser } from '../../support/killable-browser.ts';
import { Pages } from '../../support/pages.ts';

const options = `program: '/build/wasm/examples/hello/hello.wasm'`;
const withRuntime = (code: string): string =>
  `import('/shim/dist/index.js').then(async ({ browserProblem, network, spawn }) => ${code})`;

async function open(t: TestContext, policy?: string) {
  const pages = await Pages.start('chromium');
  t.after(() => pages.stop());
  pages.restrict(policy);
  return await pages.open();
}

test('under Trusted Types, the advice works', async (t) => {
  const page = await open(t, "require-trusted-types-for 'script'; trusted-types app");
  const message = await page.evaluate(withRuntime(`(await spawn({ ${options} }).exited).message`));
  assert.match(String(message), /Trusted Types.*TrustedScriptURL.*workerUrl/);
  const trusted = `trustedTypes.createPolicy('app', { createScriptURL: String }).createScriptURL('/shim/dist/worker.js')`;
  const run = `(await spawn({ ${options}, workerUrl: ${trusted} }).exited).status`;
  assert.equal(await page.evaluate(withRuntime(run)), 0);
});

test('Firefox explains a long data: URL that is no program', async (t) => {
  const pages = await Pages.start('firefox');
  t.after(() => pages.stop());
  const program = `'data:application/wasm;base64,' + 'A'.repeat(200_000) + '/AAA'`;
  const run = withRuntime(`(await spawn({ program: ${program} }).exited).message`);
  assert.match(String(await (await pages.open()).evaluate(run)), /not a WebAssembly binary/);
});

test('a scope without Worker is told where to start nodes', async (t) => {
  const page = await open(t);
  const source = `delete self.Worker; import(location.origin + '/shim/dist/index.js').then(({ spawn }) => spawn({ ${options} })).catch((error) => postMessage(error.message))`;
  const message = await page.evaluate(async (script) => {
    const worker = new Worker(URL.createObjectURL(new Blob([script], { type: 'text/javascript' })));
    return await new Promise((resolve) => (worker.onmessage = ({ data }) => resolve(data)));
  }, source);
  assert.match(String(message), /this scope has no Worker.*call spawn in a page/);
});

test('blocked site data is named', async (t) => {
  const browser = await KillableBrowser.start('chromium');
  t.after(() => browser.stop());
  mkdirSync(join(browser.profile, 'Default'), { recursive: true });
  const preferences = { profile: { default_content_setting_values: { cookies: 2 } } };
  writeFileSync(join(browser.profile, 'Default/Preferences'), JSON.stringify(preferences));
  const page = await browser.open();
  for (const code of [
    'browserProblem()',
    `(await spawn({ ${options} }).exited).message`,
    `new (network().TCPSocket)('web', 80).opened.catch(String)`,
  ])
    assert.match(String(await page.evaluate(withRuntime(code))), /blocks this page's site data/);
});
