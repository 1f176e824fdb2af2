import type { Host } from '../../host/host.ts';
import { randomFraction } from '../../host/random.ts';
import { formatAddress, hostAddress, hostNumber, type SocketAddress } from '../address.ts';
import type { Clock } from '../../host/clock.ts';
import { connectionChannel, isTrunk, resourceName } from '../directory/directory.ts';
import { decodeConnectionFrame, decodeControlFrame } from '../frame.ts';
import { costOf, MAX_IN_FLIGHT } from '../udp/outbound-flow.ts';
import { type Carrier, type Channel, withHeadroom } from './carrier.ts';
import { faultOf, type FaultPlan, noFaults } from './fault-plan.ts';

/** How many connections' ends are remembered of which no channel was ever opened here. */
const REMEMBERED_HANDSHAKES = 1024;

/** Two nodes, one of which this carrier belongs to. */
interface Ends {
  readonly self: string;
  readonly peer: string;
}

/**
 * One node's carrier with faults put in: what the node sends is delayed, held back or dropped as
 * its plan says, and while the node is frozen what it gets waits. Which nodes a frame travels
 * between is read from the handshakes.
 *
 * The directory is not part of it: a cut node is still seen to be alive, and to listen. Neither are the
 * probes and reports of a flow of datagrams, which measure the receiver's queue and not the link.
 */
export class FaultyCarrier implements Carrier {
  readonly #base: Carrier;
  readonly #network: string;
  readonly #host: Host;
  readonly #channels = new Set<FaultyChannel>();
  /** The ends of connections, by the names of their channels. */
  readonly #ends = new Map<string, Ends>();
  #plan = noFaults;
  /** Whether the plan is empty, and no frame of an earlier plan waits. */
  #isHealed = true;
  /** The node's address, once a frame has shown it. */
  #self = '';

  constructor(host: Host, base: Carrier, network: string) {
    this.#base = base;
    this.#network = network;
    this.#host = host;
  }

  queuesWithoutLimit(host: number): boolean {
    return this.#base.queuesWithoutLimit?.(host) === true;
  }

  hasFaults(): boolean {
    const { links, frozen } = this.#plan;
    this.#isHealed ||=
      links.length + frozen.length === 0 && ![...this.#channels].some((each) => each.holdsFrames);
    return !this.#isHealed;
  }

  open(name: string, receive: (message: unknown) => void): Channel {
    const channel = new FaultyChannel(this, name, receive, this.#host);
    this.#channels.add(channel);
    channel.attach(this.#base.open(name, (message) => channel.arrived(message)));
    return channel;
  }

  /**
   * Makes a plan count from now on; frames that it no longer holds back go on.
   *
   * @param plan - with nodes by their address only, see `withAddresses`
   */
  apply(plan: FaultPlan): void {
    this.#plan = plan;
    this.#isHealed = false;
    for (const channel of [...this.#channels]) channel.planChanged();
  }

  /** Closes all channels, and drops the frames that they hold back: the node has ended. */
  close(): void {
    for (const channel of [...this.#channels]) channel.abandon();
  }

  /** @internal The nodes a frame travels between, when it is sent or received on a channel. */
  endsOf(name: string, frame: unknown, isSent: boolean): Ends | undefined {
    const known = this.#ends.get(name);
    if (known !== undefined) return known;
    const control = decodeControlFrame(frame);
    if (control === undefined) return undefined;
    // An UNREACHABLE has the addresses of the datagram that it answers.
    const [from, to] =
      control.type === 'unreachable'
        ? [control.destination, control.source]
        : [control.source, control.destination];
    // The destination of a multicast datagram is no node, but each copy is on its receiver's channel.
    const [sender, receiver] = [nodeOf(from), nodeOf(to) || this.#ownerOf(name)];
    const [self, peer] = isSent ? [sender, receiver] : [receiver, sender];
    // Only the first counts: a channel to another node also brings what third nodes send there.
    this.#self ||= self;
    const ends = { self: self || this.#self, peer };
    if (control.type === 'trunk') this.#ends.set(name, ends);
    if (control.type === 'syn') {
      this.#ends.set(connectionChannel(this.#network, control.token), ends);
      if (this.#ends.size > REMEMBERED_HANDSHAKES + this.#channels.size) this.#forgetOne();
    }
    return ends;
  }

  /** The address of the node that a channel belongs to; empty for other kinds of channel. */
  #ownerOf(name: string): string {
    const prefix = resourceName('node', this.#network, '');
    return name.startsWith(prefix) ? name.slice(prefix.length) : '';
  }

  /** Forgets the oldest ends of which no channel is open. */
  #forgetOne(): void {
    const open = new Set([...this.#channels].map(({ name }) => name));
    const oldest = [...this.#ends.keys()].find((name) => !open.has(name));
    if (oldest !== undefined) this.#ends.delete(oldest);
  }

  /** @internal */
  closed(channel: FaultyChannel): void {
    this.#channels.delete(channel);
    this.#ends.delete(channel.name);
  }

  /** @internal */
  isFrozen(node: string | undefined): boolean {
    return node !== undefined && this.#plan.frozen.includes(node);
  }

  /** @internal Whether the way to the peer is cut. */
  isCut({ self, peer }: Ends): boolean {
    return faultOf(this.#plan, self, peer).cut === true;
  }

  /** @internal How long a frame to the peer takes. */
  delay({ self, peer }: Ends): number {
    const { delayMs = 0, jitterMs = 0 } = faultOf(this.#plan, self, peer);
    return delayMs + (jitterMs > 0 ? randomFraction(this.#host) * jitterMs : 0);
  }
}

/** A frame on its way out. */
interface Outgoing {
  readonly frame: ArrayBuffer;
  readonly ends: Ends;
  readonly due: number;
}

class FaultyChannel implements Channel {
  readonly name: string;
  readonly #carrier: FaultyCarrier;
  readonly #receive: (message: unknown) => void;
  readonly #clock: Clock;
  #base: Channel | undefined;
  readonly #outgoing: Outgoing[] = [];
  readonly #incoming: unknown[] = [];
  /** The bytes of datagrams that have arrived during the current freeze. */
  #frozenBytes = 0;
  #self: string | undefined;
  #lastDue = 0;
  #closed = false;
  #cancelTimer: () => void = () => undefined;

  constructor(
    carrier: FaultyCarrier,
    name: string,
    receive: (message: unknown) => void,
    clock: Clock,
  ) {
    this.#carrier = carrier;
    this.name = name;
    this.#receive = receive;
    this.#clock = clock;
  }

  get holdsFrames(): boolean {
    return this.#outgoing.length > 0;
  }

  attach(base: Channel): void {
    this.#base = base;
  }

  post(frame: ArrayBuffer): void {
    if (this.#closed) return;
    const ends = this.#carrier.endsOf(this.name, frame, true);
    if (ends === undefined) {
      this.#post(frame);
      return;
    }
    this.#self = ends.self;
    if (this.#carrier.isCut(ends) && !isTrunk(this.name) && !isOfConnection(frame)) return;
    this.#lastDue = Math.max(this.#lastDue, this.#clock.now() + this.#carrier.delay(ends));
    this.#outgoing.push({ frame, ends, due: this.#lastDue });
    this.#send();
  }

  close(): void {
    this.#closed = true;
    this.#incoming.length = 0;
    this.#send();
  }

  abandon(): void {
    this.#outgoing.length = 0;
    this.close();
  }

  /** A message has come from the carrier below. */
  arrived(message: unknown): void {
    // Each message is looked at: any may be the handshake of another connection.
    const ends = this.#carrier.endsOf(this.name, message, false);
    this.#self ??= ends?.self;
    if (this.#closed || !this.#admit(message)) return;
    this.#incoming.push(message);
    this.#deliver();
  }

  planChanged(): void {
    this.#deliver();
    this.#send();
  }

  /** Limits the datagrams that wait for a frozen node, because not every sender does. */
  #admit(message: unknown): boolean {
    if (this.#incoming.length === 0) this.#frozenBytes = 0;
    if (!this.#carrier.isFrozen(this.#self) || !(message instanceof ArrayBuffer)) return true;
    if (decodeControlFrame(message)?.type !== 'datagram') return true;
    this.#frozenBytes += costOf(message);
    return this.#frozenBytes <= MAX_IN_FLIGHT;
  }

  #post(frame: ArrayBuffer): void {
    const base = this.#base;
    if (base !== undefined) base.post(withHeadroom(frame, base.headroom ?? 0));
  }

  #deliver(): void {
    while (this.#incoming.length > 0 && !this.#carrier.isFrozen(this.#self)) {
      this.#receive(this.#incoming.shift());
    }
  }

  #send(): void {
    this.#cancelTimer();
    for (;;) {
      const [next] = this.#outgoing;
      if (next === undefined) break;
      if (this.#carrier.isFrozen(this.#self) || this.#carrier.isCut(next.ends)) return;
      const wait = next.due - this.#clock.now();
      if (wait > 0) {
        this.#cancelTimer = this.#clock.after(wait, () => this.#send());
        return;
      }
      this.#outgoing.shift();
      this.#post(next.frame);
    }
    // What was posted before the end is still to arrive.
    if (!this.#closed) return;
    this.#base?.close();
    // A kill can come in the middle of a post, which then goes on.
    this.#base = undefined;
    this.#carrier.closed(this);
  }
}

/** Whether a frame belongs to an established connection, whose bytes no fault may lose. */
function isOfConnection(frame: ArrayBuffer): boolean {
  const decoded = decodeConnectionFrame(frame, 'client') ?? decodeConnectionFrame(frame, 'server');
  return decoded !== undefined && decoded.type !== 'accept';
}

function nodeOf({ address }: SocketAddress): string {
  const host = hostNumber(address);
  return host === undefined ? '' : formatAddress(hostAddress('ipv4', host));
}
