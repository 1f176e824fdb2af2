import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, isIPv6, type Socket } from 'node:net';
import { closeReason } from '../../../shim/src/nodejs/gateway.ts';
import { errorCode, messageOf } from '../errors.ts';
import { Refusal, type Guard } from './guard.ts';
import type { Connector } from './wisp-server.ts';

/** Opens a socket that is connected to one address. Rejects with the system's error. */
export interface Dial {
  readonly tcp: (address: string, port: number, signal: AbortSignal) => Promise<Socket>;
  readonly udp: (address: string, port: number) => Promise<UdpSocket>;
}

const systemDial: Dial = {
  tcp: async (host, port, signal) => {
    const socket = connect({ host, port, allowHalfOpen: true, noDelay: true });
    try {
      await once(socket, 'connect', { signal });
    } catch (error) {
      socket.destroy();
      throw error;
    }
    return socket;
  },
  udp: async (address, port) => {
    const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
    try {
      socket.connect(port, address);
      await once(socket, 'connect');
    } catch (error) {
      socket.close();
      throw error;
    }
    return socket;
  },
};

/** Connects to what the guard lets through, and to the very addresses that it has checked. */
export function guardedConnector(guard: Guard, dial: Dial = systemDial): Connector {
  const reach = async <T>(
    host: string,
    port: number,
    open: (address: string, port: number) => Promise<T>,
  ): Promise<T> => {
    let failure = new Refusal(closeReason.unreachable, `${host} has no address`);
    for (const address of await guard.addressesOf(host, port)) {
      try {
        return await open(address, port);
      } catch (error) {
        failure = new Refusal(reasonOf(error), messageOf(error));
      }
    }
    throw failure;
  };
  return {
    tcp: (host, port, signal) =>
      reach(host, port, (address) => {
        signal.throwIfAborted();
        return dial.tcp(address, port, signal);
      }),
    udp: (host, port) => reach(host, port, dial.udp),
  };
}

function reasonOf(error: unknown): number {
  switch (errorCode(error)) {
    case 'ECONNREFUSED':
      return closeReason.refused;
    case 'ETIMEDOUT':
      return closeReason.timeout;
    default:
      return closeReason.unreachable;
  }
}
