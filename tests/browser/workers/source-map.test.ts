/** A checkout has the worker's source map, which the package leaves out. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { Pages } from '../../support/pages.ts';
import { root } from '../../support/sdk.ts';
import { browserSetting } from '../../support/settings.ts';
import { build, openTab, patchedWorker, runIn } from './tab.ts';

const worker = join(root, 'shim/dist/worker.js');

test('a stack trace maps to the source', async (t) => {
  const pages = await Pages.start(browserSetting());
  const page = await openTab(t, pages, await build('plain'));
  t.after(() => pages.stop());
  const patch = `WebAssembly.Global = function () { throw new Error(new Error().stack); }`;
  const { message: stack = '' } = await runIn(page, {
    workerUrl: await patchedWorker(page, patch),
  });
  const [, line, column] = /runCommand.*worker\.js:(\d+):(\d+)/.exec(stack) ?? [];
  // cast: a source map.
  const map = new SourceMap(JSON.parse(readFileSync(`${worker}.map`, 'utf8')) as SourceMapPayload);
  const origin = map.findOrigin(Number(line), Number(column));
  assert.ok('fileName' in origin);
  const source = readFileSync(join(root, 'shim/dist', origin.fileName), 'utf8').split('\n');
  assert.match(source[origin.lineNumber - 1] ?? '', /new Run\(/);
});
