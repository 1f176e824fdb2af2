/**
 * The suite `sim`: how fast the simulator runs in one thread of Node.js. Times are the CPU time of the
 * whole process, with the engine's own threads.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as Sim from '../../shim/src/sim/index.ts';
import { buildRace } from '../../tests/sim/races/build.ts';
import { root } from '../../tests/support/tool.ts';
import { buildTargets } from '../support/build.ts';
import { output } from '../support/report.ts';
import { report, type Row, type Unit } from '../support/rows.ts';

const built = '../../shim/dist/sim.js';
const { simulation } = (await import(built)) as typeof Sim;

const wasm = (path: string): string => join(root, 'build/wasm', path);
const program = wasm('tests/support/programs/simulated.wasm');

const CLUSTER_SEEDS = 4;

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

/** Reports what the process has used, at its exit. */
const METER = `data:text/javascript,process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))`;

/** Searches with the command. Its start is included. */
function measure(seeds: number, ...args: string[]): { seedsPerSecond: number; peakMib: number } {
  const command = [join(root, 'backtab'), 'sim', ...args, '--jobs', '1', '--seeds', String(seeds)];
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--import', METER, ...command], {
    encoding: 'utf8',
  });
  assert.equal(status, 0, stdout + stderr);
  // cast: the meter has written the last line.
  const used = JSON.parse(stderr.trim().split('\n').at(-1) ?? '') as NodeJS.ResourceUsage;
  return {
    seedsPerSecond: (1e6 * seeds) / (used.userCPUTime + used.systemCPUTime),
    peakMib: used.maxRSS / 1024,
  };
}

/** Searches with the API, after one seed that warms the engine up. */
async function timesRealTime(options: Sim.SimulationOptions): Promise<number> {
  const sim = await simulation(options);
  await sim.check({ seeds: 1 });
  const before = process.cpuUsage();
  const { timeMs } = await sim.check({ seeds: [2, 1 + CLUSTER_SEEDS] });
  const { user, system } = process.cpuUsage(before);
  return (1000 * timeMs) / (user + system);
}

buildTargets('wasm', 'simulated', 'raftd');
const cluster = join(output, 'sim-cluster.json');
const nodes = [
  { name: 'server', program, args: ['counter', 'correct'] },
  { name: 'client', program, args: ['increment', '20'], workload: true },
];
mkdirSync(output, { recursive: true });
writeFileSync(cluster, JSON.stringify({ nodes }));

const row = (what: string, unit: Unit, value: number): Row => ({
  ...{ table: 'simulator', where: 'Node.js' },
  ...{ what, unit, value },
});
const search = (what: string, ...args: Parameters<typeof measure>): Row =>
  row(what, 'seeds/s', measure(...args).seedsPerSecond);

const heap = join(output, 'sim-heap.wasm');
writeFileSync(heap, await buildRace('heap.c', '-O1'));
const large = measure(20, heap, '128', '--faults', 'kill,power');

report(
  search('A program that prints a line', 800, program, 'clocks'),
  search(
    'A ledger in three files, with `kill`',
    400,
    program,
    'ledger',
    'correct',
    '--faults',
    'kill',
  ),
  search('A TCP client and server, with `network`', 400, cluster, '--faults', 'network'),
  row('A heap of 128 MiB, with `kill` and `power`', 'seeds/s', large.seedsPerSecond),
  row('Peak memory of 20 seeds with that heap', 'MiB', large.peakMib),
  row('Three raftd nodes, idle', 'virtual s/s', await timesRealTime(raftd(0))),
  row('Three raftd nodes, 10 writes a second', 'virtual s/s', await timesRealTime(raftd(10))),
);
