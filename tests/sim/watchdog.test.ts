/** The watchdog of the JavaScript API. node:test has async hooks, which make it hardest to end a loop. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulation } from '../../shim/src/sim/index.ts';
import { alone, counting } from './subjects.ts';

test('a loop that never yields fails its run, and the thread goes on', async () => {
  const stuck = await simulation({ nodes: alone('spin'), watchdogMs: 200 });
  await assert.rejects(stuck.check({ seeds: 1 }), ({ message }: Error) => {
    assert.match(message, /^Seed 1 failed .* is in a loop that never yields/);
    assert.match(message, /at Spin \(\S*simulated\.cc:\d+/);
    assert.doesNotMatch(message, /differently/);
    return true;
  });
  await (await simulation({ nodes: counting('correct') })).check({ seeds: 2 });
});

test('a workload may compute for longer', async () => {
  const cpuMs = (): number => process.threadCpuUsage().user / 1000;
  const sim = await simulation({
    nodes: [],
    watchdogMs: 100,
    async workload(world) {
      await world.sleep(1);
      for (const end = cpuMs() + 400; cpuMs() < end;);
    },
  });
  await sim.check({ seeds: 1 });
});
