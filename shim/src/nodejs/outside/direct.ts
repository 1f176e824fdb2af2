import { addAbortSignal } from 'node:stream';
import type { Host } from '../../host/host.ts';
import { DetachedSocket, type OutsideConnector } from '../../net/outside/connector.ts';
import { SEND_WINDOW, SocketWire } from '../socket-wire.ts';
import { type Connector, connectTo, guardedConnector } from './connect.ts';
import { Guard } from './guard.ts';

/**
 * Connects from this thread to what a node's option `connect` allows, as the tool's gateway would.
 *
 * @param end - closes all connections
 */
export function connectorOf(
  host: Host,
  destinations: readonly string[],
  end: AbortSignal,
  connector: Connector = guardedConnector(new Guard(destinations, { trustsNames: true })),
): OutsideConnector {
  return async (target, signal) => {
    const socket = addAbortSignal(end, await connectTo(connector, target, signal)).pause();
    const wire = new SocketWire(host, socket);
    const detached = new DetachedSocket(host, wire, SEND_WINDOW);
    socket.on('data', (bytes: Buffer) => wire.receive(bytes));
    wire.start(detached.connection, DetachedSocket.window);
    return detached;
  };
}
