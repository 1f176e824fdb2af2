import type { Host } from '../../host/host.ts';
import {
  formatSocketAddress,
  hostAddress,
  hostNumber,
  isIpv4Mapped,
  isLoopback,
  isMulticast,
  isUnicast,
  isWildcard,
  loopbacks,
  sameAddress,
  sameSocketAddress,
  type Family,
  type IpAddress,
  type SocketAddress,
} from '../address.ts';
import type { Counters } from '../counters.ts';
import type { NameServer } from '../dns/name-server.ts';
import { NetError } from '../errors.ts';
import {
  type ControlFrame,
  encodeDatagram,
  encodeUnreachable,
  MAX_DATAGRAM,
  MAX_WINDOW,
} from '../frame.ts';
import { defaultMulticast, isDeliveredTo, type MulticastSettings } from './multicast.ts';
import { type LoopbackServers, nameServerAddress } from '../loopback.ts';
import type { Outside } from '../outside/outside.ts';
import type { Access } from '../policy.ts';
import { type Binding, Ports, type Sharing } from '../ports.ts';
import { condition, type Readiness, Signal } from '../readiness.ts';
import { clamp } from '../tcp/options.ts';
import type { Uplink } from '../carrier/uplink.ts';

/** What a waiting datagram counts beyond its payload, so that empty ones are not free. */
const OVERHEAD = 64;

/** A datagram that has arrived. */
export interface Datagram {
  readonly payload: Uint8Array;
  readonly source: SocketAddress;
  readonly destination: SocketAddress;
}

/** A UDP socket: unbound, then bound, and connected to one peer or to none. */
export class UdpSocket {
  readonly family: Family;
  readonly sharing: Sharing = { reuseAddress: false, reusePort: false };
  hopLimit = 64;
  sendBufferSize = 256 * 1024;
  /** A datagram to receive, an error, or the end of the socket. */
  readonly readable: Readiness;
  /** The socket was closed, by itself or with its stack. */
  readonly over: Readiness;
  readonly #layer: UdpLayer;
  readonly #changed = new Signal();
  #binding: Binding<UdpSocket> | undefined;
  #remote: SocketAddress | undefined;
  #receiveBufferSize = 256 * 1024;
  #inbox: Datagram[] = [];
  #inboxSize = 0;
  #refused: NetError | undefined;
  #multicast = defaultMulticast;
  #closed = false;

  constructor(layer: UdpLayer, family: Family) {
    this.#layer = layer;
    this.family = family;
    this.readable = condition(
      () => this.#inbox.length > 0 || this.#refused !== undefined || this.#closed,
      this.#changed,
    );
    this.over = condition(() => this.#closed, this.#changed);
  }

  /**
   * The local address; undefined while unbound. A socket that is bound to the wildcard shows the
   * address that its datagrams come from while it is connected, as on Linux.
   */
  get local(): SocketAddress | undefined {
    const bound = this.#binding?.address;
    if (bound === undefined || this.#remote === undefined) return bound;
    return this.#layer.sourceFor(bound, this.#remote);
  }

  /** The node's address in its network, with the socket's port; undefined without either. */
  get nodeAddress(): SocketAddress | undefined {
    const address = this.#layer.nodeAddress(this.family);
    return address && this.#binding && { address, port: this.#binding.address.port };
  }

  /** The peer that the socket is connected to, if any. */
  get remote(): SocketAddress | undefined {
    return this.#remote;
  }

  get receiveBufferSize(): number {
    return this.#receiveBufferSize;
  }

  set receiveBufferSize(size: number) {
    this.#receiveBufferSize = clamp(size, [1, MAX_WINDOW]);
  }

  get multicast(): MulticastSettings {
    return this.#multicast;
  }

  set multicast(settings: MulticastSettings) {
    this.#multicast = settings;
    if (settings.memberships.length > 0) this.#layer.members.add(this);
    else this.#layer.members.delete(this);
  }

  /**
   * Binds the socket.
   *
   * @param families - for the wildcard of IPv6, whose datagrams to take; its own unless told
   * @throws NetError EINVAL when bound already; EAFNOSUPPORT, EINVAL, EADDRNOTAVAIL for an address
   *   that cannot be bound; EADDRINUSE
   */
  bind(address: SocketAddress, families?: readonly Family[]): void {
    if (this.#binding !== undefined) throw new NetError('EINVAL', 'the socket is already bound');
    this.#check(address);
    this.#binding = this.#layer.bind(this, address, families);
  }

  /**
   * Limits the socket to one peer, or to none. Datagrams of other peers that wait are dropped.
   *
   * @throws NetError EAFNOSUPPORT, EINVAL for an address that names no peer
   */
  connect(remote: SocketAddress | undefined): void {
    if (remote !== undefined) {
      this.#checkPeer(remote);
      this.#layer.checkConnect(remote);
    }
    this.#remote = remote;
    this.#refused = undefined;
    if (remote === undefined) return;
    this.#inbox = this.#inbox.filter(({ source }) => sameSocketAddress(source, remote));
    this.#inboxSize = this.#inbox.reduce((sum, { payload }) => sum + payload.length + OVERHEAD, 0);
  }

  /**
   * Sends a datagram to an address, or to the peer.
   *
   * @param from - the address of this node to send from, for a socket that is bound to the wildcard
   * @throws NetError EMSGSIZE above 65507 bytes; EAFNOSUPPORT, EINVAL for an address that names no
   *   peer, is not the socket's peer, or is missing; ENETUNREACH for one in no network of the node;
   *   ECONNREFUSED when an earlier datagram to the peer met a port that nobody has bound; ENETDOWN
   *   when the socket was closed, by itself or with its stack
   */
  send(payload: Uint8Array, to: SocketAddress | undefined, from?: IpAddress): void {
    if (this.#closed) throw new NetError('ENETDOWN', 'the socket was closed');
    const remote = to ?? this.#remote;
    if (remote === undefined) throw new NetError('EINVAL', 'the datagram has no destination');
    this.#checkPeer(remote);
    if (this.#remote !== undefined && !sameSocketAddress(remote, this.#remote)) {
      throw new NetError(
        'EINVAL',
        `the socket is connected to ${formatSocketAddress(this.#remote)}`,
      );
    }
    if (payload.length > MAX_DATAGRAM) {
      throw new NetError('EMSGSIZE', `a datagram holds at most ${MAX_DATAGRAM} bytes`);
    }
    this.#throwRefused();
    if (this.#binding === undefined) throw new NetError('EINVAL', 'the socket is not bound');
    const bound = this.#binding.address;
    if (
      from !== undefined &&
      (from.family !== remote.address.family || !this.#layer.isHere(from))
    ) {
      throw new NetError('EINVAL', 'the source is not an address of this node');
    }
    const local = from === undefined ? bound : { ...bound, address: from };
    if (isUnicast(remote.address)) this.#layer.send(local, remote, payload);
    else this.#layer.sendToMany(local, remote, payload, this.#multicast);
  }

  /**
   * The next datagram; undefined while there is none.
   *
   * @throws NetError ECONNREFUSED when a datagram to the peer met a port that nobody has bound
   */
  receive(): Datagram | undefined {
    this.#throwRefused();
    const datagram = this.#inbox.shift();
    if (datagram !== undefined) this.#inboxSize -= datagram.payload.length + OVERHEAD;
    return datagram;
  }

  /** Frees the port and drops what waits. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#inbox = [];
    this.#layer.members.delete(this);
    if (this.#binding !== undefined) this.#layer.release(this.#binding);
    this.#changed.fire();
  }

  // For the stack.

  /** Whether it is connected to this peer. */
  isConnectedTo(peer: SocketAddress): boolean {
    return this.#remote !== undefined && sameSocketAddress(peer, this.#remote);
  }

  /** A datagram has arrived; false when it was dropped for want of room. */
  deliver(datagram: Datagram): boolean {
    const size = datagram.payload.length + OVERHEAD;
    // One datagram always fits, however small the buffer.
    if (this.#inbox.length > 0 && this.#inboxSize + size > this.#receiveBufferSize) return false;
    this.#inbox.push(datagram);
    this.#inboxSize += size;
    this.#changed.fire();
    return true;
  }

  /** A datagram to its peer `destination` met a port that nobody has bound. */
  unreachable(destination: SocketAddress): void {
    const where = formatSocketAddress(destination);
    this.#refused = new NetError('ECONNREFUSED', `no socket is bound to ${where}`);
    this.#changed.fire();
  }

  #throwRefused(): void {
    const refused = this.#refused;
    this.#refused = undefined;
    if (refused !== undefined) throw refused;
  }

  #check({ address }: SocketAddress): void {
    const families = this.#binding?.families ?? [this.family];
    const bound = this.#binding?.address.address;
    // An exposed socket at ::1 answers clients that use IPv4.
    const isExposed = this.#layer.exposesLoopback && bound !== undefined && isLoopback(bound);
    if (!families.includes(address.family) && !(isExposed && address.family === 'ipv4')) {
      throw new NetError(
        'EAFNOSUPPORT',
        `an ${address.family} address for an ${this.family} socket`,
      );
    }
    if (isIpv4Mapped(address)) {
      throw new NetError('EINVAL', 'IPv6 sockets are IPv6 only: the address is IPv4-mapped');
    }
  }

  #checkPeer(remote: SocketAddress): void {
    this.#check(remote);
    if (isWildcard(remote.address) || remote.port === 0) {
      throw new NetError('EINVAL', `${formatSocketAddress(remote)} is not a valid peer address`);
    }
  }
}

type Arrived<Type extends ControlFrame['type']> = Extract<ControlFrame, { type: Type }>;

/** UDP in one node: its sockets and their ports. */
export class UdpLayer {
  /** The sockets that have joined multicast groups. */
  readonly members = new Set<UdpSocket>();
  readonly #uplink: Uplink | undefined;
  readonly #counters: Counters;
  readonly #access: Access;
  readonly #outside: Outside | undefined;
  readonly #nameServer: NameServer | undefined;
  readonly exposesLoopback: boolean;
  readonly #ports: Ports<UdpSocket>;

  constructor(
    host: Host,
    uplink: Uplink | undefined,
    counters: Counters,
    access: Access,
    outside: Outside | undefined,
    loopback: LoopbackServers,
    nameServer: NameServer | undefined,
  ) {
    this.#nameServer = nameServer;
    this.exposesLoopback = loopback.areExposed;
    this.#ports = new Ports(host, loopback, outside);
    this.#uplink = uplink;
    this.#counters = counters;
    this.#access = access;
    this.#outside = outside;
  }

  /** A new socket. */
  socket(family: Family): UdpSocket {
    return new UdpSocket(this, family);
  }

  /** Binds an address for a socket. */
  bind(
    socket: UdpSocket,
    address: SocketAddress,
    families: readonly Family[] = [address.address.family],
  ): Binding<UdpSocket> {
    const ip = address.address;
    if (!isWildcard(ip) && isUnicast(ip) && !this.isHere(ip)) {
      throw new NetError(
        'EADDRNOTAVAIL',
        `${formatSocketAddress(address)} is not an address of this node`,
      );
    }
    const isPrivate = isLoopback(ip) && !this.exposesLoopback;
    if (address.port !== 0 && !isPrivate && this.#uplink !== undefined) {
      for (const family of families) {
        this.#access.checkBind({ address: this.#uplink.address(family), port: address.port });
      }
    }
    return this.#ports.bind(address, socket, families);
  }

  /** Checks the policy for an address to send to. */
  checkConnect(remote: SocketAddress): void {
    if (!isUnicast(remote.address) || this.#outside?.hostOf(remote) !== undefined) return;
    if (!this.isHere(remote.address)) this.#access.checkConnect(remote);
  }

  /** Frees a binding. */
  release(binding: Binding<UdpSocket>): void {
    this.#ports.release(binding);
    if (!this.#ports.has(binding.address.port)) this.#outside?.release(binding.address.port);
  }

  /** The address that a datagram from a bound address to a destination comes from. */
  sourceFor(bound: SocketAddress, { address }: SocketAddress): SocketAddress {
    const isExposed =
      this.exposesLoopback && isLoopback(bound.address) && hostNumber(address) !== undefined;
    if (!isWildcard(bound.address) && isUnicast(bound.address) && !isExposed) return bound;
    const { family } = address;
    const own = isLoopback(address) ? undefined : this.#uplink?.address(family);
    return { address: own ?? loopbacks[family], port: bound.port };
  }

  /** Sends a datagram from a bound address. */
  send(bound: SocketAddress, destination: SocketAddress, payload: Uint8Array): void {
    const { family } = destination.address;
    const uplink = this.#uplink;
    const source = this.sourceFor(bound, destination);
    const unreachable = (): void => this.#connected(source, destination)?.unreachable(destination);
    const deliver = (answer: Uint8Array): void =>
      this.#deliver({ source: destination, destination: source, payload: answer }, () => undefined);
    const host = this.#outside?.hostOf(destination);
    if (host !== undefined) {
      this.#outside?.send(host, source, destination, payload, { deliver, refused: unreachable });
      return;
    }
    if (this.isHere(destination.address)) {
      this.#deliver({ source, destination, payload: payload.slice() }, () => {
        if (this.#nameServer && sameSocketAddress(destination, nameServerAddress)) {
          this.#nameServer.onDatagram(payload, deliver);
        } else unreachable();
      });
      return;
    }
    if (uplink === undefined || hostNumber(destination.address) === undefined) {
      const where = formatSocketAddress(destination);
      throw new NetError('ENETUNREACH', `${where} is outside this node's network`);
    }
    if (!sameAddress(source.address, uplink.address(family))) {
      throw new NetError('EINVAL', 'a socket bound to loopback cannot leave the node');
    }
    this.#access.checkConnect(destination);
    uplink.checkOpen();
    const route = { node: uplink.directory.node.id, source, destination };
    uplink.postDatagram(destination.address, encodeDatagram(route, payload));
  }

  /** Sends to a multicast or broadcast address: to this node, and to the others that the policy allows. */
  sendToMany(
    bound: SocketAddress,
    destination: SocketAddress,
    payload: Uint8Array,
    settings: MulticastSettings,
  ): void {
    const uplink = this.#uplink;
    const { address, port } = destination;
    if (uplink === undefined && !isLoopback(bound.address) && !isLoopback(address)) {
      throw new NetError('ENETUNREACH', 'the node is in no network');
    }
    const source = this.sourceFor(bound, destination);
    const onLoopback = isLoopback(source.address) || isLoopback(address);
    const { loops, leavesNode } = isMulticast(address) ? settings : defaultMulticast;
    if (loops || onLoopback) this.#deliverToAll({ source, destination, payload });
    if (uplink === undefined || onLoopback || !leavesNode) return;
    uplink.checkOpen();
    uplink.postToAll(
      encodeDatagram({ node: uplink.directory.node.id, source, destination }, payload),
      (host) => this.#access.allowsConnect({ address: hostAddress(address.family, host), port }),
    );
  }

  /** A datagram from another node. */
  onDatagram(frame: Arrived<'datagram'>): void {
    const uplink = this.#uplink;
    const { source, destination, payload } = frame;
    if (!isUnicast(destination.address)) {
      this.#deliverToAll({ source, destination, payload });
      return;
    }
    if (uplink?.isOwn(destination.address) !== true) {
      this.#counters.misdirectedFrames++;
      return;
    }
    this.#deliver({ source, destination, payload }, () => {
      const route = { node: uplink.directory.node.id, source, destination };
      uplink.postDatagram(source.address, encodeUnreachable(route));
    });
  }

  /** Another node's answer to a datagram for a port that nobody has bound there. */
  onUnreachable({ source, destination }: Arrived<'unreachable'>): void {
    const isBound = this.#ports.find(source, destination, () => true) !== undefined;
    if (!isBound || this.#uplink?.isOwn(source.address) !== true)
      this.#counters.misdirectedFrames++;
    else this.#connected(source, destination)?.unreachable(destination);
  }

  /** The addresses of the sockets that are bound and not connected. */
  serving(): SocketAddress[] {
    return [...this.#ports.owners()].flatMap(({ local, remote }) =>
      local && !remote ? [local] : [],
    );
  }

  /** Whether a socket has bound the address, or the wildcard with its port. */
  isBound(address: SocketAddress): boolean {
    return this.#ports.findAll(address).length > 0;
  }

  /** Closes every socket. */
  closeAll(): void {
    for (const socket of [...this.#ports.owners()]) socket.close();
  }

  /** The node's address in its network. */
  nodeAddress(family: Family): IpAddress | undefined {
    return this.#uplink?.address(family);
  }

  /** Whether the address is one of this node's. */
  isHere(address: IpAddress): boolean {
    return isLoopback(address) || this.#uplink?.isOwn(address) === true;
  }

  #connected(local: SocketAddress, peer: SocketAddress): UdpSocket | undefined {
    return this.#ports.find(local, peer, (socket) => socket.isConnectedTo(peer));
  }

  #deliverToAll(datagram: Datagram): void {
    const { source, destination } = datagram;
    const group = destination.address;
    const joined = [...this.members].flatMap(({ multicast }) => multicast.memberships);
    for (const socket of this.#ports.findAll(destination)) {
      if (socket.remote !== undefined && !socket.isConnectedTo(source)) continue;
      if (isMulticast(group) && !isDeliveredTo(socket.multicast, joined, group, source.address)) {
        continue;
      }
      // A receiver may change or transfer its payload.
      const copy = { ...datagram, payload: datagram.payload.slice() };
      if (!socket.deliver(copy)) this.#counters.datagramsDropped++;
    }
  }

  #deliver(datagram: Datagram, unreachable: () => void): void {
    const { source, destination } = datagram;
    const socket =
      this.#connected(destination, source) ??
      this.#ports.findServer(destination, source, ({ remote }) => remote === undefined);
    if (socket === undefined) unreachable();
    else if (!socket.deliver(datagram)) this.#counters.datagramsDropped++;
  }
}
