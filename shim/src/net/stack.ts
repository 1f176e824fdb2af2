import type { Host } from '../host/host.ts';
import { randomId } from '../host/random.ts';
import {
  type Family,
  formatAddress,
  formatSocketAddress,
  hostAddress,
  type IpAddress,
  loopbacks,
} from './address.ts';
import type { Carrier, Channel } from './carrier/carrier.ts';
import { every, within } from '../host/clock.ts';
import { newCounters } from './counters.ts';
import { checkDomain, Directory, type DirectoryNode } from './directory/directory.ts';
import { NameServer } from './dns/name-server.ts';
import { NetError } from './errors.ts';
import type { NodeFrame } from './frame.ts';
import { answerInspections, type StackInfo } from './directory/inspection.ts';
import type { LockHolder } from '../host/locks.ts';
import type { Gateway } from './outside/gateway.ts';
import { Outside, type OutsideOptions } from './outside/outside.ts';
import { LoopbackServers, nameServerAddress } from './loopback.ts';
import { Tunnel } from './outside/tunnel.ts';
import type { Caller } from './tcp/callers.ts';
import type { Clients } from './tcp/clients.ts';
import { Access, type Policy } from './policy.ts';
import { parseHostName } from './directory/resolve.ts';
import { TcpLayer, type TcpUsage } from './tcp/tcp.ts';
import type { TcpSocket } from './tcp/socket.ts';
import { UdpLayer, type UdpSocket } from './udp/udp.ts';
import { Uplink } from './carrier/uplink.ts';
import { ClusterSite, type ClusterSiteOptions } from './cluster-site.ts';

/**
 * How long the directory may take to say where a node is that was there before, in milliseconds. The
 * program that asks may stand still meanwhile, and the line to other machines may be lost.
 */
const KNOWN_NODE_MS = 500;
/** How long an ending node waits for peers that do not answer, in milliseconds. */
const LINGER_MS = 3000;

/** What a stack is created with. */
export interface StackOptions {
  readonly host: Host;
  /** The network's name, `[a-z0-9-]{1,63}`. */
  readonly network: string;
  /** The node's name in the network; by default `node-` and its host number. */
  readonly name?: string | undefined;
  /**
   * The node's address, IPv4 or IPv6 (the other follows from it); by default the first free one.
   * `last` takes the last free one, for what is no node and should not move the nodes' addresses.
   */
  readonly ip?: string | undefined;
  /** What moves the frames. */
  readonly carrier: Carrier;
  /** Who holds the node's locks: one holder per stack. */
  readonly locks: LockHolder;
  /** What nodes' names may be followed by; by default `NETWORK.internal`. */
  readonly domain?: string | undefined;
  /** Whether the stack answers DNS queries, as it does by default. */
  readonly hasNameServer?: boolean;
  /** Whether a name that only has names below it gets NXDOMAIN, as in simulations before version 5. */
  readonly deniesParentNames?: boolean;
  /** Another name or address of a node's web server. */
  readonly clusterSite?: ClusterSiteOptions | undefined;
  /** What the node may bind, connect to and resolve; by default everything in its network. */
  readonly policy?: Policy | undefined;
  /** What the node may reach outside of the browser; by default nothing. */
  readonly outside?: OutsideOptions | undefined;
  /** By default, only the node itself reaches them. */
  readonly loopback?: LoopbackServers;
  /** The address of a WebSocket by which clients of published ports come. */
  readonly tunnel?: string | undefined;
  /** Receives diagnostic messages of the network stack. By default they go to the console. */
  readonly log?: ((message: string) => void) | undefined;
}

/**
 * One node's network stack: TCP and UDP over the node's addresses in its network, and over
 * loopback, which never leaves the stack.
 *
 * A stack lives from `create` to `close`. Its locks may be held elsewhere; releasing them there
 * (LockHolder.releaseAll) is the node's death to all others, and to the stack itself as soon as it
 * learns of it.
 */
export class Stack {
  readonly host: Host;
  /** The network's name; undefined without a network. */
  readonly network: string | undefined;
  /** The node's name in the network; undefined without a network. */
  readonly name: string | undefined;
  /** Resolves when the node has closed its connections to exit, and waits for its peers. */
  readonly exiting: Promise<void>;
  #beginExit: () => void = () => undefined;
  readonly #uplink: Uplink | undefined;
  /** Where the node is asked what it knows of itself. */
  readonly #inspections: Channel | undefined;
  readonly #carrier: Carrier | undefined;
  readonly #counters = newCounters();
  readonly #tcp: TcpLayer;
  readonly #udp: UdpLayer;
  readonly #access: Access;
  readonly #outside: Outside | undefined;
  readonly #tunnel: Tunnel | undefined;
  readonly #domain: string;
  readonly #clusterSite: ClusterSite | undefined;
  #stopTicking: () => void = () => undefined;
  #state: 'open' | 'exiting' | 'closed' = 'open';

  private constructor(
    host: Host,
    access: Access,
    joined?: {
      readonly directory: Directory;
      readonly options: StackOptions;
      readonly outside: Outside | undefined;
    },
  ) {
    const { directory, options, outside } = joined ?? {};
    this.exiting = new Promise((resolve) => (this.#beginExit = resolve));
    this.#access = access;
    this.#carrier = options?.carrier;
    this.#outside = outside;
    this.host = host;
    this.#domain = options?.domain ?? `${directory?.network ?? ''}.internal`;
    if (directory !== undefined && options !== undefined) {
      const { log = warn } = options;
      this.#uplink = new Uplink(host, directory, options.carrier, this.#counters, {
        receive: (frame) => this.#receive(frame),
        expired: (isSilent) => {
          const what = isSilent
            ? 'was cut off from its server for too long, and another node has taken its address, name or port; its connections are reset: restart it'
            : 'has lost the lock that says it is alive (it was killed, or another script of this origin took the lock); its connections are reset';
          log(
            `backtab: the node "${directory.node.name}" of the network "${directory.network}" ${what}`,
          );
          void this.close('kill');
        },
      });
      const { network, node } = directory;
      this.#inspections = answerInspections(options.carrier, network, node.id, () =>
        this.inspect(),
      );
    }
    this.network = directory?.network;
    this.name = directory?.node.name;
    const loopback = options?.loopback ?? new LoopbackServers();
    this.#clusterSite = options?.clusterSite && new ClusterSite(options.clusterSite);
    const names = [directory && `*.${this.#domain}`, this.#clusterSite?.name, outside?.patterns];
    const known = options?.deniesParentNames ? undefined : names.flatMap((each) => each ?? []);
    const nameServer =
      options?.hasNameServer === false
        ? undefined
        : new NameServer((name) => this.resolve(name), known);
    this.#tcp = new TcpLayer(
      host,
      this.#uplink,
      this.#counters,
      access,
      outside,
      loopback,
      this.#clusterSite,
      // A client repeats a query over TCP if the program's own server truncates its answer.
      () => (this.#udp.isBound(nameServerAddress) ? undefined : nameServer),
      () => void this.close('kill'),
    );
    this.#udp = new UdpLayer(
      host,
      this.#uplink,
      this.#counters,
      access,
      outside,
      loopback,
      nameServer,
    );
    if (options?.tunnel !== undefined) {
      this.#tunnel = new Tunnel(host, options.tunnel, (port, caller) => this.call(port, caller));
    }
    if (this.#uplink !== undefined) {
      this.#stopTicking = every(host, 1000, () => this.#tick());
    }
  }

  /**
   * Joins a network: marks the node alive, leases its address, claims its name.
   *
   * @throws NetError EINVAL for a malformed name, address, domain or policy; EADDRINUSE when the address or the
   *   name is taken (and stays so for a second); EADDRNOTAVAIL when the network is full
   */
  static async create(options: StackOptions): Promise<Stack> {
    const { host, locks, network, name, ip = 'first' } = options;
    const access = new Access(options.policy);
    if (options.domain !== undefined) checkDomain(options.domain);
    const outside = options.outside && new Outside(host, options.outside, options.log ?? warn);
    const directory = await Directory.join(locks, network, name, ip, randomId(host));
    return new Stack(host, access, { directory, options, outside });
  }

  /** A stack without a network: its sockets reach only each other, over 127.0.0.0/8 and ::1. */
  static loopback(host: Host): Stack {
    return new Stack(host, new Access());
  }

  /** The node's own address of a family; undefined without a network. */
  address(family: Family): IpAddress | undefined {
    return this.#uplink?.address(family);
  }

  /** The way to servers outside of the browser, if the node has one. */
  get gateway(): Gateway | undefined {
    return this.#outside?.gateway;
  }

  /** It stays up to date. */
  get tcpUsage(): TcpUsage {
    return this.#tcp.usage;
  }

  /** The connections that the node has accepted from elsewhere. */
  get clients(): Clients {
    return this.#tcp.clients;
  }

  /** A new TCP socket. */
  tcpSocket(family: Family): TcpSocket {
    const socket = this.#tcp.socket(family);
    const size = this.#carrier?.receiveBufferSize;
    if (size !== undefined) socket.options.receiveBufferSize = size;
    return socket;
  }

  /**
   * Lets a client outside of the network connect to a TCP port of this node.
   *
   * @returns what withdraws the request while it waits for room in the listener's backlog
   */
  call(port: number, caller: Caller): () => void {
    return this.#tcp.onCall({ address: this.address('ipv4') ?? loopbacks.ipv4, port }, caller);
  }

  /**
   * Whether a sender of datagrams should yield to the event loop. Until it does, the stack cannot learn
   * that the receiver takes none, and sends all.
   */
  get datagramsNeedTurn(): boolean {
    return this.#uplink?.needsTurn === true;
  }

  /** A new UDP socket. */
  udpSocket(family: Family): UdpSocket {
    return this.#udp.socket(family);
  }

  /**
   * The addresses of a host name: `localhost`, an address in any spelling, or the name of a node
   * of the network, alone or followed by the domain (`.NETWORK.internal` unless told). A name outside
   * of the browser that may be reached has an address that stands for it in this stack.
   *
   * @throws NetError EINVAL for what is no host name; ENOTFOUND for a name that nobody has; EACCES
   *   for one that the node's policy does not allow
   */
  async resolve(text: string): Promise<readonly IpAddress[]> {
    const host = parseHostName(text);
    if (host.kind === 'addresses') return host.addresses;
    const suffix = `.${this.#domain}`;
    const name = host.name.endsWith(suffix) ? host.name.slice(0, -suffix.length) : host.name;
    let node = await this.#find(name);
    const outside = node === undefined ? this.#outside?.resolve(host.name) : undefined;
    if (outside !== undefined) return [outside];
    this.#access.checkResolve(name, name + suffix, host.name);
    if (this.#clusterSite?.name === host.name) node ??= await this.#find(this.#clusterSite.node);
    if (node === undefined) throw new NetError('ENOTFOUND', `no node is named "${text}"`);
    return [hostAddress('ipv4', node.host), hostAddress('ipv6', node.host)];
  }

  /**
   * Leaves the network.
   *
   * @param how - 'exit' as the end of a process: peers get what was sent and then end-of-file
   *   (resolves when they have it, have been reset for not reading, or do not answer for 3 seconds);
   *   'kill': everything ends at once and peers see a reset, also during an exit
   */
  async close(how: 'exit' | 'kill'): Promise<void> {
    if (how === 'exit') {
      if (this.#state !== 'open') return;
      this.#state = 'exiting';
      this.#tcp.closeAll();
      this.#beginExit();
      this.#tunnel?.announceExit();
      await this.#drained();
    }
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#stopTicking();
    this.#tcp.abandonAll();
    this.#tcp.progress.fire();
    this.#udp.closeAll();
    this.#outside?.close();
    this.#tunnel?.close();
    this.#inspections?.close();
    this.#uplink?.close();
    this.#uplink?.directory.leave();
  }

  /** A picture of the stack. */
  inspect(): StackInfo {
    const families: readonly Family[] = ['ipv4', 'ipv6'];
    const addresses = families.map((family) => this.address(family));
    const udp = this.#udp.serving().map(formatSocketAddress);
    return {
      network: this.network,
      name: this.name,
      addresses: addresses.filter((address) => address !== undefined).map(formatAddress),
      listeners: [...this.#tcp.listeners()].map((socket) => ({
        local: socket.local === undefined ? '' : formatSocketAddress(socket.local),
        backlog: socket.options.backlog,
        waiting: socket.waiting,
      })),
      ...(udp.length > 0 && { udp }),
      connections: [...this.#tcp.connections].map((connection) => ({
        local: formatSocketAddress(connection.local),
        remote: formatSocketAddress(connection.remote),
        state: connection.state,
        ...connection.counts,
      })),
      counters: { ...this.#counters },
    };
  }

  /** The node of that name; as it was last if the directory does not answer soon. */
  async #find(name: string): Promise<DirectoryNode | undefined> {
    const directory = this.#uplink?.directory;
    const isMeant = (node: DirectoryNode): boolean => node.name === name;
    const known = directory?.latest?.nodes.find(isMeant);
    const answer = directory?.snapshot().then(({ nodes }) => nodes.find(isMeant));
    if (known === undefined || answer === undefined) return answer;
    const answered = await within(
      this.host,
      KNOWN_NODE_MS,
      answer.then((node) => ({ node })),
    );
    return answered === undefined ? known : answered.node;
  }

  #receive(frame: NodeFrame): void {
    switch (frame.type) {
      case 'syn':
        this.#tcp.onSyn(frame);
        break;
      case 'datagram':
        this.#udp.onDatagram(frame);
        break;
      case 'unreachable':
        this.#udp.onUnreachable(frame);
        break;
    }
  }

  #tick(): void {
    if (this.#tcp.busy) this.#tcp.tick();
    if (this.#uplink?.busy) this.#uplink.tick(this.#tcp.hasPeers);
  }

  /** Resolves when every peer has what was sent, or none answers for too long. */
  async #drained(): Promise<void> {
    const undrained = (): boolean => {
      for (const connection of this.#tcp.connections) if (!connection.drained) return true;
      return false;
    };
    while (undrained()) {
      const progressed = await new Promise<boolean>((resolve) => {
        const stopWaiting = this.host.after(LINGER_MS, () => {
          cancel();
          resolve(false);
        });
        const cancel = this.#tcp.progress.watch(() => {
          stopWaiting();
          resolve(true);
        });
      });
      if (!progressed) return;
    }
  }
}

function warn(message: string): void {
  console.warn(message);
}
