import {
  formatSocketAddress,
  hostNumber,
  loopbacks,
  MAX_HOST,
  type SocketAddress,
} from './address.ts';

/** The name server of a node's /etc/resolv.conf. */
export const nameServerAddress: SocketAddress = { address: loopbacks.ipv4, port: 53 };

/** Pages and published ports take the last free addresses of a network, and nodes the first. */
const FIRST_VISITOR = MAX_HOST - 254;

/** What a node does for clients from elsewhere when its server is bound to loopback. */
export class LoopbackServers {
  /** Whether those clients reach it. */
  readonly areExposed: boolean;
  readonly #warn: ((message: string) => void) | undefined;
  readonly #explained = new Set<number>();

  constructor(areExposed = false, warn?: (message: string) => void) {
    this.areExposed = areExposed;
    this.#warn = warn;
  }

  /** Explains a refusal once for each port. Programs get only the error, as on Linux. */
  refuse(server: SocketAddress, client: SocketAddress): void {
    const isVisitor = (hostNumber(client.address) ?? 0) >= FIRST_VISITOR;
    if (!isVisitor || this.#explained.has(server.port)) return;
    this.#explained.add(server.port);
    this.#warn?.(
      `backtab: a client was refused because the program listens on ${formatSocketAddress(server)}, ` +
        'its own loopback; make it listen on 0.0.0.0, or add --expose-loopback (the option exposeLoopback)',
    );
  }
}
