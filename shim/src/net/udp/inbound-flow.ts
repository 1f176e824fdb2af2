import type { Channel } from '../carrier/carrier.ts';
import { flowChannel } from '../directory/directory.ts';
import { decodeFlowFrame, encodeFlowFrame } from '../frame.ts';
import type { FlowContext } from './outbound-flow.ts';

/** The number of ticks for which frames that were overtaken are awaited. */
const GRACE_TICKS = 2;

/** The part of a flow that arrives on one of its two channels. */
class Lane {
  /** The counts of the last probe and of the last switch on this channel. */
  probedAt = 0;
  switchedAt = 0;
  /** Messages that have overtaken some on the other channel. */
  early: unknown[] = [];
  waitingTicks = 0;
}

/** The datagrams from one other node: answers its probes, and merges its two channels in order. */
export class InboundFlow {
  readonly #context: FlowContext;
  readonly #receive: (message: unknown) => void;
  readonly #channel: Channel;
  readonly #unwatch: () => void;
  readonly #nodeLane = new Lane();
  readonly #flowLane = new Lane();
  readonly #lanes = [this.#nodeLane, this.#flowLane];
  #isDraining = false;
  /** The ticks without a message since the sender's death; undefined while it lives. */
  #deadTicks: number | undefined;

  /** @param receive - takes the messages that are not the flow's own frames */
  constructor(context: FlowContext, sender: string, receive: (message: unknown) => void) {
    const { directory, carrier } = context;
    this.#context = context;
    this.#receive = receive;
    const name = flowChannel(directory.network, sender, directory.node.id);
    this.#channel = carrier.open(name, (message) => this.#arrived(this.#flowLane, message));
    // The news of a death can overtake the sender's last datagrams, so the channel stays open.
    this.#unwatch = directory.watch(sender, () => (this.#deadTicks = 0));
  }

  /** Whether the sender is dead, and its last frames have arrived. */
  get isOver(): boolean {
    const isEmpty = this.#lanes.every(({ early }) => early.length === 0);
    return (this.#deadTicks ?? 0) > GRACE_TICKS && isEmpty;
  }

  /** A frame of this flow has arrived on the node's channel. */
  onNodeChannel(message: unknown): void {
    this.#arrived(this.#nodeLane, message);
  }

  /** A second has passed. */
  tick(): void {
    if (this.#deadTicks !== undefined) this.#deadTicks++;
    for (const lane of this.#lanes) {
      if (!this.#isBlocked(lane) || ++lane.waitingTicks <= GRACE_TICKS) continue;
      // The last probe on the other channel was lost.
      lane.switchedAt = 0;
      this.#takeNext();
    }
  }

  close(): void {
    for (const lane of this.#lanes) lane.early = [];
    this.#unwatch();
    this.#channel.close();
  }

  #arrived(lane: Lane, message: unknown): void {
    if (this.#deadTicks !== undefined) this.#deadTicks = 0;
    lane.early.push(message);
    this.#takeNext();
  }

  #isBlocked(lane: Lane): boolean {
    const other = lane === this.#nodeLane ? this.#flowLane : this.#nodeLane;
    return other.probedAt < lane.switchedAt;
  }

  get #readyLane(): Lane | undefined {
    return this.#lanes.find((lane) => lane.early.length > 0 && !this.#isBlocked(lane));
  }

  /** Takes one message for each task, so that the program can read before its buffer is full. */
  #takeNext(): void {
    const lane = this.#readyLane;
    if (lane === undefined) return;
    this.#take(lane, lane.early.shift());
    if (this.#isDraining || this.#readyLane === undefined) return;
    this.#isDraining = true;
    this.#context.host.post(() => {
      this.#isDraining = false;
      this.#takeNext();
    });
  }

  #take(lane: Lane, message: unknown): void {
    const frame = decodeFlowFrame(message);
    if (frame?.type === 'probe') {
      lane.probedAt = frame.count;
      this.#report(frame.count);
    } else if (frame?.type === 'switch') {
      lane.switchedAt = frame.count;
      lane.waitingTicks = 0;
    } else {
      this.#receive(message);
    }
  }

  #report(count: number): void {
    const node = this.#context.directory.node.id;
    this.#channel.post(encodeFlowFrame({ type: 'taken', node, count }));
  }
}
