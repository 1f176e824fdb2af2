/** The check that nodes which are behind catch up while clients write. */
import assert from 'node:assert/strict';
import type { Load } from './load.ts';
import { findLeader, hasCaughtUp, type RaftdNode } from './raftd-node.ts';

/**
 * Lets nodes return, and waits until there is a leader and each node has caught up with it. A node that
 * loads two snapshots of one leader has lost the entries after the first, and might go on forever.
 *
 * @param recover - ends the fault
 */
export async function assertCatchUp(
  nodes: readonly RaftdNode[],
  load: Load,
  recover: () => unknown,
): Promise<void> {
  const before = nodes.map((node) => ({ node, count: node.snapshotsReceived.length }));
  await recover();
  for (const node of nodes) {
    await load.until(`node ${node.id} has caught up`, async () => {
      for (const each of before) {
        const terms = each.node.snapshotsReceived.slice(each.count);
        const message = `node ${each.node.id} has loaded snapshots of the terms ${terms.join()}`;
        assert.equal(new Set(terms).size, terms.length, message);
      }
      return await hasCaughtUp(node, await findLeader(nodes));
    });
  }
}
