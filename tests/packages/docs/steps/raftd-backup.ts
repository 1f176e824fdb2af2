/** The steps of the page on raftd's backups. */
import { blockOf } from '../blocks.ts';
import type { Shell } from '../shell.ts';
import { hello, prints, type Steps } from './common.ts';

const firstPage = 'docs/guide/raftd.md';

/** Starts a node, which then has the old cluster's data. */
const restores =
  (port: number) =>
  async (shell: Shell, text: string): Promise<void> => {
    await shell.serve(text);
    await shell.run(`redis-cli -p ${port} GET greeting`, hello);
  };

/** The same after all other nodes have stopped. */
const restoresAlone =
  (port: number) =>
  async (shell: Shell, text: string): Promise<void> => {
    await shell.endAll();
    await restores(port)(shell, text);
  };

export const raftdBackup: Steps = {
  'docs/guide/raftd-backup.md': {
    'build/native/raft-wasm/raftd backup': async (shell, text) => {
      await shell.run(blockOf(firstPage, 'peers=1=127.0.0.1').text);
      await shell.run(text, /^raftd: saved/);
    },
    'peers=': prints(hello),
    'build/native/raft-wasm/raftd --id 1': restoresAlone(6391),
    'name=': restores(6392),
    './backtab run --network raft --disk backups': async (shell, text) => {
      await shell.endAll();
      await shell.serve(blockOf(firstPage, './backtab up').text);
      await shell.run('redis-cli -p 6371 SET greeting hello; redis-cli -p 6373 GET greeting');
      await shell.run(text, /^raftd: saved/m);
      // Files also move between tabs and native nodes.
      await shell.run('build/native/raft-wasm/raftd backup 127.0.0.1:6372 published.backup');
      for (const [index, file] of ['tabs.backup', 'published.backup'].entries()) {
        const node = `--id 1 --peers 1=127.0.0.1:703${index} --client 641${index} --data ${file}.d`;
        await restores(6410 + index)(
          shell,
          `build/native/raft-wasm/raftd ${node} --restore ${file}`,
        );
      }
    },
    './backtab run --network raft --name new1': restores(6401),
    './backtab run --network raft --name new2': restoresAlone(6402),
  },
};
