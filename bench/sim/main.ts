/**
 * The suite `sim`: how fast the simulator runs in one thread of Node.js. Prints a table and writes
 * build/bench/sim.json. Times are the CPU time of the whole process, with the engine's compilers.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type * as Sim from '../../shim/src/sim/index.ts';
import { save, table } from '../support/report.ts';

const built = '../../shim/dist/sim.js';
const { simulation } = (await import(built)) as typeof Sim;

const wasm = (path: string): string => join(import.meta.dirname, '../../build/wasm', path);
const simulated = wasm('tests/programs/simulated.wasm');

/** The virtual time for which the raftd cluster runs, in milliseconds. */
const CLUSTER_MS = 60_000;

function raftd(writesPerSecond: number): Sim.SimulationOptions {
  const ids = [1, 2, 3];
  const peers = ids.map((id) => `${id}=node${id}:7000`).join();
  return {
    nodes: ids.map((id) => ({
      name: `node${id}`,
      program: wasm('raft-wasm/raftd.wasm'),
      args: ['--id', String(id), '--peers', peers, '--data', '/raft'],
    })),
    async workload(world) {
      await world.sleep(5000);
      const connection = await world.connect('node1', 6379);
      for (let count = 1; world.now() < CLUSTER_MS; count++) {
        await world.sleep(Math.min(1000 / writesPerSecond, CLUSTER_MS - world.now()));
        await connection.write('INCR count\r\n');
        assert.equal(await connection.readLine(), `:${count}`);
      }
    },
  };
}

const cases: [name: string, seeds: number, Sim.SimulationOptions][] = [
  ['hello', 500, { nodes: [{ program: simulated, args: ['clocks'] }] }],
  [
    'one program, kill',
    300,
    { faults: ['kill'], nodes: [{ program: simulated, args: ['ledger', 'correct'] }] },
  ],
  [
    'client and server, network',
    300,
    {
      faults: ['network'],
      nodes: [
        { name: 'server', program: simulated, args: ['counter', 'correct'] },
        { program: simulated, args: ['increment', '20'], workload: true },
      ],
    },
  ],
  ['three raftd, idle', 5, raftd(0)],
  ['three raftd, 10 writes/s', 5, raftd(10)],
];

const figures = [];
for (const [name, seeds, options] of cases) {
  const sim = await simulation(options);
  await sim.check({ seeds: Math.ceil(seeds / 5) });
  const before = process.cpuUsage();
  const { timeMs } = await sim.check({ seeds: [1001, 1000 + seeds] });
  const { user, system } = process.cpuUsage(before);
  const cpuMs = (user + system) / 1000;
  figures.push({ name, seedsPerSecond: (1000 * seeds) / cpuMs, timesRealTime: timeMs / cpuMs });
}

console.log(
  table([
    ['', 'seeds/s', 'times real time'],
    ...figures.map((row) => [
      row.name,
      row.seedsPerSecond.toFixed(1),
      row.timesRealTime.toFixed(1),
    ]),
  ]),
);
save('sim', figures);
