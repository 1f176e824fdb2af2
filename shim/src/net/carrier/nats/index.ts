/**
 * A network across machines: what a node posts to one on another machine travels through a NATS
 * server, and who holds which address, name and port is kept there. Nodes of one browser go on
 * meeting by the carrier and the locks that they share.
 */
import { errors, type NatsConnection, type Subscription } from '@nats-io/nats-core';
import { hex } from '../../../hex.ts';
import { sleep, within } from '../../../host/clock.ts';
import { randomId } from '../../../host/random.ts';
import { formatAddress, hostAddress } from '../../address.ts';
import { connectionChannel } from '../../directory/directory.ts';
import { decodeControlFrame, WIDE_WINDOW } from '../../frame.ts';
import type { Gone, LockHolder } from '../../../host/locks.ts';
import { type Carrier, type Channel, withHeadroom } from '../carrier.ts';
import type { Machine, Reach } from '../reach.ts';
import { DeadNodes } from './dead-nodes.ts';
import { type Connect, connectTo, openBucket } from './engine.ts';
import { type LeaseEvents, Leases } from './leases.ts';
import { Links } from './links.ts';
import type { NatsOptions } from './options.ts';
import { headroomOf } from './packet.ts';
import { connectByWebSocket } from './web-connection.ts';

/** How long what is in flight may take when a node leaves, in milliseconds. */
const LINGER_MS = 3000;

/** How long a node may take to say that it is alive, in milliseconds. */
const ANSWER_MS = 1000;

/**
 * A node's sign of life. The server knows of those that are cut off; earlier versions, and nodes that
 * compute, are silent.
 */
type Sign = 'alive' | 'silent' | 'cut off';

/** How many connections' peers are remembered of which no channel was ever opened here. */
const REMEMBERED_HANDSHAKES = 1024;

/**
 * Connects a node to a server.
 *
 * @param connect - makes the connection; by default over WebSocket
 * @param warn - takes messages about the connection; by default they go to the console
 * @throws Error with one sentence that says what to do
 */
export async function reachByNats(
  network: string,
  machine: Machine,
  options: NatsOptions,
  connect: Connect = connectByWebSocket,
  warn?: (message: string) => void,
): Promise<Reach> {
  return join(network, machine, options, connect, warn);
}

/** Frees at once what dead nodes of a machine held, where no other node of it is left to do so. */
export async function buryDeadNodes(
  network: string,
  machine: Machine,
  options: NatsOptions,
  connect: Connect = connectByWebSocket,
): Promise<void> {
  const reach = await join(network, machine, options, connect);
  try {
    await reach.bury();
  } finally {
    await reach.close();
  }
}

async function join(
  network: string,
  machine: Machine,
  options: NatsOptions,
  connect: Connect,
  warn?: (message: string) => void,
): Promise<NatsReach> {
  const { host } = machine;
  const connection = await connectTo(host, network, options, connect, warn);
  try {
    const bucket = await openBucket(host, connection, network);
    const proof = await proofOf(machine, network);
    return new NatsReach(network, machine, connection, (events) => {
      return new Leases(host, bucket, { machine: machine.id, id: randomId(host), proof }, events);
    });
  } catch (error) {
    await connection.close();
    throw error;
  }
}

/** What a machine proves by that it is the same as before; others cannot tell its networks by it. */
async function proofOf({ host, secret }: Machine, network: string): Promise<string | undefined> {
  if (secret === undefined) return undefined;
  const text = new TextEncoder().encode(`${secret}/${network}`);
  // oxlint-disable-next-line no-restricted-globals -- a hash is not random
  const digest = await host.external(crypto.subtle.digest('SHA-256', text));
  return hex(new Uint8Array(digest).subarray(0, 16));
}

type MakeLeases = (events: LeaseEvents) => Leases;

class NatsReach implements Reach, Carrier, LockHolder {
  readonly carrier = this;
  /** Links between machines have high latency, so more data is in flight. */
  readonly receiveBufferSize = WIDE_WINDOW;
  readonly locks = this;
  readonly #network: string;
  readonly #machine: Machine;
  readonly #connection: NatsConnection;
  readonly #leases: Leases;
  readonly #dead: DeadNodes;
  /** This node's id and links, once it has taken its first lock. */
  #self: string | undefined;
  #links: Links | undefined;
  #subscription: Subscription | undefined;
  readonly #channels = new Map<string, Set<RoutedChannel>>();
  /** The nodes on other machines at the other end of connections, by the names of their channels. */
  readonly #ends = new Map<string, string>();
  #isConnected = true;
  /** Whether another node has taken a lease of this one. */
  #hasLostLease = false;
  /** Whom to tell that a node is gone, by its id. */
  readonly #watches = new Map<string, Set<Gone>>();
  /** The nodes on other machines whose leases are watched. */
  readonly #attended = new Set<string>();

  constructor(network: string, machine: Machine, connection: NatsConnection, leases: MakeLeases) {
    this.#network = network;
    this.#machine = machine;
    this.#connection = connection;
    this.#leases = leases({
      appeared: (name, holder) => this.#dead.appeared(name, holder),
      isAlive: async (name) => (await this.#ask(nodeOfLock(name) ?? '')) === 'alive',
      restored: () => this.#links?.ask(),
      lost: () => {
        this.#hasLostLease = true;
        if (this.#self !== undefined) this.#gone(this.#self, true);
      },
    });
    this.#dead = new DeadNodes(this.#leases, machine.locks, network, async (node) => {
      return (await this.#ask(node)) === 'cut off';
    });
    void this.#followStatus();
  }

  // Carrier

  /** A link to another machine has its own limit. */
  queuesWithoutLimit(host: number): boolean {
    const isAway = this.#leases.nodeAway(formatAddress(hostAddress('ipv4', host))) !== undefined;
    return !isAway && this.#machine.carrier.queuesWithoutLimit?.(host) === true;
  }

  open(name: string, receive: (message: unknown) => void): Channel {
    const channel = new RoutedChannel(this, name, receive, this.#machine.carrier);
    let channels = this.#channels.get(name);
    if (channels === undefined) this.#channels.set(name, (channels = new Set()));
    channels.add(channel);
    return channel;
  }

  /** @internal How many bytes come before the frames of a channel. */
  headroomOf(channel: RoutedChannel): number {
    // Those of a node are small, and made before anybody knows where they go.
    if (channel.kind === 'node' || this.#nodeAway(channel) === undefined) return 0;
    return headroomOf(channel.name);
  }

  /** @internal Sends a frame to another machine, if its channel leads there. */
  postAway(channel: RoutedChannel, frame: ArrayBuffer): boolean {
    const node = this.#nodeAway(channel);
    if (node === undefined || this.#links === undefined) return false;
    const { name, kind } = channel;
    if (kind !== 'node') {
      this.#links.post(node, name, frame);
      return true;
    }
    this.#noteHandshake(node, frame);
    // Handshakes are repeated and datagrams may be lost: late they would be of no use.
    if (this.#isConnected) this.#links.offer(node, name, withHeadroom(frame, headroomOf(name)));
    return true;
  }

  /** @internal */
  closed(channel: RoutedChannel): void {
    const channels = this.#channels.get(channel.name);
    channels?.delete(channel);
    if (channels?.size !== 0) return;
    this.#channels.delete(channel.name);
    this.#ends.delete(channel.name);
  }

  // LockHolder

  async acquire(name: string, waitMs: number): Promise<boolean> {
    const node = nodeOfLock(name);
    if (node !== undefined && this.#self === undefined) await this.#listen(node);
    // Whoever has a lock of the machine knows that nobody else there holds the lease.
    if (!(await this.#machine.locks.acquire(name, waitMs))) return false;
    let isHeld = false;
    try {
      isHeld = await this.#leases.acquire(name, waitMs);
    } finally {
      if (!isHeld) this.#machine.locks.release(name);
    }
    return isHeld;
  }

  release(name: string): void {
    this.#leases.release(name);
    this.#machine.locks.release(name);
  }

  releaseAll(): void {
    this.#leases.releaseAll();
    this.#machine.locks.releaseAll();
  }

  async query(prefix: string): Promise<string[]> {
    const found = await Promise.all([
      this.#machine.locks.query(prefix),
      this.#leases.query(prefix),
    ]);
    return [...new Set(found.flat())];
  }

  watch(name: string, gone: Gone): () => void {
    const node = nodeOfLock(name);
    // A lease can be lost while the node is joining, before its stack watches for that.
    if (node === this.#self && this.#hasLostLease) {
      return this.#machine.host.after(0, () => gone(true));
    }
    const isAway =
      node !== undefined && (this.#links?.has(node) === true || this.#leases.isAway(name));
    if (node === undefined || (!isAway && node !== this.#self)) {
      return this.#machine.locks.watch(name, gone);
    }
    let callbacks = this.#watches.get(node);
    if (callbacks === undefined) this.#watches.set(node, (callbacks = new Set()));
    callbacks.add(gone);
    if (isAway) this.#attend(node);
    const unwatch = isAway
      ? () => undefined
      : this.#machine.locks.watch(name, () => this.#gone(node, false));
    return () => {
      unwatch();
      callbacks.delete(gone);
    };
  }

  async close(): Promise<void> {
    const deadline = this.#machine.host.now() + LINGER_MS;
    while (this.#links?.isBusy === true && this.#machine.host.now() < deadline) {
      await sleep(this.#machine.host, 10);
    }
    // Whoever still sends learns from the leases that the node is gone.
    this.#dead.close();
    this.#subscription?.unsubscribe();
    this.#links?.close();
    // Without a connection there is nobody to tell: the leases expire.
    await within(this.#machine.host, LINGER_MS, this.#leases.close());
    await this.#connection.close();
  }

  /** Takes part as the node with that id. */
  async #listen(node: string): Promise<void> {
    this.#self = node;
    const links = new Links(this.#machine.host, node, {
      publish: (to, bytes) => this.#connection.publish(this.#subject(to), bytes),
      deliver: (from, name, frame) => this.#deliver(from, name, frame),
      opened: (other) => this.#attend(other),
      broken: (other) => this.#gone(other, true),
    });
    this.#links = links;
    let problem: Error | undefined;
    this.#subscription = this.#connection.subscribe(this.#subject(node), {
      callback: (error, message) => {
        if (error !== null) problem = error;
        // Somebody asks whether this node is alive.
        else if (message.data.length === 0) message.respond();
        else links.receive(message.data);
      },
    });
    // The server's refusal comes before its answer. The subscription outlasts a lost connection.
    await this.#leases.ask(() => this.#connection.flush());
    if (problem !== undefined) {
      throw new Error(
        `the NATS server does not allow this user to join the network "${this.#network}" (${problem.message}): give the user permission for backtab.1.${this.#network}.>`,
      );
    }
    await this.bury();
  }

  /** Frees what is left of dead nodes of this machine. */
  bury(): Promise<void> {
    return this.#dead.bury();
  }

  /** What a node says when it is asked whether it is alive. */
  async #ask(node: string): Promise<Sign> {
    try {
      await this.#connection.request(this.#subject(node), undefined, { timeout: ANSWER_MS });
      return 'alive';
    } catch (error) {
      const isCutOff = error instanceof errors.RequestError && error.isNoResponders();
      return isCutOff ? 'cut off' : 'silent';
    }
  }

  #subject(node: string): string {
    return `backtab.1.${this.#network}.${node}`;
  }

  #deliver(from: string, name: string, frame: ArrayBuffer): void {
    for (const channel of [...(this.#channels.get(name) ?? [])]) {
      if (channel.kind === 'node') this.#noteHandshake(from, frame);
      // Nobody but the peer of a connection has a word in it.
      if (channel.kind !== 'connection' || this.#ends.get(name) === from) channel.arrived(frame);
    }
  }

  /** The node on another machine to which a channel leads; undefined for channels of this machine. */
  #nodeAway({ name, kind, ends: [one = '', other = ''] }: RoutedChannel): string | undefined {
    switch (kind) {
      case 'connection':
        return this.#ends.get(name);
      case 'node':
        return this.#leases.nodeAway(one);
      case 'trunk': {
        const node = one === this.#self ? other : one;
        return this.#links?.has(node) === true ? node : undefined;
      }
      default:
        return undefined;
    }
  }

  /** Learns from a handshake where the channel of its connection leads. */
  #noteHandshake(node: string, frame: ArrayBuffer): void {
    const control = decodeControlFrame(frame);
    if (control?.type !== 'syn') return;
    this.#ends.set(connectionChannel(this.#network, control.token), node);
    if (this.#ends.size <= REMEMBERED_HANDSHAKES + this.#channels.size) return;
    for (const name of this.#ends.keys()) {
      if (this.#channels.has(name)) continue;
      this.#ends.delete(name);
      break;
    }
  }

  /** Learns when a node on another machine is gone. */
  #attend(node: string): void {
    if (this.#attended.has(node)) return;
    this.#attended.add(node);
    this.#leases.watch(`backtab/1/live/${this.#network}/${node}`, (isSilent) => {
      this.#attended.delete(node);
      this.#gone(node, isSilent === true);
    });
  }

  #gone(node: string, isSilent: boolean): void {
    this.#links?.forget(node);
    const callbacks = this.#watches.get(node) ?? [];
    this.#watches.delete(node);
    for (const gone of callbacks) gone(isSilent);
  }

  async #followStatus(): Promise<void> {
    for await (const { type } of this.#connection.status()) {
      if (type === 'disconnect') this.#isConnected = false;
      if (type !== 'reconnect') continue;
      this.#isConnected = true;
      this.#leases.reconnected();
      this.#links?.ask();
    }
  }
}

/** A channel that leads to this machine or another, as each frame decides. */
class RoutedChannel implements Channel {
  readonly name: string;
  /** What kind of channel it is, and which ends its name tells. */
  readonly kind: string | undefined;
  readonly ends: readonly string[];
  readonly #reach: NatsReach;
  readonly #receive: (message: unknown) => void;
  readonly #base: Channel;
  #isOpen = true;

  constructor(reach: NatsReach, name: string, receive: (message: unknown) => void, base: Carrier) {
    this.#reach = reach;
    this.name = name;
    [, , this.kind, , ...this.ends] = name.split('/');
    this.#receive = receive;
    this.#base = base.open(name, receive);
  }

  get headroom(): number {
    return this.#reach.headroomOf(this);
  }

  post(frame: ArrayBuffer): void {
    if (this.#isOpen && !this.#reach.postAway(this, frame)) this.#base.post(frame);
  }

  close(): void {
    this.#isOpen = false;
    this.#base.close();
    this.#reach.closed(this);
  }

  /** A frame has come from another machine. */
  arrived(frame: ArrayBuffer): void {
    if (this.#isOpen) this.#receive(frame);
  }
}

/** The node whose life a lock `backtab/1/live/NETWORK/ID` stands for. */
function nodeOfLock(name: string): string | undefined {
  const [, , kind, , id] = name.split('/');
  return kind === 'live' ? id : undefined;
}
