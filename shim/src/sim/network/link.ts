import type { Loop } from '../loop.ts';
import type { Machine } from '../machine.ts';
import type { Random } from '../random.ts';

/** The range of a healthy link's latency, in milliseconds. */
const latencyMs = [0.02, 0.6] as const;

/** A frame that has yet to leave. */
interface Held {
  isDelayed: boolean;
  readonly deliver: () => void;
}

/** Frames that arrive in the order in which they were sent, such as one direction of a connection. */
export class Flow {
  lastDue = 0;
  readonly held: Held[] = [];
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
  readonly #packets = new Flow();
  readonly #loop: Loop;
  readonly #random: Random;
  readonly #latencyMs: number;
  readonly #congestions = new Set<Congestion>();
  /** The flows with frames that are held. */
  readonly #blocked = new Set<Flow>();
  /** What ends each frame's delay. */
  readonly #delays = new Set<() => void>();
  #cuts = 0;

  constructor(from: Machine, to: Machine) {
    this.from = from;
    this.to = to;
    this.#loop = from.run.loop;
    this.#random = from.random(`link to ${to.name}`);
    this.#latencyMs = this.#random.scale(...latencyMs);
  }

  get isCut(): boolean {
    return this.#cuts > 0;
  }

  /** Cuts the link. Returns what ends this cut. */
  cut(): () => void {
    this.#cuts++;
    return () => {
      this.#cuts--;
      for (const flow of this.#blocked) this.#release(flow);
    };
  }

  /** Slows the link down. Returns what ends that. */
  congest(congestion: Congestion): () => void {
    this.#congestions.add(congestion);
    return () => this.#congestions.delete(congestion);
  }

  /** Sends a frame of a connection. A cut holds it back, which stands for TCP's retransmissions. */
  sendReliably(flow: Flow, delayMs: number, deliver: () => void): void {
    const extraMs = delayMs + this.#congestionMs();
    const frame = { isDelayed: extraMs > 0, deliver };
    flow.held.push(frame);
    if (frame.isDelayed) {
      this.#delay(extraMs, () => {
        frame.isDelayed = false;
        this.#release(flow);
      });
    }
    this.#release(flow);
  }

  /** Sends a handshake or a datagram. A cut loses it. Later ones can overtake one that is delayed. */
  sendPacket(delayMs: number, deliver: () => void): void {
    if (this.#cuts > 0) return;
    const extraMs = delayMs + this.#congestionMs();
    if (extraMs > 0) this.#delay(extraMs, () => this.#send(this.#packets, deliver));
    else this.#send(this.#packets, deliver);
  }

  /** Ends the delays of the frames in flight. */
  hurry(): void {
    for (const end of this.#delays) end();
  }

  /** Forgets what the sender would have had to send again: it has lost power. */
  dropHeld(): void {
    for (const flow of this.#blocked) flow.held.length = 0;
  }

  #congestionMs(): number {
    let sum = 0;
    for (const each of this.#congestions) {
      sum += each.delayMs + each.jitterMs * this.#random.fraction();
    }
    return sum;
  }

  #delay(ms: number, proceed: () => void): void {
    const end = (): void => {
      task.run = undefined;
      this.#delays.delete(end);
      proceed();
    };
    const task = this.#loop.at(this.#loop.now + ms, undefined, end);
    this.#delays.add(end);
  }

  #release(flow: Flow): void {
    const { held } = flow;
    const delayed = this.#cuts > 0 ? 0 : held.findIndex(({ isDelayed }) => isDelayed);
    for (const { deliver } of held.splice(0, delayed === -1 ? held.length : delayed)) {
      this.#send(flow, deliver);
    }
    if (held.length > 0) this.#blocked.add(flow);
    else this.#blocked.delete(flow);
  }

  #send(flow: Flow, deliver: () => void): void {
    const due = this.#loop.now + this.#latencyMs * (1 + this.#random.fraction());
    flow.lastDue = Math.max(flow.lastDue, due);
    this.#loop.at(flow.lastDue, this.to.name, deliver);
  }
}
