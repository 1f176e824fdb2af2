/**
 * The carrier of a simulated network. The nodes run the product's own TCP and UDP. This moves their
 * frames with latency and faults, and answers for a program that is gone, as its kernel would.
 */
import type { Carrier, Channel } from '../../net/carrier/carrier.ts';
import { connectionChannel, isTrunk, nodeChannel } from '../../net/directory/directory.ts';
import {
  dataFrame,
  decodeConnectionFrame,
  decodeControlFrame,
  encodeReset,
  type ConnectionFrame,
  type Side,
} from '../../net/frame.ts';
import type { Machine } from '../machine.ts';
import { SimDirectory } from './directory.ts';
import { SenderFaults, type Topology } from './faults.ts';
import { Flow, Link } from './link.ts';
import { TcpTimers, type Path } from './tcp-timers.ts';

/** The longest time after a reboot until a peer without Linux's timers gets a reset, in milliseconds. */
const LONGEST_HALF_OPEN_MS = 30_000;

type Receive = (message: unknown) => void;

/** A machine's place in the network. */
interface Port {
  readonly machine: Machine;
  readonly faults: SenderFaults;
  readonly links: Map<Machine, Link>;
  /** The open channels of its current life, by name. */
  channels: Map<string, Receive>;
  hasPower: boolean;
  /** The ends that it had when it lost power, and whose peers are going to be told. */
  lost: End[];
}

/** One end of a TCP connection. */
class End extends Flow {
  readonly port: Port;
  readonly side: Side;
  readonly channel: string;
  /** The connection's name in events. */
  readonly label: string;
  peer: End = this;
  /** Whether a fault has reset the connection, after which nothing passes. */
  isBroken = false;
  /** Whether it has sent the end of its stream, or a reset. */
  hasEnded = false;
  /** Whether a power loss or a timeout has taken it, perhaps unknown to its peer. */
  isGone = false;
  timers: TcpTimers | undefined;

  constructor(port: Port, side: Side, channel: string, label: string) {
    super();
    this.port = port;
    this.side = side;
    this.channel = channel;
    this.label = label;
  }
}

/** The network of one run. */
export class SimNetwork implements Topology {
  readonly directory: SimDirectory;
  readonly machines: Machine[] = [];
  readonly #name: string;
  /** By the machine, and by the name of the channel on which it takes packets. */
  readonly #ports = new Map<Machine | string, Port>();
  /** The client's end of each connection, by the name of its channel. */
  readonly #connections = new Map<string, End>();

  constructor(name: string) {
    this.#name = name;
    this.directory = new SimDirectory(name);
  }

  /** Plugs a machine in. */
  add(machine: Machine): void {
    this.machines.push(machine);
    this.directory.add(machine.name, machine.number);
    const faults = new SenderFaults(this, machine);
    const [links, channels] = [new Map<Machine, Link>(), new Map<string, Receive>()];
    const port = { machine, faults, links, channels, lost: [], hasPower: true };
    this.#ports.set(machine, port).set(nodeChannel(this.#name, machine.number), port);
  }

  link(from: Machine, to: Machine): Link {
    const { links } = this.#portOf(from);
    let link = links.get(to);
    if (link === undefined) links.set(to, (link = new Link(from, to)));
    return link;
  }

  /** Creates the carrier of a machine's next life. */
  attach(machine: Machine): Carrier {
    const port = this.#portOf(machine);
    const channels = (port.channels = new Map<string, Receive>());
    port.hasPower = true;
    for (const end of port.lost.splice(0)) {
      const delayMs = machine.random('half-open').scale(1, LONGEST_HALF_OPEN_MS);
      machine.run.healAfter(delayMs, () => this.#carry(end, encodeReset(end.side, false)));
    }
    return {
      answersFor: (host) => this.machines.some(({ number }) => number === host),
      established: (token, connection) => {
        const end = this.#endAt(port, connectionChannel(this.#name, token));
        if (end === undefined || port.channels !== channels || !isLikeLinux(port)) return;
        end.isGone = false;
        end.timers = new TcpTimers(machine.run, connection, this.#pathOf(end));
      },
      open: (name, receive): Channel => {
        // Without trunks, each connection has its own delays and can overtake another.
        if (isTrunk(name)) return { post: () => undefined, close: () => undefined };
        channels.set(name, receive);
        return {
          post: (frame) => {
            if (port.channels === channels && channels.has(name)) this.#post(port, name, frame);
          },
          close: () => {
            if (!channels.delete(name) || port.channels !== channels) return;
            // A program that ends with unsent data leaves its peer waiting for it.
            const end = this.#endAt(port, name);
            end?.timers?.stop();
            if (end?.hasEnded === false) this.#carry(end, encodeReset(end.side, false));
          },
        };
      },
    };
  }

  /** Takes a machine off the network without a word to its peers. */
  powerOff(machine: Machine): void {
    const port = this.#portOf(machine);
    for (const end of this.#endsAt(port)) {
      end.timers?.stop();
      if (isLikeLinux(end.peer.port)) end.isGone = true;
      else port.lost.push(end);
    }
    port.channels = new Map();
    port.hasPower = false;
    for (const link of port.links.values()) link.dropHeld();
  }

  /** The connections that a power loss of a machine would leave half-open, in words. */
  halfOpenWithout(machine: Machine): string[] {
    return this.#endsAt(this.#portOf(machine))
      .filter(({ hasEnded, peer }) => !hasEnded && peer.timers && isOpen(peer))
      .map(({ peer }) => `leaves ${peer.label} half-open on ${peer.port.machine.name}`);
  }

  /** Resets the connections of a machine: all of them, or those to one other. */
  reset(machine: Machine, other?: Machine): void {
    for (const end of this.#endsAt(this.#portOf(machine))) {
      if (other === undefined || end.peer.port.machine === other) this.#break(end);
    }
  }

  /** Ends the delays of all frames in flight. */
  hurry(): void {
    for (const machine of this.machines) {
      for (const link of this.#portOf(machine).links.values()) link.hurry();
    }
  }

  #endsAt(port: Port): End[] {
    return [...port.channels.keys()].flatMap((name) => this.#endAt(port, name) ?? []);
  }

  #endAt(port: Port, channel: string): End | undefined {
    const client = this.#connections.get(channel);
    return client?.port === port ? client : client?.peer;
  }

  #portOf(machine: Machine): Port {
    const port = this.#ports.get(machine);
    if (port === undefined) throw new Error(`${machine.name} is not in the network`);
    return port;
  }

  #post(port: Port, channel: string, frame: ArrayBuffer): void {
    const end = this.#endAt(port, channel);
    if (end === undefined) this.#postPacket(port, channel, frame);
    else this.#postSegment(end, frame);
  }

  #postPacket(from: Port, channel: string, frame: ArrayBuffer): void {
    const packet = decodeControlFrame(frame);
    const to = this.#ports.get(channel);
    if (packet === undefined || to === undefined) return;
    const [sender, receiver] = [from.machine, to.machine];
    const link = this.link(sender, receiver);
    const ports = `${packet.source.port} > ${packet.destination.port}`;
    let [text, delays] = [`UDP ${ports}: port unreachable`, [0]];
    let server: End | undefined;
    if (packet.type === 'syn') {
      text = `TCP ${ports}: connect`;
      server = this.#connect(from, to, connectionChannel(this.#name, packet.token), packet).peer;
    }
    const payload = packet.type === 'datagram' ? packet.payload : undefined;
    if (payload !== undefined) text = `UDP ${ports}: ${payload.length} bytes`;
    sender.record('message', text, payload, receiver.name);
    if (packet.type !== 'unreachable') from.faults.message(link);
    if (payload !== undefined) delays = from.faults.datagram(link);
    for (const delayMs of delays) {
      link.sendPacket(delayMs, () => {
        if (to.channels.has(channel) && receiver.crashPoint?.('receive') === true) return;
        // A late copy of a handshake must not revive one end of an established connection.
        if (server?.isGone === true && server.peer.timers) return;
        const receive = to.channels.get(channel);
        if (receive !== undefined) {
          receiver.record('receive', text, undefined, sender.name);
          receive(delays.length > 1 ? frame.slice(0) : frame);
        } else if (server !== undefined && to.hasPower) {
          this.#carry(server, encodeReset('server', true));
        }
      });
    }
    if (payload !== undefined) from.faults.sent(link);
  }

  /** Returns the client's end. */
  #connect(
    from: Port,
    to: Port,
    channel: string,
    { source, destination }: Record<'source' | 'destination', { readonly port: number }>,
  ): End {
    const known = this.#connections.get(channel);
    if (known !== undefined) return known;
    const client = new End(from, 'client', channel, `TCP ${source.port} > ${destination.port}`);
    const server = new End(to, 'server', channel, `TCP ${destination.port} > ${source.port}`);
    [client.peer, server.peer] = [server, client];
    this.#connections.set(channel, client);
    return client;
  }

  #postSegment(end: End, frame: ArrayBuffer): void {
    const segment = decodeConnectionFrame(frame, end.side);
    if (end.isBroken) {
      // If a power loss takes the reset, only a retransmission finds out.
      if (needsAck(segment)) end.timers?.sent();
      return;
    }
    const [sender, receiver] = [end.port.machine, end.peer.port.machine];
    if (segment?.type !== 'data') {
      if (segment?.type === 'fin' || segment?.type === 'reset') {
        end.hasEnded = true;
        const what = segment.type === 'fin' ? 'end of stream' : 'reset';
        sender.record('message', `${end.label}: ${what}`, undefined, receiver.name);
      }
      this.#carry(end, frame, segment);
      return;
    }
    const { offset, payload } = segment;
    const link = this.link(sender, receiver);
    sender.record('message', `${end.label}: ${payload.length} bytes`, payload, receiver.name);
    end.port.faults.message(link);
    const { pieces, isReset } = end.port.faults.segment(link, payload.length);
    let start = 0;
    for (const { end: stop, delayMs } of pieces) {
      const piece =
        stop - start < payload.length && dataFrame(end.side, offset + start, stop - start);
      if (piece) piece.payload.set(payload.subarray(start, stop));
      this.#carry(end, piece ? piece.frame : frame, piece ? undefined : segment, delayMs);
      start = stop;
    }
    if (isReset) this.#break(end);
    end.port.faults.sent(link);
  }

  /** Resets a connection in the middle, as a firewall does. What is in flight still arrives. */
  #break(end: End): void {
    for (const each of [end, end.peer]) {
      each.isBroken = true;
      this.#carry(each, encodeReset(each.side, false));
    }
  }

  /** Sends a frame to the other end. */
  #carry(
    end: End,
    frame: ArrayBuffer,
    segment = decodeConnectionFrame(frame, end.side),
    delayMs = 0,
  ): void {
    const link = this.link(end.port.machine, end.peer.port.machine);
    if (needsAck(segment)) end.timers?.sent();
    link.sendReliably(end, delayMs, () => this.#arrive(end, frame, segment));
  }

  #arrive(from: End, frame: ArrayBuffer, segment: ConnectionFrame | undefined): void {
    const { peer: end } = from;
    const { machine } = end.port;
    const isData = segment?.type === 'data';
    if (isData && end.port.channels.has(end.channel)) machine.crashPoint?.('receive');
    const receive = end.port.channels.get(end.channel);
    if (receive !== undefined) {
      const sender = from.port.machine.name;
      if (isData) {
        machine.record(
          'receive',
          `${from.label}: ${segment.payload.length} bytes`,
          undefined,
          sender,
        );
      }
      end.timers?.heard();
      if (needsAck(segment)) this.#acknowledge(from);
      receive(frame);
    } else if (!end.port.hasPower) {
      from.timers?.check();
    } else if (segment?.type !== 'reset' && (segment?.type !== 'ack' || end.isGone)) {
      this.#carry(end, encodeReset(end.side, false));
    }
  }

  /** A kernel acknowledges at once. Only timers can tell, so it takes no step unless the way is cut. */
  #acknowledge({ timers, port, peer }: End): void {
    if (timers === undefined) return;
    const back = this.link(peer.port.machine, port.machine);
    if (back.isCut) back.sendReliably(new Flow(), 0, () => timers.acknowledged());
    else timers.acknowledged();
  }

  #pathOf(end: End): Path {
    const { peer } = end;
    const out = this.link(end.port.machine, peer.port.machine);
    const back = this.link(out.to, out.from);
    return {
      isDead: () => !isOpen(peer) || out.isCut || back.isCut,
      probe: () =>
        out.sendPacket(0, () => {
          if (isOpen(peer)) {
            peer.timers?.heard();
            back.sendPacket(0, () => end.timers?.heard());
          } else if (peer.port.hasPower) {
            this.#carry(peer, encodeReset(peer.side, false));
          }
        }),
      giveUp: (sendsReset) => {
        out.from.record('message', `${end.label}: timed out`, undefined, out.to.name);
        end.held.length = 0;
        end.isGone = true;
        end.hasEnded = isLikeLinux(peer.port) && (!sendsReset || out.isCut);
      },
    };
  }
}

/**
 * Whether a machine's connections have Linux's timers, and can stay half-open. A JavaScript workload is
 * not under test, so it need not guard each read against that.
 */
function isLikeLinux({ machine }: Port): boolean {
  const { setup, nodes } = machine.run;
  return setup.rules >= 2 && nodes.some((node) => node === machine);
}

function isOpen({ port, channel }: End): boolean {
  return port.channels.has(channel);
}

function needsAck(segment: ConnectionFrame | undefined): boolean {
  return segment?.type === 'data' || segment?.type === 'fin' || segment?.type === 'accept';
}
