import type { Channel } from '../carrier/carrier.ts';
import { flowChannel } from '../directory/directory.ts';
import { decodeFlowFrame, encodeFlowFrame } from '../frame.ts';
import type { FlowContext } from './outbound-flow.ts';

/** The number of ticks for which frames that were overtaken are awaited. */
const GRACE_TICKS = 2;

/** The datagrams from one other node: answers its probes, and listens on the flow's own channel. */
export class InboundFlow {
  readonly #context: FlowContext;
  readonly #receive: (message: unknown) => void;
  readonly #channel: Channel;
  readonly #unwatch: () => void;
  /** The counts of the last probe on the node's channel, and of the last switch from there. */
  #probedAt = 0;
  #switchedAt = 0;
  /** Messages of the flow's channel that have overtaken some on the node's. */
  #early: unknown[] = [];
  #isDraining = false;
  #waitingTicks = 0;
  /** The ticks without a message since the sender's death; undefined while it lives. */
  #deadTicks: number | undefined;

  /** @param receive - takes the messages that are not the flow's own frames */
  constructor(context: FlowContext, sender: string, receive: (message: unknown) => void) {
    const { directory, carrier } = context;
    this.#context = context;
    this.#receive = receive;
    const name = flowChannel(directory.network, sender, directory.node.id);
    this.#channel = carrier.open(name, (message) => {
      if (this.#deadTicks !== undefined) this.#deadTicks = 0;
      this.#early.push(message);
      this.#takeNext();
    });
    // The news of a death can overtake the sender's last datagrams, so the channel stays open.
    this.#unwatch = directory.watch(sender, () => (this.#deadTicks = 0));
  }

  /** Whether the sender is dead, and its last frames have arrived. */
  get isOver(): boolean {
    return (this.#deadTicks ?? 0) > GRACE_TICKS && this.#early.length === 0;
  }

  /** A probe has arrived on the node's channel. */
  onProbe(count: number): void {
    this.#probedAt = count;
    if (this.#deadTicks !== undefined) this.#deadTicks = 0;
    this.#report(count);
    this.#takeNext();
  }

  /** A second has passed. */
  tick(): void {
    if (this.#deadTicks !== undefined) this.#deadTicks++;
    if (this.#probedAt >= this.#switchedAt || ++this.#waitingTicks <= GRACE_TICKS) return;
    // The last probe on the node's channel was lost.
    this.#switchedAt = 0;
    this.#takeNext();
  }

  close(): void {
    this.#early = [];
    this.#unwatch();
    this.#channel.close();
  }

  /** Takes one message for each task, so that the program can read before its buffer is full. */
  #takeNext(): void {
    if (this.#early.length === 0 || this.#probedAt < this.#switchedAt) return;
    this.#take(this.#early.shift());
    if (this.#early.length === 0 || this.#isDraining) return;
    this.#isDraining = true;
    this.#context.host.post(() => {
      this.#isDraining = false;
      this.#takeNext();
    });
  }

  #take(message: unknown): void {
    const frame = decodeFlowFrame(message);
    if (frame?.type === 'probe') {
      this.#report(frame.count);
    } else if (frame?.type === 'switch') {
      this.#switchedAt = frame.count;
      this.#waitingTicks = 0;
    } else {
      this.#receive(message);
    }
  }

  #report(count: number): void {
    const node = this.#context.directory.node.id;
    this.#channel.post(encodeFlowFrame({ type: 'taken', node, count }));
  }
}
