import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect, isIP, isIPv6, type Socket } from 'node:net';
import { messageOf } from '../../disk/error.ts';
import type { Target } from '../../net/outside/dial.ts';
import { closeReason, Refusal } from '../../net/outside/wisp.ts';
import { errorCode } from '../sockets.ts';
import type { Guard } from './guard.ts';

/** Makes the connections that programs ask for. Both reject with a Refusal that says why not. @internal */
export interface Connector {
  /** @param signal - ends an attempt that nobody waits for any more */
  tcp(host: string, port: number, signal: AbortSignal): Promise<Socket>;
  udp(host: string, port: number): Promise<UdpSocket>;
}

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

/** Connects to what the guard lets through, and to the very addresses that it has checked. @internal */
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

/**
 * Makes a TCP connection, with TLS on that same connection if the target asks for it.
 *
 * @throws Refusal
 * @internal
 */
export async function connectTo(
  connector: Connector,
  { host, port, serverName }: Target,
  signal: AbortSignal,
): Promise<Socket> {
  if (serverName === undefined) return connector.tcp(host, port, signal);
  const tls = await import('node:tls');
  const socket = await connector.tcp(host, port, signal);
  // `host` only says which certificate is expected. RFC 6066 allows no address in `servername`.
  const names = { host: serverName, ...(isIP(serverName) === 0 && { servername: serverName }) };
  let secure;
  try {
    secure = tls.connect({ socket, ...names });
    await once(secure, 'secureConnect', { signal });
    return secure;
  } catch (error) {
    const reason = secure?.authorizationError ? closeReason.certificate : closeReason.handshake;
    (secure ?? socket).destroy();
    throw new Refusal(reason, messageOf(error));
  }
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
