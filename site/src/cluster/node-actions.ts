import { openDisk } from '../../../shim/src/index.ts';
import type { NodeState } from '../raft/history.ts';
import type { Cluster } from './cluster.ts';
import { hostOf, waysOf } from './links.ts';

/** What a person can do to a node: the buttons of the page's inspector. */
export type NodeAction =
  | 'kill'
  | 'start'
  | 'pause'
  | 'isolate'
  | 'side'
  | 'transfer'
  | 'promote'
  | 'remove'
  | 'fill'
  | 'damage'
  | 'replace';

/** What the cluster has to agree on. */
const needsMajority: readonly NodeAction[] = ['transfer', 'promote', 'remove', 'replace'];

/** Whether it makes sense now. */
export function isPossible(action: NodeAction, { id, up, role, learners }: NodeState): boolean {
  switch (action) {
    case 'isolate':
    case 'side':
    case 'remove':
    case 'replace':
      return true;
    case 'start':
      return !up;
    case 'transfer':
      return up && role !== 'StateLeader' && !learners.includes(id);
    case 'promote':
      return learners.includes(id);
    default:
      return up;
  }
}

/** Does it; returns a sentence when there is something to say. */
export async function act(cluster: Cluster, action: NodeAction, node: NodeState): Promise<string> {
  const { id } = node;
  // The page shows what was a moment ago.
  if (!cluster.ids.includes(id)) return '';
  // One that was never admitted can go without asking anybody.
  const isAdmitted =
    node.voters.length + node.learners.length > 0 || cluster.voters.includes(node.id);
  const obstacle = isAdmitted && needsMajority.includes(action) ? whyNoMajority(cluster) : '';
  if (obstacle !== '') return obstacle;
  switch (action) {
    case 'kill':
      return (await cluster.kill(id)) ? '' : runsElsewhere(id);
    case 'start':
      cluster.startNode(id);
      return '';
    case 'pause':
      await cluster.freeze(id, node.paused_until_us === 0);
      return '';
    case 'isolate':
      await cluster.links.set(waysOf(id, cluster.ids), true);
      return '';
    case 'side':
      await cluster.links.changeSide(id, cluster.ids);
      return '';
    case 'transfer':
    case 'promote':
      return problemOf(await cluster.command(`RAFT.${action.toUpperCase()}`, String(id)));
    case 'remove':
      return await remove(cluster, node);
    case 'fill':
      await cluster.setDisk(id, { capacity: 0 });
      return `The disk of node ${id} is full. The node rejects writes and does not act as leader. “Heal everything” frees the space.`;
    case 'damage':
      return await once(
        `damage ${id}`,
        async () => (await cluster.whileDown(id, () => damage(cluster, id))) ?? runsElsewhere(id),
      );
    case 'replace':
      return await once(`replace ${id}`, () => replace(cluster, node));
  }
}

/** What is under way that a second press of the same button must not do again. */
const underWay = new Set<string>();

async function once(name: string, act: () => Promise<string>): Promise<string> {
  if (underWay.has(name)) return '';
  underWay.add(name);
  try {
    return await act();
  } finally {
    underWay.delete(name);
  }
}

/** What to do about a node that this tab cannot end. */
export const runsElsewhere = (id: number): string =>
  `Node ${id} is running in another tab. Close that tab first.`;

/** Says at once what a node would only find out by waiting; empty when the cluster can agree. */
function whyNoMajority(cluster: Cluster): string {
  const { voters, connectedVoters } = cluster;
  const majority = Math.floor(voters.length / 2) + 1;
  return voters.length === 0 || connectedVoters.length >= majority
    ? ''
    : `This change needs ${majority} of the ${voters.length} voters, but the cluster can reach only ${connectedVoters.length}. Start another node or press “Heal everything”, then try again.`;
}

/** What a command was answered, unless all is well. */
const problemOf = (answer: string): string => (answer === 'OK' ? '' : answer);

async function remove(cluster: Cluster, { id }: NodeState): Promise<string> {
  // What the node itself knows may be old.
  const { voters } = cluster;
  const others = voters.filter((other) => other !== id);
  const running = others.filter((other) => cluster.isReachable(other));
  // Not even to let in a new one.
  if (voters.includes(id) && others.length > 0 && running.length <= others.length / 2) {
    return `Without node ${id}, the running nodes would not be a majority. Start or replace another node first.`;
  }
  const answer = await cluster.command('RAFT.REMOVE', String(id));
  // It may still be counted, so its disk has to stay.
  if (answer.startsWith('UNCONFIRMED')) {
    return `Without a majority, the cluster cannot confirm whether node ${id} is still a member. Start more nodes and try again.`;
  }
  // It may have gone before it was admitted; but who lags behind does not know all members.
  const isUnknown = /is (no|not a) member/.test(answer);
  if (isUnknown && cluster.voters.includes(id)) {
    return `The node that received the request does not know yet that node ${id} is a member. Try again in a moment.`;
  }
  const isGone = answer === 'OK' || isUnknown;
  if (isGone) await cluster.discard(id);
  return isGone ? '' : answer;
}

/** Removes a node, and adds a new one that gets its vote by itself. */
async function replace(cluster: Cluster, node: NodeState): Promise<string> {
  const problem = await remove(cluster, node);
  return problem === ''
    ? `Node ${node.id} lost its disk, including its log and its vote, so it must not rejoin. Its replacement is node ${cluster.add(false)}.`
    : problem;
}

/** Changes one byte in the midst of the log of a node that is down. */
async function damage(cluster: Cluster, id: number): Promise<string> {
  const disk = openDisk(hostOf(id), { network: cluster.name });
  const logs = (await disk.list('/raft')).filter(({ path }) => path.includes('/log-'));
  // The newest may have just been begun.
  const log = logs.sort((a, b) => b.size - a.size)[0];
  if (log === undefined) return `Node ${id} has no log yet.`;
  const bytes = await disk.read(log.path);
  // Behind the header and before the last records, which a crash may leave incomplete.
  const place = Math.floor(bytes.findLastIndex((byte) => byte !== 0) / 3);
  bytes[place] = (bytes[place] ?? 0) ^ 1;
  await disk.write(log.path, bytes);
  await disk.close();
  return `One bit of ${log.path} on the disk of node ${id} has been flipped.`;
}
