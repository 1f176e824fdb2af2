/**
 * The long form of the suite `cluster`: writes to three nodes of raftd, with more kinds of load.
 * On this machine beside etcd, which replicates too, and beside one redis-server, which does not; all
 * make each write durable, on the same disk. In tabs beside the least that a browser can take for one.
 * And how long there is no leader after one was killed. Prints tables and writes build/bench/cluster.json.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { BrowserName } from '../../cli/src/browser/browsers.ts';
import { browsers, inIsolatedBrowser } from '../support/in-browsers.ts';
import { median, output, save, table } from '../support/report.ts';
import { measureFailover } from './failover.ts';
import { type Load, loads, milliseconds, rounds, summarize, type Writes } from './load.ts';
import { runLoad, startEtcd, startRaftd, startRedis, type Store } from './stores.ts';
import { measureInTabs, storages, type TabFigures } from './tabs.ts';

const root = join(import.meta.dirname, '../..');
const programs = join(root, 'build/native/bench/cluster');

type NativeRow = Load & {
  readonly raftd: Writes;
  readonly etcd: Writes;
  readonly redis: Writes;
  /** For one client: the least that a replicated write takes here, see floor.cc. */
  readonly floor?: Writes;
};

/** On the disk that the stores are on. */
function runFloor({ bytes }: Load): string {
  const args = [bytes, milliseconds].map(String);
  return execFileSync(join(programs, 'bench-cluster-floor'), args, {
    cwd: output,
    encoding: 'utf8',
  });
}

/** Each load in turn on all of them, so that whatever slows the machine down slows each. */
async function measureNatively(raftd: Store): Promise<NativeRow[]> {
  const etcd = await startEtcd();
  const redis = await startRedis();
  try {
    return loads.map((load) => {
      const printed = {
        raftd: [] as string[],
        etcd: [] as string[],
        redis: [] as string[],
        floor: [] as string[],
      };
      for (let round = 0; round < rounds; round++) {
        printed.raftd.push(runLoad(raftd, load));
        printed.etcd.push(runLoad(etcd, load));
        printed.redis.push(runLoad(redis, load));
        if (load.clients === 1) printed.floor.push(runFloor(load));
      }
      return {
        ...load,
        raftd: summarize(printed.raftd),
        etcd: summarize(printed.etcd),
        redis: summarize(printed.redis),
        ...(load.clients === 1 && { floor: summarize(printed.floor) }),
      };
    });
  } finally {
    await etcd.stop();
    await redis.stop();
  }
}

function cells({ perSecond, median: half, p99 }: Writes): string[] {
  return [perSecond.toFixed(0), ...[half, p99].map((time) => (time / 1000).toFixed(2))];
}

function describe({ clients, bytes }: Load): string {
  return `${clients} × ${bytes} B`;
}

const store = await startRaftd();
let native: NativeRow[];
let failover: number[];
try {
  native = await measureNatively(store);
  failover = await measureFailover(store.cluster);
} finally {
  await store.stop();
}
const heads = ['writes/s', 'p50, ms', 'p99, ms'];
console.log(
  table([
    ['Linux', ...['raftd', 'etcd', 'redis'].flatMap((name) => [name, '', '']), 'raftd/etcd'],
    ['', ...heads, ...heads, ...heads, ''],
    ...native.map((row) => [
      describe(row),
      ...[row.raftd, row.etcd, row.redis].flatMap(cells),
      `${(row.raftd.perSecond / row.etcd.perSecond).toFixed(1)}×`,
    ]),
  ]),
);
for (const { floor, raftd, etcd, ...load } of native) {
  if (floor === undefined) continue;
  const times = ({ median: time }: Writes): string => `${(time / floor.median).toFixed(1)} times`;
  console.log(
    `${describe(load)}: at least ${(floor.median / 1000).toFixed(2)} ms on this machine; ` +
      `raftd takes ${times(raftd)} as long, etcd ${times(etcd)}`,
  );
}
const longest = Math.max(...failover);
console.log(
  `from the leader's end to the next write: ${median(failover).toFixed(0)} ms, ` +
    `at most ${longest.toFixed(0)} ms\n`,
);

const tabs: Partial<Record<BrowserName, TabFigures>> = {};
save('cluster', { native, failover, tabs });
for (const browser of browsers) {
  const figures = await inIsolatedBrowser(browser, measureInTabs);
  tabs[browser] = figures;
  save('cluster', { native, failover, tabs });
  const { commit, roundTrip, most, rows } = figures;
  console.log(
    table([
      [browser, ...storages.flatMap((name) => [name, '', ''])],
      ['', ...storages.flatMap(() => heads)],
      ...rows.map((row) => [describe(row), ...storages.flatMap((name) => cells(row.raftd[name]))]),
    ]),
  );
  console.log(
    `the least for one write: ${((commit + roundTrip) / 1000).toFixed(2)} ms, of them ` +
      `${(commit / 1000).toFixed(2)} ms for three commits at once; the databases alone take ` +
      `${most.toFixed(0)} writes/s of 1 KiB\n`,
  );
}
