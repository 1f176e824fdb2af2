import type { Host } from '../../host/host.ts';
import { randomId } from '../../host/random.ts';
import { Invariants } from '../../invariant.ts';
import {
  formatSocketAddress,
  hostAddress,
  hostNumber,
  isLoopback,
  isWildcard,
  loopbacks,
  MAX_HOST,
  sameSocketAddress,
  type Family,
  type IpAddress,
  type SocketAddress,
} from '../address.ts';
import type { Clock } from '../../host/clock.ts';
import { type Caller, CallerPorts } from './callers.ts';
import { Clients } from './clients.ts';
import { ClosedListeners } from './closed-listeners.ts';
import type { Counters } from '../counters.ts';
import { shortToken } from '../directory/directory.ts';
import type { NameServer } from '../dns/name-server.ts';
import { NetError } from '../errors.ts';
import { type ControlFrame, encodeSyn } from '../frame.ts';
import { type LoopbackServers, nameServerAddress } from '../loopback.ts';
import type { Outside } from '../outside/outside.ts';
import type { Access } from '../policy.ts';
import { type Binding, Ports } from '../ports.ts';
import { Signal } from '../readiness.ts';
import { Connection, type ConnectionOwner } from './connection.ts';
import { defaultTcpOptions, firstWindow } from './options.ts';
import { type TcpState, TcpSocket, type TcpSocketHost } from './socket.ts';
import type { Uplink } from '../carrier/uplink.ts';
import type { ClusterSite } from '../cluster-site.ts';
import { ChannelWire, LocalWire } from './wires.ts';

/** The pauses between handshakes that go unanswered, in milliseconds; the last one repeats. */
const handshakePausesMs = [50, 100, 200, 400, 800, 1000];

/** How long a connection is asked for before ETIMEDOUT, in milliseconds. */
const HANDSHAKE_TIMEOUT_MS = 60_000;

/**
 * How long the channel of a connection that was given up stays open, in milliseconds, to reset what
 * the other end makes of a handshake that was already in flight.
 */
const GIVEN_UP_LINGER_MS = 10_000;

/** How many ended connections' tokens are remembered, to know a late repetition of their SYN. */
const REMEMBERED_TOKENS = 4096;

/** How many ended connections a listener that closes names: their clients may still be waiting, too. */
const RECENT_TOKENS = 32;

type Syn = Extract<ControlFrame, { type: 'syn' }>;

/** A connection that came from another node. */
interface Admitted {
  readonly syn: Syn;
  readonly wire: ChannelWire;
  readonly answer: () => void;
}

/** An entry in the directory, and the listeners that it stands for. */
interface Announcement {
  readonly made: Promise<void>;
  readonly listeners: Set<Binding<TcpSocket>>;
}

/** A connection that is being made. */
interface Attempt {
  readonly local: SocketAddress;
  readonly cancel: () => void;
}

/** Where a socket is bound, or is to be. */
type Place = Omit<Binding<TcpSocket>, 'owner'>;

/**
 * What is known of a connection's other end: the node it is in and the connection's token there, or that
 * it is a server or a caller outside of the browser; undefined for one in this node.
 */
type RemoteEnd =
  | { readonly peer: string; readonly token: string }
  | 'outside'
  | 'caller'
  | undefined;

/** What a node has ever tried. */
export interface TcpUsage {
  hasListened: boolean;
  hasConnected: boolean;
}

/** TCP in one node: its sockets, their ports, and the connections that outlive them. */
export class TcpLayer implements TcpSocketHost, ConnectionOwner {
  readonly host: Host;
  readonly invariants: Invariants;
  /** Fires when a peer took something or a connection ended. */
  readonly progress = new Signal();
  readonly clients = new Clients();
  readonly usage: TcpUsage = { hasListened: false, hasConnected: false };
  readonly #uplink: Uplink | undefined;
  readonly #counters: Counters;
  readonly #access: Access;
  readonly #outside: Outside | undefined;
  readonly #exposesLoopback: boolean;
  readonly #clusterSite: ClusterSite | undefined;
  readonly #nameServer: () => NameServer | undefined;
  readonly #ports: Ports<TcpSocket>;
  readonly #callerPorts = new CallerPorts();
  readonly #connections = new Map<Connection, RemoteEnd>();
  /** Connections that came from other nodes, by their token. */
  readonly #accepted = new Map<string, Admitted>();
  /** The tokens of connections that came from other nodes and have ended, oldest first. */
  readonly #past = new Set<string>();
  /** What closes the channels of connections that were given up. */
  readonly #givenUp = new Set<() => void>();
  readonly #closedListeners: ClosedListeners;
  /** What other nodes see of the listeners, by address. Listeners with SO_REUSEPORT share one. */
  readonly #announcements = new Map<string, Announcement>();

  constructor(
    host: Host,
    uplink: Uplink | undefined,
    counters: Counters,
    access: Access,
    outside: Outside | undefined,
    loopback: LoopbackServers,
    clusterSite: ClusterSite | undefined,
    nameServer: () => NameServer | undefined,
    kill: () => void,
  ) {
    this.invariants = new Invariants(host, kill);
    this.#nameServer = nameServer;
    this.#exposesLoopback = loopback.areExposed;
    this.#clusterSite = clusterSite;
    this.#uplink = uplink;
    this.#counters = counters;
    this.#access = access;
    this.host = host;
    this.#ports = new Ports(host, loopback, outside);
    this.#outside = outside;
    this.#closedListeners = new ClosedListeners(host);
  }

  /** A new socket. */
  socket(family: Family): TcpSocket {
    return new TcpSocket(this, family);
  }

  /** Every connection that has not ended on both ends. */
  get connections(): Iterable<Connection> {
    return this.#connections.keys();
  }

  /** Every listening socket. */
  *listeners(): Iterable<TcpSocket> {
    for (const socket of this.#ports.owners()) if (socket.state === 'listening') yield socket;
  }

  /** Whether anything here needs the tick. */
  get busy(): boolean {
    return this.#connections.size > 0;
  }

  /** Whether a connection leads to another node. */
  get hasPeers(): boolean {
    for (const end of this.#connections.values()) if (typeof end === 'object') return true;
    return false;
  }

  /** A second has passed. */
  tick(): void {
    for (const [connection, remote] of [...this.#connections]) {
      if (remote !== undefined) connection.tick();
    }
  }

  /** Closes every socket and connection as the end of a process does. */
  closeAll(): void {
    this.#closedListeners.end();
    for (const socket of [...this.#ports.owners()]) socket.close();
    for (const [connection, remote] of [...this.#connections]) {
      connection.close();
      // The owner of a published port sees better whether a client still reads, and resets it.
      if (remote !== 'caller') connection.startLingerTimeout();
    }
  }

  /** Ends every socket and connection, and sends nothing to the peers. */
  abandonAll(): void {
    this.#closedListeners.end();
    for (const connection of [...this.#connections.keys()]) connection.abandon();
    for (const socket of [...this.#ports.owners()]) socket.close();
    for (const close of [...this.#givenUp]) close();
  }

  // TcpSocketHost

  bind(
    socket: TcpSocket,
    address: SocketAddress,
    families: readonly Family[] = [address.address.family],
  ): Binding<TcpSocket> {
    const ip = address.address;
    if (!isWildcard(ip) && !isLoopback(ip) && this.#uplink?.isOwn(ip) !== true) {
      throw new NetError(
        'EADDRNOTAVAIL',
        `${formatSocketAddress(address)} is not an address of this node`,
      );
    }
    // The policy checks a listener's ephemeral port at `listen`, and does not restrict a client's.
    if (address.port !== 0) this.#checkBind({ address, families });
    return this.#ports.bind(address, socket, families);
  }

  release(binding: Binding<TcpSocket>): void {
    this.#ports.release(binding);
  }

  startListening(socket: TcpSocket, binding: Binding<TcpSocket>): Promise<void> | undefined {
    this.usage.hasListened = true;
    this.#ports.checkShared(binding);
    const uplink = this.#uplink;
    const visible = uplink === undefined ? [] : announced(uplink, binding, this.#exposesLoopback);
    if (uplink === undefined || visible.length === 0) return undefined;
    for (const address of visible) this.#access.checkBind(address);
    return Promise.all(visible.map((address) => this.#announce(uplink, address, binding))).then(
      () => {
        if (!isStarting(socket.state)) this.stopListening(binding);
      },
      (error: unknown) => {
        this.stopListening(binding);
        throw error;
      },
    );
  }

  stopListening(binding: Binding<TcpSocket>): void {
    const uplink = this.#uplink;
    if (uplink === undefined) return;
    for (const address of announced(uplink, binding, this.#exposesLoopback)) {
      const key = formatSocketAddress(address);
      const listeners = this.#announcements.get(key)?.listeners;
      listeners?.delete(binding);
      if (listeners !== undefined && listeners.size > 0) continue;
      this.#announcements.delete(key);
      uplink.directory.withdraw(address);
      this.#closedListeners.add(uplink.directory, address, this.#unconfirmed(address));
    }
  }

  #announce(uplink: Uplink, address: SocketAddress, binding: Binding<TcpSocket>): Promise<void> {
    const key = formatSocketAddress(address);
    let announcement = this.#announcements.get(key);
    if (announcement === undefined) {
      this.#closedListeners.remove(address);
      announcement = { made: uplink.directory.announce(address), listeners: new Set() };
      this.#announcements.set(key, announcement);
    }
    announcement.listeners.add(binding);
    return announcement.made;
  }

  startConnecting(socket: TcpSocket, remote: SocketAddress): Attempt {
    this.usage.hasConnected = true;
    const host = this.#outside?.hostOf(remote);
    if (host !== undefined && this.#outside !== undefined) {
      return this.#connectOutside(this.#outside, host, socket, remote);
    }
    return this.#redirect(socket, remote) ?? this.#connectInside(socket, remote);
  }

  /** Connects to the node of the cluster's web site, if the address is the site's and has no listener here. */
  #redirect(socket: TcpSocket, remote: SocketAddress): Attempt | undefined {
    const clusterSite = this.#clusterSite;
    const uplink = this.#uplink;
    if (clusterSite?.hasAddress(remote) !== true || uplink === undefined) return undefined;
    if (socket.local !== undefined && isLoopback(socket.local.address)) return undefined;
    if (isLoopback(remote.address) && this.#ports.find(remote, remote, isListening))
      return undefined;
    const { family } = remote.address;
    const local = this.#sourceAddress(socket, uplink.address(family));
    let attempt: Attempt | undefined;
    uplink.directory
      .snapshot()
      .then(({ nodes }) => {
        if (socket.state !== 'connecting') return;
        const node = nodes.find(({ name }) => name === clusterSite.node);
        if (node === undefined) throw refused(remote);
        attempt = this.#connectInside(socket, {
          ...remote,
          address: hostAddress(family, node.host),
        });
      })
      .catch((error: unknown) => {
        if (socket.state === 'connecting')
          socket.connectFailed(error instanceof NetError ? error : refused(remote));
      });
    return { local, cancel: () => attempt?.cancel() };
  }

  #connectInside(socket: TcpSocket, remote: SocketAddress): Attempt {
    const uplink = this.#uplink;
    const isHere = isLoopback(remote.address) || uplink?.isOwn(remote.address) === true;
    const reachable = isHere || (uplink !== undefined && hostNumber(remote.address) !== undefined);
    const bound = socket.local?.address;
    if (!isHere && bound !== undefined && isLoopback(bound)) {
      throw new NetError('EINVAL', 'a socket bound to loopback cannot leave the node');
    }
    if (!reachable) {
      throw new NetError(
        'ENETUNREACH',
        `${formatSocketAddress(remote)} is outside this node's network`,
      );
    }
    if (!isHere) this.#access.checkConnect(remote);
    const local = this.#sourceAddress(socket, remote.address);
    const handshake = new Handshake(this.host, socket.options.userTimeoutMs);
    const failed = (error: NetError): void => {
      handshake.end();
      socket.connectFailed(error);
    };
    if (isHere || uplink === undefined) {
      handshake.run(failed, () => this.#connectHere(socket, handshake, local, remote));
      return { local, cancel: () => handshake.end() };
    }
    const giveUp = this.#connectAway(uplink, socket, handshake, local, remote);
    return { local, cancel: giveUp };
  }

  // ConnectionOwner

  ended(connection: Connection): void {
    const remote = this.#connections.get(connection);
    this.#connections.delete(connection);
    this.clients.delete(connection);
    if (remote === 'caller') this.#callerPorts.release(connection.remote.port);
    if (typeof remote !== 'object') return;
    if (this.#accepted.delete(remote.token)) this.#past.add(remote.token);
    const [oldest] = this.#past;
    if (this.#past.size > REMEMBERED_TOKENS && oldest !== undefined) this.#past.delete(oldest);
    this.#uplink?.peers.remove(remote.peer, connection);
  }

  progressed(): void {
    this.progress.fire();
  }

  violated(): void {
    this.#counters.protocolViolations++;
  }

  /**
   * A client outside of the network asks for a connection. It seems to come from the network's last
   * address, so it is no local client to a server.
   *
   * @returns what withdraws the request while it waits for room in the backlog
   */
  onCall(local: SocketAddress, caller: Caller): () => void {
    const handshake = new Handshake(this.host);
    const failed = (error: NetError): void => {
      handshake.end();
      caller.refused(error);
    };
    handshake.run(failed, () => {
      const port = this.#callerPorts.take();
      if (port === undefined) return;
      const remote = { address: hostAddress(local.address.family, MAX_HOST), port };
      const listener = this.#ports.findServer(local, remote, (socket) => socket.listens);
      if (listener?.admits !== true) {
        this.#callerPorts.release(port);
        if (listener === undefined) throw refused(local);
        return;
      }
      handshake.end();
      const options = { ...listener.options };
      const window = firstWindow(options);
      const connection = new Connection(this, local, remote, options, window, caller.sendLimit);
      connection.attach(caller.wire);
      this.#connections.set(connection, 'caller');
      this.clients.add(connection);
      caller.accepted(connection, window);
      listener.admit(connection);
    });
    return () => handshake.end();
  }

  // What comes from other nodes.

  /** Another node asks for a connection. */
  onSyn(syn: Syn): void {
    const uplink = this.#uplink;
    if (uplink === undefined || !uplink.isOwn(syn.destination.address)) {
      this.#counters.misdirectedFrames++;
      return;
    }
    const known = this.#accepted.get(syn.token);
    if (known !== undefined) {
      // Our answer may not have been awaited yet; a different request under that token is a forgery.
      const same =
        known.syn.node === syn.node &&
        sameSocketAddress(known.syn.source, syn.source) &&
        sameSocketAddress(known.syn.destination, syn.destination);
      if (same) known.answer();
      else this.#counters.misdirectedFrames++;
      return;
    }
    if (this.#past.has(syn.token)) {
      this.#counters.misdirectedFrames++;
      return;
    }
    // Others may see a listener before this node is told that it is one. They ask again.
    const listener = this.#ports.findServer(
      syn.destination,
      syn.source,
      (socket) => socket.listens,
    );
    if (listener === undefined) {
      this.#counters.handshakesRefused++;
      const wire = this.#answerWire(uplink, syn);
      wire.refuse();
      wire.close();
    } else if (!listener.admits) {
      this.#counters.handshakesDropped++;
    } else {
      this.#admit(uplink, listener, syn);
    }
  }

  #admit(uplink: Uplink, listener: TcpSocket, syn: Syn): void {
    const isNew = !this.#accepted.has(syn.token) && !this.#past.has(syn.token);
    if (!this.invariants.holds(isNew, 'a repeated SYN makes no second connection')) return;
    const options = { ...listener.options };
    const window = firstWindow(options);
    const connection = new Connection(
      this,
      syn.destination,
      syn.source,
      options,
      window,
      syn.window,
    );
    const wire = this.#answerWire(uplink, syn);
    const { id } = uplink.directory.node;
    const route = { node: id, source: syn.destination, destination: syn.source };
    wire.join(uplink.connections.trunkTo(syn.node, route, this.invariants));
    wire.connect(connection);
    const answer = (): void => wire.accept(id, window);
    this.#accepted.set(syn.token, { syn, wire, answer });
    this.#connections.set(connection, { peer: syn.node, token: syn.token });
    this.clients.add(connection);
    uplink.peers.add(syn.node, connection);
    uplink.carrier.established?.(syn.token, connection);
    answer();
    listener.admit(connection);
  }

  /** The tokens of connections to an address whose clients may not have the answer yet. */
  #unconfirmed(address: SocketAddress): string[] {
    const open = [...this.#accepted.values()].filter(
      ({ syn, wire }) => !wire.isEstablished && sameSocketAddress(syn.destination, address),
    );
    return [...open.map(({ syn }) => syn.token), ...[...this.#past].slice(-RECENT_TOKENS)];
  }

  /** The way back to the node that asks for a connection, and says no more before it has an answer. */
  #answerWire(uplink: Uplink, { token }: Syn): ChannelWire {
    const open = uplink.connections.open.bind(uplink.connections, token);
    return new ChannelWire('server', open, this.#counters, () => undefined);
  }

  /** The address a connection to `remote` comes from; binds a port if the socket has none. */
  #sourceAddress(socket: TcpSocket, remote: IpAddress): SocketAddress {
    const { family } = remote;
    const address = isLoopback(remote)
      ? loopbacks[family]
      : (this.#uplink?.address(family) ?? loopbacks[family]);
    if (socket.binding === undefined) {
      socket.bound(this.#ports.bind({ address, port: 0 }, socket));
    }
    const bound = socket.binding?.address ?? { address, port: 0 };
    return isWildcard(bound.address) ? { address, port: bound.port } : bound;
  }

  /** One attempt to connect within the node. */
  #connectHere(
    socket: TcpSocket,
    handshake: Handshake,
    local: SocketAddress,
    remote: SocketAddress,
  ): void {
    const listener = this.#ports.findServer(remote, local, isListening);
    const acceptor =
      listener ?? (sameSocketAddress(remote, nameServerAddress) ? this.#nameServer() : undefined);
    if (acceptor === undefined) throw refused(remote);
    if (listener?.admits === false) return;
    handshake.end();
    const options = { ...(listener?.options ?? defaultTcpOptions()) };
    const here = firstWindow(socket.options);
    const there = firstWindow(options);
    const client = new Connection(this, local, remote, socket.options, here, there);
    const server = new Connection(this, remote, local, options, there, here);
    client.attach(new LocalWire(server));
    server.attach(new LocalWire(client));
    this.#connections.set(client, undefined);
    this.#connections.set(server, undefined);
    socket.established(client);
    acceptor.admit(server);
  }

  /** Connects to a server outside of the browser, which the gateway calls `host`. */
  #connectOutside(
    outside: Outside,
    host: string,
    socket: TcpSocket,
    remote: SocketAddress,
  ): { readonly local: SocketAddress; readonly cancel: () => void } {
    const local = this.#sourceAddress(socket, remote.address);
    const window = firstWindow(socket.options);
    const wire = outside.connect(host, remote.port, window, {
      connected: (sendLimit) => {
        const { options } = socket;
        const connection = new Connection(this, local, remote, options, window, sendLimit);
        connection.attach(wire);
        this.#connections.set(connection, 'outside');
        this.clients.noteOutgoing();
        socket.established(connection);
        return connection;
      },
      failed: (error) => socket.connectFailed(error),
    });
    return { local, cancel: () => wire.reset() };
  }

  /** Connects to another node: asks until it answers, or the directory says that it never will. */
  #connectAway(
    uplink: Uplink,
    socket: TcpSocket,
    handshake: Handshake,
    local: SocketAddress,
    remote: SocketAddress,
  ): () => void {
    uplink.checkOpen();
    const token = randomId(this.host);
    const window = firstWindow(socket.options);
    let connection: Connection | undefined;
    let givenUp = false;
    const open = uplink.connections.open.bind(uplink.connections, token);
    const wire = new ChannelWire('client', open, this.#counters, (frame) => {
      if (givenUp) {
        if (frame?.type === 'accept') wire.reset();
      } else if (frame?.type === 'accept' && uplink.peers.isDead(frame.node)) {
        this.#counters.framesFromDead++;
      } else if (frame?.type === 'accept') {
        handshake.end();
        connection = new Connection(this, local, remote, socket.options, window, frame.window);
        wire.join(uplink.connections.trunkTo(frame.node, route, this.invariants));
        wire.connect(connection);
        this.#connections.set(connection, { peer: frame.node, token });
        this.clients.noteOutgoing();
        uplink.peers.add(frame.node, connection);
        uplink.carrier.established?.(token, connection);
        socket.established(connection);
      } else if (frame?.type === 'reset') {
        failed(
          frame.refused ? refused(remote) : new NetError('ECONNRESET', 'the handshake was reset'),
        );
      } else {
        this.#counters.badFrames++;
      }
    });
    const giveUp = (): void => {
      if (connection !== undefined || givenUp) return;
      givenUp = true;
      handshake.end();
      wire.reset();
      this.#lingerThenClose(wire);
    };
    const failed = (error: NetError): void => {
      giveUp();
      socket.connectFailed(error);
    };
    const route = { node: uplink.directory.node.id, source: local, destination: remote };
    let attempts = 0;
    handshake.run(failed, () => {
      // After a kill within `connect`, the socket cannot cancel this handshake.
      if (uplink.isClosed) {
        handshake.end();
        wire.close();
        return;
      }
      const isFirst = attempts++ === 0;
      if (!isFirst) this.#counters.handshakesRepeated++;
      // The request travels while the directory is asked: the first answer decides. But a listener
      // may take the request and close before its answer is here. So the directory is asked first, and
      // once a request has left, only the node can tell whether it was refused: by its answer, or by
      // the list of connections that it publishes when the listener closes.
      whyUnreachable(uplink, remote, isFirst ? undefined : token).then(
        (error) => {
          if (error !== undefined && !handshake.ended) failed(error);
        },
        // Failing to look is no news: the handshake goes on.
        () => undefined,
      );
      uplink.post(remote.address, encodeSyn(route, token, window));
    });
    return giveUp;
  }

  #lingerThenClose(wire: ChannelWire): void {
    const close = (): void => {
      cancel();
      this.#givenUp.delete(close);
      wire.close();
    };
    const cancel = this.host.after(GIVEN_UP_LINGER_MS, close);
    this.#givenUp.add(close);
  }

  #checkBind(place: Place): void {
    const visible = this.#uplink === undefined ? [] : announced(this.#uplink, place, false);
    for (const address of visible) this.#access.checkBind(address);
  }
}

/** The repetition of a handshake until it ends. */
class Handshake {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #ended = false;
  #cancelPause: () => void = () => undefined;

  constructor(clock: Clock, userTimeoutMs = 0) {
    this.#timeoutMs = Math.min(userTimeoutMs || Infinity, HANDSHAKE_TIMEOUT_MS);
    this.#clock = clock;
  }

  get ended(): boolean {
    return this.#ended;
  }

  /** Attempts now and again; fails with what an attempt throws, or when it takes too long. */
  run(failed: (error: NetError) => void, attempt: () => void): void {
    const deadline = this.#clock.now() + this.#timeoutMs;
    const again = (attempts: number): void => {
      try {
        if (this.#clock.now() >= deadline) {
          throw new NetError('ETIMEDOUT', 'the peer did not answer the handshake');
        }
        attempt();
      } catch (error) {
        if (!(error instanceof NetError)) throw error;
        failed(error);
      }
      if (this.#ended) return;
      const pause = handshakePausesMs[Math.min(attempts, handshakePausesMs.length - 1)] ?? 0;
      this.#cancelPause = this.#clock.after(pause, () => again(attempts + 1));
    };
    again(0);
  }

  end(): void {
    this.#ended = true;
    this.#cancelPause();
  }
}

/**
 * Why no connection to an address of the network can come about; undefined when one can.
 *
 * @param sent - the token of a request that has already left
 */
async function whyUnreachable(
  uplink: Uplink,
  remote: SocketAddress,
  sent: string | undefined,
): Promise<NetError | undefined> {
  if (uplink.isAnsweredFor(remote.address)) return undefined;
  const { leases, listeners, closed } = await uplink.directory.snapshot();
  if (listeners.has(formatSocketAddress(remote))) return undefined;
  const host = hostNumber(remote.address);
  if (host !== undefined && leases.has(host)) {
    if (sent === undefined) return refused(remote);
    const taken = closed?.get(formatSocketAddress(remote));
    return taken === undefined || taken.includes(shortToken(sent)) ? undefined : refused(remote);
  }
  return new NetError('EHOSTUNREACH', `${formatSocketAddress(remote)}: no node has this address`);
}

function refused(remote: SocketAddress): NetError {
  return new NetError('ECONNREFUSED', `nothing listens on ${formatSocketAddress(remote)}`);
}

/** The addresses under which other nodes see a listener. */
function announced(
  uplink: Uplink,
  { address: { address, port }, families }: Place,
  exposesLoopback: boolean,
): readonly SocketAddress[] {
  if (isLoopback(address) && !exposesLoopback) return [];
  const reached = isLoopback(address) ? new Set<Family>(['ipv4', ...families]) : families;
  return [...reached].map((family) => ({ address: uplink.address(family), port }));
}

function isListening(socket: TcpSocket): boolean {
  return socket.state === 'listening';
}

function isStarting(state: TcpState): boolean {
  return state === 'starting';
}
