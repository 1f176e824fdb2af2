import type { Socket } from 'node:dgram';
import { type SocketAddress, wildcards } from '../../net/address.ts';
import { NetError } from '../../net/errors.ts';
import { untilReady } from '../../net/readiness.ts';
import type { Stack } from '../../net/stack.ts';
import type { UdpSocket } from '../../net/udp/udp.ts';
import { FlowTable, type FlowTableLimits } from './flow-table.ts';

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
  limits?: Partial<FlowTableLimits>,
): void {
  const flows = new FlowTable<UdpSocket>((flow) => flow.close(), limits);
  socket.on('message', (payload, client) => {
    const to = target();
    // Nothing can be sent back to port 0.
    if (to === undefined || client.port === 0) return;
    const key = `${client.address} ${client.port}`;
    const answer = (bytes: Uint8Array): void => {
      flows.touch(key);
      socket.send(bytes, client.port, client.address);
    };
    const flow = flows.use(key, () => openFlow(stack, answer));
    try {
      flow.send(payload, to);
    } catch (error) {
      // A datagram that is too large is lost, as on any network.
      if (!(error instanceof NetError)) throw error;
    }
  });
}

function openFlow(stack: Stack, onanswer: (payload: Uint8Array) => void): UdpSocket {
  const flow = stack.udpSocket('ipv4');
  flow.bind({ address: wildcards.ipv4, port: 0 });
  void (async () => {
    while (!flow.over.ready()) {
      const answer = flow.receive();
      if (answer === undefined) await untilReady(flow.readable);
      else onanswer(answer.payload);
    }
  })();
  return flow;
}
