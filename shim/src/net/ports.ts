import type { Host } from '../host/host.ts';
import { randomUint32 } from '../host/random.ts';
import {
  type Family,
  formatSocketAddress,
  isLoopback,
  isWildcard,
  loopbacks,
  sameAddress,
  type SocketAddress,
} from './address.ts';
import { NetError } from './errors.ts';
import type { LoopbackServers } from './loopback.ts';
import type { Outside } from './outside/outside.ts';

/** Linux's range of ephemeral ports (net.ipv4.ip_local_port_range). */
export const FIRST_EPHEMERAL = 32768;
export const LAST_EPHEMERAL = 60999;

/** How many ephemeral ports in a row are skipped for leading outside, as all of them may. */
const MOST_SKIPPED = 32;

/** How a socket shares its port with other sockets that ask for the same. Set before it is bound. */
export interface Sharing {
  /** SO_REUSEADDR: the port is shared with sockets that do not listen. */
  reuseAddress: boolean;
  /** SO_REUSEPORT: the port is also shared with listeners, and peers are spread over the sockets. */
  reusePort: boolean;
}

/** What {@link Ports} needs to know of a socket. */
export interface PortOwner {
  readonly sharing: Sharing;
  /** Whether it listens, or has begun to. */
  readonly listens?: boolean;
}

/** A port that a socket has bound. */
export interface Binding<Owner> {
  readonly address: SocketAddress;
  readonly owner: Owner;
  /** Where: more than one family is that of the IPv6 wildcard which stands for IPv4's too. */
  readonly families: readonly Family[];
}

/**
 * The bound ports of one protocol in one node. An address belongs to one node at a time, so whether
 * a port is free is known here, without asking anybody.
 */
export class Ports<Owner extends PortOwner> {
  readonly #bindings = new Map<string, Binding<Owner>[]>();
  readonly #loopback: LoopbackServers;
  readonly #outside: Outside | undefined;
  #next: number;

  constructor(host: Host, loopback: LoopbackServers, outside: Outside | undefined) {
    this.#loopback = loopback;
    this.#outside = outside;
    this.#next = FIRST_EPHEMERAL + (randomUint32(host) % (LAST_EPHEMERAL - FIRST_EPHEMERAL + 1));
  }

  /**
   * Binds an address for a socket; port 0 takes a free ephemeral one.
   *
   * @param families - the address's own, unless it is a wildcard that stands for several
   * @throws NetError EADDRINUSE when the port, or every ephemeral port, is taken at that address
   */
  bind(
    address: SocketAddress,
    owner: Owner,
    families: readonly Family[] = [address.address.family],
  ): Binding<Owner> {
    const free = address.port === 0 ? this.#ephemeral(address, families) : address;
    const binding = { address: free, owner, families };
    this.checkShared(binding);
    for (const family of families) {
      const key = keyOf(family, free.port);
      const bindings = this.#bindings.get(key);
      if (bindings === undefined) this.#bindings.set(key, [binding]);
      else bindings.push(binding);
    }
    return binding;
  }

  /**
   * Checks that the other sockets at a binding's address share it with its owner.
   *
   * @throws NetError EADDRINUSE
   */
  checkShared({ address, owner, families }: Binding<Owner>): void {
    const { reuseAddress, reusePort } = owner.sharing;
    const conflicts = (other: Owner): boolean =>
      other !== owner &&
      !(reusePort && other.sharing.reusePort) &&
      !(reuseAddress && other.sharing.reuseAddress && other.listens !== true);
    if (!this.#isTaken(address, families, conflicts)) return;
    throw new NetError('EADDRINUSE', `${formatSocketAddress(address)} is bound by another socket`);
  }

  /** Frees a binding. */
  release(binding: Binding<Owner>): void {
    for (const family of binding.families) {
      const key = keyOf(family, binding.address.port);
      const left = this.#bindings.get(key)?.filter((other) => other !== binding) ?? [];
      if (left.length > 0) this.#bindings.set(key, left);
      else this.#bindings.delete(key);
    }
  }

  /**
   * The socket that gets what `source` sends to an address, among those that are `wanted`. As on Linux,
   * the address itself comes before the wildcard. With SO_REUSEPORT the source decides; otherwise the
   * socket that was bound last does.
   */
  find(
    address: SocketAddress,
    source: SocketAddress,
    wanted: (owner: Owner) => boolean,
  ): Owner | undefined {
    const exact: Owner[] = [];
    const wildcard: Owner[] = [];
    for (const { address: bound, owner } of this.#at(address.address.family, address.port)) {
      if (!wanted(owner)) continue;
      if (isWildcard(bound.address)) wildcard.push(owner);
      else if (sameAddress(bound.address, address.address)) exact.push(owner);
    }
    const found = exact.length > 0 ? exact : wildcard;
    const last = found.at(-1);
    if (found.length < 2 || last?.sharing.reusePort !== true) return last;
    return found[hashOf(source) % found.length];
  }

  /** Like `find`, but a client from elsewhere may also get an exposed socket on loopback, or an explanation. */
  findServer(
    address: SocketAddress,
    source: SocketAddress,
    wanted: (owner: Owner) => boolean,
  ): Owner | undefined {
    const found = this.find(address, source, wanted);
    if (found !== undefined || isLoopback(address.address)) return found;
    // Published ports use IPv4, and many servers bind ::1 alone.
    const local = [address.address.family, 'ipv6' as const]
      .flatMap((family) => this.#at(family, address.port))
      .find((binding) => isLoopback(binding.address.address) && wanted(binding.owner))?.address;
    if (local === undefined) return undefined;
    if (this.#loopback.areExposed) return this.find(local, source, wanted);
    this.#loopback.refuse(local, source);
    return undefined;
  }

  /** All sockets that are bound to the address itself or to the wildcard. */
  findAll({ address, port }: SocketAddress): Owner[] {
    return this.#at(address.family, port)
      .filter(
        ({ address: bound }) => isWildcard(bound.address) || sameAddress(bound.address, address),
      )
      .map(({ owner }) => owner);
  }

  /** Whether any socket has bound a port. */
  has(port: number): boolean {
    return this.#at('ipv4', port).length + this.#at('ipv6', port).length > 0;
  }

  /** Everybody who has bound something. */
  owners(): Iterable<Owner> {
    return new Set([...this.#bindings.values()].flat().map(({ owner }) => owner));
  }

  #at(family: Family, port: number): readonly Binding<Owner>[] {
    return this.#bindings.get(keyOf(family, port)) ?? [];
  }

  #isTaken(
    { address, port }: SocketAddress,
    families: readonly Family[],
    conflicts: (owner: Owner) => boolean,
  ): boolean {
    return families.some((family) =>
      this.#at(family, port).some(
        ({ address: { address: bound }, owner }) =>
          (isWildcard(bound) || isWildcard(address) || sameAddress(bound, address)) &&
          conflicts(owner),
      ),
    );
  }

  #ephemeral({ address }: SocketAddress, families: readonly Family[]): SocketAddress {
    for (let tried = FIRST_EPHEMERAL; tried <= LAST_EPHEMERAL; tried++) {
      const candidate = { address, port: this.#next };
      this.#next = this.#next === LAST_EPHEMERAL ? FIRST_EPHEMERAL : this.#next + 1;
      // The program's own clients would not reach a server on such a port.
      const host = this.#outside?.hostOf({ address: loopbacks.ipv4, port: candidate.port });
      if (host !== undefined && tried < FIRST_EPHEMERAL + MOST_SKIPPED) continue;
      if (!this.#isTaken(candidate, families, () => true)) return candidate;
    }
    throw new NetError('EADDRINUSE', 'no ephemeral port is free');
  }
}

/** Multiplicative hashing, whose upper bits spread consecutive ports evenly. */
function hashOf({ address, port }: SocketAddress): number {
  const mix = (hash: number, part: number): number => Math.imul(hash + part, 0x9e_37_79_b1);
  return mix(address.parts.reduce(mix, 0), port) >>> 16;
}

function keyOf(family: Family, port: number): string {
  return `${family}:${port}`;
}
