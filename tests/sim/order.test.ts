/** When the nodes of a simulation start. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { hasFailed, readFailureFile, simulation } from '../../shim/src/sim/index.ts';
import { root } from '../e2e/support/tool.ts';

const program = (name: string) => join(root, 'build/wasm/examples/kv', `kv-${name}.wasm`);

function cluster(readyOutput: string, after: string[] = []) {
  const client = { program: program('client'), args: ['kv', '6379', 'PING'], workload: true };
  const nodes = [
    { name: 'kv', program: program('server'), readyOutput },
    { name: 'client', ...client, waitFor: ['kv:6379'], after },
  ];
  return simulation({ nodes, faults: [] });
}

test('a client waits for the text of readyOutput, and for the exits of after', async () => {
  assert.equal((await (await cluster('ready to accept')).run(1)).failure, undefined);
  for (const [sim, obstacle] of [
    [await cluster('never printed'), 'kv is not ready'],
    [await cluster('ready to accept', ['kv']), 'kv has not exited'],
  ] as const) {
    const run = await sim.run(1);
    assert.ok(hasFailed(run));
    assert.match(run.failure.message, new RegExp(`client has not started, because ${obstacle}`));
    const replay = await simulation(await readFailureFile(await sim.failureFile(run)).options());
    assert.equal((await replay.run(1)).hash, run.hash);
  }
  await assert.rejects(
    cluster('ready', ['db']),
    /nodes\[1\]\.after\[0\]: expected one of kv, client/,
  );
});
