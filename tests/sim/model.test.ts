/** Places where a simpler model would accuse a correct program, or excuse a wrong one. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulation, type World } from '../../shim/src/sim/index.ts';
import { buildRace } from './races/build.ts';
import { alone, counter } from './subjects.ts';

/** Requires that timers fire on time for the half second in which another node spins. */
async function tick(world: World): Promise<void> {
  for (let count = 0; count < 50; count++) {
    const before = world.now();
    await world.sleep(10);
    assert(world.now() - before < 20, `a sleep of 10 ms took ${world.now() - before} ms`);
  }
}

for (const clock of ['monotonic', 'wall']) {
  test(`a node that waits in a loop on the ${clock} clock holds up no other`, async () => {
    const sim = await simulation({ nodes: alone('wait', clock), faults: [], workload: tick });
    await sim.check({ seeds: 1 });
  });
}

test('a thread that waits in a loop on the clock holds up no other node', async () => {
  const nodes = [{ program: await buildRace('threads.c', '-O2'), args: ['busy-wait'] }];
  await (await simulation({ nodes, faults: [], workload: tick })).check({ seeds: 1 });
});

test('a connection is refused by a killed node, and unanswered without power or a route', async () => {
  const sim = await simulation({
    nodes: [counter('correct')],
    faults: [],
    async workload(world) {
      const connect = (port = 7, timeoutMs = 5000) => world.connect('server', port, { timeoutMs });
      await world.waitForListener('server', 7);
      await assert.rejects(connect(8), { code: 'ECONNREFUSED' });

      const restart = world.faults.kill('server');
      await world.sleep(10);
      await assert.rejects(connect(), { code: 'ECONNREFUSED' });
      const reconnect = world.faults.partition(['workload'], ['server']);
      await assert.rejects(connect(), { code: 'ETIMEDOUT' });
      reconnect();
      restart();
      await world.waitForListener('server', 7);

      const powerOn = world.faults.powerOff('server');
      await assert.rejects(connect(), { code: 'ETIMEDOUT' });
      // The handshake is repeated until the machine is back.
      void world.sleep(2300).then(powerOn);
      (await connect()).close();
    },
  });
  await sim.check({ seeds: 2 });
});

for (const [variant, isExcused] of [
  ['now', true],
  ['later', true],
  ['carries-on', false],
] as const) {
  test(`an exit after a disk error ${isExcused ? 'is a restart' : 'fails'}: ${variant}`, async () => {
    const workload = (world: World): Promise<void> => world.sleep(60_000);
    const sim = await simulation({ nodes: alone('log', variant), faults: ['disk'], workload });
    let starts = 0;
    const { failure } = await sim.run(1, {
      faults: [{ node: 'alone', kind: 'write-error', event: 'write', index: 3 }],
      onevent: ({ node, type }) => (starts += Number(node === 'alone' && type === 'start')),
    });
    assert.deepEqual([failure?.kind, starts], isExcused ? [undefined, 2] : ['status', 1]);
  });
}
