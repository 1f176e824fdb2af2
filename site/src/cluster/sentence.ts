import { leaderOf, type Moment, type NodeState } from '../raft/history.ts';

/** What the cluster is doing, so that whoever knows nothing of Raft can follow. */
export interface Sentence {
  readonly state: 'starting' | 'well' | 'electing' | 'minority';
  readonly text: string;
}

const names = (nodes: readonly NodeState[]): string =>
  new Intl.ListFormat('en').format(nodes.map(({ id }) => `node ${id}`));

/** After so long without any node there is a reason to tell, in ms. */
const SOON = 4000;

/**
 * Says in one sentence what is happening.
 *
 * @param size - how many nodes there are to be
 * @param sinceMs - how long the page has been there
 */
export function sentenceFor(moment: Moment, size: number, sinceMs: number): Sentence {
  const { nodes } = moment;
  if (nodes.length === 0 && sinceMs > SOON) {
    return {
      state: 'starting',
      text: `The ${size} database servers are still loading…`,
    };
  }
  const members = membersOf(nodes);
  const votes = members?.length ?? size;
  const majority = Math.floor(votes / 2) + 1;
  const running = nodes.filter((node) => isRunning(node, moment));
  const up = running.filter(({ id }) => members?.includes(id) !== false);
  const leader = leaderOf(running);
  if (leader === undefined && running.length === nodes.length) {
    return {
      state: 'starting',
      text:
        up.length < votes
          ? `${votes} database servers are starting in this tab…`
          : `${votes} database servers are electing a leader…`,
    };
  }
  if (up.length < majority) {
    return {
      state: 'minority',
      text: `Only ${up.length} of ${votes} ${up.length === 1 ? 'is' : 'are'} running. Without a majority, the cluster acknowledges no writes, so none can be lost. Start a node again.`,
    };
  }
  if (leader === undefined) {
    return {
      state: 'electing',
      text: 'The leader has stopped sending heartbeats. The other nodes are electing a new one…',
    };
  }
  const missing = nodes.filter((node) => node.id !== leader.id && isMissing(node, leader, moment));
  const others =
    missing.length === 0
      ? 'It accepts the clients’ writes and replicates them to the other nodes.'
      : `The cluster keeps working without ${names(missing)}, and no data is lost.`;
  return { state: 'well', text: `Node ${leader.id} is the leader. ${others}` };
}

/** The nodes with a vote, as whoever knows most has them; undefined while nobody has told. */
export function membersOf(nodes: readonly NodeState[]): readonly number[] | undefined {
  const informed = nodes.filter(({ voters }) => voters.length > 0);
  return informed.sort((a, b) => b.applied - a.applied)[0]?.voters;
}

const isRunning = (node: NodeState, { timeUs }: Moment): boolean =>
  node.up && timeUs >= node.paused_until_us;

/** Whether the leader has to do without a node. */
function isMissing(node: NodeState, leader: NodeState, moment: Moment): boolean {
  const isCut = moment.cuts.some(
    ({ from, to }) =>
      (from === node.id && to === leader.id) || (from === leader.id && to === node.id),
  );
  return isCut || !isRunning(node, moment);
}
