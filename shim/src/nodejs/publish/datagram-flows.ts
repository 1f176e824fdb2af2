import type { RemoteInfo, Socket } from 'node:dgram';
import { type SocketAddress, wildcards } from '../../net/address.ts';
import { NetError } from '../../net/errors.ts';
import { untilReady } from '../../net/readiness.ts';
import type { Stack } from '../../net/stack.ts';
import type { UdpSocket } from '../../net/udp/udp.ts';

/** A further client ends the flow that has been idle for longest. */
const MAX_FLOWS = 1024;

/**
 * Relays the datagrams of a socket of this machine. Each client gets its own port of `stack`, so that
 * the node's answers find their way back.
 *
 * @param target - Returns the node's address and port; undefined before the node has started.
 */
export function relayDatagrams(
  socket: Socket,
  stack: Stack,
  target: () => SocketAddress | undefined,
): void {
  /** By client, the least recently used first. */
  const flows = new Map<string, UdpSocket>();
  socket.on('message', (payload, client) => {
    const to = target();
    // Nothing can be sent back to port 0.
    if (to === undefined || client.port === 0) return;
    const key = `${client.address} ${client.port}`;
    const flow = flows.get(key) ?? openFlow(socket, client, stack);
    flows.delete(key);
    flows.set(key, flow);
    for (const [oldest, idle] of flows) {
      if (flows.size <= MAX_FLOWS) break;
      flows.delete(oldest);
      idle.close();
    }
    try {
      flow.send(payload, to);
    } catch (error) {
      // A datagram that is too large is lost, as on any network.
      if (!(error instanceof NetError)) throw error;
    }
  });
}

function openFlow(socket: Socket, client: RemoteInfo, stack: Stack): UdpSocket {
  const flow = stack.udpSocket('ipv4');
  flow.bind({ address: wildcards.ipv4, port: 0 });
  void (async () => {
    while (!flow.over.ready()) {
      const answer = flow.receive();
      if (answer === undefined) await untilReady(flow.readable);
      else socket.send(answer.payload, client.port, client.address);
    }
  })();
  return flow;
}
