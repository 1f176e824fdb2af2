/**
 * One round of a test in the manner of Jepsen: things go wrong with a cluster while clients write, and
 * what the clients saw is written down for raft-sim/judge_history.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { Random } from '../../shim/src/disk/testing/random.ts';
import { Load } from './load.ts';
import type { RaftdNode } from './raftd-node.ts';
import { smallValues } from './workloads.ts';

/** A cluster in which things go wrong when they are told to. */
export interface FaultyCluster<N extends RaftdNode = RaftdNode> {
  /** All nodes so far, those that were removed too. */
  readonly nodes: readonly N[];
  /** What can go wrong with a node, by name; what stands there twice happens twice as often. */
  readonly faults: readonly (readonly [
    name: string,
    happen: (node: N, random: Random) => Promise<void>,
  ])[];
  /** Loses all that one node sends to another; absent where no links can be cut. */
  cut?(from: N, to: N): Promise<void>;
  /** Makes good whatever is wrong with a node and its links. */
  heal(node: N): Promise<void>;
  /** Whether the node was removed from the cluster, and is not to be used any more. */
  isRemoved(node: N): boolean;
  /** Ends all nodes at the same moment, and starts them again. */
  restart(): Promise<void>;
  /** How nodes have ended that nobody had ended; empty if all is well. */
  readonly failures: readonly string[];
  /** Ends everything. */
  close(): Promise<void>;
}

/** How long a round is. */
export interface Length {
  /** How often something goes wrong or is made good. */
  readonly steps: number;
  /** The longest pause after that, in milliseconds. */
  readonly pauseMs: number;
  /** How many operations have to succeed when all is well, and again after a restart of all nodes. */
  readonly operations: number;
}

/** What a round has come to. */
export interface Round {
  /** The history, as judge_history reads it. */
  readonly history: string;
  /** The faults, with their times in milliseconds. */
  readonly faults: readonly string[];
}

/** What a test has done to a cluster. */
export class Story {
  /** Each begins with its time in milliseconds. */
  readonly lines: string[] = [];
  readonly #start = Date.now();

  note(what: string): void {
    this.lines.push(`${Date.now() - this.#start} ${what}`);
  }

  /** The error of a failed test, with the story and the end of each node's log. */
  explain(error: unknown, nodes: readonly RaftdNode[]): Error {
    const logs = nodes.map((node) => `node ${node.id}:\n${node.log.slice(-4000)}`);
    return new Error([String(error), ...this.lines, ...logs].join('\n'), { cause: error });
  }
}

/** The ways between nodes, some of which are cut. */
type Ways<N> = readonly (readonly [from: N, to: N])[];

/** Chooses what one node is cut off from, and how. */
export function chooseCuts<N>(
  node: N,
  others: readonly N[],
  random: Random,
): [name: string, Ways<N>] {
  const out = others.map((other) => [node, other] as const);
  const back = others.map((other) => [other, node] as const);
  const one = random.below(others.length);
  const far = others.filter(() => random.below(2) === 0);
  const near = [node, ...others.filter((other) => !far.includes(other))];
  const split = near.flatMap((a) => far.flatMap((b) => [[a, b] as const, [b, a] as const]));
  return random.pick([
    ['is cut off', [...out, ...back]],
    ['is not heard', out],
    ['hears nothing', back],
    ['loses one link', [...out.slice(one, one + 1), ...back.slice(one, one + 1)]],
    [`is parted from ${far.length} of ${others.length}`, split],
  ]);
}

/** Runs one round. The same seed makes the same choices; when programs run is up to the system. */
export async function runRound<N extends RaftdNode>(
  seed: number,
  random: Random,
  cluster: FaultyCluster<N>,
  length: Length,
): Promise<Round> {
  const story = new Story();
  const load = new Load(seed, cluster.nodes, [smallValues()]);
  const makeTrouble = async (): Promise<void> => {
    const nodes = cluster.nodes.filter((each) => !cluster.isRemoved(each));
    const node = random.pick(nodes);
    // Half of the time something is made good, or soon nothing would work any more.
    if (random.below(2) === 0) {
      story.note(`heal ${node.id}`);
      await cluster.heal(node);
    } else if (cluster.cut !== undefined && random.below(3) === 0) {
      const others = nodes.filter((other) => other !== node);
      const [name, ways] = chooseCuts(node, others, random);
      story.note(`${node.id} ${name}`);
      await Promise.all(ways.map(async ([from, to]) => await cluster.cut?.(from, to)));
    } else {
      const [name, happen] = random.pick(cluster.faults);
      story.note(`${name} ${node.id}`);
      await happen(node, random);
    }
  };

  try {
    for (let i = 0; i < length.steps; i++) {
      await makeTrouble();
      await delay(random.below(length.pauseMs));
    }
    for (const node of cluster.nodes) await cluster.heal(node);
    story.note('all are well');
    await load.goesOn(length.operations);
    story.note('all end and start again');
    await cluster.restart();
    await load.goesOn(length.operations);
    story.note('all are read from');
    const history = await load.finish();
    if (cluster.failures.length > 0) throw new Error(cluster.failures.join('\n'));
    return { history, faults: story.lines };
  } catch (error) {
    throw story.explain(error, cluster.nodes);
  } finally {
    await load.stop();
    await cluster.close();
  }
}
