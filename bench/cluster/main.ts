/**
 * The suite `cluster`: durable writes to three nodes of raftd, on Linux beside etcd, and in tabs.
 * `LONG=1` runs details.ts instead.
 */
import { browserTitle } from '../../cli/src/browser/browsers.ts';
import { isLong } from '../../tests/support/settings.ts';
import { buildTargets } from '../support/build.ts';
import { inIsolatedBrowser, mainBrowsers } from '../support/in-browsers.ts';
import { report, type Row } from '../support/rows.ts';
import { rounds, summarize } from './load.ts';
import { runLoad, startEtcd, startRaftd } from './stores.ts';
import { measureLoads, storages } from './tabs.ts';

const load = { clients: 64, bytes: 100 };

/** Resolves to the writes per second of raftd and of etcd, which take turns. */
async function measureOnLinux(): Promise<number[]> {
  await using stack = new AsyncDisposableStack();
  const raftd = await startRaftd();
  stack.defer(() => raftd.stop());
  const etcd = await startEtcd();
  stack.defer(() => etcd.stop());
  const runs = [raftd, etcd].map((store) => ({ store, printed: [] as string[] }));
  for (let round = 0; round < rounds; round++) {
    for (const { store, printed } of runs) printed.push(runLoad(store, load));
  }
  return runs.map(({ printed }) => summarize(printed).perSecond);
}

async function measure(): Promise<void> {
  for (const directory of ['native', 'wasm'] as const) {
    buildTargets(directory, 'raftd', 'bench-cluster-load');
  }
  const [raftd = NaN, etcd = NaN] = await measureOnLinux();
  const row: Omit<Row, 'where' | 'value'> = {
    table: 'raft',
    what: `Three nodes, ${load.clients} clients, values of ${load.bytes} B`,
    unit: 'writes/s',
    baseline: { name: 'etcd 3.4 on Linux', value: etcd },
  };
  report({ ...row, where: 'Linux', client: 'Linux', value: raftd });
  for (const name of mainBrowsers) {
    for (const storage of storages) {
      const [writes] = await inIsolatedBrowser(name, (browser) =>
        measureLoads(browser, storage, [load]),
      );
      const where = `${browserTitle(name)}${storage === 'opfs' ? ', with `opfs`' : ''}`;
      report({ ...row, where, client: 'a fourth tab', value: writes?.perSecond ?? NaN });
    }
  }
}

await (isLong() ? import('./details.ts') : measure());
