import type { NodeDescription } from '../common/description.ts';
import type { Host } from '../host/host.ts';
import {
  socketConstructors,
  type SocketConstructors,
} from '../net/direct-sockets/direct-sockets.ts';
import type { Reach } from '../net/carrier/reach.ts';
import type { LockHolder } from '../host/locks.ts';
import type { Connect } from '../net/http/client.ts';
import { expectedName, whileExpected } from '../net/directory/expected.ts';
import { Stack } from '../net/stack.ts';
import { connectSocket } from '../net/tcp/connect.ts';

/** Sockets of a network, and the way out of it. */
export interface JoiningSockets extends SocketConstructors {
  /**
   * Closes all sockets that were created through this object. Peers of open connections see a
   * reset.
   */
  leave(): Promise<void>;
}

/**
 * Sockets for JavaScript of any kind of page or worker, which joins the network with the first one.
 *
 * @param reachOthers - finds the way to the nodes. Service workers have one of their own, since they can
 *   import no module.
 */
export function joiningSockets(
  host: Host,
  network: string,
  reachOthers: (locks: LockHolder) => Promise<Reach>,
  options: Pick<NodeDescription, 'name' | 'ip' | 'domain' | 'policy'> = {},
): { readonly sockets: JoiningSockets; readonly connect: Connect } {
  let joined: Promise<Stack> | undefined;
  let reach: Reach | undefined;
  const create = async (): Promise<Stack> => {
    reach = await reachOthers(host.locks());
    const { carrier, locks } = reach;
    try {
      return await Stack.create({ ip: 'last', ...options, network, carrier, locks, host });
    } catch (error) {
      await reach.close();
      throw error;
    }
  };
  const join = (): Promise<Stack> => {
    if (joined === undefined) {
      joined = create();
      // The next socket tries again.
      joined.catch(() => (joined = undefined));
    }
    return joined;
  };
  const sockets: JoiningSockets = {
    ...socketConstructors(join),
    async leave() {
      const stack = joined;
      joined = undefined;
      await (await stack)?.close('kill');
      await reach?.close();
    },
  };
  return {
    sockets,
    connect: async (origin, signal) => {
      const stack = await join();
      const connect = () => connectSocket(stack, origin, signal);
      let isUnshared: Promise<boolean> | undefined;
      return Object.assign(await whileExpected(host, network, origin.host, connect), {
        // A retry would wait for the next tab, although the last one may have acted on the request.
        allowsRetry: () =>
          (isUnshared ??= expectedName(host, network, origin.host).then(
            (name) => name === undefined,
            () => false,
          )),
      });
    },
  };
}
