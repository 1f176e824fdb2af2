import type { Cancel } from '../../../host/clock.ts';
import type { Host } from '../../../host/host.ts';
import { randomUint32 } from '../../../host/random.ts';
import type { OutgoingPacket, Packet } from './packet.ts';

/** How many bytes may be in flight before the other end has said how many. */
const FIRST_WINDOW = 1024 * 1024;

/**
 * A frame that takes longer to be acknowledged waits behind others, in milliseconds. Servers give up
 * connections that take nothing for ten seconds, and what keeps a node's leases waits there, too.
 */
const SLOW_MS = 2000;

/** What may be in flight on the slowest line. */
const LEAST_PACE = 64 * 1024;

/** How long arrived frames may go unacknowledged, in milliseconds. */
const ACK_DELAY_MS = 20;

type FramePacket = Extract<Packet, { type: 'frame' }>;
type AckPacket = Extract<Packet, { type: 'ack' }>;

/** What a link does to the world. */
export interface LinkOwner {
  /** Sends a packet, which may be lost. Returns its size in bytes. */
  send(packet: OutgoingPacket): number;
  /** A frame has arrived, in order and once. */
  deliver(channel: string, frame: ArrayBuffer): void;
  /** The other end has forgotten the link: what is kept will never arrive. */
  broken(): void;
  /** How many bytes the other end may have in flight. */
  window(): number;
}

/** A frame that the other end has not acknowledged. */
interface Kept {
  readonly number: number;
  readonly channel: string;
  readonly buffer: ArrayBuffer;
  /** Whether it might have been lost instead. */
  readonly isOffered: boolean;
  /** Its size in bytes while it is in flight, and since when it is. */
  size: number;
  sentAt: number;
}

/**
 * One node's end of the way to another node on a server that may lose what it carries: while it
 * restarts, or while one of the two has lost its connection. Frames are numbered, and kept until the
 * other end has them; what it says it lacks is sent again, in order.
 */
export class Link {
  readonly #host: Host;
  readonly #self: string;
  readonly #owner: LinkOwner;

  readonly #out: number;
  readonly #kept: Kept[] = [];
  /** The number of the first kept frame, and how many of the kept are in flight. */
  #acknowledged = 0;
  #sent = 0;
  #bytesUnderWay = 0;
  /** How many bytes of the kept frames were offered. */
  #bytesOffered = 0;
  #window = FIRST_WINDOW;
  /** How many bytes the line carries in good time, and the frame from which on that was tried. */
  #pace = FIRST_WINDOW;
  #paced = 0;
  /** Whether an acknowledgement has come since the last tick. */
  #progressed = false;

  /** The other end's link; undefined before its first frame. */
  #in: number | undefined;
  #received = 0;
  /** The frame that was asked for again. */
  #missing = -1;
  #unacknowledgedBytes = 0;
  #cancelAck: Cancel | undefined;

  constructor(host: Host, self: string, owner: LinkOwner) {
    this.#host = host;
    this.#self = self;
    this.#owner = owner;
    // 0 stands for none.
    this.#out = 1 + (randomUint32(host) % (2 ** 32 - 1));
  }

  /** Whether the other end lacks something. */
  get isBusy(): boolean {
    return this.#kept.length > 0;
  }

  /** The other end's number; undefined before its first frame. */
  get peer(): number | undefined {
    return this.#in;
  }

  /** This end's number. */
  get number(): number {
    return this.#out;
  }

  /** Sends a frame that may be lost: it is, when too much is in flight already. */
  offer(channel: string, buffer: ArrayBuffer): void {
    if (this.#bytesUnderWay >= Math.min(this.#window, FIRST_WINDOW)) return;
    // On a slow line little is in flight, and the rest waits here.
    if (this.#bytesOffered >= this.#pace) return;
    this.#bytesOffered += buffer.byteLength;
    this.#keep({ channel, buffer, isOffered: true });
  }

  /**
   * Sends a frame. It arrives once and in order, or the link breaks.
   *
   * @param buffer - the frame after the headroom of its channel; the link's from now on
   */
  post(channel: string, buffer: ArrayBuffer): void {
    this.#keep({ channel, buffer, isOffered: false });
  }

  /** A frame, or a question, has come from the other end. */
  receive(packet: FramePacket | Extract<Packet, { type: 'probe' }>): void {
    if (this.#in === undefined && packet.type === 'frame' && packet.number === 0) {
      this.#in = packet.link;
    }
    if (packet.link !== this.#in) {
      // Its beginning was lost.
      this.#acknowledge({ link: packet.link, number: 0, again: true });
    } else if (packet.type === 'probe') {
      // What was sent before it has arrived before it, or never will.
      this.#acknowledge({ again: packet.number > this.#received });
    } else if (packet.number === this.#received) {
      this.#received++;
      this.#unacknowledgedBytes += packet.frame.byteLength;
      this.#owner.deliver(packet.channel, packet.frame);
      if (this.#unacknowledgedBytes >= this.#owner.window() / 8) this.#acknowledge({});
      else this.#cancelAck ??= this.#host.after(ACK_DELAY_MS, () => this.#acknowledge({}));
    } else if (packet.number > this.#received && this.#missing !== this.#received) {
      this.#missing = this.#received;
      this.#acknowledge({ again: true });
    }
  }

  /** The other end says what it has. */
  onAck({ link, number, window, again, over }: AckPacket): void {
    if (link !== this.#out) return;
    if (over) {
      this.#owner.broken();
      return;
    }
    if (again && number === 0 && this.#acknowledged > 0) {
      // It had more: it has given the link up since.
      this.#owner.broken();
      return;
    }
    if (number < this.#acknowledged || number > this.#acknowledged + this.#kept.length) return;
    this.#progressed = true;
    const arrived = this.#kept.splice(0, number - this.#acknowledged);
    this.#adapt(arrived, number);
    this.#acknowledged = number;
    this.#sent = Math.max(0, this.#sent - arrived.length);
    for (const { size, buffer, isOffered } of arrived) {
      this.#bytesUnderWay -= size;
      if (isOffered) this.#bytesOffered -= buffer.byteLength;
    }
    this.#window = window;
    if (again) this.#rewind();
    this.#pump();
  }

  /**
   * Asks for what was lost on either way, and whether the other end still knows the link: when a
   * connection is back.
   */
  ask(): void {
    this.#probe();
    if (this.#in !== undefined) this.#acknowledge({ again: true });
  }

  /** A second has passed. */
  tick(): void {
    if (this.#kept.length > 0 && !this.#progressed) this.#probe();
    this.#progressed = false;
  }

  /** Ends the link without a word. */
  close(): void {
    this.#cancelAck?.();
    this.#kept.length = 0;
  }

  get #ends(): Pick<Packet, 'from' | 'link' | 'to'> {
    return { from: this.#self, link: this.#out, to: this.#in ?? 0 };
  }

  #keep(frame: Pick<Kept, 'channel' | 'buffer' | 'isOffered'>): void {
    const number = this.#acknowledged + this.#kept.length;
    this.#kept.push({ number, ...frame, size: 0, sentAt: 0 });
    this.#pump();
  }

  #probe(): void {
    const number = this.#acknowledged + this.#sent;
    this.#owner.send({ type: 'probe', ...this.#ends, number });
  }

  #rewind(): void {
    for (const kept of this.#kept) kept.size = 0;
    this.#sent = 0;
    this.#bytesUnderWay = 0;
  }

  /** Learns from frames that have arrived, all before `number`, how much the line carries. */
  #adapt(arrived: readonly Kept[], number: number): void {
    const last = arrived[arrived.length - 1];
    if (last === undefined) return;
    if (this.#host.now() - last.sentAt <= SLOW_MS) {
      for (const { size } of arrived) this.#pace += size;
      this.#pace = Math.min(this.#pace, Math.max(this.#window, FIRST_WINDOW));
    } else if (number > this.#paced) {
      this.#pace = Math.max(LEAST_PACE, Math.min(this.#pace, this.#bytesUnderWay) / 2);
      // What is in flight already tells nothing of the new pace.
      this.#paced = this.#acknowledged + this.#sent;
    }
  }

  /** Sends what the window and the line allow, but always one frame. */
  #pump(): void {
    while (this.#bytesUnderWay < Math.min(this.#window, this.#pace)) {
      const next = this.#kept[this.#sent];
      if (next === undefined) return;
      const { number, channel, buffer } = next;
      next.sentAt = this.#host.now();
      next.size = this.#owner.send({ type: 'frame', ...this.#ends, number, channel, buffer });
      this.#bytesUnderWay += next.size;
      this.#sent++;
    }
  }

  #acknowledge(what: Partial<AckPacket>): void {
    this.#cancelAck?.();
    this.#cancelAck = undefined;
    this.#unacknowledgedBytes = 0;
    this.#owner.send({
      type: 'ack',
      ...this.#ends,
      link: this.#in ?? 0,
      number: this.#received,
      window: this.#owner.window(),
      again: false,
      over: false,
      ...what,
    });
  }
}
