/** raftd under all faults, as it is and with the bugs of raft-core/planted_bug.h. */
import { join } from 'node:path';
import { faultFamilies, type SimulationOptions, type World } from '../../../shim/src/sim/index.ts';
import { Clients, pick, RaftdClient } from './raftd-clients.ts';
import { ELECTION_MS, Nemesis } from './raftd-nemesis.ts';
import { snapshotWorkload } from './raftd-snapshots.ts';
import { Refusal } from './resp.ts';
import { root, type Scenario } from './scenario.ts';

/** How long faults go on, in milliseconds. */
const TROUBLE_MS = 30 * ELECTION_MS;

/** The time within which a healed cluster must answer, in milliseconds. */
const RECOVERY_MS = 15_000;

const founders = ['node1', 'node2', 'node3'];

/** How a cluster differs from the usual one. */
interface Variant {
  readonly args?: readonly string[];
  /** Whether two more nodes join, and one of the first three is removed. */
  readonly changes?: boolean;
  readonly workload?: typeof snapshotWorkload;
}

const variants = {
  raftd: {},
  'raftd-plain': { args: ['--pre-vote=no', '--check-quorum=no'] },
  'raftd-membership': { changes: true },
  'raftd-snapshots': { workload: snapshotWorkload },
} satisfies Record<string, Variant>;

/** Repeats the removal until a node confirms it. */
async function remove(world: World, node: string, others: readonly string[]): Promise<void> {
  const client = new RaftdClient(world, others);
  for (let isDone = false; !isDone;) {
    await world.sleep(ELECTION_MS);
    const reply = (await client.connect()) && (await client.ask('RAFT.REMOVE', node.slice(-1)));
    isDone = reply === 'OK' || (reply instanceof Refusal && reply.message.endsWith('is no member'));
  }
  client.close();
}

async function workload(world: World, nodes: readonly string[], changes: boolean): Promise<void> {
  const leaders = new Map<string, string>();
  world.onOutput((line, node) => {
    const [, term] = / became leader at term (\d+)/.exec(line) ?? [];
    if (term === undefined) return;
    const first = leaders.get(term) ?? node;
    leaders.set(term, first);
    if (first !== node) throw new Error(`two leaders in one term: ${first} and ${node} in ${term}`);
  });
  // The others join through node1.
  const removed = changes ? pick(world, founders.slice(1)) : undefined;
  const staying = nodes.filter((node) => node !== removed);
  const nemesis = new Nemesis(world, nodes);
  const clients = new Clients(world, nodes, () => nemesis.acknowledged());
  const pauseMs = pick(world, [20, 60, 150]);
  const running = Promise.all([
    nemesis.run(),
    ...(['reader', 'writer', 'writer', 'session'] as const).map((kind) =>
      clients.run(kind, pauseMs),
    ),
    removed && world.sleep(TROUBLE_MS * world.random()).then(() => remove(world, removed, staying)),
  ]);
  await Promise.race([world.sleep(TROUBLE_MS), running]);
  nemesis.isStopping = clients.isStopping = true;
  world.faults.heal();
  // With a planted bug, nodes can reject each other's entries for ever. Slow links keep that cheap.
  for (const from of nodes)
    for (const to of nodes) if (from !== to) world.faults.delay(from, to, 30);
  const recover = async (): Promise<true> => {
    await running;
    for (const node of staying) await clients.readAll(node);
    return true;
  };
  if (!(await world.within(RECOVERY_MS, recover())))
    throw new Error('the cluster does not recover');
  world.sometimes(leaders.size > 5, 'there are more than five leaders');
  world.sometimes(
    clients.history.operations.some(({ end }) => end === undefined),
    'an outcome is unknown',
  );
  clients.history.check();
}

/** @param bug - the number of a planted one */
export function cluster(variant: Variant, bug?: number): SimulationOptions {
  const { args = [], changes = false } = variant;
  const names = changes ? [...founders, 'node4', 'node5'] : founders;
  const peers = founders.map((name, index) => `${index + 1}=${name}:7000`).join();
  const program = join(
    root,
    `build/wasm/raft-wasm/raftd${bug === undefined ? '' : '-planted'}.wasm`,
  );
  return {
    nodes: names.map((name, index) => ({
      ...{ name, program, env: bug === undefined ? {} : { RAFT_PLANTED_BUG: String(bug) } },
      args: [
        ...['--id', String(index + 1), '--data', '/raft', '--snapshot-bytes', '4kb'],
        ...['--election-ticks', String(ELECTION_MS / 100), '--request-timeout-ms', '1200', ...args],
        ...(founders.includes(name)
          ? ['--peers', peers]
          : ['--join', 'node1:7000', '--address', `${name}:7000`]),
      ],
    })),
    faults: faultFamilies,
    workload: (world) => variant.workload?.(world, names) ?? workload(world, names, changes),
    timeLimitMs: 120_000,
  };
}

/** In the order of `enum class Bug`. */
const plantedBugs = [
  ['second-vote', 'raftd-plain'],
  ['vote-for-short-log', 'raftd'],
  ['forgotten-vote', 'raftd'],
  ['early-promise', 'raftd'],
  ['old-term-by-counting', 'raftd'],
  ['unchecked-read', 'raftd-plain'],
  ['read-in-new-term', 'raftd'],
  // raftd's messages do not overtake each other.
  ['truncated-by-old-news', undefined],
  // raftd changes one member at a time, so it has no joint configurations.
  ['one-majority', undefined],
  ['applied-twice', 'raftd'],
  ['later-state', 'raftd-snapshots'],
] as const;

export const raftdScenarios: Scenario[] = [
  ...Object.entries<Variant>(variants).map(([name, variant]) => ({
    ...{ name, targets: ['raftd'], seeds: name === 'raftd' ? 10_000 : 1000 },
    options: () => cluster(variant),
  })),
  ...plantedBugs.flatMap(([name, variant], index) =>
    variant === undefined
      ? []
      : {
          ...{ name: `planted-${name}`, targets: ['raftd-planted'], seeds: 2000 },
          finds:
            /not linearizable|two leaders|trapped|aborted|failed an assertion|did not catch|exited with status 1|does not recover/,
          options: () => cluster(variants[variant], index + 1),
        },
  ),
];
