import type { Loop } from '../loop.ts';
import type { Machine } from '../machine.ts';
import type { Random } from '../random.ts';

/** The range of a healthy link's latency, in milliseconds. */
const latencyMs = [0.02, 0.6] as const;

/** Frames that arrive in the order in which they were sent: one direction of a connection. */
export interface Flow {
  lastDue: number;
}

/** A frame that has yet to leave. */
interface Held {
  readonly flow: Flow;
  readonly delayMs: number;
  readonly deliver: () => void;
}

/** Extra latency. */
export interface Congestion {
  readonly delayMs: number;
  /** The most that is added at random. */
  readonly jitterMs: number;
}

/** The way from one machine to another. */
export class Link {
  readonly from: Machine;
  readonly to: Machine;
  /** Handshakes and datagrams keep their order unless a fault changes it. */
  readonly packets: Flow = { lastDue: 0 };
  readonly #loop: Loop;
  readonly #random: Random;
  readonly #latencyMs: number;
  readonly #congestions = new Set<Congestion>();
  #cuts = 0;
  #held: Held[] = [];

  constructor(from: Machine, to: Machine) {
    this.from = from;
    this.to = to;
    this.#loop = from.run.loop;
    this.#random = from.random(`link to ${to.name}`);
    this.#latencyMs = this.#random.scale(...latencyMs);
  }

  /** Cuts the link. Returns what ends this cut. */
  cut(): () => void {
    this.#cuts++;
    return () => {
      if (--this.#cuts > 0) return;
      for (const { flow, delayMs, deliver } of this.#held.splice(0)) {
        this.sendReliably(flow, delayMs, deliver);
      }
    };
  }

  /** Slows the link down. Returns what ends that. */
  congest(congestion: Congestion): () => void {
    this.#congestions.add(congestion);
    return () => this.#congestions.delete(congestion);
  }

  /** Sends a frame of a connection. A cut holds it back, which stands for TCP's retransmissions. */
  sendReliably(flow: Flow, delayMs: number, deliver: () => void): void {
    if (this.#cuts > 0) this.#held.push({ flow, delayMs, deliver });
    else this.#send(flow, delayMs, deliver);
  }

  /** Sends a handshake or a datagram. A cut loses it. Later ones can overtake one that is delayed. */
  sendPacket(delayMs: number, deliver: () => void): void {
    if (this.#cuts > 0) return;
    const isInOrder = delayMs === 0 && this.#congestions.size === 0;
    this.#send(isInOrder ? this.packets : { lastDue: 0 }, delayMs, deliver);
  }

  /** Forgets what the sender would have had to send again: it has lost power. */
  dropHeld(): void {
    this.#held = [];
  }

  #send(flow: Flow, delayMs: number, deliver: () => void): void {
    let due = this.#loop.now + delayMs + this.#latencyMs * (1 + this.#random.fraction());
    for (const each of this.#congestions) {
      due += each.delayMs + each.jitterMs * this.#random.fraction();
    }
    flow.lastDue = Math.max(flow.lastDue, due);
    this.#loop.at(flow.lastDue, this.to.name, deliver);
  }
}
