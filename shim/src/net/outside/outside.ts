import type { Host } from '../../host/host.ts';
import {
  formatAddress,
  formatSocketAddress,
  type IpAddress,
  ipv4,
  type SocketAddress,
} from '../address.ts';
import { Destinations } from './destinations.ts';
import { DatagramFlow, type DatagramEnd } from './datagram-flow.ts';
import { type Attempt, dial } from './dial.ts';
import { Gateway } from './gateway.ts';
import type { OutsideWire } from './tcp-wire.ts';

/** What a node may reach outside of the browser, and by which way. */
export interface OutsideOptions {
  /** The address of a Wisp gateway's WebSocket. */
  readonly gateway: string;
  /** What may be reached, as for {@link Destinations}. */
  readonly connect: readonly string[];
}

/** How many names can have an address of 198.18.0.0/15, where the first is no host's. */
const MAX_NAMES = 0x1ffff;

/**
 * Servers outside of the browser, for one node's stack. The gateway looks names up, so that it can
 * check what they stand for; the program gets an address of 198.18.0.0/15 in the place of each, which
 * leads nowhere else (RFC 2544 keeps that range for tests of routers).
 */
export class Outside {
  readonly gateway: Gateway;
  readonly #destinations: Destinations;
  readonly #addresses = new Map<string, IpAddress>();
  /** By the text of the address that stands for them. */
  readonly #names = new Map<string, string>();
  readonly #flows = new Map<string, DatagramFlow>();

  /**
   * @param log - takes messages for whoever runs the node
   * @throws NetError EINVAL for a destination that is none
   */
  constructor(host: Host, { gateway, connect }: OutsideOptions, log: (message: string) => void) {
    this.#destinations = new Destinations(connect);
    this.gateway = new Gateway(host, gateway, log);
  }

  /** The names and patterns that may be reached. */
  get patterns(): string[] {
    return this.#destinations.patterns;
  }

  /** The address that stands for a name; undefined for one that may not be reached. */
  resolve(name: string): IpAddress | undefined {
    const known = this.#addresses.get(name);
    if (known !== undefined || !this.#destinations.knowsName(name)) return known;
    const number = this.#addresses.size + 1;
    if (number >= MAX_NAMES) return undefined;
    const address = ipv4(198, 18 + (number >> 16), (number >> 8) & 0xff, number & 0xff);
    this.#addresses.set(name, address);
    this.#names.set(formatAddress(address), name);
    return address;
  }

  /**
   * What the gateway is to be asked for in the place of an address; undefined when the address is not
   * outside, or may not be reached.
   */
  hostOf(remote: SocketAddress): string | undefined {
    const name = this.#names.get(formatAddress(remote.address));
    if (name === undefined) return this.#destinations.hostOf(remote);
    return this.#destinations.allowsName(name, remote.port) ? name : undefined;
  }

  /** Connects to a host that {@link hostOf} has named. */
  connect(host: string, port: number, window: number, attempt: Attempt): OutsideWire {
    return dial(this.gateway, { host, port }, window, attempt);
  }

  /**
   * Sends a datagram to a host that {@link hostOf} has named.
   *
   * @param end - takes the answers; asked for with the first datagram between two addresses
   */
  send(
    host: string,
    source: SocketAddress,
    destination: SocketAddress,
    payload: Uint8Array,
    end: DatagramEnd,
  ): void {
    const key = `${source.port} ${formatSocketAddress(destination)}`;
    let flow = this.#flows.get(key);
    if (flow === undefined) {
      flow = new DatagramFlow(this.gateway, host, destination.port, {
        deliver: (datagram) => end.deliver(datagram),
        refused: () => end.refused(),
        over: () => this.#flows.delete(key),
      });
      this.#flows.set(key, flow);
    }
    flow.send(payload);
  }

  /** Ends the flows of datagrams from a port. */
  release(port: number): void {
    for (const [key, flow] of this.#flows) if (key.startsWith(`${port} `)) flow.close();
  }

  /** Ends all that is left. */
  close(): void {
    this.gateway.close();
  }
}
