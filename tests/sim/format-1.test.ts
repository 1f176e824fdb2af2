/** Failure files of release c3fd997 replay with their failures and hashes. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { scratch, start } from '../../cli/src/testing/built-tool.ts';
import { hasFailed, readFailureFile, simulation } from '../../shim/src/sim/index.ts';
import { variants } from '../support/settings.ts';
import { savedFailures } from './format-1/files.ts';

for (const [name, texts] of Object.entries(savedFailures)) {
  test(`the files of "${name}" replay, and are saved in their own format`, async () => {
    const sim = await simulation(await readFailureFile(texts[0]).options());
    for (const { seed, faults, hash, failure } of variants(6, texts).map(readFailureFile)) {
      const run = await sim.run(seed, { faults });
      assert(hasFailed(run), `seed ${seed}`);
      assert.deepEqual(
        [seed, run.hash, run.failure.kind, run.failure.node],
        [seed, hash, failure.kind, failure.node],
      );
      assert.match(await sim.failureFile(run, { embed: false }), /"version": 1,/);
    }
  });
}

test('the command replays a file', async () => {
  const [text] = savedFailures.cluster;
  const path = join(scratch, 'failure.json');
  writeFileSync(path, text);
  const { status, out } = await start(['sim', path]).result;
  assert.equal(status, 1);
  assert(out.endsWith(`hash ${readFailureFile(text).hash}\n`), out);
});
