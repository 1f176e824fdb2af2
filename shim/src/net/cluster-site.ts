/** The address under which a cluster's web site knows itself, which leads to it from each node. */
import { sameAddress, type SocketAddress } from './address.ts';
import { type HostName, parseHostName } from './directory/resolve.ts';

/** The keys `hostname` and `open` of a cluster file. */
export interface ClusterSiteOptions {
  /** A name or an IP address. */
  readonly hostname: string;
  /** The name of the node that serves the site. */
  readonly node: string;
  readonly port: number;
}

/**
 * A name is an alias of the site's node. Programs do not ask the resolver for `localhost` or an IP address, so
 * there the connections to the site's port are redirected.
 */
export class ClusterSite {
  readonly node: string;
  readonly #port: number;
  readonly #hostname: HostName | undefined;

  constructor({ hostname, node, port }: ClusterSiteOptions) {
    this.node = node;
    this.#port = port;
    try {
      this.#hostname = parseHostName(hostname);
    } catch {
      // A Host header can have a name that no program can look up, such as `a-.test`.
    }
  }

  /** Undefined if the site has an address instead. */
  get name(): string | undefined {
    return this.#hostname?.kind === 'name' ? this.#hostname.name : undefined;
  }

  hasAddress({ address, port }: SocketAddress): boolean {
    if (port !== this.#port || this.#hostname?.kind !== 'addresses') return false;
    return this.#hostname.addresses.some((each) => sameAddress(each, address));
  }
}
