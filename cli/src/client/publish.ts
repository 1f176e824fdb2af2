import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import {
  createServer,
  isIPv6,
  type AddressInfo,
  type Server,
  type Socket as TcpSocket,
} from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { errorCode, messageOf, ToolError } from '../errors.ts';
import { listen } from '../listen.ts';
import type { Publication } from '../options.ts';
import { Bridges, type Ends } from './bridges.ts';
import type { RemoteNode } from './page-connection.ts';
import { UdpFlows } from './udp-flows.ts';

/** A published port of either protocol. */
export type Published = Pick<PublishedPort, 'serve' | 'delivered' | 'close'>;

/** @throws ToolError when the port cannot be listened on */
export function publish(publication: Publication): Promise<Published> {
  return (publication.udp === true ? PublishedUdpPort : PublishedPort).listen(publication);
}

/**
 * Listens for a node in a browser. A node in this process listens by itself, so its ports are only
 * checked, to fail before anything has started.
 *
 * @throws ToolError when a port cannot be listened on
 */
export async function publishAll(
  publications: readonly Publication[],
  isInProcess: boolean,
): Promise<Published[]> {
  const published = await Promise.all(publications.map(publish));
  if (!isInProcess) return published;
  for (const port of published) port.close();
  return [];
}

/** Leads the clients of a node's published ports, listed in the order of `publications`, to it. */
export function servePorts(
  node: Pick<RemoteNode, 'connect' | 'join' | 'exiting'>,
  publications: readonly Publication[],
  published: readonly Published[],
): void {
  const { join } = node;
  void node.exiting.then(() => Promise.all(published.map((port) => port.delivered())));
  publications.forEach(({ port, udp }, index) => {
    published[index]?.serve(
      () => node.connect(port, udp),
      join && ((socket) => join(socket, port)),
    );
  });
}

function cannotListen(
  { address, hostPort, udp }: Omit<Publication, 'port'>,
  error: unknown,
): ToolError {
  const shown = `${isIPv6(address) ? `[${address}]` : address}:${hostPort}${udp === true ? '/udp' : ''}`;
  const why =
    errorCode(error) === 'EADDRINUSE' ? 'it is in use; choose another port' : messageOf(error);
  return new ToolError(`cannot listen on ${shown} to publish it: ${why}`);
}

/**
 * Listens on this machine for a node: each connection is bridged to the node's port, half-closes
 * and resets included.
 */
export class PublishedPort {
  readonly #server: Server;
  readonly #bridges = new Bridges();
  #connect: (() => Promise<Ends>) | undefined;
  #join: ((socket: TcpSocket) => Promise<boolean>) | undefined;

  private constructor(server: Server) {
    this.#server = server;
    server.on('connection', (socket) => void this.#take(socket));
  }

  async #take(socket: TcpSocket): Promise<void> {
    this.#bridges.add(socket);
    if (this.#join !== undefined && (await this.#join(socket))) return;
    await this.#bridges.join(socket, () => this.#connect?.());
  }

  /** @throws ToolError when the port cannot be listened on */
  static async listen({ address, hostPort }: Omit<Publication, 'port'>): Promise<PublishedPort> {
    const server = createServer({ allowHalfOpen: true, noDelay: true });
    try {
      await listen(server, hostPort, address);
    } catch (error) {
      throw cannotListen({ address, hostPort }, error);
    }
    return new PublishedPort(server);
  }

  /** The port that is listened on. */
  get port(): number {
    // cast: the server listens on an IP address, not on a pipe.
    return (this.#server.address() as AddressInfo).port;
  }

  /** From now on connections go to `join`, or else where `connect` leads; before, they are reset. */
  serve(connect: () => Promise<Ends>, join?: (socket: TcpSocket) => Promise<boolean>): void {
    this.#join = join;
    this.#connect = connect;
  }

  /** Resolves when all that the node sent before its end has been delivered, or its client reset. */
  delivered(): Promise<void> {
    return this.#bridges.delivered();
  }

  /** Stops listening and ends the bridged connections. */
  close(): void {
    this.#server.close();
    this.#bridges.close();
  }
}

/** How long answers that a node sent just before its end may take to arrive, in ms. */
const lastAnswersMs = 100;

/** Receives datagrams on this machine for a node, and sends its answers back. */
class PublishedUdpPort implements Published {
  readonly #socket: Socket;
  readonly #flows: UdpFlows;

  private constructor(socket: Socket) {
    this.#socket = socket;
    this.#flows = new UdpFlows(socket);
    // A failure to receive loses one datagram.
    socket.on('error', () => undefined);
  }

  static async listen(publication: Publication): Promise<PublishedUdpPort> {
    const socket = createSocket(isIPv6(publication.address) ? 'udp6' : 'udp4');
    try {
      await once(socket.bind(publication.hostPort, publication.address), 'listening');
    } catch (error) {
      socket.close();
      throw cannotListen(publication, error);
    }
    return new PublishedUdpPort(socket);
  }

  serve(connect: () => Promise<Ends>): void {
    this.#flows.serve(connect);
  }

  /** A flow has no end that could be waited for. */
  delivered(): Promise<void> {
    return delay(lastAnswersMs);
  }

  close(): void {
    this.#flows.serve(undefined);
    this.#socket.close();
  }
}
