/** The built worker is minified, and its stack traces are readable without the source map. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { transformSync } from 'esbuild';
import { Pages } from '../../support/pages.ts';
import { root } from '../../support/sdk.ts';
import { browserSetting } from '../../support/settings.ts';
import { build, openTab, patchedWorker, runIn } from './tab.ts';

const worker = join(root, 'shim/dist/worker.js');

test('worker.js is at most 5% larger than without any names', () => {
  const code = readFileSync(worker, 'utf8');
  const least = transformSync(code, { minify: true, format: 'esm' }).code;
  assert.ok(gzipSync(code).length <= 1.05 * gzipSync(least).length);
});

test('a stack trace names functions, classes and private methods', async (t) => {
  const pages = await Pages.start(browserSetting());
  const page = await openTab(t, pages, await build('plain'));
  t.after(() => pages.stop());
  const patch = `WebAssembly.Global = function () { throw new Error(new Error().stack); }`;
  const workerUrl = await patchedWorker(page, patch);
  const { message: stack = '' } = await runIn(page, { workerUrl });
  assert.match(stack, /Suspensions[^]*Run\b[^]*runCommand[^]*runProgram/);
  assert.match(readFileSync(worker, 'utf8'), /async ?#execute\(/);
});
