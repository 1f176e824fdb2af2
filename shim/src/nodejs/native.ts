/**
 * Lets a Node.js process join a network across machines.
 *
 * @packageDocumentation
 */
import { checkEndpoint } from '../common/start-options.ts';
import { callback, lenientOptions, requireMember, uncheckedFields } from '../lenient-options.ts';
import { randomId } from '../host/random.ts';
import { RealHost } from '../host/real-host.ts';
import { JsonValue } from '../json.ts';
import { formatAddress } from '../net/address.ts';
import { MemoryCarrier } from '../net/carrier/memory.ts';
import { reachByNats } from '../net/carrier/nats/index.ts';
import type { NatsOptions } from '../net/carrier/nats/options.ts';
import { MemoryLocks } from '../host/locks.ts';
import { NetError } from '../net/errors.ts';
import { Stack } from '../net/stack.ts';
import {
  type ByteConnection,
  type ByteListener,
  connect,
  listen,
} from '../net/direct-sockets/streams.ts';
import { checkName, DEFAULT_NETWORK, nodeFields } from '../common/description.ts';
import { nativeNatsServer } from '../common/nats-options.ts';
import { connectToNats } from './nats-connection.ts';

export type { ByteConnection, ByteListener };

const serverFields = uncheckedFields('nats', 'user', 'password', 'token', 'credentials');

/** A process that has joined a network. */
export interface NativeNode {
  /** The node's name. */
  readonly name: string;
  /** The node's IPv4 address. */
  readonly ip: string;
  /** Connects to a node, by name or address. */
  connect(host: string, port: number): Promise<ByteConnection>;
  /** Listens on a port of the node. */
  listen(port: number): Promise<ByteListener>;
  /** Leaves the network. Data that was already sent is still delivered. */
  leave(): Promise<void>;
}

/** The identity of a process in its network. */
export interface NativeNodeOptions {
  /** Receives diagnostic messages of the network stack. By default they go to the console. */
  readonly log?: ((message: string) => void) | undefined;
  /** The network to join. The default is `default`. */
  readonly network?: string | undefined;
  /** The node's name. By default it is derived from the address. */
  readonly name?: string | undefined;
  /** The node's IP address. The default is the next free one. */
  readonly ip?: string | undefined;
  /**
   * A value that only this process knows, and that stays the same across restarts. With it, a
   * restarted process immediately gets back its name, address and ports.
   */
  readonly secret?: string | undefined;
  /** Takes messages about problems that the node survives; by default they go to the console. */
  readonly warn?: ((message: string) => void) | undefined;
}

/**
 * Joins a network through a NATS server.
 *
 * @param options - The identity of this process in the network.
 * @param server - The server's address and the credentials.
 * @throws TypeError if an option is invalid, or Error if the network cannot be joined.
 */
export async function joinNatively(
  options: NativeNodeOptions,
  server: NatsOptions,
): Promise<NativeNode> {
  const fields = {
    ...uncheckedFields('network', 'name', 'ip', 'secret'),
    log: callback,
    warn: callback,
  };
  const {
    secret,
    warn,
    network = DEFAULT_NETWORK,
    ...node
  } = lenientOptions('joinNatively', options, fields);
  requireMember('server', server, 'nats', "an object such as { nats: 'tls://nats.example' }");
  lenientOptions('joinNatively', server, serverFields, ['server']);
  checkName('network', network);
  checkName('name', node.name);
  nodeFields.ip(new JsonValue(node.ip, ['ip']));
  // The address may begin with who this is.
  const access = { ...server, ...nativeNatsServer(new JsonValue(server.nats, ['nats'])) };
  const host = new RealHost();
  const machine = {
    ...{ host, id: randomId(host), secret },
    carrier: new MemoryCarrier(host),
    locks: new MemoryLocks(host).holder(),
  };
  const reach = await reachByNats(network, machine, access, connectToNats, warn);
  const { carrier, locks } = reach;
  const stack = await Stack.create({ ...node, host, network, carrier, locks }).catch(
    async (error: unknown) => {
      await reach.close();
      throw error;
    },
  );
  const address = stack.address('ipv4');
  let hasLeft = false;
  const refuseIfLeft = (): void => {
    if (hasLeft) throw new NetError('ENETDOWN', 'this node has left its network; join it again');
  };
  return {
    name: stack.name ?? '',
    ip: address === undefined ? '' : formatAddress(address),
    async connect(host, port) {
      refuseIfLeft();
      return await connect(stack, { host, port: checkEndpoint(host, port) });
    },
    async listen(port) {
      refuseIfLeft();
      return await listen(stack, { port: checkEndpoint('', port, 0) });
    },
    async leave() {
      hasLeft = true;
      await stack.close('exit');
      await reach.close();
    },
  };
}
