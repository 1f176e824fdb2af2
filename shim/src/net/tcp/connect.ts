import { abortable } from '../../host/abortable.ts';
import { parseAddress, type Family } from '../address.ts';
import { NetError } from '../errors.ts';
import { untilReady } from '../readiness.ts';
import type { Stack } from '../stack.ts';
import type { Connection } from './connection.ts';
import type { TcpOptions } from './options.ts';
import type { TcpSocket } from './socket.ts';

/** Where to connect to, and how. */
export interface ConnectTarget {
  /** A name or an address. */
  readonly host: string;
  readonly port: number;
  /** Tries only the host's addresses of this family. */
  readonly family?: Family | undefined;
  readonly options?: Partial<TcpOptions>;
}

/** A socket that has been connected or accepted. */
export type ConnectedSocket = TcpSocket & { readonly connection: Connection };

/** Whether a socket has been connected or accepted. */
export function isConnected(socket: TcpSocket): socket is ConnectedSocket {
  return socket.connection !== undefined;
}

/**
 * Connects to a host and port of the stack's network, trying each address of the host in turn.
 *
 * @throws NetError why the last address could not be connected to; the signal's reason
 */
export async function connectSocket(
  stack: Stack,
  { host, port, family, options }: ConnectTarget,
  signal?: AbortSignal,
): Promise<ConnectedSocket> {
  let failure: NetError | undefined;
  for (const address of await abortable(stack.resolve(host), signal)) {
    if (family !== undefined && address.family !== family) continue;
    const socket = stack.tcpSocket(address.family);
    Object.assign(socket.options, options);
    try {
      socket.connect({ address, port });
      await abortable(untilReady(socket.settled), signal);
      if (isConnected(socket)) return socket;
      throw socket.error ?? new NetError('ECONNABORTED', 'the stack was closed');
    } catch (error) {
      // A closed stack has no other way either.
      const isOver = socket.state === 'closed';
      socket.close();
      if (isOver || !(error instanceof NetError)) throw error;
      // A policy that allows one family only says nothing about the server.
      if (error.code !== 'EACCES' || failure === undefined) failure = error;
    }
  }
  // The last address is one that the caller may never have seen.
  if (failure?.code === 'ECONNREFUSED' && parseAddress(host) === undefined)
    failure.message = failure.message.replace(
      /(?<=nothing listens on ).*/,
      () => `${host}:${port}`,
    );
  throw failure ?? new NetError('ENOTFOUND', `"${host}" has no ${family ?? 'IP'} address`);
}
