import { network } from '../../../shim/src/index.ts';
import { argumentsFor } from './arguments.ts';
import { idOf } from './links.ts';
import { OwnNodes, type OnEnd } from './own-nodes.ts';
import { Removed } from './removed.ts';
import type { Setup } from './setup.ts';

/**
 * Runs one node for the cluster that another tab shows, and nothing else.
 *
 * @param onRemoved - called when the node does not run, or no more, as another tab has removed it
 */
export async function runOneNode(
  id: number,
  name: string,
  setup: Setup,
  onEnd: OnEnd,
  onRemoved: () => void,
): Promise<void> {
  const nodes = await network(name).inspect();
  const removed = new Removed(name);
  if (removed.has(id)) {
    onRemoved();
    return;
  }
  const [member = 1] = nodes
    .filter(({ listening }) => listening.length > 0)
    .flatMap((node) => idOf(node.name) ?? [])
    .filter((other) => other !== id);
  const own = new OwnNodes(name, onEnd);
  own.start(id, argumentsFor(id, setup, { member, learns: false }));
  const end = (): void => {
    void own.kill(id);
    onRemoved();
  };
  removed.watch(
    (other) => {
      if (other === id) end();
    },
    end,
    () => undefined,
  );
}
