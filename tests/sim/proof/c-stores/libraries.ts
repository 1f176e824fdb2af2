/** Bugs of cowsql's Raft and of LevelDB that also happen on Linux. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { freePorts } from '../../../../shim/src/net/testing/ports.ts';
import type { FaultFamily, SimulationOptions } from '../../../../shim/src/sim/index.ts';
import { crashesOf, outputOf, runUntilKill } from '../native.ts';
import type { Scenario } from '../scenario.ts';
import { programOf } from './build.ts';

const setup = ['strace', 'c-stores'];

/** A cluster of one, on any free port. */
const alone = ['40', '1', '127.0.0.1:0'];

async function cowsql(fault: FaultFamily): Promise<SimulationOptions> {
  return { nodes: [{ program: await programOf('cowsql', 'wasm'), args: alone }], faults: [fault] };
}

const members = ['1', '2', '3'];
const lostSnapshot = /last_term != 0/;

async function cluster(): Promise<SimulationOptions> {
  const program = await programOf('cowsql', 'wasm');
  const addresses = members.map((id) => `n${id}:9001`);
  return {
    nodes: members.map((id) => ({ name: `n${id}`, program, args: ['60', id, ...addresses] })),
    faults: ['kill', 'network'],
    timeLimitMs: 120_000,
    workload: (world) =>
      new Promise((resolve) => {
        const done = new Set<string>();
        world.onOutput((line, node) => {
          if (Number(line.split(' ')[1]) >= 60 && done.add(node).size === members.length) resolve();
        });
      }),
  };
}

/** A race has no fixed place, so this kills one member again and again. Resolves to its errors. */
async function restartMember(directory: string): Promise<string> {
  const program = await programOf('cowsql', 'native');
  const addresses = (await freePorts(members.length)).map((port) => `127.0.0.1:${port}`);
  const argsOf = (id: string): string[] => ['1000000', id, ...addresses];
  for (const id of members) mkdirSync(join(directory, id));
  const others = ['1', '2'].map((id) =>
    spawn(program, argsOf(id), { cwd: join(directory, id), stdio: 'ignore' }),
  );
  const options = { cwd: join(directory, '3'), killSignal: 'SIGKILL', encoding: 'utf8' } as const;
  let errors = '';
  for (let round = 0; round < 100 && !lostSnapshot.test(errors); round++) {
    await setTimeout(1500);
    errors += spawnSync(program, argsOf('3'), { ...options, timeout: 1500 + 7 * round }).stderr;
  }
  for (const other of others) other.kill('SIGKILL');
  return errors;
}

export const libraryScenarios: Scenario[] = [
  {
    // raft_bootstrap stores the term before the configuration, and refuses a node that has a term.
    name: 'cowsql-bootstrap',
    ...{ setup, seeds: 100, finds: /no progress, with 0 servers/, options: () => cowsql('kill') },
    async native({ file, directory }) {
      const command = [await programOf('cowsql', 'native'), ...alone];
      for (const crash of crashesOf(file, directory)) runUntilKill(crash, command, directory);
      return outputOf(command, directory);
    },
  },
  {
    // The retry of a failed append starts the wrong timer, whose data is not a segment.
    name: 'cowsql-write-retry',
    ...{ setup, seeds: 100, finds: /w->ctx != 0/, options: () => cowsql('disk') },
    async native({ directory }) {
      const command = [await programOf('cowsql', 'native'), ...alone];
      // This error moves the write to a thread, where it fails as a completed request does.
      const inject = ['-e', 'trace=io_submit', '-e', 'inject=io_submit:error=EAGAIN:when=3+'];
      return outputOf(['strace', '-f', ...inject, ...command], directory);
    },
  },
  {
    // A member that catches up gets the leader's snapshot while it writes its own.
    name: 'cowsql-snapshot-race',
    ...{ setup, seeds: 1000, finds: lostSnapshot, options: cluster },
    native: ({ directory }) => restartMember(directory),
  },
  {
    // The log's writer counts a record that it could not write, so its later blocks are misaligned.
    name: 'leveldb-write-error',
    ...{ setup, seeds: 100, finds: /\d+ of \d+ synced writes are lost/ },
    options: async () => ({
      nodes: [{ program: await programOf('leveldb', 'wasm') }],
      faults: ['disk'],
    }),
    async native({ directory }) {
      const log = join(directory, 'db/000003.log');
      const inject = ['-P', log, '-e', 'inject=write:error=ENOSPC:when=5'];
      return outputOf(['strace', ...inject, await programOf('leveldb', 'native')], directory);
    },
  },
];
