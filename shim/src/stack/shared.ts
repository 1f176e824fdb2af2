/** What the option `shared` needs of a stack's packages. */
import { specifierOf } from '../common/package-name.ts';
import { network, ServerSlot } from '../index.ts';
import { SHARING } from '../server/takeover.ts';
import type { StackRunner } from '../sharing/stack-service.ts';
import { packageOf, type FoundPackage } from './packages.ts';
import type { Plan } from './plan.ts';
import { serverStartOf } from './server-node.ts';
import type { Stack } from './stack.ts';
import type { UpOptions } from './up.ts';

/** Resolves when this tab or another has the stack ready. */
export async function upShared(
  plan: Plan,
  packages: ReadonlyMap<string, FoundPackage>,
  options: UpOptions,
  start: StackRunner['start'],
): Promise<Stack> {
  const { workerUrl } = options;
  const { shareStack, runtime } = await ServerSlot.loadSharing(options.signal);
  return await shareStack(runtime, plan, options, {
    start,
    sockets: network(plan.network),
    standBy: ({ server, description: { disk, mounts, persist, carrier } }) =>
      ServerSlot.standBy(specifierOf(server?.package ?? ''), {
        ...server?.options,
        disk,
        mounts,
        persist,
        carrier,
        workerUrl,
      }),
    attach(node, remote) {
      const given = serverStartOf(node, node.description, String).options;
      // cast: the package only reads them.
      return packageOf(packages, node.server?.package ?? '').start({
        ...given,
        workerUrl,
        [SHARING]: { remote },
      } as never);
    },
  });
}
