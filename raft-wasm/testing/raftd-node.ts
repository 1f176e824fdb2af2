/** A raftd node as its clients see it, wherever it runs. */
import { until } from '../../tests/support/until.ts';
import { Disconnected, type RedisClient, type Reply } from './redis-client.ts';

/** What INFO says. */
export interface NodeInfo {
  readonly leads: boolean;
  readonly voters: readonly number[];
  readonly members: readonly number[];
  readonly term: number;
  /** The index of the last entry that the node has applied. */
  readonly applied: number;
  /** The index of the last entry in its latest snapshot. */
  readonly snapshot: number;
  /** The most bytes that it has had allocated since it started. */
  readonly peakMemory: number;
}

/** One node, which may end and start again. */
export abstract class RaftdNode {
  readonly id: number;

  constructor(id: number) {
    this.id = id;
  }

  abstract get running(): boolean;

  /** What the node has written to standard error, in all its lives. */
  abstract get log(): string;

  /** Connects as a client; fails with {@link Disconnected} if the node cannot be reached. */
  abstract connect(): Promise<RedisClient>;

  /** Sends one command over a connection of its own; undefined if there is none. */
  async ask(...command: (string | number)[]): Promise<Reply | undefined> {
    try {
      const client = await this.connect();
      try {
        return await client.ask(...command);
      } finally {
        client.close();
      }
    } catch (error) {
      if (error instanceof Disconnected) return undefined;
      throw error;
    }
  }

  /** What the node says of itself and the others; undefined if it does not answer. */
  async info(): Promise<NodeInfo | undefined> {
    const reply = await this.ask('INFO', 'raft', 'memory');
    if (typeof reply !== 'string') return undefined;
    const members = [...reply.matchAll(/^member:(\d+) .*? (voter|learner) /gm)];
    const field = (name: string): number => Number(reply.split(`\n${name}:`)[1]?.split('\r')[0]);
    return {
      leads: /^role:leader\r$/m.test(reply),
      voters: members.filter(([, , role]) => role === 'voter').map(([, id]) => Number(id)),
      members: members.map(([, id]) => Number(id)),
      term: field('term'),
      applied: field('applied'),
      snapshot: field('snapshot'),
      peakMemory: field('used_memory_peak'),
    };
  }

  /** Like {@link RaftdNode.info}, but waits until the node answers. */
  status(): Promise<NodeInfo> {
    return until(`node ${this.id} answers INFO`, () => this.info());
  }

  /** For each snapshot that a leader has installed on the node, in all its lives, that leader's term. */
  get snapshotsReceived(): number[] {
    const terms: number[] = [];
    let term = 0;
    const lines = /became follower at term (\d+)|starts to restore snapshot/g;
    for (const [, next] of this.log.matchAll(lines)) {
      if (next === undefined) terms.push(term);
      else term = Number(next);
    }
    return terms;
  }
}

/**
 * Whether a node is close behind the leader. It is never level while clients write, and a node that
 * only loads one snapshot after another does not come this close.
 */
export async function hasCaughtUp(node: RaftdNode, leader: RaftdNode): Promise<boolean> {
  const entriesInFlight = 100;
  const [goal, reached] = [await leader.info(), await node.info()];
  return goal?.leads === true && (reached?.applied ?? -Infinity) >= goal.applied - entriesInFlight;
}

/** The node that leads and knows it, once there is one. */
export function findLeader<N extends RaftdNode>(nodes: readonly N[]): Promise<N> {
  return until('a node leads', async () => {
    for (const node of nodes) {
      if (node.running && (await node.info())?.leads === true) return node;
    }
    return undefined;
  });
}
