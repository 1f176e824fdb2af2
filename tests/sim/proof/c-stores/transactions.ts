/**
 * A kill cuts a transaction in Redis's log. The next start removes only the last command, so the start after
 * that applies the others together with the following transaction.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fetchInto } from '../../../../builder/toolchain/debian.ts';
import type { SimulationOptions } from '../../../../shim/src/sim/index.ts';
import { crashesOf } from '../native.ts';
import { ask } from '../resp.ts';
import { gallery, root, withServer, type Scenario } from '../scenario.ts';

const args = ['--appendonly', 'yes', '--appendfsync', 'always'];
const push = ['RPUSH', 'pairs', 'x'.repeat(700)];
const transaction = [['MULTI'], push, push, ['EXEC']];
const HALF = 'half a transaction is applied';

function pairs(program: string): SimulationOptions {
  return {
    nodes: [{ name: 'kv', program: gallery(program), args: [...args, '--protected-mode', 'no'] }],
    faults: ['kill'],
    async workload(world) {
      const fill = (count: number): Promise<void> =>
        withServer(world, ['kv', 6379], async (connection) => {
          for (;;) {
            const length = await ask(connection, 'LLEN', 'pairs');
            if (typeof length !== 'number') return false;
            world.always(length % 2 === 0, HALF);
            if (length >= count) return true;
            for (const words of transaction) await ask(connection, ...words);
          }
        });
      await fill(40);
      world.faults.heal();
      world.faults.kill('kv')();
      await fill(40);
    },
  };
}

/** Starts Debian's Redis in a directory, sends it commands, and kills it. Resolves to the replies. */
async function askNative(cwd: string, commands: readonly string[][]): Promise<string> {
  const tools = join(root, 'build/redis-tools');
  await fetchInto({ name: 'redis-tools', release: 'bookworm', isBinary: true }, tools);
  // The checker is the server under another name.
  const server = spawn(
    join(tools, 'usr/bin/redis-check-rdb'),
    [...args, '--port', '0', '--unixsocket', 'socket'],
    { cwd, argv0: 'redis-server', stdio: ['ignore', 'pipe', 'inherit'] },
  );
  const exit = once(server, 'exit');
  try {
    for await (const line of createInterface(server.stdout)) if (/ready to/i.test(line)) break;
    const input = commands.map((words) => `${words.join(' ')}\n`).join('');
    return execFileSync('redis-cli', ['-s', 'socket'], { cwd, input, encoding: 'utf8' });
  } finally {
    server.kill('SIGKILL');
    await exit;
  }
}

export const transactionScenarios: Scenario[] = [
  {
    name: 'redis-cut-transaction',
    ...{ ports: ['redis'], setup: ['c-stores'], seeds: 100, finds: RegExp(HALF) },
    options: () => pairs('redis-server.wasm'),
    async native({ file, directory }) {
      // The last kill is the workload's own.
      const cwd = join(crashesOf(file, directory).at(-2) ?? '', 'after');
      await askNative(cwd, transaction);
      const length = await askNative(cwd, [['LLEN', 'pairs']]);
      return Number(length) % 2 === 1 ? HALF : length;
    },
  },
  {
    name: 'redis-cut-transaction-fixed',
    ...{ ports: ['valkey-9'], seeds: 100, options: () => pairs('valkey-server.wasm') },
  },
];
