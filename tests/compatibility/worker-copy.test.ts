/** A site keeps its copy of `node-worker.cjs` through an upgrade. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { spawn } from 'backtab';
import { build } from 'esbuild';
import manifest from '../../package.json' with { type: 'json' };
import { releasedShim } from '../support/releases.ts';
import { root, temporaryDirectory } from '../support/sdk.ts';

async function failureWith(workerUrl: string): Promise<string> {
  const { message = '' } = await spawn({ program: new Uint8Array(8), workerUrl }).exited;
  return message;
}

test('a copy that fails names its version and that of the package', async (t) => {
  const outfile = join(temporaryDirectory(t), 'node-worker.cjs');
  const entryPoints = [join(releasedShim('8d9be2d'), 'nodejs/worker-loader.ts')];
  await build({ entryPoints, outfile, bundle: true, platform: 'node', logLevel: 'error' });
  const ours = `and this is backtab ${manifest.version}; copy`;
  assert.ok((await failureWith(outfile)).includes(`from backtab 0.2.0 or earlier, ${ours}`));

  const current = readFileSync(join(root, 'shim/dist/node-worker.cjs'), 'utf8');
  writeFileSync(outfile, current.replace(`backtab ${manifest.version}`, 'backtab 0.0.1'));
  assert.ok((await failureWith(outfile)).includes(`from backtab 0.0.1, ${ours}`));
  writeFileSync(outfile, current);
  assert.match(await failureWith(outfile), /node-runtime\.cjs/);
  assert.doesNotMatch(await failureWith(outfile), /is a copy from/);
});
