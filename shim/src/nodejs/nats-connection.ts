import { type ConnectionOptions, type NatsConnection, wsconnect } from '@nats-io/nats-core';
import { connect } from '@nats-io/transport-node';
import { WebSocket } from 'ws';

/** Connects to a NATS server from Node: over TCP, or WebSocket where the address says so. */
export function connectToNats(options: ConnectionOptions): Promise<NatsConnection> {
  const { servers = [] } = options;
  const addresses = [servers].flat();
  if (!/^wss?:/.test(addresses[0] ?? '')) {
    // The client ignores the scheme, and would talk in the clear to a server that offers nothing else.
    const wantsTls = addresses.some((address) => address.startsWith('tls:'));
    return connect(wantsTls ? { ...options, tls: {} } : options);
  }
  return wsconnect({
    ...options,
    // Node 20 has no WebSocket of its own.
    wsFactory: (url) =>
      Promise.resolve({
        // cast: has what the client uses of a browser's.
        socket: promptSocket(url) as unknown as globalThis.WebSocket,
        encrypted: url.startsWith('wss:'),
      }),
  });
}

/** A socket that is over as soon as it is closed: what matters is acknowledged then, or the line is dead. */
function promptSocket(url: string): WebSocket {
  const socket = new WebSocket(url);
  // The client would wait for it to be 0.
  Object.defineProperty(socket, 'bufferedAmount', { value: 0 });
  socket.close = () => socket.terminate();
  return socket;
}
