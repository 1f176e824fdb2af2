import { type Cancel, every } from '../../../host/clock.ts';
import type { Host } from '../../../host/host.ts';
import { Link } from './link.ts';
import { decodePacket, encodePacket, type OutgoingPacket } from './packet.ts';

/** The most bytes that all others together may have in flight to this node, and one of them. */
const ALL_WINDOWS = 32 * 1024 * 1024;
const MOST_WINDOW = 16 * 1024 * 1024;
const LEAST_WINDOW = 256 * 1024;

/** What the links of a node do to the world. */
export interface LinksOwner {
  /** Sends bytes to a node; they may be lost. */
  publish(to: string, bytes: Uint8Array): void;
  /** A frame has come from another node. */
  deliver(from: string, channel: string, frame: ArrayBuffer): void;
  /** There is a link to the node now. */
  opened(node: string): void;
  /** What was sent to the node will not arrive, and nothing that it sent before either. */
  broken(node: string): void;
}

/** The links of one node to nodes on other machines, by their ids. */
export class Links {
  readonly #host: Host;
  readonly #self: string;
  readonly #owner: LinksOwner;
  readonly #links = new Map<string, Link>();
  readonly #stopTicking: Cancel;

  constructor(host: Host, self: string, owner: LinksOwner) {
    this.#host = host;
    this.#self = self;
    this.#owner = owner;
    this.#stopTicking = every(host, 1000, () => {
      for (const link of this.#links.values()) link.tick();
    });
  }

  /** Whether there is a link to the node. */
  has(node: string): boolean {
    return this.#links.has(node);
  }

  /** Whether some node lacks something. */
  get isBusy(): boolean {
    return [...this.#links.values()].some((link) => link.isBusy);
  }

  /** Sends a frame that may be lost to a node; `buffer` as in `Link.post`. */
  offer(to: string, channel: string, buffer: ArrayBuffer): void {
    this.#linkTo(to).offer(channel, buffer);
  }

  /** Sends a frame to a node; `buffer` as in `Link.post`. */
  post(to: string, channel: string, buffer: ArrayBuffer): void {
    this.#linkTo(to).post(channel, buffer);
  }

  /** Takes what has arrived for this node. Returns whether it was a packet. */
  receive(bytes: Uint8Array): boolean {
    const packet = decodePacket(bytes);
    if (packet === undefined || packet.from === this.#self) return false;
    const { from, to } = packet;
    const known = this.#links.get(from);
    if (packet.type === 'ack') {
      known?.onAck(packet);
    } else if (to !== 0 && to !== known?.number) {
      // It was silent for so long that this node has given the link up.
      const over = { again: false, over: true, window: 0, number: 0 };
      const { link } = packet;
      this.#send(from, { type: 'ack', from: this.#self, link, to: 0, ...over });
    } else {
      const isNew = packet.type === 'frame' && packet.number === 0;
      // The other node has given the link up, and begins anew.
      if (isNew && known?.peer !== undefined && known.peer !== packet.link) this.break(from);
      this.#linkTo(from).receive(packet);
    }
    return true;
  }

  /** Finds out what was lost, and who has forgotten this node. */
  ask(): void {
    for (const link of this.#links.values()) link.ask();
  }

  /** Gives up what is in flight between this node and another one. */
  break(node: string): void {
    if (this.forget(node)) this.#owner.broken(node);
  }

  /** Forgets a dead node. Returns whether there was a link. */
  forget(node: string): boolean {
    this.#links.get(node)?.close();
    return this.#links.delete(node);
  }

  close(): void {
    this.#stopTicking();
    for (const node of [...this.#links.keys()]) this.forget(node);
  }

  /** Returns how many bytes that are. */
  #send(to: string, packet: OutgoingPacket): number {
    const bytes = encodePacket(packet);
    this.#owner.publish(to, bytes);
    return bytes.length;
  }

  #linkTo(node: string): Link {
    let link = this.#links.get(node);
    if (link === undefined) {
      link = new Link(this.#host, this.#self, {
        send: (packet) => this.#send(node, packet),
        deliver: (channel, frame) => this.#owner.deliver(node, channel, frame),
        broken: () => this.break(node),
        window: () => {
          const share = Math.floor(ALL_WINDOWS / this.#links.size);
          return Math.max(LEAST_WINDOW, Math.min(MOST_WINDOW, share));
        },
      });
      this.#links.set(node, link);
      this.#owner.opened(node);
    }
    return link;
  }
}
