import { once } from 'node:events';
import { createServer, isIPv6, type AddressInfo, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { ReadableWritablePair } from 'node:stream/web';
import { platform } from '../../common/platform.ts';
import type { Publication, PublishedMessage } from '../../common/protocol.ts';
import { messageOf } from '../../disk/error.ts';
import { formatAddress } from '../../net/address.ts';
import { connect } from '../../net/direct-sockets/streams.ts';
import { Stack } from '../../net/stack.ts';
import type { PublishedNode, Publisher } from '../../worker/worker-node.ts';
import { joinSocket } from '../socket-wire.ts';
import { errorCode, resetSocket } from '../sockets.ts';
import { relayDatagrams } from './datagram-flows.ts';
import { deliverOrReset } from './last-data.ts';
import type { UnfinishedClients } from './reset-on-kill.ts';

/**
 * Listens on ports of this machine in the node's own thread, so that no request crosses threads, and
 * the node answers while the thread that started it is blocked. The ports close with the thread.
 */
export class ThreadPublisher implements Publisher {
  /** A second member of the network, for traffic that has to cross it: UDP, and TCP under faults. */
  #relay: Promise<Stack> | undefined;
  readonly #clients = new Set<Socket>();
  readonly #unfinished: UnfinishedClients;
  #watchesExit = false;

  constructor(unfinished: UnfinishedClients) {
    this.#unfinished = unfinished;
  }

  async publish(
    publication: Publication,
    node: PublishedNode,
  ): Promise<PublishedMessage['result']> {
    const { host, hostPort, udp } = publication;
    try {
      const { address, port } = await (udp
        ? this.#bind(publication, node)
        : this.#listen(publication, node));
      return { host: address, port };
    } catch (error) {
      const code = errorCode(error);
      const where = `${isIPv6(host) ? `[${host}]` : host}:${hostPort}${udp ? '/udp' : ''}`;
      const why = code === 'EADDRINUSE' ? 'it is in use; choose another port' : messageOf(error);
      return { message: `cannot listen on ${where} to publish it: ${why}`, code };
    }
  }

  drained(): Promise<void> {
    return deliverOrReset(this.#clients);
  }

  #addClient(socket: Socket, stack: Stack): void {
    this.#clients.add(socket.on('close', () => this.#clients.delete(socket)));
    this.#unfinished.add(socket);
    // The stack waits for the clients before the worker asks for `drained`.
    if (!this.#watchesExit) void stack.exiting.then(() => this.drained());
    this.#watchesExit = true;
  }

  async #listen({ host, hostPort, port }: Publication, node: PublishedNode): Promise<AddressInfo> {
    const options = { allowHalfOpen: true, noDelay: true, pauseOnConnect: true };
    const server = createServer(options, (socket) => {
      // Those who have joined the socket learn of its errors.
      socket.on('error', () => undefined);
      const stack = node.stack();
      if (stack === undefined) {
        resetSocket(socket);
      } else if (node.hasFaults) {
        this.#addClient(socket, stack);
        this.#relaySocket(socket, stack, port, node).catch(() => resetSocket(socket));
      } else {
        this.#addClient(joinSocket(socket, stack, port), stack);
      }
    });
    await once(server.listen(hostPort, host), 'listening');
    // A failure to accept loses one connection.
    server.on('error', () => undefined);
    // cast: the server listens on an IP address, not on a pipe.
    return server.address() as AddressInfo;
  }

  async #bind({ host, hostPort, port }: Publication, node: PublishedNode): Promise<AddressInfo> {
    const { createSocket } = process.getBuiltinModule('node:dgram');
    const relay = await this.#joinNetwork(node);
    const socket = createSocket(isIPv6(host) ? 'udp6' : 'udp4');
    try {
      await once(socket.bind(hostPort, host), 'listening');
    } catch (error) {
      socket.close();
      throw error;
    }
    // A failure to send or receive loses one datagram.
    socket.on('error', () => undefined);
    relayDatagrams(socket, relay, () => {
      const address = node.stack()?.address('ipv4');
      return address && { address, port };
    });
    return socket.address();
  }

  async #relaySocket(
    socket: Socket,
    stack: Stack,
    port: number,
    node: PublishedNode,
  ): Promise<void> {
    const address = stack.address('ipv4');
    const host = address === undefined ? '' : formatAddress(address);
    const connection = await connect(await this.#joinNetwork(node), { host, port });
    // The streams report the same failure.
    connection.closed.catch(() => undefined);
    // cast: the library's types for the same global classes.
    const remote = Duplex.fromWeb(connection as unknown as ReadableWritablePair, {
      allowHalfOpen: true,
    });
    remote.on('error', () => resetSocket(socket));
    if (socket.destroyed) {
      remote.destroy(new Error('the client has gone'));
      return;
    }
    socket.on('close', (hadError) => {
      if (hadError || !socket.writableFinished) remote.destroy(new Error('the client has gone'));
    });
    socket.pipe(remote).pipe(socket);
  }

  #joinNetwork({ network }: PublishedNode): Promise<Stack> {
    const { carrier } = platform;
    return (this.#relay ??= Stack.create({
      network,
      ip: 'last',
      carrier,
      locks: platform.locks(),
    }));
  }
}
